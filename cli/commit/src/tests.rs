use super::*;
use tempfile::TempDir;

fn shell(folder: &Path, script: &str) -> String {
    let mut shell = Command::new("sh");
    shell.env_clear().env("PATH", env::var_os("PATH").unwrap());
    let output = shell.current_dir(folder).args(["-ec", script]).output().unwrap();

    assert!(output.status.success(), "{script}: {output:?}");
    String::from_utf8(output.stdout).unwrap().trim_end().to_owned()
}

fn repository() -> TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join(".commit"), "$Format:%H$\n").unwrap();
    fs::write(folder.path().join(".gitattributes"), include_str!("../../../.gitattributes")).unwrap();

    shell(folder.path(), "git init; git config user.name a; git config user.email a@example.com");
    shell(folder.path(), "git add .; git commit -m first");
    folder
}

fn head(folder: &Path) -> Option<String> {
    Some(shell(folder, "git log -1 --format=%h --abbrev=8"))
}

#[test]
#[ignore = "needs git"]
fn sources_do_not_take_the_commit_of_a_repository_around_them() {
    let folder = repository();
    let root = folder.path();
    let first = head(root);

    shell(root, "git clone . clone; git worktree add tree; git archive --prefix=export/ HEAD | tar -xf -");
    shell(root, "mkdir copy; cp .commit copy; git commit --allow-empty -m second");

    for name in ["clone", "tree", "export"] {
        assert_eq!(find(&root.join(name)), first, "{name}");
    }
    assert_eq!(find(&root.join("copy")), None);
}

#[test]
#[ignore = "needs git"]
fn a_watched_file_changes_with_the_commit() {
    let folder = repository();
    let root = folder.path();

    for before in ["true", "git pack-refs --all", "git checkout --detach"] {
        shell(root, before);
        let files = watched(root);
        let contents = || files.iter().map(|file| fs::read(file).ok()).collect::<Vec<_>>();
        let earlier = contents();

        shell(root, "git commit --allow-empty -m next");
        assert_ne!(contents(), earlier, "after {before}");
        assert_eq!(find(root), head(root));
    }
}

//! Runs the shell steps of `action.yml` against a server on loopback, which offers a release that `.ci/pack` has made.
//!
//! The released program is a script and the sources are a tiny crate. Each prints which one it is.

use std::collections::HashMap;
use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

const SETUP: &str = r#"
mkdir -p action/{.ci,checker,cli,corpus,formats,pipeline,quorum,report,runner,src}
cd action
cp "$ROOT/.ci/download" .ci
echo 0123456789012345678901234567890123456789 >.commit
printf '[workspace]\n[package]\nname = "tribunal"\nversion = "%s"\n[features]\ncli = []\n' "$VERSION" >Cargo.toml
echo 'fn main() {}' >build.rs
echo 'fn main() { println!("the built program ran") }' >src/main.rs
cargo generate-lockfile
cd ..

cat >tribunal <<END
#!/bin/sh
if [ "\$1" = --version ]; then echo "tribunal $VERSION (01234567)"; else echo "the released program ran"; fi
END
chmod +x tribunal
"$ROOT/.ci/pack" archive "$PWD/release" x86_64-unknown-linux-musl "$PWD/tribunal"
"$ROOT/.ci/pack" seal "$PWD/release"
"#;

struct Job {
    folder: TempDir,
    url: String,
}

impl Job {
    /// A job whose action is at the released commit, until the script `change` alters the action or the release.
    fn after(change: &str) -> Self {
        let server = TcpListener::bind("127.0.0.1:0").unwrap();
        let url = format!("http://{}", server.local_addr().unwrap());
        let job = Self { folder: tempfile::tempdir().unwrap(), url };

        let release = job.folder.path().join("release");
        std::thread::spawn(move || server.incoming().for_each(|client| respond(&client.unwrap(), &release)));

        job.shell(SETUP).unwrap();
        job.shell(change).unwrap();
        job
    }

    /// The output of a script in the environment of a step.
    fn shell(&self, script: &str) -> Result<String, String> {
        let folder = self.folder.path();
        let added = fs::read_to_string(folder.join("path")).unwrap_or_default().replace('\n', ":");
        let output = Command::new("bash")
            .args(["-eo", "pipefail", "-c", &format!("exec 2>&1\n{script}")])
            .current_dir(folder)
            .envs([("ROOT", env!("CARGO_MANIFEST_DIR")), ("VERSION", env!("CARGO_PKG_VERSION"))])
            .envs([("RUNNER_OS", "Linux"), ("RUNNER_ARCH", "X64"), ("no_proxy", "127.0.0.1")])
            .env("PATH", format!("{added}{}", std::env::var("PATH").unwrap()))
            .env("REPOSITORY_URL", &self.url)
            .env("RUNNER_TEMP", folder.join("temp"))
            .env("GITHUB_ACTION_PATH", folder.join("action"))
            .env("GITHUB_OUTPUT", folder.join("output"))
            .env("GITHUB_PATH", folder.join("path"))
            .output()
            .unwrap();

        let text = String::from_utf8(output.stdout).unwrap();
        if output.status.success() { Ok(text) } else { Err(text) }
    }

    /// The output of all steps, or of the one that failed. Other actions are skipped, so the cache is always empty.
    fn run(&self) -> Result<String, String> {
        let mut outputs: HashMap<String, String> = HashMap::new();
        let mut log = String::new();

        for step in include_str!("../../action.yml").split("\n    - ") {
            let Some((fields, script)) = step.split_once("\n      run: ") else { continue };
            let field = |name| fields.lines().find_map(|line| line.trim().strip_prefix(name));
            if field("if: ").is_some_and(|condition| !holds(condition, &outputs)) {
                continue;
            }

            let file = self.folder.path().join("output");
            fs::write(&file, "").unwrap();
            log.push_str(&self.shell(script.trim_start_matches('|'))?);

            for (name, value) in
                fs::read_to_string(file).unwrap().lines().filter_map(|line| line.split_once('='))
            {
                outputs.insert(format!("steps.{}.outputs.{name}", field("id: ").unwrap()), value.into());
            }
        }
        Ok(log)
    }
}

fn holds(condition: &str, outputs: &HashMap<String, String>) -> bool {
    condition.split(" && ").all(|comparison| {
        let (name, value) = comparison.split_once(" != ").expect("the only operator in use");
        outputs.get(name).is_none_or(|found| found != value.trim_matches('\''))
    })
}

/// Like GitHub, it redirects to the files of a release.
fn respond(mut client: &TcpStream, release: &Path) {
    let lines = BufReader::new(client).lines().map(Result::unwrap);
    let request: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let path = request[0].split(' ').nth(1).unwrap();

    let (status, body) = if release.join("outage").exists() {
        ("503 Unavailable".into(), Vec::new())
    } else if let Some(file) = path.strip_prefix(concat!("/releases/download/v", env!("CARGO_PKG_VERSION"))) {
        (format!("302 Found\r\nLocation: {file}"), Vec::new())
    } else if let Ok(body) = fs::read(release.join(&path[1..])) {
        ("200 OK".into(), body)
    } else {
        ("404 Not Found".into(), Vec::new())
    };

    let head = format!("HTTP/1.0 {status}\r\nContent-Length: {}\r\n\r\n", body.len());
    client.write_all(&[head.as_bytes(), &body].concat()).unwrap();
}

#[test]
#[ignore = "needs bash, curl, git"]
fn it_downloads_the_program_of_its_commit() {
    let log = Job::after("").run().unwrap();
    assert!(log.ends_with("the released program ran\n") && !log.contains("Compiling"), "{log}");
}

#[test]
#[ignore = "needs bash, curl, git"]
fn it_builds_if_there_is_none() {
    for (change, reason) in [
        ("rm -r release", "There is no release"),
        ("sed -i /musl/d release/SHA256SUMS", "has no tribunal-"),
        ("sed -i s/0/f/ action/.commit", "the action is at f1234567"),
        ("echo '$Format:%H$' >action/.commit", "commit of the action is unknown"),
    ] {
        let log = Job::after(change).run().unwrap();
        assert!(log.contains(reason) && log.ends_with("the built program ran\n"), "{change}: {log}");
    }
}

#[test]
#[ignore = "needs bash, curl, git"]
fn it_fails_if_the_release_is_damaged_or_the_server_fails() {
    for (change, reason) in [
        ("truncate --size +1 release/*.tar.gz", "The checksum of"),
        ("rm release/*.tar.gz", "does not have it"),
        ("touch release/outage", "HTTP status 503"),
    ] {
        let job = Job::after(change);
        let log = job.run().unwrap_err();

        assert!(log.contains(reason), "{change}: {log}");
        assert_eq!(job.shell("find temp -type f -name tribunal").unwrap(), "", "nothing was unpacked");
    }
}

#[test]
#[ignore = "needs bash, curl, git"]
fn a_package_without_our_licences_is_not_released() {
    let job = Job::after(
        r#"cp "$ROOT/LICENSE-APACHE" .; echo other >LICENSE-MIT; tar -czf release/a.tgz LICENSE-*"#,
    );
    let log = job.shell(r#""$ROOT/.ci/pack" seal "$PWD/release""#).unwrap_err();
    assert!(log.contains("a.tgz lacks LICENSE-MIT"), "{log}");
}

#[test]
#[ignore = "needs bash, curl, git"]
fn the_archive_has_every_file_that_its_manual_links_to() {
    let job = Job::after("tar -xzf release/*.tar.gz");
    let links =
        job.shell("grep -roE --include='*.md' ']\\([^)#:]+[)#]' tribunal-*/README.md tribunal-*/docs");

    for line in links.expect("the manual has links").lines() {
        let (page, link) = line.trim_end_matches([')', '#']).split_once(":](").expect("a page and a link");
        assert!(job.folder.path().join(page).with_file_name(link).exists(), "{page} links to {link}");
    }
}

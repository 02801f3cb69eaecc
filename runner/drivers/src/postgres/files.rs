//! The files that libpq reads if no parameter names others, and the password file.

use super::parameters::{Parameters, default_host};
use std::path::{Path, PathBuf};

/// The file of a parameter, or else the one with this name in the user's folder for PostgreSQL, if it exists.
pub(super) fn existing(parameters: &Parameters, parameter: &str, default: &str) -> Option<PathBuf> {
    let path = parameters.get(parameter).map(PathBuf::from).or_else(|| Some(own_folder()?.join(default)));
    path.filter(|path| path.exists())
}

fn own_folder() -> Option<PathBuf> {
    if cfg!(windows) {
        Some(PathBuf::from(std::env::var_os("APPDATA")?).join("postgresql"))
    } else {
        Some(std::env::home_dir()?.join(".postgresql"))
    }
}

/// Whether others have no access to a file. Root may share a key with its group.
#[cfg(unix)]
pub(super) fn is_private(path: &Path, is_key: bool) -> bool {
    use std::os::unix::fs::MetadataExt;
    path.metadata().is_ok_and(|file| {
        let forbidden = if is_key && file.uid() == 0 { 0o037 } else { 0o077 };
        file.is_file() && file.mode() & forbidden == 0
    })
}

#[cfg(not(unix))]
pub(super) fn is_private(path: &Path, _: bool) -> bool {
    path.is_file()
}

/// The password of the first line of the password file that matches. A file that others can read is ignored.
pub(super) fn password(parameters: &Parameters, port: u16, database: &str, user: &str) -> Option<String> {
    let path = match parameters.get("passfile") {
        Some(path) => PathBuf::from(path),
        None if cfg!(windows) => own_folder()?.join("pgpass.conf"),
        None => std::env::home_dir()?.join(".pgpass"),
    };
    if !is_private(&path, false) {
        return None;
    }

    let host = parameters.server_name();
    let host = if host == default_host() { "localhost" } else { host };
    let text = std::fs::read(path).ok()?;
    find_password(&String::from_utf8_lossy(&text), [host, &port.to_string(), database, user])
}

fn find_password(text: &str, wanted: [&str; 4]) -> Option<String> {
    text.lines().filter(|line| !line.starts_with('#')).find_map(|mut line| {
        for wanted in wanted {
            let (field, rest) = first_field(line);
            if field != wanted && !line.starts_with("*:") {
                return None;
            }
            line = rest?;
        }
        Some(first_field(line).0)
    })
}

/// The text up to the first colon that no backslash escapes, and what follows that colon.
fn first_field(line: &str) -> (String, Option<&str>) {
    let (mut field, mut characters) = (String::new(), line.chars());
    while let Some(character) = characters.next() {
        match character {
            ':' => return (field, Some(characters.as_str())),
            '\\' => field.push(characters.next().unwrap_or('\\')),
            _ => field.push(character),
        }
    }
    (field, None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_line_that_matches_has_the_password() {
        let text = "#*:*:*:*:comment\n*:*:*:ann\n\\*:*:*:*:star\ndb:1:*:ann:a\\:b\\\\:rest\n\\:\\:1:*:*:*:six\n*:*:shop:*:any";
        for (wanted, password) in [
            (["db", "1", "shop", "ann"], Some("a:b\\")),
            (["db", "2", "shop", "ann"], Some("any")),
            (["::1", "2", "other", "bob"], Some("six")),
            (["db", "2", "other", "ann"], None),
        ] {
            assert_eq!(find_password(text, wanted).as_deref(), password, "{wanted:?}");
        }
    }
}

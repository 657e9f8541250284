//! libpq's password file and service file. No line of either is ever logged.

use std::{env, fs, os::unix::fs::PermissionsExt as _, path::PathBuf};

/// A file in the home directory, if it exists.
pub(super) fn in_home(name: &str) -> Option<PathBuf> {
    env::home_dir().map(|home| home.join(name)).filter(|path| path.exists())
}

/// The password for host, port, database and user, from `file` or `~/.pgpass`.
pub(super) fn password(file: Option<&str>, wanted: [&str; 4]) -> Option<String> {
    let path = file.map(PathBuf::from).or_else(|| in_home(".pgpass"))?;
    if fs::metadata(&path).ok()?.permissions().mode() & 0o77 != 0 {
        tracing::warn!(
            "the `passfile` {} is ignored, since others may read it: run `chmod 600` on it",
            path.display()
        );
        return None;
    }
    fs::read_to_string(path).ok()?.lines().find_map(|line| password_in(line, wanted))
}

fn password_in(line: &str, wanted: [&str; 4]) -> Option<String> {
    let (mut fields, mut letters) = (vec![String::new()], line.chars());
    while let Some(letter) = letters.next() {
        match letter {
            ':' => fields.push(String::new()),
            '\\' => fields.last_mut()?.push(letters.next().unwrap_or('\\')),
            other => fields.last_mut()?.push(other),
        }
    }
    let matches = fields.iter().zip(wanted).all(|(field, wanted)| field == "*" || field == wanted);
    fields.into_iter().nth(wanted.len()).filter(|_| matches)
}

/// The parameters of a service, from the user's service file or else the system's.
pub(super) fn service(name: &str) -> Option<Vec<(String, String)>> {
    let own = env::var_os("PGSERVICEFILE").map(PathBuf::from).or_else(|| in_home(".pg_service.conf"));
    let system = env::var_os("PGSYSCONFDIR").map(|folder| PathBuf::from(folder).join("pg_service.conf"));
    own.into_iter().chain(system).find_map(|path| service_in(&fs::read_to_string(path).ok()?, name))
}

fn service_in(text: &str, name: &str) -> Option<Vec<(String, String)>> {
    let heading = format!("[{name}]");
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.find(|line| *line == heading)?;
    let pair = |line: &str| line.split_once('=').map(|(name, value)| (name.to_owned(), value.to_owned()));
    lines.take_while(|line| !line.starts_with('[')).map(pair).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn password_line_has_wildcards_and_escapes() {
        let wanted = ["::1", "5432", "chat", "ada"];
        assert_eq!(password_in(r"\:\:1:*:chat:ada:a\:b\\", wanted).as_deref(), Some(r"a:b\"));
        assert_eq!(password_in("*:*:*:bob:x", wanted), None);
        assert_eq!(password_in("*:*:*", wanted), None);
    }

    #[test]
    fn service_ends_at_the_next_heading() {
        let text = "[a]\n# note\nhost=one\n\n[b]\nhost=two\n";
        assert_eq!(service_in(text, "a"), Some(vec![("host".to_owned(), "one".to_owned())]));
        assert_eq!(service_in(text, "c"), None);
    }
}

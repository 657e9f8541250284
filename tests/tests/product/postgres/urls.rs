//! The URLs in `urls.txt`, given to psql and to Hubbub against one server.

use std::{fs, process::Command};

use hubbub_tests::{postgres::Server, program};
use tempfile::TempDir;

const ACCESS: &str = "local all all scram-sha-256
host all hubbub all scram-sha-256
hostssl all ada,odd all scram-sha-256
hostnossl all plain all scram-sha-256
hostssl all clear all password
hostssl all certified all cert
";
const USERS: &str = r"CREATE USER ada PASSWORD 'hunter22'; CREATE USER plain PASSWORD 'hunter22';
    CREATE USER clear PASSWORD 'hunter22'; CREATE USER odd PASSWORD E'hunter22#?+/\007'; CREATE USER certified";

/// Most of libpq's parameters used to be refused, and `sslrootcert` was ignored below `verify-ca`.
#[test]
fn heavy_url_connects_as_in_psql_or_names_its_parameter() {
    let (server, home) = (Server::start(), TempDir::new().expect("a temporary folder"));
    let run = |command: &mut Command| {
        // The right root is also the system's, which must not help a URL that names another.
        let command = command.current_dir(home.path()).env("HOME", home.path()).env("SSL_CERT_FILE", "root.crt");
        let done = command.output().expect("the program starts");
        (done.status.code(), String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned())
    };
    let (code, said) = run(Command::new("bash").args(["-c", include_str!("certificates.sh")]));
    assert_eq!(code, Some(0), "{said}");
    let (data, folder) = (server.place().join("data"), server.place().display().to_string());
    let install = |from: &str, to: &str| {
        fs::copy(home.path().join(from), data.join(to)).expect("a writable folder");
        server.give(&data.join(to));
    };
    server.sql(USERS);
    install("root.crt", "root.crt");
    let settings =
        format!("ssl = on\nssl_ca_file = 'root.crt'\nfsync = off\nunix_socket_directories = '{folder}'\n");
    fs::write(data.join("postgresql.auto.conf"), settings).expect("a writable folder");
    fs::write(data.join("pg_hba.conf"), ACCESS).expect("a writable folder");

    let mut wrong = Vec::new();
    for line in include_str!("urls.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        if let Some(name) = line.strip_prefix("server ") {
            server.stop();
            install(&format!("{name}.crt"), "server.crt");
            install(&format!("{name}.key"), "server.key");
            server.start_again();
            continue;
        }
        let words: Vec<&str> = line.split(' ').collect();
        let [theirs, ours, url, ..] = words[..] else { panic!("{line}") };
        let variable = words.get(3).and_then(|word| word.split_once('='));
        let start = if url.starts_with('?') { "postgres://ada:hunter22@localhost:PORT/postgres" } else { "" };
        let url = format!("{start}{url}").replace("PORT", &server.port().to_string());
        let url = url.replace("FOLDER", &folder.replace('/', "%2F"));
        let (code, said) = run(Command::new("psql").envs(variable).arg(&url).args(["-Xwc", "SELECT"]));
        if theirs != "?" && (code == Some(0)) != (theirs == "yes") {
            wrong.push(format!("{line}\n  psql: {said}"));
        }
        // This command connects, and ends with 5 on finding no tables.
        let (code, said) =
            run(Command::new(program()).envs(variable).args(["store", "upgrade"]).env("HUBBUB__STORE__URL", &url));
        let is_right =
            if ours == "yes" { code == Some(5) } else { matches!(code, Some(1 | 2)) && said.contains(ours) };
        if !is_right || said.contains("hunter22") {
            wrong.push(format!("{line}\n  {said}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.concat());
}

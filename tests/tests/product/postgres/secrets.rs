//! No command prints a secret, however its setting is written.

use std::process::Command;

use hubbub_tests::{free_port, program};
use tempfile::TempDir;

/// Only `USER:PASSWORD@` used to be masked, and a refused secret was quoted whole.
#[test]
fn no_command_prints_a_secret() {
    let (folder, nobody) = (TempDir::new().expect("a temporary folder"), format!("127.0.0.1:{}", free_port()));
    let mut leaks = Vec::new();
    let mut run = |line: &str, key: &str, value: &str| {
        let mut command = Command::new(program());
        command.args(line.split(' ')).current_dir(folder.path());
        command.env("HUBBUB__LISTEN__PUBLIC", &nobody).env("HUBBUB__LISTEN__ADMIN", "127.0.0.1:0");
        let done =
            command.env(format!("HUBBUB__{key}"), value.replace("HOST", &nobody)).output().expect("it starts");
        let said = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
        leaks.extend(said.lines().filter(|said| said.contains("hunter22")).map(|said| format!("{line}: {said}")));
    };
    for (key, value) in [
        ("STORE__URL", "postgres://ada@HOST/chat?password=hunter22"),
        ("STORE__URL", "postgres://ada@HOST/chat?sslpassword=hunter22&unknown=1"),
        ("STORE__URL", "postgres://ada@HOST/chat&password=hunter22"),
        ("STORE__URL", "postgres:/ada:hunter22@HOST/chat"),
        ("STORE__URL", "host=HOST password='a hunter22'"),
        ("STORE__URL", r#"{"username":"ada","password":"hunter22"}"#),
        ("STORE__URL", "postgres://chat admins:hunter22@HOST/chat"),
        ("STORE__URL", "postgres://ada@HOST/chat?sslkey=-----BEGIN%20PRIVATE%20KEY-----%0Ahunter22"),
        ("LISTEN__TLS_KEY", "-----BEGIN PRIVATE KEY-----\nhunter22"),
        ("REDIS__URL", "redis://hunter22@HOST"),
        ("STORE__URL_FILE", "postgres://ada:hunter22@HOST/chat"),
        ("CLUSTER__OTHER_REGION", "postgres://HOST/chat?password=hunter22"),
        ("REDIS__URL", "redis://HOST?password=hunter22"),
        ("MAIL__URL", "ada:hunter22@HOST"),
        ("FILES__URL", "s3://key:12/hunter22@bucket"),
        ("FILES__SECRET_KEY", "[hunter22]"),
        ("AUTH__DRILL_SECRET", "hunter22"),
        ("BACKUP__COMMAND", "RESTIC_PASSWORD=hunter22 true"),
        ("OIDC__OURS__JWKS_URL", "http://ada:hunter22@HOST/keys?api_key=hunter22"),
    ] {
        for line in ["config show", "config show --json", "config check --json", "doctor", "store upgrade"] {
            run(line, key, value);
        }
    }
    run("store migrate postgres://ada:hunter22@localhost/chat", "LOG__FILTER", "trace");
    run("status --url http://ada:hunter22@localhost", "LOG__FILTER", "trace");
    assert!(leaks.is_empty(), "{leaks:#?}");
}

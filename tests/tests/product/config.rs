//! `hubbub config reference`, `check` and `show`.

use std::{fs, path::Path, process::Command};

use hubbub_tests::program;
use serde_json::Value;
use tempfile::TempDir;

struct CommandOutput {
    exit: Option<i32>,
    out: String,
    err: String,
}

fn config(arguments: &[&str], variables: &[(&str, &str)]) -> CommandOutput {
    let mut command = Command::new(program());
    command.arg("config").args(arguments).envs(variables.iter().copied());
    let done = command.output().expect("the program starts");
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).expect("text");
    CommandOutput { exit: done.status.code(), out: text(done.stdout), err: text(done.stderr) }
}

fn json(output: &CommandOutput) -> Value {
    serde_json::from_str(&output.out).expect("JSON")
}

#[test]
fn reference_matches_valid_example_file() {
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../deploy/hubbub.example.toml");
    let output = config(&["reference"], &[]);
    assert_eq!(output.exit, Some(0));
    assert!(output.out == fs::read_to_string(&example).expect("the example is there"), "write the example anew");
    let checked = config(&["check", "--config", &example.display().to_string()], &[]);
    assert_eq!((checked.exit, checked.out.trim()), (Some(0), "the configuration is valid"));
    let keys = json(&config(&["reference", "--json"], &[]));
    let heartbeat = keys["keys"].as_array().expect("keys").iter().find(|key| key["key"] == "edge.heartbeat");
    assert_eq!(heartbeat.expect("a key")["variable"], "HUBBUB__EDGE__HEARTBEAT");
}

#[test]
fn check_lists_all_errors_and_exits_with_2() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.toml");
    fs::write(&file, "[edge]\nheartbeat = 5\n[auth]\nacces_ttl = \"1h\"\n").expect("a writable folder");
    let file = file.display().to_string();
    let variables = [("HUBBUB__LOG__FORMAT", "maybe")];
    let output = config(&["check", "--config", &file], &variables);
    assert_eq!(output.exit, Some(2));
    for part in ["`edge.heartbeat` is 5", "did you mean `auth.access_ttl`?", "HUBBUB__LOG__FORMAT", "\"maybe\""] {
        assert!(output.err.contains(part), "{part} in {}", output.err);
    }
    assert_eq!(output.err.lines().count(), 1, "{}", output.err);
    let output = config(&["check", "--json", "--config", &file], &variables);
    assert_eq!(output.exit, Some(2));
    assert_eq!(json(&output)["good"], false);
    assert_eq!(json(&output)["problems"].as_array().expect("a list").len(), 3);
}

#[test]
fn check_finds_startup_errors() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.toml").display().to_string();
    for (listen, parts) in [
        ("tls_cert = \"cert.pem\"", ["`listen.tls_cert` needs `listen.tls_key`", "hubbub.toml"]),
        ("tls_key = \"key.pem\"", ["`listen.tls_key` needs `listen.tls_cert`", "hubbub.toml"]),
        ("tls_cert = \"/nonexistent/cert.pem\"\ntls_key = \"key.pem\"", ["cannot read /nonexistent/cert.pem", ""]),
        ("public = \"127.0.0.1:8081\"", ["`listen.public` and `listen.admin` are both 127.0.0.1:8081", "port"]),
    ] {
        fs::write(&file, format!("[listen]\n{listen}\n")).expect("a writable folder");
        let printed = config(&["check", "--config", &file], &[]);
        assert_eq!((printed.exit, printed.out.as_str()), (Some(2), ""), "{listen}: {}", printed.err);
        assert!(parts.iter().all(|part| printed.err.contains(part)), "{listen}: {}", printed.err);
        let output = json(&config(&["check", "--json", "--config", &file], &[]));
        assert_eq!((&output["good"], output["problems"].as_array().map(Vec::len)), (&Value::Bool(false), Some(1)));
    }
}

#[test]
fn show_prints_sources_and_hides_passwords() {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.toml");
    fs::write(&file, "[edge]\nheartbeat_ms = 5000\n[edge2]\n").expect("a writable folder");
    let file = file.display().to_string();
    let output = config(&["show", "--config", &file], &[("HUBBUB__AUTH__ACCESS_TTL", "60s")]);
    let line = |name: &str| output.out.lines().find(|line| line.starts_with(name)).expect(name).to_owned();
    assert!(line("edge.heartbeat").contains("\"5s\"") && line("edge.heartbeat").ends_with("hubbub.toml"));
    let words = line("auth.access_ttl").split_whitespace().collect::<Vec<_>>().join(" ");
    assert_eq!(words, "auth.access_ttl \"1min\" environment variable HUBBUB__AUTH__ACCESS_TTL");
    assert!(line("log.format").ends_with("default"));
    assert_eq!(output.exit, Some(2), "it is shown all the same, and so is what is wrong: {}", output.err);
    let secret = config(&["show", "--json"], &[("HUBBUB__STORE__URL", "postgres://chat:hunter22@db/chat")]);
    assert!(!secret.out.contains("hunter22") && !secret.err.contains("hunter22"), "{} {}", secret.out, secret.err);
}

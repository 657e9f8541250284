//! The flags of earlier releases are still accepted, and their commands exit with the same codes.

use std::{
    fs,
    process::{Command, Output, Stdio},
};

use hubbub_tests::{Node, PASSWORD, archive, free_port, program};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{lines, names::Names, recorded, releases, write_lines};

/// Wrong exit codes that have been corrected: a part of the command line, and the reason.
const CORRECTED: [(&str, &str); 3] = [
    (r#""--password-file","<missing>""#, "a missing file exits with 5, as documented"),
    (r#""import","jsonl","<missing>""#, "the same"),
    (r#"["status","--data-dir","<data>"]"#, "a standalone node is not a conflict"),
];

fn ended(arguments: &[&str]) -> Output {
    let mut command = Command::new(program());
    command.args(arguments).stdin(Stdio::null());
    for (name, _) in std::env::vars_os().filter(|(name, _)| name.to_string_lossy().starts_with("HUBBUB_")) {
        command.env_remove(name);
    }
    command.output().expect("the program starts")
}

/// The flags of a command and its subcommands, parsed from `--help`.
pub(super) fn flags(command: &[&str]) -> Vec<Value> {
    let help = ended(&[command, &["--help"]].concat());
    let help = String::from_utf8(help.stdout).expect("it prints text");
    let mut flags = Vec::new();
    let mut below = Vec::new();
    let mut heading = "";
    for line in help.lines() {
        let words: Vec<&str> = line.split_whitespace().collect();
        let Some(first) = words.first() else { continue };
        if !line.starts_with(' ') {
            heading = first;
        } else if heading == "Commands:" && line.starts_with("  ") && !line.starts_with("   ") && *first != "help" {
            below.push(*first);
        } else if let Some(at) = words.iter().take(2).position(|word| word.starts_with("--")) {
            let value = words.get(at + 1).filter(|word| word.starts_with('<'));
            flags.push(value.map_or_else(|| words[at].to_owned(), |_| format!("{} VALUE", words[at])));
        }
    }
    let mut all = vec![json!({"command": command.join(" "), "flags": flags})];
    all.extend(below.into_iter().flat_map(|name| self::flags(&[command, &[name]].concat())));
    all
}

/// The node and files that the commands use, with their placeholders.
async fn fixture() -> (TempDir, Node, Names) {
    let folder = TempDir::new().expect("a temporary folder");
    let mut names = Names::default();
    for name in ["data", "newer", "none", "file", "missing", "password", "archive"] {
        names.keep(name, &folder.path().join(name).display().to_string());
    }
    fs::create_dir(folder.path().join("newer")).expect("a writable folder");
    let files = [("newer/format", "99\n".into()), ("file", Vec::new()), ("password", PASSWORD.into())];
    for (name, text) in files.into_iter().chain([("archive", archive::written(&archive::made_up(5)))]) {
        fs::write(folder.path().join(name), text).expect("a writable folder");
    }
    let node = Node::over(&folder.path().join("data"), free_port(), &[]);
    let ada = node.person("ada").await;
    ada.rest.create_community("Lab", true).await.expect("any user may create a community");
    names.keep("url", &node.url());
    names.keep("token", &ada.signed.access_token);
    (folder, node, names)
}

async fn play(mut steps: Vec<Value>) -> Vec<Value> {
    let (_folder, _node, names) = fixture().await;
    for step in &mut steps {
        let line = names.filled(&step["line"]);
        let line: Vec<&str> = line.as_array().expect("a list").iter().filter_map(Value::as_str).collect();
        step["exit"] = ended(&line).status.code().into();
    }
    steps
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recorded_flags_and_exit_codes_are_unchanged() {
    if let Some(folder) = recorded() {
        let ended = play(lines(&super::folder().join("commands.jsonl"))).await;
        write_lines(&folder.join("commands.jsonl"), &[flags(&[]), ended].concat());
        return;
    }
    let today = flags(&[]);
    let mut found: Vec<Value> = Vec::new();
    for release in releases() {
        let (flags, ended): (Vec<Value>, Vec<Value>) =
            lines(&release.join("commands.jsonl")).into_iter().partition(|line| line.get("flags").is_some());
        for before in flags {
            let now = today.iter().find(|now| now["command"] == before["command"]);
            let now = now.unwrap_or_else(|| panic!("there is no command {} any more", before["command"]));
            for flag in before["flags"].as_array().expect("a list") {
                let taken = now["flags"].as_array().is_some_and(|flags| flags.contains(flag));
                assert!(taken, "`hubbub {}` does not take {flag} any more", before["command"]);
            }
        }
        // Consecutive releases with the same script share one run.
        if !found.iter().map(|step| &step["line"]).eq(ended.iter().map(|step| &step["line"])) {
            found = play(ended.clone()).await;
        }
        let mut other = Vec::new();
        for (before, now) in ended.iter().zip(&found).filter(|(before, now)| before != now) {
            // A usage error may have become a valid command.
            let is_new = before["exit"] == 2;
            let corrected = CORRECTED.iter().any(|(line, _)| before["line"].to_string().contains(line));
            if !is_new && !corrected {
                other.push(format!("{before} is {now}"));
            }
        }
        assert!(other.is_empty(), "{}:\n{}", release.display(), other.join("\n"));
    }
}

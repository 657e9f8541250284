//! Runs every route and command that reads against a recorded store that has one of everything.
//!
//! The routes come from the node's OpenAPI document, the commands from its help, and the tables from the store. A new
//! one fails the test until it is exercised or listed here with the reason.

use std::path::Path;

use hubbub_tests::{Node, PASSWORD};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{commands, names::Names, play::Replay, unique_keys::assert_unique_keys};
use crate::{backup, integrity::sqlite};

/// Values for the parameters in paths, applied in this order. The placeholders are those of `stored.jsonl`.
const IN_PATHS: &[(&str, &str)] = &[
    ("/bans/{user}", "/bans/<max>"),
    ("/webhooks/{id}", "/webhooks/<webhook>"),
    ("/directory/{id}", "/directory/<port>"),
    ("/files/{id}/{variant}", "/files/<picture>/small"),
    ("/files/{id}", "/files/<chart>"),
    ("/users/{id}", "/users/<olga>"),
    ("{r}/follow", "<post>/follow"),
    ("{r}/similar", "<help>/similar"),
    ("{c}", "<port>"),
    ("{r}", "<quay>"),
    ("{user}", "<ned>"),
    ("{seq}", "1"),
    ("{emoji}", "%F0%9F%91%8D"),
    ("{answer}", "1"),
    ("{subject}", "<pilots>"),
    ("{code}", "<code>"),
    ("{provider}", "unknown"),
    ("{token}", "unknown"),
];
/// Values for the required parameters in queries.
const IN_QUERIES: &[(&str, &str)] = &[
    ("community", "Port"),
    ("days", "30"),
    ("ids", "<olga>,<otto>,<gone>,<dice>,<idle>"),
    ("name", "quay"),
    ("title", "knot"),
    ("url", "unknown"),
];
/// Routes that do not respond with success here, and why.
const OTHER_STATUS: &[(&str, u64, &str)] = &[
    ("/v1/admin/backup", 403, "only on the node's socket, where `backup create` reads it"),
    ("/v1/admin/cluster", 409, "no cluster"),
    ("/v1/admin/import/upload", 404, "no upload is under way"),
    ("/v1/admin/join-tokens", 409, "no cluster"),
    ("/v1/auth/oidc/{provider}/callback", 404, "no provider"),
    ("/v1/auth/oidc/{provider}/start", 404, "no provider"),
    ("/v1/files/{id}/upload", 409, "no upload is under way"),
    ("/v1/mail/stop/{token}", 303, "it leads to the page"),
    ("/v1/moved", 404, "the archive has no addresses of another platform"),
];

/// The commands that read, with their arguments and exit codes. Code 6 is for those that need a cluster.
const READING: &[(&str, &str, i32)] = &[
    ("audit tail", "", 0),
    ("audit verify", "", 0),
    ("backup create", "", 0),
    ("backup list", "", 0),
    ("backup verify", "<backup>", 0),
    ("chat messages", "attic --token <token>", 0),
    ("chat messages", "quay --token <token>", 0),
    ("chat rooms", "--token <token>", 0),
    ("chat search", "tide --token <token>", 0),
    ("community list", "", 0),
    ("doctor", "", 0),
    ("export", "--community Port --output <output>", 0),
    ("export jsonl", "--community Port --private", 0),
    ("file list", "", 0),
    ("file list", "--missing", 0),
    ("file remove-unused", "--dry-run", 0),
    ("health", "--url <url>", 0),
    ("job kinds", "", 0),
    ("job list", "", 0),
    ("log-level", "", 0),
    ("node list", "", 6),
    ("people list", "--community Port", 0),
    ("room explain", "quay ned", 0),
    ("room hot", "", 0),
    ("room where", "quay", 0),
    ("search status", "", 0),
    ("shard list", "", 0),
    ("status", "", 0),
    ("storage", "", 0),
    ("store check", "--config <config>", 0),
    ("token list", "--programs", 0),
    ("top", "--once", 0),
    ("upgrade status", "", 6),
    ("user export", "root --output <output>", 0),
    ("user list", "", 0),
    ("user list", "--all", 0),
];
/// The commands that change something, read no store, or need two regions.
const OTHER_COMMANDS: &str = "\
    backup restore, chat live, chat send, community hand-over, completions, config check, config reference, \
    config show, drill, file remove, file scan, import jsonl, init, job cancel, job retry, join, keys rotate, \
    metrics reference, node dismiss, node drain, node remove, node undrain, people claim, people links, \
    people remove, people unclaim, region rejoin, region status, region switch, search rebuild, serve, shard move, \
    store compact, store migrate, store reuse, store upgrade, token create, token drop, token revoke, \
    upgrade finalize, user create, user demote, user disable, user enable, user erase, user promote, \
    user reset-factors, user reset-password, user token";

/// Tables that may be empty in a recorded store, and why.
const MAY_BE_EMPTY: &[(&[&str], &str)] = &[
    (&["file_removal", "named_lock", "notification_deferred", "rate_limit", "to_empty"], "work in progress"),
    (&["room_tally"], "a cache for long logs"),
    (&["mail_address", "push_subscription", "webhook_delivery", "webhook_position"], "they need another server"),
];

/// Checks that `stored.jsonl` has filled every table of the embedded store in `data_dir`.
pub(super) fn check_tables(data_dir: &Path) {
    let tables =
        sqlite(data_dir, "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'");
    let needed = tables.lines().filter(|table| !MAY_BE_EMPTY.iter().any(|(tables, _)| tables.contains(table)));
    let queries: Vec<String> =
        needed.map(|table| format!("SELECT '{table}' WHERE NOT EXISTS (SELECT 1 FROM {table})")).collect();
    assert_eq!(
        sqlite(data_dir, &queries.join(" UNION ALL ")),
        "",
        "add steps to stored.jsonl that fill these tables"
    );
}

/// Reads everything from a node that serves a recorded `store`, whose placeholders are `ids`.
pub(super) async fn read_everything(node: &Node, store: Option<&str>, ids: &Value) {
    let mut replay = Replay::without_redirects(node);
    for (name, id) in ids.as_object().expect("the recording names its ids") {
        replay.names.keep(name, id.as_str().expect("a text"));
    }
    let keep = json!({"root token": "/body/access_token", "token": "/body/access_token"});
    let account = json!({"name": "root", "password": PASSWORD});
    replay.play(&json!({"call": "POST /v1/auth/login", "body": account, "keep": keep})).await;
    let mut wrong = call_routes(node, &mut replay).await;
    wrong.extend(run_commands(node, store, replay.names));
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

async fn call_routes(node: &Node, replay: &mut Replay) -> Vec<String> {
    let api: Value = node.rest().get("/v1/openapi.json").await.expect("the description");
    let mut wrong = Vec::new();
    for (route, methods) in api["paths"].as_object().expect("paths") {
        let Some(operation) = methods.get("get") else { continue };
        let path = IN_PATHS.iter().fold(route.clone(), |path, (part, value)| path.replace(part, value));
        assert!(!path.contains('{'), "add the parameters of {route} to IN_PATHS");
        let mut query = Vec::from_iter(route.starts_with("/v1/search").then(|| "q=tide".to_owned()));
        for parameter in operation["parameters"].as_array().into_iter().flatten() {
            if parameter["in"] == "query" && parameter["required"] == true {
                let known = IN_QUERIES.iter().find(|(name, _)| parameter["name"] == *name);
                let (name, value) = known.unwrap_or_else(|| panic!("add the parameters of {route} to IN_QUERIES"));
                query.push(format!("{name}={value}"));
            }
        }
        let call = format!("GET {path}?{}", query.join("&"));
        let response = replay.play(&json!({"by": "root", "call": call, "download": true})).await;
        let status = response["status"].as_u64().expect("a status");
        let other = OTHER_STATUS.iter().find(|(known, ..)| known == route);
        if !other.map_or(status < 300, |(_, expected, _)| status == *expected) {
            wrong.push(format!("{call}: {response}"));
        } else if response["headers"]["content-type"].as_str().is_some_and(|kind| kind.contains("json")) {
            assert_unique_keys(route, response["body"].as_str().expect("a text").as_bytes());
        }
    }
    wrong
}

fn run_commands(node: &Node, store: Option<&str>, mut names: Names) -> Vec<String> {
    let (folder, help) = (TempDir::new().expect("a temporary folder"), commands::flags(&[]));
    let all: Vec<&str> = help.iter().skip(1).filter_map(|entry| entry["command"].as_str()).collect();
    let mut wrong = Vec::new();
    for command in &all {
        let is_group = all.iter().any(|other| other.starts_with(&format!("{command} ")));
        let mut listed = READING.iter().map(|(known, ..)| *known).chain(OTHER_COMMANDS.split(", "));
        if !is_group && !listed.any(|known| known == *command) {
            wrong.push(format!("add `{command}` to READING, or to OTHER_COMMANDS if it does not read"));
        }
    }
    let config = folder.path().join("hubbub.toml");
    let settings = store.map(|url| format!("[store]\nurl = \"{url}\"\n")).unwrap_or_default();
    std::fs::write(&config, settings).expect("a writable folder");
    names.keep("config", backup::text(&config));
    names.keep("url", &node.url());
    let made = backup::json(node.folder(), &["backup", "create", "--json"]);
    names.keep("backup", made["file"].as_str().expect("a path"));
    for (command, arguments, code) in READING {
        names.keep("output", backup::text(&folder.path().join(command)));
        let flags =
            help.iter().find(|entry| entry["command"] == *command).and_then(|entry| entry["flags"].as_array());
        let has_json = flags.is_some_and(|flags| flags.contains(&json!("--json")));
        for form in [""].into_iter().chain(has_json.then_some("--json")) {
            let line = format!("{command} {arguments} {form}");
            let words: Vec<String> = line.split_whitespace().map(|word| names.text(word)).collect();
            let done = backup::hubbub(node.folder(), &words.iter().map(String::as_str).collect::<Vec<_>>());
            if done.status.code() != Some(*code) {
                let printed = [done.stdout, done.stderr].concat();
                wrong.push(format!("hubbub {line}: {}: {}", done.status, String::from_utf8_lossy(&printed)));
            } else if !form.is_empty() {
                assert_unique_keys(&line, &done.stdout);
            }
        }
    }
    wrong
}

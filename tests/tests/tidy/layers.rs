//! Checks the layering of ARCHITECTURE.md against cargo's dependency graph and the actors' imports.
//!
//! Development dependencies are left out: a crate's own tests may use more than the crate.

use crate::repository::{Repository, root};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::process::Command;

/// Which dependencies a rule covers.
#[derive(Clone, Copy, Debug)]
enum Reach {
    /// Those in the crate's own Cargo.toml.
    Direct,
    /// Transitive ones too.
    Anywhere,
}

/// `(crate, reach, what it may not know)`.
const RULES: [(&str, Reach, &[&str]); 12] = [
    ("hubbub-protocol", Reach::Anywhere, &["tokio", "sqlx", "quinn", "openraft", "ractor", "axum", "hyper"]),
    ("hubbub-storage", Reach::Anywhere, &["ractor", "axum", "hyper", "quinn", "openraft"]),
    ("hubbub-search", Reach::Anywhere, &["ractor", "axum", "hyper", "quinn", "openraft"]),
    ("hubbub-files", Reach::Anywhere, &["ractor", "axum", "sqlx", "openraft"]),
    ("hubbub-base", Reach::Anywhere, &["hubbub-cluster", "openraft"]),
    ("hubbub-cluster", Reach::Anywhere, &["ractor", "axum", "sqlx"]),
    ("hubbub-actors", Reach::Direct, &["sqlx"]),
    ("hubbub-actors", Reach::Anywhere, &["axum", "hyper", "quinn", "openraft"]),
    ("hubbub-communities", Reach::Direct, &["ractor", "sqlx", "axum"]),
    ("hubbub-client", Reach::Anywhere, &["ractor", "axum", "sqlx"]),
    ("hubbub-archive", Reach::Anywhere, &["axum", "clap", "quinn", "openraft"]),
    ("hubbub-node", Reach::Direct, &["ratatui", "indicatif", "hubbub-cli"]),
];

/// `(crate, the crates of ours that it may name)`. Those of tests and benches are free.
const OURS: [(&str, &[&str]); 13] = [
    ("hubbub-protocol", &[]),
    ("hubbub-trace", &[]),
    ("hubbub-storage", &["hubbub-protocol", "hubbub-trace"]),
    ("hubbub-jobs", &["hubbub-protocol", "hubbub-trace", "hubbub-storage"]),
    ("hubbub-search", &["hubbub-protocol", "hubbub-trace", "hubbub-storage"]),
    ("hubbub-files", &["hubbub-protocol"]),
    ("hubbub-disk", &[]),
    ("hubbub-cluster", &["hubbub-protocol", "hubbub-disk"]),
    ("hubbub-actors", &["hubbub-protocol", "hubbub-trace", "hubbub-storage", "hubbub-jobs"]),
    ("hubbub-client", &["hubbub-protocol"]),
    ("hubbub-textfile", &[]),
    ("hubbub-markup", &["hubbub-protocol"]),
    (
        "hubbub-archive",
        &[
            "hubbub-protocol",
            "hubbub-trace",
            "hubbub-storage",
            "hubbub-jobs",
            "hubbub-actors",
            "hubbub-communities",
            "hubbub-client",
            "hubbub-textfile",
            "hubbub-markup",
        ],
    ),
];

/// The crates around the actors by layer, lowest first. Each knows only those of lower layers.
const LAYERS: [&[&str]; 10] = [
    &["hubbub-base"],
    &["hubbub-actors"],
    &["hubbub-communities"],
    &[
        "hubbub-archive",
        "hubbub-backup",
        "hubbub-identity",
        "hubbub-integrations",
        "hubbub-media",
        "hubbub-search-service",
    ],
    &["hubbub-operations"],
    &["hubbub-app"],
    &["hubbub-pages"],
    &["hubbub-api"],
    &["hubbub-node"],
    &["hubbub-cli"],
];

type Graph = BTreeMap<String, BTreeSet<String>>;

/// Dependencies that the layering rules out.
pub(crate) fn broken() -> Vec<String> {
    let graph = graph();
    let mut findings = Vec::new();
    for (name, reach, forbidden) in RULES {
        let known = known_to(&graph, name, reach);
        findings.extend(
            forbidden.iter().filter(|f| known.contains(**f)).map(|f| format!("{name} knows {f} ({reach:?})")),
        );
    }
    for (name, allowed) in OURS {
        let ours = known_to(&graph, name, Reach::Anywhere).into_iter().filter(|n| n.starts_with("hubbub"));
        findings.extend(ours.filter(|n| !allowed.contains(&n.as_str())).map(|n| format!("{name} knows {n}")));
    }
    for (layer, names) in LAYERS.iter().enumerate() {
        for name in *names {
            let known = known_to(&graph, name, Reach::Anywhere);
            let not_lower = LAYERS[layer..].iter().copied().flatten().filter(|other| known.contains(**other));
            findings.extend(not_lower.map(|other| format!("{name} knows {other}")));
        }
    }
    findings
}

/// Files of the actors that name the hub, which sees every part of a node: whoever does so is tied to all of them.
pub(crate) fn parts_that_know_the_hub(repository: &Repository) -> Vec<String> {
    let is_part = |path: &&str| {
        path.starts_with("actors/src/") && !path.starts_with("actors/src/hub") && *path != "actors/src/lib.rs"
    };
    let files = repository.all().filter(is_part);
    files.filter(|path| names_the_hub(&repository.text(path).unwrap_or_default())).map(str::to_owned).collect()
}

fn names_the_hub(text: &str) -> bool {
    let code = text.lines().filter(|line| !line.trim_start().starts_with("//"));
    code.flat_map(|line| line.split(|c: char| !c.is_ascii_alphanumeric() && c != '_' && c != ':')).any(|word| {
        word == "Hub" || word.starts_with("hub::") || word.contains("::hub::") || word.ends_with("::Hub")
    })
}

fn known_to(graph: &Graph, name: &str, reach: Reach) -> BTreeSet<String> {
    let direct = graph.get(name).unwrap_or_else(|| panic!("{name} is a package of the workspace")).clone();
    match reach {
        Reach::Direct => direct,
        Reach::Anywhere => {
            let mut known = BTreeSet::new();
            let mut open: Vec<String> = direct.into_iter().collect();
            while let Some(next) = open.pop() {
                if known.insert(next.clone()) {
                    open.extend(graph.get(&next).into_iter().flatten().cloned());
                }
            }
            known
        }
    }
}

/// Each package's dependencies by name, versions of one name taken together, for the machine the test runs on.
fn graph() -> Graph {
    let metadata = cargo_metadata();
    let name_of: BTreeMap<&str, &str> =
        array(&metadata, "packages").map(|p| (text(p, "id"), text(p, "name"))).collect();
    let mut graph = Graph::new();
    for node in array(&metadata["resolve"], "nodes") {
        let dependencies =
            array(node, "deps").filter(|d| is_shipped(d)).map(|d| name_of[text(d, "pkg")].to_owned());
        graph.entry(name_of[text(node, "id")].to_owned()).or_default().extend(dependencies);
    }
    graph
}

fn is_shipped(dependency: &Value) -> bool {
    array(dependency, "dep_kinds").any(|kind| kind["kind"] != "dev")
}

fn cargo_metadata() -> Value {
    let host = target_of_this_machine();
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--format-version", "1", "--locked", "--offline", "--filter-platform", &host])
        .current_dir(root())
        .output()
        .expect("cargo runs");
    assert!(output.status.success(), "cargo metadata: {}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("cargo metadata prints JSON")
}

fn target_of_this_machine() -> String {
    let output = Command::new("rustc").arg("-vV").current_dir(root()).output().expect("rustc runs");
    let version = String::from_utf8(output.stdout).expect("rustc prints UTF-8");
    version.lines().find_map(|line| line.strip_prefix("host: ")).expect("rustc tells its host").to_owned()
}

fn array<'a>(value: &'a Value, key: &str) -> impl Iterator<Item = &'a Value> {
    value[key].as_array().into_iter().flatten()
}

fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value[key].as_str().unwrap_or_default()
}

#[test]
fn hub_import_is_found_in_any_form() {
    assert!(names_the_hub("use crate::hub::Hub;"));
    assert!(names_the_hub("use crate::{\n    Hub,\n    env::Env,\n};"));
    assert!(names_the_hub("use crate::{env::Env, hub::HubStatus};"));
    assert!(!names_the_hub("/// See [`crate::hub::Hub`].\nuse crate::{env::HubConfig, peers::HubInbox};"));
}

#[test]
fn transitive_dependencies_are_found() {
    let edge = |from: &str, to: &str| (from.to_owned(), BTreeSet::from([to.to_owned()]));
    let graph = Graph::from([edge("a", "b"), edge("b", "c")]);
    assert!(known_to(&graph, "a", Reach::Anywhere).contains("c"));
    assert!(!known_to(&graph, "a", Reach::Direct).contains("c"));
}

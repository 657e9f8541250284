//! The layers inside a crate, as `node/README.md` and `archive/README.md` describe them.

use crate::{
    imports::{Graph, cycles, describe, rust},
    repository::Repository,
};

/// The modules of the node by layer, lowest first. A module imports from its own layer and from lower ones.
const NODE: [&[&str]; 7] = [
    &["clock", "failure", "jwt", "output", "public_key", "scratch"],
    &["config"],
    &[
        "cache",
        "credentials",
        "datadir",
        "disk",
        "limits",
        "locks",
        "logs",
        "membership",
        "meters",
        "net",
        "outgoing",
        "security_log",
        "store",
        "store_cluster",
    ],
    &[
        "acme",
        "auth",
        "backup",
        "erasure",
        "files",
        "imports",
        "link_previews",
        "mail",
        "member",
        "oidc",
        "push",
        "search",
        "startup",
        "store_upgrade",
        "webhooks",
    ],
    &["state"],
    &["backup_runs", "doctor", "edge", "health", "http", "metrics", "node_status", "pages", "web"],
    &["node", "serve", "lib"],
];

/// The modules of the archive crate that are pure, and the crates that they therefore do not name.
const PURE_IN_ARCHIVE: [&str; 4] = ["convert", "line", "names", "textfile"];
const IMPURE: [&str; 5] = ["tokio", "std::fs", "hubbub_actors", "hubbub_client", "hubbub_storage"];

/// The top-level module of a file below `root`.
fn module_of<'a>(root: &str, file: &'a str) -> &'a str {
    file[root.len() + 1..].split(['/', '.']).next().unwrap_or_default()
}

/// Imports of the node that point upwards, cycles between its modules, and modules without a layer.
pub(crate) fn broken_in_the_node(repository: &Repository) -> Vec<String> {
    let root = "node/src";
    let layer = |file: &str| NODE.iter().position(|modules| modules.contains(&module_of(root, file)));
    let (mut findings, mut modules) = (Vec::new(), Graph::new());
    for (file, imports) in rust::graph(repository, root) {
        if layer(&file).is_none() {
            findings.push(format!("{file} is in no layer: add its module here and to node/README.md"));
        }
        for import in imports.iter().filter(|import| module_of(root, import) != module_of(root, &file)) {
            if layer(import) > layer(&file) {
                findings.push(format!("{file} imports {import}, which is in a higher layer"));
            }
            modules
                .entry(module_of(root, &file).to_owned())
                .or_default()
                .insert(module_of(root, import).to_owned());
        }
    }
    findings.extend(cycles(&modules).iter().map(|cycle| describe(&modules, cycle)));
    findings
}

/// Files of the archive's format and converters that use more than values.
pub(crate) fn impure_converters(repository: &Repository) -> Vec<String> {
    let root = "archive/src";
    let is_pure = |file: &str| PURE_IN_ARCHIVE.contains(&module_of(root, file));
    let mut findings = Vec::new();
    for (file, imports) in rust::graph(repository, root).into_iter().filter(|(file, _)| is_pure(file)) {
        let text = repository.text(&file).unwrap_or_default();
        let crates = IMPURE.into_iter().filter(|name| text.contains(&format!("{name}::")));
        let files = imports.iter().map(String::as_str).filter(|import| !is_pure(import));
        findings.extend(crates.chain(files).map(|used| format!("{file} uses {used}")));
    }
    findings
}

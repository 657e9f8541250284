//! The layers inside a crate.

use crate::{
    imports::{Graph, cycles, describe, rust},
    repository::Repository,
};

/// The crates whose top-level modules may not import each other in a cycle.
const WITHOUT_MODULE_CYCLES: [&str; 7] = [
    "libs/base/src",
    "services/identity/src",
    "services/integrations/src",
    "services/media/src",
    "services/operations/src",
    "interfaces/app/src",
    "node/src",
];

/// The modules of the archive crate that are pure, and the crates that they therefore do not name.
const PURE_IN_ARCHIVE: [&str; 3] = ["convert", "line", "names"];
const IMPURE: [&str; 5] = ["tokio", "std::fs", "hubbub_actors", "hubbub_client", "hubbub_storage"];

/// The top-level module of a file below `root`.
fn module_of<'a>(root: &str, file: &'a str) -> &'a str {
    file[root.len() + 1..].split(['/', '.']).next().unwrap_or_default()
}

/// Cycles between the top-level modules of a crate, which need not be cycles between files.
pub(crate) fn module_cycles(repository: &Repository) -> Vec<String> {
    let mut findings = Vec::new();
    for root in WITHOUT_MODULE_CYCLES {
        let mut modules = Graph::new();
        for (file, imports) in rust::graph(repository, root) {
            let own = module_of(root, &file);
            let others = imports.iter().map(|import| module_of(root, import)).filter(|module| *module != own);
            modules.entry(own.to_owned()).or_default().extend(others.map(str::to_owned));
        }
        assert!(!modules.is_empty(), "{root} has no modules");
        findings.extend(cycles(&modules).iter().map(|cycle| format!("{root}: {}", describe(&modules, cycle))));
    }
    findings
}

/// Files of the archive's format and converters that use more than values.
pub(crate) fn impure_converters(repository: &Repository) -> Vec<String> {
    let root = "services/archive/src";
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

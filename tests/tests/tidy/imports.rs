//! No import cycles: a reader who follows the imports of a file never comes back to it.
//!
//! This holds for the source of every crate ([`rust`]) and for every script of the repository ([`scripts`]). Rust tests are
//! exempt, because they share fixtures with the modules that declare them.

pub(crate) mod rust;
mod scripts;

use std::collections::{BTreeMap, BTreeSet};

use crate::repository::Repository;

/// For each file, the files that it imports.
pub(crate) type Graph = BTreeMap<String, BTreeSet<String>>;

/// Cycles that are accepted: all their files in order, and the reason.
const ACCEPTED: &[(&[&str], &str)] = &[];

/// The cycles that are not accepted, and accepted ones that no longer exist.
pub(crate) fn unexplained_cycles(repository: &Repository) -> Vec<String> {
    let roots = repository.ending(&["Cargo.toml"]).map(|manifest| manifest.replace("Cargo.toml", "src"));
    let mut graph: Graph = roots.flat_map(|root| rust::graph(repository, &root)).collect();
    graph.extend(scripts::graph(repository));
    for (file, imported) in
        [("node/src/serve.rs", "node/src/node.rs"), ("web/src/app/main.tsx", "web/src/app/app.tsx")]
    {
        assert!(graph[file].contains(imported), "the imports of {file} are read");
    }
    let found = cycles(&graph);
    let is_same = |cycle: &Vec<String>, files: &[&str]| cycle.iter().eq(files);
    let new = found.iter().filter(|cycle| !ACCEPTED.iter().any(|(files, _)| is_same(cycle, files)));
    let gone = ACCEPTED.iter().filter(|(files, _)| !found.iter().any(|cycle| is_same(cycle, files)));
    let gone =
        gone.map(|(files, reason)| format!("{files:?} ({reason}) is no cycle any more: remove it from the list"));
    new.map(|cycle| describe(&graph, cycle)).chain(gone).collect()
}

/// The groups of files in which each one leads to all others.
pub(crate) fn cycles(graph: &Graph) -> BTreeSet<Vec<String>> {
    let reach: BTreeMap<&str, BTreeSet<&str>> =
        graph.keys().map(|file| (&**file, reachable(graph, file))).collect();
    let leads = |from: &str, to: &str| reach.get(from).is_some_and(|reached| reached.contains(to));
    let group =
        |file: &str| reach[file].iter().filter(|other| leads(other, file)).map(|it| (*it).to_owned()).collect();
    graph.keys().filter(|file| leads(file, file)).map(|file| group(file)).collect()
}

fn reachable<'a>(graph: &'a Graph, from: &'a str) -> BTreeSet<&'a str> {
    let (mut reached, mut open) = (BTreeSet::new(), vec![from]);
    while let Some(file) = open.pop() {
        open.extend(graph.get(file).into_iter().flatten().map(String::as_str).filter(|next| reached.insert(*next)));
    }
    reached
}

/// The imports that make up a cycle.
pub(crate) fn describe(graph: &Graph, cycle: &[String]) -> String {
    let imports = |file: &String| {
        let within: Vec<&str> = graph[file].iter().filter(|it| cycle.contains(it)).map(String::as_str).collect();
        format!("{file} imports {}", within.join(", "))
    };
    cycle.iter().map(imports).collect::<Vec<_>>().join("; ")
}

#[test]
fn cycles_exclude_adjacent_files() {
    let mut graph = Graph::new();
    for (from, to) in [("top", "a"), ("a", "b"), ("b", "a"), ("b", "link"), ("link", "c"), ("c", "d"), ("d", "c")] {
        graph.entry(from.to_owned()).or_default().insert(to.to_owned());
    }
    assert_eq!(Vec::from_iter(cycles(&graph)), [["a", "b"], ["c", "d"]]);
}

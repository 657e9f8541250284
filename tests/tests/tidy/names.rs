//! Checks that code names used in documents exist.

use std::collections::HashSet;

use crate::repository::Repository;

/// Files that documents name and the repository lacks, and types and functions that no source file has.
pub(crate) fn unknown(repository: &Repository) -> Vec<String> {
    let sources: Vec<String> = repository.ending(&[".rs"]).filter_map(|path| repository.text(path)).collect();
    let words: HashSet<&str> = sources.iter().flat_map(|text| text.split(|c: char| !is_in_word(c))).collect();
    let mut findings = Vec::new();
    // The changelog names what earlier releases had.
    for document in repository.ending(&[".md"]).filter(|path| *path != "CHANGELOG.md") {
        let text = repository.text(document).unwrap_or_default();
        let is_known = |code: &str| match (code.ends_with(".rs"), is_item(code)) {
            (true, _) => repository.all().any(|path| path == code || path.ends_with(&format!("/{code}"))),
            (false, true) => code.split("::").all(|word| words.contains(word)),
            // docs/security.md cites tests by name.
            (false, false) if document == "docs/security.md" && is_test(code) => words.contains(code),
            (false, false) => true,
        };
        let unknown = text.lines().flat_map(in_backticks).filter(|code| !is_known(code));
        findings.extend(unknown.map(|code| format!("{document}: {code}")));
    }
    findings
}

fn in_backticks(line: &str) -> impl Iterator<Item = &str> {
    line.split('`').skip(1).step_by(2)
}

fn is_in_word(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Whether `code` can only be a type, or something in a module or type: `Seq`, `Hub::start`.
fn is_item(code: &str) -> bool {
    let is_type =
        code.starts_with(|c: char| c.is_ascii_uppercase()) && code.contains(|c: char| c.is_ascii_lowercase());
    (is_type || code.contains("::"))
        && code.split("::").all(|word| !word.is_empty() && word.chars().all(is_in_word))
}

fn is_test(code: &str) -> bool {
    code.chars().all(is_in_word) && code.matches('_').count() >= 3
}

#[test]
fn item_names_are_recognised() {
    for item in ["Seq", "Hub::start", "LogStore", "disk::replace"] {
        assert!(is_item(item), "{item}");
    }
    for other in ["kill -9", "SIGTERM", "busy", "edge.origins", "HUBBUB_SIM_SEED", "#[expect]"] {
        assert!(!is_item(other), "{other}");
    }
    assert_eq!(in_backticks("`a` and `b::c`.").collect::<Vec<_>>(), ["a", "b::c"]);
}

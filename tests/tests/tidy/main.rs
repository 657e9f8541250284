//! Checks the repository's conventions by reading its files.
//!
//! # Invariants
//!
//! * Each check is a function from the tree to a list of findings; a finding is one line that names the place.
//! * A test asserts that the list is empty and prints all of it, so one run shows everything there is to mend.
//! * The tree is what git would commit: tracked files, and new ones that no ignore rule covers.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

mod asyncapi;
mod contract;
mod error_codes;
mod imports;
mod layers;
mod links;
mod module_layers;
mod names;
mod repository;
mod sources;

use repository::Repository;

fn assert_none(findings: &[String], promise: &str) {
    assert!(findings.is_empty(), "{promise}; {} findings:\n  {}\n", findings.len(), findings.join("\n  "));
}

#[test]
fn source_files_start_with_module_comment() {
    assert_none(&sources::without_module_comment(&Repository::open()), "a .rs file starts with `//!`");
}

#[test]
fn source_files_fit_line_limit() {
    assert_none(&sources::too_long(&Repository::open()), "a .rs file holds one idea");
}

#[test]
fn product_files_are_written_with_sync() {
    let findings = sources::written_without_a_sync(&Repository::open());
    assert_none(&findings, "files are written by `hubbub_disk::replace`, which syncs them and their folder");
}

#[test]
fn no_file_names_a_machine_or_a_registry() {
    assert_none(&sources::machine_specific_lines(&Repository::open()), "the tree is the same on every machine");
}

#[test]
fn document_links_resolve() {
    assert_none(&links::dead(&Repository::open()), "a relative link leads to a file and a heading that exist");
}

#[test]
fn names_in_documents_exist_in_code() {
    assert_none(&names::unknown(&Repository::open()), "files, types and paths in backticks are in the code");
}

#[test]
fn error_codes_are_documented() {
    assert_none(&error_codes::without_a_section(&Repository::open()), "docs/errors.md explains every code");
}

#[test]
fn wire_names_are_in_protocol_document() {
    assert_none(&contract::unpublished(&Repository::open()), "docs/protocol.md is complete");
}

#[test]
fn asyncapi_matches_code() {
    assert_none(&asyncapi::mismatches(&Repository::open()), "docs/asyncapi.yaml is the code's contract");
}

#[test]
fn crate_dependencies_follow_layers() {
    assert_none(&layers::broken(), "layers of ARCHITECTURE.md");
}

#[test]
fn actors_do_not_import_hub() {
    assert_none(
        &layers::parts_that_know_the_hub(&Repository::open()),
        "a part of the actors is given what it needs, and never sees the hub",
    );
}

#[test]
fn files_have_no_import_cycles() {
    assert_none(&imports::unexplained_cycles(&Repository::open()), "move what both files need into one below them");
}

#[test]
fn modules_have_no_import_cycles() {
    assert_none(&module_layers::module_cycles(&Repository::open()), "move what both need into a module below them");
}

#[test]
fn archive_converters_are_pure() {
    assert_none(&module_layers::impure_converters(&Repository::open()), "layers of services/archive/README.md");
}

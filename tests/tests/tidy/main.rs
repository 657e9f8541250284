//! The tidy test: what the repository promises about itself, held by reading its files.
//!
//! # Invariants
//!
//! * Each check is a function from the tree to a list of findings; a finding is one line that names the place.
//! * A test asserts that the list is empty and prints all of it, so one run shows everything there is to mend.
//! * The tree is what git would commit: tracked files, and new ones that no ignore rule covers.

#![allow(clippy::unwrap_used, reason = "a test stops at the first thing that is not as it must be")]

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
fn each_source_file_opens_with_its_page() {
    assert_none(&sources::without_a_page(&Repository::open()), "a .rs file starts with `//!`");
}

#[test]
fn no_source_file_is_too_long_to_read() {
    assert_none(&sources::too_long(&Repository::open()), "a .rs file holds one idea");
}

#[test]
fn what_a_node_keeps_survives_a_power_cut() {
    let findings = sources::written_without_a_sync(&Repository::open());
    assert_none(&findings, "files are written by `hubbub_disk::replace`, which syncs them and their folder");
}

#[test]
fn no_file_names_a_machine_or_a_registry() {
    assert_none(&sources::places_of_one_machine(&Repository::open()), "the tree is the same on every machine");
}

#[test]
fn no_link_between_documents_is_dead() {
    assert_none(&links::dead(&Repository::open()), "a relative link leads to a file and a heading that exist");
}

#[test]
fn documents_name_what_the_code_has() {
    assert_none(&names::unknown(&Repository::open()), "files, types and paths in backticks are in the code");
}

#[test]
fn each_error_code_has_its_section() {
    assert_none(&error_codes::without_a_section(&Repository::open()), "docs/errors.md explains every code");
}

#[test]
fn each_word_of_the_wire_is_in_the_published_contract() {
    assert_none(&contract::unpublished(&Repository::open()), "docs/protocol.md is complete");
}

#[test]
fn the_description_of_the_socket_knows_what_the_code_knows() {
    assert_none(&asyncapi::unlike_the_code(&Repository::open()), "docs/asyncapi.yaml is the code's contract");
}

#[test]
fn no_crate_knows_what_its_layer_may_not_know() {
    assert_none(&layers::broken(), "layers of ARCHITECTURE.md");
}

#[test]
fn no_part_of_the_actors_knows_the_whole() {
    assert_none(
        &layers::parts_that_know_the_hub(&Repository::open()),
        "a part of the actors is given what it needs, and never sees the hub",
    );
}

#[test]
fn no_files_import_each_other_in_a_cycle() {
    assert_none(&imports::unexplained_cycles(&Repository::open()), "move what both files need into one below them");
}

#[test]
fn no_modules_import_each_other_in_a_cycle() {
    assert_none(&module_layers::module_cycles(&Repository::open()), "move what both need into a module below them");
}

#[test]
fn converters_of_archives_are_pure() {
    assert_none(&module_layers::impure_converters(&Repository::open()), "layers of services/archive/README.md");
}

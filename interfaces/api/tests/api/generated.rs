//! Files that are generated from the source and committed.

use std::{fs, path::Path};

use serde_json::Value;

/// When this variable is set, the tests rewrite the files.
const RENEW: &str = "HUBBUB_RENEW";

pub(crate) fn assert_current(file: &str, expected: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(file);
    if fs::read_to_string(&path).is_ok_and(|committed| committed == expected) {
        return;
    }
    assert!(
        std::env::var_os(RENEW).is_some(),
        "{file} is out of date; regenerate it with\n  {RENEW}=1 tests/cargo test --workspace --test api generated"
    );
    fs::write(&path, expected).expect("the file can be written");
}

#[test]
fn openapi_file_is_current() {
    let api = serde_json::to_value(hubbub_api::openapi()).expect("plain data");
    assert_current("interfaces/api/openapi.json", &(indented(&api, 0) + "\n"));
}

/// JSON with each operation and schema on one line, which keeps both the file and its diffs small.
fn indented(value: &Value, depth: usize) -> String {
    let Some(object) = value.as_object().filter(|_| depth < 3) else { return value.to_string() };
    let indent = "  ".repeat(depth);
    let entries: Vec<String> = object
        .iter()
        .map(|(key, value)| format!("{indent}  {}: {}", Value::from(key.as_str()), indented(value, depth + 1)))
        .collect();
    format!("{{\n{}\n{indent}}}", entries.join(",\n"))
}

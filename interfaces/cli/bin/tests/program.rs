//! Tests the binary. Because this test is in its package, cargo builds the binary, with the same features, whenever
//! it builds all tests. `tests/tests/product` then finds it next to its own executable.

use std::process::Command;

#[test]
fn binary_prints_version() {
    let output = Command::new(env!("CARGO_BIN_EXE_hubbub")).arg("--version").output().expect("it was built");
    assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), concat!("hubbub ", env!("CARGO_PKG_VERSION")));
}

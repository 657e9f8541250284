//! The program itself. As this test is of its package, cargo builds the program whenever it builds all tests, with the
//! same features: `tests/tests/product` finds it beside itself.

use std::process::Command;

#[test]
fn the_program_says_its_version() {
    let said = Command::new(env!("CARGO_BIN_EXE_hubbub")).arg("--version").output().expect("it was built");
    assert_eq!(String::from_utf8_lossy(&said.stdout).trim(), concat!("hubbub ", env!("CARGO_PKG_VERSION")));
}

//! Short rounds of the campaign. Without root they run on loopback, with faults that need none.

use std::process::Command;

use tempfile::TempDir;

fn passes(setup: &str, faults: &str) {
    let folder = TempDir::new().expect("a temporary folder");
    let mut round = Command::new(env!("CARGO_BIN_EXE_hubbub-chaos"));
    round.args(["round", "--setup", setup, "--only", faults, "--seed", "7", "--rate", "12"]);
    let status = round.arg("--hubbub").arg(hubbub_tests::program()).arg("--folder").arg(folder.path()).status();
    assert!(status.expect("the rig starts").success(), "history and logs are in {}", folder.keep().display());
}

fn has_root() -> bool {
    let probe = Command::new("unshare").args(["--net", "--mount", "losetup", "--find"]).output();
    probe.is_ok_and(|done| done.status.success())
}

#[test]
fn a_cluster_keeps_every_promise() {
    if has_root() {
        passes("tokens", "kill,cut-peers,clock-ahead,database-crash")
    } else {
        passes("loopback", "kill,pause")
    }
}

#[test]
fn a_store_that_stops_abruptly_loses_nothing_and_reports_no_rollback() {
    if has_root() { passes("single", "power-one,power-one") } else { passes("loopback", "database-crash") }
}

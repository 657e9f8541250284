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
fn cluster_survives_killed_and_unreachable_nodes() {
    if has_root() { passes("tokens", "kill,cut-peers") } else { passes("loopback", "kill,pause") }
}

#[test]
fn heavy_cluster_survives_node_network_clock_and_database_faults() {
    if has_root() {
        passes("tokens", "kill,cut-peers,clock-ahead,database-crash")
    } else {
        passes("loopback", "kill,pause,database-crash")
    }
}

#[test]
fn heavy_store_crash_causes_no_loss_or_rollback_report() {
    if has_root() { passes("single", "power-one,power-one") } else { passes("loopback", "database-crash") }
}

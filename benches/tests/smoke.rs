//! Runs each benchmark at a tiny size, and checks that it reports its figures and finds no fault.
//!
//! The values are not checked: they mean nothing for an unoptimised build beside other tests.

use std::process::Command;

use hubbub_tests::program;
use serde_json::Value;

/// Runs the load generator against the node of this build; returns the lines of one kind.
fn measured(kind: &str, arguments: &[&str]) -> Vec<Value> {
    let program = program().display().to_string();
    measured_alone(kind, &[arguments, &["--hubbub", &program]].concat())
}

/// The same without a node.
fn measured_alone(kind: &str, arguments: &[&str]) -> Vec<Value> {
    let mut bench = Command::new(env!("CARGO_BIN_EXE_hubbub-benches"));
    bench.args(arguments).arg("--json");
    let done = bench.output().expect("it was built with this test");
    let (stdout, stderr) = (String::from_utf8_lossy(&done.stdout), String::from_utf8_lossy(&done.stderr));
    assert!(done.status.success(), "{arguments:?}: {stderr}{stdout}");
    let lines = stdout.lines().map(|line| serde_json::from_str::<Value>(line).expect("JSON lines"));
    lines.filter(|line| line["kind"] == kind).collect()
}

/// Asserts that messages were delivered, and without faults.
fn assert_clean(line: &Value) {
    let verdict = &line["verdict"];
    assert!(verdict["received"].as_u64() > Some(0), "{line}");
    assert_eq!(verdict["received"], verdict["expected"], "{line}");
    for fault in
        ["lost", "doubled", "out_of_order", "holes", "strays", "gaps", "diverged_rooms", "refused", "closed"]
    {
        assert_eq!(verdict[fault], 0, "{fault}: {line}");
    }
}

fn number(line: &Value, field: &str) -> f64 {
    line[field].as_f64().unwrap_or_else(|| panic!("a number {field} in {line}"))
}

#[test]
fn compare_runs_on_floor_and_configured_nodes() {
    let peers = "floor,hubbub,hubbub@edge.heartbeat=30s,hubbub-tls";
    let arguments =
        ["compare", "--cases", "tiny", "--peers", peers, "--runs", "1", "--window", "1", "--warm-up", "1"];
    let runs = measured("run", &arguments);
    let names: Vec<_> = runs.iter().filter_map(|run| run["peer"].as_str()).collect();
    assert_eq!(names.join(","), peers);
    for run in &runs {
        assert_clean(run);
        assert!(number(run, "bytes_per_delivery") > 120.0, "a text of 120 bytes and more: {run}");
        assert!(number(run, "server_rss_kib") > 0.0, "{run}");
    }
    assert_eq!(measured("summary", &arguments).len(), 4);
}

#[test]
fn compare_splits_cpu_by_node_database_and_cache() {
    let arguments = ["--peers", "hubbub-pg-redis", "--runs", "1", "--window", "2", "--warm-up", "1"];
    let runs = measured("run", &[&["compare", "--cases", "tiny"], &arguments[..]].concat());
    let [run] = &runs[..] else { panic!("one run: {runs:?}") };
    assert_clean(run);
    let by = run["cpu_us_per_delivery_by"].as_object().expect("by role");
    assert_eq!(by.keys().collect::<Vec<_>>(), ["cache", "database", "node"], "{run}");
    let sum: f64 = by.values().filter_map(Value::as_f64).sum();
    assert!((sum - number(run, "cpu_us_per_delivery")).abs() < 0.01, "{run}");
}

#[test]
fn saturate_reports_last_sustained_rate() {
    // The rate that an unoptimised floor sustains depends on the machine's load.
    let arguments = ["saturate", "--peers", "floor", "--from", "500", "--to", "1000", "--step", "500"];
    let times = ["--runs", "1", "--window", "1", "--warm-up", "1", "--p99-ms", "5000"];
    let steps = measured("step", &[&arguments[..], &times].concat());
    assert_eq!(steps[0]["offered_per_s"], 500);
    steps.iter().for_each(assert_clean);
    let kept = measured("climb", &[&arguments[..], &times].concat());
    assert_eq!(kept.len(), 1);
    assert!([0.0, 500.0, 1_000.0].contains(&number(&kept[0], "kept_per_s")), "{kept:?}");
}

#[test]
fn idle_and_connect_storm_count_connections() {
    let idle =
        ["idle", "--connections", "20", "--per-room", "10", "--hold", "1", "--peers", "floor,hubbub,hubbub-tls"];
    let storm =
        ["storm", "connect", "--connections", "20", "--per-room", "10", "--peers", "floor,hubbub,hubbub-tls"];
    for arguments in [&idle[..], &storm] {
        let gathers = measured("gather", arguments);
        assert_eq!(gathers.len(), 3);
        for gather in &gathers {
            assert_eq!((&gather["connections"], &gather["closed"]), (&20.into(), &0.into()), "{gather}");
            assert!(number(gather, "joins_per_s") > 0.0, "{gather}");
        }
    }
}

#[test]
fn idle_honours_user_limit() {
    let arguments = ["idle", "--connections", "30", "--per-room", "10", "--hold", "1", "--peers", "hubbub"];
    for (users, seen) in [("20", 20), ("40", 30)] {
        let gathers = measured("gather", &[&arguments[..], &["--users", users]].concat());
        let [gather] = &gathers[..] else { panic!("one run: {gathers:?}") };
        assert_eq!((&gather["users"], &gather["closed"]), (&seen.into(), &0.into()), "{gather}");
    }
}

#[test]
fn reconnect_storm_resumes_all_sessions_without_loss() {
    let arguments = ["--sessions", "20", "--per-room", "10", "--messages", "20", "--before", "2", "--runs", "1"];
    let storms = measured("storm", &[&["storm", "reconnect", "--peers", "hubbub"], &arguments[..]].concat());
    let [storm] = &storms[..] else { panic!("one storm: {storms:?}") };
    assert_clean(storm);
    assert_eq!((&storm["cut_off"], &storm["sessions_lost"]), (&20.into(), &0.into()), "{storm}");
    assert_eq!(storm["back"]["count"], 20, "{storm}");
    assert_eq!(storm["verdict"]["unanswered"], 0, "{storm}");
}

#[test]
fn community_reports_figures() {
    let arguments = ["community", "--members", "3000", "--viewers", "20", "--online", "200", "--messages", "10"];
    assert!(!measured_alone("community", &arguments).is_empty());
}

#[test]
fn evening_is_valid_with_old_and_new_client() {
    let builds = format!("old={0}:unread,new={0}", program().display());
    let size = ["--members", "30", "--rooms", "10", "--threads", "5"];
    let pace = ["--talk", "3", "--rate", "5", "--idle", "0", "--room-for", "2", "--online-for", "30"];
    let evenings = measured_alone("evening", &[&["evening", "--builds", &builds], &size[..], &pace].concat());
    let [old, new] = &evenings[..] else { panic!("two evenings: {evenings:?}") };
    for evening in [old, new] {
        assert_eq!(evening["is_valid"], true, "{evening}");
        assert_eq!(evening["talk"]["delays"]["ack"]["count"], 15, "{evening}");
        assert!(number(&evening["talk"]["frames"], "event") > 0.0, "{evening}");
        assert_eq!(evening["resume"]["delays"]["resume"]["count"], 30, "{evening}");
    }
    assert!(number(&old["talk"], "rename_requests") >= 30.0, "{old}");
    assert_eq!(new["talk"]["rename_requests"], 0, "{new}");
    assert!(number(&new["open"], "requests_max") <= 8.0, "{new}");
}

#[test]
fn closed_rooms_ban_and_store_size_report_figures() {
    for (arguments, count) in [
        (&["closed-rooms", "--messages", "1", "--apart", "1"][..], 2),
        (&["ban", "--threads", "20", "--bans", "1"], 1),
        (&["store-size", "--members", "40", "--rooms", "10", "--messages", "40"], 2),
    ] {
        let figures = measured(arguments[0], arguments);
        assert!(figures.len() == count && number(&figures[0], "measured") > 0.0, "{figures:?}");
    }
}

#[test]
fn crowd_times_mention_of_everyone() {
    let figures = measured_alone("@everyone", &["crowd", "--members", "100", "--rooms", "10", "--talk", "1"]);
    assert!(figures.iter().any(|figure| figure["what"] == "time until all are notified"), "{figures:?}");
}

#[test]
fn files_compares_transfers_with_nginx() {
    let figures = measured("files", &["files", "--size", "1", "--largest", "9", "--messages", "5"]);
    assert!(figures.len() == 9 && figures.iter().all(|figure| number(figure, "measured") > 0.0), "{figures:?}");
}

#[test]
fn import_formats_covers_every_format() {
    let figures = measured("import-format", &["import-formats", "--messages", "200"]);
    assert_eq!(figures.len(), 8, "{figures:?}");
    assert!(figures.iter().all(|figure| number(figure, "messages_per_s") > 0.0), "{figures:?}");
}

#[test]
fn moving_day_loses_nothing() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let log = folder.path().join("tides.log");
    let lines = "2024-03-01 09:00 <ada> the water is rising\n2024-03-01 09:01 <bob> ada: which harbour is it\n";
    std::fs::write(&log, lines).expect("written");
    let mut drill = Command::new(env!("CARGO_BIN_EXE_hubbub-benches"));
    let done = drill.args(["moving-day", "--file"]).arg(log).arg("--hubbub").arg(program()).output().expect("run");
    let stdout = String::from_utf8_lossy(&done.stdout);
    assert!(done.status.success(), "{stdout}{}", String::from_utf8_lossy(&done.stderr));
    for line in ["claims     2; 2 of these", "published  tides", "lost       nothing"] {
        assert!(stdout.contains(line), "{stdout}");
    }
}

#[test]
fn strangers_reports_token_and_flood_costs() {
    let mut bench = Command::new(env!("CARGO_BIN_EXE_hubbub-benches"));
    let done = bench.args(["strangers", "--messages", "2", "--hubbub"]).arg(program()).output().expect("run");
    let stdout = String::from_utf8_lossy(&done.stdout);
    assert!(
        done.status.success() && stdout.contains("| ES256") && stdout.contains("| public requests"),
        "{done:?}"
    );
}

#[test]
fn permission_checks_are_timed() {
    let figures = measured_alone("permissions", &["permissions", "--checks", "10"]);
    assert!(figures.len() == 3 && figures.iter().all(|figure| number(figure, "measured") > 0.0), "{figures:?}");
}

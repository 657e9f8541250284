//! Prints what one evening has measured.

use std::collections::BTreeMap;

use anyhow::Result;

use super::{meter::Phase, run::Evening};
use crate::output::{head, mib, row, say};

const COSTS: [&str; 11] = [
    "phase",
    "wall s",
    "CPU s of each node",
    "database",
    "generator",
    "ms a member",
    "statements (a member)",
    "requests (a member)",
    "frames (a member)",
    "kB (a member)",
    "nodes MiB (KiB a member online)",
];

pub(crate) fn print(evening: &Evening) -> Result<()> {
    let Evening { name, members, rooms, join, talk, .. } = evening;
    let mut text = format!("\n## {name}: {members} members, {rooms} rooms\n\n{}", head(&COSTS));
    text.extend(evening.phases().map(|phase| row(&costs(evening, phase))));
    text += &format!("\n{}", head(&["phase", "delays, p50 / p99 ms", "requests", "frames"]));
    text.extend(evening.phases().map(|phase| row(&kinds(phase))));
    text += &format!("\nJoins a second: {:.0}.\n", *members as f64 / join.wall_s);
    text += &format!(
        "Changed lists were pushed {} times; renaming caused {} requests, which read {:.0} kB.\n",
        talk.traffic.list_pushes,
        talk.traffic.rename_requests,
        talk.traffic.rename_bytes as f64 / 1e3,
    );
    text += &match evening.is_valid {
        true => "The run is valid.\n".to_owned(),
        false => format!("The run is INVALID: {}\n", serde_json::to_string(&evening.faults)?),
    };
    if evening.phases().iter().any(|phase| !phase.costliest.is_empty()) {
        text += &format!("\n{}", head(&["phase", "calls", "ms", "statement"]));
        for phase in evening.phases() {
            let cells =
                phase.costliest.iter().map(|one| [one.calls.to_string(), one.ms.to_string(), one.text.clone()]);
            text.extend(cells.map(|[calls, ms, statement]| row(&[phase.name, &calls, &ms, &statement])));
        }
    }
    say(&text)
}

fn costs(evening: &Evening, phase: &Phase) -> [String; 11] {
    let with_share = |total: f64| format!("{total:.0} ({:.2})", evening.per_member(total));
    let nodes: Vec<String> = phase.node_cpu_s.iter().map(|cpu| format!("{cpu:.2}")).collect();
    [
        phase.name.to_owned(),
        format!("{:.1}", phase.wall_s),
        nodes.join(" "),
        format!("{:.2}", phase.database_cpu_s),
        format!("{:.2}", phase.generator_cpu_s),
        format!("{:.2}", evening.per_member(phase.cpu_s() * 1e3)),
        phase.statements.map_or_else(|| "-".to_owned(), |count| with_share(count as f64)),
        with_share(phase.traffic.request_count() as f64),
        with_share(phase.traffic.frame_count() as f64),
        with_share(phase.traffic.bytes as f64 / 1e3),
        format!("{} ({:.1})", mib(phase.node_rss_kib as f64), evening.kib_per_member(phase)),
    ]
}

fn kinds(phase: &Phase) -> [String; 4] {
    let counts = |by_kind: &BTreeMap<&str, u64>| {
        by_kind.iter().map(|(kind, count)| format!("{kind} {count}")).collect::<Vec<_>>().join(", ")
    };
    let delays =
        phase.delays.iter().map(|(kind, delay)| format!("{kind} {:.1} / {:.1}", delay.p50_ms, delay.p99_ms));
    let mut requests = counts(&phase.traffic.requests);
    if phase.traffic.retries > 0 {
        requests += &format!("; {} retries", phase.traffic.retries);
    }
    [phase.name.to_owned(), delays.collect::<Vec<_>>().join(", "), requests, counts(&phase.traffic.frames)]
}

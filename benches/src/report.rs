//! Prints all reports to standard output: Markdown tables, or JSON lines with `--json`.

mod figures;
mod many;

use anyhow::Result;

use crate::{
    compare::Summary,
    import::ImportReport,
    ledger::Verdict,
    load::RunReport,
    output::{head, mib, row, say},
    processes::Role,
};

pub(crate) use self::figures::{Figure, figures, settings};
pub(crate) use self::many::{
    climbs, gather_head, gather_row, gather_summaries, step_head, step_row, storm_head, storm_row,
};

const RUN_HEAD: [&str; 13] = [
    "case",
    "run",
    "peer",
    "us/delivery",
    "of which node / database / cache",
    "deliveries/s",
    "bytes/delivery",
    "p50 / p99 ms",
    "ack p50 / p99 ms",
    "RSS MiB",
    "lost",
    "doubled/unordered/diverged",
    "other faults",
];

pub(crate) fn run_head() -> Result<()> {
    say(&head(&RUN_HEAD))
}

pub(crate) fn run_row(report: &RunReport) -> Result<()> {
    say(&row(&run_cells(report)))
}

fn run_cells(report: &RunReport) -> [String; 13] {
    let verdict = &report.verdict;
    let faults = &verdict.faults;
    [
        report.case.to_owned(),
        report.run.to_string(),
        report.peer.clone(),
        format!("{:.1}", report.cpu_us_per_delivery),
        by_role(report),
        format!("{:.0}", report.deliveries_per_s),
        format!("{:.0}", report.bytes_per_delivery),
        format!("{:.1} / {:.1}", report.delivery.p50_ms, report.delivery.p99_ms),
        format!("{:.1} / {:.1}", report.ack.p50_ms, report.ack.p99_ms),
        mib(report.server_rss_kib as f64),
        verdict.lost.to_string(),
        format!("{}/{}/{}", faults.doubled, faults.out_of_order, verdict.diverged_rooms),
        other_faults(verdict, report.unsent),
    ]
}

/// Each role's share of a delivery's CPU time; a dash for roles that the server lacks.
fn by_role(report: &RunReport) -> String {
    let of = |role: Role| report.cpu_us_per_delivery_by.get(&role);
    let cell = |role| of(role).map_or_else(|| "-".to_owned(), |us| format!("{us:.1}"));
    [Role::Node, Role::Database, Role::Cache].map(cell).join(" / ")
}

/// The faults that nearly never happen, by name.
fn other_faults(verdict: &Verdict, unsent: u64) -> String {
    let counts = [
        ("holes", verdict.faults.holes),
        ("strays", verdict.faults.strays),
        ("gaps", verdict.faults.gaps),
        ("refused", verdict.refused),
        ("unanswered", verdict.unanswered),
        ("closed", verdict.closed),
        ("unsent", unsent),
    ];
    let found = counts.iter().filter(|(_, count)| *count > 0);
    let found: Vec<String> = found.map(|(name, count)| format!("{count} {name}")).collect();
    if found.is_empty() {
        return "none".to_owned();
    }
    found.join(", ")
}

pub(crate) fn summaries(summaries: &[Summary]) -> Result<()> {
    let rows: String = summaries.iter().map(|summary| row(&summary_cells(summary))).collect();
    say(&format!(
        "
{}{rows}",
        head(&SUMMARY_HEAD)
    ))
}

const SUMMARY_HEAD: [&str; 10] = [
    "case",
    "peer",
    "us/delivery min / median / max",
    "of which node",
    "times floor",
    "bytes/delivery",
    "p50 / p99 ms",
    "ack p50 / p99 ms",
    "RSS MiB",
    "clean runs",
];

fn summary_cells(summary: &Summary) -> [String; 10] {
    [
        summary.case.to_owned(),
        summary.peer.clone(),
        format!("{:.1} / {:.1} / {:.1}", summary.cpu_us_min, summary.cpu_us_median, summary.cpu_us_max),
        format!("{:.1}", summary.node_cpu_us_median),
        summary.times_floor.map_or_else(|| "-".to_owned(), |times| format!("{times:.2}")),
        format!("{:.0}", summary.bytes_per_delivery),
        format!("{:.1} / {:.1}", summary.delivery_p50_ms, summary.delivery_p99_ms),
        format!("{:.1} / {:.1}", summary.ack_p50_ms, summary.ack_p99_ms),
        mib(summary.rss_kib),
        format!("{} of {}", summary.clean_runs, summary.runs),
    ]
}

pub(crate) fn import(report: &ImportReport) -> Result<()> {
    let names =
        ["file", "rows", "s", "rows/s", "us/row", "RSS MiB at 25 / 50 / 75 / 100 %", "RSS max MiB", "stored MiB"];
    let quarters = [
        report.rss_kib_at_25_percent,
        report.rss_kib_at_50_percent,
        report.rss_kib_at_75_percent,
        report.rss_kib_at_end,
    ];
    let cells = [
        report.file.clone(),
        report.rows.to_string(),
        format!("{:.2}", report.wall_s),
        format!("{:.0}", report.rows_per_s),
        format!("{:.1}", report.cpu_us_per_row),
        quarters.map(|kib| mib(kib as f64)).join(" / "),
        mib(report.rss_kib_max as f64),
        mib(report.stored_bytes as f64 / 1_024.0),
    ];
    say(&(head(&names) + &row(&cells)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::compare::{self, tests::report};

    #[test]
    fn run_row_matches_header_columns() {
        let head = head(&RUN_HEAD);
        let bars = |line: &str| line.matches('|').count();
        let row = row(&run_cells(&report("floor", 12.34, 0)));
        assert!(head.lines().all(|line| bars(line) == 14), "{head}");
        assert_eq!(bars(&row), 14);
        assert!(row.starts_with("| fan5k | 1 | floor | 12.3 | 11.3 / 1.0 / - | 5000 | 300 |"), "{row}");
    }

    #[test]
    fn rare_faults_are_named() {
        let mut faulty = report("hubbub", 1.0, 0);
        assert_eq!(other_faults(&faulty.verdict, 0), "none");
        faulty.verdict.closed = 3;
        assert_eq!(other_faults(&faulty.verdict, 1), "3 closed, 1 unsent");
    }

    #[test]
    fn summary_without_floor_shows_no_ratio() {
        let summaries = compare::summarise(&[report("hubbub", 14.0, 0)]);
        let cells = summary_cells(&summaries[0]);
        assert_eq!(cells[2], "14.0 / 14.0 / 14.0");
        assert_eq!((&*cells[3], &*cells[4]), ("13.0", "-"));
        assert_eq!(cells[9], "1 of 1");
    }
}

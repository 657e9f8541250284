//! `hubbub doctor`: checks the data directory's node, running or not, and suggests fixes.

use std::path::Path;

use hubbub_app::doctor::{Finding, Report, State, collect};
use hubbub_base::{config::PartialConfig, datadir::admin_socket, failure::Failure, output};

use super::form::Form;
use crate::admin_link::AdminLink;

/// Runs the checks and prints the findings.
///
/// # Errors
/// [`Failure::Unwell`] when a check finds a fault; [`Failure::Usage`] for an invalid configuration when no node is
/// running.
pub async fn run(data_dir: &Path, config: impl FnOnce() -> PartialConfig, form: Form) -> Result<(), Failure> {
    let report: Report = match AdminLink::to_running(&admin_socket(data_dir)).await? {
        Some(link) => link.get("/v1/admin/doctor").await?,
        None => Report::of(&collect::stopped(data_dir, &config().finish()?).await),
    };
    if form.json {
        output::json(&report)?;
    } else {
        output::line(&render(&report));
    }
    match report.count(State::Fault) {
        0 => Ok(()),
        1 => Err(Failure::Unwell("one check found a fault".to_owned())),
        faults => Err(Failure::Unwell(format!("{faults} checks found a fault"))),
    }
}

const fn word(state: State) -> &'static str {
    match state {
        State::Ok => "ok",
        State::Warning => "warning",
        State::Fault => "FAULT",
    }
}

/// The findings as a table, followed by remedies for the problems, worst first.
fn render(report: &Report) -> String {
    let row =
        |finding: &Finding| vec![word(finding.state).to_owned(), finding.check.clone(), finding.found.clone()];
    let rows: Vec<_> = report.findings.iter().map(row).collect();
    let mut text = output::table(&["STATE", "CHECK", "FOUND"], &rows);
    let mut unwell: Vec<&Finding> = report.findings.iter().filter(|finding| finding.remedy.is_some()).collect();
    unwell.sort_by_key(|finding| std::cmp::Reverse(finding.state));
    let remedy = |finding: &&Finding| vec![finding.check.clone(), finding.remedy.clone().unwrap_or_default()];
    if !unwell.is_empty() {
        let rows: Vec<_> = unwell.iter().map(remedy).collect();
        text = format!("{text}\n\n{}", output::table(&["CHECK", "WHAT TO DO"], &rows));
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn remedies_follow_table_worst_first() {
        let findings = vec![
            Finding::ok("disk", "much room"),
            Finding::warning("copies", "one copy", "set up a standby"),
            Finding::fault("leader", "nobody leads", "start the voters"),
        ];
        let report = Report { state: State::Fault, running: true, findings };
        let expected = "STATE    CHECK   FOUND\nok       disk    much room\nwarning  copies  one copy\n\
                      FAULT    leader  nobody leads\n\nCHECK   WHAT TO DO\nleader  start the voters\n\
                      copies  set up a standby";
        assert_eq!(render(&report), expected);
    }

    #[tokio::test]
    async fn fault_has_distinct_exit_code() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let config = || PartialConfig::of(None, Vec::new());
        run(folder.path(), config, Form { json: true }).await.expect("an empty directory has no fault");
        let missing = folder.path().join("missing");
        let failure = run(&missing, config, Form { json: false }).await.expect_err("there is nothing");
        assert_eq!((failure.exit_code(), failure.to_string().as_str()), (8, "one check found a fault"));
    }
}

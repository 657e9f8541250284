//! Evaluates the facts. Pure: the same facts give the same findings.

mod backup;
mod cache;
mod clocks;
mod cluster;
mod continuity;
mod identity;
mod jobs;
mod machine;
mod proxies;
mod regions;
#[cfg(test)]
mod samples;
mod search;
mod store;
mod uploads;
mod wording;

use super::{Facts, finding::Finding};

/// The findings, in the order of the checks.
#[must_use]
pub fn check(facts: &Facts) -> Vec<Finding> {
    let mut findings = machine::check(facts);
    if facts.running {
        findings.push(proxies::check(facts.shared_address));
    }
    findings.extend(store::check(&facts.store, facts.running && facts.waits_for.is_none()));
    findings.extend(facts.rollback.as_ref().and_then(|rollback| continuity::rollback(rollback, facts.now)));
    findings.extend(facts.region.iter().flat_map(regions::check));
    findings.extend(facts.cache.iter().map(cache::check));
    findings.extend(facts.backups.iter().map(backup::check));
    findings.extend(facts.search.iter().map(search::check));
    findings.extend(facts.uploads.iter().flat_map(uploads::check));
    findings.extend(facts.jobs.iter().flat_map(jobs::check));
    findings.extend(facts.identity.iter().flat_map(|identity| identity::check(identity, facts.now)));
    match &facts.cluster {
        Some(cluster) => findings.extend(cluster::check(cluster)),
        None if facts.running => {
            findings.push(Finding::ok("cluster", "the node is standalone, not a member of a cluster"));
        }
        None => {}
    }
    findings
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::wording::{about, sized};
    use crate::doctor::{
        Report, State,
        checks::samples::{alone, member},
    };

    #[test]
    fn healthy_standalone_node_and_member_pass() {
        for facts in [alone(), member()] {
            let report = Report::of(&facts);
            assert_eq!(report.state, State::Ok, "{report:#?}");
            assert_eq!(report.count(State::Ok), report.findings.len());
            assert!(report.findings.iter().all(|finding| finding.remedy.is_none()), "{report:#?}");
        }
    }

    #[test]
    fn report_state_is_worst_finding() {
        let mut facts = alone();
        facts.running = false;
        assert_eq!(Report::of(&facts).state, State::Warning);
        facts.data_fault = Some("it is in use".to_owned());
        let report = Report::of(&facts);
        assert_eq!((report.state, report.count(State::Fault), report.count(State::Warning)), (State::Fault, 1, 1));
    }

    #[test]
    fn durations_and_sizes_are_formatted() {
        assert_eq!(about(Duration::from_micros(400)), "less than 1 ms");
        assert_eq!(about(Duration::from_millis(1_400)), "1400 ms");
        assert_eq!(about(Duration::from_secs(90)), "90 s");
        assert_eq!(about(Duration::from_hours(47)), "47 h");
        assert_eq!(about(Duration::from_hours(49)), "2 days");
        assert_eq!(sized(212_992), "208 KiB");
        assert_eq!(sized(8 << 20), "8 MiB");
        assert_eq!(sized(64 << 20), "64 MiB");
        assert_eq!(sized(512 << 30), "512 GiB");
    }
}

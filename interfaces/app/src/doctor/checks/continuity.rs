//! Checks for store rollbacks and replication lag between regions.

use hubbub_operations::{continuity::Rollback, regions::Lag};
use hubbub_protocol::time::Timestamp;

use crate::doctor::finding::Finding;

/// A standby that is further behind is not following.
const LAG_S_MAX: u64 = 30;

/// How many undone changes a finding lists.
const LISTED_MAX: usize = 100;

pub(super) fn rollback(rollback: &Rollback, now: Timestamp) -> Option<Finding> {
    let changes = &rollback.undone.changes;
    let mut remedy =
        "clients have been told; repeat the bans, erasures, revocations and other security changes that \
                      were lost, and use a synchronous standby. This warning ends after a day"
            .to_owned();
    if !changes.is_empty() {
        remedy.push_str(". Known to be undone:");
        remedy.extend(changes.iter().take(LISTED_MAX).map(|change| format!("\n    {change}")));
    }
    if changes.len() > LISTED_MAX {
        remedy.push_str(&format!("\n    and {} more, which are in the nodes' logs", changes.len() - LISTED_MAX));
    }
    rollback.is_recent(now).then(|| Finding::warning("rollback", rollback.to_string(), remedy))
}

pub(super) fn region(lag: Lag) -> Finding {
    let cost = match (lag.events, lag.seconds) {
        (Some(events), Some(seconds)) => format!("a disaster would lose {events} events, of the last {seconds} s"),
        _ => "what a disaster would lose is not known".to_owned(),
    };
    if !lag.is_standby {
        let remedy = "start its database, or run `hubbub region rejoin` there; `hubbub region status` shows both";
        Finding::warning("region", format!("no standby answers in the other region: {cost}"), remedy)
    } else if lag.seconds.is_none_or(|seconds| seconds > LAG_S_MAX) {
        Finding::warning("region", format!("the other region is behind: {cost}"), "see the log of its database")
    } else {
        Finding::ok("region", format!("the other region follows: {cost}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::finding::State;

    #[test]
    fn rollback_and_its_loss_are_reported_for_one_day() {
        let noticed = Rollback { at: Timestamp(0), lost: 3, whole_at: None, undone: Default::default() };
        assert!(rollback(&noticed, Timestamp(1_000)).is_some_and(|finding| finding.found.contains("at least 3")));
        assert_eq!(rollback(&noticed, Timestamp(25 * 3_600_000)), None);
    }

    #[test]
    fn region_is_healthy_only_while_standby_replicates() {
        let well = Lag { is_standby: true, events: Some(2), seconds: Some(1) };
        assert_eq!(region(well).state, State::Ok);
        for unwell in [Lag { is_standby: false, ..well }, Lag { seconds: Some(31), ..well }, Lag::default()] {
            assert_eq!(region(unwell).state, State::Warning);
        }
    }
}

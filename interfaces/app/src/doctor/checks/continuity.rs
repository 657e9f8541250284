//! Checks for store rollbacks.

use hubbub_operations::continuity::Rollback;
use hubbub_protocol::time::Timestamp;

use crate::doctor::finding::Finding;

/// How many undone changes a finding lists.
const LISTED_MAX: usize = 100;

pub(super) fn rollback(rollback: &Rollback, now: Timestamp) -> Option<Finding> {
    let mut changes: Vec<_> = rollback.undone.changes.iter().collect();
    changes.sort_by_key(|change| change.is_routine());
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rollback_and_its_loss_are_reported_for_one_day() {
        let noticed = Rollback { at: Timestamp(0), lost: 3, whole_at: None, undone: Default::default() };
        assert!(rollback(&noticed, Timestamp(1_000)).is_some_and(|finding| finding.found.contains("at least 3")));
        assert_eq!(rollback(&noticed, Timestamp(25 * 3_600_000)), None);
    }
}

//! Certificates: the node's own, which renews itself, and the roots, which do not.

use std::time::Duration;

use hubbub_protocol::time::Timestamp;

use super::{
    super::facts::{IdentityFacts, ValidityFacts},
    Finding,
    wording::about,
};

/// A root that expires within this time needs a planned replacement.
const ROOT_WARNING: Duration = Duration::from_hours(180 * 24);
/// A root that expires within this time threatens the cluster, whose certificates all expire with it.
const ROOT_FAULT: Duration = Duration::from_hours(30 * 24);
/// A certificate that expires within this time takes the node out of its cluster within a day.
const CERTIFICATE_FAULT: Duration = Duration::from_hours(24);
/// A certificate is renewed when a third of its lifetime is left. If only a quarter is left, renewals have been
/// failing for half a day.
const LATE_PART: u32 = 4;

/// The remedy for a node whose certificate has expired.
const EXPIRED: &str = "check this machine's clock; if it is correct, start the node: one that may vote renews its \
                     own certificate, and any other must first run `hubbub join` with a new token and the same \
                     --data-dir";

pub(super) fn check(identity: &IdentityFacts, now: Timestamp) -> Vec<Finding> {
    vec![certificate(identity.certificate, now), roots(&identity.roots, now)]
}

/// The time from `from` to `until`; zero if `until` has passed.
fn between(from: Timestamp, until: Timestamp) -> Duration {
    Duration::from_millis(until.ms_since(from))
}

fn certificate(found: Option<ValidityFacts>, now: Timestamp) -> Finding {
    let anew = "remove it with `hubbub node remove` on another member, then run `hubbub join` with a new token and \
                an empty --data-dir";
    let Some(ValidityFacts { begin, end }) = found else {
        return Finding::fault("certificate", "this node's certificate cannot be read", anew);
    };
    if now < begin {
        let found = format!(
            "this node's certificate only becomes valid in {}: this machine's clock is behind",
            about(between(now, begin))
        );
        return Finding::fault("certificate", found, "set the clock, and keep it synchronized with a time service");
    }
    if now >= end {
        let found = format!("this node's certificate expired {} ago", about(between(end, now)));
        return Finding::fault("certificate", found, EXPIRED);
    }
    let left = between(now, end);
    let found = format!("this node's certificate is valid for another {}", about(left));
    let remedy = "check that this node is running and can reach a leader that is a voter and has its \
                  `sealing.key`; the log shows why renewals fail";
    match left {
        left if left < CERTIFICATE_FAULT => Finding::fault("certificate", found, remedy),
        left if left < between(begin, end) / LATE_PART => {
            Finding::warning("certificate", format!("{found}, and should already have been renewed"), remedy)
        }
        _ => Finding::ok("certificate", found),
    }
}

/// Checks the root that expires last, because a cluster trusts two while it rotates roots.
fn roots(roots: &[ValidityFacts], now: Timestamp) -> Finding {
    let Some(end) = roots.iter().map(|root| root.end).max() else {
        let remedy = "restore `cluster/roots.pem` from a backup or from another member, then restart the node";
        return Finding::fault("roots", "the cluster's root certificates cannot be read", remedy);
    };
    let found = format!("the cluster's root certificate is valid for another {}", about(between(now, end)));
    let remedy = "before it expires, plan an hour of downtime for all nodes and recreate the cluster on the same \
                  database: `hubbub init --instead-of CLUSTER` and `hubbub join` with empty data directories";
    match between(now, end) {
        left if left < ROOT_FAULT => Finding::fault("roots", found, remedy),
        left if left < ROOT_WARNING => Finding::warning("roots", found, remedy),
        _ => Finding::ok("roots", found),
    }
}

#[cfg(test)]
mod tests {
    use super::{
        super::samples::{NOW, only, valid},
        *,
    };
    use crate::doctor::State;

    fn with(certificate: Option<ValidityFacts>) -> Vec<Finding> {
        check(&IdentityFacts { certificate, roots: vec![valid(0, 87_600)] }, NOW)
    }

    #[test]
    fn certificate_severity_follows_remaining_validity() {
        // Seven days in all; renewed after 112 hours.
        only(&with(Some(valid(-112, 56))), "certificate", State::Ok);
        only(&with(Some(valid(-126, 42))), "certificate", State::Ok);
        let message = only(&with(Some(valid(-127, 41))), "certificate", State::Warning);
        assert!(message.contains("41 h") && message.contains("should already have been renewed"), "{message}");
        only(&with(Some(valid(-144, 24))), "certificate", State::Warning);
        only(&with(Some(valid(-145, 23))), "certificate", State::Fault);
    }

    #[test]
    fn expired_future_or_unreadable_certificate_is_fault() {
        let message = only(&with(Some(valid(-200, -3))), "certificate", State::Fault);
        assert!(message.contains("expired 3 h ago") && message.contains("hubbub join"), "{message}");
        assert!(only(&with(Some(valid(5, 168))), "certificate", State::Fault).contains("set the clock"));
        assert!(only(&with(None), "certificate", State::Fault).contains("cannot be read"));
    }

    #[test]
    fn root_severity_follows_latest_expiry() {
        let with = |ends: &[i64]| {
            let roots = ends.iter().map(|days| valid(-1, days * 24)).collect();
            check(&IdentityFacts { certificate: Some(valid(-1, 160)), roots }, NOW)
        };
        only(&with(&[180]), "roots", State::Ok);
        only(&with(&[179]), "roots", State::Warning);
        only(&with(&[29]), "roots", State::Fault);
        only(&with(&[-1]), "roots", State::Fault);
        only(&with(&[]), "roots", State::Fault);
        only(&with(&[29, 3_650]), "roots", State::Ok);
    }
}

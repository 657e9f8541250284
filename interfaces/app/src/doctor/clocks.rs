//! Measures how far other machines' clocks are ahead of this one's, each compared with the middle of the request to
//! it.

use std::collections::BTreeMap;

use bytes::Bytes;
use hubbub_actors::Hub;
use hubbub_protocol::{ids::NodeId, ports::Clock, time::Timestamp};

use super::facts::ClockFacts;
use crate::node_status::NodeStatus;

/// The offset of the remote time `theirs`, given our time `before` and `after` the request.
pub(super) fn ahead(before: Timestamp, theirs: Timestamp, after: Timestamp) -> ClockFacts {
    let unsure_ms = after.ms_since(before).div_ceil(2);
    let middle = before.0.saturating_add(i64::try_from(unsure_ms).unwrap_or(i64::MAX));
    ClockFacts { ahead_ms: theirs.0.saturating_sub(middle), unsure_ms }
}

/// The clocks of the other members that answer. All are asked at once, so the slowest answer limits the accuracy of
/// each.
pub(super) async fn of_members(hub: &Hub, clock: &dyn Clock) -> BTreeMap<NodeId, ClockFacts> {
    let before = clock.now();
    let statuses = hub.node_statuses().await;
    let after = clock.now();
    let read = |json: Option<Bytes>| Some(NodeStatus::read(&json?)?.at);
    // A starting node reports no time yet.
    let clocks =
        statuses.into_iter().filter_map(|(node, json)| Some((node, read(json)?))).filter(|(_, at)| at.0 > 0);
    clocks.map(|(node, at)| (node, ahead(before, at, after))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skew_is_measured_at_request_midpoint() {
        let apart = ahead(Timestamp(1_000), Timestamp(1_520), Timestamp(1_040));
        assert_eq!((apart.ahead_ms, apart.unsure_ms), (500, 20));
        let apart = ahead(Timestamp(1_000), Timestamp(900), Timestamp(1_000));
        assert_eq!((apart.ahead_ms, apart.unsure_ms), (-100, 0));
    }
}

//! Raid mode: while it is on, nobody joins, and members without a role who joined just before may only read.

use std::collections::BTreeSet;

use hubbub_actors::{
    Caller,
    peers::wire::{GetAudience, Who},
};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::CommunityId,
    permissions::Permissions,
    rest::{RaidMode, StartRaidMode},
    time::Timestamp,
};
use hubbub_storage::metadata::Policy;
use serde_json::{Map, json};

use super::{Moderation, sanctions::milliseconds};
use crate::communities::shared::{
    Action,
    audited_change::{Audience, Decision, State},
};

/// The default length, and the default age below which a member is a newcomer: an hour.
const DEFAULT_S: u64 = 3_600;
/// The limit of both: a day. Raid mode always ends by itself, so that it cannot be forgotten.
const LIMIT_S: u64 = 24 * 3_600;

impl Moderation {
    /// The current raid mode.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn raid_mode(&self, caller: Caller, id: CommunityId) -> Result<RaidMode, Refusal> {
        let context = self.shared.require(caller, id, Permissions::NONE, "see this community's settings").await?;
        Ok(current(&context.policy, context.now))
    }

    /// Starts or prolongs raid mode; `None` ends it.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_raid_mode(
        &self,
        action: &Action,
        request: Option<&StartRaidMode>,
    ) -> Result<RaidMode, Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::BAN, "ban members")?;
            let (before, after) = (current(state.policy(), state.actor.now), changed(state, request)?);
            if after == before {
                return Ok(None);
            }
            let audit = state.audit(if request.is_some() { "raid_mode.started" } else { "raid_mode.ended" });
            let audit =
                audit.about(&state.id(), &state.actor.community.name).with_changes(&json!(before), &json!(after));
            Ok(Some(Decision {
                body: EventBody::CommunityUpdated {
                    changed: Map::from_iter([("raid_mode".to_owned(), json!(after))]),
                },
                audit: Some(audit),
                effects: vec![state.put_policy(Policy { raid_mode: after, ..state.policy().clone() })?],
                // Newcomers keep their rooms, but not the community's log.
                audience: Audience::Members {
                    may_hide: state.actor.community.member_permissions.has(Permissions::VIEW_AUDIT),
                },
            }))
        };
        let state = self.shared.audited_change(action, action.by, &decide).await?;
        self.announce_raid_mode(action.community).await;
        changed(&state, request)
    }

    async fn announce_raid_mode(&self, community: CommunityId) {
        let mut moderators = BTreeSet::new();
        for permission in [Permissions::BAN, Permissions::KICK, Permissions::TIMEOUT, Permissions::MANAGE_MESSAGES]
        {
            let holders = GetAudience { community, who: Who::Holders(permission.0), without_sync: false };
            moderators.extend(self.shared.notifier.audience(holders).await);
        }
        let changed = Map::from_iter([("raid_mode_changed".to_owned(), true.into())]);
        self.shared.push_changed(&Vec::from_iter(moderators), community, changed);
    }
}

fn current(policy: &Policy, now: Timestamp) -> RaidMode {
    policy.raid_mode_until(now).map(|_| policy.raid_mode).unwrap_or_default()
}

/// Prolonging raid mode keeps its newcomers restricted.
fn changed(state: &State, request: Option<&StartRaidMode>) -> Result<RaidMode, Refusal> {
    let (Some(request), now) = (request, state.actor.now) else { return Ok(RaidMode::default()) };
    let until = now.plus_ms(milliseconds("for_s", request.for_s.unwrap_or(DEFAULT_S), 1, LIMIT_S)?);
    let joined_after =
        now.plus_ms(-milliseconds("newcomers_s", request.newcomers_s.unwrap_or(DEFAULT_S), 0, LIMIT_S)?);
    let earlier = current(state.policy(), now).joined_after.unwrap_or(joined_after);
    Ok(RaidMode { until: Some(until), joined_after: Some(joined_after.min(earlier)) })
}

//! A community's welcome page, with the rules that new members accept before they may write.

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable, unless_refused},
    peers::MetadataChange,
};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{CommunityId, RoomId},
    permissions::Permissions,
    push::Push,
    rest::{Welcome, WelcomePage},
    room::RoomKind,
    text::{line, optional_line},
};
use hubbub_storage::metadata::Policy;
use serde_json::{Map, json};

use super::{
    Communities,
    shared::{
        Action,
        audited_change::{Audience, Decision, State},
    },
};

const TEXT_CHARS_MAX: usize = 4_000;
const RULES_MAX: usize = 20;
const RULE_CHARS_MAX: usize = 512;
const ROOMS_MAX: usize = 5;

fn check(state: &State, welcome: &Welcome) -> Result<(), Refusal> {
    optional_line("text", welcome.text.clone(), TEXT_CHARS_MAX)?;
    if welcome.rules.len() > RULES_MAX {
        return Err(Refusal::field("rules", format!("there are at most {RULES_MAX} rules")));
    }
    for rule in &welcome.rules {
        line("rules", rule.clone(), RULE_CHARS_MAX)?;
    }
    if welcome.rooms.len() > ROOMS_MAX {
        return Err(Refusal::field("rooms", format!("at most {ROOMS_MAX} rooms can be suggested")));
    }
    let is_listed = |id: &RoomId| state.rooms.iter().any(|room| room.id == *id && room.kind != RoomKind::Community);
    if welcome.rooms.iter().all(is_listed) { Ok(()) } else { Err(Refusal::not_found("room")) }
}

impl Communities {
    /// The welcome page, which anyone may read if the community is public.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn welcome(&self, caller: Caller, id: CommunityId) -> Result<WelcomePage, Refusal> {
        let context = self.shared.context(caller.user, id).await?;
        let Welcome { text, rules, rooms: suggested } = context.policy.welcome.clone();
        let mut rooms = Vec::new();
        for room in suggested {
            rooms.extend(unless_refused(self.shared.metadata_cache.access(caller.user, room).await)?.map(|_| room));
        }
        let must_accept = context.has_rules_pending() && !context.granted().has(Permissions::ADMINISTRATOR);
        Ok(WelcomePage { text, rules, rooms, must_accept })
    }

    /// Replaces the welcome page.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_welcome(&self, action: &Action, welcome: &Welcome) -> Result<(), Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_COMMUNITY, "change the community")?;
            check(state, welcome)?;
            let before = &state.policy().welcome;
            if before == welcome {
                return Ok(None);
            }
            let audit = state.audit("welcome.updated").about(&state.id(), &state.actor.community.name);
            Ok(Some(Decision {
                body: EventBody::CommunityUpdated {
                    changed: Map::from_iter([("welcome".to_owned(), json!(welcome))]),
                },
                audit: Some(audit.with_changes(&json!(before), &json!(welcome))),
                effects: vec![state.put_policy(Policy { welcome: welcome.clone(), ..state.policy().clone() })?],
                // Members who never accepted earlier rules are restricted again, and lose the community's log.
                audience: Audience::Members { may_hide: before.rules.is_empty() && !welcome.rules.is_empty() },
            }))
        };
        self.shared.audited_change(action, action.by, &decide).await.map(drop)
    }

    /// Accepts the rules.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn accept_rules(&self, caller: Caller, id: CommunityId) -> Result<(), Refusal> {
        let (user, context) = (
            caller.user,
            self.shared.require(caller, id, Permissions::NONE, "accept this community's rules").await?,
        );
        if context.member.is_some_and(|member| member.rules_pending) {
            self.shared.env.store.accept_rules(id, user).await.or_unavailable()?;
            self.shared
                .invalidator
                .metadata_changed(vec![MetadataChange::RoomsOfMember { rooms: Vec::new(), user }])
                .await;
            let changed =
                Map::from_iter([("permissions_changed".to_owned(), true.into()), ("rooms".to_owned(), json!([]))]);
            self.shared.notifier.push(&[user], &Push::Community { community: id, removed: false, changed }, None);
        }
        Ok(())
    }
}

//! Serialises changes to a community and its rooms.
//!
//! A change is decided on the metadata as of an event in the community's log. The owner of that log stores it only if
//! no other change has come in between; otherwise it is decided again. So if two people create rooms with the same name
//! at once, on any nodes, the second is told that the name is taken, and two changes to one room never undo each other.

use std::time::Duration;

use hubbub_actors::{
    answer::{OrUnavailable as _, busy},
    room::request::Record,
};
use hubbub_protocol::{
    audit::AuditEntry,
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, RoomId, Seq, UserId},
    names,
};
use hubbub_storage::{Effect, metadata};
use serde_json::json;

use super::Shared;

/// How often a change is decided before the answer is `busy`: about 2 s.
pub(crate) const TRIES_MAX: u32 = 200;
/// The pause before the next attempt, in which the competing change reaches the disk.
const PAUSE: Duration = Duration::from_millis(10);

/// A change that was decided.
pub(crate) struct CommunityChange<T> {
    /// For the community's log.
    pub body: EventBody,
    /// For its audit log.
    pub audit: AuditEntry,
    pub effects: Vec<Effect>,
    /// For the caller.
    pub result: T,
}

impl Shared {
    /// The head of a community's log. Read it before the metadata that a change is decided on.
    pub(crate) async fn as_of(&self, community: CommunityId) -> Result<Seq, Refusal> {
        let heads = self.env.store.heads(&[community.log()]).await;
        Ok(heads.or_unavailable()?.first().copied().unwrap_or_default())
    }

    /// Stores a change. Returns `false` if it came too late and must be decided again.
    pub(crate) async fn record_as_of(
        &self,
        community: CommunityId,
        record: Record,
        effects: Vec<Effect>,
    ) -> Result<bool, Refusal> {
        match self.rooms.record_as_of(community.log(), record, effects).await {
            Ok(_) => Ok(true),
            Err(refusal) if refusal.code == ErrorCode::Busy => {
                tokio::time::sleep(PAUSE).await;
                Ok(false)
            }
            Err(refusal) => Err(refusal),
        }
    }

    /// Changes a community as `decide` says; without an event, nothing is stored.
    ///
    /// # Errors
    /// Those of `decide`, `not_found`, `busy`, `unavailable`.
    pub(crate) async fn change_community<T: Send>(
        &self,
        by: UserId,
        id: CommunityId,
        decide: impl Fn(&metadata::Community) -> Result<(Option<EventBody>, metadata::Community, T), Refusal>
        + Send
        + Sync,
    ) -> Result<(metadata::Community, T), Refusal> {
        for _ in 0..TRIES_MAX {
            let as_of = self.as_of(id).await?;
            let read = self.env.store.community(id).await;
            let before = read.or_unavailable()?.ok_or_else(|| Refusal::not_found("community"))?;
            let (body, after, result) = decide(&before)?;
            let Some(body) = body else { return Ok((after, result)) };
            let effects = vec![Effect::PutCommunity(Box::new(after.clone()))];
            let audit = self.env.audit_entry(Some(by), "community.updated", None).about(&id, &after.name);
            let audit = Some(Box::new(audit.with_changes(&json!(before), &json!(after))));
            if self.record_as_of(id, Record { by, body, as_of, audit, job: None }, effects).await? {
                return Ok((after, result));
            }
        }
        Err(busy())
    }

    /// Changes rooms of a community as `decide` says. It gets all rooms but threads, and the community's policy.
    ///
    /// # Errors
    /// Those of `decide`, `busy`, `unavailable`.
    pub(crate) async fn change_rooms<T: Send>(
        &self,
        by: UserId,
        community: CommunityId,
        decide: impl Fn(&[metadata::Room], &metadata::Policy) -> Result<CommunityChange<T>, Refusal> + Send + Sync,
    ) -> Result<T, Refusal> {
        let store = &self.env.store;
        for _ in 0..TRIES_MAX {
            let as_of = self.as_of(community).await?;
            let rooms = store.rooms_of(community, false).await.or_unavailable()?;
            let policy = store.policy(community).await.or_unavailable()?;
            let CommunityChange { body, audit, effects, result } = decide(&rooms, &policy)?;
            if self
                .record_as_of(
                    community,
                    Record { by, body, as_of, audit: Some(Box::new(audit)), job: None },
                    effects,
                )
                .await?
            {
                return Ok(result);
            }
        }
        Err(busy())
    }
}

/// Checks that no other of `rooms` has a name that reads the same.
pub(crate) fn check_name_is_free(rooms: &[metadata::Room], room: RoomId, name: &str) -> Result<(), Refusal> {
    let needle = names::folded(name);
    if rooms.iter().any(|other| other.id != room && names::folded(&other.name) == needle) {
        let message = "a room of this community has that name, or one that reads the same";
        return Err(Refusal { field: Some("name".to_owned()), ..Refusal::new(ErrorCode::Conflict, message) });
    }
    Ok(())
}

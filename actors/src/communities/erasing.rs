//! Removes a person's name and messages: an imported person's at the owner's word, an account's at its own.
//!
//! Every step can be repeated, so a job finishes an interrupted removal.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_jobs::{JobError, Payload, Queue};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::{EventBody, EventKind},
    ids::{CommunityId, RoomId, Seq, UserId},
    rest,
};
use hubbub_storage::{Effect, claims::Claim, effect::ImportKind, metadata};
use serde::{Deserialize, Serialize};
use serde_json::{Map, json};

use super::{
    claims::ImportedPeople,
    members::Members,
    moderation::Moderation,
    shared::{
        Action, Shared,
        audited_change::{Audience, Decision, State},
    },
};
use crate::{answer::OrUnavailable as _, author_scan::AuthorScan, caller::Caller, peers::MetadataChange, secrets};

/// What is shown in place of a removed name.
const FORMER: &str = "Former member";

/// The account without anything that identifies its person.
fn nameless(user: metadata::User) -> metadata::User {
    let name = format!("former-{}", user.id.to_string().to_ascii_lowercase());
    let (display, email, avatar) = (FORMER.to_owned(), None, None);
    metadata::User { name, display, email, avatar, owner: false, disabled: true, unnamed_on_web: true, ..user }
}

/// The effects that remove an imported person's name. Its hash stays, so that a later archive does not bring it back.
fn without_name(community: CommunityId, name: String, user: metadata::User) -> Vec<Effect> {
    let user = nameless(user);
    if name == user.name {
        return Vec::new();
    }
    let record = |kind, ext| Effect::PutImported { community, kind, ext, id: user.id.raw(), seq: Seq(0) };
    vec![
        record(ImportKind::RemovedName, secrets::hash(&name)),
        record(ImportKind::User, user.name.clone()),
        Effect::DeleteImported { community, kind: ImportKind::User, ext: name },
        Effect::PutUser(Box::new(user)),
    ]
}

/// Records that an imported person's messages were removed, so that a later archive adds none.
fn without_messages(community: CommunityId, person: UserId) -> Effect {
    let (kind, ext) = (ImportKind::RemovedMessages, person.to_string());
    Effect::PutImported { community, kind, ext, id: person.raw(), seq: Seq(0) }
}

/// The job that deletes all messages of an imported person.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RemoveMessages {
    by: UserId,
    person: UserId,
}

impl Payload for RemoveMessages {
    const QUEUE: Queue = Queue::new("erase_person", 1);
}

/// Finds and removes what a person has written.
#[derive(Debug, Clone)]
pub struct PersonalData {
    shared: Arc<Shared>,
}

impl PersonalData {
    pub(crate) fn new(shared: &Arc<Shared>) -> Self {
        Self { shared: shared.clone() }
    }

    pub(crate) async fn remove_messages(self, job: RemoveMessages) -> Result<u64, JobError> {
        Ok(self.delete_messages_of(job.by, job.person).await?)
    }

    /// Begins a search for everything that `user` has written.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn written_by(&self, user: UserId) -> Result<AuthorScan, Refusal> {
        AuthorScan::begin(&self.shared.env, user).await
    }

    async fn delete_messages_of(&self, by: UserId, user: UserId) -> Result<u64, Refusal> {
        let (mut written, mut count) = (self.written_by(user).await?, 0);
        while let Some(events) = written.next().await? {
            let mut rooms: BTreeMap<RoomId, Vec<Seq>> = BTreeMap::new();
            for event in events.iter().rev().filter(|event| event.kind == EventKind::MessageCreated) {
                rooms.entry(event.room).or_default().push(event.seq);
            }
            for (room, seqs) in rooms {
                count += Moderation::new(&self.shared).purge_room(by, user, room, seqs).await?;
            }
        }
        Ok(count)
    }

    /// Removes the name or the messages of an imported person whom nobody has claimed.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `conflict`, `unavailable`.
    pub async fn remove_person(
        &self,
        action: &Action,
        person: UserId,
        what: rest::RemovePerson,
    ) -> Result<rest::Erased, Refusal> {
        ImportedPeople::new(&self.shared).require_owner(action).await?;
        if !what.name && !what.messages {
            return Err(Refusal::field("name", "say what to remove: the `name`, the `messages`, or both"));
        }
        let (name, user) = ImportedPeople::new(&self.shared).imported_person(action.community, person).await?;
        if user.claimed_by.is_some() {
            return Err(Refusal::new(ErrorCode::Conflict, "this person has been claimed: undo that first"));
        }
        let mut effects = vec![];
        if what.name {
            effects = without_name(action.community, name, user);
            effects.push(Effect::DeleteClaim(person));
        }
        effects.extend(what.messages.then(|| without_messages(action.community, person)));
        let (jobs, removal) = (&self.shared.env.jobs, RemoveMessages { by: action.by, person });
        let job = what.messages.then(|| jobs.leased_job(&removal));
        effects.extend(job.clone().map(Box::new).map(Effect::AddJob));
        let decide = |state: &State| {
            let changed = Map::from_iter([("person_removed".to_owned(), json!(person))]);
            let audit = Some(state.audit("person.removed").about_user(person).with_values(&json!(what)));
            Ok(Some(Decision {
                body: EventBody::CommunityUpdated { changed },
                audit,
                effects: effects.clone(),
                audience: Audience::Nobody,
            }))
        };
        self.shared.audited_change(action, person, &decide).await?;
        let Some(job) = job else { return Ok(rest::Erased { messages: 0 }) };
        let messages = jobs.run_now::<RemoveMessages, _>(job, self.clone().remove_messages(removal)).await?;
        Ok(rest::Erased { messages })
    }

    /// Checks that an account owns no community, as its erasure requires.
    ///
    /// # Errors
    /// `conflict`, `unavailable`.
    pub async fn check_owns_none(&self, user: UserId) -> Result<(), Refusal> {
        let Some(owned) = self.shared.env.store.owned_by(user, 1).await.or_unavailable()?.pop() else {
            return Ok(());
        };
        let message = format!("this account owns `{}`: hand that community over or delete it first", owned.name);
        Err(Refusal::new(ErrorCode::Conflict, message))
    }

    /// The first part of erasing an account: deletes its `messages` if asked to, removes the names of the people that
    /// it has claimed, and leaves its communities.
    ///
    /// # Errors
    /// `conflict` while it owns a community, `unavailable`.
    pub async fn erase_activity(&self, user: UserId, messages: bool) -> Result<rest::Erased, Refusal> {
        let store = &self.shared.env.store;
        self.check_owns_none(user).await?;
        let mut people = vec![user];
        for Claim { person, .. } in store.claims_of(user).await.or_unavailable()? {
            let (name, account) =
                ImportedPeople::new(&self.shared).imported_person(person.community, person.user).await?;
            let mut effects = without_name(person.community, name, account);
            effects.extend(messages.then(|| without_messages(person.community, person.user)));
            if !effects.is_empty() {
                store.apply(&effects).await.or_unavailable()?;
            }
            self.shared.invalidator.metadata_changed(vec![MetadataChange::User(person.user)]).await;
            people.push(person.user);
        }
        let mut erased = rest::Erased { messages: 0 };
        for person in people.into_iter().filter(|_| messages) {
            erased.messages += self.delete_messages_of(user, person).await?;
        }
        for community in store.communities_of(user).await.or_unavailable()? {
            Members::new(&self.shared)
                .remove_member(Caller::without_device(user), community.id, user, None)
                .await?;
        }
        Ok(erased)
    }

    /// The last part of erasing an account, once its sessions have ended.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn erase_account(&self, user: metadata::User) -> Result<(), Refusal> {
        let id = user.id;
        let effects = [Effect::PutUser(Box::new(nameless(user))), Effect::EraseUser(id)];
        self.shared.env.store.apply(&effects).await.or_unavailable()?;
        self.shared.invalidator.metadata_changed(vec![MetadataChange::User(id)]).await;
        Ok(())
    }
}

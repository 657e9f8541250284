//! Erases a person's name and messages, at the request of the owner (imported people) or the user (accounts).
//!
//! Every step is idempotent, so a job finishes an interrupted removal.

use std::sync::Arc;

use futures_util::future::BoxFuture;
use hubbub_actors::{Caller, answer::OrUnavailable as _, peers::MetadataChange};
use hubbub_jobs::{JobError, Payload, Queue};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, EntryId, Seq, UserId},
    rest,
};
use hubbub_storage::{Effect, effect::ImportKind, metadata};
use serde::{Deserialize, Serialize};
use serde_json::{Map, json};

use super::{
    claims::ImportedPeople,
    integrations::Integrations,
    members::Members,
    removal::{Reach, Removal},
    shared::{
        Action, Shared,
        audited_change::{Audience, Decision, State},
    },
};
use crate::{author_scan::AuthorScan, secrets};

/// The placeholder for a removed name.
const FORMER: &str = "Former member";

/// The account without anything that identifies its person.
fn nameless(user: metadata::User) -> metadata::User {
    let name = metadata::User::erased_name(user.id);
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
        Ok(Removal::new(&self.shared, job.by, job.person, Reach::Everything).run().await?.messages)
    }

    /// Begins a search foreverything that `user` has written.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn written_by(&self, user: UserId) -> Result<AuthorScan, Refusal> {
        AuthorScan::begin(&self.shared.env, user, false).await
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
            // First, because no job would finish this after a crash.
            self.shared.env.store.erase_profile(person).await.or_unavailable()?;
            self.shared
                .invalidator
                .metadata_changed(vec![MetadataChange::nickname(action.community, person)])
                .await;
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
        let Some(job) = job else { return Ok(rest::Erased::default()) };
        let messages = jobs.run_now::<RemoveMessages, _>(job, self.clone().remove_messages(removal)).await?;
        Ok(rest::Erased { messages, remains: Vec::new() })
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

    /// Erases an account whose sessions have ended, and the people that it has claimed; with `messages`, all their
    /// words too. Returns how many messages were deleted, and the bots that were paused.
    ///
    /// # Errors
    /// `conflict` while it owns a community, `unavailable`.
    pub fn erase_account(
        &self,
        account: metadata::User,
        messages: bool,
    ) -> BoxFuture<'_, Result<(u64, Vec<EntryId>), Refusal>> {
        Box::pin(async move {
            let (store, user) = (&self.shared.env.store, account.id);
            self.check_owns_none(user).await?;
            let (mut people, mut effects) = (vec![user], vec![Effect::PutUser(Box::new(nameless(account)))]);
            for mut claim in store.claims_of(user).await.or_unavailable()? {
                if claim.person.nickname.take().is_some() {
                    effects.push(Effect::PutClaim(Box::new(claim.clone())));
                }
                let person = claim.person;
                let (name, account) =
                    ImportedPeople::new(&self.shared).imported_person(person.community, person.user).await?;
                effects.extend(without_name(person.community, name, account));
                effects.extend(messages.then(|| without_messages(person.community, person.user)));
                people.push(person.user);
            }
            store.apply(&effects).await.or_unavailable()?;
            for person in &people {
                store.erase_profile(*person).await.or_unavailable()?;
            }
            self.shared
                .invalidator
                .metadata_changed(people.iter().copied().map(MetadataChange::User).collect())
                .await;
            // Leave before scanning, so that no room accepts another message afterwards.
            for community in store.communities_of(user).await.or_unavailable()? {
                Members::new(&self.shared)
                    .remove_member(Caller::without_device(user), community.id, user, None)
                    .await?;
            }
            if messages {
                store.erase_reasons(user).await.or_unavailable()?;
            }
            let (mut count, mut bots) = (0, Vec::new());
            for person in people {
                let reach = if messages { Reach::Everything } else { Reach::Name };
                let removed = Removal::new(&self.shared, user, person, reach).run().await?;
                count += removed.messages;
                for community in removed.with_integrations {
                    bots.extend(Integrations::new(&self.shared).pause_made_by(user, community, user).await?);
                }
            }
            store.apply(&[Effect::EraseUser(user)]).await.or_unavailable()?;
            Ok((count, bots))
        })
    }
}

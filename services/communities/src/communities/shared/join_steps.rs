//! The steps of joining that query the store or other nodes, batched across concurrent joins.
//!
//! No step waits for more users, and none joins a batch that has begun. A join therefore sees what it would see alone.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    hash::Hash,
    sync::Arc,
};

use futures_util::{FutureExt as _, StreamExt as _, stream};
use hubbub_actors::{
    answer::{OrUnavailable as _, unavailable},
    env::Env,
    peers::{Invalidator, MetadataChange},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq, UserId},
};
use hubbub_storage::{
    BatchLoader, Store, StoreError,
    metadata::{Invite, Sanction},
};

/// Invites whose uses are written at the same time, a part of the connections that write.
const INVITES_AT_ONCE: usize = 4;

/// A community, who wants to join it, and the code of the invite, if any.
type Applicant = (CommunityId, UserId, Option<String>);
/// The invite with the use counted, or why it was not.
type Use = Result<Invite, Refusal>;

/// The stored state that decides a join. Valid unless the community's log has a change after `as_of`.
#[derive(Debug, Clone)]
pub(crate) struct Standing {
    pub(crate) as_of: Seq,
    /// The user's sanctions, including those that are over; a ban comes first.
    pub(crate) sanctions: Vec<Sanction>,
    pub(crate) is_invite_revoked: bool,
}

#[derive(Debug)]
pub(crate) struct JoinSteps {
    invites: BatchLoader<String, Invite>,
    uses: BatchLoader<(String, UserId), Use>,
    standings: BatchLoader<Applicant, Standing>,
    announcements: BatchLoader<(CommunityId, UserId), ()>,
}

impl JoinSteps {
    pub(crate) fn new(env: &Arc<Env>, invalidator: Arc<Invalidator>) -> Self {
        Self {
            invites: step(env.clone(), |env, codes: Vec<String>| async move {
                let found = env.store.invites_by_code(&codes).await?;
                Ok(found.into_iter().map(|invite| (invite.code.clone(), invite)).collect())
            }),
            uses: step(env.clone(), |env, requests| use_invites(env, requests).map(Ok)),
            standings: step(env.store.clone(), standings),
            announcements: step(invalidator, |invalidator, joined: Vec<(CommunityId, UserId)>| async move {
                let metadata = joined
                    .into_iter()
                    .map(|(community, user)| MetadataChange::Member { community, user })
                    .collect();
                invalidator.metadata_changed(metadata).await;
                Ok(Vec::new())
            }),
        }
    }

    /// An invite, used up or not.
    pub(crate) async fn invite(&self, code: &str) -> Result<Option<Invite>, Refusal> {
        self.invites.get(code.to_owned()).await.or_unavailable()
    }

    /// Counts a use of an invite by a user whose lock the caller holds.
    pub(crate) async fn use_invite(&self, code: &str, user: UserId) -> Use {
        let used = self.uses.get((code.to_owned(), user)).await.or_unavailable()?;
        used.unwrap_or_else(|| Err(Refusal::not_found("invite")))
    }

    pub(crate) async fn standing(&self, applicant: Applicant) -> Result<Standing, Refusal> {
        self.standings.get(applicant).await.or_unavailable()?.ok_or_else(unavailable)
    }

    /// Returns once every node knows of a new membership.
    pub(crate) async fn announce(&self, community: CommunityId, user: UserId) {
        if let Err(error) = self.announcements.get((community, user)).await {
            tracing::error!(user.id = %user, %error, "could not announce a new member");
        }
    }
}

fn step<T, K, V, F>(with: T, run: impl Fn(T, Vec<K>) -> F + Send + Sync + 'static) -> BatchLoader<K, V>
where
    T: Clone + Send + Sync + 'static,
    K: Hash + Eq + Clone + Send + Sync + 'static,
    V: Clone + Send + Sync + 'static,
    F: Future<Output = Result<Vec<(K, V)>, StoreError>> + Send + 'static,
{
    BatchLoader::eager(move |keys| run(with.clone(), keys).boxed())
}

async fn standings(
    store: Arc<dyn Store>,
    applicants: Vec<Applicant>,
) -> Result<Vec<(Applicant, Standing)>, StoreError> {
    let pairs: BTreeSet<(CommunityId, UserId)> = applicants.iter().map(|(id, user, _)| (*id, *user)).collect();
    let logs: BTreeSet<RoomId> = pairs.iter().map(|(community, _)| community.log()).collect();
    let codes: BTreeSet<String> = applicants.iter().filter_map(|(.., code)| code.clone()).collect();
    let (pairs, logs, codes) = (Vec::from_iter(pairs), Vec::from_iter(logs), Vec::from_iter(codes));
    // The heads first: a ban or a revocation that the reads below miss then makes the log refuse the join.
    let heads = store.heads(&logs).await?;
    let sanctions = store.sanctions_of_all(&pairs).await?;
    let invites = if codes.is_empty() { Vec::new() } else { store.invites_by_code(&codes).await? };
    let heads: HashMap<RoomId, Seq> = logs.into_iter().zip(heads).collect();
    let standing = |(community, user, code): &Applicant| Standing {
        as_of: heads.get(&community.log()).copied().unwrap_or_default(),
        sanctions: sanctions
            .iter()
            .filter(|one| (one.community, one.user) == (*community, *user))
            .cloned()
            .collect(),
        is_invite_revoked: code.as_ref().is_some_and(|code| invites.iter().all(|invite| invite.code != *code)),
    };
    Ok(applicants.iter().map(|applicant| (applicant.clone(), standing(applicant))).collect())
}

async fn use_invites(env: Arc<Env>, requests: Vec<(String, UserId)>) -> Vec<((String, UserId), Use)> {
    let mut of_code: BTreeMap<String, Vec<UserId>> = BTreeMap::new();
    requests.into_iter().for_each(|(code, user)| of_code.entry(code).or_default().push(user));
    let used: Vec<_> = of_code.into_iter().map(|(code, users)| use_invite(env.clone(), code, users)).collect();
    stream::iter(used).buffer_unordered(INVITES_AT_ONCE).concat().await
}

/// Counts a use for as many of `users` as the invite has left, halving the number whenever it is too large. Those who
/// get none are left out.
async fn use_invite(env: Arc<Env>, code: String, users: Vec<UserId>) -> Vec<((String, UserId), Use)> {
    let (mut rest, mut count, mut outcomes) = (users.as_slice(), users.len(), Vec::new());
    while count > 0 {
        let uses = u32::try_from(count).unwrap_or(u32::MAX);
        let Some(outcome) = env.store.add_invite_uses(&code, uses, env.now()).await.or_unavailable().transpose()
        else {
            count /= 2;
            continue;
        };
        let (settled, others) = rest.split_at(if outcome.is_ok() { count } else { rest.len() });
        outcomes.extend(settled.iter().map(|user| ((code.clone(), *user), outcome.clone())));
        (rest, count) = (others, count.min(others.len()));
    }
    outcomes
}

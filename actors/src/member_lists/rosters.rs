//! The rosters in memory. Each is read once, and then brought up to date with the members that have changed.

use std::{
    collections::{BTreeSet, HashMap},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
};
use hubbub_storage::{Store, members::Grants};
use parking_lot::Mutex;

use super::roster::Roster;
use crate::{answer::OrUnavailable, bounded_cache::BoundedCache};

/// Members in all rosters together: 80 MB.
const MEMBERS_MAX: u64 = 5_000_000;
/// A roster is read again after this, in case a change was missed while nodes were cut off from each other.
const AGE_MAX: Duration = Duration::from_secs(600);
/// Members read in one query.
const PAGE: usize = 20_000;
/// Changed members that are remembered; with more, the roster is read again.
const CHANGED_MAX: usize = 2_000;

#[derive(Debug, Default)]
struct Entry {
    roster: tokio::sync::Mutex<Option<Roster>>,
    changed: Mutex<BTreeSet<UserId>>,
    size: AtomicU64,
}

/// The rosters of the communities whose member lists are in use.
#[derive(Debug)]
pub struct Rosters {
    store: Arc<dyn Store>,
    entries: Mutex<BoundedCache<CommunityId, Arc<Entry>>>,
    /// The communities that may have an entry, to find them when a change names only the user.
    known: Mutex<BTreeSet<CommunityId>>,
}

impl Rosters {
    pub(super) fn new(store: Arc<dyn Store>) -> Self {
        // A small community weighs as much as a thousand members, which bounds their number too.
        let entries =
            BoundedCache::weighted(MEMBERS_MAX, |entry: &Arc<Entry>| entry.size.load(Ordering::Relaxed).max(1_000));
        Self { store, entries: Mutex::new(entries.expiring_after(AGE_MAX)), known: Mutex::default() }
    }

    /// Records that a user's membership or roles have changed, in one community or in any.
    pub(super) fn note(&self, community: Option<CommunityId>, user: UserId) {
        let entries = self.entries.lock();
        let note = |community: &CommunityId| {
            let Some(entry) = entries.get(community) else { return false };
            let mut changed = entry.changed.lock();
            if changed.len() <= CHANGED_MAX {
                changed.insert(user);
            }
            true
        };
        match community {
            Some(community) => _ = note(&community),
            None => self.known.lock().retain(note),
        }
    }

    fn entry(&self, community: CommunityId) -> Arc<Entry> {
        let entries = self.entries.lock();
        entries.get(&community).unwrap_or_else(|| {
            let entry = Arc::<Entry>::default();
            entries.insert(community, entry.clone());
            self.known.lock().insert(community);
            entry
        })
    }

    /// Calls `read` with the current roster of a community.
    pub async fn with<T>(&self, community: CommunityId, read: impl FnOnce(&Roster) -> T) -> Result<T, Refusal> {
        let entry = self.entry(community);
        let mut slot = entry.roster.lock().await;
        let changed: Vec<UserId> = std::mem::take(&mut *entry.changed.lock()).into_iter().collect();
        // Taken out, so that a failure or a cancellation below cannot leave one that lacks these changes.
        let roster = match slot.take().filter(|_| changed.len() <= CHANGED_MAX) {
            Some(roster) if changed.is_empty() => roster,
            Some(mut roster) => {
                let members = self.store.memberships(&changed).await.or_unavailable()?;
                let here = members.iter().filter(|member| member.community == community);
                let mut grants: HashMap<UserId, Grants> =
                    here.map(|member| (member.user, Grants::of(member))).collect();
                changed.iter().for_each(|user| roster.set(*user, grants.remove(user)));
                roster
            }
            None => {
                let roster = self.load(community).await?;
                entry.size.store(roster.count() as u64, Ordering::Relaxed);
                let entries = self.entries.lock();
                // An entry that was evicted meanwhile has missed changes.
                if entries.get(&community).is_some_and(|cached| Arc::ptr_eq(&cached, &entry)) {
                    entries.insert(community, entry.clone());
                }
                roster
            }
        };
        Ok(read(slot.insert(roster)))
    }

    async fn load(&self, community: CommunityId) -> Result<Roster, Refusal> {
        let (mut roster, mut after) = (Roster::default(), None);
        loop {
            let page = self.store.member_grants(community, after, PAGE).await.or_unavailable()?;
            after = page.last().filter(|_| page.len() == PAGE).map(|(user, _)| *user);
            page.into_iter().for_each(|(user, grants)| roster.set(user, Some(grants)));
            if after.is_none() {
                return Ok(roster);
            }
        }
    }
}

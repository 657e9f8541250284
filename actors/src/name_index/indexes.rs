//! The name indexes in memory. Each is read once, by a task of its own, so that no caller can cancel a long read.
//! From then on only the people who have changed are read. A large index that must be read again answers until then.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
};

use hubbub_protocol::ids::{CommunityId, RoleId, UserId};
use hubbub_storage::{Store, metadata::Policy};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::index::NameIndex;
use crate::{
    answer::OrUnavailable as _,
    appearance::Appearance,
    automod::{CompiledPolicy, EXEMPTING_PERMISSION},
    permissions::MemberContext,
};

/// Members in all indexes together: 300 MB, and as much for those that they replace. Beyond it, a new index evicts
/// those that were used longest ago.
const MEMBERS_MAX: usize = 2_000_000;
/// Members read in one query. A smaller community weighs as much, which bounds the number of indexes.
const PAGE: usize = 1_000;
/// Changed people that an unused index remembers; with more it is dropped.
const CHANGED_MAX: usize = 5_000;
/// An index that may have missed changes is read again once it is this many seconds old for each full page. A node with
/// a broken link doubts it every 2 s, and would otherwise do little else.
const DOUBTED_S_PER_PAGE: u64 = 1;

#[derive(Debug, Default)]
struct Changes {
    noted: u64,
    applied: u64,
    /// The number of each person's last change, and whether they may have joined.
    people: BTreeMap<UserId, (u64, bool)>,
}

/// The index of one community, and the changes that it lacks.
#[derive(Debug)]
pub(crate) struct Slot {
    /// Locked while it is read, and `None` if that has failed.
    pub(crate) index: Arc<tokio::sync::Mutex<Option<NameIndex>>>,
    changes: Mutex<Changes>,
    began: Instant,
    size: AtomicUsize,
    is_read: AtomicBool,
    has_failed: AtomicBool,
}

impl Slot {
    /// When the first read began, if it is still running.
    pub(crate) fn reading_since(&self) -> Option<Instant> {
        (!self.is_read.load(Ordering::Acquire)).then_some(self.began)
    }

    fn is_ready(&self) -> bool {
        self.is_read.load(Ordering::Acquire) && !self.has_failed.load(Ordering::Acquire)
    }

    /// The number of the last change.
    pub(crate) fn noted(&self) -> u64 {
        self.changes.lock().noted
    }

    /// The people to read again with the number of the last change, unless `index` has the changes up to `needed`.
    pub(crate) fn pending(&self, index: &NameIndex, needed: u64) -> Option<(Vec<UserId>, u64)> {
        let changes = self.changes.lock();
        let people = changes.people.iter().filter(|(user, (_, may_be_new))| *may_be_new || index.has(**user));
        (changes.applied < needed).then(|| (people.map(|(user, _)| *user).collect(), changes.noted))
    }

    /// Records that `index` has the changes up to `last`.
    pub(crate) fn applied(&self, index: &NameIndex, last: u64) {
        self.size.store(index.count(), Ordering::Relaxed);
        let mut changes = self.changes.lock();
        changes.applied = last;
        changes.people.retain(|_, (number, _)| *number > last);
    }

    /// Returns whether the index is worth keeping.
    fn note(&self, user: UserId, may_be_new: bool) -> bool {
        let changes = &mut *self.changes.lock();
        changes.noted += 1;
        let change = changes.people.entry(user).or_default();
        *change = (changes.noted, change.1 || may_be_new);
        changes.people.len() <= CHANGED_MAX
    }

    fn start(store: Arc<dyn Store>, context: MemberContext, policy: Arc<CompiledPolicy>) -> Arc<Self> {
        let slot = Arc::new(Self {
            index: Arc::default(),
            changes: Mutex::default(),
            began: Instant::now(),
            size: AtomicUsize::new(0),
            is_read: AtomicBool::new(false),
            has_failed: AtomicBool::new(false),
        });
        let (reader, mut index) = (slot.clone(), slot.index.clone().try_lock_owned().expect("a new lock is free"));
        tokio::spawn(async move {
            *index = reader.read(&*store, context, &policy).await;
            reader.has_failed.store(index.is_none(), Ordering::Release);
            reader.is_read.store(true, Ordering::Release);
        });
        slot
    }

    async fn read(
        self: &Arc<Self>,
        store: &dyn Store,
        mut context: MemberContext,
        policy: &CompiledPolicy,
    ) -> Option<NameIndex> {
        let (mut index, mut after) = (NameIndex::default(), None);
        // Ends early once the index is dropped and nobody waits for it.
        while Arc::strong_count(self) > 1 {
            let page = store.members(context.community.id, after, PAGE).await.or_unavailable().ok()?;
            after = page.get(PAGE - 1).map(|(_, user)| user.id);
            for (member, user) in page {
                (context.user, context.member) = (user.id, Some(Arc::new(member)));
                index.put(&user, &Appearance::of(&user, &context, policy));
                tokio::task::coop::consume_budget().await;
            }
            self.size.store(index.count(), Ordering::Relaxed);
            if after.is_none() {
                return Some(index);
            }
        }
        None
    }
}

#[derive(Debug)]
struct Kept {
    slot: Arc<Slot>,
    /// Answers until `slot` is read.
    previous: Option<Arc<Slot>>,
    /// The rules under which its names were screened.
    policy: Arc<Policy>,
    used_at: Instant,
    is_doubted: bool,
}

impl Kept {
    fn answering(&mut self) -> Arc<Slot> {
        if self.slot.is_ready() {
            self.previous = None;
        }
        self.previous.as_ref().unwrap_or(&self.slot).clone()
    }

    /// Returns whether the index is worth keeping.
    fn note(&self, user: UserId, may_be_new: bool) -> bool {
        self.previous.iter().chain([&self.slot]).all(|slot| slot.note(user, may_be_new))
    }

    fn is_usable(&self) -> bool {
        let Slot { size, began, has_failed, .. } = &*self.slot;
        let is_young =
            || began.elapsed().as_secs() < (size.load(Ordering::Relaxed) / PAGE) as u64 * DOUBTED_S_PER_PAGE;
        !has_failed.load(Ordering::Acquire) && (!self.is_doubted || is_young())
    }
}

fn blocks_same_names(one: &Arc<Policy>, other: &Arc<Policy>) -> bool {
    let exempt = |policy: &Policy| -> Vec<RoleId> {
        policy.roles.iter().filter(|role| role.permissions.has(EXEMPTING_PERMISSION)).map(|role| role.id).collect()
    };
    Arc::ptr_eq(one, other)
        || one.automod == other.automod && (one.automod.is_empty() || exempt(one) == exempt(other))
}

/// The indexes of the communities whose names are in use.
#[derive(Debug, Default)]
pub(crate) struct NameIndexes(Mutex<BTreeMap<CommunityId, Kept>>);

impl NameIndexes {
    /// The index of the community of `context`, which is that of any user.
    pub(crate) fn slot(
        &self,
        store: &Arc<dyn Store>,
        context: MemberContext,
        policy: Arc<CompiledPolicy>,
    ) -> Arc<Slot> {
        let (mut all, community, used_at) = (self.0.lock(), context.community.id, Instant::now());
        if let Some(kept) = all.get_mut(&community)
            && kept.is_usable()
            && blocks_same_names(&kept.policy, &context.policy)
        {
            (kept.policy, kept.used_at) = (context.policy, used_at);
            return kept.answering();
        }
        let previous = all.remove(&community).map(|mut kept| kept.answering());
        let previous = previous.filter(|slot| slot.is_ready() && slot.size.load(Ordering::Relaxed) >= PAGE);
        while all.values().map(|kept| kept.slot.size.load(Ordering::Relaxed).max(PAGE)).sum::<usize>() > MEMBERS_MAX
        {
            let oldest = all.iter().min_by_key(|(_, kept)| kept.used_at).map(|(id, _)| *id);
            all.retain(|id, _| Some(*id) != oldest);
        }
        let slot = Slot::start(store.clone(), context.clone(), policy);
        let kept = Kept { slot, previous, policy: context.policy, used_at, is_doubted: false };
        all.entry(community).or_insert(kept).answering()
    }

    /// Records that a user has joined or left a community.
    pub(crate) fn note_member(&self, community: CommunityId, user: UserId) {
        let mut all = self.0.lock();
        if all.get(&community).is_some_and(|kept| !kept.note(user, true)) {
            all.remove(&community);
        }
    }

    /// Records that a user's account, nicknames or roles have changed.
    pub(crate) fn note_user(&self, user: UserId) {
        self.0.lock().retain(|_, kept| kept.note(user, false));
    }

    /// Records that this node may have missed changes.
    pub(crate) fn doubt_all(&self) {
        self.0.lock().values_mut().for_each(|kept| kept.is_doubted = true);
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use hubbub_protocol::time::Timestamp;
    use hubbub_storage::{MemStore, metadata::Community};

    use super::*;

    /// Every change of a link between nodes made all look-ups wait for a whole read.
    #[tokio::test(start_paused = true)]
    async fn large_index_answers_while_it_is_read_again() {
        let (id, user, now) = (CommunityId::from_raw(1), UserId::from_raw(2), Timestamp(0));
        let community = Arc::new(Community::new(id, "Owls", user, now));
        let context = MemberContext { community, policy: Arc::default(), user, member: None, now };
        let store: Arc<dyn Store> = Arc::new(MemStore::new());
        let indexes = NameIndexes::default();
        let slot = || indexes.slot(&store, context.clone(), Arc::default());
        let first = slot();
        tokio::time::sleep(Duration::from_secs(10)).await;
        first.size.store(PAGE, Ordering::Relaxed);
        indexes.doubt_all();
        assert!(Arc::ptr_eq(&slot(), &first));
        indexes.note_member(id, user);
        tokio::time::sleep(Duration::from_secs(10)).await;
        assert!(!Arc::ptr_eq(&slot(), &first));
        assert_eq!([first.noted(), slot().noted()], [1, 1]);
    }
}

//! The queues of requests to rooms that are not ordered here; [`super::forward`] empties them.

use std::{
    collections::{HashMap, VecDeque, hash_map::Entry},
    fmt,
    sync::{
        OnceLock,
        atomic::{AtomicUsize, Ordering},
    },
};

use hubbub_protocol::{ids::RoomId, limits::ROOM_QUEUE_MAX};
use parking_lot::Mutex;

use crate::{
    answer::{Answer, busy},
    room::{
        message::PendingRequest,
        request::{RoomReply, RoomRequest},
    },
};

/// Requests per batch: as many as fit in one commit.
pub const BATCH_REQUESTS_MAX: usize = 256;
/// Bytes per batch, unless a single request is larger: half the size limit for a message between nodes.
const BATCH_BYTES_MAX: usize = 512 * 1024;
/// Requests that may wait for all rooms together: at 1 KiB each, 64 MiB.
const WAITING_MAX: usize = 65_536;

/// A request and its reply handle.
pub(super) type Queued = (RoomRequest, Answer<RoomReply>);
/// Starts the task that empties a room's queue.
pub(super) type Start = Box<dyn Fn(RoomId) + Send + Sync>;

/// The request queues, one per room.
#[derive(Default)]
pub struct RequestQueues {
    rooms: Mutex<HashMap<RoomId, VecDeque<Queued>>>,
    /// Requests that released rooms had not started; they go ahead of the queue.
    given_back: Mutex<HashMap<RoomId, Vec<Queued>>>,
    /// The number of rooms with a queue, readable without the lock.
    count: AtomicUsize,
    waiting: AtomicUsize,
    /// Called when a queue is created for a room.
    start: OnceLock<Start>,
}

impl fmt::Debug for RequestQueues {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("RequestQueues").field("counts", &self.counts()).finish_non_exhaustive()
    }
}

impl RequestQueues {
    /// Sets the callback that drains the queues. Only the first call takes effect.
    pub(super) fn emptied_by(&self, start: Start) {
        let _ = self.start.set(start);
    }

    fn start(&self, room: RoomId) {
        self.start.get().expect("the hub has set the drain callback")(room);
    }

    /// Whether requests to `room` must go through its queue.
    pub(crate) fn has(&self, room: RoomId) -> bool {
        self.count.load(Ordering::Acquire) > 0 && self.rooms.lock().contains_key(&room)
    }

    /// The number of rooms with a queue, and of queued requests.
    #[must_use]
    pub fn counts(&self) -> (usize, usize) {
        (self.count.load(Ordering::Relaxed), self.waiting.load(Ordering::Relaxed))
    }

    /// Puts a request into its room's queue.
    pub(crate) fn push(&self, room: RoomId, pending: PendingRequest) {
        let queued = to_queue(pending);
        let mut rooms = self.rooms.lock();
        let queue = rooms.get(&room);
        let is_full = queue.is_some_and(|queue| queue.len() >= ROOM_QUEUE_MAX)
            || self.waiting.load(Ordering::Relaxed) >= WAITING_MAX;
        if is_full {
            drop(rooms);
            queued.1.give(Err(busy()));
            return;
        }
        let is_new = queue.is_none();
        if is_new {
            self.count.fetch_add(1, Ordering::AcqRel);
        }
        rooms.entry(room).or_default().push_back(queued);
        self.waiting.fetch_add(1, Ordering::Relaxed);
        drop(rooms);
        if is_new {
            self.start(room);
        }
    }

    /// Puts requests ahead of the room's queue, in their order.
    pub(crate) fn give_back(&self, room: RoomId, requests: Vec<PendingRequest>) {
        if requests.is_empty() {
            return;
        }
        let mut rooms = self.rooms.lock();
        let requests = requests.into_iter().map(to_queue);
        self.given_back.lock().entry(room).or_default().extend(requests);
        let Entry::Vacant(vacant) = rooms.entry(room) else { return };
        vacant.insert(VecDeque::new());
        self.count.fetch_add(1, Ordering::AcqRel);
        drop(rooms);
        self.start(room);
    }

    /// Whether `room` has handed-back requests that have not been resent.
    pub(crate) fn has_given_back(&self, room: RoomId) -> bool {
        self.count.load(Ordering::Acquire) > 0 && self.given_back.lock().contains_key(&room)
    }

    /// Takes a room's handed-back requests. Archives among them are refused, and the importer retries them.
    pub(super) fn take_given_back(&self, room: RoomId) -> Vec<Queued> {
        let mut given_back = self.given_back.lock();
        let requests = if given_back.is_empty() { None } else { given_back.remove(&room) };
        drop(given_back);
        let is_archive = |(request, _): &Queued| matches!(request, RoomRequest::ImportNext(_));
        let (archives, others): (Vec<_>, Vec<_>) = requests.into_iter().flatten().partition(is_archive);
        archives.into_iter().for_each(|(_, answer)| answer.give(Err(busy())));
        others
    }

    /// A room's next batch. If there is none, removes the queue and returns `None`. An archive that is not built
    /// yet forms its own batch.
    pub(super) fn take(&self, room: RoomId) -> Option<Vec<Queued>> {
        let mut rooms = self.rooms.lock();
        let queue = rooms.get_mut(&room)?;
        if queue.is_empty() {
            if self.given_back.lock().contains_key(&room) {
                return Some(Vec::new());
            }
            rooms.remove(&room);
            self.count.fetch_sub(1, Ordering::AcqRel);
            return None;
        }
        let (mut batch, mut bytes) = (Vec::new(), 0);
        while let Some((request, _)) = queue.front() {
            let is_archive = matches!(request, RoomRequest::ImportNext(_));
            bytes += request.bytes();
            let is_full = batch.len() >= BATCH_REQUESTS_MAX || bytes > BATCH_BYTES_MAX;
            if !batch.is_empty() && (is_full || is_archive) {
                break;
            }
            batch.extend(queue.pop_front());
            if is_archive {
                break;
            }
        }
        self.waiting.fetch_sub(batch.len(), Ordering::Relaxed);
        Some(batch)
    }
}

fn to_queue(PendingRequest { request, answer, .. }: PendingRequest) -> Queued {
    (request.encoded(), answer)
}

//! Enforces the allocation budget on the path from an accepted message to its members' sockets.
//!
//! Rooms of two sizes get the same messages, through real actors on an in-memory store and real sockets of the
//! node's edge. The cost common to both sizes is the cost per message; the larger room's extra cost is the cost of
//! its deliveries. This test has its own process because it counts every allocation in it.

#[path = "../../actors/tests/support/mod.rs"]
mod support;

use std::{
    io::Read,
    net::TcpStream as Client,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use futures_util::future::join_all;
use hubbub::edge::socket::Socket;
use hubbub_actors::{Caller, Connection};
use hubbub_app::meters::EdgeMeters;
use hubbub_protocol::{
    error::CloseCode,
    frame::{Format, Frame},
    ids::{RoomId, Seq},
    op::{Intents, Mode, Op},
};
use socket2::SockRef;
use support::World;
use tokio::net::TcpListener;

#[global_allocator]
static ALLOCATOR: dhat::Alloc = dhat::Alloc;

/// Members of the two rooms.
const FEW: usize = 20;
const MANY: usize = 120;
/// Messages per measurement: the rooms differ by 100 members, so by 9,600 deliveries.
const MESSAGES: usize = 96;
/// Messages sent at once when measuring concurrent sends: they share a commit, and so a write.
const TOGETHER: usize = 8;
/// Warm-up messages: the relay keeps a room's last 256, so its ring has stopped growing after these.
const WARM_UP: usize = 264;

/// Messages sent while everyone is behind. Together with the blocking data, they fill the queue capacity that a
/// connection keeps after catching up.
const BEHIND: usize = 48;
/// Rounds of such messages.
const ROUNDS: usize = 3;
/// Bytes that block each connection: more than both ends' buffers plus the window that the client has already
/// advertised.
const BLOCKER_BYTES: usize = 512 * 1024;
/// Socket buffer size while clients are behind; the kernel doubles it.
const BUFFER: usize = 16 * 1024;

/// A delivery must not allocate. The node's timers add noise of less than one allocation per hundred deliveries.
const PER_DELIVERY_MAX: f64 = 0.01;
/// Maximum attempts per measurement.
const TRIES: usize = 8;
/// Allocations per message, regardless of recipients, with an in-memory store. Measured: 50 when everyone uses
/// JSON, and 82 when someone also uses MessagePack. The rest is headroom for future features.
const PER_MESSAGE_MAX: f64 = 110.0;

const TEXT: &str = "so it goes, one line after the other, as people talk when they have time: \
     about this and that, and sometimes about rooms";

/// A member's socket, and a count of the responses and events passed to all members.
#[derive(Debug)]
struct Counting {
    socket: Arc<Socket>,
    answered: Arc<AtomicU64>,
    handed: Arc<AtomicU64>,
}

impl Connection for Counting {
    fn reply(&self, frame: Frame) {
        self.socket.send(&frame);
        self.answered.fetch_add(1, Ordering::Relaxed);
    }
    fn control(&self, frame: Frame) {
        self.socket.control(frame);
    }
    fn event(&self, room: RoomId, seq: Seq, frame: &Arc<Frame>) {
        self.socket.event(room, seq, frame);
        self.handed.fetch_add(1, Ordering::Relaxed);
    }
    fn events(&self, room: RoomId, events: &[(Seq, Arc<Frame>)]) {
        self.socket.events(room, events);
        self.handed.fetch_add(events.len() as u64, Ordering::Relaxed);
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.socket.ephemeral(frame);
    }
    fn close(&self, code: CloseCode) {
        self.socket.close(code);
    }
}

/// Clients that read and discard everything, on a thread that does not allocate.
struct Readers {
    stop: Arc<AtomicBool>,
    pause: Arc<AtomicBool>,
    thread: Option<thread::JoinHandle<u64>>,
}

impl Readers {
    #[expect(clippy::disallowed_methods, reason = "it has a thread of its own")]
    fn start(mut clients: Vec<Client>) -> Self {
        let (stop, pause) = (Arc::<AtomicBool>::default(), Arc::<AtomicBool>::default());
        let (ended, paused) = (Arc::clone(&stop), Arc::clone(&pause));
        let read_all = move || {
            let (mut bytes, mut buffer) = (0, [0; 64 * 1024]);
            while !ended.load(Ordering::Relaxed) {
                let reading: &mut [Client] = if paused.load(Ordering::Relaxed) { &mut [] } else { &mut clients };
                for client in reading {
                    bytes += client.read(&mut buffer).unwrap_or(0) as u64;
                }
                thread::sleep(Duration::from_millis(1));
            }
            bytes
        };
        Self { stop, pause, thread: Some(thread::spawn(read_all)) }
    }

    /// Bytes that all of them read.
    fn end(mut self) -> u64 {
        self.stop.store(true, Ordering::Relaxed);
        self.thread.take().and_then(|thread| thread.join().ok()).expect("the readers did not panic")
    }
}

/// Writes a socket's backlog, as its connection task does.
async fn write_on(socket: Arc<Socket>) {
    loop {
        socket.write_needed().await;
        while socket.backlog().has_more {
            socket.stream().writable().await.expect("open");
            socket.flush().expect("open");
        }
    }
}

/// A room with many subscribers.
struct Audience {
    room: RoomId,
    sockets: Vec<Arc<Socket>>,
    handed: Arc<AtomicU64>,
    /// Second handles to the client sockets, for setting their options.
    ends: Vec<Client>,
    readers: Readers,
}

impl Audience {
    async fn gather(world: &World, room: RoomId, members: &[Caller]) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("bound");
        let (answered, handed) = (Arc::<AtomicU64>::default(), Arc::<AtomicU64>::default());
        let (mut sockets, mut clients, mut ends) = (Vec::new(), Vec::new(), Vec::new());
        for (number, member) in members.iter().enumerate() {
            let client = Client::connect(address).expect("listening");
            client.set_nonblocking(true).expect("a socket");
            ends.push(client.try_clone().expect("a socket"));
            clients.push(client);
            let (stream, _) = listener.accept().await.expect("a client");
            let format = if number % 2 == 0 { Format::Json } else { Format::MessagePack };
            let socket = Socket::new(stream.into(), format, EdgeMeters::new(world.hub.meters().clone()));
            tokio::spawn(write_on(Arc::clone(&socket)));
            let connection: Arc<dyn Connection> = Arc::new(Counting {
                socket: Arc::clone(&socket),
                answered: Arc::clone(&answered),
                handed: Arc::clone(&handed),
            });
            let begun = world.hub.sessions().identify(connection, 1, *member, "test".into(), Intents::ALL).await;
            begun.expect("a session").request(2, Op::Subscribe { room, after: None, mode: Mode::Live });
            sockets.push(socket);
        }
        let answers = 2 * members.len() as u64;
        world.until("everyone follows", || answered.load(Ordering::Relaxed) == answers).await;
        Self { room, sockets, handed, ends, readers: Readers::start(clients) }
    }

    /// Sends `messages`, `together` at a time, and waits until everyone has them.
    async fn send(&self, world: &World, by: Caller, messages: usize, together: usize) {
        let before = self.handed.load(Ordering::Relaxed);
        for _ in 0..messages / together {
            join_all((0..together).map(|_| world.say(by, self.room, TEXT))).await;
        }
        let all = before + (messages / together * together * self.sockets.len()) as u64;
        world.until("everyone has all", || self.handed.load(Ordering::Relaxed) >= all).await;
    }

    /// Shrinks the socket buffers so that everyone can fall behind.
    fn narrow(&self) {
        for (socket, end) in self.sockets.iter().zip(&self.ends) {
            socket.stream().options().set_send_buffer_size(BUFFER).expect("a socket");
            SockRef::from(end).set_recv_buffer_size(BUFFER).expect("a socket");
        }
    }

    /// Sends messages while nobody reads, so that all are queued, then lets everyone catch up; returns the blocks
    /// allocated per message.
    async fn allocated_behind(&self, world: &World, by: Caller, blocker: &Frame) -> f64 {
        let mut blocks = 0;
        for _ in 0..ROUNDS {
            self.readers.pause.store(true, Ordering::Relaxed);
            self.sockets.iter().for_each(|socket| socket.send(blocker));
            let before = dhat::HeapStats::get().total_blocks;
            self.send(world, by, BEHIND, TOGETHER).await;
            assert!(self.sockets.iter().all(|socket| socket.backlog().has_more), "somebody is not behind");
            self.readers.pause.store(false, Ordering::Relaxed);
            let behind = || self.sockets.iter().any(|socket| socket.backlog().has_more);
            world.until("everyone has caught up", || !behind()).await;
            blocks += dhat::HeapStats::get().total_blocks - before;
        }
        blocks as f64 / (ROUNDS * BEHIND) as f64
    }

    /// Blocks allocated for each message.
    async fn allocated(&self, world: &World, by: Caller, together: usize) -> f64 {
        let before = dhat::HeapStats::get().total_blocks;
        self.send(world, by, MESSAGES, together).await;
        (dhat::HeapStats::get().total_blocks - before) as f64 / MESSAGES as f64
    }
}

fn per_delivery(of_few: f64, of_many: f64) -> f64 {
    (of_many - of_few) / (MANY - FEW) as f64
}

/// Checks allocations per message against the budget, in the small room and then in the large one. Measures both
/// again while over budget: on a busy machine, messages sent together are sometimes committed separately or with
/// the next batch, which shifts each one's cost by a few blocks regardless of recipients.
#[expect(clippy::print_stdout, reason = "the figures are shown by --no-capture")]
async fn judge(what: &str, mut measure: impl AsyncFnMut() -> (f64, f64)) {
    let (mut of_few, mut of_many) = measure().await;
    for _ in 1..TRIES {
        if per_delivery(of_few, of_many) <= PER_DELIVERY_MAX {
            break;
        }
        (of_few, of_many) = measure().await;
    }
    let per_delivery = per_delivery(of_few, of_many);
    println!("{what}: {of_few:.1} and {of_many:.1} a message, {per_delivery:.3} a delivery");
    assert!(per_delivery <= PER_DELIVERY_MAX, "{what}: {per_delivery:.3} allocations for each delivery");
    assert!(of_few <= PER_MESSAGE_MAX, "{what}: {of_few:.1} allocations for each message to {FEW}");
}

#[tokio::test]
async fn delivery_allocates_nothing_per_recipient() {
    let _profiler = dhat::Profiler::builder().testing().build();
    let world = World::new().await;
    let owner = world.user("owner").await;
    let mut members = Vec::new();
    for number in 0..MANY {
        members.push(world.user(&format!("member{number}")).await);
    }
    let (community, small) = world.community(owner, &members).await;
    let large = world.public_room(owner, community, "large").await;
    let few = Audience::gather(&world, small, &members[..FEW]).await;
    let many = Audience::gather(&world, large, &members).await;
    // Otherwise, sessions and users that go idle later would count towards the messages.
    let hub = &world.hub;
    while hub.session_registry().awake() + hub.users().awake() > 0 {
        hub.session_registry().rest_quiet();
        hub.users().rest_quiet();
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    for audience in [&few, &many] {
        audience.send(&world, owner, WARM_UP, TOGETHER).await;
    }
    for together in [1, TOGETHER] {
        judge(&format!("{together} at a time"), async || {
            (few.allocated(&world, owner, together).await, many.allocated(&world, owner, together).await)
        })
        .await;
    }
    let blocker = Frame::new(format!("\"{}\"", "x".repeat(BLOCKER_BYTES)).as_bytes());
    for audience in [&few, &many] {
        audience.narrow();
        // This first pass allocates the queues.
        audience.allocated_behind(&world, owner, &blocker).await;
    }
    judge("to people who are behind", async || {
        let of_few = few.allocated_behind(&world, owner, &blocker).await;
        (of_few, many.allocated_behind(&world, owner, &blocker).await)
    })
    .await;
    for audience in [few, many] {
        assert!(audience.sockets.iter().all(|socket| !socket.backlog().has_more), "a socket was full");
        let handed = audience.handed.load(Ordering::Relaxed);
        assert!(
            audience.readers.end() > handed * TEXT.len() as u64 * 9 / 10,
            "the clients read what they were sent"
        );
    }
}

//! What an operator sees of individual actors, and that each reports its state accurately.

use std::{
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use crate::support::World;
use hubbub_actors::{
    Connection,
    hot::{HotReport, Measure},
    observed::Observed,
    room::RoomStatus,
    session::SessionStatus,
    user::{UserMessage, UserStatus},
};
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    ids::{NodeId, RoomId, Seq, SessionId},
    op::{Intents, Mode, Op},
    push::{Push, Status},
};

#[tokio::test]
async fn room_reports_head_and_relay_reports_followers() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let before = world.hub.observe_room(room).await;
    assert_eq!((before.room, before.relay), (Observed::NotHere, Observed::NotHere), "nobody has used it yet");

    let client = world.connect(bob).await;
    client.follow(2, room).await;
    let seq = world.say(ada, room, "hello").await;
    client.until("told", |frame| frame["ev"] == "room").await;
    let observed = world.hub.observe_room(room).await;
    assert_eq!(observed.room, Observed::Here(RoomStatus { head: seq, in_flight: 0, held: 0 }));
    let Observed::Here(relay) = observed.relay else { panic!("{observed:?}") };
    assert_eq!((relay.head, relay.live, relay.unread), (seq, 1, 0));
    let other = world.hub.observe_room(RoomId::from_raw(1)).await;
    assert_eq!((other.room, other.relay), (Observed::NotHere, Observed::NotHere));
}

#[tokio::test]
async fn room_reports_in_flight_events() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let head = world.say(ada, room, "on disk").await;
    world.store.faults().hold_appends();
    tokio::join!(world.say(ada, room, "waits"), async {
        world.store.faults().until_held(1).await;
        let waiting = world.hub.observe_room(room).await.room;
        world.store.faults().release_appends();
        assert_eq!(waiting, Observed::Here(RoomStatus { head, in_flight: 1, held: 0 }));
    });
    let stored = world.hub.observe_room(room).await.room;
    assert_eq!(stored, Observed::Here(RoomStatus { head: Seq(head.0 + 1), in_flight: 0, held: 0 }));
}

#[tokio::test]
async fn user_and_sessions_report_status() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let nobody = world.hub.observe_user(bob.user).await;
    assert_eq!((nobody.user, nobody.sessions), (Observed::NotHere, vec![]));

    let client = world.connect(bob).await;
    client.follow(2, room).await;
    client.settle(3).await;
    let observed = world.hub.observe_user(bob.user).await;
    let here = UserStatus { status: Status::Online, devices: 1, watchers: 0, away: false };
    assert_eq!(observed.user, Observed::Here(here));
    let connected = SessionStatus { device: bob.device, connected: true, rooms: 1, watched: 0, connections: 1 };
    assert_eq!(observed.sessions, [Observed::Here(connected)]);

    client.disconnect();
    let observed = world.hub.observe_user(bob.user).await;
    assert_eq!(observed.sessions, [Observed::Here(SessionStatus { connected: false, ..connected })]);
    let observed = world.hub.observe_user(bob.user).await;
    assert_eq!(observed.user, Observed::Here(UserStatus { devices: 0, away: true, ..here }));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn shard_supervisor_reports_failing_rooms() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let well = world.hub.observe_supervisors().await;
    assert_eq!(well.shards.len(), 16);
    assert!(matches!(well.people, Observed::Here(people) if people.failed == 0), "{:?}", well.people);
    let failing = |supervisors: hubbub_actors::hub::SupervisorsObserved| {
        let of = |(shard, observed)| match observed {
            Observed::Here(hubbub_actors::shard::ShardStatus { failing }) => (shard, failing),
            other => panic!("{shard:?}: {other:?}"),
        };
        let all = supervisors.shards.into_iter().map(of);
        all.filter(|(_, failing)| !failing.is_empty()).collect::<Vec<_>>()
    };
    assert_eq!(failing(well), []);

    world.hub.rooms().import(room, |_| panic!("an archive that cannot be built")).await.expect_err("it panicked");
    world.until("the failure is seen", || world.hub.observe().actors_failed == 1).await;
    let shard = world.hub.shard_of(room);
    assert_eq!(failing(world.hub.observe_supervisors().await), [(shard, vec![(room, 1)])]);
    world.advance(61_000);
    assert_eq!(failing(world.hub.observe_supervisors().await), [], "a minute later it is forgotten");
    world.say(ada, room, "and all goes on").await;
}

/// On one thread, so that both messages are queued before the actor sees the first.
#[tokio::test]
async fn device_attaching_as_last_watcher_leaves_is_served() {
    let world = World::new().await;
    let eve = world.user("eve").await;
    let (hub, watcher, device) = (&world.hub, world.recorder(), world.recorder());
    let (answer, wait) = hubbub_actors::answer::Answer::awaited();
    hub.users().send(eve.user, UserMessage::Watch { session: SessionId::from_raw(1), connection: watcher, answer });
    wait.await.expect("answered").expect("a presence");

    hub.users().send(eve.user, UserMessage::Unwatch { session: SessionId::from_raw(1) });
    let attach =
        UserMessage::Attach { session: SessionId::from_raw(2), connection: device.clone(), intents: Intents::ALL };
    hub.users().send(eve.user, attach);
    let observed = world.hub.observe_user(eve.user).await.user;
    assert!(matches!(observed, Observed::Here(user) if user.devices == 1), "{observed:?}");
    world.hub.push(eve.user, &Push::Read { room: RoomId::from_raw(9), seq: Seq(1) });
    device.until("told", |frame| frame["ev"] == "read").await;
}

#[tokio::test]
async fn room_with_many_followers_is_reported_hot() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let quiet = world.public_room(ada, community, "quiet").await;
    let clients = [world.connect(ada).await, world.connect(bob).await, world.connect(bob).await];
    for client in &clients {
        client.follow(2, general).await;
    }
    for _ in 0..5 {
        world.say(ada, general, "hello").await;
        world.say(ada, quiet, "hello").await;
    }
    let reports = async |by| {
        let reports = world.hub.hot_rooms(by).await;
        let [(NodeId(1), Some(report))] = &reports[..] else { panic!("{reports:?}") };
        report.clone()
    };
    // Activity within a second of the first event is reported when that second ends.
    let deadline = Instant::now() + Duration::from_secs(10);
    let complete = |report: &HotReport| {
        let of = |room| report.rooms.iter().find(|counted| counted.room == room).map(|counted| counted.cost);
        of(general).zip(of(quiet)).is_some_and(|(general, quiet)| general.deliveries == 15 && quiet.events >= 5)
    };
    while !complete(&reports(Measure::Cpu).await) {
        assert!(Instant::now() < deadline, "{:?}", reports(Measure::Cpu).await);
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    for by in Measure::ALL {
        let report = reports(by).await;
        // With so few messages, CPU time depends on the machine's other load.
        assert!(by == Measure::Cpu || report.rooms[0].room == general, "{by:?}: {:?}", report.rooms);
        assert!(report.total.by(by) >= report.rooms[0].cost.by(by));
    }
    let cost = reports(Measure::Deliveries).await.rooms[0].cost;
    assert!(cost.cpu_ns > 0 && cost.bytes > 15 * 100, "{cost:?}");
    let with_deliveries = reports(Measure::Deliveries).await.rooms;
    assert!(with_deliveries.iter().all(|counted| counted.room != quiet), "nobody follows it");
}

/// A connection with slow writes.
#[derive(Debug, Default)]
struct Slow {
    answers: AtomicUsize,
    events: AtomicUsize,
}

/// The duration of each write.
const WRITE: Duration = Duration::from_millis(4);

impl Connection for Slow {
    fn reply(&self, _: Frame) {
        self.answers.fetch_add(1, Ordering::Relaxed);
    }
    fn control(&self, _: Frame) {}
    fn event(&self, _: RoomId, _: Seq, _: &Arc<Frame>) {
        let begun = Instant::now();
        while begun.elapsed() < WRITE {
            std::hint::spin_loop();
        }
        self.events.fetch_add(1, Ordering::Relaxed);
    }
    fn ephemeral(&self, _: &Arc<Frame>) {}
    fn close(&self, _: CloseCode) {}
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn write_time_is_attributed_to_room() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let quiet = world.public_room(ada, community, "quiet").await;
    let slow = Arc::<Slow>::default();
    let session = world.hub.sessions().identify(slow.clone(), 1, bob, "test".into(), Intents::ALL).await;
    session.expect("a session").request(2, Op::Subscribe { room: general, after: None, mode: Mode::Live });
    world.until("bob follows", || slow.answers.load(Ordering::Relaxed) == 2).await;
    for _ in 0..5 {
        world.say(ada, general, "hello").await;
        world.say(ada, quiet, "hello").await;
    }
    world.until("bob has all", || slow.events.load(Ordering::Relaxed) == 5).await;
    let expected = u64::try_from((WRITE * 5).as_nanos()).expect("it fits");
    // Activity within a second of the first event is reported when that second ends.
    let measured = async {
        loop {
            let reports = world.hub.hot_rooms(Measure::Cpu).await;
            let rooms = reports.into_iter().filter_map(|(_, reports)| reports).flat_map(|reports| reports.rooms);
            if rooms.into_iter().any(|counted| counted.room == general && counted.cost.cpu_ns >= expected) {
                return;
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(10), measured).await.expect("the write time is reported");
}

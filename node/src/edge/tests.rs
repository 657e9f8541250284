//! Tests of connection timeouts that take minutes, run on simulated clocks.
//!
//! The runtime's clock is paused while a client works on its own thread, and jumps to the next timer when
//! everything is idle.

use std::{
    net::{SocketAddr, TcpListener, TcpStream},
    sync::Arc,
    time::Duration,
};

use bytes::Bytes;
use hubbub_actors::{Caller, room::NewPost};
use hubbub_api::testing::World;
use hubbub_app::meters::EdgeMeters;
use hubbub_base::net::Stream;
use hubbub_protocol::{
    frame::Format,
    ids::{MessageKey, RoomId},
};
use hubbub_tests::raw::{Raw, Received};
use serde_json::{Value, json};
use tokio::{
    net::TcpSocket,
    task::spawn_blocking,
    time::{Instant, sleep},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use uuid::Uuid;

use super::{
    connection,
    shared::{Edge, EdgeConfig},
};

/// More than the kernel buffers for a connection whose client is not reading.
const SYSTEM_BYTES: usize = 6 * 1024 * 1024;
const LONG: usize = 7_000;

/// A node that serves connections as they arrive.
struct Scene {
    world: World,
    edge: Arc<Edge>,
}

impl Scene {
    async fn new() -> Self {
        let world = World::new().await;
        let config = EdgeConfig {
            node: "n1".into(),
            heartbeat_ms: 30_000,
            origins: vec![],
            rate_limits: false,
            reconnect_after_ms: 1_000,
        };
        let edge = Arc::new(Edge {
            hub: world.app.hub.clone(),
            auth: world.app.auth.clone(),
            oidc: world.app.oidc.clone(),
            config,
            meters: EdgeMeters::new(world.app.hub.meters().clone()),
            connections: TaskTracker::new(),
            stopping: CancellationToken::new(),
        });
        Self { world, edge }
    }

    /// A user's connection, after `identify`. `keeps` is the size of the client's receive buffer in bytes.
    async fn identified(&self, signed: &Value, keeps: u32) -> Raw {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("an address");
        let client = connected(address, keeps).await;
        let (stream, _) = listener.accept().expect("it has connected");
        stream.set_nonblocking(true).expect("a socket");
        let stream = Stream::from(tokio::net::TcpStream::from_std(stream).expect("a socket"));
        self.edge.connections.spawn(connection::serve(self.edge.clone(), stream, Bytes::new(), Format::Json));
        let token = signed["access_token"].clone();
        let (client, answer) = at_work(Raw::over(client), move |client| {
            client.hello();
            client.send_request(&json!({"id": 1, "op": "identify", "token": token, "device": "raw"}));
            client.answer(1)
        })
        .await;
        assert!(answer["ok"]["session"].is_string(), "{answer}");
        client
    }

    /// Advances both the node's clock and the runtime's.
    async fn pass(&self, time: Duration) {
        let until = Instant::now() + time;
        while Instant::now() < until {
            self.world.clock.advance(Duration::from_millis(100));
            sleep(Duration::from_millis(100)).await;
        }
    }
}

async fn connected(address: SocketAddr, keeps: u32) -> TcpStream {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.set_recv_buffer_size(keeps).expect("a socket");
    let stream = socket.connect(address).await.expect("a listener").into_std().expect("a socket");
    stream.set_nonblocking(false).expect("a socket");
    stream
}

/// Runs a client's exchange with the node on its own thread.
async fn at_work<T: Send + 'static>(
    mut client: Raw,
    work: impl FnOnce(&mut Raw) -> T + Send + 'static,
) -> (Raw, T) {
    let worked = spawn_blocking(move || {
        let frame = work(&mut client);
        (client, frame)
    });
    worked.await.expect("the client was answered")
}

/// Sends a request and returns the reply.
async fn round_trip(client: Raw, request: Value) -> (Raw, Value) {
    at_work(client, move |client| {
        client.send_request(&request);
        client.answer(request["id"].as_u64().expect("a number"))
    })
    .await
}

#[tokio::test(start_paused = true)]
async fn expired_token_closes_connection_unless_renewed_within_minute() {
    let scene = Scene::new().await;
    let (ada, bob) = (scene.world.register("ada").await, scene.world.register("bob").await);
    let lives = Duration::from_secs(ada["expires_in"].as_u64().expect("a time"));
    let mut forgetful = scene.identified(&ada, 65_536).await;
    let mut careful = scene.identified(&bob, 65_536).await;
    let begun = Instant::now();
    let mut frame;
    let mut is_renewed = false;
    while begun.elapsed() < lives + Duration::from_secs(35) {
        scene.pass(Duration::from_secs(20)).await;
        (forgetful, frame) = round_trip(forgetful, json!({"id": 2, "op": "heartbeat"})).await;
        assert!(frame["ok"]["time"].is_string(), "{frame}");
        (careful, frame) = round_trip(careful, json!({"id": 2, "op": "heartbeat"})).await;
        assert!(frame["ok"]["time"].is_string(), "{frame}");
        if begun.elapsed() > lives && !is_renewed {
            let fresh = scene.world.request("POST", "/v1/auth/refresh");
            let fresh = fresh.json(&json!({"refresh_token": bob["refresh_token"]})).await;
            let reauth = json!({"id": 3, "op": "reauth", "token": fresh.text("access_token")});
            (careful, frame) = round_trip(careful, reauth).await;
            assert!(frame["ok"].is_object(), "late, and in time: {frame}");
            is_renewed = true;
        }
    }
    scene.pass(Duration::from_secs(30)).await;
    let (_, code) = at_work(forgetful, Raw::code).await;
    assert_eq!(code, Some(4005));
    let (_, frame) = round_trip(careful, json!({"id": 4, "op": "heartbeat"})).await;
    assert!(frame["ok"]["time"].is_string(), "{frame}");
}

#[tokio::test(start_paused = true)]
async fn stalled_reader_is_closed_after_30_seconds() {
    let scene = Scene::new().await;
    let ada = scene.world.register("ada").await;
    let community = scene.world.request("POST", "/v1/communities").by(&ada).json(&json!({"name": "c"})).await;
    let rooms = format!("/v1/communities/{}/rooms", community.text("id"));
    let rooms = scene.world.request("GET", &rooms).by(&ada).send().await;
    let room = rooms.body["items"][0]["id"].as_str().expect("its first room").to_owned();
    let slow = scene.identified(&ada, 4_096).await;
    let (slow, frame) = round_trip(slow, json!({"id": 2, "op": "subscribe", "room": room})).await;
    assert!(frame["ok"]["head"].is_u64(), "{frame}");
    let caller = caller(&scene, &ada).await;
    let room: RoomId = room.parse().expect("an id");
    for _ in 0..SYSTEM_BYTES / LONG + 200 {
        let key = MessageKey(Uuid::now_v7());
        let post =
            NewPost { key, text: "x".repeat(LONG), reply_to: None, files: vec![], retry: false, extras: None };
        scene.edge.hub.rooms().post(caller, room, post).await.expect("she may");
    }
    scene.pass(Duration::from_secs(28)).await;
    assert_eq!(scene.edge.connections.len(), 1, "it may still catch up");
    scene.pass(Duration::from_secs(5)).await;
    assert_eq!(scene.edge.connections.len(), 0);
    let (_, ended) = at_work(slow, |slow| {
        loop {
            match slow.hear() {
                Received::Json(push) if push["ev"] == "gap" => panic!("it was kept"),
                Received::Json(_) => {}
                other => break other,
            }
        }
    })
    .await;
    // The close frame is best effort.
    assert!(matches!(ended, Received::Close(4008) | Received::End), "{ended:?}");
}

async fn caller(scene: &Scene, signed: &Value) -> Caller {
    let token = signed["access_token"].as_str().expect("a token");
    scene.edge.auth.verify(token).await.expect("it is fresh").caller
}

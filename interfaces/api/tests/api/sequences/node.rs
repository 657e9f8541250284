//! The node under test, in this process. Its timers are paused and its jobs run when asked, so nothing is waited for.

use std::{collections::BTreeMap, fs, io::Write as _, sync::Arc, time::Duration};

use axum::{
    Router,
    body::{Body, Bytes, to_bytes},
    http::Request,
};
use hubbub_actors::{Caller, connection::Connection, session::SessionHandle};
use hubbub_api::testing::World;
use hubbub_base::config::values::Registration;
use hubbub_jobs::Runner;
use hubbub_protocol::{
    error::CloseCode,
    frame::{Format, Frame},
    ids::{RoomId, Seq},
    op::{self, Intents},
};
use hubbub_search_service::Indexing;
use parking_lot::Mutex;
use serde_json::Value;
use tower::ServiceExt as _;

pub(super) struct Node {
    pub(super) world: World,
    public: Router,
    operator: Router,
    pages: Router,
    runner: Runner,
}

/// Who makes a request.
#[derive(Clone, Copy)]
pub(super) enum By<'a> {
    Token(&'a str),
    Operator,
    Visitor,
}

pub(super) struct Answer {
    pub(super) status: u16,
    bytes: Bytes,
}

impl Answer {
    pub(super) fn text(&self) -> &str {
        str::from_utf8(&self.bytes).expect("text")
    }

    pub(super) fn json(&self) -> Value {
        serde_json::from_slice(&self.bytes).unwrap_or_default()
    }

    /// The text of all files of a zip file.
    pub(super) fn unzipped(&self) -> String {
        let (mut file, folder) = (tempfile::tempfile().expect("a file"), tempfile::tempdir().expect("a folder"));
        file.write_all(&self.bytes).expect("enough space");
        hubbub_archive::bundle::unpack(file, folder.path()).expect("a zip file");
        let (mut open, mut text) = (vec![folder.path().to_owned()], String::new());
        while let Some(path) = open.pop() {
            match fs::read_dir(&path) {
                Ok(entries) => open.extend(entries.map(|entry| entry.expect("a file").path())),
                Err(_) => text += &String::from_utf8_lossy(&fs::read(path).expect("a file")),
            }
        }
        text
    }
}

impl Node {
    pub(super) async fn start() -> Self {
        let world = World::with(Registration::Open, false).await;
        let (app, mut runner) = (&world.app, world.app.runner());
        let indexing = Indexing::register(&app.search, world.folder.path().join("search"), &mut runner);
        indexing.round().await.expect("an index");
        let (public, operator) = (hubbub_api::public(app), hubbub_api::over_socket(app));
        let pages = hubbub_pages::around(app, Router::new());
        Self { world, public, operator, pages, runner }
    }

    /// Makes a request such as `GET /v1/search`, and follows redirections.
    pub(super) async fn request(&self, by: By<'_>, call: &str, body: String) -> Answer {
        let (method, path) = call.split_once(' ').expect("a method and a path");
        let request = Request::builder().method(method).uri(path).header("content-type", "application/json");
        let (router, request) = match by {
            By::Token(token) => (&self.public, request.header("authorization", token)),
            By::Operator => (&self.operator, request),
            By::Visitor => (&self.pages, request),
        };
        let Ok(response) = router.clone().oneshot(request.body(Body::from(body)).expect("a request")).await;
        if response.status().is_redirection() {
            let call = format!("GET {}", response.headers()["location"].to_str().expect("a path"));
            return Box::pin(self.request(by, &call, String::new())).await;
        }
        let status = response.status().as_u16();
        Answer { status, bytes: to_bytes(response.into_body(), usize::MAX).await.expect("a whole body") }
    }

    /// The same for an import or an export. Paused time stands still while its thread runs, so this moves it.
    pub(super) async fn transfer(&self, by: By<'_>, call: &str, body: String) -> Answer {
        const TICK: Duration = Duration::from_millis(2);
        let mut answer = Box::pin(self.request(by, call, body));
        loop {
            tokio::select! {
                answer = &mut answer => return answer,
                _ = tokio::task::spawn_blocking(|| std::thread::park_timeout(TICK)) => {}
            }
            tokio::time::advance(TICK / 2).await;
        }
    }

    /// Lets a few seconds pass, and does the background work that is due.
    pub(super) async fn settle(&self) {
        self.world.clock.advance(Duration::from_secs(3));
        self.world.app.notifications.catch_up().await.expect("the store works");
        self.runner.run_due().await.expect("the store works");
    }

    pub(super) async fn connect(&self, user: &str) -> Socket {
        let (frames, caller) = (Arc::<Frames>::default(), Caller::without_device(user.parse().expect("an id")));
        let sessions = self.world.app.hub.sessions();
        let session = sessions.identify(frames.clone(), 0, caller, String::new(), Intents::ALL).await;
        Socket { session: session.expect("a session"), frames, badges: BTreeMap::new() }
    }
}

/// A client that stays connected.
pub(super) struct Socket {
    session: SessionHandle,
    frames: Arc<Frames>,
    /// Head, read marker and mentions, by room.
    pub(super) badges: BTreeMap<String, [u64; 3]>,
}

impl Socket {
    pub(super) fn send(&self, mut request: Value) {
        request["id"] = 1.into();
        let request = op::Request::decode(request.to_string().as_bytes(), Format::Json).expect("a frame");
        self.session.request(request.id, request.op.expect("a request"));
    }

    /// Takes the frames that have arrived, and keeps their badges as a client does.
    pub(super) fn receive(&mut self) -> String {
        let frames = std::mem::take(&mut *self.frames.0.lock());
        for frame in frames.iter().filter(|frame| frame.contains(r#""badges""#)) {
            let frame: Value = serde_json::from_str(frame).expect("JSON");
            for (room, badge) in frame.get("ok").unwrap_or(&frame)["badges"].as_object().expect("badges") {
                let [head, read, mentions] = [0, 1, 2].map(|at| badge[at].as_u64().expect("a number"));
                let known = self.badges.entry(room.clone()).or_default();
                *known = [head.max(known[0]), read.max(known[1]), mentions];
            }
        }
        frames.concat()
    }
}

impl Drop for Socket {
    fn drop(&mut self) {
        self.session.disconnected(&(self.frames.clone() as Arc<dyn Connection>));
    }
}

#[derive(Debug, Default)]
struct Frames(Mutex<Vec<String>>);

impl Frames {
    fn add(&self, frame: &Frame) {
        self.0.lock().push(String::from_utf8_lossy(frame.payload()).into_owned());
    }
}

impl Connection for Frames {
    fn reply(&self, frame: Frame) {
        self.add(&frame);
    }
    fn control(&self, frame: Frame) {
        self.add(&frame);
    }
    fn event(&self, _: RoomId, _: Seq, frame: &Arc<Frame>) {
        self.add(frame);
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.add(frame);
    }
    fn close(&self, _: CloseCode) {}
}

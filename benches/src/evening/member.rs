//! One member's state, and how the requests of a script are carried out.
//!
//! All members live on one thread. Like the SDK's promises, their actions are tasks that share this state.

use std::{
    cell::RefCell,
    collections::{BTreeMap, HashSet, VecDeque},
    rc::Rc,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use futures_util::{StreamExt, TryStreamExt, future::try_join_all, stream};
use serde_json::{Value, json};
use tokio::task::{AbortHandle, spawn_local};

use super::{
    connection::{Connection, Disconnected},
    frames,
    http::Http,
    plan::{self, Size},
    script::{Client, Page, Request, Script},
    setup::{Account, Community},
    tally::Tally,
    view::View,
};
use crate::scan::{number_after, string_after};

/// Concurrent WebSocket requests within a round, as in the SDK.
const LANES: usize = 3;
/// Age at which an access token is renewed; it lasts 15 minutes.
const TOKEN_AGE_MAX: Duration = Duration::from_secs(14 * 60);

/// State shared by all members of a run.
#[derive(Debug)]
pub(crate) struct Shared {
    pub(crate) client: Client,
    pub(crate) size: Size,
    /// Whether viewers look up authors and watch their presence.
    pub(crate) follows_authors: bool,
    pub(crate) community: Community,
    pub(crate) nodes: Vec<Http>,
    pub(crate) tally: RefCell<Tally>,
}

impl Shared {
    /// Runs an action in the background. A failure invalidates the run; a disconnect is left to the reader.
    pub(crate) fn spawn(self: &Rc<Self>, act: impl Future<Output = Result<()>> + 'static) {
        self.tally.borrow_mut().running += 1;
        let shared = Rc::clone(self);
        spawn_local(async move {
            let done = act.await;
            let mut tally = shared.tally.borrow_mut();
            tally.running -= 1;
            if let Err(error) = done
                && !error.is::<Disconnected>()
            {
                tally.faults.failed += 1;
                tally.faults.explain(&error);
            }
        });
    }
}

/// A connection with the tasks that serve it, all of which end when this is dropped.
#[derive(Debug)]
pub(crate) struct Online {
    pub(crate) connection: Rc<Connection>,
    pub(crate) tasks: [AbortHandle; 2],
}

impl Drop for Online {
    fn drop(&mut self) {
        self.tasks.iter().for_each(AbortHandle::abort);
        self.connection.end();
    }
}

#[derive(Debug, Default)]
pub(crate) struct State {
    pub(crate) node: usize,
    pub(crate) online: Option<Online>,
    /// Whether the page has finished opening or resuming.
    pub(crate) is_ready: bool,
    /// Whether an action is changing the room or the connection.
    pub(crate) is_busy: bool,
    /// Messages that are being typed or sent.
    pub(crate) writing: usize,
    pub(crate) has_role: bool,
    pub(crate) session: String,
    pub(crate) lists: BTreeMap<String, String>,
    pub(crate) view: Option<View>,
    /// The read marker of the open room, as the server knows it.
    pub(crate) read: u64,
    pub(crate) is_marking: bool,
    pub(crate) typed_at: Option<Instant>,
    /// The rooms for which a background tab got an unread badge; empty if its badges are not checked.
    pub(crate) unread: Vec<bool>,
    pub(crate) known_authors: HashSet<String>,
    pub(crate) last_authors: VecDeque<String>,
    pub(crate) is_watching_soon: bool,
    pub(crate) requests: u64,
    /// Pushes received.
    pub(crate) pushes: u64,
}

/// What a script has cost.
#[derive(Debug, Default, Clone, Copy)]
pub(crate) struct Cost {
    pub(crate) requests: u64,
    pub(crate) bytes: u64,
}

#[derive(Debug)]
pub(crate) struct Member {
    pub(crate) shared: Rc<Shared>,
    pub(crate) account: RefCell<Account>,
    pub(crate) state: RefCell<State>,
}

impl Member {
    pub(crate) fn new(shared: &Rc<Shared>, number: usize, account: Account) -> Rc<Self> {
        let state = State { node: number % shared.nodes.len(), ..State::default() };
        Rc::new(Self { shared: Rc::clone(shared), account: RefCell::new(account), state: RefCell::new(state) })
    }

    pub(crate) fn node(&self) -> &Http {
        &self.shared.nodes[self.state.borrow().node]
    }

    pub(crate) fn page(&self) -> Page<'_> {
        let community = &self.shared.community;
        let open = self.state.borrow().view.map(|view| (community.rooms[view.room].as_str(), view.cursor));
        Page { client: self.shared.client, community: &community.id, open }
    }

    pub(crate) fn sees(&self, room: usize) -> bool {
        !plan::is_for_role(room) || self.state.borrow().has_role
    }

    pub(crate) fn token(&self) -> String {
        self.account.borrow().access.clone()
    }

    /// Renews the access token if it is old; returns whether it was.
    pub(crate) async fn renew_token(&self) -> Result<bool> {
        if self.account.borrow().issued.elapsed() < TOKEN_AGE_MAX {
            return Ok(false);
        }
        self.shared.tally.borrow_mut().traffic.request("POST");
        let body = json!({"refresh_token": self.account.borrow().refresh});
        let renewed = Account::of(&self.node().json(("POST", "/auth/refresh"), "", body).await?)?;
        self.account.replace(renewed);
        Ok(true)
    }

    pub(crate) async fn run(&self, script: Script) -> Result<Cost> {
        let mut total = Cost::default();
        for round in script {
            let (requests, read): (Vec<_>, Vec<_>) =
                round.into_iter().partition(|one| matches!(one, Request::Ask(..)));
            let requests = stream::iter(requests).map(|one| self.request(one)).buffer_unordered(LANES);
            let read = try_join_all(read.into_iter().map(|one| self.request(one)));
            let (requests, read) = tokio::try_join!(requests.try_collect::<Vec<_>>(), read)?;
            for cost in requests.into_iter().chain(read) {
                total.requests += cost.requests;
                total.bytes += cost.bytes;
            }
        }
        Ok(total)
    }

    pub(crate) async fn request(&self, request: Request) -> Result<Cost> {
        let (path, is_list) = match request {
            Request::Ask(op, fields) => {
                return Ok(Cost { requests: 1, bytes: self.request_op(op, fields).await?.len() as u64 });
            }
            Request::Get(path) => (path, false),
            Request::List(path) => (format!("{path}?limit=100"), true),
        };
        let (mut cost, mut cursor) = (Cost::default(), String::new());
        loop {
            let (body, bytes) = self.call("GET", &format!("{path}{cursor}")).await?;
            cost = Cost { requests: cost.requests + 1, bytes: cost.bytes + bytes };
            // `next` is the last field of a page.
            let next = string_after(&body[body.len().saturating_sub(256)..], br#""next":""#).filter(|_| is_list);
            let Some(next) = next else { return Ok(cost) };
            cursor = format!("&cursor={}", String::from_utf8_lossy(next));
        }
    }

    /// Makes a REST call; returns the body, and the bytes received.
    pub(crate) async fn call(&self, method: &'static str, path: &str) -> Result<(Vec<u8>, u64)> {
        self.state.borrow_mut().requests += 1;
        let answer = self.node().call((method, path), &self.token(), &Value::Null).await?;
        let traffic = &mut self.shared.tally.borrow_mut().traffic;
        traffic.request(method);
        traffic.bytes += answer.bytes;
        traffic.retries += answer.retries;
        Ok((answer.body, answer.bytes))
    }

    /// Makes a WebSocket request, and updates the state from its response.
    pub(crate) async fn request_op(&self, op: &'static str, fields: Value) -> Result<Vec<u8>> {
        let connection = self.state.borrow().online.as_ref().map(|online| Rc::clone(&online.connection));
        let connection = connection.ok_or(Disconnected)?;
        self.state.borrow_mut().requests += u64::from(op != "heartbeat");
        let entered = match &mut self.state.borrow_mut().view {
            Some(view) if fields["mode"] == "live" => {
                view.subscribing();
                Some(view.room)
            }
            _ => None,
        };
        let sent_to = fields["room"].as_str().filter(|_| op == "send");
        let sent_to = sent_to.and_then(|room| self.shared.community.room_number(room.as_bytes()));
        let answer = connection.request(op, fields, &self.shared.tally).await?;

        let (mut state, mut tally) = (self.state.borrow_mut(), self.shared.tally.borrow_mut());
        let number = |name: &[u8]| number_after(&answer, name).with_context(|| format!("odd answer to `{op}`"));
        if let Some(view) = state.view.as_mut().filter(|view| Some(view.room) == entered) {
            tally.faults.lost += view.subscribed(number(br#""head":"#)?, Instant::now());
            state.read = state.read.max(number(br#""read":"#)?);
        } else if let Some(room) = sent_to {
            tally.written[room].head = tally.written[room].head.max(number(br#""seq":"#)?);
        } else if op == "sync" {
            state.lists.extend(frames::cursors(&answer)?);
        } else if matches!(op, "identify" | "resume") {
            let session = string_after(&answer, br#""session":""#).unwrap_or_default();
            state.session = String::from_utf8_lossy(session).into_owned();
        }
        Ok(answer)
    }
}

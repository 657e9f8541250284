//! The requests that each kind of client makes for each action.
//!
//! A test compares those of [`Client::Sync`] with the list that the SDK's tests check. Those of [`Client::Unread`]
//! are what the SDK made before `sync` existed.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::frames::PREFERENCES;

const INTENTS: [&str; 7] = ["messages", "reactions", "members", "typing", "presence", "unread", "sync"];
/// The old SDK follows no more rooms than this for badges.
const FOLLOWED_MAX: usize = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Client {
    /// Follows communities by `sync`.
    Sync,
    /// Subscribes to every room in mode `unread`, and reads lists by REST.
    Unread,
    /// Like `Sync`, at the Socket.IO peer, where a session ends with its connection.
    SocketIo,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Request {
    /// An op on the socket, with its fields.
    Ask(&'static str, Value),
    /// A path below `/v1`.
    Get(String),
    /// Every page of a list.
    List(String),
}

use Request::{Ask, Get, List};

/// Rounds of requests. A round is sent without waiting; the next begins when all of it is answered.
pub(crate) type Script = Vec<Vec<Request>>;

/// What a client knows when it acts.
#[derive(Debug)]
pub(crate) struct Page<'a> {
    pub(crate) client: Client,
    pub(crate) community: &'a str,
    /// The room on screen, and the last of its events that was handled. A background tab has none.
    pub(crate) open: Option<(&'a str, Option<u64>)>,
}

impl Page<'_> {
    /// `rooms` are all that the member sees.
    pub(crate) fn open<'r>(&self, token: &str, rooms: impl Iterator<Item = &'r str>) -> Script {
        let mut identify = json!({"token": token, "device": "bench"});
        let sync = self.sync(&BTreeMap::new());
        match self.client {
            Client::Sync => {
                identify["intents"] = json!(INTENTS);
                vec![vec![Ask("identify", identify), sync], self.enter()]
            }
            Client::SocketIo => vec![vec![Ask("identify", identify)], vec![sync], self.enter()],
            Client::Unread => {
                let me = Get("/users/@me".to_owned());
                let rest = [self.follow(rooms), self.read_community(), vec![List("/dms".to_owned()), me]];
                vec![vec![Ask("identify", identify)], self.enter(), rest.into_iter().flatten().collect()]
            }
        }
    }

    pub(crate) fn resume(&self, token: &str, session: &str, lists: &BTreeMap<String, String>) -> Script {
        let cursors: BTreeMap<_, _> = self.open.and_then(|(room, seq)| Some((room, seq?))).into_iter().collect();
        let resume = Ask("resume", json!({"token": token, "session": session, "cursors": cursors}));
        match self.client {
            Client::Sync => vec![vec![resume, self.sync(lists)]],
            Client::SocketIo => vec![vec![resume], [vec![self.sync(lists)], self.enter()].concat()],
            Client::Unread => {
                let rest = [self.read_community(), vec![List("/dms".to_owned())]].concat();
                vec![vec![resume], vec![List("/communities".to_owned())], rest]
            }
        }
    }

    /// The member has gone from `left` to the open room.
    pub(crate) fn change_room(&self, left: &str) -> Script {
        let leave = match self.client {
            Client::Unread => self.follow([left].into_iter()),
            Client::Sync | Client::SocketIo => vec![Ask("unsubscribe", json!({"room": left}))],
        };
        vec![[leave, self.enter()].concat()]
    }

    pub(crate) fn hide(&self) -> Script {
        let leave = self.open.map(|(room, _)| Ask("unsubscribe", json!({"room": room})));
        vec![[Ask("visibility", json!({"hidden": true}))].into_iter().chain(leave).collect()]
    }

    pub(crate) fn show(&self) -> Script {
        vec![[vec![Ask("visibility", json!({"hidden": false}))], self.enter()].concat()]
    }

    /// The requests after a push about a renamed room.
    pub(crate) fn room_renamed(&self) -> Script {
        if self.client == Client::Unread { vec![self.read_community()] } else { Vec::new() }
    }

    /// A `room.updated` event has come in the open room.
    pub(crate) fn open_room_updated(&self) -> Script {
        if self.client == Client::Unread { vec![self.enter()] } else { Vec::new() }
    }

    /// The requests after a push about new permissions, which reveal the rooms `gained`.
    pub(crate) fn permissions_changed<'r>(&self, gained: impl Iterator<Item = &'r str>) -> Script {
        if self.client != Client::Unread {
            return Vec::new();
        }
        vec![self.read_community(), [self.follow(gained), self.enter()].concat()]
    }

    fn sync(&self, lists: &BTreeMap<String, String>) -> Request {
        let mut lists = lists.clone();
        let preferences = lists.remove(PREFERENCES).unwrap_or_default();
        Ask("sync", json!({"cursors": lists, "hidden": self.open.is_none(), "preferences": preferences}))
    }

    fn enter(&self) -> Vec<Request> {
        match self.open {
            None => Vec::new(),
            Some((room, Some(after))) => {
                vec![Ask("subscribe", json!({"room": room, "mode": "live", "after": after}))]
            }
            Some((room, None)) => vec![
                Ask("subscribe", json!({"room": room, "mode": "live"})),
                Ask("history", json!({"room": room, "limit": 50})),
            ],
        }
    }

    fn follow<'r>(&self, rooms: impl Iterator<Item = &'r str>) -> Vec<Request> {
        let closed = rooms.take(FOLLOWED_MAX).filter(|room| self.open.is_none_or(|(open, _)| open != *room));
        closed.map(|room| Ask("subscribe", json!({"room": room, "mode": "unread"}))).collect()
    }

    fn read_community(&self) -> Vec<Request> {
        vec![
            Get(format!("/communities/{}", self.community)),
            List(format!("/communities/{}/rooms", self.community)),
        ]
    }
}

pub(crate) fn mark_read(room: &str, seq: u64) -> Request {
    Ask("read", json!({"room": room, "seq": seq}))
}

/// The typing notification, and the message that follows it.
pub(crate) fn write(room: &str, key: &str, text: &str) -> [Request; 2] {
    [Ask("typing", json!({"room": room})), Ask("send", json!({"room": room, "key": key, "text": text}))]
}

#[cfg(test)]
mod tests;

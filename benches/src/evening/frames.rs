//! Extracts from a server's frame only the fields that a member needs.
//!
//! The generator shares the machine with the server, so frequent frames are scanned and not parsed. This relies on
//! `re` or `ev` being the first field. The Socket.IO peer wraps the same objects in its own packets.

use anyhow::Result;
use serde::Deserialize;

use crate::scan::{find, leading_number, number_after, number_of_text_after, string_after};

/// The id under which Socket.IO's response to `connect` is reported; requests have higher ones.
pub(crate) const CONNECT_ID: u32 = 0;
/// Long enough for `{"re":4294967295,"error"` and `{"ev":"sync","lists"`.
const HEAD_BYTES: usize = 26;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Incoming<'a> {
    Reply {
        id: u32,
        json: &'a [u8],
    },
    /// A durable event; `number` is that of a message of the benchmark.
    Event {
        room: &'a [u8],
        seq: u64,
        number: Option<u32>,
        json: &'a [u8],
    },
    Unread {
        room: &'a [u8],
    },
    Sync(&'a [u8]),
    /// A request to read the community again.
    Community {
        permissions: bool,
    },
    Typing,
    Presence,
    /// Engine.IO's ping.
    Ping,
    Other,
}

impl Incoming<'_> {
    /// The name under which it is counted.
    pub(crate) fn kind(&self) -> &'static str {
        match self {
            Self::Reply { .. } => "reply",
            Self::Event { .. } => "event",
            Self::Unread { .. } => "unread",
            Self::Sync(_) => "sync",
            Self::Community { .. } => "community",
            Self::Typing => "typing",
            Self::Presence => "presence",
            Self::Ping | Self::Other => "other",
        }
    }
}

pub(crate) fn hear(frame: &[u8]) -> Incoming<'_> {
    let id = |digits| leading_number(digits).and_then(|id| u32::try_from(id).ok()).unwrap_or(u32::MAX);
    match frame {
        [b'2'] => Incoming::Ping,
        [b'4', b'0', json @ ..] => Incoming::Reply { id: CONNECT_ID, json },
        [b'4', b'4', ..] => Incoming::Reply { id: CONNECT_ID, json: br#"{"error":"not connected"}"# },
        [b'4', b'3', rest @ .., b']'] => Incoming::Reply { id: id(rest), json: object_in(rest) },
        [b'4', b'2', rest @ .., b']'] => push(object_in(rest)),
        _ => match frame.strip_prefix(br#"{"re":"#) {
            Some(rest) => Incoming::Reply { id: id(rest), json: frame },
            None => push(frame),
        },
    }
}

fn object_in(packet: &[u8]) -> &[u8] {
    &packet[find(packet, b"{").unwrap_or_default()..]
}

fn push(json: &[u8]) -> Incoming<'_> {
    let room = || string_after(json, br#""room":""#).unwrap_or_default();
    match string_after(json, br#""ev":""#).unwrap_or_default() {
        b"room" => {
            let seq = number_after(json, br#""seq":"#).unwrap_or_default();
            Incoming::Event { room: room(), seq, number: number_of_text_after(json, br#""text":""#), json }
        }
        b"unread" => Incoming::Unread { room: room() },
        b"sync" => Incoming::Sync(json),
        b"community" => Incoming::Community { permissions: find(json, b"permissions_changed").is_some() },
        b"typing" => Incoming::Typing,
        b"presence" => Incoming::Presence,
        _ => Incoming::Other,
    }
}

fn head(json: &[u8]) -> &[u8] {
    &json[..json.len().min(HEAD_BYTES)]
}

pub(crate) fn is_refusal(reply: &[u8]) -> bool {
    find(head(reply), br#""error""#).is_some()
}

/// Whether a `sync` push changes a list.
pub(crate) fn has_lists(push: &[u8]) -> bool {
    find(head(push), br#""lists""#).is_some()
}

/// The badges of a `sync` push, each as the room's id and `[head, read, mentions]`.
pub(crate) fn badges(push: &[u8]) -> impl Iterator<Item = (&[u8], [u64; 3])> {
    const FIELD: &[u8] = br#""badges":{"#;
    let entries = find(push, FIELD).map_or(&[][..], |at| &push[at + FIELD.len()..]);
    entries.split(|byte| *byte == b']').map_while(|entry| {
        let room = string_after(entry, b"\"")?;
        let mut numbers = entry[find(entry, b"[")? + 1..].split(|byte| *byte == b',').map(leading_number);
        Some((room, [numbers.next()??, numbers.next()??, numbers.next()??]))
    })
}

/// The key under which a member keeps the cursor of its preferences, beside those of its lists.
pub(crate) const PREFERENCES: &str = "preferences";

/// The cursors in the response to `sync` or in a push, by their key in the next request.
pub(crate) fn cursors(json: &[u8]) -> Result<Vec<(String, String)>> {
    #[derive(Deserialize)]
    struct Synced {
        ok: Option<Box<Synced>>,
        #[serde(default)]
        lists: Vec<List>,
        preferences: Option<List>,
    }
    #[derive(Deserialize)]
    struct List {
        community: Option<String>,
        cursor: String,
    }
    let mut synced: Synced = serde_json::from_slice(json)?;
    let Synced { lists, preferences, .. } = synced.ok.take().map_or(synced, |answer| *answer);
    let conversations = || hubbub_protocol::sync::CONVERSATIONS.to_owned();
    let lists = lists.into_iter().map(|list| (list.community.unwrap_or_else(conversations), list.cursor));
    Ok(lists.chain(preferences.map(|of| (PREFERENCES.to_owned(), of.cursor))).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hubbub_and_socketio_frames_parse_alike() {
        let json = br#"{"ev":"room","room":"A","seq":7,"data":{"text":"bench-3 hi"}}"#;
        let event = Incoming::Event { room: b"A", seq: 7, number: Some(3), json };
        assert_eq!(hear(json), event);
        assert_eq!(hear(&[br#"42["push","#, &json[..], b"]"].concat()), event);
        assert_eq!(hear(br#"4312[{"ok":{}}]"#), Incoming::Reply { id: 12, json: br#"{"ok":{}}"# });
        assert!(is_refusal(br#"{"re":4294967295,"error":{}}"#) && !is_refusal(br#"{"re":1,"ok":{}}"#));
    }

    #[test]
    fn sync_push_yields_cursors_and_badges() {
        let push =
            br#"{"ev":"sync","lists":[{"community":null,"cursor":"c"}],"badges":{"A":[12,9,1],"B":[3,3,0]}}"#;
        assert!(has_lists(push));
        assert_eq!(cursors(push).expect("JSON"), [("conversations".to_owned(), "c".to_owned())]);
        assert_eq!(badges(push).collect::<Vec<_>>(), [(&b"A"[..], [12, 9, 1]), (&b"B"[..], [3, 3, 0])]);
        assert_eq!(badges(br#"{"ev":"sync","left":["A"]}"#).count(), 0);
    }
}

//! The answer to `identify`.
//!
//! It lists every room the user can see, possibly hundreds, for each client that connects. The rooms are therefore
//! written directly as text: building a value for each and serialising it field by field took a tenth of the cost
//! of connecting.

use std::sync::Arc;

use hubbub_protocol::{frame::Frame, ids::Seq, permissions::Permissions, push::RoomState, rest::User};
use hubbub_storage::metadata::{Community, Room};
use serde::Serialize;

use crate::briefs::community_brief;

/// Size in bytes of a room with a name of typical length.
const ROOM_BYTES: usize = 192;
/// Size in bytes of everything else, assuming one or two communities.
const REST_BYTES: usize = 1_024;

/// The contents of the answer.
#[derive(Debug)]
pub(super) struct Identified {
    /// The session's token.
    pub(super) session: String,
    pub(super) user: User,
    /// The user's communities, with the user's permissions in each.
    pub(super) communities: Vec<(Arc<Community>, Permissions)>,
    /// The rooms the user sees, and their newest seq.
    pub(super) rooms: Vec<(Arc<Room>, Seq)>,
    /// How far the user has read each of them, and how many mentions are unread.
    pub(super) markers: Vec<(Seq, u64)>,
    /// Threads with unread mentions.
    pub(super) threads: Vec<RoomState>,
}

/// A buffer for the JSON being written.
struct Text(Vec<u8>);

impl Text {
    fn put(&mut self, json: &str) -> &mut Self {
        self.0.extend_from_slice(json.as_bytes());
        self
    }

    fn value(&mut self, value: &impl Serialize) -> &mut Self {
        serde_json::to_writer(&mut self.0, value).expect("wire types always serialise to JSON");
        self
    }

    fn list<T>(&mut self, items: impl IntoIterator<Item = T>, mut each: impl FnMut(&mut Self, T)) -> &mut Self {
        self.put("[");
        for (at, item) in items.into_iter().enumerate() {
            if at > 0 {
                self.put(",");
            }
            each(self, item);
        }
        self.put("]")
    }

    /// Writes a room in the format of [`RoomState`].
    fn room(&mut self, room: &Room, head: Seq, (read, mentions): (Seq, u64)) {
        self.put(r#"{"room":"#).value(&room.id);
        if let Some(community) = &room.community {
            self.put(r#","community":"#).value(community);
        }
        self.put(r#","kind":""#).put(room.kind.as_str()).put(r#"","name":"#).value(&room.name);
        self.put(r#","head":"#).value(&head).put(r#","read":"#).value(&read);
        self.put(r#","mentions":"#).value(&mentions).put(r#","mode":"unread"}"#);
    }
}

impl Identified {
    /// The answer to request `re`.
    pub(super) fn answer(&self, re: u32) -> Frame {
        let mut text = Text(Vec::with_capacity(REST_BYTES + ROOM_BYTES * self.rooms.len()));
        text.put(r#"{"re":"#).value(&re);
        text.put(r#","ok":{"session":"#).value(&self.session).put(r#","user":"#).value(&self.user);
        text.put(r#","communities":"#).list(&self.communities, |text, (community, permissions)| {
            text.value(&community_brief(community, *permissions));
        });
        let rooms = self.rooms.iter().zip(&self.markers);
        text.put(r#","rooms":"#).list(rooms, |text, ((room, head), marker)| text.room(room, *head, *marker));
        text.put(r#","threads":"#).value(&self.threads).put("}}");
        Frame::ok_written(re, &text.0)
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{
        ids::{CommunityId, RoomId, UserId},
        room::RoomKind,
        time::Timestamp,
    };
    use hubbub_storage::metadata;
    use serde_json::{Value, json};

    use super::*;
    use crate::briefs::user_brief;

    fn room(raw: u64, community: Option<CommunityId>, kind: RoomKind, name: &str) -> Arc<Room> {
        Arc::new(Room::new(RoomId::from_raw(raw), community, kind, name, Timestamp(0)))
    }

    fn answer(rooms: Vec<(Arc<Room>, Seq)>, markers: Vec<(Seq, u64)>) -> Value {
        let community = Community {
            public: true,
            member_permissions: Permissions::NONE,
            ..Community::new(CommunityId::from_raw(7), "\"Ünder\\ground\"", UserId::from_raw(1), Timestamp(0))
        };
        let user = user_brief(&metadata::User::new(UserId::from_raw(1), "ada", Timestamp(0)));
        let communities = vec![(Arc::new(community), Permissions::SEND)];
        let identified =
            Identified { session: "token".to_owned(), user, communities, rooms, markers, threads: Vec::new() };
        serde_json::from_slice(identified.answer(42).payload()).expect("JSON")
    }

    #[test]
    fn room_json_matches_client_format() {
        let community = Some(CommunityId::from_raw(7));
        let names = ["general", "", "\"quoted\" \\ \n\u{1} 😀 </script>"];
        let mut rooms = vec![(room(9, None, RoomKind::Dm, ""), Seq(3))];
        for (kind, at) in RoomKind::ALL.into_iter().zip(10..) {
            rooms.push((room(at, community, kind, names[kind as usize % names.len()]), Seq(u64::MAX >> 1)));
        }
        let markers: Vec<_> = (0..rooms.len() as u64).map(|at| (Seq(at), at * 2)).collect();
        let expected: Vec<RoomState> = rooms
            .iter()
            .zip(&markers)
            .map(|((room, head), (read, mentions))| RoomState {
                room: room.id,
                community: room.community,
                kind: room.kind,
                name: room.name.clone(),
                head: *head,
                read: *read,
                mentions: *mentions,
                mode: "unread".to_owned(),
                parent: None,
            })
            .collect();
        let response = answer(rooms, markers);
        assert_eq!((&response["re"], &response["ok"]["session"]), (&json!(42), &json!("token")));
        assert_eq!(response["ok"]["rooms"], serde_json::to_value(&expected).expect("plain data"));
        assert_eq!(response["ok"]["communities"][0]["name"], "\"Ünder\\ground\"");
        assert_eq!(response["ok"]["communities"][0]["permissions"], "2");
        assert_eq!(answer(Vec::new(), Vec::new())["ok"]["rooms"], json!([]));
    }
}

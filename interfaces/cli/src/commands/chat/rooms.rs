//! Finds a room by `general`, `#general`, `Lab/general` where several communities have one, or its id.

use hubbub_base::failure::Failure;
use hubbub_client::rest::Rest;
use hubbub_protocol::{ids::RoomId, rest, room::Room};
use serde::de::DeserializeOwned;

use super::failures::failed;

/// Maximum number of rooms listed for an ambiguous name.
const CHOICES_MAX: usize = 10;

/// A room, and the name of its community.
pub(super) type KnownRoom = (String, Room);

/// All items of a paged list.
async fn all<T: DeserializeOwned>(rest: &Rest, path: &str) -> Result<Vec<T>, Failure> {
    let (mut items, mut next) = (Vec::new(), format!("{path}?limit=100"));
    loop {
        let page: rest::Page<T> = rest.get(&next).await.map_err(|error| failed(&error))?;
        items.extend(page.items);
        match page.next {
            Some(cursor) => next = format!("{path}?limit=100&cursor={cursor}"),
            None => return Ok(items),
        }
    }
}

/// The rooms in the user's communities.
pub(super) async fn all_rooms(rest: &Rest) -> Result<Vec<KnownRoom>, Failure> {
    let mut rooms = Vec::new();
    for community in all::<rest::Community>(rest, "/v1/communities").await? {
        let of_it: Vec<Room> = all(rest, &format!("/v1/communities/{}/rooms", community.id)).await?;
        rooms.extend(of_it.into_iter().map(|room| (community.name.clone(), room)));
    }
    Ok(rooms)
}

/// The room that `text` refers to.
pub(super) async fn find(rest: &Rest, text: &str) -> Result<RoomId, Failure> {
    match text.parse() {
        Ok(id) => Ok(id),
        Err(_) => choose(&all_rooms(rest).await?, text),
    }
}

/// The room with that name. An exact match wins over a case-insensitive one.
fn choose(rooms: &[KnownRoom], text: &str) -> Result<RoomId, Failure> {
    let named = |is: &dyn Fn(&str) -> bool| -> Vec<&KnownRoom> {
        let full = |(community, room): &&KnownRoom| {
            let name = &room.name;
            let written =
                [name.clone(), format!("#{name}"), format!("{community}/{name}"), format!("{community}/#{name}")];
            written.iter().any(|written| is(written)) || is(&format!("#{community}/{name}"))
        };
        rooms.iter().filter(full).collect()
    };
    let lower = text.to_lowercase();
    let mut meant = named(&|name| name == text);
    if meant.is_empty() {
        meant = named(&|name| name.to_lowercase() == lower);
    }
    match meant[..] {
        [(_, room)] => Ok(room.id),
        [] => Err(Failure::NotFound(format!("you have no room `{text}`: see `hubbub chat rooms`"))),
        _ => Err(Failure::Usage(format!("several rooms are called `{text}`: use {}", choices(&meant)))),
    }
}

/// Unambiguous names of these rooms, else their ids.
fn choices(rooms: &[&KnownRoom]) -> String {
    let full = |(community, room): &&KnownRoom| format!("{community}/{}", room.name);
    let names: Vec<String> = rooms.iter().map(full).collect();
    let choice = |(at, room): (usize, &&KnownRoom)| {
        let is_one = names.iter().filter(|name| **name == names[at]).count() == 1;
        if is_one { format!("`{}`", names[at]) } else { format!("`{}` ({})", room.1.id, names[at]) }
    };
    let mut lines: Vec<String> = rooms.iter().enumerate().take(CHOICES_MAX).map(choice).collect();
    if rooms.len() > CHOICES_MAX {
        lines.push("one of the others that `hubbub chat rooms` lists".to_owned());
    }
    lines.join(" or ")
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{ids::Seq, room::RoomKind, time::Timestamp};

    use super::*;

    fn room(id: u64, community: &str, name: &str) -> KnownRoom {
        let room = Room {
            id: RoomId::from_raw(id),
            community: None,
            kind: RoomKind::Text,
            name: name.to_owned(),
            topic: String::new(),
            private: false,
            parent: None,
            category: None,
            position: 0,
            slow_mode_s: 0,
            archived: false,
            published: false,
            head: Seq(0),
            permissions: None,
            created_at: Timestamp(0),
            tags: Vec::new(),
            require_tag: false,
            restricted: false,
            link_previews: false,
            locked: false,
            solved: false,
            answer: None,
            first_by: None,
            request: false,
            declined: false,
            auto_archive_s: None,
            retention_days: None,
        };
        (community.to_owned(), room)
    }

    #[test]
    fn room_is_found_by_any_name_form() {
        let rooms =
            [room(1, "Lab", "general"), room(2, "Lab", "Help"), room(3, "Sea", "general"), room(4, "Sea", "help")];
        for (text, id) in
            [("Help", 2), ("help", 4), ("#help", 4), ("Lab/general", 1), ("sea/General", 3), ("Sea/#help", 4)]
        {
            assert_eq!(choose(&rooms, text).map_err(|error| error.to_string()), Ok(RoomId::from_raw(id)), "{text}");
        }
        assert_eq!(choose(&rooms, "nowhere").expect_err("none").exit_code(), 5);
    }

    #[test]
    fn ambiguous_name_lists_choices() {
        let rooms = [room(1, "Lab", "general"), room(2, "Sea", "general"), room(3, "Sea", "general")];
        let refused = choose(&rooms, "#general").expect_err("three");
        assert_eq!(refused.exit_code(), 2);
        let expected = format!(
            "several rooms are called `#general`: use `Lab/general` or `{}` (Sea/general) or `{}` (Sea/general)",
            RoomId::from_raw(2),
            RoomId::from_raw(3)
        );
        assert_eq!(refused.to_string(), expected);
    }
}

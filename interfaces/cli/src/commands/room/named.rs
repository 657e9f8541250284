//! Finds a room by name or id.

use std::fmt;

use hubbub_api::admin::{NamedRoom, Place};
use hubbub_base::failure::Failure;
use hubbub_protocol::{ids::RoomId, names::folded, rest::Page};

use crate::admin_link::AdminLink;

/// The most rooms that an error lists.
const NAMED_MAX: usize = 20;

/// A room that a command has named.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Room {
    pub(super) id: RoomId,
    name: Option<String>,
}

impl fmt::Display for Room {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(f, "#{name} ({})", self.id),
            None => write!(f, "{}", self.id),
        }
    }
}

impl From<NamedRoom> for Room {
    fn from(found: NamedRoom) -> Self {
        Self { id: found.room, name: Some(found.name) }
    }
}

/// Finds a room by id if that id exists, or else by name, with or without `#`.
///
/// # Errors
/// As [`one_of`], plus any error from the link.
pub(super) async fn room(link: &AdminLink, text: &str, community: Option<&str>) -> Result<Room, Failure> {
    let id: Option<RoomId> = if text.starts_with('#') { None } else { text.parse().ok() };
    if let Some(id) = id {
        match link.get::<Place>(&format!("/v1/admin/rooms/{id}/where")).await {
            Ok(_) => return Ok(Room { id, name: None }),
            // A thirteen-letter name can look like an id.
            Err(Failure::NotFound(_)) => {}
            Err(failure) => return Err(failure),
        }
    }
    let name = text.strip_prefix('#').unwrap_or(text);
    let found = rooms(link, name).await?;
    if found.is_empty() && community.is_none() {
        // `Lab/general`, where either name may itself contain a slash.
        for (at, _) in name.match_indices('/') {
            let (community, name) = (&name[..at], name[at + 1..].trim_start_matches('#'));
            let mut found = rooms(link, name).await?;
            found.retain(|room| is_in(room, community));
            if !found.is_empty() {
                return one_of(name, found, Some(community));
            }
        }
    }
    one_of(name, found, community)
}

/// The rooms with that name, in any community.
async fn rooms(link: &AdminLink, name: &str) -> Result<Vec<NamedRoom>, Failure> {
    let query = serde_urlencoded::to_string([("name", name)]).unwrap_or_default();
    Ok(link.get::<Page<NamedRoom>>(&format!("/v1/admin/rooms?{query}")).await?.items)
}

/// Whether a room is in the community of that name or id.
fn is_in(room: &NamedRoom, community: &str) -> bool {
    folded(&room.community_name) == folded(community) || room.community.to_string().eq_ignore_ascii_case(community)
}

pub(super) fn one_of(name: &str, mut found: Vec<NamedRoom>, community: Option<&str>) -> Result<Room, Failure> {
    found.retain(|room| community.is_none_or(|community| is_in(room, community)));
    match found.len() {
        0 => {
            let place = community.map_or_else(String::new, |community| format!(" in `{community}`"));
            Err(Failure::NotFound(format!("there is no room #{name}{place}")))
        }
        1 => Ok(found.remove(0).into()),
        more => {
            let choices = found.iter().take(NAMED_MAX);
            let choices: Vec<String> =
                choices.map(|room| format!("{} in `{}`", room.room, room.community_name)).collect();
            Err(Failure::Usage(format!(
                "{more} rooms are called #{name}: specify one by its id, or its community with --community: {}",
                choices.join(", ")
            )))
        }
    }
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::CommunityId;

    use super::*;

    #[test]
    fn ambiguous_room_name_lists_all_matches() {
        let room = |id, community: &str| NamedRoom {
            room: RoomId::from_raw(id),
            name: "general".to_owned(),
            community: CommunityId::from_raw(id),
            community_name: community.to_owned(),
        };
        let (lab, club) = (room(1, "Lab"), room(2, "Club"));
        let both = vec![lab.clone(), club];
        let chosen = |found, community| {
            let chosen = one_of("general", found, community);
            chosen.map(|room| room.id.raw()).map_err(|failure| (failure.exit_code(), failure.to_string()))
        };
        assert_eq!(chosen(vec![lab], None), Ok(1));
        assert_eq!(chosen(both.clone(), Some("club")), Ok(2));
        let id = CommunityId::from_raw(1).to_string();
        assert_eq!(chosen(both.clone(), Some(&id)), Ok(1));
        let (exit, message) = chosen(both.clone(), None).expect_err("two");
        assert_eq!(exit, 2);
        assert!(
            message.contains("`Lab`") && message.contains("`Club`") && message.contains("--community"),
            "{message}"
        );
        assert_eq!(chosen(both, Some("Pub")), Err((5, "there is no room #general in `Pub`".to_owned())));
    }
}

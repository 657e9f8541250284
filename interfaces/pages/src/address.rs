//! Addresses of pages: `/c/COMMUNITY/ROOM` and below.
//!
//! Communities, rooms and threads are addressed by current name plus id: `general-0AXS751X00W7C`. After a rename, an
//! old link redirects to the new address.

use std::fmt::{Display, Write as _};

use hubbub_protocol::{
    ids::{CommunityId, ID_CHARS, RoomId, Seq},
    names,
};
use hubbub_storage::metadata::{Community, Room};

use super::day::Day;

pub(super) const ROBOTS: &str = "/robots.txt";
pub(super) const SITEMAP: &str = "/sitemap.xml";
/// At the root, since a sitemap may list only URLs below its own folder.
pub(super) const ROOMS_SITEMAP: &str = "/sitemap-rooms.xml";
/// Characters of a name in an address.
const NAME_CHARS_MAX: usize = 40;
/// Digits of a seq; an id has more.
const SEQ_DIGITS_MAX: usize = 12;

/// The requested page.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Page {
    /// `/c`: communities with published rooms.
    Communities,
    /// `/sitemap.xml`: the sitemap index.
    Sitemap,
    /// `/sitemap-rooms.xml`: the first pages of communities and rooms.
    RoomsSitemap,
    /// `/c/COMMUNITY`
    Community(CommunityId),
    /// `/c/COMMUNITY/ROOM` and below.
    Room(CommunityId, RoomId, Part),
}

/// Which part of a room.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Part {
    /// The latest messages.
    Newest,
    /// `…/feed.xml`
    Feed,
    /// `…/sitemap.xml`
    Sitemap,
    /// `…/2026-11-22`, starting after a seq.
    Day(Day, Seq),
    /// `…/THREAD`, likewise.
    Thread(RoomId, Seq),
    /// `…/1042` or `…/THREAD/12`: one message.
    Message(Option<RoomId>, Seq),
}

/// Whether a path belongs to the published pages.
pub(super) fn is_of_pages(path: &str) -> bool {
    [ROBOTS, SITEMAP, ROOMS_SITEMAP, "/c"].contains(&path) || path.starts_with("/c/")
}

impl Page {
    /// Parses an address.
    pub(super) fn at(path: &str, query: &str) -> Option<Self> {
        if path == SITEMAP {
            return Some(Self::Sitemap);
        }
        if path == ROOMS_SITEMAP {
            return Some(Self::RoomsSitemap);
        }
        let parts: Vec<&str> = path.strip_prefix("/c")?.split('/').filter(|part| !part.is_empty()).collect();
        let after = query.split('&').find_map(|pair| pair.strip_prefix("after=")).and_then(seq).unwrap_or_default();
        match parts[..] {
            [] => Some(Self::Communities),
            [community] => Some(Self::Community(CommunityId::from_raw(id(community)?))),
            [community, room, ref below @ ..] => {
                let part = Part::at(below, after)?;
                Some(Self::Room(CommunityId::from_raw(id(community)?), RoomId::from_raw(id(room)?), part))
            }
        }
    }
}

impl Part {
    fn at(below: &[&str], after: Seq) -> Option<Self> {
        let thread = |part| id(part).map(RoomId::from_raw);
        match *below {
            [] => Some(Self::Newest),
            ["feed.xml"] => Some(Self::Feed),
            ["sitemap.xml"] => Some(Self::Sitemap),
            [one] => seq(one)
                .map(|seq| Self::Message(None, seq))
                .or_else(|| Day::parse(one).map(|day| Self::Day(day, after)))
                .or_else(|| Some(Self::Thread(thread(one)?, after))),
            [one, reply] => Some(Self::Message(Some(thread(one)?), seq(reply)?)),
            _ => None,
        }
    }
}

fn seq(text: &str) -> Option<Seq> {
    let is_number = text.len() <= SEQ_DIGITS_MAX && text.bytes().all(|byte| byte.is_ascii_digit());
    text.parse().ok().filter(|_| is_number).map(Seq)
}

/// The raw id at the end of a part of the path.
fn id(part: &str) -> Option<u64> {
    let begin = part.len().checked_sub(ID_CHARS)?;
    let (name, id) = (part.get(..begin)?, part.get(begin..)?);
    let id: RoomId = id.parse().ok().filter(|_| name.is_empty() || name.ends_with('-'))?;
    Some(id.raw())
}

/// The path of a community's page.
pub(super) fn of_community(community: &Community) -> String {
    format!("/c/{}", named(&community.name, community.id))
}

/// The path of a room's page.
pub(super) fn of_room(community: &Community, room: &Room) -> String {
    format!("{}/{}", of_community(community), named(&room.name, room.id))
}

/// The path of a thread's page, below that of its room.
pub(super) fn of_thread(room: &str, title: &str, thread: RoomId) -> String {
    format!("{room}/{}", named(title, thread))
}

/// A slug: the lower-case name in any script, with dashes for non-alphanumeric characters, followed by the id.
fn named(name: &str, id: impl Display) -> String {
    let folded: String = names::folded(name).chars().take(NAME_CHARS_MAX).collect();
    let is_kept = |char: char| char.is_ascii_alphanumeric() || !(char.is_ascii() || char.is_whitespace());
    let words = folded.split(|char| !is_kept(char)).filter(|word| !word.is_empty());
    let mut path = String::new();
    for word in words {
        for byte in word.bytes() {
            if byte.is_ascii() {
                path.push(char::from(byte));
            } else {
                let _ = write!(path, "%{byte:02X}");
            }
        }
        path.push('-');
    }
    let _ = write!(path, "{id}");
    path
}

#[cfg(test)]
mod tests {
    use super::*;

    const SEA: CommunityId = CommunityId::from_raw(7);
    const GENERAL: RoomId = RoomId::from_raw(8);

    #[test]
    fn slug_is_url_safe_in_any_script() {
        for (name, path) in [
            ("General chat", "general-chat-0000000000008"),
            ("  a/b?c#d  <e>", "a-b-c-d-e-0000000000008"),
            ("日本", "%E6%97%A5%E6%9C%AC-0000000000008"),
            ("ÖL", "%C3%B6l-0000000000008"),
            ("???", "0000000000008"),
        ] {
            assert_eq!(named(name, GENERAL), path);
            assert_eq!(id(path), Some(8), "{path}");
        }
    }

    #[test]
    fn paths_parse_unambiguously() {
        let of = |part| Some(Page::Room(SEA, GENERAL, part));
        let (sea, room) = ("/c/sea-0000000000007", "/c/x-0000000000007/0000000000008");
        let thread = RoomId::from_raw(9);
        let day = Day::parse("2026-11-22").expect("a day");
        for (path, query, page) in [
            ("/c".to_owned(), "", Some(Page::Communities)),
            ("/c/".to_owned(), "", Some(Page::Communities)),
            ("/sitemap.xml".to_owned(), "", Some(Page::Sitemap)),
            (sea.to_owned(), "", Some(Page::Community(SEA))),
            (room.to_owned(), "", of(Part::Newest)),
            (format!("{room}/"), "utm=1", of(Part::Newest)),
            (format!("{room}/feed.xml"), "", of(Part::Feed)),
            (format!("{room}/12"), "", of(Part::Message(None, Seq(12)))),
            (format!("{room}/2026-11-22"), "after=30", of(Part::Day(day, Seq(30)))),
            (format!("{room}/why-0000000000009"), "", of(Part::Thread(thread, Seq(0)))),
            (format!("{room}/why-0000000000009/3"), "", of(Part::Message(Some(thread), Seq(3)))),
            (format!("{room}/2026-11-32"), "", None),
            (format!("{room}/12/13"), "", None),
            (format!("{room}/a/b/c"), "", None),
            ("/c/sea0000000000007".to_owned(), "", None),
            ("/c/日本日本日".to_owned(), "", None),
            ("/c/sea".to_owned(), "", None),
        ] {
            assert_eq!(Page::at(&path, query), page, "{path}");
        }
    }
}

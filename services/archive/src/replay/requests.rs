//! Converts an archive line to what a client may send. Pure.

use hubbub_communities::message_key;
use hubbub_protocol::{
    emoji::Emoji,
    ids::{CommunityId, MessageKey},
};

/// The key of part `number` of the line `id`. The first has the key that a direct import gives the line.
#[must_use]
pub fn key(community: CommunityId, id: &str, number: usize) -> MessageKey {
    match number {
        0 => message_key::derive(community, id),
        // No id contains a NUL, so this cannot collide with one.
        _ => message_key::derive(community, &format!("{id}\0{number}")),
    }
}

/// The emoji of a reaction, if a client may react with it.
#[must_use]
pub fn emoji(archived: &str) -> Option<Emoji> {
    Emoji::parse(Emoji::from_archive(archived).as_str()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_have_distinct_keys() {
        let community = CommunityId::from_raw(1);
        assert_eq!(key(community, "a:1", 0), message_key::derive(community, "a:1"));
        assert_ne!(key(community, "a:1", 1), key(community, "a:1", 2));
    }

    #[test]
    fn invalid_reaction_emoji_is_dropped() {
        assert_eq!(emoji("tada").expect("a name").as_str(), "🎉");
        assert_eq!(emoji("blobcat").expect("a name of one's own").as_str(), ":blobcat:");
        assert!(emoji("a b").is_none());
    }
}

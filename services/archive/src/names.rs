//! Generates names for accounts and untitled threads.

use hubbub_protocol::{ids::UserId, thread_title};

/// Maximum length of the readable part of an account name. With `-` and the 13-character id, that makes 32.
const SLUG_CHARS_MAX: usize = 18;

/// The account name for an imported author: the readable part of the original name, plus the account id for
/// uniqueness.
#[must_use]
pub fn account_name(name: &str, id: UserId) -> String {
    let mut slug = String::with_capacity(SLUG_CHARS_MAX);
    for char in name.chars().flat_map(char::to_lowercase) {
        match char {
            'a'..='z' | '0'..='9' | '.' | '_' => slug.push(char),
            _ if slug.is_empty() || slug.ends_with('-') => {}
            _ => slug.push('-'),
        }
        if slug.len() == SLUG_CHARS_MAX {
            break;
        }
    }
    let slug = slug.trim_end_matches('-');
    let slug = if slug.is_empty() { "user" } else { slug };
    format!("{slug}-{}", id.to_string().to_ascii_lowercase())
}

/// The title for an untitled thread: the start of its first message.
#[must_use]
pub fn title_of(text: &str) -> String {
    thread_title::title_of(text, |_| None)
}

/// The external id of a thread: threads are named per room.
#[must_use]
pub fn thread_name(room: impl std::fmt::Display, thread: &str) -> String {
    format!("{room}\n{thread}")
}

/// The external id of a room: that of a thread with an empty name, which no real thread has.
#[must_use]
pub fn room_name(room: &str) -> String {
    thread_name(room, "")
}

/// A hash as it is written in archives and import records.
#[must_use]
pub fn hex(hash: &[u8]) -> String {
    hash.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn any_author_name_yields_valid_account_name() {
        let id = UserId::from_raw(u64::MAX);
        for (name, expected) in [
            ("Ada Lovelace", "ada-lovelace-7zzzzzzzzzzzz"),
            ("[bot] ~~x~~", "bot-x-7zzzzzzzzzzzz"),
            ("日本", "user-7zzzzzzzzzzzz"),
            ("", "user-7zzzzzzzzzzzz"),
            ("a very long name that goes on", "a-very-long-name-t-7zzzzzzzzzzzz"),
        ] {
            let made = account_name(name, id);
            assert_eq!(made, expected);
            assert!((3..=32).contains(&made.len()), "{made}");
        }
    }
}

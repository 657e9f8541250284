//! Emoji that archives write by name: Slack, Mattermost and GitHub write `+1` for 👍. Pure.

use hubbub_protocol::emoji::{Emoji, by_name};

/// Resolves a reaction's emoji from Unicode or a name. Anything else is treated as a custom community emoji.
#[must_use]
pub fn resolve(text: &str) -> Emoji {
    let name = text.trim_matches(':');
    Emoji::from_archive(by_name(name).unwrap_or(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_the_emoji_it_stands_for() {
        for (name, emoji) in [
            ("+1", "👍"),
            (":+1:", "👍"),
            ("👍", "👍"),
            ("man-bowing::skin-tone-2", "🙇🏻\u{200d}♂\u{fe0f}"),
            ("iihanashi", ":iihanashi:"),
            (":iihanashi:", ":iihanashi:"),
            ("no such::skin-tone-9", ":no such::skin-tone-9:"),
        ] {
            assert_eq!(resolve(name).as_str(), emoji, "{name}");
        }
    }
}

//! Generates and checks the web client's emoji list, so that its names match the server's.

use std::{env, fs, path::Path};

use emojis::{Emoji, Group};

/// An emoji as the client reads it: `👋|waving hand|wave|0|tones`.
fn row(emoji: &Emoji) -> String {
    let mut names = emoji.shortcodes().collect::<Vec<_>>().join(" ");
    if names.is_empty() {
        let words = emoji.name().split(|char: char| !char.is_alphanumeric()).filter(|word| !word.is_empty());
        names = words.collect::<Vec<_>>().join("_").to_lowercase();
    }
    let since = emoji.emoji_version().major();
    // Emoji of two people have 25 tone combinations, too many to offer.
    let tones = if emoji.skin_tones().is_some_and(|tones| tones.count() == 6) { "|tones" } else { "" };
    format!("{}|{}|{names}|{since}{tones}", emoji.as_str(), emoji.name())
}

/// With `HUBBUB_WRITE=1` the list is written anew, after an update of `emojis`.
#[test]
fn web_client_emoji_match_server() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/src/parts/emoji/names.json");
    let groups = Group::iter().map(|group| {
        let rows = group.emojis().map(|emoji| format!("        {}", serde_json::json!(row(emoji))));
        format!("    [\n{}\n    ]", rows.collect::<Vec<_>>().join(",\n"))
    });
    let list = format!("[\n{}\n]\n", groups.collect::<Vec<_>>().join(",\n"));
    if env::var_os("HUBBUB_WRITE").is_some() {
        fs::write(&path, &list).expect("the list can be written");
    }
    let known = fs::read_to_string(&path).expect("the client has a list");
    assert!(known == list, "the client's list is another: run this test with HUBBUB_WRITE=1");
}

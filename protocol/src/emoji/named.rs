//! Emoji by name: chats write `+1` for 👍.
//!
//! Names are GitHub's, else Slack's and Mattermost's. Most of the latter are made of Unicode's names; `names.txt` has the
//! others, as the emoji-data project lists them.

use std::{collections::HashMap, sync::LazyLock};

use emojis::{Emoji, Group, SkinTone};

/// The separator between an emoji's name and its skin tone.
const TONE: &str = "::skin-tone-";
/// Slack's tones, from `skin-tone-2` on.
const TONES: [SkinTone; 5] =
    [SkinTone::Light, SkinTone::MediumLight, SkinTone::Medium, SkinTone::MediumDark, SkinTone::Dark];
/// Mattermost's tone suffixes. Longer ones come first, since they end in shorter ones.
const TONE_WORDS: [(&str, SkinTone); 5] = [
    ("_medium_light_skin_tone", SkinTone::MediumLight),
    ("_medium_dark_skin_tone", SkinTone::MediumDark),
    ("_light_skin_tone", SkinTone::Light),
    ("_medium_skin_tone", SkinTone::Medium),
    ("_dark_skin_tone", SkinTone::Dark),
];
const NAMES: &str = include_str!("names.txt");

/// Emoji by their names in Unicode, and those of `names.txt`.
static BY_NAME: LazyLock<HashMap<String, &'static Emoji>> = LazyLock::new(|| {
    let of_unicode = emojis::iter().map(|emoji| (in_one_word(emoji.name()), emoji));
    let others = NAMES.lines().filter_map(|line| line.split_once(' '));
    let others = others.filter_map(|(name, emoji)| Some((name.to_owned(), emojis::get(emoji)?)));
    of_unicode.chain(others).collect()
});

/// The emoji that a name without its colons stands for, in the tone behind it.
#[must_use]
pub fn by_name(name: &str) -> Option<&'static str> {
    let (name, tone) = split_tone(name);
    let emoji = of_github(name).or_else(|| of_slack(name))?;
    let toned = tone.and_then(|tone| emoji.with_skin_tone(tone));
    Some(toned.unwrap_or(emoji).as_str())
}

fn split_tone(name: &str) -> (&str, Option<SkinTone>) {
    if let Some((name, tone)) = name.split_once(TONE) {
        let place = tone.parse::<usize>().ok().and_then(|tone| tone.checked_sub(2));
        return (name, place.and_then(|place| TONES.get(place).copied()));
    }
    let in_words = TONE_WORDS.iter().find_map(|(words, tone)| Some((name.strip_suffix(words)?, Some(*tone))));
    in_words.unwrap_or((name, None))
}

fn of_github(name: &str) -> Option<&'static Emoji> {
    emojis::get_by_shortcode(name).or_else(|| emojis::get_by_shortcode(&name.replace('-', "_")))
}

fn of_slack(name: &str) -> Option<&'static Emoji> {
    if let Some(country) = name.strip_prefix("flag-") {
        let letter = |char: char| char::from_u32(u32::from(char.to_ascii_uppercase()) + 0x1F1E6 - u32::from('A'));
        let letters: String = country.chars().filter(char::is_ascii_alphabetic).filter_map(letter).collect();
        // England, Scotland and Wales have no two-letter codes.
        let by_word = || emojis::get_by_shortcode(country).filter(|emoji| emoji.group() == Group::Flags);
        return emojis::get(&letters).or_else(by_word);
    }
    let name = in_one_word(name);
    let person = [("male", "man"), ("female", "woman")].into_iter();
    let mut person = person.filter_map(|(slack, unicode)| Some(format!("{unicode}{}", name.strip_prefix(slack)?)));
    let spellings = [
        Some(name.clone()),
        person.next(),
        name.strip_prefix("large_").map(str::to_owned),
        name.strip_suffix("_face").map(str::to_owned),
        Some(format!("family_{name}")),
    ];
    spellings.into_iter().flatten().find_map(|name| BY_NAME.get(&name).copied())
}

/// Letters and digits in lower case, with `_` between the words.
fn in_one_word(name: &str) -> String {
    let name = name.to_lowercase();
    let words = name.split(|char: char| !char.is_alphanumeric()).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("_")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_resolves_to_emoji() {
        for (name, emoji) in [
            ("+1", "👍"),
            ("thumbsup", "👍"),
            ("tada", "🎉"),
            ("wave::skin-tone-3", "👋🏼"),
            ("tada::skin-tone-3", "🎉"),
            ("rolling_on_the_floor_laughing", "🤣"),
            ("smiling_face_with_3_hearts", "🥰"),
            ("face_with_rolling_eyes", "🙄"),
            ("flag-mx", "🇲🇽"),
            ("flag-scotland", "🏴\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}"),
            ("+1_medium_light_skin_tone", "👍🏼"),
            ("man_shrugging_dark_skin_tone", "🤷🏿\u{200d}♂\u{fe0f}"),
            ("man-bowing::skin-tone-2", "🙇🏻\u{200d}♂\u{fe0f}"),
            ("male-technologist", "👨\u{200d}💻"),
            ("female-doctor", "👩\u{200d}⚕\u{fe0f}"),
            ("man-woman-girl", "👨\u{200d}👩\u{200d}👧"),
            ("large_orange_circle", "🟠"),
            ("robot_face", "🤖"),
            ("simple_smile", "🙂"),
        ] {
            assert_eq!(by_name(name), Some(emoji), "{name}");
        }
        for name in [
            "",
            "iihanashi",
            "party",
            "no such::skin-tone-9",
            "flag-",
            "flag-zz",
            "flag-heart",
            "iihanashi_dark_skin_tone",
            "_",
        ] {
            assert_eq!(by_name(name), None, "{name}");
        }
    }

    #[test]
    fn listed_names_are_needed_and_resolve() {
        for (name, emoji) in NAMES.lines().filter_map(|line| line.split_once(' ')) {
            assert_eq!((by_name(name), in_one_word(name).as_str()), (Some(emoji), name));
            assert_eq!(of_github(name), None, "{name}");
        }
    }
}

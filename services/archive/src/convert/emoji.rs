//! Emoji that archives write by name: Slack, Mattermost and GitHub write `+1` for 👍. Pure.

use hubbub_protocol::emoji::{Emoji, by_name};

/// Resolves a reaction's emoji from Unicode or a name. Anything else is treated as a custom community emoji.
#[must_use]
pub fn resolve(text: &str) -> Emoji {
    let name = text.trim_matches(':');
    // Discord takes the letters of flags as reactions, which Unicode does not list as emoji.
    if !name.is_empty() && name.chars().all(|char| ('🇦'..='🇿').contains(&char)) {
        return Emoji::from(name.to_owned());
    }
    Emoji::from_archive(by_name(name).unwrap_or(name))
}

/// The emoji for a name as Rocket.Chat writes it: `slight_smile`, `flag_de`, `clap_tone2`.
pub(super) fn by_other_name(name: &str) -> Option<&'static str> {
    const OTHERS: [(&str, &str); 16] = [
        ("slight_smile", "slightly_smiling_face"),
        ("slight_frown", "slightly_frowning_face"),
        ("upside_down", "upside_down_face"),
        ("rolling_eyes", "roll_eyes"),
        ("hugging", "hugs"),
        ("head_bandage", "face_with_head_bandage"),
        ("thermometer_face", "face_with_thermometer"),
        ("cowboy", "cowboy_hat_face"),
        ("frowning2", "frowning_face"),
        ("skull_crossbones", "skull_and_crossbones"),
        ("fingers_crossed", "crossed_fingers"),
        ("call_me", "call_me_hand"),
        ("vulcan", "vulcan_salute"),
        ("hand_splayed", "raised_hand_with_fingers_splayed"),
        ("face_palm", "facepalm"),
        ("champagne_glass", "clinking_glasses"),
    ];
    let toned = name.rsplit_once("_tone").and_then(|(name, tone)| Some((name, tone.parse::<u8>().ok()?)));
    // Slack counts its tones from 2.
    let (name, tone) =
        toned.map_or((name, String::new()), |(name, tone)| (name, format!("::skin-tone-{}", u16::from(tone) + 1)));
    let other = OTHERS.iter().find(|(other, _)| *other == name).map_or(name, |(_, known)| *known);
    [other.to_owned(), format!("{name}_face"), name.replacen("flag_", "flag-", 1)]
        .iter()
        .find_map(|name| by_name(&format!("{name}{tone}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn emoji_names_resolve_to_emoji() {
        for (name, emoji) in [
            ("+1", "👍"),
            (":+1:", "👍"),
            ("👍", "👍"),
            ("🇫", "🇫"),
            ("man-bowing::skin-tone-2", "🙇🏻\u{200d}♂\u{fe0f}"),
            ("iihanashi", ":iihanashi:"),
            (":iihanashi:", ":iihanashi:"),
            ("no such::skin-tone-9", ":no such::skin-tone-9:"),
        ] {
            assert_eq!(resolve(name).as_str(), emoji, "{name}");
        }
    }
}

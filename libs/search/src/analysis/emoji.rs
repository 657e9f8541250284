//! Emoji boundaries and names.

use super::{Language, fold, is_function_word};

/// Variation selectors for emoji and text presentation.
const SELECTORS: [char; 2] = ['\u{fe0f}', '\u{fe0e}'];
/// The zero-width joiner.
const JOINER: char = '\u{200d}';

/// The length of the emoji that `text` begins with, in bytes.
pub(super) fn length(text: &str) -> Option<usize> {
    let mut chars = text.char_indices().peekable();
    let (_, first) = chars.next()?;
    if !may_begin(first) {
        return None;
    }
    let (mut end, mut joined) = (first.len_utf8(), false);
    let mut is_half_flag = is_flag_letter(first);
    while let Some(&(at, c)) = chars.peek() {
        let belongs = joined && may_begin(c)
            || SELECTORS.contains(&c)
            || c == JOINER
            || matches!(c, '\u{1f3fb}'..='\u{1f3ff}' | '\u{e0020}'..='\u{e007f}')
            || is_half_flag && is_flag_letter(c);
        if !belongs {
            break;
        }
        is_half_flag = false;
        joined = c == JOINER;
        end = at + c.len_utf8();
        chars.next();
    }
    emojis::get(plain(&text[..end]).as_str()).or_else(|| emojis::get(&text[..first.len_utf8()])).map(|_| end)
}

/// Whether an emoji may begin with `c`. Saves a table lookup for other characters.
const fn may_begin(c: char) -> bool {
    matches!(c, '\u{a9}' | '\u{ae}' | '\u{203c}'..='\u{3299}' | '\u{1f000}'..='\u{1faff}')
}

const fn is_flag_letter(c: char) -> bool {
    matches!(c, '\u{1f1e6}'..='\u{1f1ff}')
}

/// `emoji` without variation selectors and skin tones.
pub(super) fn plain(emoji: &str) -> String {
    let kept = |c: &char| !SELECTORS.contains(c) && !matches!(c, '\u{1f3fb}'..='\u{1f3ff}');
    emoji.chars().filter(kept).collect()
}

/// The words of the names of a `plain` emoji, each once.
pub(super) fn names(plain: &str) -> Vec<String> {
    let first = plain.chars().next().map(String::from).unwrap_or_default();
    let found = emojis::get(plain).or_else(|| emojis::get(&first));
    let Some(emoji) = found else { return Vec::new() };
    let mut words: Vec<String> = Vec::new();
    for name in std::iter::once(emoji.name()).chain(emoji.shortcodes()) {
        for word in name.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()) {
            let word = fold::folded(word);
            if !words.contains(&word) && !is_function_word(&word, Language::English) {
                words.push(word);
            }
        }
    }
    words
}

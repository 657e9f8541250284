//! Folds case, accents, widths and ligatures, so that equivalent spellings compare equal.

use std::borrow::Cow;

use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};

const COMPOSE: ComposingNormalizerBorrowed<'static> = ComposingNormalizerBorrowed::new_nfkc();
const DECOMPOSE: DecomposingNormalizerBorrowed<'static> = DecomposingNormalizerBorrowed::new_nfkd();

/// Maximum word length in characters. Longer words, mostly encoded data, are truncated.
const WORD_CHARS_MAX: usize = 64;

/// `word` without case and accents.
pub(super) fn folded(word: &str) -> String {
    if word.is_ascii() {
        return word[..word.len().min(WORD_CHARS_MAX)].to_ascii_lowercase();
    }
    let mut folded = String::with_capacity(word.len());
    for c in DECOMPOSE.normalize(word).chars().flat_map(char::to_lowercase).filter(|c| !is_dropped(*c)) {
        match letters_for(c) {
            Some(letters) => folded.push_str(letters),
            None => folded.push(c),
        }
    }
    match folded.char_indices().nth(WORD_CHARS_MAX) {
        Some((end, _)) => folded[..end].to_owned(),
        None => folded,
    }
}

/// `word` in lower case with its accents, as stemmers expect it.
pub(super) fn lower(word: &str) -> String {
    if word.is_ascii() { word.to_ascii_lowercase() } else { composed(&word.to_lowercase()).into_owned() }
}

/// `text` with each character in its usual width and form.
pub(super) fn composed(text: &str) -> Cow<'_, str> {
    COMPOSE.normalize(text)
}

/// Whether folding drops `c`: invisible characters, and marks in alphabets that are readable without them. In other
/// scripts, marks count as letters.
const fn is_dropped(c: char) -> bool {
    matches!(c,
        '\u{ad}' | '\u{300}'..='\u{36f}' | '\u{483}'..='\u{489}' | '\u{591}'..='\u{5c7}' | '\u{610}'..='\u{61a}'
        | '\u{640}' | '\u{64b}'..='\u{65f}' | '\u{670}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{20d0}'..='\u{20f0}'
        | '\u{fe00}'..='\u{fe0f}')
}

/// The usual transliteration of a letter that has no decomposition.
const fn letters_for(c: char) -> Option<&'static str> {
    Some(match c {
        'ß' => "ss",
        'æ' => "ae",
        'œ' => "oe",
        'ø' => "o",
        'đ' | 'ð' => "d",
        'þ' => "th",
        'ł' => "l",
        'ı' => "i",
        'ς' => "σ",
        'ى' => "ي",
        'ة' => "ه",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equivalent_spellings_fold_equally() {
        for (one, other) in [
            ("CAFÉ", "cafe"),
            ("cafe\u{301}", "café"),
            ("Straße", "STRASSE"),
            ("ΟΔΟΣ", "οδος"),
            ("ｆｕｌｌ", "full"),
            ("ﬁle", "file"),
            ("İstanbul", "istanbul"),
            ("Ёлка", "елка"),
            ("أحمد", "احمد"),
        ] {
            assert_eq!(folded(one), folded(other), "{one} {other}");
        }
        assert_ne!(folded("हिंदी"), folded("हद"), "vowel signs are letters");
        assert_eq!(folded(&"é".repeat(100)).len(), WORD_CHARS_MAX);
    }
}

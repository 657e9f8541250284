//! Turns a text into search tokens.
//!
//! | text | found by |
//! |---|---|
//! | words | their stem, in the text's language; as written, for phrase and prefix searches |
//! | `readFile`, `read_file` | the whole, `readfile`, and each part |
//! | `Wi-Fi` | each word, and `wifi` |
//! | Chinese, Japanese, Korean and other scripts without spaces | each pair of adjacent characters |
//! | 🎉 | itself and its names: `party`, `popper`, `tada` |
//! | `<@ID>`, `<#ID>` | itself; a search substitutes it for the name |
//!
//! Case, accents and variant forms of a letter are ignored. The same code analyses texts and queries, so it alone
//! determines what matches.
//!
//! # Invariants
//!
//! * Positions never decrease; a phrase is tokens at successive positions.
//! * Analysis takes linear time on any input.

mod emoji;
mod fold;
mod language;
mod pieces;
mod stems;
pub(crate) mod typed_word;
mod units;

use std::{ops::Range, sync::Arc};

use hubbub_protocol::ids::UserId;

use self::{
    stems::Stems,
    typed_word::Typed,
    units::{Source, Unit, units},
};

pub(crate) use self::language::{Language, is_function_word};

/// A searchable term of a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Token {
    /// The word as written, with case and accents folded. Empty for a derived token: an extra stem of the previous
    /// word, or two words joined.
    pub(crate) word: Box<str>,
    /// The stem shared by all forms of the word, prefixed with a letter for its language; empty if only phrase and
    /// prefix searches match the token.
    pub(crate) stem: Arc<str>,
    /// Its word position in the text.
    pub(crate) position: u32,
    /// The characters that it covers.
    pub(crate) at: Range<u32>,
}

/// The tokens of `text`.
pub(crate) fn tokens(text: &str) -> Vec<Token> {
    let units = units(text);
    let language = language_of(&units);
    let (mut shared, mut own) = (Stems::shared(), Stems::default());
    let stems = shared.as_deref_mut().unwrap_or(&mut own);
    let mut tokens = Vec::with_capacity(units.len());
    for unit in units {
        let stem = stems.of(&unit, language);
        // Many people write `resume` for `résumé`, and the two have different stems.
        let plain = unit.without_accents().map(|plain| stems.of(&plain, language)).filter(|plain| *plain != stem);
        let word = if unit.source == Source::Compound { Box::default() } else { unit.word.into() };
        let (position, at) = (unit.position, unit.at);
        tokens.push(Token { word, stem, position, at: at.clone() });
        tokens.extend(plain.map(|stem| Token { word: Box::default(), stem, position, at }));
    }
    tokens
}

/// The stem of a mention.
pub(crate) fn mention_stem(mention: &str) -> String {
    language::unstemmed(mention)
}

/// The user that an indexed word mentions, if it is a user mention.
pub(crate) fn person_of(word: &str) -> Option<UserId> {
    word.strip_prefix("<@")?.strip_suffix('>')?.parse().ok()
}

/// The people whom `text` mentions, in order.
pub fn people_in(text: &str) -> impl Iterator<Item = UserId> {
    text.split("<@").skip(1).filter_map(|rest| rest.split_once('>')?.0.parse().ok())
}

/// Query text, split into words.
#[derive(Debug, Clone, PartialEq, Default)]
pub(crate) struct TypedText {
    /// Words and pairs of characters.
    pub(crate) words: Vec<Typed>,
    /// A single character of a script without spaces, matched as a prefix of character pairs.
    pub(crate) character: Option<String>,
    /// The language it seems to be in.
    pub(crate) language: Language,
}

/// Analyses part of a query.
pub(crate) fn typed(text: &str) -> TypedText {
    let units = units(text);
    let language = language_of(&units);
    let (mut words, mut compound) = (Vec::<Typed>::new(), Vec::new());
    for unit in &units {
        match unit.source {
            Source::Word | Source::Pair | Source::Sign => {
                let mut word = unit.typed();
                word.stems.append(&mut compound);
                words.push(word);
            }
            // The joined form matches either of its words.
            Source::Compound => {
                compound = unit.typed().stems;
                words.last_mut().into_iter().for_each(|word| word.stems.extend(compound.iter().cloned()));
            }
            Source::Part | Source::Last => {}
        }
    }
    let character = match &units[..] {
        [Unit { source: Source::Last, word, .. }] => Some(word.clone()),
        _ => None,
    };
    TypedText { words, character, language }
}

fn language_of(units: &[Unit]) -> Language {
    Language::of(
        units.iter().filter(|unit| unit.source == Source::Word).map(|unit| (&*unit.word, unit.accented.as_deref())),
    )
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn words(text: &str) -> Vec<String> {
        tokens(text).into_iter().map(|token| token.word.into()).collect()
    }

    #[test]
    fn emoji_only_text_has_bounded_tokens() {
        let count = tokens(&"\u{1F600}".repeat(8_000)).len();
        assert!((100..1_000).contains(&count), "{count}");
    }

    fn finds(search: &str, text: &str) -> bool {
        let tokens = tokens(text);
        let stems = typed(search).words.into_iter().flat_map(|word| word.stems);
        stems.into_iter().any(|(stem, _)| tokens.iter().any(|token| *token.stem == stem))
    }

    #[test]
    fn words_match_their_inflections() {
        for (search, text) in [
            ("tide", "The tides are high"),
            ("running", "he runs the server"),
            ("Häuser", "Das Haus ist nicht das größte"),
            ("Anwendung", "die Anwendungen und ihre Fehler"),
            ("maisons", "la maison est dans le village"),
            ("canción", "las canciones que escucho"),
            ("сервер", "на серверах"),
            ("CREME", "la crème"),
            ("resume", "send me your résumé"),
            ("résumé", "resume the download"),
            ("energia", "La energía es para todos"),
            ("andre", "André wrote it"),
            ("ΣΠΙΤΙΑ", "Τα σπίτια είναι μεγάλα"),
            ("strasse", "Straße"),
            ("dont", "I don't know"),
            ("dog", "the dog's dinner"),
            ("ｆｕｌｌ", "a full one"),
            ("12.04", "since Ubuntu 12.04."),
            ("1.2.3", "v1.2.3 is out"),
            ("v1.2.3", "1.2.3 is out"),
            ("c++", "C++ and C#"),
            ("wifi", "the Wi-Fi is down"),
            ("wi-fi", "the wifi is down"),
            ("e-mail", "no emails today"),
            ("covid19", "COVID-19"),
        ] {
            assert!(finds(search, text), "{search} in {text}: {:?}", tokens(text));
        }
        for (search, text) in [
            ("number", "numb fingers"),
            ("notes", "do not"),
            ("12.04", "12 people"),
            ("c#", "C++"),
            ("1020", "10-20"),
        ] {
            assert!(!finds(search, text), "{search} in {text}: {:?}", tokens(text));
        }
    }

    #[test]
    fn identifiers_match_whole_and_by_part() {
        for text in ["call readFile()", "call read_file()", "call ReadFile()"] {
            for search in ["file", "files", "readfile", "readFile", "read_file"] {
                assert!(finds(search, text), "{search} in {text}: {:?}", tokens(text));
            }
        }
        assert_eq!(words("parseHTTPResponse"), ["parsehttpresponse", "parse", "http", "response"]);
        assert_eq!(words("base64Encode"), ["base64encode", "base64", "encode"]);
        assert_eq!(words("Vector3D"), ["vector3d"]);
        let places = |text| -> Vec<(String, u32)> {
            tokens(text).into_iter().map(|token| (token.word.into(), token.position)).collect()
        };
        let placed = |words: &[(&str, u32)]| -> Vec<(String, u32)> {
            words.iter().map(|(word, place)| ((*word).to_owned(), *place)).collect()
        };
        assert_eq!(places("macOS is"), placed(&[("macos", 0), ("mac", 0), ("os", 0), ("is", 1)]));
        assert_eq!(places("we've a_b"), placed(&[("we", 0), ("ve", 1), ("ab", 2), ("a", 2), ("b", 3)]));
    }

    #[test]
    fn unspaced_scripts_match_by_bigram() {
        assert_eq!(words("東京都"), ["東京", "京都", "都"]);
        assert_eq!(words("ｻｰﾊﾞ"), words("サーバ"));
        assert!(finds("定例", "開発週次定例のお知らせ") && finds("회의", "오늘회의가") && finds("ภาษา", "ภาษาไทย"));
        assert_eq!(typed("都").character.as_deref(), Some("都"));
        let at: Vec<_> = tokens("a 東京都").into_iter().map(|token| token.at).collect();
        assert_eq!(at, [0..1, 2..4, 3..5, 4..5]);
    }

    #[test]
    fn emoji_are_found_by_name() {
        for search in ["party", "tada", "🎉"] {
            assert!(finds(search, "done 🎉"), "{search}");
        }
        assert!(finds("👍", "👍🏽") && finds("rocket", "🚀🚀"));
        // A shortcode is indexed as a plain word, so "pencil" does not find `:pencil2:`.
        assert!(finds("tada", "done :tada:") && !finds("pencil", "done :pencil2:"));
        assert_eq!(words("std::hash::Hash"), ["std", "hash", "hash"]);
    }

    #[test]
    fn mention_is_one_token_that_words_do_not_match() {
        assert_eq!(words("<@0AXT000000001> hi <#0AXT000000001>"), ["<@0AXT000000001>", "hi", "<#0AXT000000001>"]);
        assert_eq!(words("<@0AXT> a<b"), ["0axt", "a", "b"]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(300) })]

        #[test]
        fn tokens_are_ordered_for_any_text(text in "\\PC{0,60}|[a-zA-Zäöüßéñçåαβσς_.'’<@&#>0-9 ]{0,40}|[가-힣ぁ-んァ-ン一-龠ｦ-ﾟก-ฮ\u{300}-\u{30f}a ]{0,30}") {
            let found = tokens(&text);
            let chars = u32::try_from(text.chars().count()).expect("short");
            prop_assert!(found.windows(2).all(|pair| pair[0].position <= pair[1].position));
            prop_assert!(found.iter().all(|token| token.at.start < token.at.end && token.at.end <= chars));
            let is_split = found.iter().any(|token| token.word.contains(['\t', '\n', '\u{b}']));
            prop_assert!(!is_split);
            prop_assert!(typed(&text).words.iter().all(|word| !word.stems.is_empty()));
        }
    }
}

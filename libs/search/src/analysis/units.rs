//! The units of a text: its words, the parts of identifiers, pairs of characters, emoji and their names.

use std::ops::Range;

use super::{
    Language, emoji, fold,
    language::{part, unstemmed},
    pieces::{Kind, Piece, canonical_mention, pieces},
    typed_word::{PART_WEIGHT, Typed},
};

/// Maximum emoji indexed per text. Each has several names, so an emoji-only text would otherwise take megabytes.
const EMOJI_MAX: u32 = 100;

/// Where a unit comes from, which decides how it is found.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Source {
    /// A word, or an identifier as a whole.
    Word,
    /// Two hyphenated words joined without the hyphen: `wifi`.
    Compound,
    /// A part of an identifier, or a word in the name of an emoji.
    Part,
    /// Two adjacent characters of a script without spaces.
    Pair,
    /// The last character of such a run, the only one that starts no pair; or a suffix such as `'s`.
    Last,
    /// An emoji itself, or a mention.
    Sign,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Unit {
    pub(super) source: Source,
    /// Without case and accents.
    pub(super) word: String,
    /// In lower case with accents, if that differs from `word`.
    pub(super) accented: Option<String>,
    /// Its word position.
    pub(super) position: u32,
    /// Its character range in the text.
    pub(super) at: Range<u32>,
}

impl Unit {
    /// In lower case with accents.
    pub(super) fn lower(&self) -> &str {
        self.accented.as_deref().unwrap_or(&self.word)
    }

    /// The unaccented spelling of an accented word.
    pub(super) fn without_accents(&self) -> Option<Self> {
        let has_accents = self.source == Source::Word && self.accented.is_some();
        has_accents.then(|| Self { accented: None, ..self.clone() })
    }

    /// Its stem in a text written in `language`.
    pub(super) fn stem(&self, language: Language) -> String {
        match self.source {
            Source::Word | Source::Compound => language.stem(&self.word, self.lower()),
            Source::Part => part(&self.word),
            Source::Pair | Source::Sign => unstemmed(&self.word),
            Source::Last => String::new(),
        }
    }

    /// The unit as a query word, which may be in any language.
    pub(super) fn typed(&self) -> Typed {
        let mut stems: Vec<(String, f32)> = Vec::new();
        if matches!(self.source, Source::Word | Source::Compound) {
            for lower in [self.lower(), &self.word] {
                for language in Language::ALL {
                    let stem = language.stem(&self.word, lower);
                    if !stems.iter().any(|(known, _)| *known == stem) {
                        stems.push((stem, 1.0));
                    }
                }
            }
            stems.push((part(&self.word), PART_WEIGHT));
        } else {
            stems.push((unstemmed(&self.word), 1.0));
        }
        Typed { word: self.word.clone(), stems, position: self.position, is_pair: self.source == Source::Pair }
    }
}

/// The units of `text`, in order of their positions.
pub(super) fn units(text: &str) -> Vec<Unit> {
    let (mut units, mut position, mut emoji) = (Vec::new(), 0, 0);
    let pieces = pieces(text);
    for (index, piece) in pieces.iter().enumerate() {
        if piece.is_hyphenated {
            units.extend(compound(&pieces[index - 1], piece, position));
        }
        position = match piece.kind {
            Kind::Word => add_word(&mut units, piece, position),
            Kind::Unspaced => add_pairs(&mut units, piece, position),
            Kind::Mention => {
                let at = piece.at.clone();
                let unit = |word| Unit { source: Source::Sign, accented: None, word, position, at };
                units.extend(canonical_mention(piece.text).map(unit));
                position + 1
            }
            Kind::Emoji if emoji == EMOJI_MAX => position + 1,
            Kind::Emoji => {
                emoji += 1;
                add_emoji(&mut units, piece, position)
            }
        };
    }
    units
}

/// Joins two hyphenated words, unless they form a number or contain separators of their own.
fn compound(first: &Piece<'_>, second: &Piece<'_>, position: u32) -> Option<Unit> {
    let text = format!("{}{}", first.text, second.text);
    let is_word = text.chars().all(char::is_alphanumeric) && text.contains(char::is_alphabetic);
    is_word.then(|| unit(Source::Compound, &text, position, first.at.start..second.at.end)).flatten()
}

/// Adds a word and any parts; returns the next position. Separated parts (`read_file`, `we've`) each get a
/// position; those of `macOS` share one, since it counts as one word in a phrase.
fn add_word(units: &mut Vec<Unit>, piece: &Piece<'_>, position: u32) -> u32 {
    if is_plain(piece.text) {
        units.extend(unit(Source::Word, piece.text, position, piece.at.clone()));
        return position + 1;
    }
    let whole = version(&without_ending(piece.text)).replace('_', "");
    let Some(whole) = unit(Source::Word, &whole, position, piece.at.clone()) else { return position };
    let parts = parts(piece.text);
    let (mut next, is_apart) = (position, piece.text.contains(['_', '.', '\'', '’']));
    let endings = piece.text.chars().position(|c| matches!(c, '\'' | '’')).map_or(u32::MAX, |at| at as u32);
    let mut found = Vec::new();
    for (chars, part) in parts.iter().filter(|_| parts.len() > 1) {
        // Suffixes are indexed only for phrase searches.
        let source = if chars.start > endings { Source::Last } else { Source::Part };
        let at = piece.at.start + chars.start..piece.at.start + chars.end;
        if let Some(part) = unit(source, part, next, at) {
            found.extend((part.word != whole.word).then_some(part));
            next += u32::from(is_apart);
        }
    }
    units.push(whole);
    units.extend(found);
    next.max(position + 1)
}

/// Whether `word` has no separators, inner capitals or accents, which is the common case.
fn is_plain(word: &str) -> bool {
    let (first, rest) = word.as_bytes().split_at(1);
    first[0].is_ascii_alphanumeric() && rest.iter().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit())
}

fn unit(source: Source, text: &str, position: u32, at: Range<u32>) -> Option<Unit> {
    let word = fold::folded(text);
    let accented = if text.is_ascii() { None } else { Some(fold::lower(text)).filter(|lower| *lower != word) };
    (!word.is_empty()).then_some(Unit { source, word, accented, position, at })
}

/// `word` without the `v` prefix of a version such as `v1.2.3`.
fn version(word: &str) -> &str {
    let is_version = |rest: &&str| rest.starts_with(|c: char| c.is_ascii_digit()) && rest.contains('.');
    word.strip_prefix(['v', 'V']).filter(is_version).unwrap_or(word)
}

/// `word` without a suffix such as `'s`; `don't` becomes `dont`, a common spelling.
fn without_ending(word: &str) -> String {
    match word.rsplit_once(['\'', '’']) {
        Some((before, "t" | "T")) => format!("{before}t"),
        Some((before, _)) => before.to_owned(),
        None => word.to_owned(),
    }
}

/// The parts of an identifier or a version, with their character ranges: `read_file`, `readFile`, `HTTPServer`,
/// `12.04`.
fn parts(word: &str) -> Vec<(Range<u32>, &str)> {
    // A trailing separator lets the last part end like all the others.
    let chars: Vec<(usize, char)> = word.char_indices().chain([(word.len(), '_')]).collect();
    let (mut parts, mut begin) = (Vec::new(), 0);
    for (index, &(end, c)) in chars.iter().enumerate() {
        let before = if index == 0 { ' ' } else { chars[index - 1].1 };
        let next = chars.get(index + 1).map_or(' ', |(_, next)| *next);
        let is_joint = matches!(c, '_' | '.' | '\'' | '’');
        // `URLs` is one part.
        let is_plural = next == 's' && index + 3 == chars.len();
        let ends_capitals = before.is_uppercase() && next.is_lowercase() && !is_plural;
        let follows_number = before.is_numeric() && next.is_lowercase() && !is_plural;
        let is_hump = c.is_uppercase() && (before.is_lowercase() || ends_capitals || follows_number);
        if is_joint || is_hump {
            if begin < index {
                parts.push((begin as u32..index as u32, &word[chars[begin].0..end]));
            }
            begin = index + usize::from(is_joint);
        }
    }
    parts
}

/// Adds each pair of neighbouring characters, and the last one; returns the next position.
fn add_pairs(units: &mut Vec<Unit>, piece: &Piece<'_>, position: u32) -> u32 {
    let text = fold::composed(piece.text);
    let chars: Vec<char> = text.chars().collect();
    // If normalisation merged characters, each unit covers the whole piece.
    let is_same_length = u32::try_from(chars.len()) == Ok(piece.at.end - piece.at.start);
    let mut next = position;
    for (index, c) in (0_u32..).zip(&chars) {
        let start = piece.at.start + index;
        let (source, word) = match chars.get(index as usize + 1) {
            Some(after) => (Source::Pair, String::from_iter([*c, *after])),
            None => (Source::Last, c.to_string()),
        };
        let width = if source == Source::Pair { 2 } else { 1 };
        let at = if is_same_length { start..start + width } else { piece.at.clone() };
        units.push(Unit { source, accented: None, word, position: next, at });
        next += 1;
    }
    next
}

/// Adds an emoji and its names, all at one position; returns the next one.
fn add_emoji(units: &mut Vec<Unit>, piece: &Piece<'_>, position: u32) -> u32 {
    let sign = emoji::plain(piece.text);
    for name in emoji::names(&sign) {
        units.push(Unit { source: Source::Part, accented: None, word: name, position, at: piece.at.clone() });
    }
    units.push(Unit { source: Source::Sign, accented: None, word: sign, position, at: piece.at.clone() });
    position + 1
}

//! Splits a text into words, runs of unspaced script, and emoji.

use std::ops::Range;

use hubbub_protocol::ids::{ID_CHARS, RoomId};
use icu_properties::{
    CodePointMapData,
    props::{GeneralCategory, GeneralCategoryGroup},
};

use super::emoji;

/// Suffixes that follow an apostrophe: `dog's`, `don't`, `we're`.
const ENDINGS: [&str; 7] = ["s", "t", "m", "re", "ve", "ll", "d"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// Letters and digits, including the separators within an identifier or a version.
    Word,
    /// Characters of a script without spaces between words.
    Unspaced,
    /// One emoji, however many characters it is made of.
    Emoji,
    /// A mention of a person or a room, by id.
    Mention,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Piece<'a> {
    pub(super) kind: Kind,
    /// As it is written.
    pub(super) text: &'a str,
    /// Its character range in the text.
    pub(super) at: Range<u32>,
    /// Whether only a hyphen separates it from the previous word: `Wi-Fi`.
    pub(super) is_hyphenated: bool,
}

/// The pieces of `text`, in order. The characters between them are not searchable.
pub(super) fn pieces(text: &str) -> Vec<Piece<'_>> {
    let (mut pieces, mut rest, mut at) = (Vec::<Piece<'_>>::new(), text, 0);
    let mut hyphen_at = None;
    while let Some(first) = rest.chars().next() {
        let (kind, length) = first_piece(rest, first);
        let (piece, after) = rest.split_at(length);
        let end = at + u32::try_from(piece.chars().count()).unwrap_or(u32::MAX);
        if let Some(kind) = kind {
            let before = pieces.last().filter(|before| kind == Kind::Word && before.kind == Kind::Word);
            let is_hyphenated =
                before.is_some_and(|before| hyphen_at == Some(before.at.end) && before.at.end + 1 == at);
            pieces.push(Piece { kind, text: piece, at: at..end, is_hyphenated });
        } else if matches!(first, '-' | '\u{2010}' | '\u{2011}') {
            hyphen_at = Some(at);
        }
        (rest, at) = (after, end);
    }
    pieces
}

/// The kind and byte length of the first piece of `rest`, which includes at least `first`.
fn first_piece(rest: &str, first: char) -> (Option<Kind>, usize) {
    if first == '<'
        && let Some(length) = mention(rest)
    {
        return ((!rest.starts_with("<@&")).then_some(Kind::Mention), length);
    }
    if is_unspaced(first) {
        let goes_on = |c: char| is_unspaced(c) || is_mark(c);
        return (Some(Kind::Unspaced), rest.find(|c| !goes_on(c)).unwrap_or(rest.len()));
    }
    if first.is_alphanumeric() {
        return (Some(Kind::Word), word(rest));
    }
    match emoji::length(rest) {
        Some(length) => (Some(Kind::Emoji), length),
        None => (None, first.len_utf8()),
    }
}

/// The canonical form of a mention, since an id has several spellings.
pub(super) fn canonical_mention(mention: &str) -> Option<String> {
    let (sign, id) = mention.strip_suffix('>')?.split_at_checked(2)?;
    // Ids of all kinds are written alike.
    Some(format!("{sign}{}>", id.parse::<RoomId>().ok()?))
}

/// The length of a mention: `<@ID>`, `<@&ID>`, `<#ID>`.
fn mention(rest: &str) -> Option<usize> {
    let sign = ["<@&", "<@", "<#"].into_iter().find(|sign| rest.starts_with(sign))?;
    let id = &rest.as_bytes()[sign.len()..];
    let is_whole = id.get(ID_CHARS) == Some(&b'>') && id[..ID_CHARS].iter().all(u8::is_ascii_alphanumeric);
    is_whole.then_some(sign.len() + ID_CHARS + 1)
}

/// The length of the word that `rest` begins with.
fn word(rest: &str) -> usize {
    // Fast path for plain ASCII words.
    let plain = rest.bytes().take_while(u8::is_ascii_alphanumeric).count();
    let (mut end, mut before) = (plain, rest[..plain].chars().next_back().unwrap_or(' '));
    for (at, c) in rest[plain..].char_indices().map(|(at, c)| (plain + at, c)) {
        let belongs = is_letter(c) || is_mark(c) || joins(before, c, &rest[at + c.len_utf8()..]);
        if !belongs {
            break;
        }
        (end, before) = (at + c.len_utf8(), c);
    }
    // C++, C#.
    let after = &rest[end..];
    let is_one_letter = end == 1 && before.is_ascii_alphabetic();
    if is_one_letter && after.starts_with("++") {
        end + 2
    } else if is_one_letter && after.strip_prefix('#').is_some_and(|after| !after.starts_with(is_letter)) {
        end + 1
    } else {
        end
    }
}

/// Whether `c` joins its neighbours into one word.
fn joins(before: char, c: char, after: &str) -> bool {
    let next = after.chars().next().unwrap_or(' ');
    match c {
        '_' => is_letter(next),
        '.' => before.is_numeric() && next.is_numeric(),
        '\'' | '’' => {
            let end = after.char_indices().take(3).find(|(_, c)| !is_letter(*c)).map_or(after.len(), |(at, _)| at);
            before.is_alphabetic() && ENDINGS.iter().any(|ending| after[..end].eq_ignore_ascii_case(ending))
        }
        _ => false,
    }
}

fn is_letter(c: char) -> bool {
    c.is_alphanumeric() && !is_unspaced(c)
}

/// Whether `c` changes or joins the letter before it.
fn is_mark(c: char) -> bool {
    let joiner = matches!(c, '\u{ad}' | '\u{200c}' | '\u{200d}' | '\u{2060}');
    joiner
        || c > '\u{2ff}' && GeneralCategoryGroup::Mark.contains(CodePointMapData::<GeneralCategory>::new().get(c))
}

/// Whether `c` belongs to a script without spaces, or to Hangul, whose words take many suffixes.
const fn is_unspaced(c: char) -> bool {
    matches!(c,
        '\u{e01}'..='\u{e3e}' | '\u{e40}'..='\u{e4e}' // Thai
        | '\u{e81}'..='\u{ece}' | '\u{edc}'..='\u{edf}' // Lao
        | '\u{1000}'..='\u{103f}' | '\u{1050}'..='\u{108f}' // Burmese
        | '\u{1100}'..='\u{11ff}' | '\u{3131}'..='\u{318e}' | '\u{ac00}'..='\u{d7a3}' // Hangul
        | '\u{1780}'..='\u{17d3}' // Khmer
        | '\u{3005}'..='\u{3007}' | '\u{3041}'..='\u{3096}' | '\u{309d}'..='\u{309f}' // Kana
        | '\u{30a1}'..='\u{30fa}' | '\u{30fc}'..='\u{312f}' | '\u{31f0}'..='\u{31ff}' | '\u{ff66}'..='\u{ffdc}'
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' | '\u{f900}'..='\u{faff}' // Han
        | '\u{20000}'..='\u{3ffff}')
}

//! Addresses in a text: where they end, and which are safe to follow.

use icu_properties::props::GeneralCategory;

use super::letters::{category_of, is_latin, is_letter_or_digit, is_space};

/// Characters that end an address, besides whitespace and control characters. Bidirectional marks are included
/// because they could disguise the target.
const STOPS: &str = "<>`|\\\"、。，．！？；：「」『』（）【】《》\u{200e}\u{200f}";
/// Brackets open at once within an address.
const OPEN_MAX: usize = 4;
/// How far back the beginning of an address is looked for.
const ADDRESS_MAX: usize = 256;
/// Longest local part of an e-mail address.
const MAILBOX_MAX: usize = 64;

/// An address, and where it ends in the text.
#[derive(Debug)]
pub(super) struct Found {
    pub(super) href: String,
    pub(super) end: usize,
}

fn starts_with(text: &str, beginning: &str) -> bool {
    text.get(..beginning.len()).is_some_and(|head| head.eq_ignore_ascii_case(beginning))
}

/// `@everyone` or `@here` at `at`, if it is a word of its own and no part of an address.
pub(super) fn everyone_at(text: &str, at: usize) -> Option<&'static str> {
    let word = ["@everyone", "@here"].into_iter().find(|word| text[at..].starts_with(word))?;
    let before = text[..at].chars().next_back();
    let after = text[at + word.len()..].chars().next();
    let is_part = before.is_some_and(|char| char.is_alphanumeric() || char == '/');
    (!is_part && !after.is_some_and(char::is_alphanumeric) && !is_in_address(text, at)).then_some(word)
}

/// Whether `at` is within an address, one without a scheme included: `example.org/?u=`.
fn is_in_address(text: &str, at: usize) -> bool {
    let is_inner = |byte: &u8| byte.is_ascii_alphanumeric() || b"_/?#&=%+.,;:~@!$*-".contains(byte);
    let length = text[..at].bytes().rev().take(ADDRESS_MAX).take_while(is_inner).count();
    let word = &text[at - length..at];
    word.match_indices('/').any(|(slash, _)| {
        let host = word[..slash].trim_end_matches(|char: char| char.is_ascii_alphabetic());
        word[..slash].ends_with(":/") || (host.ends_with('.') && slash - host.len() > 1)
    })
}

/// Whether `text` begins as the address of a link does.
pub(super) fn begins_with_scheme(text: &str) -> bool {
    ["https://", "http://", "mailto:"].into_iter().any(|scheme| starts_with(text, scheme))
}

/// The length of the scheme at `at`, if an address follows it.
fn scheme_at(text: &str, at: usize) -> Option<usize> {
    let rest = &text[at..];
    let scheme = ["https://", "http://", "mailto:"].into_iter().find(|scheme| starts_with(rest, scheme))?;
    let next = rest[scheme.len()..].chars().next()?;
    let is_address = match scheme {
        "mailto:" => next.is_ascii_alphanumeric() || next == '_',
        _ => next == '[' || is_letter_or_digit(next),
    };
    is_address.then_some(scheme.len())
}

/// The end of the address that is under way at `at`. One that `is_bare`, without brackets around it, also ends at the
/// quotation marks and brackets of any language.
fn end_of(text: &str, at: usize, is_bare: bool) -> usize {
    let mut open = 0;
    for (offset, char) in text[at..].char_indices() {
        let place = at + offset;
        let turns_direction = matches!(char, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
        if is_space(char) || char.is_control() || STOPS.contains(char) || turns_direction {
            return place;
        }
        if !is_bare && !"()[]".contains(char) {
            continue;
        }
        match role_of(char, &text[..place], &text[place + char.len_utf8()..]) {
            Role::Inner => {}
            Role::Opens if open < OPEN_MAX => open += 1,
            Role::Closes if open > 0 => open -= 1,
            Role::Opens | Role::Closes | Role::Ends => return place,
        }
    }
    text.len()
}

/// What a character does within an address.
enum Role {
    Inner,
    Opens,
    Closes,
    Ends,
}

fn role_of(char: char, before: &str, after: &str) -> Role {
    use GeneralCategory::{ClosePunctuation, FinalPunctuation, InitialPunctuation, OpenPunctuation};
    // As in `/Крейсер_«Аврора»`.
    let begins_word = || before.ends_with(['/', '_', '=', '+', '(', '-']) && after.starts_with(is_letter_or_digit);
    match (char, category_of(char)) {
        ('(' | '[' | '{', _) => Role::Opens,
        ('’', _) if after.starts_with(is_latin) => Role::Inner,
        (_, OpenPunctuation | InitialPunctuation) if begins_word() => Role::Opens,
        (_, ClosePunctuation | InitialPunctuation | FinalPunctuation) => Role::Closes,
        (_, OpenPunctuation) | ('＂' | '＇' | '｡' | '､' | '…', _) => Role::Ends,
        _ => Role::Inner,
    }
}

/// Punctuation that belongs to the sentence when it stands last.
fn is_trailing(char: char) -> bool {
    if char.is_ascii() {
        return "?!.,:;*_~'".contains(char);
    }
    matches!(category_of(char), GeneralCategory::OtherPunctuation | GeneralCategory::DashPunctuation)
}

/// A bare URL, excluding trailing punctuation and marks.
pub(super) fn bare_link(text: &str, at: usize) -> Option<Found> {
    let scheme = scheme_at(text, at);
    let is_www = scheme.is_none()
        && starts_with(&text[at..], "www.")
        && text[at + 4..].chars().next().is_some_and(is_letter_or_digit);
    let begin = at + if is_www { 4 } else { scheme? };
    let address = text[at..end_of(text, begin, true)].trim_end_matches(is_trailing);
    let end = at + address.len();
    if is_www {
        let has_domain = address.get(4..).is_some_and(|host| host.contains('.'));
        return has_domain.then(|| Found { href: format!("https://{address}"), end });
    }
    (end > begin).then(|| Found { href: address.to_owned(), end })
}

/// `(https://…)` or `(https://… "title")` behind the words of a link.
pub(super) fn destination(text: &str, at: usize) -> Option<Found> {
    if !text[at..].starts_with('(') {
        return None;
    }
    scheme_at(text, at + 1)?;
    let end = end_of(text, at + 1, false);
    let close = end + title_length(&text[end..]);
    text[close..].starts_with(')').then(|| Found { href: text[at + 1..end].to_owned(), end: close + 1 })
}

/// The length of ` "title"`, with blanks around it; 0 if there is none.
fn title_length(text: &str) -> usize {
    const BLANKS: [char; 3] = [' ', '\t', '\n'];
    let length = || {
        let rest = text.trim_start_matches(BLANKS);
        let title = rest.strip_prefix('"').filter(|_| rest.len() < text.len())?;
        let end = title.find(['"', '@', '<', '`', '\\'])?;
        let after = title[end..].strip_prefix('"')?;
        Some(text.len() - after.trim_start_matches(BLANKS).len())
    };
    length().unwrap_or(0)
}

/// `<https://…>`
pub(super) fn angle_link(text: &str, at: usize) -> Option<Found> {
    scheme_at(text, at + 1)?;
    let end = end_of(text, at + 1, false);
    text[end..].starts_with('>').then(|| Found { href: text[at + 1..end].to_owned(), end: end + 1 })
}

/// The e-mail address around the `@` at `at`, of which the text from `from` on may be part; and where it begins.
pub(super) fn email_at(text: &str, from: usize, at: usize) -> Option<(usize, Found)> {
    let bytes = text.as_bytes();
    let is_inner = |byte: &&u8| byte.is_ascii_alphanumeric() || b"_.+-".contains(byte);
    let length = bytes[from..at].iter().rev().take(MAILBOX_MAX).take_while(is_inner).count();
    let begin = (at - length..at).find(|begin| bytes[*begin].is_ascii_alphanumeric())?;
    let end = host_end(bytes, at + 1).filter(|_| bytes[at - 1].is_ascii_alphanumeric())?;
    Some((begin, Found { href: format!("mailto:{}", &text[begin..end]), end }))
}

/// The end of a name such as `mail.example.org`: two labels or more, of which the last begins with two letters.
fn host_end(bytes: &[u8], begin: usize) -> Option<usize> {
    let (mut label, mut end) = (begin, None);
    loop {
        let rest = &bytes[label..];
        let letters = rest.iter().take_while(|byte| byte.is_ascii_alphabetic()).count();
        if label > begin && letters > 1 {
            end = Some(label + letters);
        }
        let length = rest.iter().take_while(|byte| byte.is_ascii_alphanumeric() || **byte == b'-').count();
        if length == 0 || rest.get(length) != Some(&b'.') {
            return end;
        }
        label += length + 1;
    }
}

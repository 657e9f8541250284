//! Character classes, matching the web client's regular expressions.

use icu_properties::{
    CodePointMapData, CodePointMapDataBorrowed,
    props::{GeneralCategory, GeneralCategoryGroup, Script},
};

use crate::emoji::NAME_CHARS_MAX;

const CATEGORY: CodePointMapDataBorrowed<'static, GeneralCategory> = CodePointMapData::<GeneralCategory>::new();
const SCRIPT: CodePointMapDataBorrowed<'static, Script> = CodePointMapData::<Script>::new();

/// White space, as JavaScript has it.
pub(super) const fn is_space(char: char) -> bool {
    matches!(char, '\u{feff}') || (char.is_whitespace() && char != '\u{85}')
}

pub(super) fn trim(text: &str) -> &str {
    text.trim_matches(is_space)
}

pub(super) fn is_letter_or_digit(char: char) -> bool {
    let category = CATEGORY.get(char);
    GeneralCategoryGroup::Letter.contains(category) || GeneralCategoryGroup::Number.contains(category)
}

pub(super) fn category_of(char: char) -> GeneralCategory {
    CATEGORY.get(char)
}

pub(super) fn is_latin(char: char) -> bool {
    SCRIPT.get(char) == Script::Latin
}

/// The name of an emoji that `text` begins with, up to its closing colon.
pub(super) fn emoji_name(text: &str) -> Option<&str> {
    let is_inner = |byte: &u8| byte.is_ascii_alphanumeric() || b"_+-".contains(byte);
    let length = text.bytes().take(NAME_CHARS_MAX).take_while(is_inner).count();
    (length > 0 && text[length..].starts_with(':')).then(|| &text[..length])
}

/// Punctuation and symbols.
pub(super) fn is_sign(char: char) -> bool {
    let category = CATEGORY.get(char);
    GeneralCategoryGroup::Punctuation.contains(category) || GeneralCategoryGroup::Symbol.contains(category)
}

/// Whether the script has no spaces between words, so that adjacent punctuation does not indicate a word boundary.
pub(super) fn is_unspaced(char: char) -> bool {
    let scripts = [Script::Han, Script::Hiragana, Script::Katakana, Script::Hangul, Script::Bopomofo];
    matches!(char, '\u{3000}'..='\u{303f}' | '\u{ff00}'..='\u{ffef}') || scripts.contains(&SCRIPT.get(char))
}

//! The names of files, which are shown and never used as paths.

use icu_normalizer::ComposingNormalizerBorrowed;

use crate::{limits::FILE_NAME_CHARS_MAX, names};

/// The longest ending that counts as an extension, in bytes.
const EXTENSION_BYTES_MAX: usize = 16;

/// The name to show for the one that an uploader gave. It is one line, has no path separators, and has no characters
/// that hide or reorder its ending.
#[must_use]
pub fn shown(given: &str) -> String {
    // Persian words and emoji need the joiners and the emoji selector.
    let is_kept =
        |char: &char| names::is_visible(*char) || matches!(char, ' ' | '\u{200c}' | '\u{200d}' | '\u{fe0f}');
    let plain = |char: char| match char {
        '/' | '\\' => '_',
        _ if char.is_whitespace() => ' ',
        _ => char,
    };
    let name: String = given.chars().map(plain).filter(is_kept).collect();
    let name = ComposingNormalizerBorrowed::new_nfc().normalize(name.trim());
    if names::shows_nothing(&name.replace('.', "")) {
        return "file".to_owned();
    }
    if name.chars().count() <= FILE_NAME_CHARS_MAX {
        return name.into_owned();
    }
    let ending = name.rfind('.').map(|at| &name[at..]).filter(|ending| ending.len() <= EXTENSION_BYTES_MAX);
    let ending = ending.unwrap_or_default();
    let start: String = name.chars().take(FILE_NAME_CHARS_MAX - 1 - ending.chars().count()).collect();
    format!("{start}…{ending}")
}

/// Whether `name` ends in `extension`, such as `.exe`, in any spelling that an operating system takes for it.
#[must_use]
pub fn has_extension(name: &str, extension: &str) -> bool {
    // Windows drops dots and spaces at the end.
    names::folded(name).trim_end_matches(['.', ' ']).ends_with(extension)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn name_cannot_hide_extension_or_be_path() {
        for (given, expected) in [
            ("../up.png", ".._up.png"),
            ("C:\\up.ini", "C:_up.ini"),
            ("a\0.png", "a.png"),
            ("report\u{202e}gnp.exe", "reportgnp.exe"),
            ("new\nline.png ", "new line.png"),
            ("e\u{301}.png", "é.png"),
            ("..", "file"),
            ("\u{200b}", "file"),
            ("=1+1 $(date) 👩‍🔬.csv", "=1+1 $(date) 👩‍🔬.csv"),
        ] {
            assert_eq!(shown(given), expected);
        }
        assert_eq!(shown(&format!("{}.png", "x".repeat(300))), format!("{}….png", "x".repeat(250)));
    }

    #[test]
    fn extension_is_found_in_any_spelling() {
        assert!(
            ["a.EXE", "a.png.exe. ", "a．ｅｘｅ", "a.e\u{200d}xe"].iter().all(|name| has_extension(name, ".exe"))
        );
        assert!(!has_extension("a.exe.txt", ".exe"));
    }

    proptest! {
        #[test]
        fn any_name_becomes_one_short_line(given in "(?s).{0,400}") {
            let name = shown(&given);
            prop_assert!((1..=FILE_NAME_CHARS_MAX).contains(&name.chars().count()));
            prop_assert!(!name.contains(|char: char| char.is_control() || "/\\".contains(char)));
        }
    }
}

//! Determines a file's type from its first bytes, and decides how a type may be served.

use hubbub_protocol::{error::Refusal, file_types, rest::FileRules};

/// How many bytes from the start of a file [`of`] needs.
pub const HEAD_BYTES: usize = 8 * 1024;

/// The type of anything unknown.
pub const UNKNOWN: &str = "application/octet-stream";

/// The type of plain text in any encoding.
pub const TEXT: &str = "text/plain";

/// The pictures that are decoded.
const PICTURES: [&str; 4] = ["image/png", "image/jpeg", "image/gif", "image/webp"];

/// Sound and video that browsers play.
const PLAYED: [&str; 10] = [
    "video/mp4",
    "video/webm",
    "video/quicktime",
    "audio/mpeg",
    "audio/mp4",
    "audio/webm",
    "audio/ogg",
    "audio/flac",
    "audio/wav",
    "audio/aac",
];

/// Downloads that keep their type. No browser runs them, and any other download is served as [`UNKNOWN`].
const LABELLED: [&str; 5] = [TEXT, "application/pdf", "application/zip", "application/gzip", "application/x-tar"];

/// Binary formats whose beginning looks like text.
const BEGIN_AS_TEXT: [(&str, &str); 3] =
    [("%PDF-", "application/pdf"), ("%!PS", "application/postscript"), ("{\\rtf", "application/rtf")];

/// The media type of the file that begins with `head`.
#[must_use]
pub fn of(head: &[u8]) -> &'static str {
    // Text comes first, because some signatures are only two or three letters, such as `BM` and `GIF`.
    if let Some(text) = text_of(head, true) {
        return of_text(&text);
    }
    match infer::get(head).map(|found| found.mime_type()) {
        // JPEG-LS begins like JPEG, but no browser reads it.
        Some("image/jpeg") if head.get(3) == Some(&0xf7) => "image/jls",
        Some("video/x-m4v") => "video/mp4",
        Some("audio/m4a") => "audio/mp4",
        Some("audio/opus") => "audio/ogg",
        Some("audio/x-flac") => "audio/flac",
        Some("audio/x-wav") => "audio/wav",
        found => found.unwrap_or(UNKNOWN),
    }
}

fn of_text(text: &str) -> &'static str {
    let text = text.trim_start();
    if let Some((_, media_type)) = BEGIN_AS_TEXT.iter().find(|(start, _)| text.starts_with(start)) {
        return media_type;
    }
    let markup = if text.starts_with('<') { text.to_lowercase() } else { String::new() };
    if infer::text::is_html(text.as_bytes()) && !markup.starts_with("<!--") || markup.contains("<html") {
        "text/html"
    } else if markup.contains("<svg") {
        "image/svg+xml"
    } else if markup.starts_with("<?xml") {
        "text/xml"
    } else if text.starts_with("#!/") {
        "text/x-shellscript"
    } else {
        TEXT
    }
}

/// The bytes as UTF-8, without a last character that is cut off.
fn utf8(head: &[u8], is_cut: bool) -> Option<&str> {
    match str::from_utf8(head) {
        Ok(text) => Some(text),
        Err(error) if is_cut && error.error_len().is_none() => str::from_utf8(&head[..error.valid_up_to()]).ok(),
        Err(_) => None,
    }
}

/// A text in UTF-8, in UTF-16 with a byte order mark, or else in Windows-1252; `None` for binary data. `is_cut` says
/// whether the file may go on after `head`.
#[must_use]
pub fn text_of(head: &[u8], is_cut: bool) -> Option<String> {
    let utf16 = |rest: &[u8], unit: fn([u8; 2]) -> u16| {
        String::from_utf16_lossy(&rest.as_chunks().0.iter().copied().map(unit).collect::<Vec<_>>())
    };
    // The five bytes that the code page lacks are decoded as control characters, but occur in other code pages.
    let windows_1252 = || {
        let (text, _) = encoding_rs::WINDOWS_1252.decode_without_bom_handling(head);
        text.replace(|char| ('\u{80}'..'\u{a0}').contains(&char), "\u{fffd}")
    };
    let text = match head {
        [0xff, 0xfe, rest @ ..] => utf16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf16(rest, u16::from_be_bytes),
        _ => utf8(head, is_cut).map_or_else(windows_1252, |text| text.replace('\u{feff}', "")),
    };
    // Logs have escape sequences for colours.
    let is_binary = |char: char| char.is_control() && !matches!(char, '\t' | '\n' | '\r' | '\u{c}' | '\u{1b}');
    (!text.contains(is_binary)).then_some(text)
}

/// Checks that a file can match each of a community's checked rules.
///
/// # Errors
/// `bad_request`.
pub fn check_rules(rules: &FileRules) -> Result<(), Refusal> {
    let own = || {
        PLAYED
            .into_iter()
            .chain([TEXT, "image/svg+xml", "image/jls", "audio/x-matroska"])
            .chain(file_types::named())
    };
    let is_known = |rule: &&String| match rule.strip_suffix('*') {
        Some(family) => own().any(|known| known.starts_with(family)),
        None => rule.starts_with('.') || infer::is_mime_supported(rule) || own().any(|known| known == *rule),
    };
    for (field, list) in [("allowed", &rules.allowed), ("denied", &rules.denied)] {
        if let Some(rule) = list.iter().find(|rule| !is_known(rule)) {
            let message = format!("no file is recognised as `{rule}`: name its extension instead, as in `.exe`");
            return Err(Refusal::field(field, message));
        }
    }
    Ok(())
}

/// Whether files of this type are sound or video that browsers play.
#[must_use]
pub fn is_played(media_type: &str) -> bool {
    PLAYED.contains(&media_type)
}

/// Whether files of this type are decoded as pictures.
#[must_use]
pub fn is_picture(media_type: &str) -> bool {
    PICTURES.contains(&media_type)
}

/// Whether a browser may show files of this type. All others are downloads.
#[must_use]
pub fn is_inline(media_type: &str) -> bool {
    is_picture(media_type) || is_played(media_type)
}

/// The `Content-Type` that a file of this type is served with.
#[must_use]
pub fn served_as(media_type: &str) -> &str {
    if is_inline(media_type) || LABELLED.contains(&media_type) { media_type } else { UNKNOWN }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn type_is_detected_from_content() {
        let utf16: Vec<u8> = "\u{feff}<html><script>".encode_utf16().flat_map(u16::to_le_bytes).collect();
        for (head, expected) in [
            (&b"GIF is short for"[..], TEXT),
            (b"BMW;3\r\nK\xf6ln;4\r\n", TEXT),
            (b"  <!DOCTYPE html>", "text/html"),
            (&utf16, "text/html"),
            (b"<?xml version='1.0'?><svg>", "image/svg+xml"),
            (b"<!-- drawn by hand --><svg>", "image/svg+xml"),
            (b"%PDF-1.7\n", "application/pdf"),
            (b"%PDF-1.7\n%\xe2\xe3\xcf\xd3\n", "application/pdf"),
            (b"#!/bin/sh\n", "text/x-shellscript"),
            (b"\x89PNG\r\n\x1a\n\0\0", "image/png"),
            (b"\0\x01\x02", UNKNOWN),
        ] {
            assert_eq!(of(head), expected, "{}", head.escape_ascii());
        }
    }

    #[test]
    fn windows_1252_text_decodes_completely() {
        assert_eq!(text_of(b"\x93tea\x94;5 \x80\n", false).as_deref(), Some("“tea”;5 €\n"));
        assert_eq!(text_of(b"caf\xe9", false).as_deref(), Some("café"));
        assert_eq!(text_of(b"\xc3\xa9t\xc3", true).as_deref(), Some("ét"));
    }

    #[test]
    fn active_content_is_served_as_untyped_download() {
        for media_type in ["text/html", "image/svg+xml", "text/xml", "application/x-executable", "image/bmp"] {
            assert_eq!((is_inline(media_type), served_as(media_type)), (false, UNKNOWN));
        }
    }

    proptest! {
        #[test]
        fn any_bytes_have_a_type(head in prop::collection::vec(any::<u8>(), 0..600)) {
            prop_assert!(hubbub_protocol::rest::is_media_type(of(&head)));
        }
    }
}

//! Reads fields as other programs write them: `null` for nothing, numbers for ids, trailing commas.

use std::fmt;

use serde::{
    Deserialize, Deserializer,
    de::{Error, Visitor},
};

/// `null` is the default value.
pub(super) fn null_as_default<'de, D: Deserializer<'de>, T: Deserialize<'de> + Default>(
    from: D,
) -> Result<T, D::Error> {
    Ok(Option::deserialize(from)?.unwrap_or_default())
}

/// A string, or a number read as a string; empty for `null`.
pub(super) fn text<'de, D: Deserializer<'de>>(from: D) -> Result<String, D::Error> {
    Ok(optional_text(from)?.unwrap_or_default())
}

/// A string, or a number read as a string; none for `null`.
pub(super) fn optional_text<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    from.deserialize_any(Text)
}

/// An integer, which may be written as a string; none for `null`.
pub(super) fn count<'de, D: Deserializer<'de>>(from: D) -> Result<Option<u32>, D::Error> {
    let Some(text) = optional_text(from)? else { return Ok(None) };
    // A spreadsheet may write 3 as 3.0.
    let whole = text.trim().strip_suffix(".0").unwrap_or(text.trim());
    whole.parse().map(Some).map_err(|_| D::Error::custom(format!("`{text}` is no whole number")))
}

/// Like [`count`], but 0 for `null`.
pub(super) fn number<'de, D: Deserializer<'de>>(from: D) -> Result<u32, D::Error> {
    Ok(count(from)?.unwrap_or_default())
}

/// The same JSON without trailing commas; `None` where there are none.
pub(super) fn without_trailing_commas(json: &[u8]) -> Option<Vec<u8>> {
    let mut plain: Vec<u8> = Vec::with_capacity(json.len());
    let (mut in_text, mut escaped) = (false, false);
    for &byte in json {
        if in_text {
            in_text = escaped || byte != b'"';
            escaped = byte == b'\\' && !escaped;
        } else {
            in_text = byte == b'"';
            if matches!(byte, b'}' | b']') {
                let last = plain.iter().rposition(|byte| !byte.is_ascii_whitespace());
                if let Some(at) = last.filter(|at| plain[*at] == b',') {
                    plain.remove(at);
                }
            }
        }
        plain.push(byte);
    }
    (plain.len() < json.len()).then_some(plain)
}

struct Text;

impl Visitor<'_> for Text {
    type Value = Option<String>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a text")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<Self::Value, E> {
        Ok(Some(text.to_owned()))
    }

    fn visit_string<E: Error>(self, text: String) -> Result<Self::Value, E> {
        Ok(Some(text))
    }

    fn visit_u64<E: Error>(self, number: u64) -> Result<Self::Value, E> {
        Ok(Some(number.to_string()))
    }

    fn visit_i64<E: Error>(self, number: i64) -> Result<Self::Value, E> {
        Ok(Some(number.to_string()))
    }

    fn visit_f64<E: Error>(self, number: f64) -> Result<Self::Value, E> {
        Ok(Some(number.to_string()))
    }

    fn visit_unit<E: Error>(self) -> Result<Self::Value, E> {
        Ok(None)
    }
}

//! Placeholders for values that differ between runs: ids, times, tokens.
//!
//! A response is recorded with `<id 3>` or `<time>` in place of the value. On replay, a placeholder is bound to the
//! first value found in its place, and must match that value from then on.

use std::collections::BTreeMap;

use hubbub_protocol::time::Timestamp;
use serde_json::{Map, Value};

/// String fields that may have any value: prose, the version, and values specific to a run.
const WORDS: [&str; 6] = ["message", "version", "listen", "node", "kid", "x"];
/// Numeric fields that may have any value.
const NUMBERS: [&str; 3] = ["after_ms", "retry_after_ms", "idle_ms"];
/// A string of at least this length without spaces is treated as a token.
const TOKEN_LENGTH_MIN: usize = 40;

/// Placeholders and their values in this run.
#[derive(Debug, Clone, Default)]
pub(super) struct Names(BTreeMap<String, String>);

impl Names {
    /// Binds `<name>` to `value`.
    pub(super) fn keep(&mut self, name: &str, value: &str) {
        self.0.insert(format!("<{name}>"), value.to_owned());
    }

    pub(super) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(&format!("<{name}>")).map(String::as_str)
    }

    /// The bound values by name, without tokens and signed addresses.
    pub(super) fn ids(&self) -> Value {
        let ids = self.0.iter().filter(|(_, value)| value.len() < TOKEN_LENGTH_MIN);
        ids.map(|(name, value)| (name.trim_matches(['<', '>']), value.as_str())).collect()
    }

    /// Replaces the placeholders in `text` with their values.
    pub(super) fn text(&self, text: &str) -> String {
        if !text.contains('<') {
            return text.to_owned();
        }
        self.0.iter().fold(text.to_owned(), |text, (name, value)| text.replace(name, value))
    }

    /// Replaces the placeholders in all strings and keys of `value`.
    pub(super) fn filled(&self, value: &Value) -> Value {
        match value {
            Value::String(text) => self.text(text).into(),
            Value::Array(items) => items.iter().map(|item| self.filled(item)).collect(),
            Value::Object(fields) => fields
                .iter()
                .map(|(field, value)| (self.text(field), self.filled(value)))
                .collect::<Map<_, _>>()
                .into(),
            other => other.clone(),
        }
    }

    /// Replaces run-specific values with placeholders, for recording.
    pub(super) fn named(&mut self, value: &Value) -> Value {
        self.named_in("", value)
    }

    fn named_in(&mut self, field: &str, value: &Value) -> Value {
        match value {
            Value::String(_) if WORDS.contains(&field) => "<words>".into(),
            Value::Number(_) if NUMBERS.contains(&field) => "<number>".into(),
            Value::String(text) => self.named_text(text).into(),
            Value::Array(items) => items.iter().map(|item| self.named_in(field, item)).collect(),
            Value::Object(fields) => {
                let named =
                    fields.iter().map(|(field, value)| (self.named_text(field), self.named_in(field, value)));
                named.collect::<Map<_, _>>().into()
            }
            other => other.clone(),
        }
    }

    fn named_text(&mut self, text: &str) -> String {
        if Timestamp::parse(text).is_ok() {
            return "<time>".to_owned();
        }
        // Longer ones first: one may be a part of another.
        let mut known: Vec<_> = self.0.iter().filter(|(_, value)| value.len() >= 8).collect();
        known.sort_by_key(|(_, value)| std::cmp::Reverse(value.len()));
        let replaced = known.into_iter().fold(text.to_owned(), |text, (name, value)| text.replace(value, name));
        if replaced != text {
            return replaced;
        }
        let kind = match text {
            _ if is_id(text) => "id",
            _ if uuid::Uuid::try_parse(text).is_ok() => "key",
            _ if text.len() >= TOKEN_LENGTH_MIN && !text.contains(' ') => "token",
            _ => return replaced,
        };
        let name = format!("{kind} {}", self.0.len());
        self.keep(&name, text);
        format!("<{name}>")
    }

    /// Checks that `actual` contains everything in `expected`; extra fields and items are allowed.
    ///
    /// # Errors
    /// Where the two differ, and how.
    pub(super) fn compare(&mut self, expected: &Value, actual: &Value) -> Result<(), String> {
        let differ = |what: String| Err(format!(": {what}"));
        match (expected, actual) {
            (Value::Object(fields), Value::Object(found)) => {
                for (field, expected) in fields {
                    let Some(actual) = found.get(&self.text(field)) else { return differ(format!("no `{field}`")) };
                    self.compare(expected, actual).map_err(|why| format!(".{field}{why}"))?;
                }
                Ok(())
            }
            (Value::Array(items), Value::Array(found)) if items.len() < found.len() => {
                let mut found = found.iter();
                for (at, expected) in items.iter().enumerate() {
                    let try_match = |actual: &Value| {
                        let mut names = self.clone();
                        names.compare(expected, actual).ok().map(|()| names)
                    };
                    let Some(names) = found.find_map(try_match) else {
                        return differ(format!("no [{at}], {expected}"));
                    };
                    *self = names;
                }
                Ok(())
            }
            (Value::Array(items), Value::Array(found)) if items.len() == found.len() => {
                let mut pairs = (0..).zip(items.iter().zip(found));
                pairs.try_for_each(|(at, (expected, actual))| {
                    self.compare(expected, actual).map_err(|why| format!("[{at}]{why}"))
                })
            }
            (Value::String(expected), Value::String(actual)) => match expected.as_str() {
                "<words>" if !actual.is_empty() => Ok(()),
                "<time>" if Timestamp::parse(actual).is_ok() => Ok(()),
                name if is_name(name) && !self.0.contains_key(name) && !actual.is_empty() => {
                    self.0.insert(name.to_owned(), actual.clone());
                    Ok(())
                }
                text if self.text(text) == *actual => Ok(()),
                text => differ(format!("{actual:?} instead of {text:?}")),
            },
            (Value::String(expected), Value::Number(_)) if expected == "<number>" => Ok(()),
            (expected, actual) if expected == actual => Ok(()),
            (expected, actual) => differ(format!("{actual} instead of {expected}")),
        }
    }
}

/// Whether `text` is a single placeholder that is bound to a value, unlike `<time>`.
fn is_name(text: &str) -> bool {
    let inner = text.strip_prefix('<').and_then(|rest| rest.strip_suffix('>'));
    inner.is_some_and(|name| !name.contains(['<', '>', '@', '#']) && !matches!(name, "time" | "words" | "number"))
}

/// Whether `text` has the format of an id.
fn is_id(text: &str) -> bool {
    text.len() == 13 && text.starts_with('0') && text.bytes().all(|b| b.is_ascii_digit() || b.is_ascii_uppercase())
}

#[test]
fn placeholders_match_new_ids_but_not_changed_values() {
    use serde_json::json;
    let lab =
        |id: &str| json!({"id": id, "at": "2026-11-22T12:00:00.000Z", "count": 2, "all": [id], "of": {id: 1}});
    let mut names = Names::default();
    names.keep("lab", "0AXS751X00W7C");
    let expected =
        names.named(&json!({"room": lab("0AXS751X00W7C"), "by": "0AXT000000001", "text": "<@0AXT000000001>"}));
    assert_eq!(expected["room"]["of"], json!({"<lab>": 1}));
    assert_eq!(expected["text"], "<@<id 1>>");
    let actual =
        json!({"room": lab("0BXS751X00W7C"), "by": "0BXT000000001", "text": "<@0BXT000000001>", "more": 1});
    assert_eq!(Names::default().compare(&expected, &actual), Ok(()));
    for (field, wrong) in [("text", json!("<@0BXT000000002>")), ("by", json!(7)), ("room", lab("x"))] {
        let mut actual = actual.clone();
        actual[field] = wrong;
        let found = Names::default().compare(&expected, &actual);
        assert_eq!(found.is_err(), field != "room", "{field}: {found:?}");
    }
    let mut fewer = actual;
    fewer["room"].as_object_mut().expect("an object").remove("count");
    assert_eq!(Names::default().compare(&expected, &fewer), Err(".room: no `count`".to_owned()));
}

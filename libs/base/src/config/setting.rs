//! Types of values: how each is read, written, and described in error messages.

use std::{net::SocketAddr, time::Duration};

use clap::ValueEnum;
use figment::value::{Num, Value};
use serde_json::json;

pub use super::masking::masked;
use super::{
    address,
    peer_address::PeerListen,
    units,
    values::{BackupFiles, Password},
    values::{Connections, LogFormat, Registration},
};

/// A type that a key can have.
pub trait Setting: Sized {
    /// Whether even an invalid value must not be shown.
    const IS_SECRET: bool = false;

    /// Reads it from a file, a variable or a flag; `None` if the value is not of this type.
    fn read(value: &Value) -> Option<Self>;

    /// Formats it as TOML, without secrets.
    fn toml(&self) -> String;

    /// Converts it to JSON, for programs.
    fn json(&self) -> serde_json::Value {
        serde_json::Value::String(self.toml().trim_matches('"').to_owned())
    }
}

/// Which values of its type a key accepts.
#[derive(Debug)]
pub enum Rule<T> {
    /// Any value. Holds a description.
    Any(&'static str),
    /// An inclusive range. Holds a description, the bounds and an example.
    Within(&'static str, T, T, &'static str),
    /// Values that satisfy a predicate. Holds a description and the predicate.
    Where(&'static str, fn(&T) -> bool),
}

impl<T: Setting + PartialOrd> Rule<T> {
    /// Describes the accepted values, phrased to follow "must be".
    pub fn words(&self) -> String {
        match self {
            Self::Any(what) | Self::Where(what, _) => (*what).to_owned(),
            Self::Within(what, from, to, example) => {
                format!("{what} from {} to {}, such as {example}", bare(from), bare(to))
            }
        }
    }

    /// Whether `value` is accepted.
    pub fn takes(&self, value: &T) -> bool {
        match self {
            Self::Any(_) => true,
            Self::Within(_, from, to, _) => from <= value && value <= to,
            Self::Where(_, holds) => holds(value),
        }
    }
}

fn bare(value: &impl Setting) -> String {
    value.toml().trim_matches('"').to_owned()
}

/// A number of bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Size(pub u64);

/// Quotes `text` as a TOML string.
pub fn quoted(text: &str) -> String {
    // Every escape that JSON produces is also valid in a TOML string.
    serde_json::Value::String(text.to_owned()).to_string()
}

/// A value as its author would write it.
pub fn describe(value: &Value) -> String {
    match value {
        Value::String(_, text) => quoted(&masked(text)),
        Value::Char(_, letter) => quoted(&letter.to_string()),
        Value::Bool(_, yes) => yes.to_string(),
        Value::Num(_, number) => of_number(*number),
        Value::Empty(..) => "nothing".to_owned(),
        Value::Dict(..) => "a table".to_owned(),
        Value::Array(_, items) => format!("[{}]", items.iter().map(describe).collect::<Vec<_>>().join(", ")),
    }
}

fn of_number(number: Num) -> String {
    match (number.to_u128(), number.to_i128(), number.to_f64()) {
        (Some(number), ..) => number.to_string(),
        (_, Some(number), _) => number.to_string(),
        (.., number) => number.map_or_else(|| "a number".to_owned(), |number| number.to_string()),
    }
}

/// A non-negative integer.
fn whole(value: &Value) -> Option<u64> {
    let number = value.to_num()?;
    let signed = number.to_i128().and_then(|number| u64::try_from(number).ok());
    signed.or_else(|| number.to_u128().and_then(|number| u64::try_from(number).ok()))
}

/// The value as a string. A variable that looks like a number also counts as a string.
fn text(value: &Value) -> Option<String> {
    match value {
        Value::String(_, text) => Some(text.clone()),
        Value::Char(_, letter) => Some(letter.to_string()),
        Value::Num(_, number) => Some(of_number(*number)),
        _ => None,
    }
}

impl Setting for Duration {
    fn read(value: &Value) -> Option<Self> {
        units::time(&text(value)?)
    }

    fn toml(&self) -> String {
        quoted(&units::of_time(*self))
    }
}

impl Setting for Size {
    fn read(value: &Value) -> Option<Self> {
        units::size(&text(value)?).map(Self)
    }

    fn toml(&self) -> String {
        quoted(&units::of_size(self.0))
    }
}

impl Setting for SocketAddr {
    fn read(value: &Value) -> Option<Self> {
        address::read(&text(value)?)
    }

    fn toml(&self) -> String {
        quoted(&self.to_string())
    }
}

/// A setting that takes one of a fixed set of words.
macro_rules! words {
    ($($Type:ty),+) => {$(
        impl Setting for $Type {
            fn read(value: &Value) -> Option<Self> {
                <Self as ValueEnum>::from_str(&text(value)?, false).ok()
            }

            fn toml(&self) -> String {
                self.to_possible_value().map_or_else(String::new, |value| quoted(value.get_name()))
            }
        }
    )+};
}

words!(Registration, LogFormat, BackupFiles);

impl Setting for Password {
    const IS_SECRET: bool = true;

    fn read(value: &Value) -> Option<Self> {
        text(value).map(Self)
    }

    fn toml(&self) -> String {
        quoted(if self.0.is_empty() { "" } else { "***" })
    }
}

impl Setting for String {
    fn read(value: &Value) -> Option<Self> {
        text(value)
    }

    fn toml(&self) -> String {
        quoted(&masked(self))
    }
}

impl Setting for bool {
    fn read(value: &Value) -> Option<Self> {
        value.to_bool()
    }

    fn toml(&self) -> String {
        self.to_string()
    }

    fn json(&self) -> serde_json::Value {
        json!(self)
    }
}

impl Setting for u8 {
    fn read(value: &Value) -> Option<Self> {
        u8::try_from(whole(value)?).ok()
    }

    fn toml(&self) -> String {
        self.to_string()
    }

    fn json(&self) -> serde_json::Value {
        json!(self)
    }
}

impl Setting for Connections {
    fn read(value: &Value) -> Option<Self> {
        match value {
            Value::Num(..) => whole(value).map(Self::AtMost),
            Value::String(_, text) if text == "auto" => Some(Self::Auto),
            _ => None,
        }
    }

    fn toml(&self) -> String {
        match self {
            Self::Auto => quoted("auto"),
            Self::AtMost(connections) => connections.to_string(),
        }
    }

    fn json(&self) -> serde_json::Value {
        match self {
            Self::Auto => json!("auto"),
            Self::AtMost(connections) => json!(connections),
        }
    }
}

impl Setting for PeerListen {
    fn read(value: &Value) -> Option<Self> {
        match value {
            Value::String(_, text) if text == "auto" => Some(Self::Auto),
            _ => SocketAddr::read(value).map(Self::At),
        }
    }

    fn toml(&self) -> String {
        match self {
            Self::Auto => quoted("auto"),
            Self::At(address) => address.toml(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn found_value_is_shown_as_written() {
        assert_eq!(describe(&Value::from(5)), "5");
        assert_eq!(describe(&Value::from(-5)), "-5");
        assert_eq!(describe(&Value::from(vec!["a", "b"])), r#"["a", "b"]"#);
        assert_eq!(describe(&Value::from(true)), "true");
    }

    #[test]
    fn accepted_values_are_described_with_range() {
        let rule = Rule::Within("a time", Duration::from_millis(100), Duration::from_secs(600), "\"30s\"");
        assert_eq!(rule.words(), "a time from 100ms to 10min, such as \"30s\"");
        assert!(rule.takes(&Duration::from_secs(600)) && !rule.takes(&Duration::from_secs(601)));
    }
}

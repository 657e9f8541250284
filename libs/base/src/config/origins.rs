//! Origins of web pages, as a browser writes them: `https://chat.example`, without a path, a default port or capitals.

use figment::value::Value;
use serde_json::json;

use super::setting::{Setting, quoted};

/// The origin of a URL. The scheme is required, since it is part of the origin.
fn origin(text: &str) -> Option<String> {
    let text = text.trim();
    let (scheme, rest) = text.split_once("://")?;
    if !matches!(scheme.to_ascii_lowercase().as_str(), "http" | "https") {
        // Apps with a custom scheme, such as `tauri://localhost`.
        let host = rest.trim_end_matches('/');
        return (!host.is_empty()).then(|| format!("{scheme}://{host}").to_ascii_lowercase());
    }
    let url = reqwest::Url::parse(text).ok()?;
    // A wildcard would never match a browser's `Origin` header.
    let named = url.host_str().is_some_and(|host| !host.contains('*'));
    named.then(|| url.origin().ascii_serialization())
}

/// Origins are the only list that a key takes.
impl Setting for Vec<String> {
    /// Accepts a list, or a string separated by spaces or commas as in an environment variable.
    fn read(value: &Value) -> Option<Self> {
        let texts: Vec<&str> = match value {
            Value::Array(_, items) => items.iter().map(Value::as_str).collect::<Option<_>>()?,
            Value::String(_, text) => text.split([',', ' ']).filter(|part| !part.is_empty()).collect(),
            _ => return None,
        };
        texts.into_iter().map(origin).collect()
    }

    fn toml(&self) -> String {
        format!("[{}]", self.iter().map(|item| quoted(item)).collect::<Vec<_>>().join(", "))
    }

    fn json(&self) -> serde_json::Value {
        json!(self)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(value: impl Into<Value>) -> Option<Vec<String>> {
        Vec::read(&value.into())
    }

    #[test]
    fn common_origin_forms_are_accepted() {
        for (written, sent) in [
            ("https://chat.example", "https://chat.example"),
            ("https://chat.example/", "https://chat.example"),
            ("HTTPS://Chat.Example", "https://chat.example"),
            ("https://chat.example:443", "https://chat.example"),
            ("http://chat.example:8080/app/?x#y", "http://chat.example:8080"),
            ("https://münchen.example", "https://xn--mnchen-3ya.example"),
            ("tauri://localhost/", "tauri://localhost"),
        ] {
            assert_eq!(read(vec![written]), Some(vec![sent.to_owned()]), "{written}");
        }
        let two = Some(vec!["https://a.example".to_owned(), "https://b.example".to_owned()]);
        assert_eq!(read("https://a.example, https://b.example/"), two);
    }

    #[test]
    fn invalid_origin_is_refused() {
        for wrong in
            ["chat.example", "chat.example:8443", "*", "https://*.example", "https://", "null", "//chat.example"]
        {
            assert_eq!(read(vec![wrong]), None, "{wrong}");
        }
        assert_eq!(read(5), None);
    }
}

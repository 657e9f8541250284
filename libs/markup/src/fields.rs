//! Lenient access to JSON objects: a missing or mistyped field reads as empty.

use serde_json::Value;

/// The fields of a value, each with a default.
pub trait Fields {
    /// A string, or an empty one.
    fn text(&self, field: &str) -> &str;
    /// The first of several strings that is not empty.
    fn any_text(&self, fields: &[&str]) -> &str;
    /// A string or a number, as text.
    fn id(&self, field: &str) -> String;
    /// A whole number, also if it is written as `"3"` or `3.0`.
    fn count(&self, field: &str) -> Option<u64>;
    /// Whether it is `true`.
    fn flag(&self, field: &str) -> bool;
    /// An array, or an empty one.
    fn list(&self, field: &str) -> &[Value];
}

impl Fields for Value {
    fn text(&self, field: &str) -> &str {
        self[field].as_str().unwrap_or_default()
    }

    fn any_text(&self, fields: &[&str]) -> &str {
        fields.iter().map(|field| self.text(field)).find(|text| !text.is_empty()).unwrap_or_default()
    }

    fn id(&self, field: &str) -> String {
        self[field].as_number().map_or_else(|| self.text(field).to_owned(), ToString::to_string)
    }

    fn count(&self, field: &str) -> Option<u64> {
        let text = self.id(field);
        text.trim().strip_suffix(".0").unwrap_or(text.trim()).parse().ok()
    }

    fn flag(&self, field: &str) -> bool {
        self[field] == true
    }

    fn list(&self, field: &str) -> &[Value] {
        self[field].as_array().map_or(&[], Vec::as_slice)
    }
}

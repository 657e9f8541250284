//! Markup that is being written, for browsers and for readers of feeds.
//!
//! # Invariants
//!
//! * Markup is part of the program: [`Html::markup`] takes what was there when it was built. All else is escaped, so that
//!   nobody's words become markup, between tags or in the quotes of an attribute.

use std::fmt::Write as _;

/// See the module.
#[derive(Debug, Default)]
pub(super) struct Html(String);

impl Html {
    /// Appends markup. Attributes stand in single quotes.
    pub(super) fn markup(&mut self, markup: &'static str) -> &mut Self {
        self.0.push_str(markup);
        self
    }

    /// Appends words.
    pub(super) fn text(&mut self, text: &str) -> &mut Self {
        for char in text.chars() {
            match char {
                '&' => self.0.push_str("&amp;"),
                '<' => self.0.push_str("&lt;"),
                '>' => self.0.push_str("&gt;"),
                '"' => self.0.push_str("&quot;"),
                '\'' => self.0.push_str("&#39;"),
                '\n' | '\t' => self.0.push(char),
                // XML cannot hold them, and browsers draw nothing.
                _ if char.is_control() || matches!(char, '\u{fffe}' | '\u{ffff}') => {}
                _ => self.0.push(char),
            }
        }
        self
    }

    /// Appends structured data for search engines. Without `<`, no text in it can end the element or begin a comment.
    pub(super) fn json_ld(&mut self, data: &serde_json::Value) -> &mut Self {
        self.markup("<script type=\"application/ld+json\">");
        self.0.push_str(&data.to_string().replace('<', "\\u003c"));
        self.markup("</script>")
    }

    /// Appends a number.
    pub(super) fn number(&mut self, number: u64) -> &mut Self {
        let _ = write!(self.0, "{number}");
        self
    }

    /// Appends what was written before.
    pub(super) fn html(&mut self, inner: &Self) -> &mut Self {
        self.0.push_str(&inner.0);
        self
    }

    pub(super) fn as_str(&self) -> &str {
        &self.0
    }

    pub(super) fn into_string(self) -> String {
        self.0
    }
}

//! A builder for HTML and XML.
//!
//! # Invariants
//!
//! * [`Html::markup`] takes only static strings. Everything else is escaped, so user text never becomes markup, either
//!   between tags or in a quoted attribute.

use std::fmt::Write as _;

#[derive(Debug, Default)]
pub(super) struct Html(String);

impl Html {
    /// Appends markup. Attributes use single quotes.
    pub(super) fn markup(&mut self, markup: &'static str) -> &mut Self {
        self.0.push_str(markup);
        self
    }

    /// Appends escaped text.
    pub(super) fn text(&mut self, text: &str) -> &mut Self {
        for char in text.chars() {
            match char {
                '&' => self.0.push_str("&amp;"),
                '<' => self.0.push_str("&lt;"),
                '>' => self.0.push_str("&gt;"),
                '"' => self.0.push_str("&quot;"),
                '\'' => self.0.push_str("&#39;"),
                '\n' | '\t' => self.0.push(char),
                // These are invalid in XML and invisible in browsers.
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

    /// Appends an already built fragment.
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

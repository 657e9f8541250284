//! Collects the mentions of a message while its text is converted.

/// The people and rooms that one message mentions.
#[derive(Debug, Default)]
pub(super) struct Mentioned(pub(super) Vec<String>);

impl Mentioned {
    fn add(&mut self, entry: String) -> String {
        let token = format!("<{entry}>");
        if !self.0.contains(&entry) {
            self.0.push(entry);
        }
        token
    }

    /// The text that mentions the person of this name.
    pub(super) fn person(&mut self, name: &str) -> String {
        self.add(format!("@{name}"))
    }

    /// The text that refers to the room of this name.
    pub(super) fn room(&mut self, name: &str) -> String {
        self.add(format!("#{name}"))
    }
}

//! Makes user text safe to print on a terminal.

use hubbub_protocol::attachment::Attachment;

/// Indent for continuation lines, so that none looks like another message.
const INDENT: &str = "\n    ";

/// `text` without anything that would move the cursor or change colours.
pub(super) fn printable(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for char in text.chars() {
        match char {
            '\n' => shown.push_str(INDENT),
            '\t' => shown.push(char),
            _ if char.is_control() => {}
            _ => shown.push(char),
        }
    }
    shown
}

/// A message's text, followed by the names and ids of its files.
pub(super) fn with_files(text: &str, files: &[Attachment]) -> String {
    let files = files.iter().map(|file| format!("[{}, file {}]", file.name, file.id));
    printable(
        &Some(text.to_owned())
            .filter(|text| !text.is_empty())
            .into_iter()
            .chain(files)
            .collect::<Vec<_>>()
            .join(" "),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_spoof_messages_or_control_terminal() {
        assert_eq!(printable("plain, é 🎉"), "plain, é 🎉");
        assert_eq!(printable("a\r\n7 ada: b\u{1b}[2J\u{9b}31m"), "a\n    7 ada: b[2J31m");
    }
}

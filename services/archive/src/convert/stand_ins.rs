//! The words that a converter puts into a message in place of what its export lacks. Pure.
//!
//! They are lines at the end of the text: a note, or a file's name, perhaps as a link. Stored messages have them, so
//! their wording is permanent.

/// The text of a message that has neither words nor files.
pub(crate) const NO_TEXT: &str = "(a message without text in the export)";
/// What a note calls a file that no later export can bring.
pub(crate) const DELETED_FILE: &str = "a deleted file";
const NOTE_END: &str = ", not in the export)";

pub(crate) fn note(what: &str) -> String {
    format!("({what}{NOTE_END}")
}

/// Whether `line` is a note on something that another export may have.
pub(crate) fn is_note(line: &str) -> bool {
    line == NO_TEXT || line.starts_with('(') && line.ends_with(NOTE_END) && line != note(DELETED_FILE)
}

/// Whether `line` stands for the file of this name.
pub(crate) fn is_for(line: &str, name: &str) -> bool {
    let line = line.replace('\\', "");
    line == name || line == note(name) || line.starts_with(&format!("[{name}]("))
}

/// `text` without what stands for these files.
pub(crate) fn without(text: &str, names: &[&str]) -> String {
    let mut lines: Vec<&str> = text.split('\n').collect();
    for name in names {
        let named = lines.iter().rposition(|line| is_for(line, name));
        if let Some(at) = named.or_else(|| lines.iter().rposition(|line| is_note(line))) {
            lines.remove(at);
        }
    }
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_stand_ins_for_given_files_are_removed() {
        let text = "see a.pdf\n[a.pdf](https://old.example/1)\n[b.pdf](https://old.example/2)";
        assert_eq!(without(text, &["a.pdf"]), "see a.pdf\n[b.pdf](https://old.example/2)");
        assert_eq!(without(&note("photo"), &["photo_1.png"]), "");
        assert_eq!(without(&note(DELETED_FILE), &["a.pdf"]), note(DELETED_FILE));
    }
}

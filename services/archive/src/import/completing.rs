//! Exports of one message differ in the files that they include. The message gets the files of all of them.
//!
//! # Invariants
//!
//! * A text that differs only by [`stand_ins`] is no edit, whichever export comes first.
//! * A file that was removed here does not come back.

use hubbub_protocol::{
    attachment::Attachment,
    error::{ErrorCode, Refusal},
    file_name,
    limits::FILES_MAX,
    message::MessageState,
};

use super::{
    importer::Importer,
    matching::{ExistingMessage, Incoming},
};
use crate::{
    convert::stand_ins,
    left_out::SkipReason,
    line::{Line, LineFile},
};

/// What a stored message gains from a line.
pub(super) struct Completion {
    pub(super) text: String,
    pub(super) files: Vec<Attachment>,
}

fn has_note(text: &str) -> bool {
    text.lines().any(stand_ins::is_note)
}

fn is_same(file: &LineFile, stored: &Attachment) -> bool {
    file_name::shown(&file.name) == stored.name
}

/// The line's files that the message lacks. Exports number their files anew, so another name alone proves nothing.
fn lacking(line: &Line, state: &MessageState) -> Vec<LineFile> {
    let mut others: Vec<LineFile> = line.files.iter().take(FILES_MAX).cloned().collect();
    let surplus = others.len().saturating_sub(state.files.len());
    for stored in &state.files {
        if let Some(at) = others.iter().position(|file| is_same(file, stored)) {
            others.remove(at);
        }
    }
    let is_missed = |file: &LineFile| {
        let is_in = |text: &str| text.lines().any(|one| stand_ins::is_for(one, &file.name));
        is_in(&state.text) && !is_in(&line.text)
    };
    let missed = others.iter().filter(|file| is_missed(file)).count();
    others.sort_by_key(|file| !is_missed(file));
    others.truncate(surplus.max(missed).min(FILES_MAX.saturating_sub(state.files.len())));
    others
}

/// The line's text without its stand-ins for what the message has.
fn without_stand_ins(line: &Line, state: &MessageState) -> String {
    let absent = state.files.iter().filter(|stored| !line.files.iter().any(|file| is_same(file, stored)));
    let names: Vec<&str> = absent.map(|stored| stored.name.as_str()).collect();
    // Some exports name a missing file within the text.
    let is_poorer = has_note(&line.text) && !has_note(&state.text)
        || line.files.is_empty() && names.iter().any(|name| state.text.is_empty() || line.text.contains(name));
    if line.text == state.text || is_poorer && !line.edited {
        state.text.clone()
    } else {
        stand_ins::without(&line.text, &names)
    }
}

/// The release in a node's status, unless it is this one.
fn other_release(status: &[u8]) -> Option<String> {
    let status: serde_json::Value = serde_json::from_slice(status).ok()?;
    status["version"].as_str().filter(|version| *version != env!("CARGO_PKG_VERSION")).map(str::to_owned)
}

impl Importer {
    /// Nodes before 0.14.0 cannot read `message.completed`. One that has stopped cannot start on the upgraded tables.
    async fn check_releases(&mut self) -> Result<(), Refusal> {
        if self.is_one_release {
            return Ok(());
        }
        for (node, status) in Box::pin(self.hub.node_statuses()).await {
            if let Some(release) = status.as_deref().and_then(other_release) {
                let message =
                    format!("node {node} runs {release}: finish the upgrade, and run the same import again");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
        }
        self.is_one_release = true;
        Ok(())
    }

    /// Creates the files that a stored message lacks, and leaves only real edits in the line's text.
    pub(super) async fn complete(
        &mut self,
        incoming: &mut Incoming,
        existing: &ExistingMessage,
        state: &MessageState,
    ) -> Result<Option<Completion>, Refusal> {
        let Incoming { number, line, .. } = incoming;
        if state.imported.is_none() || state.deleted || existing.is_room_deleted || line.is_deleted() {
            return Ok(None);
        }
        let mut new = Line { files: lacking(line, state), ..Line::default() };
        line.text = without_stand_ins(line, state);
        if !new.files.is_empty() && !self.files.has_content() && line.text == state.text {
            return Ok(None);
        }
        let is_edited = line.edited || existing.state.edited;
        let has_words = !is_edited && has_note(&state.text) && !has_note(&line.text);
        if new.files.is_empty() && !has_words {
            return Ok(None);
        }
        self.check_releases().await?;
        if new.files.is_empty() {
            return Ok(Some(Completion { text: line.text.clone(), files: Vec::new() }));
        }
        // A moved message does not know which files it lost before.
        if state.files_removed > 0 || state.moved.is_some() && line.text == state.text {
            self.left_out.add(SkipReason::FileRemoved, *number);
        } else if !self.files.store(&mut new, state.by).await? {
            self.left_out.add(SkipReason::File, *number);
        }
        let (stored, failed): (Vec<&LineFile>, Vec<&LineFile>) =
            new.files.iter().partition(|file| file.stored.is_some());
        let without = |text: &str, files: &[&LineFile]| {
            stand_ins::without(text, &files.iter().map(|file| file.name.as_str()).collect::<Vec<_>>())
        };
        let is_line_right = line.text == state.text || !is_edited && failed.is_empty();
        let text = if is_line_right { line.text.clone() } else { without(&state.text, &stored) };
        // What is still missing keeps its stand-in.
        if without(&text, &failed) == line.text {
            line.text.clone_from(&text);
        }
        let files: Vec<Attachment> = new.files.into_iter().filter_map(|file| file.stored).collect();
        Ok((!files.is_empty()).then_some(Completion { text, files }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_another_release_is_reported() {
        let of = |version: &str| other_release(serde_json::json!({"version": version}).to_string().as_bytes());
        assert_eq!(of("0.12.0").as_deref(), Some("0.12.0"));
        assert_eq!([of(env!("CARGO_PKG_VERSION")), other_release(b"")], [None, None]);
    }
}

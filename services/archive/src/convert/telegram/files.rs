//! The photos, stickers, voice messages and other files of a Telegram message.

use hubbub_markup::{
    fields::Fields as _,
    text::{literal, stacked},
};
use serde_json::Value;

use crate::{
    convert::{input::split_name, output::Output},
    line::Line,
};

/// The fields that name a file, each with the field that a rich message has instead if the file was not downloaded.
const FIELDS: [(&str, &str); 3] =
    [("photo", "photo_skip_reason"), ("file", "file_skip_reason"), ("contact_vcard", "")];

/// Adds the files of a message, or of a block of one.
pub(super) fn attach(out: &mut Output<'_>, folder: &str, line: &mut Line, message: &Value) {
    let (files, kind, name) = (out.files, message.text("media_type"), message.text("file_name"));
    // In place of a file that was not downloaded, the export has a sentence.
    let found = |field: &str| {
        Some(format!("{folder}{}", message[field].as_str()?)).filter(|file| files.size(file).is_some())
    };
    let emoji = message.text("sticker_emoji");
    for (field, skipped) in FIELDS {
        if !message[field].is_string() && !message[skipped].is_string() {
            continue;
        }
        let file = found(field);
        // No browser shows Telegram's own format for animations.
        let is_animation = kind == "sticker" && file.as_ref().is_some_and(|file| file.ends_with(".tgs"));
        let (file, name) = if is_animation { (found("thumbnail"), "") } else { (file, name) };
        if let Some(file) = file {
            let seconds = (kind == "voice_message").then(|| message.count("duration_seconds").unwrap_or(0));
            let (at, name) = (line.files.len(), if name.is_empty() { split_name(&file).1 } else { name });
            out.attach_voice(line, Some(&file), name, "", seconds.map(|seconds| seconds.saturating_mul(1_000)));
            if let Some(sticker) = line.files.get_mut(at).filter(|_| !emoji.is_empty()) {
                sticker.description = Some(emoji.to_owned());
            }
        } else if is_animation && !emoji.is_empty() {
            line.text = stacked([std::mem::take(&mut line.text), literal(emoji)]);
        } else {
            let what = match kind {
                "sticker" => format!("sticker {emoji}"),
                _ if !name.is_empty() => literal(name),
                "" => field.replace('_', " "),
                kind => kind.replace('_', " "),
            };
            out.note_missing(line, what.trim());
        }
    }
}

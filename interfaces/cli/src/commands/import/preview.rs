//! Formats an import preview.

use hubbub_archive::convert::preview::{Preview, RoomPreview};
use hubbub_base::config::units;

/// Rooms that are listed; `--json` has all.
const ROOMS_MAX: usize = 200;
/// Places that are listed for each reason.
const PLACES_MAX: usize = 50;

pub(super) fn in_words(file: &str, preview: &Preview) -> String {
    let Preview { format, conversations, people, messages, reactions, files, emoji, days, .. } = preview;
    let private = preview.rooms.iter().filter(|room| room.private).count();
    let span = preview
        .first_day
        .as_ref()
        .zip(preview.last_day.as_ref())
        .map(|(first, last)| format!(", from {first} to {last}"));
    let mut lines = vec![
        format!("{file}: {format}"),
        format!("  rooms     {} ({private} private), and {conversations} conversations", preview.rooms.len()),
        format!("  people    {people}"),
        format!("  messages  {messages}, with {reactions} reactions"),
        format!("  files     {files} ({}), and {emoji} custom emoji", units::of_size(preview.file_bytes)),
        format!("  days      {days}{}", span.unwrap_or_default()),
        "Rooms:".to_owned(),
    ];
    let room = |room: &RoomPreview| {
        format!("  {:>8}  {}{}", room.messages, room.name, if room.private { " (private)" } else { "" })
    };
    lines.extend(preview.rooms.iter().take(ROOMS_MAX).map(room));
    lines.extend(
        (preview.rooms.len() > ROOMS_MAX).then(|| format!("  and {} more", preview.rooms.len() - ROOMS_MAX)),
    );
    lines.extend((!preview.left_out.is_empty()).then(|| "Will not be imported:".to_owned()));
    for omission in &preview.left_out {
        lines.push(format!("  {:>8}  {}", omission.count, omission.why));
        let places = &omission.places[..omission.places.len().min(PLACES_MAX)];
        let more = if places.len() < omission.places.len() { " (`--json` lists more)" } else { "" };
        lines.push(format!("            such as {}{more}", places.join("; ")));
    }
    let option = |warning: &str| if warning.ends_with("as private") { " with `--private ROOM`" } else { "" };
    lines.extend(preview.warnings.iter().map(|warning| format!("Note: {warning}{}", option(warning))));
    // Names come from the export, and must not control the terminal.
    lines.join("\n").replace(|char: char| char.is_control() && char != '\n', " ")
}

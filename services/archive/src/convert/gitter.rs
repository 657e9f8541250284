//! Messages as Gitter's API gave them: a file for each room, which is named after the file.

use hubbub_markup::{
    fields::Fields as _,
    text::{outside_code, replace_words, with_everyone},
};
use serde_json::Value;

use super::{
    input::{ConvertError, stem_of},
    json::JsonReader,
    mentioned::Mentioned,
    output::{Output, UNREADABLE},
};
use crate::line::{Line, PersonLine, RoomLine};

fn person(out: &mut Output<'_>, user: &Value) -> String {
    out.person(&format!("gitter:{}", user.text("id")), |_| PersonLine {
        person: user.text("username").to_owned(),
        display: Some(user.text("displayName").to_owned()),
        ..PersonLine::default()
    })
}

fn message(out: &mut Output<'_>, room: &str, message: &Value) -> Result<(), ConvertError> {
    let (user, mut mentioned) = (person(out, &message["fromUser"]), Mentioned::default());
    let text = outside_code(message.text("text"), &mut |part| {
        replace_words(&with_everyone(part, "/all"), '@', &mut |name| {
            let one = message
                .list("mentions")
                .iter()
                .find(|one| one.text("screenName").eq_ignore_ascii_case(name) && one["userId"].is_string())?;
            Some(mentioned.person(&out.named_person(&format!("gitter:{}", one.text("userId")), name)))
        })
    });
    let first = if message["threadMessageCount"].as_i64() > Some(0) {
        message.text("id")
    } else {
        message.text("parentId")
    };
    let kind = if text.is_empty() { Some("deleted") } else { message.flag("status").then_some("action") };
    out.message(Line {
        id: format!("gitter:{}", message.text("id")),
        room: room.to_owned(),
        user,
        ts: message.text("sent").to_owned(),
        text,
        thread: Some(first).filter(|first| !first.is_empty()).map(|first| format!("gitter:{first}")),
        kind: kind.map(str::to_owned),
        edited: message["editedAt"].is_string(),
        mentions: mentioned.0,
        ..Line::default()
    })
}

pub(super) fn convert(out: &mut Output<'_>, names: &[&str]) -> Result<(), ConvertError> {
    // A mention has no display name, so the authors come first.
    for name in names {
        JsonReader::open(out.files, name)?.all(&mut |one| {
            one.get("fromUser").map(|user| person(out, user));
            Ok(())
        })?;
    }
    for name in names {
        let room = out.room_of_unknown_access(
            stem_of(name),
            RoomLine { room: stem_of(name).to_owned(), ..RoomLine::default() },
        );
        JsonReader::open(out.files, name)?.all(&mut |one| {
            if one["sent"].is_string() {
                return message(out, &room, &one);
            }
            out.preview.leave_out(UNREADABLE, name);
            Ok(())
        })?;
    }
    Ok(())
}

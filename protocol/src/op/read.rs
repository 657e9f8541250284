//! Reads a request's fields; each refusal names the field that is wrong.

use serde_json::Value;

use super::{Intents, Mode, Op, WatchTarget, page};
use crate::{
    emoji::Emoji,
    error::Refusal,
    fields::Fields,
    limits::{
        DEVICE_CHARS_MAX, FILES_MAX, PAGE_DEFAULT, PAGE_MAX, REASON_CHARS_MAX, STATUS_CHARS_MAX, SUBSCRIPTIONS_MAX,
        WATCH_USERS_MAX,
    },
    names,
    push::Status,
    rest::SearchQuestion,
    sync::{CONVERSATIONS, ListCursors},
    text::optional_line,
};

impl Op {
    pub(super) fn read(op: &str, fields: Fields<'_>) -> Result<Self, Refusal> {
        Ok(match op {
            "identify" => {
                let device = fields.maybe_text("device")?.unwrap_or_default();
                let intents = fields.texts("intents", 64)?;
                Self::Identify {
                    token: fields.text("token")?.into(),
                    device: optional_line("device", device, DEVICE_CHARS_MAX)?,
                    intents: intents.map_or(Intents::ALL, |names| Intents::named(&names)),
                }
            }
            "resume" => Self::Resume {
                token: fields.text("token")?.into(),
                session: fields.text("session")?.into(),
                cursors: fields.cursors("cursors", SUBSCRIPTIONS_MAX)?,
            },
            "heartbeat" => Self::Heartbeat,
            "reauth" => Self::Reauth { token: fields.text("token")?.into() },
            "subscribe" => {
                Self::Subscribe { room: fields.room()?, after: fields.maybe_seq("after")?, mode: mode(fields)? }
            }
            "unsubscribe" => Self::Unsubscribe { room: fields.room()? },
            "send" => Self::Send {
                room: fields.room()?,
                key: fields.key()?,
                text: fields.text("text")?,
                reply_to: fields.maybe_seq("reply_to")?,
                files: fields.texts("files", FILES_MAX)?.unwrap_or_default(),
                retry: fields.flag("retry")?,
                also_to_room: fields.flag("also_to_room")?,
            },
            "edit" => Self::Edit { room: fields.room()?, seq: fields.seq("seq")?, text: fields.text("text")? },
            "delete" => {
                let reason = fields.maybe_text("reason")?;
                let reason = reason.map(|text| optional_line("reason", text, REASON_CHARS_MAX)).transpose()?;
                Self::Delete { room: fields.room()?, seq: fields.seq("seq")?, reason }
            }
            "react" => Self::React { room: fields.room()?, seq: fields.seq("seq")?, emoji: emoji(fields)? },
            "unreact" => Self::Unreact { room: fields.room()?, seq: fields.seq("seq")?, emoji: emoji(fields)? },
            "pin" => Self::Pin { room: fields.room()?, seq: fields.seq("seq")? },
            "unpin" => Self::Unpin { room: fields.room()?, seq: fields.seq("seq")? },
            "history" => Self::History {
                room: fields.room()?,
                page: page(fields)?,
                limit: fields.limit(PAGE_DEFAULT, PAGE_MAX)?,
            },
            "thread" => {
                let title = fields.maybe_text("title")?;
                let title = title.map(|text| names::checked("title", text)).transpose()?;
                Self::Thread { room: fields.room()?, seq: fields.seq("seq")?, title }
            }
            "typing" => Self::Typing { room: fields.room()? },
            "read" => Self::Read { room: fields.room()?, seq: fields.seq("seq")? },
            "presence" => {
                let text = fields.maybe_text("text")?;
                Self::Presence {
                    status: status(fields)?,
                    text: text.map(|text| optional_line("text", text, STATUS_CHARS_MAX)).transpose()?,
                    emoji: fields.maybe_text("emoji")?.map(|text| Emoji::parse(&text)).transpose()?,
                }
            }
            "watch" => Self::Watch(watched(fields)?),
            "search" => Self::Search(Box::new(searched(fields)?)),
            "sync" => Self::Sync {
                cursors: list_cursors(fields)?,
                hidden: fields.flag("hidden")?,
                preferences: fields.maybe_text("preferences")?,
            },
            "visibility" => Self::Visibility { hidden: fields.flag("hidden")? },
            other => {
                let other: String = other.chars().take(32).collect();
                return Err(Refusal::field("op", format!("there is no op `{other}`")));
            }
        })
    }
}

fn mode(fields: Fields<'_>) -> Result<Mode, Refusal> {
    match fields.maybe_text("mode")?.as_deref() {
        None | Some("live") => Ok(Mode::Live),
        Some("unread") => Ok(Mode::Unread),
        Some(_) => Err(Refusal::field("mode", "`mode` is `live` or `unread`")),
    }
}

/// Keys that name no list are left out, as are those of `resume` that name no room.
fn list_cursors(fields: Fields<'_>) -> Result<ListCursors, Refusal> {
    let wrong = || Refusal::field("cursors", "`cursors` must be a map from community to the text of its cursor");
    let mut cursors = ListCursors::new();
    let Some(given) = fields.0.get("cursors").filter(|given| !given.is_null()) else { return Ok(cursors) };
    for (list, cursor) in given.as_object().ok_or_else(wrong)? {
        let cursor = cursor.as_str().ok_or_else(wrong)?;
        let list = if list == CONVERSATIONS { Some(None) } else { list.parse().ok().map(Some) };
        cursors.extend(list.map(|list| (list, cursor.to_owned())));
    }
    Ok(cursors)
}

fn emoji(fields: Fields<'_>) -> Result<Emoji, Refusal> {
    fields.text("emoji").and_then(|text| Emoji::parse(&text))
}

fn status(fields: Fields<'_>) -> Result<Status, Refusal> {
    let wrong = || Refusal::field("status", "`status` is `online`, `idle`, `dnd` or `invisible`");
    Status::settable(&fields.text("status")?).ok_or_else(wrong)
}

fn watched(fields: Fields<'_>) -> Result<WatchTarget, Refusal> {
    if let Some(users) = fields.users("users", WATCH_USERS_MAX)? {
        return Ok(match fields.0.get("room") {
            None | Some(Value::Null) => WatchTarget::Users(users),
            Some(_) => WatchTarget::UsersAndList { users, room: fields.room()? },
        });
    }
    let wrong = || {
        Refusal::field("window", format!("`window` is [from, to] with from < to, at most {WATCH_USERS_MAX} apart"))
    };
    let room = fields.room()?;
    let window = fields.0.get("window").and_then(Value::as_array).ok_or_else(wrong)?;
    let [from, to] = window.as_slice() else {
        return Err(wrong());
    };
    let (from, to) = (from.as_u64().ok_or_else(wrong)?, to.as_u64().ok_or_else(wrong)?);
    if from >= to || to - from > WATCH_USERS_MAX as u64 {
        return Err(wrong());
    }
    Ok(WatchTarget::Members { room, from, to })
}

/// The search parameters; the search code parses their values.
fn searched(fields: Fields<'_>) -> Result<SearchQuestion, Refusal> {
    let limit = fields.maybe_number("limit")?;
    Ok(SearchQuestion {
        q: fields.maybe_text("q")?,
        community: fields.maybe_text("community")?,
        room: fields.maybe_text("room")?,
        from: fields.maybe_text("from")?,
        has: fields.maybe_text("has")?,
        before: fields.maybe_text("before")?,
        after: fields.maybe_text("after")?,
        sort: fields.maybe_text("sort")?,
        limit: limit.map(|limit| i64::try_from(limit).unwrap_or(i64::MAX)),
        cursor: fields.maybe_text("cursor")?,
        counts: fields.flag("counts")?.then_some(true),
        zone: fields.maybe_text("zone")?,
    })
}

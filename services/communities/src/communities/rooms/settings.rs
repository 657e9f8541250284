//! Validates and applies changes to a room's settings.

use std::collections::BTreeSet;

use hubbub_protocol::{
    error::Refusal,
    limits::{FORUM_TAGS_MAX, POST_TAGS_MAX, TOPIC_CHARS_MAX},
    names,
    rest::{UpdateRoom, checked_retention},
    room::RoomKind,
    text::optional_line,
};
use hubbub_storage::metadata::{Policy, Room};
use serde_json::{Map, Value};

/// Longest pause of slow mode: six hours.
const SLOW_MODE_S_MAX: u32 = 21_600;
/// Longest time before idle threads are listed as archived: a year.
const AUTO_ARCHIVE_S_MAX: u32 = 365 * 24 * 3_600;

/// Applies `change` to `room`, and returns the changed fields with their new values.
///
/// # Errors
/// `bad_request`.
pub(crate) fn apply(change: UpdateRoom, room: &mut Room) -> Result<Map<String, Value>, Refusal> {
    let UpdateRoom { name, topic, category, position, private, slow_mode_s, archived, published, .. } =
        change.clone();
    let before = fields(room);
    apply_to_threads(change, room)?;
    if let Some(name) = name {
        room.name = names::checked("name", name)?;
    }
    if let Some(topic) = topic {
        room.topic = optional_line("topic", topic, TOPIC_CHARS_MAX)?;
    }
    if let Some(category) = category {
        let category = Some(category).filter(|category| !category.is_empty());
        room.category = category.map(|text| names::checked("category", text)).transpose()?;
    }
    if let Some(position) = position {
        if !(0..=100_000).contains(&position) {
            return Err(Refusal::field("position", "`position` must be from 0 to 100000"));
        }
        room.position = position;
    }
    if let Some(slow_mode_s) = slow_mode_s {
        if slow_mode_s > SLOW_MODE_S_MAX {
            let message = format!("`slow_mode_s` must be from 0 to {SLOW_MODE_S_MAX}");
            return Err(Refusal::field("slow_mode_s", message));
        }
        room.slow_mode_s = slow_mode_s;
    }
    if let Some(archived) = archived {
        room.archived = archived;
    }
    if let Some(private) = private {
        if room.community.is_none() || room.parent.is_some() {
            return Err(Refusal::field("private", "only rooms of a community can be made private"));
        }
        room.private = private;
    }
    if let Some(published) = published {
        if published && room.private {
            return Err(Refusal::field(
                "published",
                "a private room cannot be published: open it to all members first",
            ));
        }
        room.published = published;
    }
    // Reopening the room must not republish it automatically.
    if room.private && room.published {
        room.published = false;
    }
    // Forms submit every field, so report only those that changed.
    let changed = fields(room).into_iter().zip(before).filter(|(after, before)| after != before);
    Ok(changed.map(|((field, value), _)| (field.to_owned(), value)).collect())
}

/// The existing category that reads like `name`, so that `staff` does not become an open twin of `Staff`; else `name`.
pub(super) fn existing_category(name: &str, rooms: &[Room], policy: &Policy) -> String {
    let stored = policy.categories.iter().map(|category| &category.name);
    let all: Vec<&String> = stored.chain(rooms.iter().filter_map(|room| room.category.as_ref())).collect();
    let same = all.iter().find(|known| **known == name);
    let needle = names::folded(name);
    same.or_else(|| all.iter().find(|known| names::folded(known) == needle))
        .map_or(name, |known| known.as_str())
        .to_owned()
}

/// The settings of threads, and those of a room for its threads.
fn apply_to_threads(change: UpdateRoom, room: &mut Room) -> Result<(), Refusal> {
    let (is_thread, is_forum) = (room.kind == RoomKind::Thread, room.kind == RoomKind::Forum);
    for (field, is_misplaced, owner) in [
        ("tags", change.tags.is_some() && !is_thread && !is_forum, "forums and their posts"),
        ("require_tag", change.require_tag.is_some() && !is_forum, "forums"),
        (
            "link_previews",
            change.link_previews.is_some() && (is_thread || room.community.is_none()),
            "rooms of communities",
        ),
        (
            "retention_days",
            change.retention_days.is_some() && (is_thread || room.community.is_none()),
            "rooms of communities",
        ),
        ("locked", change.locked.is_some() && !is_thread, "threads"),
        ("solved", change.solved.is_some() && !is_thread, "threads"),
        ("answer", change.answer.is_some() && !is_thread, "threads"),
        (
            "auto_archive_s",
            change.auto_archive_s.is_some() && (is_thread || room.community.is_none()),
            "rooms with threads",
        ),
    ] {
        if is_misplaced {
            return Err(Refusal::field(field, format!("only {owner} have `{field}`")));
        }
    }
    if change.auto_archive_s > Some(AUTO_ARCHIVE_S_MAX) {
        let message = format!("`auto_archive_s` must be from 0 to {AUTO_ARCHIVE_S_MAX}");
        return Err(Refusal::field("auto_archive_s", message));
    }
    if let Some(tags) = change.tags {
        room.tags = checked_tags(tags, if is_forum { FORUM_TAGS_MAX } else { POST_TAGS_MAX })?;
    }
    room.require_tag = change.require_tag.unwrap_or(room.require_tag);
    room.link_previews = change.link_previews.unwrap_or(room.link_previews);
    room.retention_days =
        checked_retention("retention_days", change.retention_days.unwrap_or(room.retention_days))?;
    room.locked = change.locked.unwrap_or(room.locked);
    let is_answered = change.answer.map(|answer| answer.is_some());
    if is_answered.zip(change.solved).is_some_and(|(is_answered, solved)| is_answered != solved) {
        return Err(Refusal::field("solved", "`answer` sets `solved` too: leave `solved` out"));
    }
    room.solved = is_answered.or(change.solved).unwrap_or(room.solved);
    room.answer = change.answer.unwrap_or(room.answer).filter(|_| room.solved);
    room.auto_archive_s = change.auto_archive_s.or(room.auto_archive_s);
    Ok(())
}

fn checked_tags(tags: Vec<String>, most: usize) -> Result<Vec<String>, Refusal> {
    let distinct: BTreeSet<String> = tags.iter().map(|tag| names::folded(tag)).collect();
    if tags.len() > most || distinct.len() < tags.len() {
        return Err(Refusal::field("tags", format!("`tags` has at most {most} different names")));
    }
    tags.into_iter().map(|tag| names::checked("tags", tag)).collect()
}

/// Checks the tags of a post in `forum`. It may keep those in `before` that the forum no longer offers.
pub(crate) fn check_post_tags(forum: &Room, tags: &[String], before: &[String]) -> Result<(), Refusal> {
    checked_tags(tags.to_vec(), POST_TAGS_MAX)?;
    if let Some(tag) = tags.iter().find(|tag| !forum.tags.contains(tag) && !before.contains(tag)) {
        return Err(Refusal::field("tags", format!("this room has no tag `{tag}`")));
    }
    if tags.is_empty() && forum.require_tag && !forum.tags.is_empty() {
        return Err(Refusal::field("tags", "posts in this forum need at least one tag"));
    }
    Ok(())
}

/// The editable fields, under their names in the request.
fn fields(room: &Room) -> [(&'static str, Value); 16] {
    [
        ("name", room.name.clone().into()),
        ("topic", room.topic.clone().into()),
        ("category", room.category.clone().into()),
        ("position", room.position.into()),
        ("slow_mode_s", room.slow_mode_s.into()),
        ("archived", room.archived.into()),
        ("private", room.private.into()),
        ("published", room.published.into()),
        ("tags", room.tags.clone().into()),
        ("require_tag", room.require_tag.into()),
        ("locked", room.locked.into()),
        ("link_previews", room.link_previews.into()),
        ("solved", room.solved.into()),
        ("answer", room.answer.map(|seq| seq.0).into()),
        ("auto_archive_s", room.auto_archive_s.into()),
        ("retention_days", room.retention_days.into()),
    ]
}

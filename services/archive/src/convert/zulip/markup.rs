//! What Zulip writes differently from Hubbub's Markdown: fenced quotes, times, emoji and polls.

use std::collections::{BTreeSet, HashMap};

use hubbub_markup::{
    fields::Fields as _,
    text::{literal, poll, replace_after, until},
    times::time_in_words,
};
use hubbub_protocol::emoji::Emoji;
use serde_json::Value;
use time::{OffsetDateTime, format_description::well_known::Rfc3339};

/// The emoji with these code points, such as `1f44d`.
pub(super) fn emoji_of(code: &str) -> Option<String> {
    code.split('-').map(|point| u32::from_str_radix(point, 16).ok().and_then(char::from_u32)).collect()
}

/// Replaces the names of emoji, many of which are Zulip's own, with what the message's HTML shows for them.
pub(super) fn with_emoji(text: &str, html: &str) -> String {
    let shown = html.split("class=\"emoji emoji-").skip(1).filter_map(|span| {
        Some((until(span.split_once('>')?.1, "<")?.trim_matches(':'), Emoji::from(emoji_of(until(span, "\"")?)?)))
    });
    let shown: HashMap<&str, Emoji> = shown.collect();
    replace_after(text, ':', false, &mut |after| {
        let name = until(after, ":")?;
        Some((name.len() + 1, shown.get(name)?.to_string()))
    })
}

/// Replaces `<time:2024-03-30T10:00:00+01:00>`.
pub(super) fn with_times(text: &str) -> String {
    replace_after(text, '<', false, &mut |after| {
        let time = until(after.strip_prefix("time:")?, ">")?;
        let seconds = OffsetDateTime::parse(time, &Rfc3339).map(OffsetDateTime::unix_timestamp).ok();
        let words = seconds.or_else(|| time.parse().ok()).and_then(time_in_words);
        Some(("time:>".len() + time.len(), words.unwrap_or_else(|| time.to_owned())))
    })
}

/// The result of a poll, from the sender and the content of its submessages in order; `None` for other widgets.
pub(super) fn poll_result(submessages: &[(i64, Value)]) -> Option<String> {
    let first = &submessages.first().filter(|(_, first)| first.text("widget_type") == "poll")?.1["extra_data"];
    let canned = first.list("options").iter().enumerate();
    let mut options: Vec<(String, &str)> =
        canned.map(|(at, option)| (format!("canned,{at}"), option.as_str().unwrap_or_default())).collect();
    let (mut question, mut voters) = (first.text("question"), HashMap::<&str, BTreeSet<i64>>::new());
    for (sender, change) in submessages {
        match change.text("type") {
            "question" => question = change.text("question"),
            "new_option" => options.push((format!("{sender},{}", change.id("idx")), change.text("option"))),
            "vote" if change["vote"] == 1 => _ = voters.entry(change.text("key")).or_default().insert(*sender),
            "vote" => _ = voters.entry(change.text("key")).or_default().remove(sender),
            _ => {}
        }
    }
    let votes = |key: &str| voters.get(key).map_or(0, |voters| voters.len() as u64);
    Some(poll(&literal(question), options.iter().map(|(key, option)| (literal(option), votes(key)))))
}

/// Turns fenced quotes and spoilers into Hubbub's.
pub(super) fn without_fences(text: &str) -> String {
    let (mut out, mut open): (Vec<String>, Vec<(&str, &str)>) = (Vec::new(), Vec::new());
    for line in text.split('\n') {
        let info = line.trim_start_matches(['`', '~']);
        let (fence, info) = (&line[..line.len() - info.len()], info.split_whitespace().next().unwrap_or_default());
        let is_ours = |kind: &str| matches!(kind, "quote" | "quoted" | "spoiler");
        let (quotes, inner) =
            (open.iter().filter(|(_, kind)| kind.starts_with("quote")).count(), open.last().map(|(_, kind)| *kind));
        let is_fence = if info.is_empty() && open.last().is_some_and(|(opening, _)| *opening == fence) {
            open.pop().is_some_and(|(_, kind)| is_ours(kind))
        } else if fence.len() >= 3 && inner.is_none_or(is_ours) && open.len() < 8 {
            open.push((fence, info));
            is_ours(info)
        } else {
            false
        };
        let mark = if inner == Some("spoiler") && fence.len() < 3 && !line.trim().is_empty() { "||" } else { "" };
        out.extend((!is_fence).then(|| format!("{}{mark}{line}{mark}", "> ".repeat(quotes))));
    }
    out.join("\n")
}

//! Slack's text, blocks and attachments as Markdown.

use serde_json::Value;

use crate::{
    fields::Fields as _,
    text::{
        bold, doubled_marks, link, literal, quoted, replace_after, stacked, unescaped, until, with_known_emoji,
        with_plain_underscores,
    },
};

/// Gives the text for `@U024BE7LH` or `#C024BE7LR`, if that person or channel is known. It may also give one for
/// `!everyone` and `!here`.
pub type Mention<'a> = dyn FnMut(&str) -> Option<String> + 'a;

/// Placeholder for a link or a mention while the surrounding text is converted.
const PLACEHOLDER: char = '\0';

/// Converts the content of angle brackets: a link, a mention or a command.
fn bracketed(inner: &str, mention: &mut Mention<'_>) -> Option<String> {
    let (target, label) = inner.split_once('|').unwrap_or((inner, ""));
    // The bracket before it is then part of the text, as in `<<https://ci.example|job>>`.
    if target.contains('<') || label.contains("<http") {
        return None;
    }
    let (target, label) = (unescaped(target), unescaped(label));
    match target.split_at_checked(1)? {
        (sign @ ("@" | "#"), id) => Some(
            mention(&target).unwrap_or_else(|| format!("{sign}{}", if label.is_empty() { id } else { &label })),
        ),
        ("!", "channel" | "everyone" | "group" | "all") => {
            mention("!everyone").or_else(|| Some("@everyone".to_owned()))
        }
        ("!", "here") => mention("!here").or_else(|| Some("@here".to_owned())),
        ("!", _) => Some(label),
        _ if target.starts_with("http") || target.starts_with("mailto:") => Some(link(&label, &target)),
        // Markdown links no other scheme.
        _ if target.contains("://") && !target.contains(' ') && !label.is_empty() && label != target => {
            Some(format!("{label} ({target})"))
        }
        _ if target.contains(':') && !target.contains(' ') => Some(if label.is_empty() { target } else { label }),
        _ => None,
    }
}

fn prose(text: &str, mention: &mut Mention<'_>) -> String {
    let mut held = Vec::new();
    let text = replace_after(text, '<', false, &mut |after| {
        let inner = until(after, ">")?;
        held.push(bracketed(inner, mention)?);
        Some((inner.len() + 1, PLACEHOLDER.to_string()))
    });
    let text = with_plain_underscores(&unescaped(&with_known_emoji(&doubled_marks(&text))));
    let mut held = held.into_iter();
    text.split(PLACEHOLDER).map(|part| part.to_owned() + &held.next().unwrap_or_default()).collect()
}

/// Slack marks links inside code too.
fn code(text: &str) -> String {
    unescaped(&replace_after(text, '<', false, &mut |after| {
        let inner = until(after, ">").filter(|inner| inner.starts_with("http") || inner.starts_with("mailto:"))?;
        Some((inner.len() + 1, inner.split_once('|').map_or(inner, |(_, label)| label).to_owned()))
    }))
}

/// Adds the space that quotes need, and escapes lines that would become headings.
fn lines(text: &str) -> String {
    let (mut out, mut is_quoted) = (Vec::new(), false);
    for line in text.split('\n') {
        let opening = line.strip_prefix(">>>").filter(|_| !is_quoted);
        is_quoted |= opening.is_some();
        out.push(match line.strip_prefix('>') {
            _ if is_quoted => format!("> {}", opening.unwrap_or(line).trim_start()),
            Some(rest) if !rest.starts_with(' ') => format!("> {rest}"),
            _ if line.starts_with('#') && line.trim_start_matches('#').starts_with(' ') => format!("\\{line}"),
            _ => line.to_owned(),
        });
    }
    out.join("\n")
}

/// Converts Slack's `mrkdwn`.
pub fn text(mrkdwn: &str, mention: &mut Mention<'_>) -> String {
    let mrkdwn = mrkdwn.replace(PLACEHOLDER, "");
    let mut paragraphs = |part: &str| {
        let spans: Vec<&str> = part.split('`').collect();
        let span = |(at, span): (usize, &&str)| {
            if at % 2 == 1 && at + 1 < spans.len() { code(span) } else { prose(span, mention) }
        };
        lines(&spans.iter().enumerate().map(span).collect::<Vec<_>>().join("`"))
    };
    let (mut parts, mut rest) = (Vec::new(), mrkdwn.as_str());
    while let Some((before, (block, after))) =
        rest.split_once("```").and_then(|(before, after)| Some((before, after.split_once("```")?)))
    {
        parts.extend([paragraphs(before.trim_end()), format!("```\n{}\n```", code(block.trim_matches('\n')))]);
        rest = after.trim_start();
    }
    parts.push(paragraphs(rest));
    stacked(parts)
}

/// A text object of a block: plain, or `mrkdwn`.
fn text_object(object: &Value, mention: &mut Mention<'_>) -> String {
    match object.text("type") {
        "image" => String::new(),
        "button" if !object.text("url").is_empty() => link(object["text"].text("text"), object.text("url")),
        "mrkdwn" => text(object.text("text"), mention),
        _ => with_known_emoji(object.text("text")),
    }
}

/// An element of rich text, with what it contains.
fn rich_text(element: &Value, mention: &mut Mention<'_>) -> String {
    let mut inner: Vec<String> = element.list("elements").iter().map(|inner| rich_text(inner, mention)).collect();
    let words = match element.text("type") {
        "rich_text_list" => return stacked(inner.into_iter().map(|item| format!("- {item}"))),
        "rich_text_quote" => return quoted(&inner.concat()),
        "rich_text_preformatted" => return format!("```\n{}\n```", inner.concat()),
        "rich_text" => return stacked(inner),
        "link" => link(element.text("text"), element.text("url")),
        "emoji" => with_known_emoji(&format!(":{}:", element.text("name"))),
        "user" => bracketed(&format!("@{}", element.text("user_id")), mention).unwrap_or_default(),
        "channel" => bracketed(&format!("#{}", element.text("channel_id")), mention).unwrap_or_default(),
        "broadcast" => bracketed(&format!("!{}", element.text("range")), mention).unwrap_or_default(),
        _ => {
            inner.push(element.text("text").to_owned());
            inner.concat()
        }
    };
    let marks = [("code", "`"), ("italic", "_"), ("bold", "**"), ("strike", "~~")].into_iter();
    let marks = marks.filter(|(style, _)| element["style"].flag(style) && !words.trim().is_empty());
    words.replacen(
        words.trim(),
        &marks.fold(words.trim().to_owned(), |words, (_, mark)| format!("{mark}{words}{mark}")),
        1,
    )
}

fn block(block: &Value, mention: &mut Mention<'_>) -> String {
    match block.text("type") {
        "header" => format!("### {}", block["text"].text("text")),
        "divider" => "---".to_owned(),
        "markdown" => block.text("text").to_owned(),
        "image" => link(block.text("alt_text"), block.text("image_url")),
        "rich_text" => rich_text(block, mention),
        "context" | "actions" => {
            let parts = block.list("elements").iter().map(|element| text_object(element, mention));
            parts.filter(|part| !part.is_empty()).collect::<Vec<_>>().join(" · ")
        }
        _ => {
            let objects = [&block["text"]].into_iter().chain(block.list("fields")).chain([&block["accessory"]]);
            stacked(objects.map(|object| text_object(object, mention)))
        }
    }
}

fn attachment(one: &Value, mention: &mut Mention<'_>) -> String {
    let mut parts = vec![
        one.text("author_name").to_owned(),
        bold(&if one.text("title_link").is_empty() {
            text(one.text("title"), mention)
        } else {
            link(one.text("title"), one.text("title_link"))
        }),
        text(one.text("text"), mention),
    ];
    parts.extend(one.list("fields").iter().map(|field| {
        format!("{} {}", bold(&text(field.text("title"), mention)), text(&field.id("value"), mention))
            .trim()
            .to_owned()
    }));
    parts.extend(one.list("blocks").iter().map(|one| block(one, mention)));
    parts.extend([one.text("image_url").to_owned(), text(one.text("footer"), mention)]);
    let body =
        Some(stacked(parts)).filter(|body| !body.is_empty()).unwrap_or_else(|| text(one.text("fallback"), mention));
    let buttons = one.list("actions").iter().filter(|action| !action.text("url").is_empty());
    let buttons: Vec<String> = buttons.map(|action| link(action.text("text"), action.text("url"))).collect();
    stacked([text(one.text("pretext"), mention), quoted(&stacked([body, buttons.join(" · ")]))])
}

/// The text as typed, if the blocks show that it has no formatting.
fn unformatted(blocks: &[Value], plain: &str) -> Option<String> {
    let [block] = blocks else { return None };
    let [section] = block.list("elements") else { return None };
    let [only] = section.list("elements") else { return None };
    let is_plain =
        section.text("type") == "rich_text_section" && only.text("type") == "text" && only["style"].is_null();
    (is_plain && only.text("text") == unescaped(plain)).then(|| literal(only.text("text")))
}

/// Converts a whole message: its blocks or text, and all attachments except link previews.
pub fn message(message: &Value, mention: &mut Mention<'_>) -> String {
    let (blocks, plain) = (message.list("blocks"), message.text("text"));
    // For what people type, `text` says the same as the blocks; for a bot's blocks it is only a summary.
    let has_layout = plain.is_empty() || blocks.iter().any(|block| block.text("type") != "rich_text");
    let shown = if has_layout { stacked(blocks.iter().map(|one| block(one, mention))) } else { String::new() };
    let shown =
        if shown.is_empty() { unformatted(blocks, plain).unwrap_or_else(|| text(plain, mention)) } else { shown };
    let attachments = message
        .list("attachments")
        .iter()
        .filter(|one| one.any_text(&["from_url", "original_url"]).is_empty() || one.flag("is_share"));
    let attachments: Vec<String> = attachments.map(|one| attachment(one, mention)).collect();
    stacked([shown].into_iter().chain(attachments))
}

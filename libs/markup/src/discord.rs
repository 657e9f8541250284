//! Discord's text and embeds as Markdown.

use serde_json::Value;

use crate::{
    fields::Fields as _,
    text::{bold, link, outside_code, quoted, replace_after, stacked, until},
    times::time_in_words,
};

/// Converts Discord's Markdown dialect. `mention` returns the text for a known `@ID` or `#ID`.
pub fn text(content: &str, mention: &mut dyn FnMut(&str) -> Option<String>) -> String {
    let mut tag = |after: &str| {
        let inner = until(after, ">")?;
        let parts: Vec<&str> = inner.split(':').collect();
        let with = match parts[..] {
            ["" | "a", name, _] => format!(":{name}:"),
            ["t", seconds] | ["t", seconds, _] => time_in_words(seconds.parse().ok()?)?,
            ["http" | "https", ..] if !inner.contains(' ') => inner.to_owned(),
            _ => mention(&inner.replacen("@!", "@", 1))?,
        };
        Some((inner.len() + 1, with))
    };
    let content =
        outside_code(content, &mut |part| replace_after(part, '<', false, &mut tag).replace("\n-# ", "\n"));
    let content = content.strip_prefix("-# ").unwrap_or(&content);
    // Discord allows fences on the same line as the code; Hubbub needs them on their own lines.
    let (mut parts, mut rest) = (Vec::new(), content);
    while let Some((before, (block, after))) =
        rest.split_once("```").and_then(|(before, after)| Some((before, after.split_once("```")?)))
    {
        let is_language = |(first, _): &(&str, &str)| {
            first.chars().all(|char| char.is_ascii_alphanumeric() || "+#-".contains(char))
        };
        let (language, code) = block.split_once('\n').filter(is_language).unwrap_or(("", block));
        parts
            .extend([before.trim_end().to_owned(), format!("```{language}\n{}\n```", code.trim_end_matches('\n'))]);
        rest = after.trim_start();
    }
    let last = rest.strip_prefix(">>> ").map(|quote| ("", quote)).or_else(|| rest.split_once("\n>>> "));
    parts.extend(
        last.map_or_else(|| [rest.to_owned(), String::new()], |(before, quote)| [before.to_owned(), quoted(quote)]),
    );
    stacked(parts)
}

/// An embed as a quote.
#[must_use]
pub fn embed(embed: &Value) -> String {
    let plain = |content: &str| text(content, &mut |_| None);
    let mut parts = vec![
        embed["author"].text("name").to_owned(),
        bold(&link(embed.text("title"), embed.text("url"))),
        plain(embed.text("description")),
    ];
    parts.extend(
        embed
            .list("fields")
            .iter()
            .map(|field| format!("{} {}", bold(field.text("name")), plain(&field.id("value")))),
    );
    parts.extend(
        Some(embed["image"].any_text(&["canonicalUrl", "url"]).to_owned()).filter(|url| url.starts_with("http")),
    );
    parts.push(embed["footer"].text("text").to_owned());
    quoted(&stacked(parts))
}

//! GitHub's events as Markdown, for repositories whose webhook pointed at Discord's `/github`. Pure.

use serde_json::Value;

/// The commits of a push that are listed, and the characters shown of a title or a comment.
const COMMITS_MAX: usize = 5;
const CHARS_MAX: usize = 300;

/// The first line of untrusted text, without formatting.
fn line(text: &Value) -> String {
    let first = text.as_str().and_then(|text| text.trim_start().lines().next()).unwrap_or_default();
    let escaped = |char: char| "\\`*_~|[]".contains(char).then_some('\\').into_iter().chain([char]);
    first.chars().take(CHARS_MAX).flat_map(escaped).collect()
}

fn link(words: &str, url: &Value) -> String {
    url.as_str().map_or_else(|| words.to_owned(), |url| format!("[{words}]({url})"))
}

fn push(body: &Value) -> Option<String> {
    let commits = body["commits"].as_array().filter(|commits| !commits.is_empty())?;
    let count = format!("{} commit{}", commits.len(), if commits.len() == 1 { "" } else { "s" });
    let branch = line(&body["ref"]);
    let head = format!("pushed {} to {}", link(&count, &body["compare"]), branch.trim_start_matches("refs/heads/"));
    let commit = |one: &Value| {
        format!("\n- {} {}", link(&format!("{:.7}", line(&one["id"])), &one["url"]), line(&one["message"]))
    };
    Some(head + &commits.iter().take(COMMITS_MAX).map(commit).collect::<String>())
}

/// The text for an event, by its name in `X-GitHub-Event`. `None` for one that is not shown.
pub(super) fn text(event: &str, body: &Value) -> Option<String> {
    let action = body["action"].as_str().unwrap_or_default();
    let subject = ["issue", "pull_request", "discussion"].into_iter().find_map(|name| body.get(name));
    let titled = |url: &Value| subject.map(|one| link(&format!("#{} {}", one["number"], line(&one["title"])), url));
    let what = match (event, action) {
        ("push", _) => push(body)?,
        ("pull_request", "closed") if subject?["merged"] == true => {
            format!("merged {}", titled(&subject?["html_url"])?)
        }
        ("issues" | "pull_request", "opened" | "closed" | "reopened") | ("discussion", "created") => {
            format!("{action} {}", titled(&subject?["html_url"])?)
        }
        ("issue_comment" | "pull_request_review_comment" | "discussion_comment", "created") => {
            format!("commented on {}\n> {}", titled(&body["comment"]["html_url"])?, line(&body["comment"]["body"]))
        }
        ("pull_request_review", "submitted") => format!("reviewed {}", titled(&body["review"]["html_url"])?),
        ("release", "published") => {
            format!("released {}", link(&line(&body["release"]["tag_name"]), &body["release"]["html_url"]))
        }
        ("create" | "delete", _) => format!("{event}d the {} {}", line(&body["ref_type"]), line(&body["ref"])),
        ("fork", _) => "forked the repository".to_owned(),
        ("watch", _) => "starred the repository".to_owned(),
        _ => return None,
    };
    Some(format!("**{}**: {} {what}", line(&body["repository"]["full_name"]), line(&body["sender"]["login"])))
}

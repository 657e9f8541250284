//! A thread as a question with answers: for readers, and as schema.org `QAPage` data for search engines.
//!
//! The data holds nothing that the page does not show: no spoiler, and no name that is not published.

use serde_json::{Value, json};

use super::{
    html::Html,
    markup::{Names, plain},
    message::{self, ShownMessage},
};

/// Replies that the data repeats besides the accepted one. More would nearly double the page.
const SUGGESTED_MAX: usize = 5;

/// The messages on a thread's page. Only its first page has the question and the accepted answer.
pub(super) struct Discussion<'a> {
    pub(super) question: Option<&'a ShownMessage>,
    pub(super) accepted: Option<&'a ShownMessage>,
    pub(super) replies: &'a [ShownMessage],
    pub(super) names: &'a Names,
}

impl Discussion<'_> {
    /// Writes the question, the accepted answer, and then the replies in their order.
    pub(super) fn write(&self, html: &mut Html) {
        let Some(accepted) = self.accepted else {
            return message::write(html, self.question.into_iter().chain(self.replies), self.names, true);
        };
        message::write(html, self.question, self.names, true);
        message::write_accepted(html, accepted, self.names);
        // Skip the accepted answer if it is the first reply, or it would appear twice in a row.
        message::write(html, self.replies.iter().skip_while(|reply| reply.seq == accepted.seq), self.names, true);
    }

    /// The structured data of the page at `path`, for a thread with `count` replies. It needs a question and an answer.
    pub(super) fn data(&self, title: &str, origin: &str, path: &str, count: u64) -> Option<Value> {
        let answer = |message: &ShownMessage| self.post("Answer", message, &format!("{origin}{}", message.path));
        let others =
            self.replies.iter().filter(|reply| self.accepted.is_none_or(|accepted| accepted.seq != reply.seq));
        let suggested: Vec<Value> = others.take(SUGGESTED_MAX).map(answer).collect();
        let mut question = self.post("Question", self.question?, &format!("{origin}{path}"));
        (question["name"], question["answerCount"]) = (title.into(), count.into());
        match self.accepted {
            Some(accepted) => question["acceptedAnswer"] = answer(accepted),
            None if suggested.is_empty() => return None,
            None => {}
        }
        if !suggested.is_empty() {
            question["suggestedAnswer"] = suggested.into();
        }
        Some(json!({"@context": "https://schema.org", "@type": "QAPage", "mainEntity": question}))
    }

    fn post(&self, kind: &str, message: &ShownMessage, url: &str) -> Value {
        let mut text = plain(&message.blocks, self.names, usize::MAX);
        if text.is_empty() {
            let files = message.files.iter().map(|file| file.description.as_deref().unwrap_or(&file.name));
            text = files.collect::<Vec<_>>().join(", ");
        }
        let author = json!({"@type": "Person", "name": self.names.of(message.by)});
        let mut post =
            json!({"@type": kind, "text": text, "url": url, "author": author, "datePublished": message.ts});
        if let Some(edited_at) = message.edited_at {
            post["dateModified"] = json!(edited_at);
        }
        post
    }
}

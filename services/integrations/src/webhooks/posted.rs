//! Converts an incoming webhook's body to Markdown, marking the mentions that would notify on its platform. Pure.

use hubbub_markup::{discord, slack};
use hubbub_protocol::error::{ErrorCode, Refusal};
use serde_json::{Value, json};

use super::{
    github,
    mentions::{self, INTENDED, TAG},
};

/// Size limit for a form's fields, excluding files; the same as for any other body.
const FIELDS_BYTES_MAX: usize = 256 * 1024;
/// Discord's flag for a message that notifies nobody.
const SUPPRESS_NOTIFICATIONS: u64 = 1 << 12;

/// A body that was posted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Posted(Value);

fn bad(message: &str) -> Refusal {
    Refusal::new(ErrorCode::BadRequest, message)
}

fn is_payload(name: &str) -> bool {
    name == "payload" || name == "payload_json"
}

/// The fields of a `multipart/form-data` body. Files are dropped, so that the words beside them arrive.
fn form_data(body: &str) -> Result<Vec<(String, String)>, Refusal> {
    let boundary = format!("\r\n{}", body.lines().next().unwrap_or_default());
    let field = |part: &str| {
        let (head, value) = part.split_once("\r\n\r\n")?;
        let mut parameters = head.split([';', '\r']).map(str::trim);
        let name = parameters.find_map(|one| one.strip_prefix("name="))?.trim_matches('"');
        let is_file = head.contains("filename=") || head.contains("filename*=");
        (!is_file || is_payload(name)).then(|| (name.to_owned(), value.to_owned()))
    };
    let fields: Vec<_> = body.split(&boundary).filter_map(field).collect();
    if fields.iter().map(|(name, value)| name.len() + value.len()).sum::<usize>() > FIELDS_BYTES_MAX {
        let message = format!("a form has at most {FIELDS_BYTES_MAX} bytes beside its files");
        return Err(Refusal::new(ErrorCode::TooLarge, message));
    }
    Ok(fields)
}

/// Strips marker characters, so that untrusted input cannot forge them.
fn remove_marks(value: &mut Value) {
    match value {
        Value::String(text) => text.retain(|char| char != INTENDED && char != TAG),
        Value::Array(items) => items.iter_mut().for_each(remove_marks),
        Value::Object(fields) => fields.values_mut().for_each(remove_marks),
        _ => {}
    }
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The words and the link buttons of Discord's components.
fn component(one: &Value, mention: &mut slack::Mention<'_>) -> String {
    if let Some(url) = one["url"].as_str() {
        return slack::text(&format!("<{url}|{}>", one["label"].as_str().unwrap_or_default()), &mut |_| None);
    }
    let mut parts = vec![mentions::meant(&discord::text(one["content"].as_str().unwrap_or_default(), mention))];
    parts
        .extend(list(&one["components"]).iter().chain(one.get("accessory")).map(|inner| component(inner, mention)));
    parts.retain(|part| !part.is_empty());
    parts.join("\n")
}

impl Posted {
    pub(super) fn of(mut body: Value) -> Self {
        remove_marks(&mut body);
        Self(body)
    }

    /// Reads JSON, or a form with JSON in `payload` or `payload_json`. Scripts often send the wrong content type, so the
    /// body decides.
    ///
    /// # Errors
    /// `bad_request`, `too_large`.
    pub fn read(body: &[u8]) -> Result<Self, Refusal> {
        let body = String::from_utf8_lossy(body);
        let body = body.trim_start_matches('\u{feff}').trim_start();
        let json = |text: &str| {
            serde_json::from_str(text).map_err(|error| bad(&format!("the body is not valid JSON: {error}")))
        };
        let fields = match body.chars().next() {
            Some('{') => return json(body).map(Self::of),
            Some('-') => form_data(body)?,
            _ => form_urlencoded::parse(body.as_bytes()).into_owned().collect(),
        };
        match fields.iter().find(|(name, _)| is_payload(name)) {
            Some((_, payload)) => json(payload).map(Self::of),
            None => Ok(Self::of(fields.into_iter().collect())),
        }
    }

    /// The message for one of GitHub's events, which notifies nobody. `None` for an event that is not shown.
    #[must_use]
    pub fn of_github(&self, event: &str) -> Option<Self> {
        Some(Self(json!({"markdown": github::text(event, &self.0)?, "allowed_mentions": {}})))
    }

    fn words(&self, field: &str) -> Option<&str> {
        self.0[field].as_str().filter(|text| !text.trim().is_empty())
    }

    /// Whether it is in Discord's shape. Scripts that serve several platforms send the others' fields empty.
    #[must_use]
    pub fn is_discord(&self) -> bool {
        self.words("content").is_some()
            || ["embeds", "components"].iter().any(|name| !list(&self.0[name]).is_empty())
    }

    /// Whether an answer to a command is for the whole room.
    pub(super) fn is_for_room(&self) -> bool {
        self.0["response_type"] == "in_channel"
    }

    /// The platform whose ids it has.
    pub(super) fn platform(&self) -> &'static str {
        if self.is_discord() { "discord" } else { "slack" }
    }

    /// Its `allowed_mentions`, or what its platform allows without them.
    pub(super) fn allowed_mentions(&self) -> Value {
        let flags = &self.0["flags"];
        let flags = flags.as_u64().or_else(|| flags.as_str()?.parse().ok()).unwrap_or_default();
        match &self.0["allowed_mentions"] {
            _ if flags & SUPPRESS_NOTIFICATIONS != 0 => Value::Null,
            // Form fields carry it as a JSON string.
            Value::String(json) => serde_json::from_str(json).unwrap_or_default(),
            Value::Null if self.is_discord() && self.words("markdown").is_none() => json!({"parse": ["users"]}),
            Value::Null => json!({"parse": ["users", "roles", "everyone"]}),
            given => given.clone(),
        }
    }

    /// The bare words that notify without Slack's brackets. Mattermost uses Slack's format, and is recognised only
    /// by its extra fields.
    fn bare_words(&self) -> &'static [&'static str] {
        let link_names = &self.0["link_names"];
        if ["props", "priority"].iter().any(|field| self.0[field].is_object()) {
            &["channel", "all", "here"]
        } else if *link_names == true || *link_names == 1 || *link_names == "1" || *link_names == "true" {
            &["channel", "everyone", "here"]
        } else {
            &[]
        }
    }

    /// Its text. `mention` gives the text for `@ID` or `#ID`.
    pub(super) fn text(&self, mention: &mut slack::Mention<'_>) -> String {
        let own = self.words("markdown").map(str::to_owned);
        let own = own.or_else(|| Some(discord::text(self.words("content")?, mention)));
        let mut slack = json!({"attachments": self.0["attachments"]});
        if own.is_none() {
            slack["blocks"] = self.0["blocks"].clone();
            slack["text"] =
                mentions::with_meant_words(self.words("text").unwrap_or_default(), self.bare_words()).into();
        }
        let slack = slack::message(&slack, &mut |target| {
            let text = target.strip_prefix('!').map(|word| format!("@{word}")).or_else(|| mention(target))?;
            Some(mentions::meant(&text))
        });
        let mut parts = vec![mentions::meant(&own.unwrap_or_default()), slack];
        parts.extend(list(&self.0["embeds"]).iter().map(discord::embed));
        parts.extend(list(&self.0["components"]).iter().map(|one| component(one, mention)));
        parts.retain(|part| !part.is_empty());
        parts.join("\n\n")
    }
}

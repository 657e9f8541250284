//! The errors with which providers refuse a request (RFC 6749, sections 4.1.2.1 and 5.2).

use std::fmt;

use hubbub_protocol::error::{ErrorCode, Refusal};
use serde_json::Value;

use super::{provider::Provider, tokens::text};

const CODE_CHARS_MAX: usize = 64;
const DESCRIPTION_CHARS_MAX: usize = 400;

/// A provider's error, sanitised for logging: anyone can put one in a callback URL.
#[derive(Debug)]
pub struct ProviderError {
    pub(super) code: String,
    description: String,
}

impl ProviderError {
    /// From the parameters `error` and `error_description`.
    #[must_use]
    pub fn new(code: &str, description: &str) -> Self {
        let code = code.chars().filter(|char| char.is_ascii_alphanumeric() || matches!(char, '_' | '.' | '-'));
        let words = description.split_whitespace().map(|word| if word.contains('@') { "…" } else { word });
        Self {
            code: code.take(CODE_CHARS_MAX).collect(),
            description: words.collect::<Vec<_>>().join(" ").chars().take(DESCRIPTION_CHARS_MAX).collect(),
        }
    }

    /// The error in a response, if it has one. Some providers repeat the request's `secrets` in it.
    pub(super) fn in_body(body: &Value, secrets: [&str; 2]) -> Option<Self> {
        let secrets = secrets.into_iter().filter(|secret| !secret.is_empty());
        let description =
            secrets.fold(text(body, "error_description").to_owned(), |text, secret| text.replace(secret, "…"));
        Some(text(body, "error")).filter(|code| !code.is_empty()).map(|code| Self::new(code, &description))
    }
}

impl fmt::Display for ProviderError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.description.is_empty() {
            return f.write_str(&self.code);
        }
        write!(f, "{} {:?}", self.code, self.description)
    }
}

impl Provider {
    /// Logs the provider's error, and returns the user-facing refusal. Its field is `provider` if only the operator
    /// can fix it.
    pub(super) fn refusal(&self, error: &ProviderError) -> Refusal {
        let (name, label, code) = (&self.settings.name, &self.settings.label, &error.code);
        tracing::warn!("sign-in through {name}: the provider refuses with {error}");
        let refused = |message: String| Refusal::new(ErrorCode::Unauthorized, message);
        match code.as_str() {
            "server_error" | "temporarily_unavailable" => self.away(),
            "invalid_grant" | "bad_verification_code" => {
                refused("this sign-in has expired or was used: begin again".to_owned())
            }
            "access_denied" | "login_required" | "interaction_required" | "consent_required" => {
                refused(format!("{label} has not let you in ({code}): begin again, or ask for access there"))
            }
            _ => Refusal {
                field: Some("provider".to_owned()),
                ..refused(format!(
                    "{label} refuses this server's request ({code}): ask the operator, who finds the reason in the log"
                ))
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn reason_is_one_line_without_secrets_and_addresses() {
        let body =
            json!({"error": "invalid_request\n", "error_description": "AADSTS50194:\r\nada@lab.example sent XYZ"});
        let error = ProviderError::in_body(&body, ["XYZ", ""]).expect("an error");
        assert_eq!(error.to_string(), r#"invalid_request "AADSTS50194: … sent …""#);
    }
}

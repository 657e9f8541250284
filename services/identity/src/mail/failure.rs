//! Classifies SMTP failures, with a remedy for the operator. Pure.

use hubbub_jobs::JobError;
use lettre::transport::smtp::Error;

/// Characters that are kept of a server's reply.
const REPLY_CHARS_MAX: usize = 240;

/// Why a mail was not accepted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// The server wants an encrypted connection.
    NeedsTls,
    /// It does not accept the node's user and password.
    SignIn,
    /// The sending quota is exhausted.
    Quota,
    /// The recipient is rejected permanently.
    Recipient,
    /// Any other permanent rejection.
    Refused,
    /// Anything else, possibly transient.
    Other,
}

/// A mail that was not sent.
#[derive(Debug)]
pub(super) struct NotSent {
    pub(super) cause: Cause,
    /// For the operator.
    pub(super) message: String,
}

/// Heuristic: servers differ in codes and wording, and several report a quota with a permanent error code.
fn cause_of(code: u16, reply: &str) -> Cause {
    let reply = reply.to_lowercase();
    let says = |words: &[&str]| words.iter().any(|word| reply.contains(word));
    let is_about_sender = says(&["sender", "sending", "submission", "relay", "from", "5.1.7", "5.1.8", "5.7."]);
    let is_mailbox_full = !is_about_sender && says(&["mailbox", "5.2.2", "4.2.2"]);
    let is_too_large = says(&["size", "5.3.4"]);
    let is_quota = !is_too_large && says(&["quota", "limit", "throttl", "too many", " rate", "5.4.5"]);
    match code {
        538 => Cause::NeedsTls,
        _ if says(&["starttls", "encryption required", "must use tls"]) => Cause::NeedsTls,
        _ if is_quota && !is_mailbox_full => Cause::Quota,
        530 | 534 | 535 => Cause::SignIn,
        ..500 => Cause::Other,
        _ if reply.starts_with("5.1.1") => Cause::Recipient,
        550..=553 if !is_about_sender && !is_too_large => Cause::Recipient,
        _ => Cause::Refused,
    }
}

impl NotSent {
    pub(super) fn new(cause: Cause, message: impl Into<String>) -> Self {
        Self { cause, message: message.into() }
    }

    fn of_reply(code: u16, reply: &str) -> Self {
        // The message is logged, and a reply may quote the recipient or a link from the mail.
        let words = reply.split_whitespace().map(|word| if word.contains(['@', '/']) { "…" } else { word });
        let reply = words.collect::<Vec<_>>().join(" ");
        let cause = cause_of(code, &reply);
        let (what, remedy) = match cause {
            Cause::NeedsTls => ("requires TLS", "end `mail.url` with `?tls=required`, or use smtps://"),
            Cause::SignIn => (
                "refuses to sign the node in",
                "check the user and password in `mail.url`, and that the account may use SMTP with a password",
            ),
            Cause::Quota => ("limits how much the node sends", "mail waits and is retried; raise the quota there"),
            Cause::Recipient => ("refuses the recipient", "the address must be corrected"),
            Cause::Refused => ("refuses the mail", "check `mail.from`, and the server's log"),
            Cause::Other => ("defers the mail", "it is retried; if this lasts, check the server's log"),
        };
        let reply: String = reply.chars().filter(|char| !char.is_control()).take(REPLY_CHARS_MAX).collect();
        Self::new(cause, format!("the mail server {what} ({code} {reply}): {remedy}"))
    }
}

impl From<Error> for NotSent {
    fn from(error: Error) -> Self {
        let cause = std::error::Error::source(&error).map(ToString::to_string).unwrap_or_default();
        match error.status() {
            Some(code) => Self::of_reply(code.into(), &cause),
            // Many servers offer no way to sign in until the connection is encrypted.
            None if cause.contains("authentication mechanism") => Self::new(
                Cause::NeedsTls,
                "the mail server offers no sign-in by password: use `?tls=required` in `mail.url`, or leave the user out",
            ),
            None => Self::new(
                Cause::Other,
                format!(
                    "the mail server cannot be used ({error}): check `mail.url`, with smtps:// for port 465, and `mail.ca_file`"
                ),
            ),
        }
    }
}

impl From<NotSent> for JobError {
    fn from(NotSent { cause, message }: NotSent) -> Self {
        match cause {
            Cause::Recipient | Cause::Refused => Self::permanent(message),
            _ => Self::transient(message),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn smtp_replies_are_classified_by_text() {
        for (code, reply, cause) in [
            (454, "Throttling failure: Maximum sending rate exceeded.", Cause::Quota),
            (550, "5.4.5 Daily user sending limit exceeded.", Cause::Quota),
            (554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException", Cause::Quota),
            (552, "5.2.2 Mailbox is over quota", Cause::Recipient),
            (552, "5.3.4 Message size exceeds fixed limit", Cause::Refused),
            (550, "5.1.1 <quota@lab.example>: User unknown in relay recipient table", Cause::Recipient),
            (550, "5.7.1 Relaying denied", Cause::Refused),
            (530, "5.7.0 Must issue a STARTTLS command first", Cause::NeedsTls),
            (530, "5.7.0 Authentication required", Cause::SignIn),
            (451, "Try again later", Cause::Other),
        ] {
            assert_eq!(NotSent::of_reply(code, reply).cause, cause, "{reply}");
        }
    }

    #[test]
    fn quoted_reply_omits_addresses_and_links() {
        let NotSent { message, .. } =
            NotSent::of_reply(554, "<ada@lab.example>: spam\r\nhttps://chat.example/mail#a");
        assert!(message.contains("(554 … spam …)"), "{message}");
    }
}

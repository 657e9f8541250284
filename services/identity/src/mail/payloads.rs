//! Mail job payloads. Each kind has its own queue, so that bulk mail never delays requested mail.

use std::{ops::Range, time::Duration};

use hubbub_jobs::{Payload, Queue};
use hubbub_protocol::{ids::UserId, time::Timestamp};
use serde::{Deserialize, Serialize};

use super::texts::Language;

/// How long a mail is retried.
const RETRY_PERIOD: Duration = Duration::from_hours(3 * 24);

/// A mail that somebody waits for.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Requested {
    Confirmation { user: UserId, address_hash: String, language: Language },
    Reset { user: UserId, state: String, language: Language },
    Invite { by: UserId, code: String, to: String, language: Language },
    Claim { person: UserId, language: Language },
}

impl Payload for Requested {
    const QUEUE: Queue = Queue::new("mail", 2).giving_up_after(RETRY_PERIOD);
}

/// An unauthenticated request for links. The job looks up the address, so that the response's timing and status do
/// not reveal whether it is known.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum LinkRequest {
    /// For a new password.
    Reset {
        email: String,
        /// The language, unless it is the account's.
        language: Option<Language>,
    },
    /// For an imported person's history.
    Claim { email: String, language: Language },
}

impl Payload for LinkRequest {
    const QUEUE: Queue = Queue::new("mail_request", 2).giving_up_after(RETRY_PERIOD);
}

/// A personal link that the owner of a community mails to an imported person.
#[derive(Serialize, Deserialize)]
pub(super) struct ClaimLink {
    pub(super) person: UserId,
    pub(super) path: String,
    pub(super) language: Language,
}

impl Payload for ClaimLink {
    const QUEUE: Queue = Queue::new("claim_mail", 1).giving_up_after(RETRY_PERIOD);
}

/// A digest of the messages missed in a period, plus earlier ones that were never mailed.
#[derive(Serialize, Deserialize)]
pub(super) struct Digest {
    pub(super) user: UserId,
    pub(super) time: Range<Timestamp>,
}

impl Payload for Digest {
    const QUEUE: Queue = Queue::new("digest", 1).giving_up_after(RETRY_PERIOD);
}

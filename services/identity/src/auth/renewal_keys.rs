//! Lets a client retry a token refresh at any later time if the response was lost.
//!
//! A used refresh token is otherwise accepted for only 30 seconds. A client may send a random key with it, which it
//! keeps until the answer arrives. Somebody who has stolen only the token does not have that key.

use hubbub_communities::secrets;
use hubbub_protocol::error::Refusal;
use hubbub_storage::metadata::Session;
use serde::{Deserialize, Serialize};

use super::{Auth, refresh::RefreshToken};
use crate::credentials::Kind;

/// The hash of the token and the key of a session's last renewal.
#[derive(Serialize, Deserialize)]
struct Renewal(String);

impl Kind for Renewal {
    const KIND: &'static str = "renewal";
}

fn digest(token: &RefreshToken, key: &str) -> String {
    secrets::hash(&format!("{:?}{key}", token.hash()))
}

impl Auth {
    pub(super) async fn note_renewal(
        &self,
        session: &Session,
        token: &RefreshToken,
        key: &str,
    ) -> Result<(), Refusal> {
        let life = Some(self.config().refresh_ttl);
        self.credentials()
            .put(&session.id.to_string(), Some(session.user), &Renewal(digest(token, key)), life)
            .await
    }

    /// Whether the session's last renewal was made with this token and this key.
    pub(super) async fn is_last_renewal(
        &self,
        session: &Session,
        token: &RefreshToken,
        key: Option<&str>,
    ) -> Result<bool, Refusal> {
        let Some(key) = key.filter(|_| session.previous.is_some_and(|(hash, _)| hash == token.hash())) else {
            return Ok(false);
        };
        Ok(self
            .credentials()
            .get::<Renewal>(&session.id.to_string())
            .await?
            .is_some_and(|last| last.value.0 == digest(token, key)))
    }
}

//! Passkeys. One counts as both factors, since the device verifies its user, so it signs in by itself.

use std::time::Duration;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_actors::Caller;
use hubbub_communities::secrets;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    names, rest,
};
use hubbub_storage::{credentials::CredentialChange, metadata::User};
use sha2::{Digest, Sha256};

use super::{
    Auth,
    webauthn::{self, Passkey},
};
use crate::credentials::Stored;

const CHALLENGE_TTL: Duration = Duration::from_secs(300);
const PASSKEYS_MAX: usize = 20;
/// The purpose of a challenge's ticket.
const CHALLENGE: &str = "passkey";

fn bytes(text: &str) -> Vec<u8> {
    URL_SAFE_NO_PAD.decode(text.trim_end_matches('=')).unwrap_or_default()
}

impl Auth {
    /// A challenge for adding a passkey to `user`, or without one for signing in.
    pub async fn passkey_challenge(
        &self,
        user: Option<UserId>,
        origin: &str,
    ) -> Result<rest::PasskeyChallenge, Refusal> {
        let known = match user {
            Some(user) => self.credentials().of::<Passkey>(user).await?,
            None => Vec::new(),
        };
        Ok(rest::PasskeyChallenge {
            challenge: URL_SAFE_NO_PAD.encode(self.issue(CHALLENGE, &user, CHALLENGE_TTL)),
            rp_id: webauthn::rp_id(origin),
            user_handle: user.map(|user| URL_SAFE_NO_PAD.encode(user.to_string())).unwrap_or_default(),
            exclude: known.into_iter().map(|passkey| passkey.value.id).collect(),
        })
    }

    fn own_challenge(&self, client_data: &[u8], kind: &str, origin: &str, user: Option<UserId>) -> Option<String> {
        webauthn::challenge(client_data, kind, origin).filter(|ticket| self.redeem(CHALLENGE, ticket) == Some(user))
    }

    /// Adds a passkey; returns the recovery codes if it is the first factor.
    pub async fn add_passkey(
        &self,
        caller: Caller,
        new: rest::NewPasskey,
        origin: &str,
    ) -> Result<Vec<rest::Secret>, Refusal> {
        let (name, now) = (names::checked("name", new.name)?, self.now());
        let challenge = self.own_challenge(&bytes(&new.client_data), "webauthn.create", origin, Some(caller.user));
        let stale = || {
            Refusal::field(
                "client_data",
                format!("this took too long, or the page is not at {origin}: try again there"),
            )
        };
        let challenge = challenge.ok_or_else(stale)?;
        let unfit = || {
            Refusal::field(
                "attestation",
                "this passkey cannot be used: choose one that asks for a PIN or a fingerprint",
            )
        };
        let (id, key, count) = webauthn::credential(&bytes(&new.attestation), origin).ok_or_else(unfit)?;
        let passkey = Passkey { id: URL_SAFE_NO_PAD.encode(id), key, count, name, created_at: now, used_at: now };
        let add = async {
            let (credentials, id) = (self.credentials(), secrets::hash(&passkey.id));
            if credentials.of::<Passkey>(caller.user).await?.len() >= PASSKEYS_MAX {
                let message = format!("you have {PASSKEYS_MAX} passkeys: remove one first");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
            if !self.locks().try_lock(&challenge, 3 * CHALLENGE_TTL).await?
                || credentials.get::<Passkey>(&id).await?.is_some()
            {
                return Err(Refusal::new(ErrorCode::Conflict, "this passkey has been added already"));
            }
            self.add_factor(caller, CredentialChange::Add(credentials.row(&id, Some(caller.user), &passkey, None)))
                .await
        };
        self.with_factors_locked(caller.user, add).await
    }

    /// The account whose passkey has made this assertion.
    pub async fn user_of_passkey(&self, assertion: &rest::PasskeyAssertion, origin: &str) -> Result<User, Refusal> {
        let refused =
            || Refusal::new(ErrorCode::Unauthorized, "this passkey is not known here, or took too long: try again");
        let (client_data, data) = (bytes(&assertion.client_data), bytes(&assertion.authenticator_data));
        let challenge = self.own_challenge(&client_data, "webauthn.get", origin, None).ok_or_else(refused)?;
        let count = webauthn::counter(&data, origin).ok_or_else(refused)?;
        let found = self
            .credentials()
            .get::<Passkey>(&secrets::hash(assertion.id.trim_end_matches('=')))
            .await?
            .ok_or_else(refused)?;
        let signed = [&data[..], &Sha256::digest(&client_data)].concat();
        // A counter that does not increase indicates a cloned key.
        let is_valid = found.value.key.verifies_assertion(&signed, &bytes(&assertion.signature))
            && (count > found.value.count || count == 0 && found.value.count == 0)
            && self.locks().try_lock(&challenge, 3 * CHALLENGE_TTL).await?
            && self
                .credentials()
                .replace(&found, &Passkey { count, used_at: self.now(), ..found.value.clone() })
                .await?;
        self.enabled(found.row.user.filter(|_| is_valid).ok_or_else(refused)?).await
    }

    pub async fn passkeys(&self, user: UserId) -> Result<Vec<rest::Passkey>, Refusal> {
        let shown = |Stored { value: Passkey { name, created_at, used_at, .. }, row }| rest::Passkey {
            id: row.name,
            name,
            created_at,
            used_at,
        };
        let mut all: Vec<rest::Passkey> = self.credentials().of(user).await?.into_iter().map(shown).collect();
        all.sort_by_key(|passkey| passkey.created_at);
        Ok(all)
    }

    pub async fn remove_passkey(&self, user: UserId, id: &str) -> Result<(), Refusal> {
        self.passkeys(user)
            .await?
            .iter()
            .find(|passkey| passkey.id == id)
            .ok_or_else(|| Refusal::not_found("passkey"))?;
        self.remove_factors(user, false, |known| known == id).await
    }
}

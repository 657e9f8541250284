//! Second factors, and sign-in through other providers.

use serde::{Deserialize, Serialize};

use crate::time::Timestamp;

/// A text that `Debug` does not show.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(transparent)]
pub struct Secret(pub String);

impl std::fmt::Debug for Secret {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Secret")
    }
}

impl std::ops::Deref for Secret {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

/// `GET /v1/auth/options`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignInOptions {
    /// The providers that people can sign in through.
    pub providers: Vec<SignInProvider>,
    /// Whether the server sends mail.
    pub mail: bool,
}

/// A provider that people can sign in through.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignInProvider {
    /// Its name in paths.
    pub name: String,
    /// Its name on buttons.
    pub label: String,
}

/// `POST /v1/auth/oidc/{provider}/link`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ProviderLink {
    /// Where the browser goes next.
    pub url: Secret,
}

/// An account at a provider through which one signs in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LinkedIdentity {
    /// Its id here.
    pub id: String,
    /// The provider's label, or its issuer if it is no longer configured.
    pub provider: String,
    /// What the provider calls the account.
    pub account: String,
    /// When it was linked.
    pub created_at: Timestamp,
}

/// `GET /v1/auth/methods`: how the caller can sign in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SignInMethods {
    /// Whether there is a password.
    pub password: bool,
    /// Whether an authenticator app is set up.
    pub totp: bool,
    /// The passkeys.
    pub passkeys: Vec<Passkey>,
    /// How many recovery codes are left.
    pub recovery_codes: usize,
    /// The linked accounts at providers.
    pub identities: Vec<LinkedIdentity>,
    /// The caller's roles that need a second factor.
    pub required_by: Vec<RequiringRole>,
}

/// A role that needs a second factor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RequiringRole {
    /// The name of its community.
    pub community: String,
    /// Its name.
    pub role: String,
}

/// The password, for a session whose sign-in was more than ten minutes ago.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ConfirmPassword {
    /// The account's password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<Secret>,
}

/// `POST /v1/auth/totp/enroll`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct TotpEnrollment {
    /// The key in base32. Codes have six digits, change every 30 s, and use SHA-1.
    pub secret: Secret,
    /// The same as an `otpauth:` address, for a QR code.
    pub uri: Secret,
}

/// `POST /v1/auth/totp/confirm`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct TotpCode {
    /// The code that the app shows.
    #[serde(alias = "totp")]
    pub code: Secret,
}

/// `POST /v1/auth/totp/disable`. Without either field the sign-in must be recent.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct DisableTotp {
    /// A one-time code or a recovery code.
    #[serde(default, skip_serializing_if = "Option::is_none", alias = "totp")]
    pub code: Option<Secret>,
    /// The account's password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<Secret>,
}

/// Codes that each replace a second factor once. They are shown only here.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct RecoveryCodes {
    /// The codes; empty if the account keeps those that it has.
    pub recovery_codes: Vec<Secret>,
}

/// `POST /v1/auth/second-factor`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct FinishSignIn {
    /// From the address that a provider's sign-in ended at.
    pub ticket: Secret,
    /// A one-time code or a recovery code.
    pub totp: Secret,
}

/// A passkey.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Passkey {
    /// Its id here.
    pub id: String,
    /// What its owner calls it.
    pub name: String,
    /// When it was added.
    pub created_at: Timestamp,
    /// When it was last used.
    pub used_at: Timestamp,
}

/// What the browser needs to create or use a passkey. Bytes are in base64url.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct PasskeyChallenge {
    /// Valid once, for five minutes.
    pub challenge: String,
    /// The relying party's id.
    pub rp_id: String,
    /// The account's handle; empty when signing in.
    pub user_handle: String,
    /// The credential ids that the account has already.
    pub exclude: Vec<String>,
}

/// `POST /v1/auth/passkeys`: the browser's response, with bytes in base64url.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct NewPasskey {
    /// What to call it.
    pub name: String,
    /// Its `clientDataJSON`.
    pub client_data: String,
    /// Its `attestationObject`.
    pub attestation: String,
}

/// `POST /v1/auth/passkeys/sign-in`: the browser's response, with bytes in base64url.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PasskeyAssertion {
    /// Its `rawId`.
    pub id: String,
    /// Its `clientDataJSON`.
    pub client_data: String,
    /// Its `authenticatorData`.
    pub authenticator_data: String,
    /// Its `signature`.
    pub signature: Secret,
}

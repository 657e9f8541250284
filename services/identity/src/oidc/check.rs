//! Diagnoses a provider by making the requests of a sign-in, for `hubbub config check`.

use hubbub_base::config::OidcConfig;
use hubbub_communities::secrets;
use hubbub_protocol::time::Timestamp;
use reqwest::{Method, StatusCode};
use serde_json::json;

use super::{
    errors::ProviderError,
    flow::{Flow, Purpose, redirect_uri},
    provider::Provider,
    settings::Settings,
    tokens::text,
};

/// Clock skew above this is reported.
const SKEW_MS_MAX: u64 = 60_000;

/// Checks the provider `name`, and returns what its operator should know. With `is_offline`, it is not contacted.
///
/// # Errors
/// What keeps people from signing in, with the remedy.
pub async fn check(
    name: &str,
    config: &OidcConfig,
    is_offline: bool,
    now: Timestamp,
) -> Result<Vec<String>, String> {
    let provider = Provider::new(Settings::of(name, config)?);
    let Settings { issuer, given, .. } = &provider.settings;
    let mut notes = Vec::new();
    if issuer.starts_with("http:") {
        notes.push("it is reached without TLS, so whoever is on the way can sign in as anybody".to_owned());
    }
    if is_offline {
        return Ok(notes);
    }
    let known = provider.fetch(now).await?;
    if known.ahead_ms.unsigned_abs() > SKEW_MS_MAX {
        notes.push(format!(
            "its clock is {} s off this machine's: set the one that is wrong",
            known.ahead_ms.abs() / 1_000
        ));
    }
    if given.client_id.is_empty() {
        notes.push(format!(
            "it has no `client_id` and so no button; its tokens for {} are accepted",
            provider.settings.audience.join(" or ")
        ));
        return Ok(notes);
    }
    let endpoints = known.endpoints?;
    let lacks =
        |list: &str, expected: &str| endpoints[list].as_array().is_some_and(|all| !all.contains(&json!(expected)));
    if lacks("response_types_supported", "code") || lacks("code_challenge_methods_supported", "S256") {
        return Err("it does not offer the code flow with PKCE (S256): turn that on for this client".to_owned());
    }
    let origin = config
        .link_url
        .clone()
        .ok_or("`listen.url` is not set: set it to the address at which people reach the node")?;
    let (redirect, unknown) = (redirect_uri(&origin, name), secrets::token() + &secrets::token());
    let answer = provider.exchange(&endpoints, &unknown, &redirect, &unknown).await?;
    let error = text(&answer.body, "error");
    let reason = ProviderError::in_body(&answer.body, [&unknown, &given.client_secret.0]);
    let reason = reason.map(|reason| reason.to_string()).unwrap_or_default();
    if matches!(error, "invalid_client" | "unauthorized_client" | "incorrect_client_credentials")
        || matches!(answer.status.as_u16(), 401 | 404)
    {
        return Err(format!(
            "it refuses the client ({}, {reason}): copy `oidc.{name}.client_id` and `client_secret` from there again",
            answer.status
        ));
    }
    if reason.contains("AADSTS50194") {
        return Err(format!(
            "the app is for one tenant: set `oidc.{name}.issuer` to https://login.microsoftonline.com/TENANT-ID/v2.0"
        ));
    }
    let url = provider
        .authorization_url(&endpoints, &Flow::new(redirect.clone(), Purpose::default()))
        .ok_or("it names no `authorization_endpoint`")?;
    let begun = provider.request(Method::GET, url.as_str(), |request| request).await?;
    let sent_back = |key: &str| {
        let back = begun.location.as_ref().filter(|to| to.as_str().starts_with(&redirect))?;
        back.query_pairs().find(|(name, _)| name == key).map(|(_, value)| value.into_owned())
    };
    // Other errors may be due to nobody being signed in.
    if let Some(code) = sent_back("error").filter(|code| code.starts_with("invalid_") || code.ends_with("_client"))
    {
        let reason = ProviderError::new(&code, &sent_back("error_description").unwrap_or_default());
        return Err(format!(
            "it refuses to begin a sign-in ({reason}): check `oidc.{name}.scopes`, and the client there"
        ));
    }
    if begun.status == StatusCode::BAD_REQUEST {
        return Err(format!(
            "it refuses to begin a sign-in: add {redirect} to the client's redirect addresses there"
        ));
    }
    notes.push(format!("its redirect address must be {redirect}"));
    notes.push(match (endpoints["backchannel_logout_supported"] == true, &*provider.settings.preset) {
        (true, _) => format!("set its back-channel logout address to {origin}/v1/auth/oidc/{name}/logout"),
        (_, "clerk") => {
            format!("send its session webhooks to {origin}/v1/auth/oidc/{name}/events, and set `webhook_secret`")
        }
        _ => "it has no back-channel logout, so signing out there ends no session here".to_owned(),
    });
    Ok(notes)
}

//! Grants and revokes roles according to a provider's claim. Nothing is revoked while the user's groups are
//! unknown.

use std::collections::BTreeMap;

use hubbub_base::config::providers::role_rule;
use hubbub_communities::secrets;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::{Oidc, Subject, profile::Groups};
use crate::credentials::Kind;

/// Records that a provider has sent its roles claim at least once under the current settings. Many providers omit
/// an empty list, which otherwise looks like a wrong claim name or a missing scope.
#[derive(Serialize, Deserialize)]
struct ClaimSeen;

impl Kind for ClaimSeen {
    const KIND: &'static str = "roles_claim_seen";
}

impl Oidc {
    /// The subject's groups, if they are known.
    async fn groups_of<'a>(&self, subject: &'a Subject, user: UserId) -> Result<Option<&'a [String]>, Refusal> {
        let settings = &subject.provider.settings;
        let (name, claim) = (&settings.name, &settings.roles_claim);
        let key = json!([subject.issuer, settings.given.client_id, settings.scopes, claim]).to_string();
        let key = secrets::hash(&key);
        let why = match &subject.groups {
            Groups::Listed(values) => {
                self.credentials().add(&key, None, &ClaimSeen, None).await?;
                return Ok(Some(values));
            }
            Groups::NotInToken => return Ok(None),
            Groups::Absent if self.credentials().get::<ClaimSeen>(&key).await?.is_some() => {
                tracing::info!(user.id = %user, "sign-in through {name}: no claim `{claim}`, so no groups");
                return Ok(Some(&[]));
            }
            Groups::Absent => "the provider has never sent it: check `roles_claim` and `scopes`",
            Groups::Unread => "its userinfo endpoint has failed",
            Groups::TooMany => "it is too long for a token: have the provider send only this application's groups",
        };
        tracing::warn!(user.id = %user, "sign-in through {name}: roles stay as they are without the claim `{claim}`; {why}");
        Ok(None)
    }

    /// Grants and revokes the roles in the provider's rules. A rule that cannot be applied is logged.
    pub(super) async fn sync_roles(&self, subject: &Subject, user: UserId) -> Result<(), Refusal> {
        let (settings, log) = (&subject.provider.settings, self.0.auth.log());
        let rules: Vec<_> = settings.given.roles.0.iter().filter_map(|rule| role_rule(rule)).collect();
        let needs_groups = rules.iter().any(|(value, ..)| *value != "*");
        let groups = if needs_groups { self.groups_of(subject, user).await? } else { None };
        let mut desired: BTreeMap<(CommunityId, Option<&str>), bool> = BTreeMap::new();
        for (value, community, role) in rules {
            let holds =
                if value == "*" { Some(true) } else { groups.map(|all| all.iter().any(|one| one == value)) };
            if let Some(holds) = holds {
                *desired.entry((community, role)).or_default() |= holds;
            }
        }
        for ((community, role), holds) in desired {
            let place = format!("{community}/{}", role.unwrap_or_default());
            match Box::pin(self.0.communities.roles().provide_role(community, user, role, holds)).await {
                Ok(true) => {
                    let action = if holds { "role.provided" } else { "role.withdrawn" };
                    log.record(log.event(action, Some(user), &place)).await;
                }
                Ok(false) => {}
                Err(refusal) if refusal.retryable => return Err(refusal),
                Err(refusal) => {
                    tracing::warn!(user.id = %user, "`oidc.{}.roles`, {place}: {}", settings.name, refusal.message);
                }
            }
        }
        Ok(())
    }
}

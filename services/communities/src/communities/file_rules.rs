//! The types of files that a community accepts.

use hubbub_actors::Caller;
use hubbub_protocol::{
    error::Refusal, event::EventBody, ids::CommunityId, permissions::Permissions, rest::FileRules,
};
use hubbub_storage::metadata::Policy;
use serde_json::{Map, json};

use super::{
    Communities,
    shared::{
        Action,
        audited_change::{Audience, Decision, State},
    },
};

impl Communities {
    /// The rules for files.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn file_rules(&self, caller: Caller, id: CommunityId) -> Result<FileRules, Refusal> {
        Ok(self
            .shared
            .require(caller, id, Permissions::NONE, "see this community's settings")
            .await?
            .policy
            .file_rules
            .clone())
    }

    /// Replaces the rules for files. Files that have been sent stay.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_file_rules(&self, action: &Action, request: &FileRules) -> Result<FileRules, Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_COMMUNITY, "change the community")?;
            let (before, file_rules) = (&state.policy().file_rules, request.checked()?);
            if *before == file_rules {
                return Ok(None);
            }
            let audit = state.audit("file_rules.updated").about(&state.id(), &state.actor.community.name);
            let changed = Map::from_iter([("file_rules".to_owned(), json!(file_rules))]);
            Ok(Some(Decision {
                body: EventBody::CommunityUpdated { changed },
                audit: Some(audit.with_changes(&json!(before), &json!(file_rules))),
                effects: vec![state.put_policy(Policy { file_rules, ..state.policy().clone() })?],
                audience: Audience::Nobody,
            }))
        };
        self.shared.audited_change(action, action.by, &decide).await?;
        request.checked()
    }
}

//! Parameters that several routes of a community share.

use hubbub_actors::Caller;
use hubbub_communities::Action;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
};
use serde::Deserialize;

/// The query of a change that the audit log records.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct ReasonQuery {
    /// The reason, for the log; at most 512 characters.
    pub reason: Option<String>,
}

impl ReasonQuery {
    pub(crate) fn checked(self) -> Result<Option<String>, Refusal> {
        let max = hubbub_protocol::limits::REASON_CHARS_MAX;
        self.reason.map(|text| hubbub_protocol::text::optional_line("reason", text, max)).transpose()
    }

    pub(crate) fn action(self, caller: Caller, community: CommunityId) -> Result<Action, Refusal> {
        Ok(Action { by: caller.user, community, reason: self.checked()?.filter(|text| !text.trim().is_empty()) })
    }
}

/// Parses a user in a path: a user id, or `@me` for the caller.
pub(crate) fn user_of(text: &str, me: UserId) -> Result<UserId, Refusal> {
    if text == "@me" {
        return Ok(me);
    }
    text.parse().map_err(|_| Refusal::not_found("user"))
}

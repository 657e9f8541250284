//! The result of one check.

use serde::{Deserialize, Serialize};

/// The severity of a finding, from best to worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum State {
    /// As it should be.
    Ok,
    /// It works, but needs attention.
    Warning,
    /// It does not work, or messages are at risk.
    Fault,
}

/// What one check found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Finding {
    /// The name of the check, such as `disk`; docs/trouble.md lists them.
    pub check: String,
    /// The severity.
    pub state: State,
    /// What was found, as a sentence.
    pub found: String,
    /// What to do; nothing when all is well.
    pub remedy: Option<String>,
}

impl Finding {
    /// All is well.
    #[must_use]
    pub fn ok(check: &str, found: impl Into<String>) -> Self {
        Self { check: check.to_owned(), state: State::Ok, found: found.into(), remedy: None }
    }

    /// Something needs attention.
    #[must_use]
    pub fn warning(check: &str, found: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { check: check.to_owned(), state: State::Warning, found: found.into(), remedy: Some(remedy.into()) }
    }

    /// Something does not work.
    #[must_use]
    pub fn fault(check: &str, found: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { state: State::Fault, ..Self::warning(check, found, remedy) }
    }
}

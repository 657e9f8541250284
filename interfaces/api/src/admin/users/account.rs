//! An account as operators see it.

use hubbub_actors::briefs::user_brief;
use hubbub_app::state::App;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    rest,
};
use hubbub_storage::{metadata::User, refusal::store_refusal};
use serde::{Deserialize, Serialize};

/// Finds the account that an operator names: by canonical id first, then by name ignoring case, then by id ignoring
/// case. This order stops anyone from hiding behind a name that looks like another user's id.
///
/// # Errors
/// `not_found`, `unavailable`.
pub async fn account(app: &App, named: &str) -> Result<User, Refusal> {
    let (store, named) = (app.store(), named.trim());
    let lost = |error| store_refusal(&error);
    let id = named.to_ascii_uppercase().parse::<UserId>().ok();
    if let Some(id) = id.filter(|id| id.to_string() == named)
        && let Some(user) = store.user(id).await.map_err(lost)?
    {
        return Ok(user);
    }
    if let Some(user) = store.user_by_name(&named.to_ascii_lowercase()).await.map_err(lost)? {
        return Ok(user);
    }
    let user = match id {
        Some(id) => store.user(id).await.map_err(lost)?,
        None => None,
    };
    let quoted: String = named.chars().take(ECHOED_CHARS_MAX).collect();
    user.ok_or_else(|| Refusal::new(ErrorCode::NotFound, format!("there is no account `{quoted}`")))
}

/// An account, as an operator sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct Account {
    /// What everyone sees.
    #[serde(flatten)]
    pub user: rest::User,
    /// Its email address.
    pub email: Option<String>,
    /// Whether it owns this installation.
    pub owner: bool,
    /// Whether it may no longer sign in.
    pub disabled: bool,
    /// Whether it represents an author from an archive.
    pub imported: bool,
}

impl From<&User> for Account {
    fn from(user: &User) -> Self {
        Self {
            // A user omits `imported` if it is false, so the key appears once.
            user: rest::User { imported: false, ..user_brief(user) },
            email: user.email.clone(),
            owner: user.owner,
            disabled: user.disabled,
            imported: user.imported,
        }
    }
}

/// Maximum characters of input echoed in a refusal.
const ECHOED_CHARS_MAX: usize = 64;

//! Finds an account by name.

use hubbub_api::admin::users::Account;
use hubbub_base::failure::Failure;
use hubbub_protocol::rest::Page;

use crate::admin_link::AdminLink;

/// Finds an account by name (with or without `@`) or by id.
///
/// # Errors
/// [`Failure::NotFound`], or any error from the link.
pub async fn find(link: &AdminLink, name: &str) -> Result<Account, Failure> {
    let name = name.trim();
    let query = serde_urlencoded::to_string([("name", name.strip_prefix('@').unwrap_or(name))]).unwrap_or_default();
    let found: Page<Account> = link.get(&format!("/v1/admin/users?{query}")).await?;
    let none = || Failure::NotFound(format!("there is no account `{name}`"));
    found.items.into_iter().next().ok_or_else(none)
}

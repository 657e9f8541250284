//! Cached names of accounts.

use std::collections::HashMap;

use hubbub_client::rest::Rest;
use hubbub_protocol::{ids::UserId, rest::User};

/// Maximum number of cached names; the cache is cleared when it is exceeded.
const KNOWN_MAX: usize = 10_000;

#[derive(Debug, Default)]
pub(super) struct Names(HashMap<UserId, String>);

impl Names {
    /// The name of `id`, or the id itself if the lookup fails.
    pub(super) async fn of(&mut self, rest: &Rest, id: UserId) -> String {
        if let Some(name) = self.0.get(&id) {
            return name.clone();
        }
        let Ok(user) = rest.get::<User>(&format!("/v1/users/{id}")).await else { return id.to_string() };
        if self.0.len() >= KNOWN_MAX {
            self.0.clear();
        }
        self.0.insert(id, user.name.clone());
        user.name
    }
}

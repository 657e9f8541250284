//! Bots, slash commands and webhooks.

pub mod bots;
pub mod hooks;
pub mod webhooks;

use crate::routing::Routes;

pub(crate) fn routes() -> Routes {
    Routes::default().merge(bots::routes()).merge(hooks::routes()).merge(webhooks::routes())
}

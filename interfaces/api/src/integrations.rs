//! Bots, slash commands and webhooks.

pub mod bots;
pub mod hooks;
pub mod webhooks;

use hubbub_app::state::App;
use utoipa_axum::router::OpenApiRouter;

pub(crate) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new().merge(bots::routes()).merge(hooks::routes()).merge(webhooks::routes())
}

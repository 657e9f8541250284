//! Moderation: bans, timeouts, reports, notes and automod.

pub mod automod;
pub mod notes;
pub mod reports;
pub mod sanctions;

use hubbub_app::state::App;
use utoipa_axum::router::OpenApiRouter;

pub(crate) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .merge(automod::routes())
        .merge(notes::routes())
        .merge(reports::routes())
        .merge(sanctions::routes())
}

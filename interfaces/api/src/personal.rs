//! The caller's own lists and settings.

pub mod blocks;
pub mod inbox;
pub mod notification_levels;
pub mod push;
pub mod room_preferences;
pub mod saved;
pub mod scheduled;

use hubbub_app::state::App;
use utoipa_axum::router::OpenApiRouter;

pub(crate) fn routes() -> OpenApiRouter<App> {
    OpenApiRouter::new()
        .merge(blocks::routes())
        .merge(inbox::routes())
        .merge(notification_levels::routes())
        .merge(push::routes())
        .merge(room_preferences::routes())
        .merge(saved::routes())
        .merge(scheduled::routes())
}

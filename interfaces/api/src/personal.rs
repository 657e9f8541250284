//! The caller's own lists and settings.

pub mod blocks;
mod drafts;
pub mod inbox;
mod message_requests;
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
        .merge(drafts::routes())
        .merge(inbox::routes())
        .merge(message_requests::routes())
        .merge(notification_levels::routes())
        .merge(push::routes())
        .merge(room_preferences::routes())
        .merge(saved::routes())
        .merge(scheduled::routes())
}

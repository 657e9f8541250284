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

use crate::routing::Routes;

pub(crate) fn routes() -> Routes {
    Routes::default()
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

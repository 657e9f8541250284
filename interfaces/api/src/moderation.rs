//! Moderation: bans, timeouts, reports, notes and automod.

pub mod automod;
pub mod notes;
pub mod reports;
pub mod sanctions;

use crate::routing::Routes;

pub(crate) fn routes() -> Routes {
    Routes::default()
        .merge(automod::routes())
        .merge(notes::routes())
        .merge(reports::routes())
        .merge(sanctions::routes())
}

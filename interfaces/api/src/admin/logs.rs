//! `GET` and `PUT /v1/admin/log-level`: which lines the responding node logs.

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_base::{config::log_filter::LevelsError, logs::Levels};
use hubbub_protocol::error::Refusal;
use serde::{Deserialize, Serialize};

use crate::{
    error::ApiResult,
    extract::{body::ApiJson, signed_in::Operator},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![log_level, set_log_level]
}

/// The levels of a node's log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct LogLevel {
    /// The current levels by module.
    pub filter: String,
    /// The levels that the node started with, which a restart restores.
    pub configured: String,
}

/// The new log levels.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct SetLogLevel {
    /// Levels by module, such as `info,hubbub_actors=debug`. When absent, the startup levels are restored.
    #[serde(default)]
    pub filter: Option<String>,
}

fn current_levels(levels: &Levels) -> Json<LogLevel> {
    Json(LogLevel { filter: levels.current(), configured: levels.configured().to_owned() })
}

/// The levels of this node's log.
#[route(
    get, path = "/v1/admin/log-level", tag = "admin",
    responses((status = 200, description = "The levels", body = LogLevel))
)]
async fn log_level(State(app): State<App>, _: Operator) -> Json<LogLevel> {
    current_levels(&app.levels)
}

/// Changes this node's log levels until it restarts.
#[route(
    put, path = "/v1/admin/log-level", tag = "admin", request_body = SetLogLevel,
    responses(
        (status = 200, description = "The levels now", body = LogLevel),
        (status = 409, description = "`conflict`: no node runs here"),
    )
)]
async fn set_log_level(
    State(app): State<App>,
    _: Operator,
    ApiJson(SetLogLevel { filter }): ApiJson<SetLogLevel>,
) -> ApiResult<Json<LogLevel>> {
    match app.levels.change(filter.as_deref()) {
        Ok(()) => Ok(current_levels(&app.levels)),
        Err(error @ LevelsError::Unreadable { .. }) => Err(Refusal::field("filter", error.to_string()).into()),
        Err(error @ LevelsError::NoLog) => {
            Err(Refusal::new(hubbub_protocol::error::ErrorCode::Conflict, error.to_string()).into())
        }
    }
}

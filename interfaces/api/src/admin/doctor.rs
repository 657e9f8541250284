//! `GET /v1/admin/doctor`: diagnoses the responding node, and its cluster as seen from that node.

use axum::{Json, extract::State};
use hubbub_app::{doctor::Report, state::App};

use crate::{
    extract::signed_in::Operator,
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![doctor]
}

/// Checks this node and its cluster. Takes a few seconds if the store does not respond or shards are moving.
#[route(
    get, path = "/v1/admin/doctor", tag = "admin",
    responses((status = 200, description = "What was found", body = Report))
)]
async fn doctor(State(app): State<App>, _: Operator) -> Json<Report> {
    Json(Box::pin(Report::of_running(&app)).await)
}

//! Delays responses to an address that floods the node with unauthenticated requests. Signed-in users at the same
//! address are unaffected.

use std::{
    net::{IpAddr, SocketAddr},
    ops::Range,
    time::Duration,
};

use axum::{
    Router,
    extract::{ConnectInfo, Request, State},
    http::StatusCode,
    middleware::{self, Next},
    response::Response,
};
use hubbub_app::state::App;
use hubbub_base::limits::is_own_machine;

/// Jittered, so that the connections of a flood do not retry in step.
const DELAY_MS: Range<u64> = 1_000..3_000;

/// Marks the response to a request with a valid token.
#[derive(Debug, Clone, Copy)]
pub(crate) struct WasSignedIn;

/// Wraps all routes of the public listener.
pub fn around(app: &App, routes: Router) -> Router {
    routes.layer(middleware::from_fn_with_state(app.clone(), delay))
}

async fn delay(State(app): State<App>, request: Request, next: Next) -> Response {
    let address = request.extensions().get::<ConnectInfo<SocketAddr>>().map(|client| client.0.ip());
    let response = next.run(request).await;
    let is_refused = matches!(response.status(), StatusCode::UNAUTHORIZED | StatusCode::TOO_MANY_REQUESTS);
    let counts = |address: &IpAddr| {
        response.extensions().get::<WasSignedIn>().is_none() && (is_refused || !is_own_machine(*address))
    };
    if address.filter(counts).is_some_and(|address| app.limits.is_flooding(address, app.now())) {
        tokio::time::sleep(Duration::from_millis(rand::random_range(DELAY_MS))).await;
    }
    response
}

//! Serves browsers: the web client, and the plain fallback page.
//!
//! The client is embedded if the build machine has Node.js (`build.rs`). A debug build without it serves the current
//! contents of `web/dist`. Without any client, the plain page in `web/first` is served at the client's addresses; it is
//! always available under `/first/`.
//!
//! # Invariants
//!
//! * Nothing under `/v1` is served here.
//! * A file whose name changes with its content may be cached for a year; all others are revalidated.
//! * Every response carries the headers in [`headers`], whichever handler produced it.

mod asset;
mod client;
mod first;
mod headers;
mod preview;
mod waiting;

use std::sync::Arc;

pub(crate) use asset::Asset;
use axum::{
    Router,
    extract::{Request, State},
    http::Method,
    middleware::{self, Next},
    response::{IntoResponse as _, Redirect, Response},
};
pub(crate) use headers::allow_files_from;
pub use headers::with_headers;
use hubbub_app::state::App;
pub use waiting::waiting_page;

use self::{client::Client, first::FirstPage};

/// Serves the web pages of the node `app`, and passes other requests to `api`.
pub fn around(app: &App, api: Router) -> Router {
    let pages = Pages { app: app.clone(), client: Client::of_this_build(), first: FirstPage::new() };
    Router::new().fallback_service(api).layer(middleware::from_fn_with_state(Arc::new(pages), answer))
}

async fn answer(State(pages): State<Arc<Pages>>, request: Request, next: Next) -> Response {
    let Some(asset) = pages.asset_for(request.method(), request.uri().path()) else {
        let redirect = first::address_for(request.uri().path()).filter(|_| request.method() == Method::GET);
        return match redirect {
            Some(address) => Redirect::temporary(&address).into_response(),
            None => next.run(request).await,
        };
    };
    let (request, _) = request.into_parts();
    let preview = if asset.is_page() { preview::head(&pages.app, &request).await } else { None };
    let page = preview.and_then(|head| asset.with_head(&head));
    let mut response = page.as_ref().unwrap_or(&asset).answer(&request.method, &request.headers);
    if asset.is_page() {
        allow_files_from(&pages.app.files.origins(), &mut response);
    }
    response
}

/// Both pages.
#[derive(Debug)]
struct Pages {
    app: App,
    client: Client,
    first: FirstPage,
}

impl Pages {
    fn asset_for(&self, method: &Method, path: &str) -> Option<Arc<Asset>> {
        if !matches!(*method, Method::GET | Method::HEAD) {
            return None;
        }
        self.client.asset_at(path).or_else(|| self.first.asset_at(path))
    }
}

#[cfg(test)]
mod tests;

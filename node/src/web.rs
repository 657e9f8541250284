//! What a browser is given: the web client, and the plain page that stands in for it.
//!
//! The client is embedded when a release is built on a machine with Node.js (`build.rs`). A debug build shows what
//! `web/dist` holds at the moment. Without a client, the plain page of `web/first` takes its addresses; it is always
//! there below `/first/`.
//!
//! # Invariants
//!
//! * Nothing below `/v1` is answered here.
//! * A file whose name changes with its content may be kept for a year, every other one is asked for again.
//! * Every answer has the headers of [`headers`], whoever made it.

mod asset;
mod client;
mod first;
mod headers;
mod preview;

use std::sync::Arc;

use axum::{
    Router,
    extract::{Request, State},
    http::Method,
    middleware::{self, Next},
    response::{IntoResponse as _, Redirect, Response},
};

use self::{client::Client, first::FirstPage};
use crate::state::App;

pub(crate) use asset::Asset;
pub use headers::with_headers;
pub(crate) use preview::origin;

/// Answers what belongs to a page of the node `app`, and passes everything else to `api`.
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
    page.as_ref().unwrap_or(&asset).answer(&request.method, &request.headers)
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

//! Path parameters. A malformed id or number is `not_found`.
//!
//! A client may percent-encode any character, so routes are matched against the [`plain`] form of a path.

use std::borrow::Cow;

use axum::{
    Router,
    extract::{FromRequestParts, Path, Request},
    http::{Uri, request::Parts, uri::PathAndQuery},
};
use hubbub_protocol::error::Refusal;
use serde::de::DeserializeOwned;
use tower::{Layer, util::MapRequestLayer};

use crate::error::ApiError;

/// The path parameters as `T`: one value, or a tuple.
#[derive(Debug)]
pub struct ApiPath<T>(pub T);

impl<S: Send + Sync, T: DeserializeOwned + Send> FromRequestParts<S> for ApiPath<T> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, ApiError> {
        let path = Path::<T>::from_request_parts(parts, state).await;
        let Path(path) = path.map_err(|_| Refusal::not_found("resource"))?;
        Ok(Self(path))
    }
}

/// Normalises each request's path before routing it.
pub fn by_plain_paths(routes: Router) -> Router {
    let plain = |mut request: Request| {
        if let Some(uri) = plain_uri(request.uri()) {
            *request.uri_mut() = uri;
        }
        request
    };
    Router::new().fallback_service(MapRequestLayer::new(plain).layer(routes))
}

/// `uri` with a normalised path; `None` if it is already normalised.
pub fn plain_uri(uri: &Uri) -> Option<Uri> {
    let Cow::Owned(path) = plain(uri.path()) else { return None };
    let path = uri.query().map_or_else(|| path.clone(), |query| format!("{path}?{query}"));
    let mut parts = uri.clone().into_parts();
    parts.path_and_query = Some(PathAndQuery::try_from(path).ok()?);
    Uri::from_parts(parts).ok()
}

/// Decodes unnecessary percent-encoding: `/v1/users/%40me` becomes `/v1/users/@me` (RFC 3986, 6.2.2). Segment
/// delimiters stay encoded.
pub fn plain(path: &str) -> Cow<'_, str> {
    let mut pieces = path.split('%');
    let mut out = String::from(pieces.next().unwrap_or_default());
    let mut changed = false;
    for piece in pieces {
        let byte = piece.get(..2).and_then(|digits| u8::from_str_radix(digits, 16).ok());
        match byte.filter(|byte| byte.is_ascii_alphanumeric() || b"-._~!$&'()*+,;=:@".contains(byte)) {
            Some(byte) => {
                changed = true;
                out.push(char::from(byte));
                out.push_str(&piece[2..]);
            }
            None => {
                out.push('%');
                out.push_str(piece);
            }
        }
    }
    if changed { Cow::Owned(out) } else { Cow::Borrowed(path) }
}

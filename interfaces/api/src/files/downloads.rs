//! The content of files: ranges, caching, and headers that keep a browser from running it.

use std::{net::SocketAddr, ops::Range};

use axum::{
    Json,
    body::Body,
    extract::{ConnectInfo, FromRequestParts, State},
    http::{HeaderName, HeaderValue, StatusCode, header, request::Parts},
    response::{IntoResponse, Redirect, Response},
};
use hubbub_app::state::App;
use hubbub_media::files::delivery::Rendition;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{FileId, UserId},
    rest::FileLink,
};
use hubbub_storage::files::File;
use serde::Deserialize;

use crate::{
    error::{ApiError, ApiResult},
    extract::{path::ApiPath, query::ApiQuery, signed_in::SignedIn},
    guard::record_limit,
    routing::{Routes, route, routes},
};

const SANDBOX: &str = "sandbox; default-src 'none'; frame-ancestors 'none'";

/// The content at a URL never changes.
const CACHE_PRIVATE: &str = "private, max-age=31536000, immutable";

/// Bounds how long caches serve a file after its room is unpublished.
const CACHE_PUBLIC: &str = "public, max-age=60";

/// The redirect's target is valid for at least this long.
const CACHE_REDIRECT: &str = "private, max-age=20";

pub(super) fn routes() -> Routes {
    routes![download, download_variant, file_link]
}

/// The parameters of a signed URL, which replace a token.
#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct SignedQuery {
    /// The signature from the signed URL.
    signature: Option<String>,
    /// Whose permissions the address is bound to.
    reader: Option<UserId>,
}

/// A file's content, or a redirect to it. Files in published rooms need no token.
#[route(
    get, path = "/v1/files/{id}", tag = "files", params(("id" = FileId, Path)),
    responses(
        (status = 200, description = "The content", body = Vec<u8>, content_type = "*/*"),
        (status = 206, description = "The range that was asked for"),
        (status = 304, description = "The cached copy is valid"),
        (status = 307, description = "It is at a signed address of the bucket or the CDN"),
        (status = 409, description = "`file_not_ready`"),
        (status = 416, description = "`bad_request`: the range is beyond the end"),
        (status = 422, description = "`file_rejected`"),
        (status = 503, description = "`busy`, `unavailable`, `file_storage_failed`"),
    )
)]
async fn download(State(app): State<App>, ApiPath(id): ApiPath<FileId>, request: Parts) -> ApiResult<Response> {
    deliver(&app, id, Rendition::Original, SignedQuery::default(), request).await
}

/// A variant of a file, served like the file itself.
#[route(
    get, path = "/v1/files/{id}/{variant}", tag = "files",
    params(
        ("id" = FileId, Path),
        ("variant" = String, Path, description = "`original` or `download`; of a picture `small`, `medium`, `large` or `still`; of a text `preview`"),
        SignedQuery,
    ),
    responses(
        (status = 200, description = "The content", body = Vec<u8>, content_type = "*/*"),
        (status = 206, description = "The range that was asked for"),
        (status = 304, description = "The cached copy is valid"),
        (status = 307, description = "It is at a signed address of the bucket or the CDN"),
        (status = 403, description = "`forbidden`: the signature is wrong or has expired"),
        (status = 409, description = "`file_not_ready`"),
        (status = 416, description = "`bad_request`: the range is beyond the end"),
        (status = 422, description = "`file_rejected`"),
        (status = 503, description = "`busy`, `unavailable`, `file_storage_failed`"),
    )
)]
async fn download_variant(
    State(app): State<App>,
    ApiPath((id, variant)): ApiPath<(FileId, String)>,
    ApiQuery(query): ApiQuery<SignedQuery>,
    request: Parts,
) -> ApiResult<Response> {
    deliver(&app, id, Rendition::named(&variant)?, query, request).await
}

/// Which variant a link is for.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct LinkQuery {
    /// `original` when absent.
    variant: Option<String>,
}

/// A signed address of a file, which needs no token. It is valid for at most a minute, or six hours for sound and video.
#[route(
    get, path = "/v1/files/{id}/link", tag = "files", params(("id" = FileId, Path), LinkQuery),
    responses(
        (status = 200, description = "The address", body = FileLink),
        (status = 409, description = "`file_not_ready`"),
        (status = 422, description = "`file_rejected`"),
    )
)]
async fn file_link(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    ApiPath(id): ApiPath<FileId>,
    ApiQuery(query): ApiQuery<LinkQuery>,
) -> ApiResult<Json<FileLink>> {
    let rendition = query.variant.as_deref().map_or(Ok(Rendition::Original), Rendition::named)?;
    Ok(Json(app.files.link(caller.user, id, rendition).await?))
}

/// The file and its reader. Falls back to anonymous access if the caller has none as a member.
async fn authorised(app: &App, id: FileId, request: &mut Parts) -> ApiResult<(File, Option<UserId>)> {
    let refused = match SignedIn::from_request_parts(request, app).await {
        Ok(SignedIn(caller)) => match app.files.readable(Some(caller.user), id).await {
            Ok(file) => return Ok((file, Some(caller.user))),
            Err(refusal) => ApiError::from(refusal),
        },
        Err(error) => error,
    };
    if !matches!(refused.refusal().code, ErrorCode::Unauthorized | ErrorCode::NotFound) {
        return Err(refused);
    }
    let client = request.extensions.get::<ConnectInfo<SocketAddr>>().map(|client| client.0.ip());
    record_limit(request, app.limits.page(client, app.now()))?;
    match app.files.readable(None, id).await {
        Ok(file) => Ok((file, None)),
        Err(refusal) if refusal.code == ErrorCode::NotFound => Err(refused),
        Err(refusal) => Err(refusal.into()),
    }
}

async fn deliver(
    app: &App,
    id: FileId,
    rendition: Rendition,
    query: SignedQuery,
    mut request: Parts,
) -> ApiResult<Response> {
    let (file, reader, caching) = if let Some(signature) = &query.signature {
        let (file, expires_at) = app.files.linked(id, rendition, query.reader, signature).await?;
        rendition.check(&file)?;
        let whom = if query.reader.is_some() { "private" } else { "public" };
        (file, query.reader, format!("{whom}, max-age={}", expires_at.ms_since(app.now()) / 1_000))
    } else {
        let (file, reader) = authorised(app, id, &mut request).await?;
        rendition.check(&file)?;
        // Players ask for ranges; a browser that opens the file in a tab makes a player only after the response.
        let is_player = rendition.is_played(&file)
            && ["range", "sec-fetch-dest"].into_iter().any(|name| request.headers.contains_key(name));
        if !is_player && let Some(link) = app.files.redirect_url(&file, rendition).await? {
            return Ok(([(header::CACHE_CONTROL, CACHE_REDIRECT)], Redirect::temporary(&link.url)).into_response());
        }
        (file, reader, if reader.is_some() { CACHE_PRIVATE } else { CACHE_PUBLIC }.to_owned())
    };
    let mut response = content(app, reader, &file, rendition, &request).await?;
    // CDNs and feed readers load the file cross-origin.
    let resource_policy =
        if query.signature.is_none() && reader.is_some() { "same-origin" } else { "cross-origin" };
    if !response.status().is_client_error() {
        set(&mut response, header::CACHE_CONTROL, &caching);
    }
    set(&mut response, header::CONTENT_SECURITY_POLICY, SANDBOX);
    set(&mut response, HeaderName::from_static("cross-origin-resource-policy"), resource_policy);
    Ok(response)
}

fn set(response: &mut Response, name: HeaderName, value: &str) {
    if let Ok(value) = HeaderValue::from_str(value) {
        response.headers_mut().insert(name, value);
    }
}

async fn content(
    app: &App,
    reader: Option<UserId>,
    file: &File,
    rendition: Rendition,
    request: &Parts,
) -> ApiResult<Response> {
    let header_value = |name| request.headers.get(name).and_then(|value| value.to_str().ok());
    let (tag, size) = (format!("\"{}-{}\"", file.id(), rendition.as_str()), file.attachment.size);
    if header_value(header::IF_NONE_MATCH).is_some_and(|tags| tags.contains(&tag)) {
        return Ok((StatusCode::NOT_MODIFIED, [(header::ETAG, tag)]).into_response());
    }
    let has_ranges = matches!(rendition, Rendition::Original | Rendition::Download);
    let range = header_value(header::RANGE)
        .filter(|_| has_ranges && header_value(header::IF_RANGE).is_none_or(|known| known == tag));
    let range = range.and_then(|range| byte_range(range, size));
    if range.as_ref().is_some_and(Range::is_empty) {
        let refusal = Refusal::field("Range", format!("the file has only {size} bytes"));
        let error = ApiError::with_status(refusal, StatusCode::RANGE_NOT_SATISFIABLE);
        return Ok(([(header::CONTENT_RANGE, format!("bytes */{size}"))], error).into_response());
    }
    let (length, bytes) = app.files.read(reader, file, rendition, range.clone()).await?;
    let mut response = Response::new(Body::from_stream(bytes));
    if let Some(Range { start, end }) = range {
        *response.status_mut() = StatusCode::PARTIAL_CONTENT;
        set(&mut response, header::CONTENT_RANGE, &format!("bytes {start}-{}/{size}", end - 1));
    }
    set(&mut response, header::CONTENT_LENGTH, &length.to_string());
    set(&mut response, header::CONTENT_TYPE, rendition.content_type(file));
    set(&mut response, header::CONTENT_DISPOSITION, &rendition.disposition(file));
    set(&mut response, header::ACCEPT_RANGES, if has_ranges { "bytes" } else { "none" });
    set(&mut response, header::ETAG, &tag);
    Ok(response)
}

/// Parses a `Range` header. The range is empty if it starts beyond the end. `None` if the header must be ignored
/// because it is malformed or has several ranges (RFC 9110, 14.2).
pub fn byte_range(header: &str, size: u64) -> Option<Range<u64>> {
    let (start, end) = match header.strip_prefix("bytes=")?.trim().split_once('-')? {
        ("", last) => (size.saturating_sub(last.parse().ok()?), size),
        (first, "") => (first.parse().ok()?, size),
        (first, last) => {
            let (first, last): (u64, u64) = (first.parse().ok()?, last.parse().ok()?);
            (first, last.checked_sub(first).map(|_| last.saturating_add(1))?)
        }
    };
    Some(start.min(size)..end.min(size))
}

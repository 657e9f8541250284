//! JSON body extractors whose errors name the invalid field.

use axum::{
    body::{Body, Bytes, HttpBody as _},
    extract::{DefaultBodyLimit, FromRequest, Request},
    http::{StatusCode, header},
};
use hubbub_protocol::error::{ErrorCode, Refusal};
use serde::de::DeserializeOwned;

use crate::error::ApiError;

/// The maximum request body size: fits 32 KiB of text even if JSON escapes each byte as six.
pub const BODY_BYTES_MAX: usize = 256 * 1024;

/// A JSON body. Rejecting unknown fields is up to `T`.
#[derive(Debug)]
pub struct ApiJson<T>(pub T);

/// An optional JSON body.
#[derive(Debug)]
pub struct MaybeJson<T>(pub T);

/// A body of any type, within the same limit.
#[derive(Debug)]
pub struct RawBody(pub Bytes);

impl<S: Send + Sync> FromRequest<S> for RawBody {
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Self, ApiError> {
        read(request, state, BODY_BYTES_MAX).await.map(Self)
    }
}

/// Extracts the field from serde's "missing field" message, whose path ends at the parent.
fn missing_field(message: &str) -> Option<&str> {
    message.strip_prefix("missing field `")?.split('`').next()
}

fn field_of(path: &serde_path_to_error::Path, message: &str) -> Option<String> {
    let path = path.to_string();
    let parent = Some(path.as_str()).filter(|path| *path != ".");
    match (parent, missing_field(message)) {
        (None, missing) => missing.map(str::to_owned),
        (Some(parent), None) => Some(parent.to_owned()),
        (Some(parent), Some(missing)) => Some(format!("{parent}.{missing}")),
    }
}

/// Reads a body.
///
/// # Errors
/// `bad_request`, with the field where one can be named.
pub fn decode<T: DeserializeOwned>(bytes: &[u8]) -> Result<T, Refusal> {
    let mut json = serde_json::Deserializer::from_slice(bytes);
    let value = serde_path_to_error::deserialize(&mut json).map_err(|error| {
        let message = error.inner().to_string();
        let mut refusal = Refusal::new(ErrorCode::BadRequest, message.clone());
        if error.inner().is_data() {
            refusal.field = field_of(error.path(), &message);
        }
        refusal
    })?;
    json.end().map_err(|error| Refusal::new(ErrorCode::BadRequest, error.to_string()))?;
    Ok(value)
}

fn is_json(request: &Request) -> bool {
    let kind = request.headers().get(header::CONTENT_TYPE);
    let kind = kind.and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    let essence = kind.split(';').next().unwrap_or_default().trim();
    essence.eq_ignore_ascii_case("application/json")
}

/// Reads a body whose limit depends on the request.
///
/// # Errors
/// `too_large`, `bad_request`.
pub async fn read_limited(body: Body, bytes_max: usize) -> Result<Bytes, ApiError> {
    let mut request = Request::new(body);
    DefaultBodyLimit::max(bytes_max).apply(&mut request);
    read(request, &(), bytes_max).await
}

async fn read<S: Send + Sync>(request: Request, state: &S, bytes_max: usize) -> Result<Bytes, ApiError> {
    let too_large = || Refusal::new(ErrorCode::TooLarge, format!("a body has at most {bytes_max} bytes")).into();
    // Checked before reading, so that a client using `Expect: 100-continue` need not send the body.
    if request.body().size_hint().lower() > bytes_max as u64 {
        return Err(too_large());
    }
    Bytes::from_request(request, state).await.map_err(|rejection| match rejection.status() {
        StatusCode::PAYLOAD_TOO_LARGE => too_large(),
        _ => Refusal::new(ErrorCode::BadRequest, "the body could not be read").into(),
    })
}

impl<S: Send + Sync, T: DeserializeOwned> FromRequest<S> for ApiJson<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Self, ApiError> {
        if !is_json(&request) {
            let message = "the body must be JSON, with `Content-Type: application/json`";
            return Err(Refusal::new(ErrorCode::BadRequest, message).into());
        }
        Ok(Self(decode(&read(request, state, BODY_BYTES_MAX).await?)?))
    }
}

impl<S: Send + Sync, T: DeserializeOwned + Default> FromRequest<S> for MaybeJson<T> {
    type Rejection = ApiError;

    async fn from_request(request: Request, state: &S) -> Result<Self, ApiError> {
        let json = is_json(&request);
        let bytes = read(request, state, BODY_BYTES_MAX).await?;
        if bytes.is_empty() {
            return Ok(Self(T::default()));
        }
        if !json {
            let message = "the body must be JSON, with `Content-Type: application/json`";
            return Err(Refusal::new(ErrorCode::BadRequest, message).into());
        }
        Ok(Self(decode(&bytes)?))
    }
}

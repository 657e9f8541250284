//! REST errors: always `{"error": {…}}`, with the HTTP status that matches the code.

use axum::{
    http::{HeaderValue, StatusCode, header},
    response::{IntoResponse, Response},
};
use hubbub_protocol::error::Refusal;
use hubbub_storage::{StoreError, refusal::store_refusal};
use hubbub_trace::Span;
use serde::Serialize;

/// A refusal to be sent as an HTTP response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApiError {
    refusal: Refusal,
    status: StatusCode,
}

/// The result of a handler.
pub type ApiResult<T> = Result<T, ApiError>;

/// The body of an error.
#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct ErrorBody {
    /// What was wrong.
    pub error: Refusal,
}

impl ApiError {
    /// A refusal with an explicit HTTP status instead of its code's default.
    #[must_use]
    pub const fn with_status(refusal: Refusal, status: StatusCode) -> Self {
        Self { refusal, status }
    }

    #[must_use]
    pub const fn refusal(&self) -> &Refusal {
        &self.refusal
    }
}

impl From<Refusal> for ApiError {
    fn from(refusal: Refusal) -> Self {
        let status = StatusCode::from_u16(refusal.code.status()).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        Self { refusal, status }
    }
}

impl From<StoreError> for ApiError {
    fn from(error: StoreError) -> Self {
        store_refusal(&error).into()
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let Self { mut refusal, status } = self;
        refusal.trace_id = Span::current().trace_id().map(Into::into);
        let retry_after_s = refusal.retry_after_ms.map(|ms| ms.div_ceil(1_000).max(1));
        let mut response = (status, axum::Json(ErrorBody { error: refusal })).into_response();
        let headers = response.headers_mut();
        if let Some(seconds) = retry_after_s {
            headers.insert(header::RETRY_AFTER, HeaderValue::from(seconds));
        }
        if status == StatusCode::UNAUTHORIZED {
            headers.insert(header::WWW_AUTHENTICATE, HeaderValue::from_static("Bearer"));
        }
        response
    }
}

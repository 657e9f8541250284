//! The query and the streamed responses shared by archive and backup routes.

use axum::{
    body::{Body, Bytes},
    http::header,
    response::{IntoResponse, Response},
};
use hubbub_archive::progress::Report;
use serde::Deserialize;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

const LINES: &str = "application/x-ndjson";

/// Which community.
#[derive(Debug, Clone, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct ImportQuery {
    /// Its name. The community is created if it does not exist.
    pub community: String,
}

pub(super) fn line(report: &Report) -> Bytes {
    let mut line = serde_json::to_vec(report).unwrap_or_default();
    line.push(b'\n');
    line.into()
}

pub(super) fn stream(chunks: mpsc::Receiver<Result<Bytes, std::io::Error>>) -> Response {
    ([(header::CONTENT_TYPE, LINES)], Body::from_stream(ReceiverStream::new(chunks))).into_response()
}

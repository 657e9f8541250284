//! Streamed zip responses.

use std::{future::Future, time::Duration};

use axum::{
    body::Body,
    http::header,
    response::{IntoResponse as _, Response},
};
use hubbub_app::state::App;
use hubbub_archive::bundle::Bundle;
use hubbub_protocol::error::Refusal;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;

/// The longest that an export may take, however slowly it is read.
const TIME_MAX: Duration = Duration::from_secs(24 * 3_600);

/// Responds with an export of this `format` and `name`, which `fill` writes. A failure breaks the response off.
pub(crate) fn export<F>(
    app: &App,
    format: &str,
    name: &str,
    within: Option<Duration>,
    fill: impl FnOnce(Bundle) -> F,
) -> Response
where
    F: Future<Output = Result<(), Refusal>> + Send + 'static,
{
    let (chunks, body) = mpsc::channel(4);
    let work =
        tokio::time::timeout(within.unwrap_or(TIME_MAX), fill(Bundle::begin(format, name, app.now(), chunks)));
    tokio::spawn(async move {
        if let Err(error) = work
            .await
            .map_or_else(|_| Err("it took too long".to_owned()), |done| done.map_err(|refusal| refusal.message))
        {
            tracing::warn!(error, "an export ended early");
        }
    });
    let headers = [
        (header::CONTENT_TYPE, "application/zip".to_owned()),
        (header::CONTENT_DISPOSITION, format!("attachment; filename=\"{format}.zip\"")),
    ];
    (headers, Body::from_stream(ReceiverStream::new(body))).into_response()
}

/// A value as a file of an export.
pub(crate) fn pretty(value: &Value) -> Vec<u8> {
    format!("{value:#}\n").into_bytes()
}

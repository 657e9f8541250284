//! Connects a replay to a node's operator interface.

use std::sync::Arc;

use async_trait::async_trait;
use axum::{
    body::{Body, to_bytes},
    http::Method,
};
use hubbub_api::admin::users::CreateToken;
use hubbub_archive::{
    import::replay_lines::{ReplayAnswer, ReplayLine, SentLine},
    replay::node::{ReplayError, ReplayNode},
};
use hubbub_base::failure::Failure;
use hubbub_protocol::{ids::UserId, rest::SignedIn};
use serde::Serialize;

use crate::admin_link::AdminLink;

/// Largest response, in bytes: the ids for a batch of 500 messages with 10,000 reactions each take about 100 MB.
const RESPONSE_BYTES_MAX: usize = 256 * 1024 * 1024;

/// The link to a node, for one community.
#[derive(Debug)]
pub(super) struct ReplayLink {
    link: AdminLink,
    query: String,
}

impl ReplayLink {
    /// A link for the community with this name, which the node creates if necessary.
    pub(super) fn new(link: AdminLink, community: &str) -> Arc<Self> {
        Arc::new(Self { link, query: serde_urlencoded::to_string([("community", community)]).unwrap_or_default() })
    }

    async fn post_lines(&self, route: &str, lines: &[impl Serialize + Sync]) -> Result<Body, Failure> {
        let mut body = Vec::new();
        for line in lines {
            serde_json::to_writer(&mut body, line).map_err(|error| Failure::Failed(error.to_string()))?;
            body.push(b'\n');
        }
        let path = format!("/v1/admin/import/{route}?{}", self.query);
        self.link.stream(Method::POST, &path, Body::from(body)).await
    }
}

#[async_trait]
impl ReplayNode for ReplayLink {
    async fn look_up(&self, lines: &[ReplayLine]) -> Result<ReplayAnswer, ReplayError> {
        let unreadable = |error: &dyn std::fmt::Display| {
            ReplayError::Failed(format!("cannot read the node's response: {error}"))
        };
        let response = self.post_lines("known", lines).await.map_err(passed_through)?;
        let response = to_bytes(response, RESPONSE_BYTES_MAX).await.map_err(|error| unreadable(&error))?;
        serde_json::from_slice(&response).map_err(|error| unreadable(&error))
    }

    async fn report_sent(&self, lines: &[SentLine]) -> Result<(), ReplayError> {
        if !lines.is_empty() {
            self.post_lines("sent", lines).await.map(drop).map_err(passed_through)?;
        }
        Ok(())
    }

    async fn sign_in(&self, author: UserId, device: &str) -> Result<SignedIn, ReplayError> {
        let request = CreateToken { device: Some(device.to_owned()), ..CreateToken::default() };
        self.link.post(&format!("/v1/admin/users/{author}/token"), &request).await.map_err(passed_through)
    }
}

/// Carries a failure through the replay, so that it keeps its exit code.
fn passed_through(failure: Failure) -> ReplayError {
    ReplayError::Node(Box::new(failure))
}

/// How the command ends when a replay fails.
pub(super) fn failure_of(error: ReplayError) -> Failure {
    match error {
        ReplayError::Node(cause) => {
            cause.downcast().map_or_else(|other| Failure::Failed(other.to_string()), |own| *own)
        }
        ReplayError::Refusal(refusal) => refusal.into(),
        ReplayError::SignedOut(text) => Failure::Refused(text),
        ReplayError::Unreachable(text) => Failure::NotRunning(text),
        ReplayError::Failed(text) => Failure::Failed(text),
    }
}

//! Uploads a file through each node, and downloads each through every node.

use std::{collections::BTreeMap, time::Duration};

use bytes::Bytes;
use futures_util::future::join_all;
use hubbub_client::trust;
use hubbub_protocol::error::ErrorCode;
use reqwest::{Method, RequestBuilder, header};
use serde::Deserialize;
use serde_json::json;
use uuid::Uuid;

use super::{
    endpoint::{Endpoint, send},
    error::{CallError, TIMEOUT, retry_for, with_retries},
    report::{Check, count},
    run::Run,
};

/// Short, because a node reports missing content as a retryable error.
const DOWNLOAD_RETRIED_FOR: Duration = Duration::from_secs(3);

pub(super) struct File {
    id: String,
    content: String,
}

#[derive(Deserialize)]
struct Slot {
    id: String,
    upload: Target,
}

#[derive(Deserialize)]
struct Target {
    url: String,
    method: String,
    headers: BTreeMap<String, String>,
}

/// A request to a URL that the node has signed: its own if it is relative, otherwise that of a bucket or a CDN.
fn signed(node: &Endpoint, method: Method, url: &str) -> Result<RequestBuilder, CallError> {
    if url.starts_with('/') {
        return Ok(node.request(method, url));
    }
    Ok(trust::http().timeout(TIMEOUT).build().map_err(CallError::broken)?.request(method, url))
}

async fn upload(run: &Run<'_>, node: &Endpoint) -> Result<File, CallError> {
    let (token, room) = (&run.drill.owner.token, run.drill.rooms[0]);
    // Files with the same content would share it in the storage.
    let content = format!("hubbub drill {}\n", Uuid::new_v4()).repeat(20);
    let body = json!({"name": "drill.txt", "size": content.len(), "type": "text/plain", "room": room});
    let slot = node.post(token, "/v1/files", &body).await?;
    let Slot { id, upload } = serde_json::from_value(slot).map_err(CallError::broken)?;
    with_retries(|| async {
        let mut request = signed(node, upload.method.parse().map_err(CallError::broken)?, &upload.url)?;
        for (name, value) in &upload.headers {
            request = request.header(name, value);
        }
        send(request.body(content.clone())).await
    })
    .await?;
    with_retries(|| async {
        let file = node.post(token, &format!("/v1/files/{id}/complete"), &json!({})).await?;
        (file["state"] == "ready")
            .then_some(())
            .ok_or_else(|| CallError::Pending(format!("it stays {}", file["state"])))
    })
    .await?;
    run.post(node, room, "drill file", &[&id]).await?;
    Ok(File { id, content })
}

pub(super) async fn upload_all(run: &Run<'_>, nodes: &[&Endpoint]) -> Vec<File> {
    let mut files = Vec::new();
    for (node, uploaded) in nodes.iter().zip(join_all(nodes.iter().map(|node| upload(run, node))).await) {
        match uploaded {
            Ok(file) => files.push(file),
            Err(error) if error.has_code(&[ErrorCode::TooLarge, ErrorCode::QuotaExceeded]) => {
                run.findings.skip(Check::Files, &format!("the settings of {node} allow no file of 1 kB"));
            }
            Err(error) => run.findings.fail(Check::Files, format!("an upload through {node} failed: {error}")),
        }
    }
    files
}

async fn download(run: &Run<'_>, node: &Endpoint, file: &File) -> Result<Bytes, CallError> {
    let request = node.request(Method::GET, &format!("/v1/files/{}/original", file.id));
    let mut response = send(request.bearer_auth(&run.drill.talkers[0].token)).await?;
    if let Some(location) = response.headers().get(header::LOCATION) {
        let request = signed(node, Method::GET, location.to_str().map_err(CallError::broken)?)?;
        response = send(request).await?;
    }
    response.bytes().await.map_err(CallError::broken)
}

async fn compare_on(run: &Run<'_>, node: &Endpoint, files: &[File]) {
    for file in files {
        let what = match retry_for(DOWNLOAD_RETRIED_FOR, || download(run, node, file)).await {
            Ok(bytes) if bytes == file.content => continue,
            Ok(_) => "differs from what was uploaded".to_owned(),
            Err(error) => format!("cannot be downloaded: {error}"),
        };
        return run.findings.fail(Check::Files, format!("on {node}, file {} {what}", file.id));
    }
}

pub(super) async fn compare(run: &Run<'_>, nodes: &[&Endpoint], files: &[File]) {
    join_all(nodes.iter().map(|node| compare_on(run, node, files))).await;
    let found =
        format!("{} came back unchanged through {}", count(files.len(), "upload"), count(nodes.len(), "node"));
    run.findings.pass(Check::Files, found);
}

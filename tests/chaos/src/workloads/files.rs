//! A file in an acknowledged message can be read from every node, and only by members.

use anyhow::{Result, ensure};
use rand::seq::IndexedRandom as _;
use serde_json::json;

use super::context::{CONVERGENCE_TIMEOUT_S, Context};
use crate::{
    api::{Api, Community, status, text, word},
    wait::within,
};

pub(crate) async fn run(context: Context) -> Result<usize> {
    let owner = &context.community.owner;
    let stranger = within(CONVERGENCE_TIMEOUT_S, || owner.account()).await?;
    let (mut sent, mut readable) = (Vec::new(), Vec::new());
    while context.goes_on(1_000).await {
        let content = word().repeat(rand::random_range(500..5_000));
        if let Ok((id, is_ready)) = send(&context.community, &content).await {
            readable.extend(is_ready.then_some(sent.len()));
            sent.push((id, content));
        }
        let Some((id, content)) = readable.choose(&mut rand::rng()).map(|index| &sent[*index]) else { continue };
        match read(owner, id).await {
            Ok(bytes) if bytes != content.as_bytes() => {
                context.shared.trouble(format!("a file was served with other bytes: {id}"))
            }
            Err(error) if status(&error) == Some(404) => context.shared.trouble(format!("a file is gone: {error}")),
            _ => {}
        }
        ensure!(read(&stranger, id).await.is_err(), "a stranger has read {id}");
    }
    for (id, content) in &sent {
        for node in 0..owner.nodes() {
            let owner = owner.at(node);
            ensure!(
                within(CONVERGENCE_TIMEOUT_S, || read(&owner, id)).await? == content.as_bytes(),
                "n{node} serves {id} with other bytes"
            );
        }
    }
    Ok(sent.len())
}

/// Returns the file's id, and whether it has been processed already.
async fn send(Community { owner, room, .. }: &Community, content: &str) -> Result<(String, bool)> {
    let slot = owner.call_with("POST /files", json!({"name": "notes.txt", "size": content.len()})).await?;
    let (id, url) = (text(&slot["id"]), text(&slot["upload"]["url"]));
    Api::bytes(owner.http.put(format!("{}{url}", owner.url())).body(content.to_owned())).await?;
    let file = owner.call(&format!("POST /files/{id}/complete")).await?;
    owner.call_with(&format!("POST /rooms/{room}/messages"), json!({"text": "", "files": [id]})).await?;
    Ok((id, file["state"] == "ready"))
}

async fn read(user: &Api, id: &str) -> Result<Vec<u8>> {
    Api::bytes(user.request(&format!("GET /files/{id}"))?).await
}

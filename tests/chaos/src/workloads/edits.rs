//! No request shows a text after its edit or deletion, and search finds every other one or says that it is incomplete.

use std::time::Duration;

use anyhow::{Result, ensure};
use rand::seq::IndexedRandom as _;
use serde_json::json;
use tokio::time::Instant;

use super::context::{CONVERGENCE_TIMEOUT_S, Context};
use crate::{
    api::{Community, items, word},
    wait::within,
};

/// The age from which a complete search must find a message.
const INDEXED_AFTER: Duration = Duration::from_secs(10);

pub(crate) async fn run(context: Context) -> Result<usize> {
    let owner = &context.community.owner;
    let (mut present, mut gone) = (Vec::new(), Vec::new());
    while context.goes_on(1_000).await {
        let (old, new) = (word(), rand::random::<bool>().then(word));
        if replace(&context, &old, new.as_deref()).await.is_ok() {
            gone.push(old);
            present.extend(new.map(|new| (new, Instant::now())));
        }
        let earlier = present.choose(&mut rand::rng()).filter(|(_, at)| at.elapsed() > INDEXED_AFTER);
        if let Some((word, at)) = earlier
            && let Ok(found) = owner.call(&format!("GET /search?q={word}")).await
            && found["complete"] == true
            && items(&found["items"]).is_empty()
        {
            context.shared.trouble(format!("a complete search missed a message from {:.0?} before", at.elapsed()));
        }
    }
    for (word, hits) in present.iter().map(|(word, _)| (word, 1)).chain(gone.iter().map(|word| (word, 0))) {
        for node in 0..owner.nodes() {
            within(CONVERGENCE_TIMEOUT_S, || async {
                let found = owner.at(node).call(&format!("GET /search?q={word}")).await?;
                ensure!(
                    found["complete"] == true && items(&found["items"]).len() == hits,
                    "n{node} should find {hits}: {found}"
                );
                Ok(())
            })
            .await?;
        }
    }
    Ok(gone.len())
}

/// Sends `old`, and then edits it to `new` or deletes it.
async fn replace(context: &Context, old: &str, new: Option<&str>) -> Result<()> {
    let Community { owner, room, .. } = &context.community;
    let (seq, node) = (owner.say(room, old).await?, rand::random_range(0..owner.nodes()));
    let message = format!("/rooms/{room}/messages/{seq}");
    let mut reads = vec![format!("/search?q={old}"), format!("/rooms/{room}/messages"), message.clone()];
    // Whatever caches the text has it now.
    for read in &reads {
        owner.at(node).call(&format!("GET {read}")).await?;
    }
    if let Some(new) = new {
        owner.call_with(&format!("PATCH {message}"), json!({"text": new})).await?;
    } else {
        owner.call(&format!("DELETE {message}")).await?;
        reads.push(format!("/rooms/{room}/events?after={}", seq - 1));
    }
    for read in reads {
        let Ok(shown) = owner.at(node).call(&format!("GET {read}")).await else { continue };
        if shown.get("items").unwrap_or(&shown).to_string().contains(old) {
            context.shared.trouble(format!("a text was shown after its edit or deletion, by n{node} at {read}"));
        }
    }
    Ok(())
}

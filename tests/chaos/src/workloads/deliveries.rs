//! A scheduled message is sent once; a webhook, a push and a mail arrive at least once.

use anyhow::{Result, ensure};
use hubbub_protocol::time::Timestamp;
use serde_json::json;
use uuid::Uuid;

use super::context::{CONVERGENCE_TIMEOUT_S, Context};
use crate::{
    api::{Api, Community, word},
    recorder::now_ms,
    wait::within,
};

/// The generator of P-256: nobody decrypts these pushes, so any valid point will do.
const PUBLIC_KEY: &str = "BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU";
const SECRET: &str = "AAAAAAAAAAAAAAAAAAAAAA";

/// The pause before a webhook's third attempt, which it needs if two faults hit it.
const THIRD_ATTEMPT_S: u64 = 300;

/// A text that must arrive, and the fault during which it was caused.
type Due = (String, String);

pub(crate) async fn scheduled(context: Context) -> Result<usize> {
    let Community { owner, room, .. } = &context.community;
    let mut tried = Vec::new();
    while context.goes_on(1_000).await {
        let (word, send_at) = (word(), Timestamp(now_ms().cast_signed() + 3_000));
        let message = json!({"room": room, "text": word, "send_at": send_at});
        let accepted = owner.call_with(&format!("PUT /users/@me/scheduled/{}", Uuid::now_v7()), message).await;
        tried.push((word, usize::from(accepted.is_ok()), context.shared.after_what()));
    }
    within(CONVERGENCE_TIMEOUT_S, || async {
        let log = json!(owner.log(room).await?).to_string();
        for (word, least, when) in &tried {
            let times = log.matches(word).count();
            ensure!((*least..=1).contains(&times), "{word} was sent {times} times, scheduled {when}");
        }
        let waiting = owner.list("/users/@me/scheduled", "cursor").await?;
        ensure!(waiting.is_empty(), "these still wait: {}", json!(waiting));
        Ok(tried.iter().map(|(_, least, _)| least).sum())
    })
    .await
}

pub(crate) async fn webhooks(context: Context) -> Result<usize> {
    let Community { owner, path, room } = &context.community;
    let (path, url) = (format!("{path}/webhooks"), format!("http://{}/hook", context.receivers.http));
    within(CONVERGENCE_TIMEOUT_S, || owner.create(&path, json!({"name": "lab", "url": url}))).await?;
    let mut due = Vec::new();
    while context.goes_on(500).await {
        let word = word();
        due.extend(owner.say(room, &word).await.map(|_| (word, context.shared.after_what())));
    }
    arrive(&context, &due).await
}

/// Each push goes to a new member, since those of one member are combined. Registering causes the mail.
pub(crate) async fn pushes_and_mails(context: Context) -> Result<usize> {
    let mut due = Vec::new();
    while context.goes_on(3_000).await {
        let (email, endpoint) = (format!("{}@chat.example", word()), format!("/push/{}", word()));
        let Ok(member) = context.community.owner.register(Some(&email)).await else { continue };
        due.push((email, context.shared.after_what()));
        due.extend(notify(&context, &member, &endpoint).await.map(|_| (endpoint, context.shared.after_what())));
    }
    let has_pushes = due.iter().any(|(text, _)| text.starts_with("/push/"));
    arrive(&context, &due).await.map(|checked| if has_pushes { checked } else { 0 })
}

async fn notify(Context { community, receivers, .. }: &Context, member: &Api, endpoint: &str) -> Result<u64> {
    community.join(member).await?;
    let (endpoint, keys) =
        (format!("http://{}{endpoint}", receivers.http), json!({"p256dh": PUBLIC_KEY, "auth": SECRET}));
    member.call_with("PUT /push/subscription", json!({"endpoint": endpoint, "keys": keys})).await?;
    community.owner.say(&community.room, &format!("<@{}>", member.user)).await
}

async fn arrive(context: &Context, due: &[Due]) -> Result<usize> {
    within(CONVERGENCE_TIMEOUT_S + THIRD_ATTEMPT_S, || async {
        let missing: Vec<_> = due.iter().filter(|(text, _)| !context.receivers.has(text)).collect();
        ensure!(
            missing.is_empty(),
            "{} of {} have not arrived: {:?}",
            missing.len(),
            due.len(),
            &missing[..missing.len().min(4)]
        );
        Ok(due.len())
    })
    .await
}

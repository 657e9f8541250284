//! Sets up a published room for the `pages` benchmark.

use std::sync::Arc;

use anyhow::{Context, Result};
use reqwest::Method;
use serde_json::{Value, json};

use super::{CALLS_AT_ONCE, HubbubPeer, string};
use crate::parallel::in_parallel;
use crate::texts::Texts;

const PEOPLE: usize = 20;
const MESSAGES: usize = 2_000;
const THREADS: usize = 50;
/// Messages of one thread.
const REPLIES: usize = 4;

impl HubbubPeer {
    /// Fills a room with messages and publishes it; returns the URL of its first page.
    pub(crate) async fn publish_room(&self, texts: &Arc<Texts>) -> Result<String> {
        let rooms = self.prepare_assigned(1, &[0; PEOPLE]).await?;
        let room = rooms.first().context("no room was made")?;
        let mut tokens = Vec::with_capacity(PEOPLE);
        for person in 0..PEOPLE {
            tokens.push(self.accounts.token(person).await?);
        }
        let owner = tokens[0].clone();
        let post = |path: String, token: &str, body: Value| {
            let (rest, token) = (self.rest.clone(), token.to_owned());
            async move { rest.call(Method::POST, &path, Some(&token), Some(&body)).await }
        };
        let posted = in_parallel(MESSAGES, CALLS_AT_ONCE, |number| {
            let body = json!({"text": texts.text(number as u64)});
            post(format!("/rooms/{room}/messages"), &tokens[number % PEOPLE], body)
        });
        let posted = posted.await.context("filling the room")?;
        // Spread the threads evenly, up to the newest message.
        let begun = in_parallel(THREADS, CALLS_AT_ONCE, |number| {
            let seq = &posted[(number + 1) * MESSAGES / THREADS - 1]["seq"];
            post(format!("/rooms/{room}/messages/{seq}/thread"), &owner, json!({}))
        });
        let threads: Vec<String> =
            begun.await?.iter().map(|thread| string(thread, "room")).collect::<Result<_>>()?;
        let replies = in_parallel(THREADS * REPLIES, CALLS_AT_ONCE, |number| {
            let body = json!({"text": texts.text((MESSAGES + number) as u64)});
            post(format!("/rooms/{}/messages", threads[number % THREADS]), &owner, body)
        });
        replies.await.context("filling the threads")?;
        let (path, body) = (format!("/rooms/{room}"), json!({"published": true}));
        let published = self.rest.call(Method::PATCH, &path, Some(&owner), Some(&body)).await?;
        Ok(format!("http://{}/c/{}/{room}", self.deployment.address(0), string(&published, "community")?))
    }
}

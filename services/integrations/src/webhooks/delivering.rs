//! Sends deliveries and retries failed ones. Any node may send a delivery once it holds the lease.
//!
//! Deliveries are sequential per webhook, and concurrent across webhooks.

use std::{
    collections::{BTreeMap, BTreeSet},
    pin::pin,
    time::{Duration, Instant},
};

use futures_util::{StreamExt as _, stream::FuturesUnordered};
use hubbub_communities::Action;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{EntryId, Seq},
    rest::{DeliveryState, WebhookDelivery},
};
use hubbub_storage::{
    OrUnavailable as _,
    integrations::{Delivery, Integration, Outgoing},
    jobs::{Lease, WEBHOOK_DELIVERY},
};
use serde_json::{Value, json};

use super::{Webhooks, signing};
use crate::rejection::Rejection;

/// Seconds between attempts, as Standard Webhooks suggests: ten attempts in a little over three days.
const RETRY_S: [i64; 9] = [5, 300, 1_800, 7_200, 18_000, 36_000, 50_400, 72_000, 86_400];
/// Batch size and lease duration.
const BATCH: usize = 200;
const LEASE_MS: i64 = 60_000;
/// After this time no further delivery of a batch is begun, so that the last ends well within the lease.
const BATCH_TIME: Duration = Duration::from_secs(2);
/// How long a receiver may take; Standard Webhooks recommends 15 to 30 seconds.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long the next batch waits for slow receivers before it starts concurrently.
const NEXT_BATCH_AFTER: Duration = Duration::from_secs(3);
/// How long a delivery is postponed while an earlier one to its receiver is in flight.
const BUSY_MS: i64 = 5_000;

fn rest_delivery(delivery: Delivery) -> WebhookDelivery {
    let Delivery { id, room, seq, event, created_at, attempts, due_at, status, error, .. } = delivery;
    let state = match (due_at, &error) {
        (Some(_), _) => DeliveryState::Pending,
        (None, Some(_)) => DeliveryState::Failed,
        (None, None) => DeliveryState::Delivered,
    };
    WebhookDelivery { id, room, seq, event, created_at, state, attempts, next_at: due_at, status, error }
}

impl Webhooks {
    /// Makes one attempt at each of a batch of due deliveries. Returns whether there were any.
    ///
    /// While a receiver is slow, further batches are begun beside it. Each webhook has at most one request in flight.
    pub(super) async fn deliver_due(&self) -> Result<bool, Refusal> {
        let (mut sending, mut busy, mut outcome) = (FuturesUnordered::new(), BTreeSet::new(), Ok(false));
        loop {
            let mut leasing = pin!(self.lease(busy.clone()));
            // Keep polling the deliveries in flight: they may hold a connection that leasing needs.
            let leased = loop {
                tokio::select! {
                    leased = &mut leasing => break leased,
                    Some((id, result)) = sending.next() => {
                        busy.remove(&id);
                        outcome = outcome.and(result);
                    }
                }
            };
            let leased = leased.unwrap_or_else(|refusal| {
                outcome = Err(refusal);
                BTreeMap::new()
            });
            let mut awaited: BTreeSet<EntryId> = leased.keys().copied().collect();
            busy.extend(&awaited);
            sending.extend(
                leased.into_iter().map(|(id, deliveries)| async move {
                    (id, self.deliver_to(id, deliveries).await.map(|()| true))
                }),
            );
            let batch = async {
                while let Some((id, result)) = sending.next().await {
                    busy.remove(&id);
                    outcome = outcome.clone().and(result);
                    if awaited.remove(&id) && awaited.is_empty() {
                        break;
                    }
                }
            };
            let _ = tokio::time::timeout(NEXT_BATCH_AFTER, batch).await;
            if sending.is_empty() {
                return outcome;
            }
        }
    }

    /// Leases a batch, grouped by webhook. Deliveries to `busy` webhooks are postponed to keep them sequential.
    async fn lease(&self, busy: BTreeSet<EntryId>) -> Result<BTreeMap<EntryId, Vec<Delivery>>, Refusal> {
        let (store, now) = (self.hub.store(), self.hub.now());
        self.waits.lock().retain(|_, until| *until > now);
        let (mut by_webhook, mut put_off) = (BTreeMap::<EntryId, Vec<Delivery>>::new(), Vec::new());
        for delivery in store.lease_deliveries(Lease::new(now, LEASE_MS, BATCH)).await.or_unavailable()? {
            if busy.contains(&delivery.webhook) {
                put_off.push(Delivery { due_at: Some(now.plus_ms(BUSY_MS)), ..delivery });
            } else {
                by_webhook.entry(delivery.webhook).or_default().push(delivery);
            }
        }
        if !put_off.is_empty() {
            store.update_deliveries(&put_off).await.or_unavailable()?;
        }
        Ok(by_webhook)
    }

    async fn deliver_to(&self, id: EntryId, mut deliveries: Vec<Delivery>) -> Result<(), Refusal> {
        let (webhook, began) = (self.hub.store().integration(id).await.or_unavailable()?, Instant::now());
        let (mut postponed, mut is_gone) = (None, false);
        for delivery in &mut deliveries {
            let sending =
                webhook.as_ref().filter(|_| !is_gone).and_then(|webhook| Some((webhook, webhook.sending()?)));
            let Some((webhook, outgoing)) = sending else {
                (delivery.due_at, delivery.error) = (None, Some("the webhook was paused".to_owned()));
                continue;
            };
            postponed = self.waits.lock().get(&id).copied().max(postponed);
            if postponed.is_some() || began.elapsed() > BATCH_TIME {
                delivery.due_at = postponed.or(Some(self.hub.now()));
                continue;
            }
            self.attempt(webhook, outgoing, delivery).await?;
            // If the receiver is unreachable, postpone its remaining deliveries too.
            postponed = delivery
                .due_at
                .filter(|_| delivery.status.is_none())
                .map(|at| at.min(self.hub.now().plus_ms(LEASE_MS)));
            is_gone = delivery.status == Some(410);
        }
        self.hub.store().update_deliveries(&deliveries).await.or_unavailable()?;
        match webhook.filter(|_| is_gone) {
            Some(webhook) => self.pause(&webhook, "the receiver has answered 410 Gone").await,
            None => Ok(()),
        }
    }

    async fn attempt(
        &self,
        webhook: &Integration,
        outgoing: &Outgoing,
        delivery: &mut Delivery,
    ) -> Result<(), Refusal> {
        let event = self
            .hub
            .store()
            .events(delivery.room, Seq(delivery.seq.0.saturating_sub(1)), 1)
            .await
            .or_unavailable()?
            .pop()
            .filter(|event| event.seq == delivery.seq);
        let (Some(event), true) = (event, self.may_send(webhook, delivery.room).await?) else {
            (delivery.due_at, delivery.error) =
                (None, Some("the webhook's creator can no longer read this event".to_owned()));
            return Ok(());
        };
        let Ok(push) = serde_json::from_slice::<Value>(&event.push) else {
            let why = "the stored event is damaged: ask the operator to run `hubbub store check`";
            (delivery.due_at, delivery.error) = (None, Some(why.to_owned()));
            return Ok(());
        };
        let body =
            json!({"type": delivery.event, "timestamp": event.ts, "community": webhook.community, "data": push});
        let stamp = (delivery.id.to_string(), self.hub.now());
        let (url, body) = (&outgoing.url, body.to_string());
        let sent =
            signing::post(&self.client, url, &outgoing.secret, (&stamp.0, stamp.1), &body, RESPONSE_TIMEOUT).await;
        delivery.status = sent.as_ref().ok().map(|response| response.status().as_u16());
        let mut retry_at = None;
        delivery.error = match sent {
            Ok(response) if response.status().is_success() => None,
            Ok(response) => {
                let private = format!("{url} {}", push["data"]);
                let rejection = Rejection::read(response, &private, self.hub.now()).await;
                retry_at = rejection.retry_at;
                Some(format!("the receiver has answered {rejection}"))
            }
            Err(why) => Some(why),
        };
        self.waits.lock().extend(retry_at.map(|at| (webhook.id, at)));
        let wait = RETRY_S
            .get(delivery.attempts as usize)
            .filter(|_| delivery.error.is_some() && delivery.status != Some(410));
        delivery.due_at = wait.and_then(|seconds| Some(self.hub.now().plus_ms(seconds * 1_000)).max(retry_at));
        delivery.attempts += 1;
        let (meter, receiver) = (self.hub.jobs().meter(WEBHOOK_DELIVERY), webhook.id.to_string());
        let meter = meter.receiver(&receiver);
        let why = |error| format!("webhook {} of community {}: {error}", webhook.id, webhook.community);
        match (&delivery.error, wait) {
            (None, _) => meter.done(1),
            (Some(error), Some(_)) => meter.failed(&why(error)),
            (Some(error), None) => meter.given_up(&why(error)),
        }
        Ok(())
    }

    /// A webhook's deliveries before `before`, newest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn deliveries(
        &self,
        action: &Action,
        id: EntryId,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<WebhookDelivery>, Refusal> {
        self.integrations.webhook(action, id).await?;
        Ok(self
            .hub
            .store()
            .deliveries(id, before, limit)
            .await
            .or_unavailable()?
            .into_iter()
            .map(rest_delivery)
            .collect())
    }

    /// Makes a delivery due now, regardless of its state.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `conflict` for a paused webhook, `unavailable`.
    pub async fn resend(
        &self,
        action: &Action,
        id: EntryId,
        delivery: EntryId,
    ) -> Result<WebhookDelivery, Refusal> {
        let (webhook, store) = (self.integrations.webhook(action, id).await?, self.hub.store());
        let found = store
            .deliveries(id, Some(EntryId::from_raw(delivery.raw().saturating_add(1))), 1)
            .await
            .or_unavailable()?
            .pop();
        let found = found.filter(|found| found.id == delivery).ok_or_else(|| Refusal::not_found("delivery"))?;
        if webhook.sending().is_none() {
            return Err(Refusal::new(ErrorCode::Conflict, "this webhook is paused: resume it first"));
        }
        let due = Delivery { due_at: Some(self.hub.now()), ..found };
        store.update_deliveries(std::slice::from_ref(&due)).await.or_unavailable()?;
        self.waits.lock().remove(&id);
        self.hub.jobs().wake(WEBHOOK_DELIVERY);
        Ok(rest_delivery(due))
    }
}

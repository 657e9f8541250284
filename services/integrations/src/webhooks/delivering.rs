//! Sends deliveries and repeats those that fail. Any node may send any delivery; a lease keeps the others away.
//!
//! A webhook's deliveries are sent one after another, and different webhooks' at the same time.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use futures_util::future::join_all;
use hubbub_actors::communities::Action;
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

/// Seconds between attempts, as Standard Webhooks suggests: ten attempts in a little over three days.
const RETRY_S: [i64; 9] = [5, 300, 1_800, 7_200, 18_000, 36_000, 50_400, 72_000, 86_400];
/// Deliveries taken at once, and for how long.
const BATCH: usize = 200;
const LEASE_MS: i64 = 60_000;
/// After this time no further delivery of a batch is begun, so that a slow receiver delays the others only briefly.
const BATCH_TIME: Duration = Duration::from_secs(2);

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
    pub(super) async fn deliver_due(&self) -> Result<bool, Refusal> {
        let (now, mut by_webhook) = (self.hub.now(), BTreeMap::<EntryId, Vec<Delivery>>::new());
        for delivery in
            self.hub.store().lease_deliveries(Lease::new(now, LEASE_MS, BATCH)).await.or_unavailable()?
        {
            by_webhook.entry(delivery.webhook).or_default().push(delivery);
        }
        let sent: Vec<_> =
            by_webhook.into_iter().map(|(webhook, deliveries)| self.deliver_to(webhook, deliveries)).collect();
        let results = join_all(sent).await;
        let were_any = !results.is_empty();
        results.into_iter().try_for_each(|result| result).map(|()| were_any)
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
            if postponed.is_some() || began.elapsed() > BATCH_TIME {
                delivery.due_at = postponed.or(Some(self.hub.now()));
                continue;
            }
            self.attempt(webhook, outgoing, delivery).await?;
            // A receiver that cannot be reached is not asked again for each of the others.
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
            .pop();
        let (Some(event), true) = (event, self.may_send(webhook, delivery.room).await?) else {
            (delivery.due_at, delivery.error) =
                (None, Some("the webhook's creator can no longer read this event".to_owned()));
            return Ok(());
        };
        let push: Value = serde_json::from_slice(&event.push).unwrap_or_default();
        let body =
            json!({"type": delivery.event, "timestamp": event.ts, "community": webhook.community, "data": push});
        let stamp = (delivery.id.to_string(), self.hub.now());
        let status =
            signing::post(&self.client, &outgoing.url, &outgoing.secret, (&stamp.0, stamp.1), &body.to_string())
                .await
                .map(|response| response.status());
        delivery.status = status.as_ref().ok().map(|status| status.as_u16());
        delivery.error = status.map_or_else(Some, |status| {
            (!status.is_success()).then(|| format!("the receiver has answered {status}"))
        });
        let wait = RETRY_S
            .get(delivery.attempts as usize)
            .filter(|_| delivery.error.is_some() && delivery.status != Some(410));
        delivery.due_at = wait.map(|seconds| self.hub.now().plus_ms(seconds * 1_000));
        delivery.attempts += 1;
        let meter = self.hub.jobs().meter(WEBHOOK_DELIVERY);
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
        self.hub.integrations().webhook(action, id).await?;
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

    /// Makes a delivery due now, whatever became of it.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `conflict` for a paused webhook, `unavailable`.
    pub async fn resend(
        &self,
        action: &Action,
        id: EntryId,
        delivery: EntryId,
    ) -> Result<WebhookDelivery, Refusal> {
        let (webhook, store) = (self.hub.integrations().webhook(action, id).await?, self.hub.store());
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
        self.hub.jobs().wake(WEBHOOK_DELIVERY);
        Ok(rest_delivery(due))
    }
}

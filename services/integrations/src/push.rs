//! Web Push (RFC 8030): sends the notifications that are due to the push services of browsers.
//!
//! `encryption` makes a message readable only for its browser, and `vapid` identifies the installation, with a key that
//! is created when it is first needed.

mod encryption;
mod vapid;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use futures_util::{StreamExt as _, future::join_all, stream};
use hubbub_actors::{Caller, Hub, answer::unavailable};
use hubbub_base::outgoing::{OutgoingClient, OutgoingError};
use hubbub_communities::{
    Notifications,
    notifications::pushes::{DuePush, LEASE_MS},
};
use hubbub_jobs::Runner;
use hubbub_protocol::{
    error::Refusal,
    rest::{PushStatus, PushTest, SubscribeToPush},
    text::optional_line,
    time::Timestamp,
};
use hubbub_storage::{ErrorChain, OrUnavailable as _, jobs::WEB_PUSH, push::PushSubscription};
use reqwest::{StatusCode, Url, header};
use serde_json::json;
use tokio::sync::OnceCell;

use self::vapid::Vapid;
use crate::rejection::Rejection;

/// How often the store is polled for due pushes.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// No push in a batch starts after this time, so that all finish within their lease.
const BATCH_TIME: Duration = Duration::from_millis(LEASE_MS.unsigned_abs() / 2);
/// Users notified concurrently.
const USERS_AT_ONCE: usize = 64;
/// Maximum devices notified per user, newest first.
const DEVICES_MAX: usize = 10;
/// The shortest pause before a push is tried again. It grows with the age of the notification.
const RETRY_MS_MIN: u64 = 30_000;
/// How long a push service keeps a message for a device that is offline, in seconds: a day.
const TTL_S: u32 = 24 * 3_600;

/// Why a push was not accepted.
#[derive(Debug, thiserror::Error)]
enum PushError {
    #[error("the browser's push service has ended this subscription: turn notifications off and on again")]
    Gone,
    #[error(
        "the server could not reach the browser's push service, so its operator should check that it may connect to the internet ({0})"
    )]
    Unreachable(String),
    #[error("the browser's push service is busy or has a fault ({0}): try again later")]
    Busy(Rejection),
    #[error(
        "the browser's push service refused the server ({0}): turn notifications off and on again, and have the operator check the server's clock"
    )]
    Refused(Rejection),
    #[error("the browser's keys are not valid: turn notifications off and on again")]
    Keys,
    #[error("the browser's push service cannot be used: {0}")]
    Address(#[from] OutgoingError),
}

/// Web Push for this node.
#[derive(Debug)]
pub struct WebPush {
    hub: Hub,
    notifications: Notifications,
    client: OutgoingClient,
    vapid: OnceCell<Vapid>,
}

impl WebPush {
    /// Sends through `client`.
    #[must_use]
    pub fn new(hub: Hub, notifications: Notifications, client: OutgoingClient) -> Arc<Self> {
        Arc::new(Self { hub, notifications, client, vapid: OnceCell::new() })
    }

    async fn vapid(&self) -> Result<&Vapid, Refusal> {
        self.vapid
            .get_or_try_init(|| async {
                Vapid::load(&**self.hub.store()).await.or_unavailable()?.ok_or_else(unavailable)
            })
            .await
    }

    async fn subscription_of(&self, caller: Caller) -> Result<Option<PushSubscription>, Refusal> {
        let all = self.hub.store().push_subscriptions(&[caller.user], self.hub.now()).await.or_unavailable()?;
        Ok(all.into_iter().find(|subscription| subscription.device == caller.device))
    }

    /// The installation's public key, and whether the caller's device has subscribed.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn status(&self, caller: Caller) -> Result<PushStatus, Refusal> {
        Ok(PushStatus {
            public_key: self.vapid().await?.public_key(),
            subscribed: self.subscription_of(caller).await?.is_some(),
        })
    }

    /// Stores the subscription of the caller's device, which was made by a page at `origin`.
    ///
    /// # Errors
    /// `bad_request`, `unavailable`.
    pub async fn subscribe(
        &self,
        caller: Caller,
        request: SubscribeToPush,
        origin: Option<&str>,
    ) -> Result<(), Refusal> {
        let SubscribeToPush { endpoint, keys, .. } = request;
        optional_line("endpoint", endpoint.clone(), usize::MAX)?;
        self.client.check(&endpoint).await.map_err(|error| Refusal::field("endpoint", error.to_string()))?;
        let [public_key, secret] = [keys.p256dh, keys.auth]
            .map(|key| URL_SAFE_NO_PAD.decode(key.trim_end_matches('=')).unwrap_or_default());
        if encryption::encrypt(&public_key, &secret, b"").is_none() {
            return Err(Refusal::field(
                "keys",
                "`p256dh` is an uncompressed P-256 key and `auth` has 16 bytes, both in base64url",
            ));
        }
        let origin =
            origin.filter(|origin| origin.starts_with("https://") && origin.len() < 300).map(str::to_owned);
        let subscription =
            PushSubscription { device: caller.device, user: caller.user, endpoint, public_key, secret, origin };
        self.hub.store().put_push_subscription(&subscription).await.or_unavailable()
    }

    /// Sends a test notification to the caller's device.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn test(&self, caller: Caller) -> Result<PushTest, Refusal> {
        let problem = match self.subscription_of(caller).await? {
            Some(to) => self
                .send(self.vapid().await?, &to, br#"{"reason":"test"}"#)
                .await
                .err()
                .map(|error| error.to_string()),
            None => Some("this device has not subscribed: turn notifications on first".to_owned()),
        };
        Ok(PushTest { accepted: problem.is_none(), problem })
    }

    async fn send(&self, vapid: &Vapid, to: &PushSubscription, content: &[u8]) -> Result<(), PushError> {
        let (request, audience) = self.client.post(&to.endpoint)?;
        let authorization = vapid.authorization(&audience, to.origin.as_deref(), self.hub.now());
        let (body, authorization) =
            encryption::encrypt(&to.public_key, &to.secret, content).zip(authorization).ok_or(PushError::Keys)?;
        let request =
            request.header(header::AUTHORIZATION, authorization).header(header::CONTENT_ENCODING, "aes128gcm");
        let request = request
            .header(header::CONTENT_TYPE, "application/octet-stream")
            .header("TTL", TTL_S)
            .header("Urgency", "high");
        // The endpoint URL is secret, and must not be logged.
        let response = request
            .body(body)
            .send()
            .await
            .map_err(|error| PushError::Unreachable(ErrorChain(&error.without_url()).to_string()))?;
        match response.status() {
            status if status.is_success() => Ok(()),
            StatusCode::NOT_FOUND | StatusCode::GONE => {
                // If this fails, the next push finds the subscription gone again.
                let _ = self.hub.store().delete_push_subscription(to.device).await;
                Err(PushError::Gone)
            }
            status => {
                // Microsoft's service throttles with 406.
                let is_busy = status.is_server_error() || matches!(status.as_u16(), 406 | 408 | 429);
                let rejection = Rejection::read(response, &to.endpoint, self.hub.now()).await;
                Err(if is_busy { PushError::Busy(rejection) } else { PushError::Refused(rejection) })
            }
        }
    }

    /// Sends to one user's devices. Returns the earliest retry time if none accepted the push.
    async fn send_to_devices(&self, vapid: &Vapid, push: &mut DuePush) -> Option<Timestamp> {
        push.subscriptions.sort_by_key(|subscription| std::cmp::Reverse(subscription.device));
        let content = json!(push.content).to_string();
        let sending: Vec<_> = push
            .subscriptions
            .iter()
            .take(DEVICES_MAX)
            .map(|to| self.send(vapid, to, content.as_bytes()))
            .collect();
        let (results, meter) = (join_all(sending).await, self.hub.jobs().meter(WEB_PUSH));
        let (has_arrived, mut retry_at) = (results.iter().any(Result::is_ok), None);
        // Count each device, or a working push service would mask a failing one.
        for (to, result) in push.subscriptions.iter().zip(&results) {
            let url = Url::parse(&to.endpoint).ok();
            let service = url.as_ref().and_then(Url::host_str).unwrap_or_default();
            let meter = meter.receiver(service);
            let (error, again) = match result {
                Ok(()) | Err(PushError::Gone) => {
                    meter.done(usize::from(result.is_ok()));
                    continue;
                }
                Err(error @ PushError::Busy(rejection)) => (error, rejection.retry_at.or(Some(self.hub.now()))),
                Err(error @ (PushError::Unreachable(_) | PushError::Address(OutgoingError::NoRoots))) => {
                    (error, Some(self.hub.now()))
                }
                Err(error) => (error, None),
            };
            let why = format!("{service}: {error}");
            if again.is_some() && !has_arrived {
                meter.failed(&why);
                retry_at = retry_at.max(again);
            } else {
                meter.given_up(&why);
            }
        }
        retry_at
    }

    /// Sends a batch of due pushes, and says whether more may be waiting.
    ///
    /// # Errors
    /// `unavailable`; what was not recorded as sent is due again when its lease ends.
    pub async fn send_due(&self) -> Result<bool, Refusal> {
        let (notifications, began) = (&self.notifications, Instant::now());
        let (pushes, has_more) = notifications.lease_pushes().await?;
        if pushes.is_empty() {
            return Ok(has_more);
        }
        let vapid = self.vapid().await?;
        let in_time = pushes.into_iter().take_while(|_| began.elapsed() < BATCH_TIME);
        let sending = stream::iter(in_time)
            .map(|mut push| async move { (self.send_to_devices(vapid, &mut push).await, push.notifications) });
        let (mut done, now) = (Vec::new(), self.hub.now());
        for (retry_at, sent) in sending.buffer_unordered(USERS_AT_ONCE).collect::<Vec<_>>().await {
            if let Some(retry_at) = retry_at {
                let pause = sent.iter().map(|one| now.ms_since(one.ts) / 2).fold(RETRY_MS_MIN, u64::max);
                notifications.set_push_at(&sent, Some(now.plus_ms(pause.cast_signed()).max(retry_at))).await?;
            } else {
                done.extend(sent);
            }
        }
        notifications.set_push_at(&done, None).await.map(|()| has_more)
    }

    /// Registers the sending of due pushes.
    pub fn register_jobs(self: &Arc<Self>, runner: &mut Runner) {
        runner.repeat(WEB_PUSH, self, |push| async move {
            Ok(if push.send_due().await? { Duration::ZERO } else { CHECK_INTERVAL })
        });
    }
}

//! Handling of SMTP errors, and the mentions that digests quote.

use std::{sync::Arc, time::Duration};

use hubbub_api::testing::{PASSWORD, World};
use hubbub_base::config::NodeConfig;
use serde_json::{Value::Null, json};

use super::{
    mock_mail::{Mailbox, token_in},
    rooms::{Lab, id_of},
};

const DAY: Duration = Duration::from_hours(24);

async fn register(world: &World) {
    let account = json!({"name": "eve", "password": PASSWORD, "email": "eve@lab.example"});
    assert_eq!(world.request("POST", "/v1/auth/register").json(&account).await.status, 201);
}

#[tokio::test]
async fn local_server_requiring_starttls_gets_tls() {
    let mut config = NodeConfig::default();
    let mailbox = Mailbox::with_tls().start(&mut config).await;
    let world = World::configured(config).await;
    register(&world).await;
    assert_eq!(mailbox.take(&world).await.len(), 1);
}

#[tokio::test]
async fn mail_is_retried_past_daily_server_quota() {
    let mut config = NodeConfig::default();
    let mailbox = Mailbox::default().start(&mut config).await;
    let world = World::configured(config).await;
    mailbox.refusals.lock().push_back("554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException");
    register(&world).await;
    assert_eq!(mailbox.take(&world).await.len(), 0);
    world.clock.advance(DAY);
    assert_eq!(mailbox.take(&world).await.len(), 1);
}

#[tokio::test]
async fn request_fails_if_confirmation_cannot_be_stored() {
    let (Lab { world, bob, .. }, mailbox) = lab().await;
    world.store.faults().fail_reads_of(Some("jobs"));
    let account = json!({"name": "eve", "password": PASSWORD, "email": "eve@lab.example"});
    assert_eq!(world.request("POST", "/v1/auth/register").json(&account).await.status, 503);
    let change = json!({"email": "robert@lab.example"});
    assert_eq!(world.request("PATCH", "/v1/users/@me").by(&bob).json(&change).await.status, 503);

    world.store.faults().fail_reads_of(None);
    register(&world).await;
    assert_eq!(mailbox.take(&world).await.len(), 1);
}

/// A community in which bob has a confirmed address, and nobody's token expires.
async fn lab() -> (Lab, Arc<Mailbox>) {
    let mut config = NodeConfig::default();
    config.mail.digest_after = Duration::from_secs(10);
    let mailbox = Mailbox::default().start(&mut config).await;
    let lab = Lab::in_world(World::configured(config).await).await;
    lab.done(&lab.bob, "PATCH /v1/users/@me", json!({"email": "bob@lab.example"})).await;
    let mails = mailbox.take(&lab.world).await;
    lab.done(&lab.bob, "POST /v1/mail/confirm", json!({"token": token_in(&mails[0], "confirm")})).await;
    (lab, mailbox)
}

async fn mention(lab: &Lab, word: &str) {
    lab.message(&lab.ada, &lab.general, json!(format!("<@{}> {word}", id_of(&lab.bob)))).await;
}

/// The mails of the next round of digests. With `is_notified`, all mentions have reached the inbox before it.
async fn digests(lab: &Lab, mailbox: &Mailbox, is_notified: bool) -> Vec<String> {
    if is_notified {
        lab.world.app.notifications.catch_up().await.expect("the store answers");
    }
    lab.world.clock.advance(Duration::from_secs(11));
    lab.world.app.mail.clone().find_digests().await.expect("the store answers");
    mailbox.take(&lab.world).await
}

/// The sender's name stood above an empty quotation.
#[tokio::test]
async fn digest_says_what_was_sent_without_words() {
    let (lab, mailbox) = lab().await;
    let asked =
        lab.done(&lab.bob, &format!("POST /v1/rooms/{}/messages", lab.general), json!({"text": "When?"})).await;
    let files = [lab.voice_message(&lab.ada).await, lab.upload(&lab.ada, "tides.txt", b"high").await];
    let reply = json!({"text": "", "files": files, "reply_to": asked["seq"]});
    lab.done(&lab.ada, &format!("POST /v1/rooms/{}/messages", lab.general), reply).await;
    let mails = digests(&lab, &mailbox, true).await;
    assert!(mails[0].contains("(Voice message, 1:05) (File: tides.txt)"), "{mails:?}");
}

#[tokio::test]
async fn late_mention_appears_only_in_next_digest() {
    let (lab, mailbox) = lab().await;
    mention(&lab, "anchor").await;
    lab.world.app.notifications.catch_up().await.expect("the store answers");
    mention(&lab, "buoy").await;
    for (is_notified, expected) in [(false, vec![(true, false)]), (true, vec![(false, true)]), (true, vec![])] {
        let mails = digests(&lab, &mailbox, is_notified).await;
        let quoted: Vec<_> = mails.iter().map(|mail| (mail.contains("anchor"), mail.contains("buoy"))).collect();
        assert_eq!(quoted, expected);
    }
}

#[tokio::test]
async fn refused_digest_carries_over_unless_mailbox_is_gone() {
    for (refusal, expected) in [("550 5.7.1 Sender address rejected", 1), ("550 5.1.1 User unknown", 0)] {
        let (lab, mailbox) = lab().await;
        mention(&lab, "anchor").await;
        mailbox.refusals.lock().push_back(refusal);
        assert_eq!(digests(&lab, &mailbox, true).await.len(), 0);
        assert_eq!(digests(&lab, &mailbox, true).await.len(), expected, "{refusal}");
    }
}

#[tokio::test]
async fn unsubscribe_get_redirects_without_unsubscribing() {
    let (lab, mailbox) = lab().await;
    mention(&lab, "anchor").await;
    let mails = digests(&lab, &mailbox, true).await;
    let token = token_in(&mails[0], "stop");
    for (method, location, gets_digests) in [("GET", &*format!("/mail#stop.{token}"), true), ("POST", "", false)] {
        let answer = lab.world.request(method, &format!("/v1/mail/stop/{token}")).send().await;
        assert_eq!(answer.header("location"), location);
        assert_eq!(lab.done(&lab.bob, "GET /v1/users/@me/mail", Null).await["digests"], gets_digests);
    }
}

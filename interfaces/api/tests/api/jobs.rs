//! Work that outlives its request, and the operator's routes for it.

use std::time::Duration;

use hubbub_api::testing::World;
use hubbub_storage::{Effect, EffectStore as _, jobs::Job};
use serde_json::{Value, Value::Null, json};

use super::rooms::{Lab, id_of};

impl Lab {
    /// Makes a request whose job hangs on its first message, and returns the restarted node.
    async fn interrupt(&self, by: &Value, request: &str, body: Value) -> World {
        self.world.store.faults().hold_messages(true);
        let hanging = tokio::time::timeout(Duration::from_secs(1), self.send_request(by, request, body)).await;
        assert!(hanging.is_err(), "{hanging:?}");
        // Take the lease away. The hung attempt is dropped when its renewal fails.
        let jobs = self.world.app.store().jobs(None, None, 9).await.expect("a read");
        let [job] = &jobs[..] else { panic!("one job is stored: {jobs:?}") };
        let orphan = Job { version: job.version + 1, ..job.clone() };
        assert!(self.world.app.store().update_job(&orphan, job.version).await.expect("a write"));
        tokio::time::sleep(Duration::from_secs(5)).await;
        self.world.store.faults().hold_messages(false);
        self.world.clock.advance(Duration::from_secs(11));
        self.world.restarted().await
    }

    async fn texts(&self) -> Value {
        self.column(&self.ada, &format!("/v1/rooms/{}/messages", self.general), "/text").await
    }
}

#[tokio::test]
async fn resumed_purge_spares_messages_sent_after_ban_ended() {
    let lab = Lab::new().await;
    let (ada, bob, ban) = (&lab.ada, &lab.bob, format!("~/bans/{}", id_of(&lab.bob)));
    lab.say_in(bob, &lab.general, "spam").await;
    tokio::time::pause();
    lab.interrupt(ada, &format!("PUT {ban}"), json!({"purge_s": 60})).await;
    lab.done(ada, &format!("DELETE {ban}"), Null).await;
    lab.done(bob, "PUT ~/members/@me", Null).await;
    lab.say_in(bob, &lab.general, "sorry").await;
    assert_eq!(lab.texts().await, json!(["spam", "sorry"]));
    lab.world.app.runner().run_due().await.expect("the store answers");
    assert_eq!(lab.texts().await, json!(["", "sorry"]));
}

#[tokio::test]
async fn interrupted_erasure_is_finished_by_another_node() {
    let lab = Lab::new().await;
    let (root, bob) = (lab.world.owner("root").await, id_of(&lab.bob));
    lab.say_in(&lab.bob, &lab.general, "private").await;
    tokio::time::pause();
    let other = lab.interrupt(&root, &format!("POST /v1/admin/users/{bob}/erase"), json!({"messages": true})).await;
    other.app.runner().run_due().await.expect("the store answers");
    let get = async |path: String| other.request("GET", &path).by(&lab.ada).send().await.body;
    assert_eq!(get(format!("/v1/rooms/{}/messages", lab.general)).await["messages"][0]["deleted"], true);
    assert_eq!(get(format!("/v1/users/{bob}")).await["display"], "Former member");
    assert_eq!(other.app.store().jobs(None, None, 9).await.expect("a read"), []);
}

#[tokio::test]
async fn automod_timeout_is_stored_and_starts_before_refusal() {
    let lab = Lab::new().await;
    let rule = json!({"name": "Cats", "enabled": true, "words": ["cat"], "action": "timeout", "timeout_s": 60});
    lab.done(&lab.ada, "POST ~/automod", rule).await;
    let until = lab.world.app.now().plus_ms(60_000);
    for _ in 0..3 {
        assert_eq!(lab.say_in(&lab.bob, &lab.general, "cat").await.code(), "blocked_by_automod");
    }
    assert_eq!(lab.world.app.store().job_count("automod").await.expect("a read"), 1);
    lab.world.clock.advance(Duration::from_secs(20));
    let restarted = lab.world.restarted().await;
    restarted.app.runner().run_due().await.expect("the store answers");
    let timeouts = restarted.request("GET", &lab.path("/timeouts")).by(&lab.ada).send().await;
    assert_eq!(timeouts.body["items"][0]["until"], json!(until));
}

#[tokio::test]
async fn operators_see_retry_and_cancel_jobs_without_their_payloads() {
    let lab = Lab::new().await;
    let (root, app) = (lab.world.owner("root").await, &lab.world.app);
    let job = Job::new("0AXS751X00W7C".parse().expect("an id"), "mail", r#""secret""#.to_owned(), app.now());
    let given_up = Job { due_at: None, error: Some("refused".to_owned()), attempts: 3, ..job };
    lab.world.store.apply(&[Effect::AddJob(Box::new(given_up))]).await.expect("a write");
    let (retry, cancel) = ("POST /v1/admin/jobs/0AXS751X00W7C/retry", "POST /v1/admin/jobs/0AXS751X00W7C/cancel");
    for request in ["GET /v1/admin/jobs", "GET /v1/admin/job-kinds", retry, cancel] {
        assert_eq!(lab.code(&lab.ada, request, Null).await, "forbidden");
    }
    let listed = lab.done(&root, "GET /v1/admin/jobs?kind=mail", Null).await;
    assert_eq!((&listed["items"][0]["state"], listed.to_string().contains("secret")), (&json!("given_up"), false));
    let report = lab.done(&root, "GET /v1/admin/doctor", Null).await.to_string();
    assert!(report.contains("`mail` has 1 given up"), "{report}");
    assert_eq!(lab.done(&root, retry, Null).await["state"], "retrying");
    let other = Job::new("0AXS751X00W7D".parse().expect("an id"), "mail", "null".to_owned(), app.now());
    lab.world.store.apply(&[Effect::AddJob(Box::new(other))]).await.expect("a write");
    assert_eq!(lab.one_by_one(&root, "/v1/admin/jobs").await.len(), 2);
    lab.done(&root, cancel, Null).await;
    assert_eq!(lab.code(&root, retry, Null).await, "not_found");
}

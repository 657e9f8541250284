//! Provider access tokens, key rotation, clock skew and logout notices.

use std::time::Duration;

use futures_util::future::join_all;
use hubbub_base::{
    config::{providers::Texts, values::Password},
    webhook_signature::signature,
};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use serde_json::{
    Value::{self, Null},
    json,
};

use super::mock_provider::{Mock, SITE};

#[tokio::test]
async fn provider_token_needs_valid_signature_and_audience() {
    let mock = Mock::start(|settings| {
        settings.audience = Texts(vec!["hubbub".to_owned(), "client".to_owned(), SITE.to_owned()])
    })
    .await;
    let (good, now) = (mock.token(json!({})), mock.world.app.now().0 / 1_000);
    let first = join_all([0; 4].map(|_| mock.me(&good))).await;
    assert!(
        first.iter().all(|me| me.status == 200 && me.body == first[0].body),
        "requests at once make one account"
    );
    assert_eq!(mock.me(&mock.token(json!({"aud": null, "azp": SITE}))).await.status, 200, "as Clerk makes them");

    let claims = [
        json!({"aud": "other"}),
        json!({"aud": null}),
        json!({"aud": "client"}),
        json!({"nonce": "n"}),
        json!({"events": {}}),
        json!({"iss": SITE}),
        json!({"exp": now - 31}),
        json!({"exp": null}),
        json!({"nbf": now + 400}),
        json!({"sub": null}),
    ];
    let headers = [
        json!({"alg": "none"}),
        json!({"alg": "HS256"}),
        json!({"kid": "../1"}),
        json!({"jku": mock.url}),
        json!({"crit": ["b64"]}),
    ];
    let other = mock.token(json!({"sub": "bob"}));
    let swapped =
        format!("{}.{}", other.rsplit_once('.').expect("a token").0, good.rsplit_once('.').expect("a token").1);
    let tokens = claims
        .map(|claims| mock.token(claims))
        .into_iter()
        .chain(headers.map(|header| mock.token_with(Null, header)));
    for (number, token) in tokens.chain([swapped]).enumerate() {
        assert_eq!(mock.me(&token).await.status, 401, "token {number}");
    }
    mock.world.clock.advance(Duration::from_secs(91));
    assert_eq!(mock.me(&good).await.status, 401);
}

#[tokio::test]
async fn corrupt_token_is_never_valid() {
    let (mock, mut rng) = (Mock::start(|_| {}).await, StdRng::seed_from_u64(27));
    let good = mock.token(json!({}));
    for at in 0..good.len() {
        let mut damaged = good.clone().into_bytes();
        damaged[at] = b"Aa0._-="[rng.random_range(0..7)];
        let damaged = String::from_utf8(damaged).expect("ASCII");
        assert_eq!(mock.world.app.oidc.verify(&damaged).await.is_ok(), damaged == good, "{damaged}");
    }
}

#[tokio::test]
async fn provider_keys_are_refetched_throttled_and_kept_during_outage() {
    let mock = Mock::start(|_| {}).await;
    mock.state.lock().is_unavailable = true;
    assert_eq!([mock.me(&mock.token(json!({}))).await.code(), mock.begin("").await.code()], ["unavailable"; 2]);
    mock.world.clock.advance(Duration::from_secs(30));
    mock.state.lock().is_unavailable = false;
    for key in [1, 2] {
        mock.state.lock().key = key;
        assert_eq!(mock.me(&mock.token(json!({}))).await.status, 200);
    }
    for kid in 10..40 {
        assert_eq!(mock.me(&mock.token_with(Null, json!({"kid": kid.to_string()}))).await.status, 401);
    }
    assert_eq!(mock.state.lock().key_fetches, 3);
    mock.state.lock().is_unavailable = true;
    mock.world.clock.advance(Duration::from_secs(3_600));
    assert_eq!(mock.me(&mock.token(json!({}))).await.status, 200);
}

#[tokio::test]
async fn five_minute_clock_skew_is_tolerated() {
    for ahead_s in [-300, 300] {
        let mock = Mock::start(|_| {}).await;
        mock.state.lock().ahead_s = ahead_s;
        let token = mock.token(json!({}));
        assert_eq!([mock.me(&token).await.status, mock.me(&mock.sign_in(json!({})).await).await.status], [200; 2]);
        mock.world.clock.advance(Duration::from_secs(91));
        assert_eq!(mock.me(&token).await.status, 401);
    }
}

#[tokio::test]
async fn provider_logout_ends_session_and_earlier_tokens() {
    let mock = Mock::start(|_| {}).await;
    let (laptop, phone) =
        (mock.sign_in(json!({"sid": "laptop"})).await, mock.sign_in(json!({"sid": "phone"})).await);
    let (seen, unseen) = (mock.token(json!({"sid": "laptop"})), mock.token(json!({"sid": "laptop"})));
    assert_eq!(mock.me(&seen).await.status, 200);
    mock.world.clock.advance(Duration::from_secs(2));
    let logout = async |token: &str| {
        mock.world
            .request("POST", "/v1/auth/oidc/id/logout")
            .bytes(format!("logout_token={token}").as_bytes())
            .await
            .status
    };
    let notice = |sub: Value, sid: Value| {
        mock.token(json!({"aud": "client", "sub": sub, "sid": sid, "events": {"http://schemas.openid.net/event/backchannel-logout": {}}}))
    };
    let statuses = async || {
        join_all([&laptop, &seen, &unseen, &phone].map(|token| mock.me(token)))
            .await
            .iter()
            .map(|me| me.status.as_u16())
            .collect::<Vec<_>>()
    };

    assert_eq!(
        logout(&mock.token(json!({"aud": "client", "sid": "laptop"}))).await,
        400,
        "an ID token ends nothing"
    );
    assert_eq!(logout(&notice(Null, json!("laptop"))).await, 200);
    assert_eq!(statuses().await, [401, 401, 401, 200]);
    let everywhere = notice(json!("ada"), Null);
    assert_eq!(logout(&everywhere).await, 200);
    assert_eq!(statuses().await, [401; 4]);

    mock.world.clock.advance(Duration::from_secs(2));
    let (again, later) = (mock.sign_in(json!({})).await, mock.token(json!({"sid": "laptop"})));
    assert_eq!(
        [logout(&everywhere).await, mock.me(&again).await.status, mock.me(&later).await.status],
        [200; 3],
        "a notice counts once"
    );
    assert_eq!(mock.me(&unseen).await.status, 401);
}

#[tokio::test]
async fn clerk_signs_out_by_a_signed_webhook() {
    const SECRET: &str = "whsec_MDEyMzQ1Njc4OWFiY2RlZg==";
    let mock = Mock::start(|settings| settings.webhook_secret = Password(SECRET.to_owned())).await;
    let (token, seconds) = (mock.token(json!({"sid": "sess_1"})), mock.world.app.now().0 / 1_000);
    let body = json!({"type": "session.revoked", "data": {"id": "sess_1", "user_id": "ada"}}).to_string();
    for (secret, statuses) in [("whsec_AAAA", [401, 200]), (SECRET, [204, 401])] {
        let request = mock
            .world
            .request("POST", "/v1/auth/oidc/id/events")
            .header("svix-id", "1")
            .header("svix-timestamp", &seconds.to_string());
        let answer =
            request.header("svix-signature", &signature(secret, "1", seconds, body.as_bytes())).raw(&*body).await;
        assert_eq!([answer.status, mock.me(&token).await.status], statuses);
    }
}

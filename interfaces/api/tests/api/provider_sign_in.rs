//! The code flow, and which account it leads to.

use hubbub_api::testing::PASSWORD;
use hubbub_identity::oidc::flow::FLOW_LIFE;
use serde_json::{Value, json};

use super::{
    factors::{code_of, enroll},
    mock_provider::{Mock, SITE},
};

async fn name_of(mock: &Mock, claims: Value) -> String {
    mock.me(&mock.sign_in(claims).await).await.text("name").to_owned()
}

#[tokio::test]
async fn s23_matching_email_or_name_takes_over_no_account() {
    let mock = Mock::start(|_| {}).await;
    let local = json!({"name": "ada", "password": PASSWORD, "email": "ada@lab.example"});
    mock.world.request("POST", "/v1/auth/register").json(&local).await;
    let claims = |sub| json!({"sub": sub, "email": "ada@lab.example", "email_verified": true, "preferred_username": "ada", "name": "Ada"});

    let first = mock.me(&mock.sign_in(claims("one")).await).await;
    assert!(first.text("name").starts_with("ada-"), "{:?}", first.body);
    assert_eq!(first.text("display"), format!("Ada ({})", first.text("name")));
    assert_ne!(name_of(&mock, claims("the address has changed hands")).await, first.text("name"));
    assert_eq!(name_of(&mock, json!({"sub": "one", "email": "new@lab.example"})).await, first.text("name"));
}

#[tokio::test]
async fn callback_with_wrong_flow_client_or_time_is_refused() {
    let mock = Mock::start(|_| {}).await;
    let long_ago = mock.world.app.now().0 / 1_000 - 400;
    for claims in [
        json!({"nonce": "n"}),
        json!({"aud": "other"}),
        json!({"azp": "other"}),
        json!({"iss": SITE}),
        json!({"exp": long_ago}),
        json!({"sub": ""}),
    ] {
        assert_eq!(mock.come_back(&mock.begin("").await, claims.clone()).await.status, 401, "{claims}");
    }
    let mut foreign = mock.begin("").await;
    foreign.headers.insert("set-cookie", mock.begin("").await.headers["set-cookie"].clone());
    assert_eq!(mock.come_back(&foreign, json!({})).await.status, 401, "it began in another browser");
    let (begun, late) = (mock.begin("").await, mock.begin("").await);
    assert_eq!(
        [mock.come_back(&begun, json!({})).await.status, mock.come_back(&begun, json!({})).await.status],
        [303, 401]
    );
    mock.world.clock.advance(FLOW_LIFE);
    assert_eq!(mock.come_back(&late, json!({})).await.status, 401);
}

#[tokio::test]
async fn s24_sign_in_has_no_open_redirect() {
    let mock = Mock::start(|_| {}).await;
    for (next, expected) in [
        ("/inbox", "%2Finbox"),
        ("//evil.example", ""),
        ("/%5Cevil.example", ""),
        ("/%09/evil.example", ""),
        ("javascript:1", ""),
    ] {
        let back = mock.come_back(&mock.begin(&format!("?next={next}")).await, json!({})).await;
        assert_eq!(back.header("location"), format!("/signed-in?next={expected}#"));
    }
}

#[tokio::test]
async fn invite_only_sign_in_needs_invite_and_joins_community() {
    let mock = Mock::start(|settings| settings.registration = "invite".to_owned()).await;
    let ada = mock.world.register("ada").await;
    let lab = mock.world.request("POST", "/v1/communities").by(&ada).json(&json!({"name": "Lab"})).await;
    let path = format!("/v1/communities/{}", lab.text("id"));
    let invite = mock.world.request("POST", &format!("{path}/invites")).by(&ada).json(&json!({})).await;

    assert_eq!(mock.come_back(&mock.begin("").await, json!({})).await.code(), "registration_closed");
    assert_eq!(mock.me(&mock.token(json!({}))).await.status, 401);
    let back = mock.come_back(&mock.begin(&format!("?invite={}", invite.text("code"))).await, json!({})).await;
    assert_eq!(
        mock.world
            .request("GET", &path)
            .by(&json!({"access_token": back.cookie("hubbub_access")}))
            .send()
            .await
            .body["member_count"],
        2
    );
}

#[tokio::test]
async fn provider_account_is_linked_and_unlinked() {
    let mock = Mock::start(|_| {}).await;
    let (local, claims) = (mock.world.register("local").await, json!({"preferred_username": "remote"}));
    let remote = json!({"access_token": mock.sign_in(claims.clone()).await});
    let unlink = async |who: &Value| {
        let methods = mock.world.request("GET", "/v1/auth/methods").by(who).send().await.body;
        let path = format!("/v1/auth/identities/{}", methods["identities"][0]["id"].as_str().expect("an identity"));
        mock.world.request("DELETE", &path).by(who).send().await.status
    };
    assert_eq!(unlink(&remote).await, 409, "it is the only way in");

    mock.come_back(&mock.world.request("POST", "/v1/auth/oidc/id/link").by(&local).send().await, claims.clone())
        .await;
    let joined = mock.sign_in(claims.clone()).await;
    assert_eq!(mock.me(&joined).await.text("name"), "local");
    assert_eq!(unlink(&local).await, 204);
    assert_eq!((mock.me(&joined).await.status.as_u16(), &*name_of(&mock, claims).await), (401, "remote"));
}

#[tokio::test]
async fn s1_provider_does_not_replace_the_second_factor() {
    let mock = Mock::start(|_| {}).await;
    let (ada, token) = (json!({"access_token": mock.sign_in(json!({})).await}), mock.token(json!({})));
    assert_eq!(mock.me(&token).await.status, 200);
    let (secret, _) = enroll(&mock.world, &ada).await;
    assert_eq!([mock.me(&token).await.status, mock.me(&mock.token(json!({}))).await.status], [401; 2]);

    let back = mock.come_back(&mock.begin("").await, json!({})).await;
    assert_eq!(back.cookie("hubbub_access"), None);
    let ticket = back.header("location").split_once("#ticket=").expect("a ticket").1;
    assert_eq!(mock.me(ticket).await.status, 401);
    for (totp, status) in [("000000x".to_owned(), 401), (code_of(&mock.world, &secret), 200)] {
        assert_eq!(
            mock.world
                .request("POST", "/v1/auth/second-factor")
                .json(&json!({"ticket": ticket, "totp": totp}))
                .await
                .status,
            status
        );
    }
}

#[tokio::test]
async fn github_users_are_identified_by_numeric_id() {
    let mock =
        Mock::start(|settings| (settings.preset, settings.registration) = ("github".to_owned(), "open".to_owned()))
            .await;
    let me = mock.me(&mock.sign_in(json!({})).await).await;
    assert_eq!(
        (me.text("name"), me.text("display"), &*name_of(&mock, json!({})).await),
        ("octo", "Octo Cat", "octo")
    );
}

//! How provider claims and errors affect roles, email addresses and account identity.

use std::time::Duration;

use hubbub_api::testing::World;
use hubbub_base::config::{NodeConfig, providers::Texts};
use hubbub_protocol::permissions::Permissions;
use serde_json::{
    Value::{self, Null},
    json,
};

use super::{
    mock_mail::{Mailbox, token_in},
    mock_provider::Mock,
    rooms::Lab,
};

async fn restart(mock: &mut Mock) {
    // Within the same millisecond the node would make the same ids again.
    mock.world.clock.advance(Duration::from_secs(1));
    mock.world = mock.world.restarted().await;
}

/// A provider whose group `crew` gives the role of that name, and the path of the community.
async fn with_roles() -> (Mock, String) {
    let mut mock = Mock::start(|_| {}).await;
    let lab = Lab::in_world(mock.world.restarted().await).await;
    lab.role("crew", Permissions::NONE, 1, &[]).await;
    let mut config = mock.world.config.clone();
    let settings = config.oidc.get_mut("id").expect("the provider");
    settings.roles_claim = "groups".to_owned();
    settings.roles = Texts(vec![format!("*={}", lab.community), format!("crew={}/crew", lab.community)]);
    mock.world.config = config;
    restart(&mut mock).await;
    (mock, lab.path(""))
}

async fn get(world: &World, token: &str, path: &str) -> Value {
    world.request("GET", path).by(&json!({"access_token": token})).send().await.body
}

/// Signs in, and returns whether the role is held then, as the security log has it.
async fn has_role(mock: &Mock, claims: Value) -> bool {
    mock.sign_in(claims).await;
    let entries = mock.world.app.auth.log().entries(0, 100).await.expect("a read");
    let mut actions = entries.into_iter().filter_map(|entry| Some(entry.event?.action));
    actions.rfind(|action| action.starts_with("role.")).is_some_and(|action| action == "role.provided")
}

#[tokio::test]
async fn role_is_kept_while_groups_are_unknown() {
    let (mock, _) = with_roles().await;
    assert!(has_role(&mock, json!({"groups": ["crew"]})).await);
    assert!(has_role(&mock, json!({"_claim_names": {"groups": "src1"}})).await, "too many for Entra's token");
    assert!(has_role(&mock, json!({"hasgroups": true})).await);
    mock.state.lock().userinfo = None;
    assert!(has_role(&mock, json!({})).await, "userinfo fails");
    mock.state.lock().userinfo = Some(json!({"sub": "ada"}));
    assert!(!has_role(&mock, json!({})).await, "many providers leave an empty list out");
}

#[tokio::test]
async fn never_sent_claim_revokes_no_role() {
    let (mut mock, _) = with_roles().await;
    assert!(has_role(&mock, json!({"groups": ["crew"]})).await);
    mock.world.config.oidc.get_mut("id").expect("the provider").roles_claim = "grups".to_owned();
    restart(&mut mock).await;
    assert!(has_role(&mock, json!({"groups": ["crew"]})).await);
}

#[tokio::test]
async fn groups_are_requested_and_may_be_object_keys() {
    let (mock, _) = with_roles().await;
    assert!(has_role(&mock, json!({"groups": {"crew": {"1": "lab.example"}}})).await);
    assert!(mock.begin("").await.header("location").contains("scope=openid+profile+email+groups&"));
}

#[tokio::test]
async fn userinfo_failure_creates_no_nameless_account() {
    let mock = Mock::start(|_| {}).await;
    mock.state.lock().userinfo = None;
    assert_eq!(mock.come_back(&mock.begin("").await, json!({})).await.code(), "unavailable");
    mock.state.lock().userinfo = Some(json!({"sub": "ada", "preferred_username": "ada"}));
    assert_eq!(mock.me(&mock.sign_in(json!({})).await).await.text("name"), "ada");
}

#[tokio::test]
async fn pending_clerk_session_counts_as_signed_out() {
    let mock = Mock::start(|_| {}).await;
    for (status, expected) in [("pending", 401), ("active", 200), ("pending", 401)] {
        assert_eq!(mock.me(&mock.token(json!({"sts": status}))).await.status, expected, "{status}");
    }
}

#[tokio::test]
async fn token_without_claims_gets_defaults_and_name_later() {
    let (mock, community) = with_roles().await;
    assert_eq!(get(&mock.world, &mock.token(json!({})), &community).await["member_count"], 3);
    assert_eq!(mock.me(&mock.token(json!({"sid": "next", "name": "Eve Ash"}))).await.text("display"), "Eve Ash");
}

#[tokio::test]
async fn refusal_includes_provider_reason() {
    let mock = Mock::start(|_| {}).await;
    let sent_back = mock.call_back(&mock.begin("").await, "error=invalid_scope&error_description=No").send().await;
    mock.state.lock().tokens = json!({"error": "invalid_client", "error_description": "The secret has expired"});
    let exchanged = mock.call_back(&mock.begin("").await, "code=c").send().await;
    for (answer, reason) in [(sent_back, "(invalid_scope)"), (exchanged, "(invalid_client)")] {
        assert!(answer.status == 401 && answer.body.to_string().contains(reason), "{:?}", answer.body);
    }
    for (error, end) in [("invalid_scope", "&field=provider"), ("access_denied", "")] {
        let request = mock.call_back(&mock.begin("").await, &format!("error={error}"));
        let answer = request.header("accept", "text/html").send().await;
        assert_eq!(answer.header("location"), format!("/signed-in#error=unauthorized{end}"));
    }
}

#[tokio::test]
async fn digests_need_verified_or_confirmed_address() {
    let mut config = NodeConfig::default();
    let mailbox = Mailbox::default().start(&mut config).await;
    let mock = Mock::start_with(config, |_| {}).await;
    let gets_digests = async |token: &str| get(&mock.world, token, "/v1/users/@me/mail").await["digests"] == true;
    assert!(gets_digests(&mock.sign_in(json!({"email": "ada@lab.example", "email_verified": true})).await).await);

    // An account from before the provider named an address.
    mock.sign_in(json!({"sub": "eve"})).await;
    let claims = json!({"sub": "eve", "email": "eve@lab.example"});
    let (_, eve) = (mock.sign_in(claims.clone()).await, mock.sign_in(claims.clone()).await);
    let mails = mailbox.take(&mock.world).await;
    assert_eq!((mails.len(), gets_digests(&eve).await), (1, false));
    mock.world.request("POST", "/v1/mail/confirm").json(&json!({"token": token_in(&mails[0], "confirm")})).await;
    assert!(gets_digests(&eve).await);

    mock.world
        .request("PATCH", "/v1/users/@me")
        .by(&json!({"access_token": eve}))
        .json(&json!({"email": ""}))
        .await;
    assert_eq!(mock.me(&mock.sign_in(claims).await).await.body["email"], Null, "she has removed it");
}

#[tokio::test]
async fn github_primary_address_is_confirmed() {
    let mock =
        Mock::start(|settings| (settings.preset, settings.registration) = ("github".to_owned(), "open".to_owned()))
            .await;
    let token = mock.sign_in(json!({})).await;
    assert_eq!(mock.me(&token).await.text("email"), "octo@lab.example");
    assert_eq!(get(&mock.world, &token, "/v1/users/@me/mail").await["confirmed"], true);
}

#[tokio::test]
async fn oid_identifies_accounts_only_at_entra() {
    for (preset, is_same) in [("microsoft", true), ("", false)] {
        let mock = Mock::start(|settings| preset.clone_into(&mut settings.preset)).await;
        let id = async |claims: Value| mock.me(&mock.sign_in(claims).await).await.text("id").to_owned();
        let first = id(json!({"sub": "old app"})).await;
        assert_eq!(id(json!({"sub": "old app", "oid": "1"})).await, first);
        assert_eq!(id(json!({"sub": "new app", "oid": "1"})).await == first, is_same);
        assert_ne!(id(json!({"sub": "somebody else", "oid": "2"})).await, first);
    }
}

#[tokio::test]
async fn node_key_revocation_keeps_provider_tokens_valid() {
    let mock = Mock::start(|_| {}).await;
    let (owner, token) = (mock.world.owner("olga").await, mock.token(json!({})));
    assert_eq!(mock.me(&token).await.status, 200);
    mock.world.request("POST", "/v1/admin/keys/rotate").by(&owner).json(&json!({"revoke": true})).await;
    assert_eq!(mock.me(&token).await.status, 200);
}

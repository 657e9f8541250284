//! A scripted mock OIDC provider. The journey `providers` uses a real one.

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};

use axum::{
    Json, Router,
    http::{StatusCode, Uri},
    response::{IntoResponse, Response},
};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_actors::testing::ManualClock;
use hubbub_api::testing::{TestRequest, TestResponse, World};
use hubbub_base::config::{NodeConfig, providers::ProviderSettings};
use hubbub_protocol::ports::Clock;
use hubbub_tests::free_port;
use parking_lot::Mutex;
use reqwest::Url;
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::{Value, json};

pub(super) const SITE: &str = "https://chat.example";

#[derive(Default)]
pub(super) struct ProviderState {
    /// The seed of its one key.
    pub(super) key: u8,
    pub(super) is_unavailable: bool,
    /// How far its clock is ahead, in seconds.
    pub(super) ahead_s: i64,
    pub(super) key_fetches: usize,
    /// The token endpoint's response.
    pub(super) tokens: Value,
    /// The userinfo endpoint's response. The endpoint fails if this is unset.
    pub(super) userinfo: Option<Value>,
    clock: Option<Arc<ManualClock>>,
}

pub(super) struct Mock {
    pub(super) url: String,
    pub(super) state: Arc<Mutex<ProviderState>>,
    pub(super) world: World,
}

fn key(seed: u8) -> Ed25519KeyPair {
    Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).expect("a seed")
}

fn answer(url: &str, state: &mut ProviderState, path: &str) -> Response {
    let body = match path {
        _ if state.is_unavailable => return StatusCode::BAD_GATEWAY.into_response(),
        "/keys" => {
            state.key_fetches += 1;
            json!({"keys": [{"kty": "OKP", "crv": "Ed25519", "kid": state.key.to_string(), "x": URL_SAFE_NO_PAD.encode(key(state.key).public_key())}]})
        }
        "/token" | "/login/oauth/access_token" => state.tokens.clone(),
        "/userinfo" => match &state.userinfo {
            Some(info) => info.clone(),
            None => return StatusCode::BAD_GATEWAY.into_response(),
        },
        "/api/v3/user/emails" => json!([
            {"email": "old@lab.example", "verified": true},
            {"email": "octo@lab.example", "verified": true, "primary": true},
        ]),
        "/api/v3/user" => json!({"id": 7, "login": "Octo", "name": "Octo Cat"}),
        _ => {
            json!({
                "issuer": url,
                "jwks_uri": format!("{url}/keys"),
                "authorization_endpoint": format!("{url}/auth"),
                "token_endpoint": format!("{url}/token"),
                "userinfo_endpoint": format!("{url}/userinfo"),
                "scopes_supported": ["openid", "groups"],
            })
        }
    };
    let seconds = state.clock.as_ref().map_or(0, |clock| clock.now().0 / 1_000) + state.ahead_s;
    ([("date", httpdate::fmt_http_date(UNIX_EPOCH + Duration::from_secs(seconds.cast_unsigned())))], Json(body))
        .into_response()
}

/// What a flow sends to the provider.
fn parameters(begun: &TestResponse) -> HashMap<String, String> {
    let url: Url = format!("{}{}", begun.header("location"), begun.text("url")).parse().expect("an address");
    url.query_pairs().into_owned().collect()
}

impl Mock {
    /// Starts the provider, and a node that has it configured as `id` with these extra settings.
    pub(super) async fn start(change: impl FnOnce(&mut ProviderSettings)) -> Self {
        Self::start_with(NodeConfig::default(), change).await
    }

    /// The same for a node with this configuration.
    pub(super) async fn start_with(config: NodeConfig, change: impl FnOnce(&mut ProviderSettings)) -> Self {
        let listener = tokio::net::TcpListener::bind(("127.0.0.1", free_port())).await.expect("a port");
        let (url, state) = (
            format!("http://{}", listener.local_addr().expect("an address")),
            Arc::<Mutex<ProviderState>>::default(),
        );
        let (own, shared) = (url.clone(), state.clone());
        let routes =
            Router::new().fallback(move |uri: Uri| async move { answer(&own, &mut shared.lock(), uri.path()) });
        tokio::spawn(axum::serve(listener, routes).into_future());
        let mut settings =
            ProviderSettings { issuer: url.clone(), client_id: "client".to_owned(), ..ProviderSettings::default() };
        change(&mut settings);
        let mut config = NodeConfig { oidc: [("id".to_owned(), settings)].into(), ..config };
        SITE.clone_into(&mut config.listen.url);
        let world = World::configured(config).await;
        state.lock().userinfo = Some(json!({"sub": "ada"}));
        state.lock().clock = Some(world.clock.clone());
        Self { url, state, world }
    }

    /// A token for `ada` that lasts a minute, with these claims and this header on top of the usual ones.
    pub(super) fn token_with(&self, claims: Value, header: Value) -> String {
        let (seed, now) = (self.state.lock().key, self.world.app.now().0 / 1_000);
        let now = now + self.state.lock().ahead_s;
        let part = |mut usual: Value, given: Value| {
            given.as_object().into_iter().flatten().for_each(|(name, value)| usual[name] = value.clone());
            URL_SAFE_NO_PAD.encode(usual.to_string())
        };
        let usual = json!({"iss": self.url, "sub": "ada", "aud": "hubbub", "iat": now, "exp": now + 60, "jti": rand::random::<u32>()});
        let signed =
            format!("{}.{}", part(json!({"alg": "EdDSA", "kid": seed.to_string()}), header), part(usual, claims));
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(key(seed).sign(signed.as_bytes())))
    }

    pub(super) fn token(&self, claims: Value) -> String {
        self.token_with(claims, Value::Null)
    }

    pub(super) async fn me(&self, token: &str) -> TestResponse {
        self.world.request("GET", "/v1/users/@me").header("authorization", &format!("Bearer {token}")).send().await
    }

    /// Completes the flow `begun` with an ID token that has these claims.
    pub(super) async fn come_back(&self, begun: &TestResponse, mut claims: Value) -> TestResponse {
        let sent = parameters(begun);
        for (name, usual) in [("nonce", &*sent["nonce"]), ("aud", "client")] {
            claims[name] = claims.get(name).cloned().unwrap_or_else(|| usual.into());
        }
        let tokens = json!({"id_token": self.token(claims), "access_token": "opaque"});
        self.state.lock().tokens = tokens;
        self.call_back(begun, "code=c").send().await
    }

    /// The browser's callback request for the flow `begun`, with `query`.
    pub(super) fn call_back(&self, begun: &TestResponse, query: &str) -> TestRequest<'_> {
        let cookie = begun.header("set-cookie").split(';').next().expect("a cookie");
        let path = format!("/v1/auth/oidc/id/callback?{query}&state={}", parameters(begun)["state"]);
        self.world.request("GET", &path).header("cookie", cookie)
    }

    pub(super) async fn begin(&self, query: &str) -> TestResponse {
        self.world.request("GET", &format!("/v1/auth/oidc/id/start{query}")).send().await
    }

    /// Signs in, and returns the access token of the session.
    pub(super) async fn sign_in(&self, claims: Value) -> String {
        let back = self.come_back(&self.begin("").await, claims).await;
        back.cookie("hubbub_access").unwrap_or_else(|| panic!("nobody is signed in: {back:?}"))
    }
}

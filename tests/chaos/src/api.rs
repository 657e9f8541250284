//! REST calls as plain JSON, each tried once.

use std::{fmt, sync::Arc, time::Duration};

use anyhow::{Context as _, Result};
use hubbub_tests::{PASSWORD, secrets};
use reqwest::RequestBuilder;
use serde_json::{Value, json};
use uuid::Uuid;

const CALL_TIMEOUT: Duration = Duration::from_secs(20);

/// A response with an error's status.
#[derive(Debug)]
pub(crate) struct Refused(u16, String);

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.0, self.1)
    }
}

impl std::error::Error for Refused {}

/// The status with which a call was refused.
pub(crate) fn status(error: &anyhow::Error) -> Option<u16> {
    error.downcast_ref::<Refused>().map(|refused| refused.0)
}

/// The text of a value, or nothing.
pub(crate) fn text(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

/// The items of a list, or none.
pub(crate) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// A word that occurs nowhere else.
pub(crate) fn word() -> String {
    (0..16).map(|_| rand::random_range('a'..='z')).chain(['x']).collect()
}

/// A user's calls. Each goes to a random node, unless [`Api::at`] names one.
#[derive(Clone)]
pub(crate) struct Api {
    pub(crate) http: reqwest::Client,
    urls: Arc<[String]>,
    node: Option<usize>,
    pub(crate) token: String,
    pub(crate) user: String,
}

impl Api {
    pub(crate) fn new(urls: Vec<String>) -> Result<Self> {
        let http = hubbub_client::trust::http().no_proxy().timeout(CALL_TIMEOUT).build()?;
        Ok(Self { http, urls: urls.into(), node: None, token: String::new(), user: String::new() })
    }

    pub(crate) fn at(&self, node: usize) -> Self {
        Self { node: Some(node), ..self.clone() }
    }

    pub(crate) fn nodes(&self) -> usize {
        self.urls.len()
    }

    pub(crate) fn url(&self) -> &str {
        &self.urls[self.node.unwrap_or_else(|| rand::random_range(0..self.nodes()))]
    }

    /// A request such as `GET /users/@me`.
    pub(crate) fn request(&self, line: &str) -> Result<RequestBuilder> {
        let (method, path) = line.split_once(' ').context("a method and a path")?;
        let request = self.http.request(method.parse()?, format!("{}/v1{path}", self.url()));
        Ok(if self.token.is_empty() { request } else { request.bearer_auth(&self.token) })
    }

    pub(crate) async fn bytes(request: RequestBuilder) -> Result<Vec<u8>> {
        let response = request.send().await?;
        let (status, url, body) = (response.status(), response.url().clone(), response.bytes().await?);
        if !status.is_success() {
            return Err(Refused(status.as_u16(), format!("at {url}: {}", String::from_utf8_lossy(&body))).into());
        }
        Ok(body.into())
    }

    pub(crate) async fn call(&self, line: &str) -> Result<Value> {
        self.call_with(line, Value::Null).await
    }

    pub(crate) async fn call_with(&self, line: &str, body: Value) -> Result<Value> {
        let request = self.request(line)?.header("idempotency-key", Uuid::now_v7().to_string());
        let bytes = Self::bytes(if body.is_null() { request } else { request.json(&body) }).await?;
        Ok(if bytes.is_empty() { Value::Null } else { serde_json::from_slice(&bytes)? })
    }

    /// Posts `body`, and returns the id of what was made.
    pub(crate) async fn create(&self, path: &str, body: Value) -> Result<String> {
        Ok(text(&self.call_with(&format!("POST {path}"), body).await?["id"]))
    }

    /// Makes an account, and signs in as a device.
    pub(crate) async fn register(&self, email: Option<&str>) -> Result<Self> {
        let anonymous = Self { token: String::new(), ..self.clone() };
        let account = json!({"name": word(), "password": PASSWORD, "email": email});
        let signed = anonymous.call_with("POST /auth/register", account).await?;
        Ok(Self { token: text(&signed["access_token"]), user: text(&signed["user"]["id"]), ..anonymous })
    }

    /// Makes an account with a token that outlasts the round.
    pub(crate) async fn account(&self) -> Result<Self> {
        let device = self.register(None).await?;
        let made = device.call_with("POST /auth/tokens", json!({"name": "lab"})).await?;
        Ok(Self { token: text(&made["access_token"]), ..device })
    }

    /// Sends a message, and returns its seq.
    pub(crate) async fn say(&self, room: &str, words: &str) -> Result<u64> {
        let message = json!({"text": format!("{} {words}", secrets::TEXT)});
        self.call_with(&format!("POST /rooms/{room}/messages"), message).await?["seq"].as_u64().context("a seq")
    }

    /// All items of a list whose pages continue by the parameter `next`.
    pub(crate) async fn list(&self, path: &str, next: &str) -> Result<Vec<Value>> {
        let (mut all, mut query) = (Vec::new(), String::new());
        loop {
            let page = self.call(&format!("GET {path}?limit=100{query}")).await?;
            all.extend_from_slice(items(&page["items"]));
            let Some(cursor) = page["next"].as_str() else { return Ok(all) };
            query = format!("&{next}={cursor}");
        }
    }

    pub(crate) async fn log(&self, room: &str) -> Result<Vec<Value>> {
        self.list(&format!("/rooms/{room}/events"), "after").await
    }
}

/// A public community with one room, made by an account of its own.
pub(crate) struct Community {
    pub(crate) owner: Api,
    /// Such as `/communities/ID`.
    pub(crate) path: String,
    pub(crate) room: String,
}

impl Community {
    pub(crate) async fn create(api: &Api) -> Result<Self> {
        let owner = api.account().await?;
        let path = format!(
            "/communities/{}",
            owner.create("/communities", json!({"name": word(), "public": true})).await?
        );
        let room = owner.create(&format!("{path}/rooms"), json!({"name": "main"})).await?;
        Ok(Self { owner, path, room })
    }

    pub(crate) async fn join(&self, user: &Api) -> Result<()> {
        user.call(&format!("PUT {}/members/@me", self.path)).await.map(drop)
    }

    pub(crate) async fn member(&self) -> Result<Api> {
        let member = self.owner.account().await?;
        self.join(&member).await?;
        Ok(member)
    }
}

//! The few REST calls a benchmark makes, on one pool of connections.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use reqwest::{Client, Method};
use rustls::ClientConfig;
use serde_json::Value;

/// Longest wait for one response. Registering hashes a password, and eight at once share two cores.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Clone)]
pub(crate) struct Rest {
    client: Client,
    base: String,
}

impl Rest {
    /// Uses HTTPS if `tls` is given.
    pub(crate) fn new(address: SocketAddr, tls: Option<&Arc<ClientConfig>>) -> Result<Self> {
        // reqwest needs a TLS provider even for plain HTTP. One may be installed already.
        let _ = rustls::crypto::ring::default_provider().install_default();
        let mut client = Client::builder().no_proxy().timeout(RESPONSE_TIMEOUT);
        let scheme = if tls.is_some() { "https" } else { "http" };
        if let Some(config) = tls {
            client = client.tls_backend_preconfigured(ClientConfig::clone(config));
        }
        Ok(Self { client: client.build()?, base: format!("{scheme}://{address}/v1") })
    }

    /// Calls `path` (below `/v1`) and returns the JSON of a successful response, `null` when it has no body.
    ///
    /// # Errors
    /// For any unsuccessful status; the error includes the response body.
    pub(crate) async fn call(
        &self,
        method: Method,
        path: &str,
        token: Option<&str>,
        body: Option<&Value>,
    ) -> Result<Value> {
        let call = format!("{method} {path}");
        let mut request = self.client.request(method, format!("{}{path}", self.base));
        if let Some(token) = token {
            request = request.bearer_auth(token);
        }
        if let Some(body) = body {
            request = request.json(body);
        }
        let response = request.send().await.with_context(|| call.clone())?;
        let status = response.status();
        let text = response.text().await.with_context(|| call.clone())?;
        if !status.is_success() {
            bail!("{call}: {status}: {text}");
        }
        if text.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_str(&text).with_context(|| format!("{call}: no JSON: {text}"))
    }
}

/// The string `field` of a response.
pub(crate) fn string(response: &Value, field: &str) -> Result<String> {
    response[field].as_str().map(str::to_owned).with_context(|| format!("the answer has no `{field}`: {response}"))
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;

    use super::*;

    /// Serves one fixed response; the task returns the request.
    async fn one_answer(response: &'static str) -> (Rest, tokio::task::JoinHandle<String>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let rest = Rest::new(listener.local_addr().expect("bound"), None).expect("a client");
        let server = tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.expect("a client");
            let mut request = vec![0; 4096];
            let read = stream.read(&mut request).await.expect("a request");
            stream.write_all(response.as_bytes()).await.expect("written");
            String::from_utf8_lossy(&request[..read]).into_owned()
        });
        (rest, server)
    }

    #[tokio::test]
    async fn call_sends_token_and_parses_response() {
        let (rest, server) = one_answer("HTTP/1.1 201 Created\r\nContent-Length: 12\r\n\r\n{\"id\":\"ABC\"}").await;
        let body = serde_json::json!({"name": "bench"});
        let response = rest.call(Method::POST, "/communities", Some("T"), Some(&body)).await.expect("created");
        assert_eq!(string(&response, "id").expect("present"), "ABC");
        assert!(string(&response, "name").is_err());
        let request = server.await.expect("no panic");
        assert!(request.starts_with("POST /v1/communities HTTP/1.1"), "{request}");
        assert!(request.to_lowercase().contains("authorization: bearer t"), "{request}");
    }

    #[tokio::test]
    async fn error_includes_response_body() {
        let (rest, _server) = one_answer("HTTP/1.1 409 Conflict\r\nContent-Length: 8\r\n\r\nconflict").await;
        let refusal = rest.call(Method::PUT, "/x", None, None).await.expect_err("refused");
        assert_eq!(refusal.to_string(), "PUT /x: 409 Conflict: conflict");
    }
}

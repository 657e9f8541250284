//! Measures unauthenticated load: the cost of verifying a token, and how much a flood delays a member.
//!
//! A token with a wrong signature is never cached and takes as long to check as a right one. So the cost of a check is
//! the node's CPU time for a request with such a token, less that for one without any.

use std::{
    fs,
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Instant,
};

use anyhow::{Context, Result, bail, ensure};
use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader},
    net::{TcpSocket, TcpStream},
    task::JoinSet,
};

use crate::{
    output, procfs,
    site::{Site, p99_ms},
};

/// Connections of the flood, from one address.
const FLOODING: usize = 200;
/// The generator of P-256, which is a valid public key.
const POINT: [&str; 2] =
    ["axfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpY", "T-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU"];

/// A connection that makes the same request again and again.
struct Requester(BufReader<TcpStream>);

impl Requester {
    async fn connect(port: u16) -> Result<Self> {
        let socket = TcpSocket::new_v4()?;
        socket.bind(([127, 0, 0, 2], 0).into())?;
        Ok(Self(BufReader::new(socket.connect(([127, 0, 0, 1], port).into()).await?)))
    }

    async fn request(&mut self, request: &str) -> Result<()> {
        self.0.write_all(request.as_bytes()).await?;
        let (mut line, mut length) = (String::new(), 0);
        while line != "\r\n" {
            line.clear();
            ensure!(self.0.read_line(&mut line).await? > 0, "the connection was closed");
            length = line.strip_prefix("content-length: ").map_or(Ok(length), |number| number.trim().parse())?;
        }
        Ok(self.0.read_exact(&mut vec![0; length]).await.map(drop)?)
    }
}

fn with_token(token: &str) -> String {
    format!("GET /v1/users/@me HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer {token}\r\n\r\n")
}

/// A request with a token of this issuer, whose signature is well-formed but invalid.
fn forged(header: &Value, issuer: &str, signature: &[u8]) -> String {
    let claims = json!({"iss": issuer, "aud": "hubbub", "sub": "someone", "exp": 9_000_000_000_u64});
    let parts = [header.to_string().as_bytes(), claims.to_string().as_bytes(), signature]
        .map(|part| URL_SAFE_NO_PAD.encode(part));
    with_token(&parts.join("."))
}

/// A forged request that reuses the header and signature of a token that the node issued.
async fn forged_own(site: &Site) -> Result<String> {
    let token = String::from_utf8(site.run(&["token", "mover", "--ttl", "1 day"]).await?)?;
    let parts = token.trim().split('.').map(|part| URL_SAFE_NO_PAD.decode(part)).collect::<Result<Vec<_>, _>>()?;
    let [header, _, signature] = &parts[..] else { bail!("this is no token") };
    Ok(forged(&serde_json::from_slice(header)?, "hubbub", signature))
}

async fn cpu_us(site: &Site, request: &str, count: usize) -> Result<f64> {
    let (mut requester, before) = (Requester::connect(site.port).await?, procfs::stat(site.server.pid())?.cpu);
    for _ in 0..count {
        requester.request(request).await?;
    }
    Ok((procfs::stat(site.server.pid())?.cpu - before).as_secs_f64() * 1e6 / count as f64)
}

async fn checks(binary: &Path, count: usize) -> Result<()> {
    const ISSUER: &str = "https://id.invalid";
    let folder = TempDir::with_prefix("hubbub-bench-")?;
    let (keys, config) = (folder.path().join("keys.json"), folder.path().join("hubbub.toml"));
    let rsa = json!({"kid": "RS256", "kty": "RSA", "n": URL_SAFE_NO_PAD.encode([0xab; 256]), "e": "AQAB"});
    fs::write(
        &keys,
        json!({"keys": [rsa, {"kid": "ES256", "kty": "EC", "crv": "P-256", "x": POINT[0], "y": POINT[1]}]})
            .to_string(),
    )?;
    fs::write(&config, format!("[oidc.id]\nissuer = '{ISSUER}'\njwks_file = '{}'", keys.display()))?;
    let site = Site::start_with(binary, &["--rate-limits", "off", "--config", &config.to_string_lossy()]).await?;
    let of_provider = |alg: &str, bytes| forged(&json!({"alg": alg, "kid": alg}), ISSUER, &vec![0x55; bytes]);
    output::say(&output::head(&["token", "request µs", "without a token µs", "check µs"]))?;
    for (name, request) in [
        ("own, EdDSA", forged_own(&site).await?),
        ("RS256", of_provider("RS256", 256)),
        ("ES256", of_provider("ES256", 64)),
    ] {
        let (with, without) =
            (cpu_us(&site, &request, count).await?, cpu_us(&site, &with_token("none"), count).await?);
        output::say(&output::row(&[
            name.to_owned(),
            format!("{with:.0}"),
            format!("{without:.0}"),
            format!("{:.0}", with - without),
        ]))?;
    }
    site.server.stop().await
}

async fn floods(binary: &Path, messages: usize) -> Result<()> {
    let site = Site::start_with(binary, &[]).await?;
    let room = site
        .owner
        .rooms(site.owner.create_community("Writers", false).await?.id)
        .await?
        .first()
        .context("there is no room")?
        .id;
    let guess = r#"{"name": "mover", "password": "not the password"}"#;
    let login = format!(
        "POST /v1/auth/login HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{guess}",
        guess.len()
    );
    let page = "GET /v1/auth/options HTTP/1.1\r\nHost: a\r\n\r\n".to_owned();
    output::say(&output::head(&["flood", "answered a second", "quiet p99 ms", "flooded p99 ms"]))?;
    for (name, request) in
        [("passwords", login), ("forged tokens", forged_own(&site).await?), ("public requests", page)]
    {
        let quiet = p99_ms(&site, room, |sent| Ok(sent < messages)).await?;
        let (mut flood, answered, began) = (JoinSet::new(), Arc::new(AtomicU64::new(0)), Instant::now());
        for _ in 0..FLOODING {
            let (port, request, answered) = (site.port, request.clone(), answered.clone());
            flood.spawn(async move {
                while let Ok(mut requester) = Requester::connect(port).await {
                    while requester.request(&request).await.is_ok() {
                        answered.fetch_add(1, Ordering::Relaxed);
                    }
                }
            });
        }
        let flooded = p99_ms(&site, room, |sent| Ok(sent < messages)).await?;
        flood.shutdown().await;
        let rate = answered.load(Ordering::Relaxed) as f64 / began.elapsed().as_secs_f64();
        output::say(&output::row(&[
            name.to_owned(),
            format!("{rate:.0}"),
            format!("{quiet:.1}"),
            format!("{flooded:.1}"),
        ]))?;
    }
    site.server.stop().await
}

/// Prints both tables.
pub(crate) async fn measure(binary: &Path, messages: usize) -> Result<()> {
    checks(binary, 40 * messages).await?;
    floods(binary, messages).await
}

//! Behind the proxies of `deploy/`, clients are identified by their real address and cannot forge another.
//!
//! Each client uses its own loopback address.

use std::{
    net::IpAddr,
    time::{Duration, Instant},
};

use hubbub_client::{Client, Config, Update, rest::Rest, trust};
use hubbub_protocol::op::Mode;
use hubbub_tests::{Node, PASSWORD, authority::Authority, program, proxy::Proxy};
use reqwest::{Response, StatusCode};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _},
    net::{TcpSocket, TcpStream},
};
use tokio_rustls::{TlsConnector, rustls::pki_types::ServerName};

const READ_TIMEOUT: Duration = Duration::from_secs(20);

/// A node with rate limits that trusts these proxies.
fn node(trusted: &str) -> (Node, TempDir) {
    let folder = TempDir::new().expect("a temporary folder");
    let file = folder.path().join("hubbub.toml");
    std::fs::write(&file, format!("edge.trusted_proxies = [{trusted}]")).expect("a writable folder");
    let flags = ["--config", &file.display().to_string(), "--rate-limits", "on"];
    let node = Node::logging("info,hubbub=debug", &flags);
    (node, folder)
}

/// An HTTP client at an address of its own.
fn at(last: u8) -> reqwest::Client {
    let own = IpAddr::from([127, 0, 0, last]);
    trust::http().local_address(own).redirect(reqwest::redirect::Policy::none()).build().expect("an HTTP client")
}

async fn login(from: &reqwest::Client, url: &str, password: &str, forged: bool) -> Response {
    let request = from.post(format!("{url}/v1/auth/login")).json(&json!({"name": "ada", "password": password}));
    let request = if forged {
        request.header("x-forwarded-for", "127.0.0.77").header("forwarded", "for=127.0.0.77")
    } else {
        request
    };
    request.header("x-csrf", "1").send().await.expect("an answer")
}

/// Tries wrong passwords until it is rate-limited.
async fn guesses(from: &reqwest::Client, url: &str) {
    for _ in 0..30 {
        if login(from, url, "a wrong password", true).await.status() == StatusCode::TOO_MANY_REQUESTS {
            return;
        }
    }
    panic!("forged headers bypassed the rate limit");
}

/// The `proxies` finding of `hubbub doctor`.
fn diagnosis(node: &Node) -> Value {
    let looked = std::process::Command::new(program())
        .args(["doctor", "--json", "--data-dir", &node.folder().display().to_string()])
        .output()
        .expect("the program starts");
    let report: Value = serde_json::from_slice(&looked.stdout).expect("a report");
    let findings = report["findings"].as_array().expect("a list");
    findings.iter().find(|finding| finding["check"] == "proxies").expect("doctor has this check").clone()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn heavy_real_proxies_carry_chat_and_client_addresses() {
    let authority = Authority::new();
    authority.sign(1);
    trust::only(&authority.file("ca.pem")).expect("a root");
    let (node, _folder) = node(r#""127.0.0.1""#);
    let ada = node.person("ada").await;
    let lab = ada.rest.create_community("Lab", true).await.expect("a community");
    let general = ada.rest.rooms(lab.id).await.expect("its rooms")[0].id;
    for (own, kind) in [(10, "haproxy"), (20, "nginx")] {
        let proxy = Proxy::start(kind, &node, &authority);
        let url = proxy.url();
        guesses(&at(own), &url).await;
        let signed = login(&at(own + 1), &url, PASSWORD, false).await;
        assert_eq!(signed.status(), StatusCode::OK, "{kind}: another client is not rate-limited");
        let cookies: Vec<_> = signed.headers().get_all("set-cookie").iter().collect();
        let secure = cookies.iter().all(|cookie| cookie.to_str().is_ok_and(|text| text.ends_with("; Secure")));
        assert!(cookies.len() == 2 && secure, "{kind}: {cookies:?}");
        let sessions = at(own + 1).get(format!("{url}/v1/auth/sessions")).bearer_auth(&ada.signed.access_token);
        let sessions: Value = sessions.send().await.expect("an answer").json().await.expect("JSON");
        assert_eq!(sessions["items"][0]["address"], format!("127.0.0.{}", own + 1), "{kind}: {sessions}");
        let (client, mut updates) =
            Client::connect(Config::new(&url, &ada.signed.access_token)).await.expect("a WebSocket");
        client.subscribe(general, None, Mode::Live).await.expect("a member");
        client.send(general, kind, None).await.expect("sent");
        let received = async { while !matches!(updates.next().await.expect("connected"), Update::Event(..)) {} };
        tokio::time::timeout(READ_TIMEOUT, received).await.expect("an update before the timeout");
        let moved = at(own).get(format!("{}/app", proxy.clear_url())).send().await.expect("an answer");
        assert_eq!(moved.status(), StatusCode::MOVED_PERMANENTLY, "{kind}: to HTTPS");
        let rest = Rest::new(&url);
        assert!(rest.login("ada", PASSWORD).await.is_ok(), "{kind}");
    }
    assert_eq!(diagnosis(&node)["state"], "ok");
    // The log has the addresses of the failed sign-ins.
    let log = node.log_with(&["client.address=127.0.0.10", "client.address=127.0.0.20"]).await;
    assert!(!log.contains("PROXY header"), "checks and clients of both begin as they should: {log}");
}

/// A connection from an address of its own.
async fn connected(node: &Node, from: u8) -> TcpStream {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind(([127, 0, 0, from], 0).into()).expect("bind a loopback address");
    socket.connect(([127, 0, 0, 1], node.port()).into()).await.expect("it listens")
}

/// Sends `preamble`, and reads until the connection ends.
async fn answer_to(mut stream: impl AsyncRead + AsyncWrite + Unpin, preamble: &[u8]) -> String {
    let mut answer = Vec::new();
    let speaking = async {
        stream.write_all(preamble).await?;
        stream.flush().await?;
        // A connection reset is acceptable too.
        stream.read_to_end(&mut answer).await
    };
    let _ = tokio::time::timeout(READ_TIMEOUT, speaking).await.expect("it terminates");
    String::from_utf8_lossy(&answer).into_owned()
}

const HEADER: &[u8] = b"PROXY TCP4 127.0.0.50 127.0.0.1 4711 443\r\n";
const REQUEST: &[u8] = b"GET /healthz HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn proxy_header_is_accepted_only_from_trusted_proxies() {
    let authority = Authority::new();
    authority.sign(1);
    let (plain, _folder) = node(r#""127.0.0.2""#);
    let whole = [HEADER, REQUEST].concat();
    for (from, preamble, is_served) in [
        (2, &whole[..], true),
        (2, REQUEST, true),
        (3, REQUEST, true),
        (3, &whole, false),
        // A truncated header, and a duplicate one.
        (2, &HEADER[..20], false),
        (2, &[HEADER, &whole].concat(), false),
    ] {
        let begun = Instant::now();
        let answer = answer_to(connected(&plain, from).await, preamble).await;
        let text = String::from_utf8_lossy(preamble);
        assert_eq!(answer.starts_with("HTTP/1.1 200"), is_served, "{from} says {text}: {answer}");
        assert!(begun.elapsed() < Duration::from_secs(8), "{from} says {text}: it has a bound");
    }
    let admin = TcpSocket::new_v4().expect("a socket");
    admin.bind(([127, 0, 0, 2], 0).into()).expect("bind a loopback address");
    let admin = admin.connect(plain.admin().parse().expect("an address")).await.expect("it listens");
    assert!(answer_to(admin, &whole).await.starts_with("HTTP/1.1 200"), "a check of the operators' listener");
    plain
        .log_with(&[
            "from 127.0.0.3 begins with a PROXY header and is ended",
            "edge.trusted_proxies",
            "the proxy 127.0.0.2 began a connection with a PROXY header that",
        ])
        .await;
    let trusted = plain.folder().join("../trusted.toml");
    std::fs::write(&trusted, r#"edge.trusted_proxies = ["127.0.0.2"]"#).expect("a writable folder");
    let flags = [&authority.flags()[..], &["--config".to_owned(), trusted.display().to_string()]].concat();
    let secure = Node::fresh(&flags.iter().map(String::as_str).collect::<Vec<_>>());
    let connector = TlsConnector::from(authority.client());
    for (from, header, is_served) in [(2, HEADER, true), (2, b"", true), (3, b"", true), (3, HEADER, false)] {
        let mut stream = connected(&secure, from).await;
        stream.write_all(header).await.expect("open");
        let name = ServerName::try_from("127.0.0.1").expect("an address");
        let served = match connector.connect(name, stream).await {
            Ok(stream) => answer_to(stream, REQUEST).await.starts_with("HTTP/1.1 200"),
            Err(_) => false,
        };
        assert_eq!(served, is_served, "{from} before TLS, {} bytes", header.len());
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn doctor_warns_of_untrusted_proxy() {
    let (node, _folder) = node("");
    node.person("ada").await;
    guesses(&at(9), &node.url()).await;
    let found = diagnosis(&node);
    assert_eq!(found["state"], "warning", "{found}");
    assert!(found["found"].as_str().is_some_and(|text| text.contains("127.0.0.9")), "{found}");
    assert!(found["remedy"].as_str().is_some_and(|text| text.contains("edge.trusted_proxies")), "{found}");
}

//! Connections and requests of proxies and of those who pretend to be one.

use figment::value::Value;
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpListener,
};

use super::*;
use crate::config::setting::Setting as _;

const SILENCE: Duration = Duration::from_millis(300);
const HERE: IpAddr = IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

fn believing(networks: &str) -> Arc<Proxies> {
    Proxies::of(&Networks::read(&Value::from(networks)).expect("networks"))
}

/// Who is behind a connection that begins with `bytes`, and what is left to read of it.
async fn behind(proxies: &Proxies, bytes: &[u8]) -> Option<(IpAddr, Vec<u8>)> {
    let listener = TcpListener::bind((HERE, 0)).await.expect("a free port");
    let mut client = TcpStream::connect(listener.local_addr().expect("bound")).await.expect("it listens");
    let (mut stream, peer) = listener.accept().await.expect("a client");
    client.write_all(bytes).await.expect("open");
    if !bytes.is_empty() {
        client.shutdown().await.expect("open");
    }
    let remote = proxies.welcome(&mut stream, peer, SILENCE).await?;
    let mut rest = Vec::new();
    stream.read_to_end(&mut rest).await.expect("open");
    Some((remote.address.ip(), rest))
}

#[tokio::test]
async fn proxy_header_counts_only_from_trusted_proxy() {
    let client = IpAddr::from([192, 0, 2, 7]);
    let (text, request) = (&b"PROXY TCP4 192.0.2.7 10.0.0.1 4711 80\r\n"[..], &b"GET / HTTP/1.1\r\n\r\n"[..]);
    let binary = &b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x0c\xc0\0\x02\x07\x0a\0\0\x01\x12\x67\0\x50"[..];
    for header in [text, binary] {
        let bytes = [header, request].concat();
        assert_eq!(behind(&believing("127.0.0.0/8"), &bytes).await, Some((client, request.to_vec())));
        assert_eq!(behind(&believing("10.0.0.0/8"), &bytes).await, None);
        assert_eq!(behind(&Proxies::default(), &bytes).await, None);
        let twice = [header, header].concat();
        assert_eq!(behind(&believing("127.0.0.1"), &twice).await, Some((client, header.to_vec())), "once");
        for length in [8, header.len() - 1] {
            assert_eq!(behind(&believing("127.0.0.1"), &header[..length]).await, None, "{length} bytes");
        }
    }
    for proxies in [believing("127.0.0.1"), Arc::default()] {
        for other in [request, b"\x16\x03\x01", b"P", b"\r\nGET / HTTP/1.1\r\n\r\n"] {
            assert_eq!(behind(&proxies, other).await, Some((HERE, other.to_vec())), "{other:?}");
        }
        assert_eq!(behind(&proxies, b"").await, None, "it says nothing");
    }
    let itself = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0GET /";
    assert_eq!(behind(&believing("127.0.0.1"), itself).await, Some((HERE, b"GET /".to_vec())), "a check");
}

#[test]
fn forwarding_headers_count_only_from_trusted_proxy() {
    let proxies = believing("10.0.0.0/8");
    let from = |address: [u8; 4]| Remote::from(SocketAddr::from((address, 9)));
    let headers = HeaderMap::from_iter([
        (axum::http::HeaderName::from_static("x-forwarded-for"), "192.0.2.7".parse().expect("a value")),
        (axum::http::HeaderName::from_static("x-forwarded-proto"), "https".parse().expect("a value")),
    ]);
    let client = Remote { address: SocketAddr::from(([192, 0, 2, 7], 0)), encrypted: true };
    assert_eq!(proxies.sender(from([10, 0, 0, 1]), &headers, "/"), client);
    assert_eq!(proxies.sender(from([6, 6, 6, 6]), &headers, "/"), from([6, 6, 6, 6]), "a forger is who it is");
    assert_eq!(proxies.sender(from([10, 0, 0, 1]), &HeaderMap::new(), "/"), from([10, 0, 0, 1]));
    assert_eq!(proxies.shared_address(), None);
    for _ in 0..40 {
        let _ = proxies.sender(from([11, 0, 0, 1]), &headers, "/");
        let _ = proxies.sender(from([10, 0, 0, 1]), &HeaderMap::new(), "/readyz");
    }
    assert_eq!(proxies.shared_address(), Some(SharedAddress { address: [11, 0, 0, 1].into(), trusted: false }));
}

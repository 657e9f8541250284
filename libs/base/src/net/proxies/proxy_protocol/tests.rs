//! Tests with valid, truncated and corrupted headers, and with other protocols.

use proptest::prelude::*;
use proxy_header::{ProxiedAddress, SslInfo, Tlv};

use super::*;

fn address(text: &str) -> SocketAddr {
    text.parse().expect("an address")
}

fn header(source: &str, tls: bool) -> Vec<u8> {
    let to = if source.starts_with('[') { "[2001:db8::1]:443" } else { "10.0.0.1:443" };
    let declared = ProxiedAddress::stream(address(source), address(to));
    let more = [Tlv::Ssl(SslInfo::new(tls, false, false, 0)), Tlv::Authority("chat.example".into())];
    let mut bytes = Vec::new();
    ProxyHeader::with_tlvs(Some(declared), more).encode_v2(&mut bytes).expect("it fits");
    bytes
}

async fn read_all(bytes: &[u8]) -> (Result<DeclaredClient, &'static str>, usize) {
    let mut left = bytes;
    let declared = read(&mut left).await;
    (declared, left.len())
}

#[tokio::test]
async fn both_versions_yield_client_without_consuming_payload() {
    for source in ["192.0.2.7:4711", "[2001:db8:2::7]:4711"] {
        for encrypted in [true, false] {
            let bytes = [header(source, encrypted), b"GET / HTTP/1.1".to_vec()].concat();
            let declared = DeclaredClient { client: Some(address(source)), encrypted };
            assert_eq!(read_all(&bytes).await, (Ok(declared), 14));
        }
    }
    let itself = DeclaredClient { client: None, encrypted: false };
    let declared = DeclaredClient { client: Some(address("192.0.2.7:4711")), encrypted: false };
    for (bytes, introduced) in [
        (&b"PROXY TCP4 192.0.2.7 10.0.0.1 4711 80\r\nrest"[..], declared),
        (b"PROXY UNKNOWN\r\nrest", itself),
        (b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0rest", itself),
        (b"\r\n\r\n\0\r\nQUIT\n\x20\x11\0\x0c\x01\x02\x03\x04\x01\x02\x03\x04\0\x01\0\x02rest", itself),
    ] {
        assert_eq!(read_all(bytes).await, (Ok(introduced), 4), "{bytes:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn truncated_or_malformed_header_is_reported() {
    let whole = header("192.0.2.7:4711", true);
    for length in 0..whole.len() {
        assert_eq!(read_all(&whole[..length]).await.0, Err("breaks off"), "{length} bytes");
    }
    for wrong in [
        &b"\r\n\r\n\0\r\nQUIT\n\x31\x11\0\0"[..],
        b"\r\n\r\n\0\r\nQUIT\n\x21\x11\0\x04\x01\x02\x03\x04",
        b"\r\n\r\n\0\r\nquit\n\x21\x11\0\0",
        b"PROXY TCP4 192.0.2.7\r\n",
        b"PROXY TCP4 chat.example 10.0.0.1 4711 80\r\n",
        &[b'P'; 200],
    ] {
        assert_eq!(read_all(wrong).await.0, Err("is malformed"), "{wrong:?}");
    }
    let (mut proxy, mut node) = tokio::io::duplex(64);
    tokio::io::AsyncWriteExt::write_all(&mut proxy, &whole[..20]).await.expect("open");
    assert_eq!(read(&mut node).await, Err("does not come to its end"));
}

#[test]
fn other_protocols_are_not_mistaken_for_header() {
    let requests =
        [&b"GET / HTTP/1.1"[..], b"POST / HTTP/1.1", b"PRI * HTTP/2.0\r\n\r\n", b"\r\nGET /", b"\x16\x03\x01"];
    for request in requests {
        assert_eq!(FirstBytes::of(request), FirstBytes::Other, "{request:?}");
    }
    assert_eq!(FirstBytes::of(b"P"), FirstBytes::Unclear);
    assert_eq!(FirstBytes::of(b"PROXY TCP4"), FirstBytes::Header);
    assert_eq!(FirstBytes::of(&header("192.0.2.7:4711", false)[..BINARY.len()]), FirstBytes::Header);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn corrupted_headers_never_panic(at in 0..60_usize, byte: u8, noise in prop::collection::vec(any::<u8>(), 0..80)) {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        let mut spoilt = header("[2001:db8:2::7]:4711", true);
        let at = at % spoilt.len();
        spoilt[at] = byte;
        // Any input must return without a panic.
        let _ = runtime.block_on(read_all(&spoilt));
        let _ = runtime.block_on(read_all(&noise));
    }
}

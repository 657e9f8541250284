//! Tests with genuine and forged forwarding headers.

use figment::value::Value;
use proptest::prelude::*;

use super::*;
use crate::config::setting::Setting as _;

fn trusted() -> Networks {
    Networks::read(&Value::from("10.0.0.0/8, 2001:db8:1::/48")).expect("networks")
}

/// Who the client of a request with these headers is, when a trusted proxy has sent it.
fn parse_headers(lines: &[(&'static str, &str)]) -> Forwarded {
    let mut headers = HeaderMap::new();
    for (name, value) in lines {
        headers.append(*name, HeaderValue::from_str(value).expect("a value"));
    }
    client(&headers, &trusted()).0
}

fn at(address: &str) -> Forwarded {
    Forwarded::Client(Some(address.parse().expect("an address")))
}

#[test]
fn client_is_last_untrusted_address() {
    for (way, client) in [
        ("192.0.2.7", at("192.0.2.7")),
        ("6.6.6.6, 192.0.2.7", at("192.0.2.7")),
        ("6.6.6.6, 192.0.2.7, 10.0.0.2, 10.0.0.3", at("192.0.2.7")),
        ("10.0.0.2,10.0.0.3", at("10.0.0.2")),
        ("::ffff:192.0.2.7 , ::ffff:10.0.0.2", at("192.0.2.7")),
        ("2001:db8:2::7, 2001:db8:1::2", at("2001:db8:2::7")),
    ] {
        assert_eq!(parse_headers(&[("x-forwarded-for", way)]), client, "{way}");
    }
    let two_lines =
        [("x-forwarded-for", "6.6.6.6"), ("x-forwarded-for", "192.0.2.7"), ("x-forwarded-for", "10.0.0.2")];
    assert_eq!(parse_headers(&two_lines), at("192.0.2.7"));
    assert_eq!(parse_headers(&[]), Forwarded::Nothing);
}

#[test]
fn only_valid_address_forms_are_parsed() {
    for form in ["192.0.2.7:4711", "192.0.2.7:_port", " 192.0.2.7 ", "[::ffff:192.0.2.7]", "[::ffff:192.0.2.7]:80"]
    {
        assert_eq!(parse_headers(&[("x-forwarded-for", form)]), at("192.0.2.7"), "{form}");
    }
    for hidden in
        ["unknown", "_hidden", "", " ", "chat.example", "192.0.2", "192.0.2.7:99999", "[192.0.2.7]", "fe80::1%eth0"]
    {
        assert_eq!(parse_headers(&[("x-forwarded-for", hidden)]), Forwarded::Client(None), "{hidden}");
        let behind = format!("6.6.6.6, {hidden}, 10.0.0.2");
        assert_eq!(
            parse_headers(&[("x-forwarded-for", &behind)]),
            at("10.0.0.2"),
            "{hidden}: nothing before it counts"
        );
    }
}

#[test]
fn standard_forwarded_header_is_parsed() {
    for (way, client) in [
        ("for=192.0.2.7", at("192.0.2.7")),
        ("For=\"192.0.2.7:4711\";proto=https;by=10.0.0.1", at("192.0.2.7")),
        ("for=6.6.6.6, for=\"[2001:db8:2::7]:80\" ; host=\"a,b;c\", for=10.0.0.2", at("2001:db8:2::7")),
        ("for=unknown, for=10.0.0.2", at("10.0.0.2")),
        ("proto=https;by=10.0.0.1", Forwarded::Client(None)),
        ("for=_hidden", Forwarded::Client(None)),
        ("for=192.0.2.7;for=6.6.6.6", Forwarded::Client(None)),
        ("192.0.2.7", Forwarded::Client(None)),
    ] {
        assert_eq!(parse_headers(&[("forwarded", way)]), client, "{way}");
    }
}

#[test]
fn unclosed_quote_cannot_hide_proxy_entry() {
    for begun in ["for=6.6.6.6;x=\"", "for=\"6.6.6.6", "for=6.6.6.6;x=\"\\", "\"", "for=6.6.6.6;x=\\"] {
        for written in ["for=192.0.2.7", "for=\"[2001:db8:2::7]:80\"", "for=192.0.2.7;host=\"chat.example\""] {
            let way = format!("{begun}, {written}");
            assert_eq!(parse_headers(&[("forwarded", &way)]), Forwarded::Client(None), "{way}");
            assert_ne!(
                parse_headers(&[("forwarded", begun), ("forwarded", written)]),
                Forwarded::Client(None),
                "lines of their own"
            );
        }
    }
}

/// A proxy that writes one header passes on the other as its client wrote it.
#[test]
fn conflicting_headers_yield_no_client() {
    assert_eq!(
        parse_headers(&[("x-forwarded-for", "192.0.2.7"), ("forwarded", "for=6.6.6.6")]),
        Forwarded::Contradiction
    );
    assert_eq!(
        parse_headers(&[("x-forwarded-for", "6.6.6.6"), ("forwarded", "for=192.0.2.7")]),
        Forwarded::Contradiction
    );
    assert_eq!(
        parse_headers(&[("x-forwarded-for", "192.0.2.7"), ("forwarded", "nonsense")]),
        Forwarded::Contradiction
    );
    assert_eq!(
        parse_headers(&[("x-forwarded-for", "192.0.2.7"), ("forwarded", "for=192.0.2.7;proto=http")]),
        at("192.0.2.7")
    );
}

#[test]
fn long_chain_is_read_only_while_trusted() {
    let strangers = "6.6.6.6, ".repeat(100);
    assert_eq!(parse_headers(&[("x-forwarded-for", &format!("{strangers}192.0.2.7, 10.0.0.2"))]), at("192.0.2.7"));
    let friends = "10.0.0.2, ".repeat(100);
    assert_eq!(
        parse_headers(&[("x-forwarded-for", &format!("6.6.6.6, {friends}10.0.0.2"))]),
        at("10.0.0.2"),
        "a bound"
    );
}

#[test]
fn scheme_is_read_from_either_header() {
    for (name, value, secure) in [
        ("x-forwarded-proto", "https", true),
        ("x-forwarded-proto", "HTTPS, http", true),
        ("x-forwarded-proto", "http", false),
        ("forwarded", "for=192.0.2.7;proto=https, for=10.0.0.2;proto=http", true),
        ("forwarded", "for=192.0.2.7", false),
    ] {
        let headers = HeaderMap::from_iter([(HeaderName::from_static(name), HeaderValue::from_static(value))]);
        assert_eq!(client(&headers, &trusted()).1, secure, "{name}: {value}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    /// Whatever a client sends, the result is either the address that the proxy appended or no address.
    #[test]
    fn client_cannot_spoof_address(
        forged in "[ -~]{0,40}",
        near in "(for=|\"|6\\.6\\.6\\.6|,|;|=|\\\\|\\[|\\]|:|x| ){0,12}",
        quoted in any::<bool>(),
    ) {
        let written = if quoted { "for=\"192.0.2.7:80\";proto=http" } else { "for=192.0.2.7" };
        for lie in [forged, near] {
            let plain = format!("{lie}, 192.0.2.7");
            prop_assert_eq!(parse_headers(&[("x-forwarded-for", &plain)]), at("192.0.2.7"));
            let standard = format!("{lie}, {written}");
            let declared = parse_headers(&[("forwarded", &standard)]);
            prop_assert!(
                declared == at("192.0.2.7") || declared == Forwarded::Client(None),
                "{standard}: {declared:?}"
            );
        }
    }
}

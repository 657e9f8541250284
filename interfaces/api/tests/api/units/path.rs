//! Normalising percent-encoded paths.

use axum::http::Uri;
use hubbub_api::extract::path::{plain, plain_uri};

#[test]
fn only_safe_characters_are_percent_decoded() {
    let cases = [
        ("/v1/users/%40me", "/v1/users/@me"),
        ("/v1/%75sers/@m%65", "/v1/users/@me"),
        ("/a/%3Awave%3a/b", "/a/:wave:/b"),
        ("/a%2Fb%2fc%25%3F%23%20%00", "/a%2Fb%2fc%25%3F%23%20%00"),
        ("/%F0%9F%91%8D", "/%F0%9F%91%8D"),
        ("/%2540me/%4/%+4/%", "/%2540me/%4/%+4/%"),
        ("/plain", "/plain"),
    ];
    for (escaped, expected) in cases {
        assert_eq!(plain(escaped), expected);
    }
    let uri = Uri::from_static("/v1/users/%40me?q=%40me");
    assert_eq!(plain_uri(&uri), Some(Uri::from_static("/v1/users/@me?q=%40me")));
    assert_eq!(plain_uri(&Uri::from_static("/v1/users/@me")), None);
}

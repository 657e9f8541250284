//! Reading and setting cookies.

use axum::http::{HeaderMap, HeaderValue, header};
use hubbub_api::extract::cookies::{ACCESS_COOKIE, REFRESH_COOKIE, cookie, write};

#[test]
fn cookie_is_found_among_others() {
    let mut headers = HeaderMap::new();
    headers.append(header::COOKIE, HeaderValue::from_static("a=1; hubbub_access=t.o.k"));
    headers.append(header::COOKIE, HeaderValue::from_static("hubbub_refresh=r"));
    assert_eq!(cookie(&headers, ACCESS_COOKIE), Some("t.o.k"));
    assert_eq!(cookie(&headers, REFRESH_COOKIE), Some("r"));
    assert_eq!(cookie(&headers, "hubbub"), None);
}

#[test]
fn cookies_are_http_only_and_same_site() {
    let mut headers = HeaderMap::new();
    write(&mut headers, ("t", 900), ("r", 1_000), true);
    let cookies: Vec<_> = headers.get_all(header::SET_COOKIE).iter().collect();
    assert_eq!(cookies.len(), 2);
    for cookie in cookies {
        let text = cookie.to_str().expect("plain text");
        assert!(text.ends_with("HttpOnly; SameSite=Strict; Secure"), "{text}");
        assert!(!format!("{cookie:?}").contains("hubbub"), "not in logs");
    }
}

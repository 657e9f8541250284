//! Decoding JSON bodies.

use hubbub_api::extract::body::decode;
use hubbub_protocol::{
    error::ErrorCode,
    rest::{CreateDm, Login},
};
use serde::de::DeserializeOwned;

fn field<T: DeserializeOwned + std::fmt::Debug>(json: &str) -> Option<String> {
    let refused = decode::<T>(json.as_bytes()).expect_err(json);
    assert_eq!(refused.code, ErrorCode::BadRequest, "{json}");
    refused.field
}

#[test]
fn decode_error_names_invalid_field() {
    let login = field::<Login>;
    assert_eq!(login(r#"{"name":"ada"}"#).as_deref(), Some("password"));
    assert_eq!(login(r#"{"name":7,"password":"x"}"#).as_deref(), Some("name"));
    assert_eq!(login(r#"{"name":null,"password":"x"}"#).as_deref(), Some("name"));
    let unknown = r#"{"name":"a","password":"b","admin":true}"#;
    assert_eq!(login(unknown).as_deref(), Some("admin"));
    let dm = field::<CreateDm>;
    assert_eq!(dm(r#"{"users":["nobody"]}"#).as_deref(), Some("users[0]"));
}

#[test]
fn malformed_json_is_bad_request() {
    for bad in ["", "{", "[]", "7", "null", "{}}", "\u{0}", r#"{"name":"\ud800"}"#] {
        let refused = decode::<Login>(bad.as_bytes()).expect_err(bad);
        assert_eq!(refused.code, ErrorCode::BadRequest, "{bad}");
    }
    let refused = decode::<Login>(b"{\"name\":\"\xff\"}").expect_err("no UTF-8");
    assert_eq!(refused.code, ErrorCode::BadRequest);
}

//! Reading and writing single lines.

use super::*;

fn rewritten(text: &str) -> String {
    let mut out = Vec::new();
    Entry::read(text.as_bytes()).expect(text).write(&mut out);
    String::from_utf8(out).expect("JSON is UTF-8")
}

#[test]
fn lines_round_trip() {
    for line in [
            r#"{"id":"a:1","room":"開発/#1","user":"ア ダ","ts":"2015-06-06T10:00Z","text":""}"#.replace("00Z", "00:00Z"),
            r#"{"id":"a:2","room":"r","user":"u","ts":"2015-06-06T10:00:00.000001Z","text":"a\n\"\u0001é/","reply_to":"a:1","thread":"t","reactions":[{"emoji":"+1","user":"u"},{"emoji":"x","count":3}],"kind":"action","bot":true,"edited":true,"pinned":true}"#.to_owned(),
            r#"{"thread":"t","room":"r","title":"T"}"#.to_owned(),
            r#"{"room":"r"}"#.to_owned(),
            r#"{"room":"r","kind":"forum","topic":"x","category":"c","position":3,"slow_mode_s":5,"archived":true,"private":true,"members":["u"]}"#.to_owned(),
        ] {
            assert_eq!(rewritten(&line), format!("{line}\n"));
        }
}

#[test]
fn malformed_line_is_refused_with_reason() {
    let with = |field: &str, value: &str| {
        let whole =
            serde_json::json!({"id": "a", "room": "r", "user": "u", "ts": "2015-06-06T10:00:00Z", "text": ""});
        let serde_json::Value::Object(mut whole) = whole else { unreachable!("an object was written above") };
        whole.insert(field.to_owned(), serde_json::from_str(value).expect("JSON"));
        Entry::read(serde_json::Value::Object(whole).to_string().as_bytes()).map_err(|error| error.to_string())
    };
    assert!(with("text", "\"ok\"").is_ok());
    for (field, value, wrong) in [
        ("ts", "\"yesterday\"", "`ts` is `yesterday`"),
        ("id", "\"\"", "`id` is empty"),
        ("room", "null", "`room` is empty"),
        ("room", "\"\u{200b}\"", "nobody can see"),
        ("colour", "1", "unknown field `colour`"),
        ("reactions", r#"[{"emoji":"x"}]"#, "either `user` or `count`"),
        ("reactions", r#"[{"emoji":"x","user":"u","count":1}]"#, "either `user` or `count`"),
        ("text", "[]", "invalid type"),
    ] {
        let refused = with(field, value).expect_err(value);
        assert!(refused.contains(wrong), "{refused}");
    }
    for (line, wrong) in [
        ("{\"id\":", "EOF while parsing a value, at column 6"),
        ("{}", "missing field `id`"),
        ("{\"room\":\"r\",\"title\":\"t\"}", "missing field `thread`"),
        ("{\"room\":\"r\",\"colour\":1}", "unknown field `colour`"),
        ("{\"room\":\"r\",\"topic\":\"t\",\"position\":NaN}", "expected value, at column 36"),
        ("{\"room\":\"r\",\"kind\":\"thread\"}", "`announcement`, `forum`"),
        ("id,room,user,ts,text", "begins with `id,room,user,ts,text`, and each line is an object"),
    ] {
        let refused = Entry::read(line.as_bytes()).expect_err(line).to_string();
        assert!(refused.contains(wrong), "{refused}");
    }
    assert!(Entry::read(b"\xff").is_err());
}

#[test]
fn lenient_forms_parse_to_same_line() {
    let plain = r#"{"id":"7","room":"a b","user":"","ts":"2015-06-06T10:00:00Z","text":""}"#;
    let commas = r#"{"id":"7","room":"a b","user":"","ts":"2015-06-06T10:00:00Z","text":"",}"#;
    assert_eq!(rewritten(commas), format!("{plain}\n"));
    let counts = r#"{"id":"7","room":"a b","user":"","ts":"2015-06-06T10:00:00Z","text":",}","reactions":[{"emoji":"x","count":"3"},{"emoji":"x","count":3.0,}, ]}"#;
    let same = r#"{"id":"7","room":"a b","user":"","ts":"2015-06-06T10:00:00Z","text":",}","reactions":[{"emoji":"x","count":3},{"emoji":"x","count":3}]}"#;
    assert_eq!(rewritten(counts), format!("{same}\n"));
    let room = r#"{"room":"r","position":"3","slow_mode_s":5.0}"#;
    assert_eq!(rewritten(room), "{\"room\":\"r\",\"position\":3,\"slow_mode_s\":5}\n");
    let other = r#" {"text": null, "id": 7, "user": null, "room": "a\nb", "ts": 1433584800, "reactions": null,
            "reply_to": null, "thread": null, "kind": null, "bot": null, "edited": false, "pinned": null} "#;
    assert_eq!(rewritten(other), format!("{plain}\n"));
}

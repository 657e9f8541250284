//! A clean history, and each promise broken in it once.

use super::{super::read, check};

/// Ada sends two messages, is cut off between, reads, and follows; bob only follows.
const CLEAN: &str = r#"
{"client":"ada","op":"begin","room":"r","seq":0}
{"client":"ada","op":"send","room":"r","key":"a"}
{"client":"ada","op":"ack","room":"r","key":"a","seq":1,"ts":5}
{"client":"ada","op":"event","room":"r","key":"a","seq":1}
{"client":"ada","op":"send","room":"r","key":"b"}
{"client":"ada","op":"unknown","room":"r","key":"b"}
{"client":"ada","op":"resume","room":"r","seq":1}
{"client":"ada","op":"send","room":"r","key":"b"}
{"client":"ada","op":"ack","room":"r","key":"b","seq":2}
{"client":"ada","op":"event","room":"r","key":"b","seq":2}
{"client":"ada","op":"read","room":"r"}
{"client":"ada","op":"history","room":"r","from":1,"to":2,"events":[[1,"a"],[2,"b"]]}
{"client":"ada","op":"event","room":"r","seq":3}
{"client":"ada","op":"quiet","room":"r"}
{"client":"bob","op":"begin","room":"r","seq":0}
{"client":"bob","op":"gap","room":"r","from":1,"to":2}
{"client":"bob","op":"event","room":"r","seq":3}
{"client":"bob","op":"quiet","room":"r"}
{"client":"end","op":"log","room":"r","seq":1,"key":"a"}
{"client":"end","op":"log","room":"r","seq":2,"key":"b"}
{"client":"end","op":"log","room":"r","seq":3}
"#;

/// The promises that are broken when, in [`CLEAN`], `line` is replaced by `by`.
fn broken(line: &str, by: &str) -> Vec<u8> {
    assert!(CLEAN.contains(line), "the history has this line: {line}");
    found(&CLEAN.replacen(line, by, 1))
}

fn found(text: &str) -> Vec<u8> {
    let mut numbers: Vec<u8> =
        check(&read(text).expect("a history")).into_iter().map(|finding| finding.promise).collect();
    numbers.dedup();
    numbers
}

#[test]
fn clean_history_has_no_findings() {
    assert!(found(CLEAN).is_empty());
}

#[test]
fn lost_acknowledged_message_is_found() {
    let gone = r#"{"client":"end","op":"log","room":"r","seq":2,"key":"b"}"#;
    let other = r#"{"client":"end","op":"log","room":"r","seq":2,"key":"c"}"#;
    assert!(broken(gone, other).contains(&1));
    let last = r#"{"client":"end","op":"log","room":"r","seq":3}"#;
    assert_eq!(broken(last, ""), [1], "what was seen and never acknowledged stays as well");
}

#[test]
fn log_gap_and_fork_are_found() {
    let first = r#"{"client":"end","op":"log","room":"r","seq":1,"key":"a"}"#;
    assert!(broken(first, "").contains(&8));
    let forked = format!("{first}\n{}", first.replace("\"a\"", "\"z\""));
    assert!(broken(first, &forked).contains(&8));
    let seen = r#"{"client":"ada","op":"event","room":"r","key":"b","seq":2}"#;
    assert_eq!(broken(seen, &seen.replace("\"b\"", "\"z\"")), [8]);
}

#[test]
fn duplicate_key_is_found() {
    let last = r#"{"client":"end","op":"log","room":"r","seq":3}"#;
    let again = r#"{"client":"end","op":"log","room":"r","seq":3,"key":"b"}"#;
    assert!(broken(last, again).contains(&2));
    let ack = r#"{"client":"ada","op":"ack","room":"r","key":"b","seq":2}"#;
    assert!(broken(ack, &format!("{ack}\n{}", ack.replace('2', "1"))).contains(&2));
}

#[test]
fn duplicate_early_or_missing_event_is_found() {
    let second = r#"{"client":"ada","op":"event","room":"r","seq":3}"#;
    assert_eq!(broken(second, &format!("{second}\n{second}")), [4]);
    assert_eq!(broken(second, ""), [4], "a missing last event shows when all is quiet");
    assert_eq!(broken(r#"{"client":"bob","op":"gap","room":"r","from":1,"to":2}"#, ""), [4]);
}

#[test]
fn reordered_sends_are_found() {
    let swapped = r#"
{"client":"ada","op":"send","room":"r","key":"a"}
{"client":"ada","op":"send","room":"r","key":"b"}
{"client":"end","op":"log","room":"r","seq":1,"key":"b"}
{"client":"end","op":"log","room":"r","seq":2,"key":"a"}
"#;
    assert_eq!(found(swapped), [3]);
    let again = format!("{swapped}{}", r#"{"client":"ada","op":"send","room":"r","key":"a"}"#);
    assert!(found(&again).is_empty(), "a repeat after the other may well be stored after it");
}

#[test]
fn stale_read_is_found() {
    let whole = r#""events":[[1,"a"],[2,"b"]]"#;
    assert_eq!(broken(whole, r#""events":[[1,"a"]]"#), [7]);
}

#[test]
fn skip_or_repeat_after_resume_is_found() {
    let after = r#"{"client":"ada","op":"event","room":"r","key":"b","seq":2}"#;
    assert_eq!(broken(after, ""), [5]);
    let repeated = format!("{}\n{after}", r#"{"client":"ada","op":"event","room":"r","key":"a","seq":1}"#);
    assert_eq!(broken(after, &repeated), [5]);
}

#[test]
fn malformed_line_is_reported() {
    assert!(read("{}").expect_err("no record").starts_with("line 1"));
    let unknown_field = r#"{"client":"a","op":"quiet","room":"r","sqe":1}"#;
    assert!(read(unknown_field).is_err());
}

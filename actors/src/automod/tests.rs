//! What the conditions of a rule match, and which rules are refused.

use hubbub_protocol::time::Timestamp;
use proptest::prelude::*;
use serde_json::{Value, json};

use super::*;

fn compiled(settings: Value) -> Result<CompiledRule, Refusal> {
    CompiledRule::new(&serde_json::from_value(settings).expect("known fields"))
}

#[track_caller]
fn assert_matches(settings: Value, matching: &[&str], others: &[&str]) {
    let rule = compiled(settings).expect("a valid rule");
    for (texts, expected) in [(matching, true), (others, false)] {
        for text in texts {
            assert_eq!(rule.check(&Candidate::new(text, 1)).is_some(), expected, "{text:?}");
        }
    }
}

#[test]
fn disguised_whole_words_match() {
    let disguised = ["ｃａｔ", "c\u{200b}at", "c**a**t", "||cat||", "`cat`", "c\\at", "𝐜𝐚𝐭"];
    assert_matches(json!({"words": ["cat"]}), &disguised, &["scatter", "cats", "c a t", "caté"]);
    let plain = ["a CAT!", "free\n  money", "STRASSE", "私は猫です"];
    assert_matches(json!({"words": [" Cat ", "", "free money", "straße", "猫"]}), &plain, &["free moneybox"]);
}

#[test]
fn wildcards_match_partial_words_unless_allowed() {
    assert_matches(json!({"words": ["cat*"]}), &["cat", "catalog"], &["bobcat"]);
    assert_matches(json!({"words": ["*cat"]}), &["bobcat"], &["cats"]);
    let rule = json!({"words": ["*cat*"], "allowed_words": ["education", "locat*"]});
    assert_matches(rule, &["scatter", "education cat", "miseducation"], &["Education", "locations"]);
}

#[test]
fn s22_backtracking_patterns_match_in_linear_time() {
    let (fails_late, matches) = ("a".repeat(7_999) + "!", "A".repeat(8_000));
    assert_matches(json!({"patterns": ["^(a+)+$", "^(a|aa)+$", "^(.*a){20}$"]}), &[&matches], &[&fails_late]);
}

#[test]
fn link_matches_unless_its_real_host_is_allowed() {
    let rule = json!({"links": true, "allowed_domains": ["https://Example.org/", " "]});
    let outside = [
        "see https://example.com",
        "https://badexample.org",
        "https://example.org.example.com",
        "[example.org](https://example.com)",
        "[a](https://example.org@example.com)",
        "[a](https://example.com/?u=@example.org)",
    ];
    assert_matches(rule, &outside, &["no link", "https://example.org/a", "https://WWW.example.org:8443"]);
}

#[test]
fn duplicate_mentions_count_once() {
    let (ada, bob) = ("<@0000000000001>", "<@0000000000002>");
    let (two, same) = ([format!("{ada} {bob}"), format!("{ada} @everyone")], format!("{ada} {ada} `{bob}`"));
    assert_matches(json!({"mentions_max": 1}), &[&two[0], &two[1]], &[&same]);
}

#[test]
fn repeat_count_resets_after_new_text_or_pause() {
    let (mut repeats, ada, bob) = (Repeats::default(), UserId::from_raw(1), UserId::from_raw(2));
    let sends =
        [(ada, "hi", 0), (bob, "hi", 1), (ada, "HI ", 59), (ada, "hi", 100), (ada, "hi", 160), (ada, "ho", 161)];
    let counts = sends.map(|(by, text, second)| repeats.count(by, text, Timestamp(second * 1_000)));
    assert_eq!(counts, [1, 1, 2, 3, 1, 1]);
}

#[test]
fn invalid_rule_error_names_its_field() {
    for (settings, field) in [
        (json!({}), "words"),
        (json!({"words": ["*"]}), "words"),
        (json!({"words": ["a".repeat(61)]}), "words"),
        (json!({"words": vec!["a"; 1_001]}), "words"),
        (json!({"patterns": ["("]}), "patterns"),
        (json!({"patterns": ["(a)\\1"]}), "patterns"),
        (json!({"patterns": ["a(?=b)"]}), "patterns"),
        (json!({"patterns": ["a*"]}), "patterns"),
        (json!({"patterns": ["((a{100}){100}){100}"]}), "patterns"),
        (json!({"repeats_max": 0}), "repeats_max"),
        (json!({"mentions_max": 50}), "mentions_max"),
        (json!({"links": true, "action": "timeout"}), "timeout_s"),
    ] {
        assert_eq!(compiled(settings.clone()).expect_err("refused").field.as_deref(), Some(field), "{settings}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(24), ..ProptestConfig::with_cases(300) })]

    #[test]
    fn word_matching_agrees_with_splitting_at_spaces(
        stem in "[abé]{1,3}",
        (open_start, open_end) in any::<(bool, bool)>(),
        text in "[abé ]{0,12}",
    ) {
        let star = |is_open| if is_open { "*" } else { "" };
        let rule = compiled(json!({"words": [format!("{}{stem}{}", star(open_start), star(open_end))]}));
        let expected = text.split(' ').any(|word| match (open_start, open_end) {
            (false, false) => word == stem,
            (false, true) => word.starts_with(&stem),
            (true, false) => word.ends_with(&stem),
            (true, true) => word.contains(&stem),
        });
        prop_assert_eq!(rule.expect("a valid rule").check(&Candidate::new(&text, 1)).is_some(), expected);
    }
}

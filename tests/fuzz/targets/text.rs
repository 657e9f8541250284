//! What people type: messages as Markdown, and searches. A finding is a panic.
#![no_main]

use hubbub_protocol::{markdown, time::Timestamp};
use hubbub_search::query::{self, Zone};
use libfuzzer_sys::fuzz_target;

const SEEDS: [&str; 2] = [
    "# A\n> **b** _c_ ||d|| `e` [f](https://g.example) <@0000000000001> :tada:\n\n- [x] h\n\n|i|\n|-|\n```rs\nj\n```",
    "\"high tide\" -sun OR moon* from:ada in:general has:link before:2024-03-01 after:yesterday",
];

fuzz_target!(init: hubbub_fuzz::plant(SEEDS.map(Vec::from)), |bytes: &[u8]| {
    let text = String::from_utf8_lossy(bytes);
    let _ = markdown::plain_text(&text, |_| None);
    let _ = query::parse(&text, &Zone::utc(Timestamp(1_700_000_000_000)));
});

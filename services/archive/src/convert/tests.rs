//! Each converter on a small export, and all of them on damaged ones.

mod faithful;
mod key_order;
mod logs;
pub(crate) mod samples;
mod telegram;

use std::{collections::BTreeMap, io};

use hubbub_markup::{discord, slack};
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use serde_json::{Value, json};

use super::{
    detect::{detect, unknown},
    input::{ConvertError, ExportFiles},
    links::imported_ids,
    output::{Options, Spool},
    preview::Preview,
};
use crate::line::Entry;
use samples::Sample;

struct InMemory(Vec<String>, BTreeMap<String, Vec<u8>>);

impl ExportFiles for InMemory {
    fn names(&self) -> &[String] {
        &self.0
    }

    fn size(&self, name: &str) -> Option<u64> {
        self.1.get(name).map(|bytes| bytes.len() as u64)
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn io::Read>> {
        Ok(Box::new(io::Cursor::new(self.1.get(name).ok_or(io::ErrorKind::NotFound)?.clone())))
    }
}

impl Spool for BTreeMap<Vec<u8>, Value> {
    fn line(&mut self, key: Vec<u8>, line: Vec<u8>) -> io::Result<()> {
        Entry::read(line.trim_ascii_end()).expect("an import reads what a converter writes");
        self.insert(key, serde_json::from_slice(&line)?);
        Ok(())
    }

    fn content(&mut self, key: Vec<u8>, _: &str, file: &str) -> io::Result<()> {
        self.insert([&key[..], b"\0", file.as_bytes()].concat(), json!({"content": file}));
        Ok(())
    }
}

struct Converted(Preview, Vec<Value>);

impl Converted {
    /// The given fields of each line that has the first field.
    fn columns(&self, fields: &[&str]) -> Value {
        let lines = self.1.iter().filter(|line| !line[fields[0]].is_null());
        lines.map(|line| fields.iter().map(|field| line[field].clone()).collect::<Value>()).collect()
    }

    fn left_out(&self) -> Vec<(u64, &str)> {
        self.0.left_out.iter().map(|one| (one.count, one.places[0].as_str())).collect()
    }
}

fn convert_with(sample: Sample, options: &Options) -> Result<Converted, ConvertError> {
    let files: BTreeMap<String, Vec<u8>> =
        sample.into_iter().map(|(name, bytes)| (name.to_owned(), bytes)).collect();
    let (files, mut lines) = (InMemory(files.keys().cloned().collect(), files), BTreeMap::new());
    let done = detect(&files).ok_or_else(|| unknown(&files))?.convert(&files, options, &mut lines)?;
    done.refusal.map_or(Ok(Converted(done.preview, lines.into_values().collect())), Err)
}

fn convert(sample: Sample) -> Converted {
    convert_with(sample, &Options::default()).expect("the export is whole")
}

const NO: Value = Value::Null;

#[test]
fn slack_converts_threads_reactions_private_rooms_and_conversations() {
    let slack = convert(samples::slack());
    assert_eq!(
        slack.columns(&["text", "user", "thread", "kind"]),
        json!([
            ["<@ana> has joined the channel", "ana", NO, "join"],
            [
                "**Hello** <@bob>, see <#general> & [the map](https://example.org/map)",
                "ana",
                "slack:C1:1700000001.000200",
                NO
            ],
            ["A picture", "bob", "slack:C1:1700000001.000200", NO],
            ["> **Build 7**\n> **State** passed", "ci", NO, NO],
            ["Secret plans\n[plan.pdf](https://old.slack.com/files/F2)", "ana", NO, NO],
            ["Just us", "bob", NO, NO],
        ])
    );
    assert_eq!(
        slack.columns(&["reactions", "pinned", "edited"]),
        json!([[[{"emoji": "+1::skin-tone-4", "user": "bob"}, {"emoji": "+1::skin-tone-4", "count": 2}], true, true]])
    );
    assert_eq!(
        slack.columns(&["private", "kind", "members"]),
        json!([[true, "dm", ["ana", "bob"]], [true, NO, ["ana"]]])
    );
    assert_eq!(
        slack.columns(&["person", "display", "bot", "disabled"]),
        json!([["ci", NO, true, NO], ["ana", "Ana Lima", NO, NO], ["bob", NO, NO, NO], ["cleo", NO, NO, true]])
    );
    assert_eq!(slack.columns(&["title"]), json!([["Hello @bob, see #general & the map"]]));
    assert_eq!(slack.left_out(), [(1, "plan.pdf in staff")]);
    assert_eq!((slack.0.messages, slack.0.reactions, slack.0.files, slack.0.days), (6, 3, 1, 1));
    let position = |field: &str| slack.1.iter().position(|line| !line[field].is_null());
    assert_eq!(position("content").map(|at| at + 1), position("files"), "a file comes just before its message");
    assert!(!json!(slack.1).to_string().contains("xoxe"), "the workspace's token is not kept");
}

#[test]
fn unlisted_room_in_partial_export_is_private() {
    let mut days = samples::slack();
    days.retain(|(name, _)| name.starts_with("general/"));
    let slack = convert(days);
    assert_eq!(slack.columns(&["private", "room", "members"]), json!([[true, "general", ["U1", "U2", "ci"]]]));
    assert_eq!(slack.0.warnings.len(), 2);
}

#[test]
fn slack_text_becomes_markdown() {
    for (mrkdwn, markdown) in [
        ("*bold* _italic_ ~struck~ 2*3*4 a~b~c", "**bold** _italic_ ~~struck~~ 2*3*4 a~b~c"),
        ("`*code* &lt;b&gt;` <https://a.example/*x*_y_>", "`*code* <b>` https://a.example/*x*_y_"),
        ("see```let a = <https://a.example>;```done", "see\n```\nlet a = https://a.example;\n```\ndone"),
        ("&gt;quoted\n# no heading\n&gt;&gt;&gt; all\nthis", "> quoted\n\\# no heading\n> all\n> this"),
        ("<!channel> <!here|here> <!subteam^S1|@ops> <@U9|gone> <#C9|old>", "@everyone @here @ops @gone #old"),
        (
            "<mailto:a@b.example|a@b.example> <http://b.example|b.example>",
            "[a@b.example](mailto:a@b.example) http://b.example",
        ),
        (":wave: :wave::skin-tone-6: :own: 12:30:45 a < b > c", ":wave: 👋🏿 :own: 12:30:45 a < b > c"),
        ("これは*太字*です", "これは**太字**です"),
    ] {
        assert_eq!(slack::text(mrkdwn, &mut |_| None), markdown);
    }
}

#[test]
fn discord_text_becomes_markdown() {
    for (content, markdown) in [
        (
            "<:party:123> <t:1700000000:R> <https://a.example> `<:x:1>`",
            ":party: 2023-11-14 22:13 UTC https://a.example `<:x:1>`",
        ),
        ("```rust\nfn a() {}``` and ```b c```", "```rust\nfn a() {}\n```\nand\n```\nb c\n```"),
        ("-# small\n>>> all\nthis", "small\n> all\n> this"),
    ] {
        assert_eq!(discord::text(content, &mut |_| None), markdown);
    }
}

#[test]
fn discord_converts_content_and_warns_about_unknown_access() {
    let discord = convert(samples::discord());
    assert_eq!(
        discord.columns(&["text", "room", "thread", "reply_to"]),
        json!([
            ["Hi <@bob> :party_time: in <#general>", "general", "discord:20", NO],
            ["Yes", "general", NO, "discord:20"],
            ["In the thread", "general", "discord:20", NO],
        ])
    );
    assert_eq!(discord.columns(&["title"]), json!([["Plans"]]));
    assert_eq!(
        (discord.0.name.as_str(), discord.0.files, discord.0.emoji, discord.0.warnings.len()),
        ("Harbour", 1, 1, 1)
    );
    let private =
        |name: &str| convert_with(samples::discord(), &Options { private: vec![name.to_owned()], date: None });
    assert_eq!(
        private("text channels").expect("a category").columns(&["private", "members"]),
        json!([[true, ["ana", "bob"]]])
    );
    assert!(private("staf").is_err_and(|error| error.0.contains("no room or category `staf`")));
}

#[test]
fn mattermost_channels_of_closed_team_are_private() {
    let mattermost = convert(samples::mattermost());
    assert_eq!(
        mattermost.columns(&["source_id", "room", "private", "members"])[3],
        json!(["mattermost:b/town", "Town (2)", true, ["bob"]])
    );
    assert_eq!(
        mattermost.columns(&["text", "ts", "reply_to"]).as_array().expect("lines")[..2],
        [
            json!(["Hi <@bob>. See <#Town> `@bob`", "2023-11-14T22:13:20.000Z", NO]),
            json!(["Dated before its thread", "2023-11-14T22:13:20.000Z", NO]),
        ]
    );
    assert_eq!((mattermost.0.messages, mattermost.0.conversations, mattermost.0.files), (3, 1, 1));
    assert_eq!(mattermost.left_out(), [(1, "line 10")]);
}

#[test]
fn zulip_topics_become_threads() {
    let zulip = convert(samples::zulip());
    assert_eq!(
        zulip.columns(&["text", "thread", "kind"]),
        json!([
            ["<@Bob B> said:\n> it is `late`\nmap.png", "plans", NO],
            ["waves", "plans", "action"],
            ["Just us", NO, NO],
        ])
    );
    assert_eq!(zulip.columns(&["title"]), json!([["Plans"]]));
    assert_eq!(zulip.columns(&["reactions"]), json!([[[{"emoji": "👍", "user": "Bob B"}]]]));
    assert_eq!(zulip.columns(&["private", "members"]), json!([[true, ["Ana A", "Bob B"]], [true, ["Ana A"]]]));
    assert_eq!(zulip.0.files, 1);
}

#[test]
fn rocket_chat_channels_of_private_team_are_private() {
    let rocket = convert(samples::rocket_chat());
    assert_eq!(
        rocket.columns(&["private", "room", "members"]),
        json!([[true, "inner", ["ana"]], [true, "team", ["ana"]]])
    );
    assert_eq!(
        rocket.columns(&["text", "thread", "kind"]),
        json!([["has joined", NO, "join"], ["**Hi** <@ana>", "rocketchat:m2", NO], ["Yes", "rocketchat:m2", NO]])
    );
    assert_eq!(rocket.left_out(), [(1, "rocketchat:m5")]);
}

#[test]
fn matrix_applies_edits_reactions_and_redactions() {
    let matrix = convert(samples::matrix());
    assert_eq!(
        matrix.columns(&["text", "kind", "edited", "reply_to"]),
        json!([
            ["has joined", "join", NO, NO],
            ["Hello <@ana>", NO, true, NO],
            ["Hi", NO, NO, "matrix:$2"],
            ["", "deleted", NO, NO],
        ])
    );
    assert_eq!(matrix.columns(&["reactions"]), json!([[[{"emoji": "🎉", "user": "ana"}]]]));
    assert_eq!(matrix.columns(&["private", "members"]), json!([[true, ["ana", "bob"]]]));
    assert_eq!(matrix.left_out(), [(1, "$9")]);
}

#[test]
fn gitter_names_its_room_after_the_file() {
    assert_eq!(
        convert(samples::gitter()).columns(&["text", "room", "user"]),
        json!([["First", "lobby", "bob"], ["Hi <@bob>", "lobby", "ana"]])
    );
}

#[test]
fn legacy_encodings_and_lone_surrogates_are_read() {
    let text =
        r#"[{"id":"1","sent":"2024-03-30T10:00:00Z","text":"café \ud83d","fromUser":{"id":"1","username":"ana"}}]"#;
    let utf16: Vec<u8> = "\u{feff}".encode_utf16().chain(text.encode_utf16()).flat_map(u16::to_le_bytes).collect();
    for bytes in [text.as_bytes().to_vec(), utf16, encoding_rs::WINDOWS_1252.encode(text).0.into_owned()] {
        assert_eq!(convert(vec![("a.json", bytes)]).columns(&["text"]), json!([["café \u{fffd}"]]));
    }
}

#[test]
fn unknown_or_truncated_export_is_refused_with_remedy() {
    let error = |sample| convert_with(sample, &Options::default()).err().expect("an error").0;
    assert!(error(vec![("channels.json", b"name,size\na,1\n".to_vec())]).contains("no export that Hubbub knows"));
    assert!(error(vec![("export.json", Vec::new())]).contains("empty"));
    assert!(
        error(vec![("2024-03-30.json", br#"[{"type":"message","ts":"1"}]"#.to_vec())])
            .contains("the whole zip file")
    );
    for mut sample in samples::all() {
        let (name, bytes) = sample.iter_mut().max_by_key(|(_, bytes)| bytes.len()).expect("a file");
        bytes.truncate(bytes.len() - 9);
        let expected = format!("`{name}` is cut off or damaged");
        assert!(error(sample).starts_with(&expected), "{expected}");
    }
}

#[test]
fn corrupt_exports_never_panic_or_yield_invalid_lines() {
    let mut rng = StdRng::seed_from_u64(26);
    let pieces: [&[u8]; 14] = [
        b"\"",
        b"\\",
        b"{",
        b"]",
        b"null",
        b"<@",
        b">",
        b"```",
        b"*",
        b":",
        "é".as_bytes(),
        b"\\u0000",
        b"\xff",
        b"99999999999999999999",
    ];
    let irc = vec![(
        "#a-2024-03-30.log",
        "[10:00] <ana> *hi* \u{3}4,5x\nMar 30 10:01:00 *\tbob (b@c) has quit\n--- Day changed Sun Mar 31 2024\n"
            .into(),
    )];
    let mut read = 0;
    for sample in samples::all().into_iter().chain([irc]) {
        for _ in 0..300 {
            let mut damaged = sample.clone();
            let file = rng.random_range(0..damaged.len());
            let bytes = &mut damaged[file].1;
            let at = rng.random_range(0..bytes.len());
            let end = bytes.len().min(at + rng.random_range(0..4));
            bytes.splice(at..end, pieces[rng.random_range(0..pieces.len())].iter().copied());
            read += usize::from(convert_with(damaged, &Options::default()).is_ok());
        }
    }
    assert!(read > 800, "many corrupt samples should still convert: {read}");
}

#[test]
fn old_links_resolve_to_imported_ids() {
    for (link, ids) in [
        ("https://old.slack.com/archives/C1/p1700000001000200?thread_ts=1.2", &["slack:C1:1700000001.000200"][..]),
        ("/channels/1/2/20", &["discord:20"]),
        ("https://tea.zulipchat.com/#narrow/channel/1-a/topic/b/near/7", &["zulip:tea:7", "zulip::7"]),
        ("https://matrix.to/#/!room:a.example/%242?via=a.example", &["matrix:$2"]),
        ("https://chat.example/channel/general?msg=m2", &["rocketchat:m2"]),
        ("https://example.org/archives/2024/pé", &[]),
    ] {
        assert_eq!(imported_ids(link), ids, "{link}");
    }
}

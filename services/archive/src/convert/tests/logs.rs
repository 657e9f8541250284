//! IRC logs.

use super::*;

#[test]
fn irc_client_formats_convert_identically() {
    for (name, log) in [
        (
            "#tea-2024-03-30.log",
            "[23:59] <@ana> hi\n[00:01]  * bob waves\n=== cleo [~c@host.example]  has joined #tea\n",
        ),
        (
            "irssi/#tea.log",
            "--- Log opened Sat Mar 30 23:00:00 2024\n23:59 <@ana> hi\n--- Day changed Sun Mar 31 2024\n00:01  * bob waves\n00:01 -!- cleo [c@host.example] has joined #tea\n",
        ),
        (
            "irc.net.#tea.weechatlog",
            "2024-03-30 23:59:00\t@ana\thi\n2024-03-31 00:01:00\t *\tbob waves\n2024-03-31 00:01:00\t-->\tcleo (c@host.example) has joined #tea\n",
        ),
        (
            "tea.log",
            "**** BEGIN LOGGING AT Sat Mar 30 23:00:00 2024\n\nMar 30 23:59:00 <ana>\t\u{3}04hi\u{f}\nMar 31 00:01:00 *\tbob waves\nMar 31 00:01:00 *\tcleo (c@host.example) has joined\n",
        ),
        (
            "#tea/2024-03-30.log",
            "[23:59:00] <ana> hi\r\n[00:01:00] * bob waves\r\n[00:01:00] *** Joins: cleo (c@host.example)\r\n",
        ),
        (
            "tea.txt",
            "[2024-03-30T23:59:00.000Z] <ana> hi\n[2024-03-31T00:01:00.000Z] * bob waves\n[2024-03-31T00:01:00.000Z] *** cleo (c@host.example) joined\n",
        ),
    ] {
        assert_eq!(
            convert(vec![(name, log.into())]).columns(&["text", "user", "room", "ts", "kind"]),
            json!([
                ["hi", "ana", "tea", "2024-03-30T23:59:00.000Z", NO],
                ["waves", "bob", "tea", "2024-03-31T00:01:00.000Z", "action"],
                ["has joined", "cleo", "tea", "2024-03-31T00:01:00.000Z", "join"],
            ]),
            "{name}"
        );
    }
}

#[test]
fn undated_log_requires_date_and_text_stays_literal() {
    let log =
        || vec![("tea.log", b"[12:59] <ana> caf\xe9 rm *.a *b*\n[01:00] <ana> ok\n[01:00] <ana> ok\n".to_vec())];
    assert!(convert_with(log(), &Options::default()).is_err_and(|error| error.0.contains("`--date`")));
    let irc =
        convert_with(log(), &Options { date: Some("2024-03-30".to_owned()), private: Vec::new() }).expect("a log");
    let lines = irc.columns(&["text", "ts", "id"]);
    assert_eq!(
        hubbub_protocol::markdown::plain_text(lines[0][0].as_str().expect("a text"), |_| None),
        "café rm *.a *b*"
    );
    assert_eq!(lines[1][1], "2024-03-30T13:00:00.000Z", "the clock has twelve hours");
    assert_ne!(lines[1][2], lines[2][2], "a repeated line is two messages");
}
fn log(name: &'static str) -> (&'static str, Vec<u8>) {
    (name, format!("2024-03-30 10:00:00\tana\tin {name}\n").into_bytes())
}

fn rooms(sample: Sample) -> Value {
    convert(sample).0.rooms.iter().map(|room| json!([room.name, room.private, room.messages])).collect()
}

#[test]
fn queries_are_private_and_service_logs_are_skipped() {
    let logs = || ["#mira.log", "a/mira.log", "b/mira.log", "NickServ.log"].map(log).to_vec();
    assert_eq!(rooms(logs()), json!([["mira", false, 1], ["mira (2)", true, 1], ["mira (3)", true, 1]]));
    assert_eq!(convert(logs()).left_out(), [(1, "NickServ.log")]);
    assert_eq!(rooms(vec![log("irc.net.mira.weechatlog")]), json!([["mira", true, 1]]));
    assert!(convert(vec![log("tea.log")]).0.warnings[0].contains("every member will see `tea`"));
}

#[test]
fn each_channel_is_one_room() {
    let names = [
        "##tea.log",
        "#tea.de.log",
        "#tea.log.1",
        "#Tea.Libera.log",
        "#tea-2024-03.log",
        "irc.net.#tea.weechatlog",
    ];
    assert_eq!(
        rooms(names.map(log).to_vec()),
        json!([["#tea", false, 1], ["Tea", false, 4], ["tea.de", false, 1]])
    );
    assert_eq!(rooms(["lab/2024/03/30.txt", "lab/2024/2024-03-31"].map(log).to_vec()), json!([["lab", false, 2]]));
}

#[test]
fn client_notices_have_no_author() {
    let text = "Session Start: Sat Mar 30 10:00:00 2024\n[10:00] <Ana> hi\n\u{3}03[10:01] * Rejoined channel #a\n\
                [10:02] * Vous parlez sur #a\n[10:03] * Ana waves\n\u{3}06[10:04] * Ben nods\n";
    assert_eq!(
        convert(vec![("#a.log", text.into())]).columns(&["user", "kind"]),
        json!([["Ana", NO], ["Ana", "action"], ["Ben", "action"]])
    );
}

#[test]
fn bot_and_localised_logs_are_read() {
    for text in [
        "2024-02-04T11:00:05+0100  <ana> a & b",
        "[2024-02-04 04:30:05 -05:30] <ana> a & b",
        "**** BEGIN LOGGING AT Wed Jan 31 10:00:00 2024\nfévr. 04 10:00:05 <ana>\ta & b",
        "[2024-02-04 10:00:05] ana: a & b",
        "1707040805 <ana> a & b",
        "<html>\n<table class=\"irclog\">\n<tr id=\"t2024-02-04T10:00:05-2\"><th class=\"nick\">ana</th><td>a&nbsp;&amp; b</td><td>10:00</td></tr>",
    ] {
        let irc = convert(vec![("#a.log", text.into())]);
        assert_eq!(
            irc.columns(&["text", "user", "ts"]),
            json!([["a & b", "ana", "2024-02-04T10:00:05.000Z"]]),
            "{text}"
        );
        assert!(irc.0.left_out.is_empty(), "{text}");
    }
    assert!(
        convert_with(vec![("a.log", "2024-02-04 10:00:05 INFO: started".into())], &Options::default()).is_err()
    );
    let parts = "[2024-02-04T10:00:05.000Z] <ana> one\n[2024-02-04T10:00:05.000Z] | two";
    assert_eq!(convert(vec![("#a.log", parts.into())]).columns(&["text"]), json!([["one\ntwo"]]));
}

#[test]
fn overlapping_logs_are_counted_once() {
    let (_, bytes) = log("#a.log");
    assert_eq!(convert(vec![("#a.log", bytes.clone()), ("old/#a.log", bytes)]).0.messages, 1);
}

#[test]
fn arbitrary_log_lines_and_names_never_panic() {
    let pieces = [
        "[",
        "]",
        "10:00",
        "2024-03-30",
        "T",
        "+0100",
        " ",
        "\t",
        "<tr id=\"t",
        "\">",
        "<th>",
        "<td>",
        "&#x",
        ";",
        "é",
        "月",
        "mars 04 ",
        "\u{3}",
        "06",
        "* ",
        "<a> ",
        "a: ",
        "| ",
        "#",
        ".",
        "/",
        "\n",
    ];
    let mut rng = StdRng::seed_from_u64(7);
    let mut random =
        |count: usize| (0..count).map(|_| pieces[rng.random_range(0..pieces.len())]).collect::<String>();
    for _ in 0..1_000 {
        let text = format!("[2024-03-30 10:00] <ana> hi\n10:00 {}\n{}", random(3), random(6).replace('\n', ""));
        assert!(convert(vec![(&*random(6).leak(), text.into())]).0.messages > 0);
    }
}

//! A small set of conversations and queries, written for this test.

use super::{
    Question,
    archive::{Archive, Filters, Line},
};

/// Conversations: the room, an optional thread title, and the messages.
const TALKS: [(&str, Option<&str>, &[&str]); 10] = [
    (
        "help",
        None,
        &[
            "My disk does not mount after the reboot",
            "What does dmesg say?",
            "It says: wrong fs type, bad superblock",
            "Then run fsck first, on the partition and not on the whole device",
            "That was it, it mounts again. Thank you!",
        ],
    ),
    (
        "help",
        None,
        &[
            "Is there a way to mount a remote folder?",
            "sshfs does that: sshfs host:/folder /mnt",
            "I would rather not install anything",
            "Then scp is all you have",
        ],
    ),
    (
        "dev",
        None,
        &[
            "parseConfig() panics when the file is empty",
            "Since when? I changed parse_config on Monday",
            "Since yesterday's build",
            "Fixed: an empty file gives the defaults now",
        ],
    ),
    (
        "dev",
        Some("release"),
        &[
            "Shall we release on Friday?",
            "Never release on a Friday 🎉",
            "Thursday then. Who writes the notes?",
            "I will, the changelog is nearly complete",
        ],
    ),
    (
        "dev",
        Some("flaky"),
        &[
            "The integration tests fail every other run",
            "Always the same one?",
            "Yes, the one that waits for the port",
            "It should wait for the log line instead",
            "Running it a thousand times now: no failure so far",
        ],
    ),
    (
        "garten",
        None,
        &[
            "Die Tomaten haben braune Flecken auf den Blättern",
            "Das ist wohl Braunfäule, schneide die Blätter ab",
            "Und nicht von oben gießen",
            "Danke, ich versuche es mit einem Dach",
        ],
    ),
    (
        "料理",
        None,
        &[
            "今夜の味噌汁に何を入れますか",
            "豆腐とわかめが一番です",
            "わかめは最後に入れてください",
            "ありがとう、美味しかったです",
        ],
    ),
    (
        "music",
        None,
        &[
            "Which key is this song in?",
            "Sounds like D minor to me",
            "The chorus goes to F major though",
            "Relative keys, so both are right",
        ],
    ),
    (
        "music",
        None,
        &[
            "Anybody for a concert on Saturday?",
            "Which band?",
            "A string quartet, in the old brewery",
            "I am in, and I bring my brother",
        ],
    ),
    (
        "random",
        None,
        &[
            "The coffee machine is broken again",
            "Have you tried turning it off and on?",
            "It is a machine for coffee, not a computer. But yes, that helped",
            "Mount it on the wall, then nobody trips over the cable",
        ],
    ),
];

/// Each query with its conversation, the lines that answer it, and other relevant lines.
const QUESTIONS: [(&str, usize, &[usize], &[usize]); 14] = [
    ("disk mount superblock", 0, &[0, 2], &[1, 3, 4]),
    ("mounting remote folders", 1, &[0, 1], &[2, 3]),
    ("fsck partition", 0, &[3], &[0, 1, 2, 4]),
    ("parse config empty", 2, &[0, 1, 3], &[2]),
    ("parseconfig", 2, &[0, 1], &[2, 3]),
    ("release notes changelog", 3, &[0, 1, 2, 3], &[]),
    ("failing tests port", 4, &[0, 2], &[1, 3, 4]),
    ("integration test failures", 4, &[0, 4], &[1, 2, 3]),
    ("Tomate Blatt", 5, &[0, 1], &[2, 3]),
    ("味噌汁", 6, &[0], &[1, 2, 3]),
    ("わかめ 豆腐", 6, &[1, 2], &[0, 3]),
    ("song keys minor", 7, &[0, 1, 3], &[2]),
    ("concerts saturday", 8, &[0], &[1, 2, 3]),
    ("cofee machine", 9, &[0, 2], &[1, 3]),
];

/// The conversations, one after the other, with their questions.
pub(super) fn set() -> (Archive, Vec<Question>) {
    let id = |talk: usize, line: usize| format!("{talk}:{line}");
    let mut lines = Vec::new();
    for (talk, (room, thread, messages)) in TALKS.iter().enumerate() {
        for (line, text) in messages.iter().enumerate() {
            lines.push(Line {
                id: id(talk, line),
                room: (*room).to_owned(),
                user: format!("user {}", line % 2),
                ts: format!("2024-07-{:02}T10:{line:02}:00Z", talk + 1),
                text: (*text).to_owned(),
                thread: thread.map(str::to_owned),
                kind: None,
            });
        }
    }
    let question = |(text, talk, good, fair): &(&str, usize, &[usize], &[usize])| {
        let graded =
            |lines: &[usize], grade| lines.iter().map(|line| (id(*talk, *line), grade)).collect::<Vec<_>>();
        Question {
            set: "small".to_owned(),
            text: (*text).to_owned(),
            grades: graded(good, 2).into_iter().chain(graded(fair, 1)).collect(),
            excluded: Default::default(),
            filters: Filters::default(),
        }
    };
    (Archive { lines }, QUESTIONS.iter().map(question).collect())
}

//! Imports of other platforms' exports: real ones, and successive exports of one community.

use std::{collections::BTreeMap, fs, path::PathBuf};

use serde_json::{Value, json};

use super::{
    COMMUNITY, corpora, exported, import,
    packing::{archive_of, converted, read_path, zipped},
    world::World,
};
use crate::{
    convert::tests::samples::{self, Sample},
    progress::Progress,
};

async fn import_sample(world: &World, sample: &Sample) -> Progress {
    import(world, &converted(&zipped(sample, "")).expect("an export"), 3).await.expect("an import")
}

/// The given fields of each exported line that has the first field.
async fn columns(world: &World, fields: &[&str]) -> Value {
    let archive = exported(world, COMMUNITY, true).await;
    let lines = serde_json::Deserializer::from_slice(&archive).into_iter::<Value>().map(|line| line.expect("JSON"));
    lines
        .filter(|line| !line[fields[0]].is_null())
        .map(|line| fields.iter().map(|field| line[field].clone()).collect::<Value>())
        .collect()
}

fn replaced(mut sample: Sample, changes: &[(&str, &str)]) -> Sample {
    for (_, bytes) in &mut sample {
        let text = String::from_utf8_lossy(bytes).into_owned();
        *bytes = changes.iter().fold(text, |text, (from, to)| text.replace(from, to)).into_bytes();
    }
    sample
}

#[tokio::test]
async fn second_import_of_any_format_changes_nothing() {
    for sample in samples::all() {
        let world = World::new().await;
        let first = import_sample(&world, &sample).await;
        let before = exported(&world, COMMUNITY, true).await;
        let again = import_sample(&world, &sample).await;
        assert_eq!((again.messages, again.changed, again.users, again.rooms), (0, 0, 0, 0), "{}", sample[0].0);
        assert_eq!((again.skipped, exported(&world, COMMUNITY, true).await), (first.messages, before));
    }
}

#[tokio::test]
async fn later_export_matches_renames_and_separates_namesakes() {
    let world = World::new().await;
    import_sample(&world, &samples::slack()).await;
    let mut later =
        replaced(samples::slack(), &[("\"ana\"", "\"anita\""), ("Ana Lima", "Anita"), ("\"staff\"", "\"crew\"")]);
    later
        .iter_mut()
        .filter(|(name, _)| name.starts_with("staff/"))
        .for_each(|(name, _)| *name = "crew/2023-11-14.json");
    let new =
        json!([{"ts": "1700090000.000100", "user": "U4", "text": "Hi <@U1>", "user_profile": {"name": "ana"}}]);
    later.push(("general/2023-11-15.json", new.to_string().into_bytes()));
    let progress = import_sample(&world, &later).await;
    assert_eq!((progress.messages, progress.users, progress.rooms, progress.left_out), (1, 1, 0, Vec::new()));
    let (people, messages) =
        (columns(&world, &["person", "display"]).await, columns(&world, &["text", "user", "room"]).await);
    assert_eq!((&people[0], &people[1][1]), (&json!(["ana", "Anita"]), &json!("ana")));
    assert_eq!(messages[4].as_array().expect("a line")[1..], [json!("ana"), json!("crew")]);
    assert_eq!(messages[5], json!(["Hi <@ana>", people[1][0], "general"]));
}

#[tokio::test]
async fn imported_counts_match_sample_export() {
    check_sample_counts().await;
}

async fn check_sample_counts() {
    let scratch = tempfile::tempdir().expect("a folder");
    let sample = scratch.path().join("slack.zip");
    fs::write(&sample, zipped(&samples::slack(), "")).expect("a file");
    let counts = json!({"messages": 6, "channels": 2, "threads": 1, "with_reactions": 1, "edited": 1});
    check_counts(vec![(sample, counts)]).await;
}

#[tokio::test]
async fn heavy_corpus_or_sample_exports_give_expected_counts() {
    let Some(folder) = corpora().map(|all| all.join("import")) else { return check_sample_counts().await };
    let expected: BTreeMap<String, Value> =
        serde_json::from_slice(&fs::read(folder.join("EXPECTED.json")).expect("a file")).expect("JSON");
    assert!(!expected.is_empty());
    check_counts(expected.into_iter().map(|(name, counts)| (folder.join(name), counts)).collect()).await;
}

async fn check_counts(exports: Vec<(PathBuf, Value)>) {
    for (path, counts) in exports {
        let (world, conversion) = (World::new().await, read_path(&path).expect("an export"));
        let name = path.display();
        let preview = conversion.preview.clone();
        let progress = import(&world, &archive_of(conversion), 500).await.expect("an import");
        let count = |field: &str| counts.pointer(field).and_then(Value::as_u64);
        let messages = ["/message_objects", "/messages", "/objects/post", "/replies_inside_posts"].map(count);
        assert_eq!([preview.messages, progress.messages], [messages.iter().flatten().sum::<u64>(); 2], "{name}");
        let lines = async |field: &str| columns(&world, &[field]).await.as_array().expect("lines").len() as u64;
        for (expected, found) in [
            (count("/channels").or(count("/objects/channel")), preview.rooms.len() as u64),
            (count("/reaction_entries").or(count("/reactions")), preview.reactions),
            (count("/threads"), progress.threads),
            (count("/archived_channels"), lines("archived").await),
            (count("/with_reactions"), lines("reactions").await),
            (count("/edited"), lines("edited").await),
        ] {
            assert_eq!(expected.unwrap_or(found), found, "{name}");
        }
    }
}

const PROFILE: [&str; 5] = ["person", "nickname", "bio", "pronouns", "time_zone"];

#[tokio::test]
async fn available_profile_fields_are_imported() {
    for (sample, expected) in [
        (
            replaced(samples::slack(), &[("real_name", "display_name")]),
            json!(["ana", "Ana Lima", "Pilot", "she", "Europe/Lisbon"]),
        ),
        (samples::discord(), json!(["ana", "Ana", null, null, null])),
        (samples::mattermost(), json!(["ana", "Ana", "Pilot", null, null])),
        (samples::rocket_chat(), json!(["ana", "Ana", "Pilot", null, null])),
        (samples::zulip(), json!(["Ana A", null, "Pilot", "she", "Europe/Lisbon"])),
    ] {
        let world = World::new().await;
        import_sample(&world, &sample).await;
        let people = columns(&world, &PROFILE).await;
        assert!(people.as_array().expect("a list").contains(&expected), "{}: {people}", sample[0].0);
    }
}

#[tokio::test]
async fn profile_is_sanitised_and_nickname_can_be_cleared() {
    let (world, bio) = (World::new().await, "é".repeat(300));
    let first =
        json!({"person": "ana", "display": "Ana", "nickname": "Ana", "bio": bio.repeat(2), "time_zone": "?"});
    for (line, nickname) in [(first, Some("Ana")), (json!({"person": "ana"}), None)] {
        let message = json!({"id": "1", "room": "a", "user": "ana", "ts": "2015-06-06T10:00:00Z", "text": "hi"});
        import(&world, format!("{line}\n{message}\n").as_bytes(), 9).await.expect("an import");
        assert_eq!(columns(&world, &PROFILE).await, json!([["ana", nickname, bio, null, null]]));
    }
}

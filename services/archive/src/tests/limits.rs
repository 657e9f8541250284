//! An imported room is within the limits that its settings have.

use serde_json::json;

use super::*;

#[tokio::test]
async fn long_name_and_topic_are_shortened_and_reported() {
    let (world, name) = (World::new().await, "n".repeat(150));
    let settings = json!({"room": name, "topic": "t".repeat(2_000), "category": "c".repeat(150)});
    let archive = format!(
        "{settings}\n{}\n{}\n",
        json!(line(1, &name, "a", "x")),
        json!(line(2, &format!("{name}2"), "a", "y"))
    );
    let done = import(&world, archive.as_bytes(), 10).await.expect("an import");
    assert!(
        ["was cut", "was shortened"].iter().all(|words| done.left_out.iter().any(|one| one.why.contains(words)))
    );
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported").id;
    let rooms = world.store.rooms_of(community, false).await.expect("a store");
    let long = rooms.iter().filter(|room| room.name.starts_with("nn"));
    let mut lengths: Vec<_> =
        long.map(|room| (room.name.len(), room.topic.len(), room.category.as_ref().map(String::len))).collect();
    lengths.sort_unstable();
    assert_eq!(lengths, [(100, 0, None), (100, 1_024, Some(100))]);
    let again = import(&world, archive.as_bytes(), 10).await.expect("an import");
    assert_eq!((again.rooms, again.messages), (0, 0));
}

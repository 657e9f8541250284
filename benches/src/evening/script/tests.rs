//! Compares the generator's requests with the SDK's, whose tests check the same file.

use std::{collections::BTreeMap, path::Path};

use super::{Client, Page, Request, Script, mark_read, write};

fn names(script: Script) -> Vec<String> {
    let name = |request| match request {
        Request::Ask(op, _) => op.to_owned(),
        Request::Get(path) | Request::List(path) => format!("GET /v1{path}"),
    };
    script.into_iter().flatten().map(name).collect()
}

#[test]
fn member_requests_match_sdk() {
    let file = Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/packages/sdk/test/member-requests.json");
    let listed = std::fs::read(file).expect("the SDK lists its requests");
    let listed: BTreeMap<String, Vec<String>> = serde_json::from_slice(&listed).expect("requests by act");
    let page = |open| Page { client: Client::Sync, community: "C", open };
    let (hidden, entering, looking) = (page(None), page(Some(("A", None))), page(Some(("A", Some(7)))));
    let (rooms, lists) = (["A", "B"].into_iter(), BTreeMap::new());
    let made = [
        ("open_looking", entering.open("T", rooms.clone())),
        ("open_hidden", hidden.open("T", rooms)),
        ("resume_looking", looking.resume("T", "S", &lists)),
        ("resume_hidden", hidden.resume("T", "S", &lists)),
        ("change_room", entering.change_room("B")),
        ("mark_read", vec![vec![mark_read("A", 7)]]),
        ("hide", looking.hide()),
        ("show", looking.show()),
        ("room_renamed", [looking.room_renamed(), looking.open_room_updated()].concat()),
        ("send", vec![write("A", "K", "hi").to_vec()]),
    ];
    assert_eq!(BTreeMap::from(made.map(|(act, script)| (act.to_owned(), names(script)))), listed);
}

#[test]
fn unread_client_subscribes_to_every_room() {
    let rooms: Vec<String> = (0..100).map(|room| room.to_string()).collect();
    let page = |cursor| Page { client: Client::Unread, community: "C", open: Some(("0", cursor)) };
    assert_eq!(names(page(None).open("T", rooms.iter().map(String::as_str))).len(), 106);
    assert_eq!(names(page(Some(7)).resume("T", "S", &BTreeMap::new())).len(), 5);
}

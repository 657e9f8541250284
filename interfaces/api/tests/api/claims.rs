//! Members claim imported people, and people's data is exported and erased.

use axum::http::StatusCode;
use hubbub_storage::AccountStore as _;
use serde_json::{Value, Value::Null, json};

use super::{
    moderated::id,
    rooms::{Lab, id_of},
};

const PASSWORD: &str = "a long enough one";

fn archive(staff: &[&str]) -> String {
    let message = |id: &str, room: &str, user: &str, text: &str| json!({"id": id, "room": room, "user": user, "text": text, "ts": "2024-03-30T10:00:00Z"});
    let mut greeting = message("discord:2", "general", "old.cleo", "Hi <@old.ana>");
    (greeting["mentions"], greeting["reactions"]) =
        (json!(["@old.ana"]), json!([{"emoji": "+1", "user": "old.ana"}]));
    let lines = [
        json!({"person": "old.ana", "display": "Ana Lima", "email": "ana@example.org", "source_id": "slack:U1"}),
        json!({"person": "old.bot", "bot": true}),
        json!({"room": "staff", "private": true, "members": staff}),
        json!({"room": "ours", "kind": "dm", "members": ["old.ana", "old.cleo"]}),
        message("1", "general", "old.ana", "Anchors aweigh"),
        greeting,
        message("3", "staff", "old.ana", "Secret"),
        message("4", "ours", "old.cleo", "Just us"),
    ];
    lines.map(|line| format!("{line}\n")).concat()
}

/// A community into which the archive has been imported.
pub(super) struct Moved {
    pub(super) lab: Lab,
    operator: Value,
    /// The id of the imported `old.ana`.
    pub(super) ana: String,
}

impl Moved {
    pub(super) async fn new() -> Self {
        let lab = Lab::new().await;
        let mut moved = Self { operator: lab.world.owner("operator").await, lab, ana: String::new() };
        moved.import(&["old.ana"]).await;
        moved.ana = id(&moved.lab.list(&moved.lab.ada, "~/people?q=lima").await[0]["user"]);
        moved
    }

    async fn import(&self, staff: &[&str]) {
        let request = self.lab.world.request("POST", "/v1/admin/import?community=Lab").by(&self.operator);
        let reports = String::from_utf8(request.raw(archive(staff)).await.bytes).expect("text");
        assert!(reports.contains("\"done\"") && !reports.contains("left_out"), "{reports}");
    }

    async fn token(&self) -> String {
        let links = self.lab.done(&self.lab.ada, "POST ~/claim-links", json!({"person": self.ana})).await;
        links["items"][0]["path"].as_str().and_then(|path| path.strip_prefix("/claim#")).expect("a link").to_owned()
    }

    async fn history(&self, by: &Value) -> Vec<Value> {
        self.lab.list(by, &self.lab.room("/messages")).await
    }

    /// The names of somebody's rooms, and how many conversations they have.
    async fn reach(&self, by: &Value) -> (Vec<String>, usize) {
        (self.lab.room_names(by).await, self.lab.list(by, "/v1/dms").await.len())
    }

    pub(super) async fn give_to_bob(&self) {
        self.lab
            .done(&self.lab.ada, &format!("PUT ~/people/{}/claim", self.ana), json!({"user": id_of(&self.lab.bob)}))
            .await;
    }

    async fn undo(&self) {
        self.lab.done(&self.lab.ada, &format!("DELETE ~/people/{}/claim", self.ana), Null).await;
    }
}

#[tokio::test]
async fn invite_does_not_count_imported_people_as_members() {
    let moved = Moved::new().await;
    let lab = &moved.lab;
    let invite = lab.done(&lab.ada, "POST ~/invites", json!({})).await;
    let preview = format!("GET /v1/invites/{}", invite["code"].as_str().expect("a code"));
    assert_eq!(lab.done(&lab.bob, &preview, Null).await["community"]["member_count"], 2);
    moved.give_to_bob().await;
    assert_eq!(lab.done(&lab.bob, &preview, Null).await["community"]["member_count"], 2);
}

#[tokio::test]
async fn claim_link_creates_account_and_undo_leaves_no_trace() {
    let moved = Moved::new().await;
    let (lab, token) = (&moved.lab, moved.token().await);
    let (before, members) = (moved.history(&lab.ada).await, lab.items("~/members").await);
    assert_eq!(moved.reach(&lab.ada).await.1, 0, "not even the owner has the imported conversation");
    let preview = || lab.world.request("POST", "/v1/claims/preview");
    assert_eq!(preview().json(&json!({"token": token})).await.body["person"]["display"], "Ana Lima");

    let register = json!({"token": token, "name": "ana", "password": PASSWORD});
    let ana = lab.world.request("POST", "/v1/claims/register").json(&register).await.body;
    let history = moved.history(&ana).await;
    assert_eq!((&ana["user"]["display"], &history[0]["by"]), (&json!("Ana Lima"), &ana["user"]["id"]));
    assert_eq!(
        (&history[1]["text"], &history[1]["reactions"][0]["me"]),
        (&json!(format!("Hi <@{}>", id_of(&ana))), &json!(true))
    );
    assert_eq!(moved.reach(&ana).await, (vec!["general".to_owned(), "staff".to_owned()], 1));
    assert_eq!(preview().json(&json!({"token": token})).await.code(), "not_found");
    assert_eq!(lab.code(&lab.bob, "POST /v1/claims", json!({"token": token})).await, "not_found");

    moved.undo().await;
    assert_eq!((moved.history(&lab.ada).await, lab.items("~/members").await), (before, members));
    assert_eq!(
        (lab.list(&ana, "/v1/communities").await, lab.list(&ana, "/v1/dms").await),
        (Vec::new(), Vec::new())
    );
    assert_eq!(preview().json(&json!({"token": token})).await.code(), "not_found");
}

#[tokio::test]
async fn claimant_controls_old_messages_until_claim_is_undone() {
    let moved = Moved::new().await;
    let (lab, history) = (&moved.lab, moved.history(&moved.lab.ada).await);
    let edit = format!("PATCH {}/{}", lab.room("/messages"), history[0]["seq"]);
    assert_eq!(lab.code(&lab.bob, &edit, json!({"text": "Mine"})).await, "not_author");
    moved.give_to_bob().await;
    lab.done(&lab.bob, &edit, json!({"text": "Mine"})).await;
    lab.done(
        &lab.bob,
        &format!("DELETE {}/{}/reactions/%F0%9F%91%8D", lab.room("/messages"), history[1]["seq"]),
        Null,
    )
    .await;
    assert_eq!(moved.history(&lab.bob).await[1]["reactions"], json!([]));
    moved.undo().await;
    assert_eq!(lab.code(&lab.bob, &edit, json!({"text": "Still mine"})).await, "not_author");
    assert_eq!(moved.reach(&lab.bob).await, (vec!["general".to_owned()], 0));
}

#[tokio::test]
async fn only_owner_decides_claim_requests() {
    let moved = Moved::new().await;
    let (lab, claim) = (&moved.lab, format!("~/people/{}/claim", moved.ana));
    let admin = lab.member("admin").await;
    lab.role("admins", hubbub_protocol::permissions::Permissions::ADMINISTRATOR, 1, &[&admin]).await;
    for by in [&lab.bob, &admin] {
        lab.done(by, "POST ~/claim-requests", json!({"person": moved.ana, "note": "It is me"})).await;
        assert_eq!(lab.one_by_one(by, "~/claim-requests").await.len(), 1);
        assert!(lab.one_by_one(by, "~/people").await.iter().all(|person| person["email"].is_null()));
        let remove = format!("POST ~/people/{}/remove", moved.ana);
        for (request, body) in [
            (format!("PUT {claim}"), json!({"user": id_of(by)})),
            (format!("DELETE {claim}"), Null),
            ("POST ~/claim-links".to_owned(), json!({})),
            (remove, json!({"name": true})),
        ] {
            assert_eq!(lab.code(by, &request, body).await, "forbidden", "{request}");
        }
    }
    let requests = lab.one_by_one(&lab.ada, "~/claim-requests").await;
    assert_eq!(
        (&requests[0]["person"]["display"], &requests[0]["user"]["name"], requests.len()),
        (&json!("Ana Lima"), &json!("bob"), 2)
    );
    moved.give_to_bob().await;
    assert_eq!(lab.items("~/claim-requests").await, [Null; 0]);
    assert_eq!(lab.code(&lab.ada, &format!("PUT {claim}"), json!({"user": id_of(&admin)})).await, "conflict");
    let links = lab.done(&lab.ada, "POST ~/claim-links", json!({})).await;
    assert_eq!(
        links["items"].as_array().expect("links").iter().map(|link| &link["person"]["name"]).collect::<Vec<_>>(),
        ["old.cleo"]
    );
    let people = lab.one_by_one(&moved.operator, &format!("/v1/admin/communities/{}/people", lab.community)).await;
    assert_eq!((&people[0]["email"], &people[0]["claimed_by"]["name"]), (&json!("ana@example.org"), &json!("bob")));
}

#[tokio::test]
async fn later_import_updates_private_room_membership_of_claimant() {
    let moved = Moved::new().await;
    moved.give_to_bob().await;
    for (staff, rooms) in [(&["old.cleo"][..], 1), (&["old.cleo", "old.ana"], 2)] {
        moved.import(staff).await;
        assert_eq!(moved.reach(&moved.lab.bob).await.0.len(), rooms);
    }
    moved.undo().await;
    assert_eq!(moved.reach(&moved.lab.bob).await.0, ["general"]);
}

#[tokio::test]
async fn removed_name_and_messages_stay_removed() {
    let moved = Moved::new().await;
    let lab = &moved.lab;
    let removed = lab
        .done(&lab.ada, &format!("POST ~/people/{}/remove", moved.ana), json!({"name": true, "messages": true}))
        .await;
    assert_eq!(removed["messages"], 2);
    let title = json!({"thread": "5", "room": "general", "title": "Newer @old.cleo"});
    let newer = json!({"id": "5", "thread": "5", "room": "general", "user": "old.ana", "text": "Newer <@old.cleo>", "mentions": ["@old.cleo"], "ts": "2024-04-01T10:00:00Z"});
    for expected in ["author's messages were removed", "\"messages\":0"] {
        let request = lab.world.request("POST", "/v1/admin/import?community=Lab").by(&moved.operator);
        let reports = request.raw(format!("{}{title}\n{newer}\n", archive(&["old.ana"]))).await.bytes;
        let done = String::from_utf8_lossy(&reports).lines().last().unwrap_or_default().to_owned();
        assert!(done.contains("\"users\":0") && done.contains(expected), "{done}");
    }
    let export =
        lab.world.request("GET", "/v1/admin/export?community=Lab&private=true").by(&moved.operator).send().await;
    let (export, people) =
        (String::from_utf8(export.bytes).expect("text"), json!(lab.items("~/people").await).to_string());
    for gone in ["old.ana", "Ana Lima", "ana@example.org", "slack:U1", "Anchors", "Secret", "Newer"] {
        assert!(
            !export.contains(gone) && !people.contains(gone) && export.contains("Hi <@former-"),
            "{gone}: {export}"
        );
    }
}

#[tokio::test]
async fn old_link_resolves_only_for_readers() {
    let moved = Moved::new().await;
    let (lab, request) = (&moved.lab, "GET /v1/moved?url=https://discord.com/channels/8/9/2");
    let seq = &moved.history(&lab.bob).await[1]["seq"];
    assert_eq!(lab.done(&lab.bob, request, Null).await, json!({"room": lab.general, "seq": seq}));
    assert_eq!(lab.code(&moved.operator, request, Null).await, "not_found");
}

#[tokio::test]
async fn export_and_erasure_include_claimed_person() {
    let moved = Moved::new().await;
    let lab = &moved.lab;
    let register = json!({"token": moved.token().await, "name": "ana", "password": PASSWORD});
    let ana = lab.world.request("POST", "/v1/claims/register").json(&register).await.body;
    lab.say_in(&ana, &lab.general, "Back again").await;

    let (mut zip, folder) = (tempfile::tempfile().expect("a file"), tempfile::tempdir().expect("a folder"));
    std::io::Write::write_all(&mut zip, &lab.send_request(&ana, "GET /v1/users/@me/export", Null).await.bytes)
        .expect("a file");
    hubbub_archive::bundle::unpack(zip, folder.path()).expect("a zip file");
    let activity = std::fs::read_to_string(folder.path().join("activity.jsonl")).expect("a file");
    assert!(
        activity.lines().count() == 4
            && ["Anchors", "Secret", "Back again", "👍"].iter().all(|own| activity.contains(own)),
        "{activity}"
    );

    let erase = |password: &str| json!({"password": password, "messages": true});
    assert_eq!(lab.code(&ana, "POST /v1/users/@me/erase", erase("not the password")).await, "forbidden");
    assert_eq!(lab.code(&moved.operator, "POST /v1/admin/users/ada/erase", json!({})).await, "conflict");
    assert_eq!(lab.done(&ana, "POST /v1/users/@me/erase", erase(PASSWORD)).await["messages"], 3);
    assert_eq!(lab.send_request(&ana, "GET /v1/users/@me", Null).await.status, StatusCode::UNAUTHORIZED);
    assert_eq!(lab.column(&lab.ada, &lab.room("/messages"), "/deleted").await, json!([true, false, true]));
    let accounts = format!("{:?}", lab.world.store.list_users(None, 99).await.expect("a read"));
    assert!(
        !accounts.contains("Lima") && !accounts.contains("ana@") && !accounts.contains("\"ana\""),
        "{accounts}"
    );
}

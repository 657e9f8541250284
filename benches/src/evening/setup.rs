//! Makes the community and the accounts of a run, before anything is measured.
//!
//! Only public interfaces are used, so that any build can be set up. The history is imported, and the owner makes
//! accounts without passwords, so nothing is hashed.

use std::{collections::HashMap, time::Instant};

use anyhow::{Context, Result};
use futures_util::{StreamExt, TryStreamExt, stream};
use serde_json::{Value, json};

use super::{
    http::{Http, text},
    plan::{Size, TEXT_BYTES, is_for_role},
    servers::Servers,
};
use crate::peer::{
    accounts::{OWNER, PASSWORD},
    hubbub::deployment::Deployment,
};

const NAME: &str = "Evening";
/// Messages without threads at the end of each room: one page.
const PAGE: usize = 50;
/// Accounts that are made at the same time, so that their commits share a sync.
const AT_ONCE: usize = 64;
/// The owner's token outlasts any run.
const OWNER_TTL_MS: u64 = 24 * 60 * 60 * 1_000;

#[derive(Debug)]
pub(crate) struct Community {
    pub(crate) id: String,
    /// The role that some rooms are for.
    pub(crate) role: String,
    /// The access token of its owner, who is the moderator.
    pub(crate) owner: String,
    /// Their ids, by number.
    pub(crate) rooms: Vec<String>,
    numbers: HashMap<Vec<u8>, usize>,
}

#[derive(Debug, Clone)]
pub(crate) struct Account {
    pub(crate) id: String,
    pub(crate) access: String,
    pub(crate) refresh: String,
    pub(crate) issued: Instant,
}

impl Account {
    pub(crate) fn of(signed_in: &Value) -> Result<Self> {
        let (access, refresh) = (text(signed_in, "access_token")?, text(signed_in, "refresh_token")?);
        Ok(Self { id: text(&signed_in["user"], "id")?, access, refresh, issued: Instant::now() })
    }
}

impl Community {
    pub(crate) async fn create(servers: &Servers, node: &Http, size: Size) -> Result<Self> {
        let made = match servers.hubbub() {
            Some(deployment) => create_in_hubbub(deployment, node, size).await?,
            None => {
                let rooms: Vec<Value> = (0..size.rooms)
                    .map(|room| json!({"name": room_name(room), "forRole": is_for_role(room)}))
                    .collect();
                node.json(("POST", "/evening"), "", json!({"rooms": rooms, "threads": size.threads})).await?
            }
        };
        let rooms: Vec<String> = serde_json::from_value(made["rooms"].clone())?;
        let numbers = rooms.iter().enumerate().map(|(number, id)| (id.clone().into_bytes(), number)).collect();
        Ok(Self {
            id: text(&made, "id")?,
            role: text(&made, "role")?,
            owner: text(&made, "owner")?,
            rooms,
            numbers,
        })
    }

    pub(crate) fn room_number(&self, id: &[u8]) -> Option<usize> {
        self.numbers.get(id).copied()
    }

    /// Makes signed-in accounts that have not joined yet, each at the node that it will use.
    pub(crate) async fn accounts(&self, nodes: &[Http], count: usize) -> Result<Vec<Account>> {
        let make = |member: usize| async move {
            let (node, name) = (&nodes[member % nodes.len()], format!("member{member:05}"));
            let user = node.json(("POST", "/admin/users"), &self.owner, json!({"name": name})).await?;
            let path = format!("/admin/users/{}/token", text(&user, "id")?);
            Account::of(&node.json(("POST", &path), &self.owner, json!({"device": "bench"})).await?)
        };
        stream::iter(0..count).map(make).buffered(AT_ONCE).try_collect().await.context("making the accounts")
    }

    pub(crate) async fn give_role(&self, node: &Http, user: &str) -> Result<()> {
        let path = format!("/communities/{}/members/{user}/roles/{}", self.id, self.role);
        node.call(("PUT", &path), &self.owner, &Value::Null).await.map(drop)
    }
}

fn room_name(room: usize) -> String {
    if room == 0 { "general".to_owned() } else { format!("room-{room:03}") }
}

/// Returns the community in the same shape as the Socket.IO peer does.
async fn create_in_hubbub(deployment: &Deployment, node: &Http, size: Size) -> Result<Value> {
    deployment.make_owner().await?;
    let login = node.json(("POST", "/auth/login"), "", json!({"name": OWNER, "password": PASSWORD})).await?;
    let login = Account::of(&login)?;
    let path = format!("/admin/users/{}/token", login.id);
    let owner =
        text(&node.json(("POST", &path), &login.access, json!({"ttl_ms": OWNER_TTL_MS})).await?, "access_token")?;
    let id =
        text(&node.json(("POST", "/communities"), &owner, json!({"name": NAME, "public": true})).await?, "id")?;

    let file = tempfile::Builder::new().suffix(".jsonl").tempfile()?;
    std::fs::write(&file, archive(size))?;
    deployment
        .run_command(&["import", "jsonl", &file.path().to_string_lossy(), "--community", NAME, "--direct"])
        .await?;

    let (mut by_name, mut cursor) = (HashMap::new(), String::new());
    loop {
        let path = format!("/communities/{id}/rooms?limit=100{cursor}");
        let page = node.json(("GET", &path), &owner, Value::Null).await?;
        for room in page["items"].as_array().into_iter().flatten() {
            by_name.insert(text(room, "name")?, text(room, "id")?);
        }
        let Some(next) = page["next"].as_str() else { break };
        cursor = format!("&cursor={next}");
    }
    let rooms = (0..size.rooms).map(|room| by_name.remove(&room_name(room)).context("a room was not imported"));
    let rooms = rooms.collect::<Result<Vec<_>>>()?;

    let regulars = json!({"name": "Regulars", "permissions": "0"});
    let role = text(&node.json(("POST", &format!("/communities/{id}/roles")), &owner, regulars).await?, "id")?;
    for (_, room) in rooms.iter().enumerate().filter(|(number, _)| is_for_role(*number)) {
        // Bit 0 is the `view` permission, and the `@everyone` role has the community's id.
        for (whom, allow, deny) in [(&id, "0", "1"), (&role, "1", "0")] {
            let path = format!("/rooms/{room}/overwrites/{whom}");
            node.json(("PUT", &path), &owner, json!({"allow": allow, "deny": deny})).await?;
        }
    }
    Ok(json!({"id": id, "role": role, "owner": owner, "rooms": rooms}))
}

/// The rooms, then threads of one reply each, then a page of messages in every room.
fn archive(size: Size) -> String {
    const BEGIN_S: usize = 1_700_000_000;
    let settings = (0..size.rooms).map(|room| {
        json!({"room": room_name(room), "topic": "What this room is for", "category": format!("Area {}", room / 10)})
    });
    let threads = (0..size.threads * 2).map(|line| (line / 2 % size.rooms, Some(format!("Thread {}", line / 2))));
    let pages = (0..size.rooms * PAGE).map(|line| (line / PAGE, None));
    let text: String = "this was said on an earlier evening ".chars().cycle().take(TEXT_BYTES).collect();
    let messages = threads.chain(pages).enumerate().map(|(line, (room, thread))| {
        let (user, ts) = (format!("author{}", line % 20), BEGIN_S + line);
        json!({"id": line, "room": room_name(room), "user": user, "ts": ts, "text": text, "thread": thread})
    });
    settings.chain(messages).map(|line| format!("{line}\n")).collect()
}

//! One sequence's own community and people on a node, beside their model.

use std::collections::BTreeMap;

use serde_json::{Value, Value::Null, json};

use super::{
    model::{Log, Model},
    node::{Answer, By, Node, Socket},
    step::{Id, PEOPLE, Place, Who, name_of},
};

/// A difference between the node and the model. Those of one `kind` are reported once.
#[derive(Debug, Clone)]
pub(super) struct Violation {
    pub(super) kind: String,
    pub(super) detail: String,
}

pub(super) type Checked<T = ()> = Result<T, Violation>;

pub(super) struct Person {
    pub(super) id: String,
    pub(super) token: String,
    pub(super) socket: Socket,
}

pub(super) struct Trial<'a> {
    pub(super) node: &'a Node,
    pub(super) model: Model,
    pub(super) community: String,
    pub(super) people: BTreeMap<Who, Person>,
    /// The role that opens the club.
    pub(super) role: String,
    /// Eve's lines.
    pub(super) archive: Vec<(Place, Value)>,
    /// The name of the current step.
    pub(super) doing: String,
    /// For each marker, the steps that wrote it and that last moved or removed it.
    pub(super) fates: BTreeMap<Id, (String, String)>,
}

pub(super) fn string(value: &Value) -> String {
    value.as_str().unwrap_or_default().to_owned()
}

pub(super) fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

pub(super) fn display_name(who: Who) -> String {
    format!("Civil{who:?}")
}

pub(super) fn nickname(who: Who) -> &'static str {
    ["Albatross", "Kestrel", "Plover"][who as usize]
}

impl<'a> Trial<'a> {
    pub(super) async fn begin(node: &'a Node) -> Checked<Self> {
        let (model, community, people, role, archive, fates) = Default::default();
        let mut this = Self { node, model, community, people, role, archive, doing: "beginning".into(), fates };
        let unique = node.world.app.next_id();
        for who in PEOPLE {
            let account = json!({"name": format!("{}{unique}", name_of(who)), "display": display_name(who)});
            let id = string(&this.operate("POST /v1/admin/users", account).await?["id"]);
            let lasting = json!({"ttl_ms": 365 * 86_400_000_u64});
            let signed_in = this.operate(&format!("POST /v1/admin/users/{id}/token"), lasting).await?;
            let token = format!("Bearer {}", string(&signed_in["access_token"]));
            this.people.insert(who, Person { socket: node.connect(&id).await, id, token });
        }
        let community = json!({"name": format!("Sea {unique}"), "public": true});
        this.community = string(&this.manage("POST /v1/communities", community).await?["id"]);
        this.make_rooms().await?;
        for who in [Who::Bob, Who::Cyd] {
            this.call(who, "PUT ~/members/@me", Null).await?;
        }
        this.people.values().for_each(|person| person.socket.send(json!({"op": "sync"})));
        // Cyd has these open, and gets their events. The others get only badges.
        for room in [Place::General, Place::Forum] {
            this.people[&Who::Cyd].socket.send(json!({"op": "subscribe", "room": this.model.logs[&room].id}));
        }
        Ok(this)
    }

    async fn make_rooms(&mut self) -> Checked {
        let general = self.manage("GET ~/rooms", Null).await?["items"][0].take();
        self.model.logs.insert(Place::General, Log { id: string(&general["id"]), ..Log::default() });
        for (room, kind) in [(Place::Forum, "forum"), (Place::Staff, "text"), (Place::Club, "text")] {
            let is_private = room == Place::Staff;
            let settings = json!({"name": name_of(room), "kind": kind, "private": is_private});
            let id = string(&self.manage("POST ~/rooms", settings).await?["id"]);
            self.model.logs.insert(room, Log { id, is_private, ..Log::default() });
        }
        for room in [Place::General, Place::Forum] {
            self.patch(room, json!({"published": true})).await?;
            self.model.log(room).is_published = true;
        }
        let role = json!({"name": "club", "permissions": "0", "self_assignable": true});
        self.role = string(&self.manage("POST ~/roles", role).await?["id"]);
        for (role, allow, deny) in [(&self.community, "0", "1"), (&self.role, "1", "0")] {
            let call = format!("PUT {}/overwrites/{role}", self.path(Place::Club));
            self.manage(&call, json!({"allow": allow, "deny": deny})).await?;
        }
        Ok(())
    }

    pub(super) fn path(&self, place: Place) -> String {
        format!("/v1/rooms/{}", self.model.logs[&place].id)
    }

    /// Makes a request, in which `~` stands for the community.
    pub(super) async fn ask(&self, who: Who, call: &str, body: Value) -> Answer {
        let call = call.replace('~', &format!("/v1/communities/{}", self.community));
        let body = if body.is_null() { String::new() } else { body.to_string() };
        self.node.request(By::Token(&self.people[&who].token), &call, body).await
    }

    /// The same for a request that has to succeed.
    pub(super) async fn call(&self, who: Who, call: &str, body: Value) -> Checked<Value> {
        self.accepted(call, &self.ask(who, call, body).await)
    }

    pub(super) async fn manage(&self, call: &str, body: Value) -> Checked<Value> {
        self.call(Who::Ada, call, body).await
    }

    pub(super) async fn patch(&self, place: Place, change: Value) -> Checked {
        self.manage(&format!("PATCH {}", self.path(place)), change).await.map(drop)
    }

    pub(super) async fn operate(&self, call: &str, body: Value) -> Checked<Value> {
        self.accepted(call, &self.node.request(By::Operator, call, body.to_string()).await)
    }

    pub(super) fn accepted(&self, call: &str, answer: &Answer) -> Checked<Value> {
        if answer.status < 300 {
            return Ok(answer.json());
        }
        Err(self.fault(&format!("is refused with {}", answer.status), format!("{call}: {}", answer.text())))
    }

    /// A violation by the current step.
    pub(super) fn fault(&self, what: &str, detail: impl ToString) -> Violation {
        Violation { kind: format!("{} {what}", self.doing), detail: detail.to_string() }
    }

    /// The messages of a place, as the owner gets them.
    pub(super) async fn history(&self, place: Place) -> Checked<Vec<Value>> {
        let page = self.manage(&format!("GET {}/messages?limit=100", self.path(place)), Null).await?;
        Ok(list(&page["messages"]).to_vec())
    }

    /// Adds the thread that a message must have to the model.
    pub(super) async fn find_thread(&mut self, first: Id, log: Log) -> Checked {
        let message = &self.model.messages[&first];
        let found =
            self.manage(&format!("GET {}/messages/{}", self.path(message.place), message.seq), Null).await?;
        let id = string(&found["thread"]["room"]);
        if id.is_empty() {
            return Err(self.fault("leaves a message without its post or thread", found));
        }
        self.model.logs.insert(Place::Thread(first), Log { id, active: Some(self.model.day), ..log });
        Ok(())
    }
}

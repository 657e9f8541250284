//! Every permission allows something: a member who has all the others is refused, and succeeds once it is added.

use hubbub_protocol::permissions::Permissions as P;
use serde_json::{Value, Value::Null, json};

use super::{
    link_previews,
    moderated::id,
    rooms::{Lab, id_of},
};

/// Bob, who outranks eve and has only the permissions of his role.
struct Trial {
    lab: Lab,
    eve: Value,
    /// A site whose links have previews.
    site: String,
}

impl Trial {
    async fn new_room(&self, kind: &str) -> String {
        let name = format!("room {}", self.lab.world.app.hub.next_id());
        id(&self.lab.make_room(json!({"name": name, "kind": kind})).await.body)
    }

    /// Whether bob achieves what the permission of this name is for.
    async fn succeeds(&self, permission: &str) -> bool {
        let lab = &self.lab;
        let refusal = match permission {
            // Without these two the message is sent, but has less effect.
            "embed" => return link_previews::titles(lab, self.site.clone()).await != json!([]),
            "mention_everyone" => {
                return lab.say_in(&lab.bob, &lab.general, "@everyone").await.body["mentions"]["everyone"] == true;
            }
            "view" => return !lab.room_names(&lab.bob).await.is_empty(),
            "bypass_slow_mode" => "slow_mode",
            _ => "forbidden",
        };
        let (request, body) = Box::pin(self.request(permission)).await;
        let answer = lab.send_request(&lab.bob, &request, body).await;
        assert!(answer.status.is_success() || answer.code() == refusal, "{permission}: {}", answer.body);
        answer.status.is_success()
    }

    /// Prepares a request that needs the permission.
    async fn request(&self, permission: &str) -> (String, Value) {
        let (lab, eve, room) = (&self.lab, id_of(&self.eve), self.lab.room(""));
        let seq = lab.say_in(&lab.ada, &lab.general, "hello").await.body["seq"].clone();
        let message = format!("{room}/messages/{seq}");
        let send_in = |room: &str| (format!("POST /v1/rooms/{room}/messages"), json!({"text": "hi"}));
        if matches!(permission, "kick" | "ban" | "timeout" | "manage_names") {
            lab.send_request(&lab.ada, &format!("DELETE ~/bans/{eve}"), Null).await;
            lab.done(&self.eve, "PUT ~/members/@me", Null).await;
        }
        match permission {
            "send" => send_in(&lab.general),
            "history" => (format!("GET {room}/messages"), Null),
            "react" => (format!("PUT {message}/reactions/%F0%9F%91%8D"), Null),
            "attach" => {
                let file = lab.upload(&lab.bob, "notes.txt", b"high water").await;
                (format!("POST {room}/messages"), json!({"text": "", "files": [file]}))
            }
            "pin" => (format!("PUT {room}/pins/{seq}"), Null),
            "manage_messages" => (format!("DELETE {message}"), Null),
            "bypass_slow_mode" => {
                let slow = self.new_room("text").await;
                lab.done(&lab.ada, &format!("PATCH /v1/rooms/{slow}"), json!({"slow_mode_s": 60})).await;
                lab.message(&lab.bob, &slow, json!("first")).await;
                send_in(&slow)
            }
            "create_thread" => (format!("POST {message}/thread"), Null),
            "send_in_threads" => send_in(&lab.thread(&lab.ada, "aside").await),
            "manage_threads" => {
                (format!("PATCH /v1/rooms/{}", lab.thread(&lab.ada, "heated").await), json!({"locked": true}))
            }
            "manage_room" => (format!("PATCH {room}"), json!({"topic": "Tides"})),
            "manage_roles" => ("POST ~/roles".into(), json!({"name": "low", "position": 1})),
            "kick" => (format!("DELETE ~/members/{eve}"), Null),
            "ban" => (format!("PUT ~/bans/{eve}"), Null),
            "timeout" => (format!("PUT ~/timeouts/{eve}"), json!({"for_s": 5})),
            "invite" => ("POST ~/invites".into(), json!({})),
            "manage_invites" => {
                let invite = lab.send_request(&lab.ada, "POST ~/invites", json!({})).await;
                (format!("DELETE ~/invites/{}", invite.text("code")), Null)
            }
            "view_audit" => ("GET ~/audit-log".into(), Null),
            "manage_community" => ("PATCH ~".into(), json!({"description": "Ours"})),
            "manage_emoji" => ("POST ~/emoji".into(), json!({"name": "ours"})),
            "manage_webhooks" => ("POST ~/webhooks".into(), json!({"name": "CI", "room": lab.general})),
            "use_commands" => (format!("POST {room}/commands"), json!({"name": "tide", "text": ""})),
            "create_poll" => {
                (format!("POST {room}/messages"), json!({"text": "?", "poll": {"answers": ["a", "b"]}}))
            }
            "change_name" => ("PATCH ~/members/@me".into(), json!({"nickname": "Bobby"})),
            "manage_names" => (format!("PATCH ~/members/{eve}"), json!({"nickname": "Evie"})),
            "move_messages" => {
                (format!("POST {room}/moves"), json!({"seqs": [seq], "to": self.new_room("text").await}))
            }
            "publish" => send_in(&self.new_room("announcement").await),
            "administrator" => {
                let closed = self.new_room("text").await;
                let overwrite = format!("PUT /v1/rooms/{closed}/overwrites/{}", id_of(&lab.bob));
                lab.done(&lab.ada, &overwrite, json!({"deny": P::SEND})).await;
                send_in(&closed)
            }
            other => panic!("nothing shows what `{other}` allows: add a request that needs it"),
        }
    }
}

#[tokio::test]
async fn every_permission_gates_some_action() {
    let (lab, site, _) = link_previews::setting(String::new()).await;
    let trial = Trial { eve: lab.member("eve").await, lab, site };
    let lab = &trial.lab;
    let bot = lab.done(&lab.ada, "POST ~/bots", json!({"name": "Tides"})).await;
    lab.done(&bot, "PUT ~/commands/tide", json!({})).await;
    lab.role("bots", P::MEMBER, 1, &[&bot]).await;
    let role = format!("PATCH ~/roles/{}", lab.role("tried", P::NONE, 9, &[&lab.bob]).await);
    lab.done(&lab.ada, &format!("PATCH ~/roles/{}", lab.community), json!({"permissions": P::NONE})).await;
    for &(permission, name) in P::NAMES {
        let others = P::ALL.without(P::ADMINISTRATOR).without(permission);
        lab.done(&lab.ada, &role, json!({"permissions": others})).await;
        assert!(!trial.succeeds(name).await, "`{name}` is not needed");
        lab.done(&lab.ada, &role, json!({"permissions": others | permission})).await;
        assert!(trial.succeeds(name).await, "`{name}` does not help");
    }
}

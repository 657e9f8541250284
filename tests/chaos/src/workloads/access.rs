//! A kick, a ban or a lost role holds from its acknowledgement, on every path, and the member count stays right.

use anyhow::{Result, ensure};
use serde_json::json;
use uuid::Uuid;

use super::context::{CONVERGENCE_TIMEOUT_S, Context};
use crate::{
    api::{Api, Community, items, word},
    recorder::now_ms,
    socket::Socket,
    wait::{sleep_ms, within},
};

/// How long a revocation may take while nodes are apart, by the contract.
const WHILE_APART_MS: u64 = 2_000;

/// One way to lose a room.
struct Revocation {
    room: String,
    revoke: String,
    grant: Option<String>,
}

pub(crate) async fn run(context: Context) -> Result<usize> {
    let Community { owner, path, room } = &context.community;
    let (private, role) = within(CONVERGENCE_TIMEOUT_S, || room_of_role(&context.community)).await?;
    let (mut checked, mut turns) = (0, 0);
    // A grant without a response may take effect at any time, so a failure ends a member's turns.
    while context.goes_on(500).await {
        let Ok(member) = context.community.member().await else { continue };
        let (own, ban) = (format!("{path}/members/{}", member.user), format!("{path}/bans/{}", member.user));
        let role = format!("{own}/roles/{role}");
        let ways = [
            Revocation { room: room.clone(), revoke: format!("DELETE {own}"), grant: None },
            Revocation {
                room: private.clone(),
                revoke: format!("DELETE {role}"),
                grant: Some(format!("PUT {role}")),
            },
            Revocation { room: room.clone(), revoke: format!("PUT {ban}"), grant: None },
        ];
        while context.goes_on(200).await {
            turns += 1;
            let way = &ways[turns % ways.len()];
            let Ok(()) = lose(&context, &member, way).await else { break };
            checked += 1;
            if way.revoke.ends_with(&ban) {
                break;
            }
        }
    }
    for node in 0..owner.nodes() {
        within(CONVERGENCE_TIMEOUT_S, || async {
            let listed = owner.at(node).list(&format!("{path}/members"), "cursor").await?.len();
            let counted = &owner.at(node).call(&format!("GET {path}")).await?["member_count"];
            ensure!(*counted == listed, "n{node} counts {counted} members, and lists {listed}");
            Ok(())
        })
        .await?;
    }
    Ok(checked)
}

/// A private room, and the role that opens it.
async fn room_of_role(Community { owner, path, .. }: &Community) -> Result<(String, String)> {
    let room = owner.create(&format!("{path}/rooms"), json!({"name": word(), "private": true})).await?;
    let role = owner.create(&format!("{path}/roles"), json!({"name": word()})).await?;
    owner.call_with(&format!("PUT /rooms/{room}/overwrites/{role}"), json!({"allow": "7"})).await?;
    Ok((room, role))
}

async fn lose(context: &Context, member: &Api, Revocation { room, revoke, grant }: &Revocation) -> Result<()> {
    let (owner, node) = (&context.community.owner, rand::random_range(0..member.nodes()));
    let member = member.at(node);
    context.community.join(&member).await?;
    if let Some(grant) = grant {
        owner.call(grant).await?;
    }
    // The member has access, and the nodes have cached that.
    let (mut socket, _) = Socket::following(&member, room).await?;
    let known = word();
    socket.request(json!({"op": "send", "room": room, "key": Uuid::now_v7(), "text": known})).await?;
    member.call(&format!("GET /search?q={known}")).await?;

    owner.call_with(revoke, json!({})).await?;
    let acknowledged = now_ms();
    for pause in [0, WHILE_APART_MS] {
        sleep_ms((acknowledged + pause).saturating_sub(now_ms())).await;
        let (after, secret) = (now_ms() - acknowledged, word());
        let seq = owner.say(room, &secret).await?;
        let send = json!({"op": "send", "room": room, "key": Uuid::now_v7(), "text": "still here"});
        let search = member.call(&format!("GET /search?q={known}")).await;
        let paths = [
            ("search", search.is_ok_and(|found| !items(&found["items"]).is_empty() || found["total"] != 0)),
            ("read", member.call(&format!("GET /rooms/{room}/messages/{seq}")).await.is_ok()),
            ("send", socket.request(send).await.is_ok()),
            ("follow", socket.pushes().await?.iter().any(|push| push.to_string().contains(&secret))),
        ];
        if after >= WHILE_APART_MS || !context.shared.apart_since(acknowledged) {
            for (path, _) in paths.iter().filter(|(_, is_open)| *is_open) {
                context
                    .shared
                    .trouble(format!("promise 6: a member could {path} at n{node}, {after} ms after `{revoke}`"));
            }
        }
    }
    Ok(())
}

//! On the wire, a session that resumes on any node gets every event after its cursor, or an explicit gap.

use anyhow::Result;
use serde_json::json;

use super::context::Context;
use crate::{api::Community, socket::Socket, wait::sleep_ms};

pub(crate) async fn run(context: Context) -> Result<usize> {
    let mut checked = 0;
    while context.goes_on(1_000).await {
        checked += resume(&context).await.unwrap_or(0);
    }
    Ok(checked)
}

async fn resume(context: &Context) -> Result<usize> {
    let Community { owner, room, .. } = &context.community;
    let (Socket { session, .. }, mut cursor) = Socket::following(owner, room).await?;
    owner.say(room, "missed").await?;
    owner.say(room, "missed too").await?;
    let mut socket = Socket::connect(owner).await?;
    let resume = json!({"op": "resume", "token": owner.token, "session": session, "cursors": {room: cursor}});
    if socket.request(resume).await?["rooms"][room]["gap"] == true {
        return Ok(0);
    }
    owner.say(room, "live").await?;
    sleep_ms(300).await;
    let mut checked = 0;
    for push in
        socket.pushes().await?.iter().filter(|push| push["room"] == *room).take_while(|push| push["ev"] != "gap")
    {
        let Some(seq) = push["seq"].as_u64().filter(|_| push["ev"] == "room") else { continue };
        if seq != cursor + 1 {
            context.shared.trouble(format!("promise 5: a resumed session was sent {seq} after {cursor}"));
        }
        (cursor, checked) = (seq, 1);
    }
    Ok(checked)
}

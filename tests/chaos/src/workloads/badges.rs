//! A badge equals what the log gives, both as it was pushed and as a new session gets it.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::context::{CONVERGENCE_TIMEOUT_S, Context};
use crate::{
    api::{Api, Community},
    socket::Socket,
    wait::within,
};

/// A device that keeps one room's badge.
struct Device {
    user: Api,
    room: String,
    socket: Option<Socket>,
    badge: Value,
}

impl Device {
    fn new(user: Api, room: &str) -> Self {
        Self { user, room: room.to_owned(), socket: None, badge: Value::Null }
    }

    /// The badge as `[head, read, mentions]`. Reconnects if the last call has failed.
    async fn badge(&mut self) -> Result<[u64; 3]> {
        let mut socket = if let Some(socket) = self.socket.take() {
            socket
        } else {
            let mut socket = Socket::identify(&self.user).await?;
            self.badge = socket.request(json!({"op": "sync"})).await?["badges"][&self.room].take();
            socket
        };
        if let Some(pushed) = socket.pushes().await?.iter().rev().find_map(|push| push["badges"].get(&self.room)) {
            self.badge = pushed.clone();
        }
        self.socket = Some(socket);
        Ok([0, 1, 2].map(|index| self.badge[index].as_u64().unwrap_or(0)))
    }
}

pub(crate) async fn run(context: Context) -> Result<usize> {
    let Community { owner, room, .. } = &context.community;
    let reader = within(CONVERGENCE_TIMEOUT_S, || context.community.member()).await?;
    let mention = format!("<@{}>", reader.user);
    let mut devices: Vec<_> = (0..reader.nodes()).map(|node| Device::new(reader.at(node), room)).collect();
    let mut sent = 0;
    while context.goes_on(1_000).await {
        futures_util::future::join_all(devices.iter_mut().map(Device::badge)).await;
        let Ok(seq) = owner.say(room, if rand::random() { &mention } else { "news" }).await else { continue };
        sent += 1;
        // Most stay unread, so that a miscount lasts until the end.
        if let Some(socket) = &mut devices[sent % reader.nodes()].socket {
            let _ = socket.request(json!({"op": "read", "room": room, "seq": seq / 4})).await;
        }
    }
    for (node, device) in devices.into_iter().enumerate() {
        let device = Mutex::new(device);
        within(CONVERGENCE_TIMEOUT_S, || async {
            let log = owner.log(room).await?;
            let unread = |read| {
                log.iter().skip(read as usize).filter(|event| event.to_string().contains(&mention)).count() as u64
            };
            let fresh @ [_, read, _] = Device::new(reader.at(node), room).badge().await?;
            let expected = [log.len() as u64, read, unread(read)];
            ensure!(fresh == expected, "n{node} gives the badge {fresh:?}, and the log {expected:?}");
            let pushed @ [_, read, mentions] = device.lock().await.badge().await?;
            ensure!(
                mentions == unread(read),
                "n{node} has pushed the badge {pushed:?}, and the log gives {expected:?}"
            );
            Ok(())
        })
        .await?;
    }
    Ok(sent)
}

//! Once the faults are over, a watcher at each node sees as online exactly those who are connected.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use futures_util::future::join_all;
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::context::{CONVERGENCE_TIMEOUT_S, Context};
use crate::{
    api::{Api, items, text},
    socket::Socket,
    wait::within,
};

/// Users who come and go, besides the one who stays at each node.
const VISITORS: usize = 3;

struct Watcher {
    user: Api,
    is_present: bool,
    socket: Option<Socket>,
    sees_online: BTreeSet<String>,
}

impl Watcher {
    async fn update(&mut self, everybody: &[String]) -> Result<()> {
        let mut socket = match self.socket.take() {
            _ if !self.is_present => return Ok(()),
            Some(socket) => socket,
            None => {
                let mut socket = Socket::identify(&self.user).await?;
                self.sees_online.clear();
                self.learn(&socket.request(json!({"op": "watch", "users": everybody})).await?);
                socket
            }
        };
        socket.pushes().await?.iter().filter(|push| push["ev"] == "presence").for_each(|push| self.learn(push));
        self.socket = Some(socket);
        Ok(())
    }

    fn learn(&mut self, presence: &Value) {
        for user in items(&presence["users"]) {
            if user["status"] == "offline" {
                self.sees_online.remove(&text(&user["user"]));
            } else {
                self.sees_online.insert(text(&user["user"]));
            }
        }
    }
}

pub(crate) async fn run(context: Context) -> Result<usize> {
    let (nodes, mut watchers) = (context.community.owner.nodes(), Vec::new());
    for number in 0..nodes + VISITORS {
        let user = within(CONVERGENCE_TIMEOUT_S, || context.community.member()).await?;
        let user = if number < nodes { user.at(number) } else { user };
        watchers.push(Watcher { user, is_present: true, socket: None, sees_online: BTreeSet::new() });
    }
    let everybody: Vec<String> = watchers.iter().map(|watcher| watcher.user.user.clone()).collect();
    while context.goes_on(3_000).await {
        watchers[nodes + rand::random_range(0..VISITORS)].is_present = rand::random();
        join_all(watchers.iter_mut().map(|watcher| watcher.update(&everybody))).await;
    }
    watchers.retain(|watcher| watcher.is_present);
    let online: BTreeSet<String> = watchers.iter().map(|watcher| watcher.user.user.clone()).collect();
    let watchers = Mutex::new(watchers);
    within(CONVERGENCE_TIMEOUT_S, || async {
        let mut watchers = watchers.lock().await;
        for watcher in watchers.iter_mut() {
            watcher.update(&everybody).await?;
        }
        for (number, Watcher { sees_online, .. }) in watchers.iter().enumerate() {
            ensure!(*sees_online == online, "watcher {number} sees {sees_online:?} online, instead of {online:?}");
        }
        Ok(watchers.len() * everybody.len())
    })
    .await
}

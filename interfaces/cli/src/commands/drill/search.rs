//! Sends a unique word to an open and a private room, and checks search permissions on every node.

use futures_util::future::join_all;
use hubbub_app::drill::shapes::DrillAccount;
use hubbub_protocol::ids::RoomId;
use serde::Deserialize;
use uuid::Uuid;

use super::{
    endpoint::Endpoint,
    error::{CallError, with_retries},
    report::Check,
    run::Run,
};

#[derive(Deserialize)]
struct Hits {
    items: Vec<Hit>,
    total: usize,
}

#[derive(Deserialize)]
struct Hit {
    room: RoomId,
}

/// `outsider` is a member of no room.
pub(super) async fn check(run: &Run<'_>, nodes: &[&Endpoint], outsider: Option<&DrillAccount>) {
    let word = format!("drill{:012x}", Uuid::new_v4().as_u64_pair().0 >> 16);
    let rooms = [run.drill.rooms[0], run.drill.private_room];
    for room in rooms {
        if let Err(error) = run.post(&run.nodes[run.next_up(0)], room, &word, &[]).await {
            return run.findings.fail(Check::Search, format!("a message to search for was not sent: {error}"));
        }
    }
    // Search as the owner first: an empty result for others proves nothing until the message is indexed.
    let mut readers = vec![(&run.drill.owner, &rooms[..]), (&run.drill.talkers[0], &rooms[..1])];
    readers.extend(outsider.map(|outsider| (outsider, &rooms[..0])));
    join_all(nodes.iter().map(|node| search_on(run, node, &word, &readers))).await;
}

async fn search_on(run: &Run<'_>, node: &Endpoint, word: &str, readers: &[(&DrillAccount, &[RoomId])]) {
    let scopes = [String::new(), format!("&community={}", run.drill.id)];
    for &(reader, readable) in readers {
        for scope in &scopes {
            let path = format!("/v1/search?q={word}{scope}");
            let found = with_retries(|| async {
                let hits: Hits = node.get(&reader.token, &path).await?;
                if hits.total > readable.len() || hits.items.iter().any(|hit| !readable.contains(&hit.room)) {
                    let found =
                        format!("search on {node} shows or counts a message that the searcher may not read");
                    run.findings.fail(Check::Privacy, found);
                }
                let has_all = readable.iter().all(|room| hits.items.iter().any(|hit| hit.room == *room));
                has_all.then_some(()).ok_or_else(|| CallError::pending("a new message is not found"))
            });
            match found.await {
                Ok(()) => {}
                Err(error) if error.is_denial() && readable.is_empty() => {}
                Err(error) => return run.findings.fail(Check::Search, format!("on {node}: {error}")),
            }
        }
    }
}

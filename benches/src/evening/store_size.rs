//! Measures how much the store grows with a member, with a message and with a read marker.

use std::time::{Duration, Instant};

use anyhow::Result;
use futures_util::{StreamExt, TryStreamExt, stream};

use super::{
    args::Target,
    audience::Audience,
    plan::{Size, TEXT_BYTES, is_for_role},
    script, store,
};
use crate::report::Figure;

/// The last of them is for the role, and stays empty.
const ROOMS: usize = 10;
/// Fewer than the requests that one session may have in flight.
const AT_ONCE: usize = 24;
/// Longer than a node puts off its writes.
const WRITTEN_WITHIN: Duration = Duration::from_secs(2);

pub(crate) async fn measure(target: &Target, members: usize, messages: usize) -> Result<Vec<Figure>> {
    let mut audience = Audience::prepare(target, Size { members, rooms: ROOMS, threads: 0 }, false).await?;
    let size = async |audience: &Audience| {
        tokio::time::sleep(WRITTEN_WITHIN).await;
        store::bytes(&audience.servers).await
    };
    let empty = size(&audience).await?;
    audience.make_accounts().await?;
    audience.join(AT_ONCE).await?;
    audience.open(AT_ONCE, 0).await?;
    let with_members = size(&audience).await?;

    let (all, rooms) = (&audience.members, (0..ROOMS).filter(|room| !is_for_role(*room)).count());
    let write = |number: usize| all[number % members].write(number % rooms, None, Instant::now());
    stream::iter(0..messages).map(Ok).try_for_each_concurrent(AT_ONCE, write).await?;
    let with_messages = size(&audience).await?;

    let mark = async |number: usize| {
        let (room, shared) = (number % rooms, &audience.shared);
        let request = script::mark_read(&shared.community.rooms[room], shared.tally.borrow().written[room].head);
        all[number / rooms].request(request).await.map(drop)
    };
    stream::iter(0..members * rooms).map(Ok).try_for_each_concurrent(AT_ONCE, mark).await?;
    let with_markers = size(&audience).await?;
    audience.stop().await?;

    let figure = |what: &str, bytes: f64, count: usize| {
        Figure::new(format!("{}: {what}", target.name()), bytes / count as f64, "bytes")
    };
    Ok(vec![
        figure("a member with an account and one session", with_members - empty, members),
        figure(&format!("a message of {TEXT_BYTES} bytes"), with_messages - with_members, messages),
        figure("a member's read marker in a room", with_markers - with_messages, members * rooms),
    ])
}

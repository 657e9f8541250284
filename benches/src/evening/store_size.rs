//! Measures how much the store grows with a member and with a message.
//!
//! A member costs more in a community with more rooms, because joining stores a read marker in each.

use std::time::{Duration, Instant};

use anyhow::Result;
use futures_util::{StreamExt, TryStreamExt, stream};

use super::{
    args::Target,
    audience::Audience,
    plan::{Size, TEXT_BYTES},
    store,
};
use crate::report::Figure;

/// Messages go to the first rooms, none of which is for the role.
const BUSY_ROOMS: usize = 9;
/// Fewer than the requests that one session may have in flight.
const AT_ONCE: usize = 24;
/// Longer than a node defers its writes.
const FLUSH_WAIT: Duration = Duration::from_secs(2);

pub(crate) async fn measure(target: &Target, members: usize, rooms: usize, messages: usize) -> Result<Vec<Figure>> {
    let mut audience = Audience::prepare(target, Size { members, rooms, threads: 0 }, false).await?;
    let size = async |audience: &Audience| {
        tokio::time::sleep(FLUSH_WAIT).await;
        store::bytes(&audience.servers).await
    };
    let empty = size(&audience).await?;
    audience.make_accounts().await?;
    audience.join(AT_ONCE).await?;
    audience.open(AT_ONCE, 0).await?;
    let with_members = size(&audience).await?;

    let all = &audience.members;
    let write = |number: usize| all[number % members].write(number % BUSY_ROOMS, None, Instant::now());
    stream::iter(0..messages).map(Ok).try_for_each_concurrent(AT_ONCE, write).await?;
    let with_messages = size(&audience).await?;

    audience.stop().await?;

    let figure = |what: &str, bytes: f64, count: usize| {
        Figure::new(format!("{}: {what}", target.name()), bytes / count as f64, "bytes")
    };
    Ok(vec![
        figure(&format!("a member of {rooms} rooms, with one session"), with_members - empty, members),
        figure(&format!("a message of {TEXT_BYTES} bytes"), with_messages - with_members, messages),
    ])
}

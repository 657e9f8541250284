//! Counts the pushes that members get for messages in rooms that are not on screen.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tokio::time::{sleep, sleep_until};

use super::{
    args::Target,
    audience::Audience,
    plan::{Size, is_for_role},
};
use crate::report::Figure;

/// The first room, which is on screen and stays silent, 40 closed ones, and 4 for the role.
const ROOMS: usize = 45;
/// Longer than a server batches badges.
const LAST_PUSH_TIMEOUT: Duration = Duration::from_secs(6);

pub(crate) async fn measure(target: &Target, messages: u32, apart: Duration) -> Result<Vec<Figure>> {
    let mut audience = Audience::prepare(target, Size { members: 3, rooms: ROOMS, threads: 0 }, false).await?;
    audience.make_accounts().await?;
    audience.join(1).await?;
    let [author, viewer, background] = [0, 1, 2].map(|member| &audience.members[member]);
    for (member, room) in [(author, None), (viewer, Some(0)), (background, None)] {
        member.open(room).await?;
    }
    for member in [viewer, background] {
        member.state.borrow_mut().unread = vec![false; ROOMS];
    }
    let closed: Vec<usize> = (1..ROOMS).filter(|room| !is_for_role(*room)).collect();
    // The rooms take turns evenly, because badges that change in a burst share frames.
    let (turn, mut due) = (apart / u32::try_from(closed.len())?, Instant::now());
    for room in (0..messages).flat_map(|_| &closed) {
        sleep_until(due.into()).await;
        author.write(*room, None, due).await?;
        due += turn;
    }
    sleep(LAST_PUSH_TIMEOUT).await;
    let knows_all = |unread: &[bool]| closed.iter().all(|room| unread[*room]);
    let are_notified = [viewer, background].iter().all(|member| knows_all(&member.state.borrow().unread));
    ensure!(are_notified, "a member was not notified of an unread room");
    let figures =
        [("looks at another room", viewer), ("has the tab in the background", background)].map(|(who, member)| {
            let what = format!("{}: to a member who {who}", target.name());
            Figure::new(what, member.state.borrow().pushes as f64, "frames").at_most(45.0)
        });
    audience.stop().await?;
    Ok(figures.to_vec())
}

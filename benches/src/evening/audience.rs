//! The members and servers of a run, and the actions that all members perform together.

use std::{
    cell::RefCell,
    rc::Rc,
    time::{Duration, Instant},
};

use anyhow::Result;
use futures_util::{StreamExt, TryStreamExt, stream};
use tokio::time::sleep;

use super::{
    args::Target,
    http::{self, Http},
    member::{Member, Shared},
    plan::{self, Size, SplitMix},
    servers::Servers,
    setup::Community,
    tally::{Tally, Written},
};
use crate::limits;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Debug)]
pub(crate) struct Audience {
    pub(crate) shared: Rc<Shared>,
    pub(crate) members: Vec<Rc<Member>>,
    pub(crate) servers: Servers,
}

impl Audience {
    /// Starts the servers and makes the community, which has no members yet.
    pub(crate) async fn prepare(target: &Target, size: Size, follows_authors: bool) -> Result<Self> {
        // A cluster has at most six nodes, and the servers inherit the limit.
        limits::raise(size.members + 6 * http::CONNECTIONS_MAX)?;
        let servers = Servers::start(target).await?;
        let nodes: Vec<Http> = servers.addresses().into_iter().map(Http::new).collect();
        let community = Community::create(&servers, &nodes[0], size).await?;
        let tally = RefCell::new(Tally { written: vec![Written::default(); size.rooms], ..Tally::default() });
        let shared = Shared { client: target.build.client, size, follows_authors, community, nodes, tally };
        Ok(Self { shared: Rc::new(shared), members: Vec::new(), servers })
    }

    pub(crate) async fn make_accounts(&mut self) -> Result<()> {
        let Shared { community, nodes, size, .. } = &*self.shared;
        let accounts = community.accounts(nodes, size.members).await?.into_iter().enumerate();
        self.members = accounts.map(|(number, account)| Member::new(&self.shared, number, account)).collect();
        Ok(())
    }

    /// Runs `act` for every member, `at_once` at a time.
    async fn each(&self, at_once: usize, act: impl AsyncFn(usize, &Rc<Member>) -> Result<()>) -> Result<()> {
        self.members.iter().for_each(|member| member.state.borrow_mut().requests = 0);
        let members = stream::iter(self.members.iter().enumerate()).map(Ok);
        let done = members.try_for_each_concurrent(at_once, |(number, member)| act(number, member)).await;
        self.shared.nodes.iter().for_each(Http::close_idle);
        done
    }

    /// The most requests by any one member since the last joint action began.
    pub(crate) fn requests_max(&self) -> u64 {
        self.members.iter().map(|member| member.state.borrow().requests).max().unwrap_or_default()
    }

    pub(crate) async fn join(&self, at_once: usize) -> Result<()> {
        self.each(at_once, async |_, member| member.join().await).await
    }

    pub(crate) async fn give_role(&self, member: usize) -> Result<()> {
        let member = &self.members[member];
        // Its pushes may come before the response.
        member.state.borrow_mut().has_role = true;
        let user = member.account.borrow().id.clone();
        self.shared.community.give_role(&self.shared.nodes[0], &user).await
    }

    /// The first `viewers` members look at a room; the others open the page in the background.
    pub(crate) async fn open(&self, at_once: usize, viewers: usize) -> Result<()> {
        let room = |number: usize| SplitMix(number as u64).room(self.shared.size.rooms, plan::has_role(number));
        self.each(at_once, async |number, member| member.open((number < viewers).then(|| room(number))).await).await
    }

    /// Disconnects all members; each resumes on its node's number plus `further`.
    pub(crate) async fn resume(&self, at_once: usize, further: usize) -> Result<()> {
        for member in &self.members {
            member.disconnect();
            let mut state = member.state.borrow_mut();
            state.node = (state.node + further) % self.shared.nodes.len();
        }
        self.each(at_once, async |_, member| member.resume().await).await
    }

    /// Waits for at most `within` until `missing` finds nothing, and returns its last count.
    pub(crate) async fn until_none(&self, within: Duration, missing: impl Fn(&Self) -> u64) -> u64 {
        let began = Instant::now();
        loop {
            let count = missing(self);
            if count == 0 || began.elapsed() > within {
                return count;
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    pub(crate) async fn stop(&self) -> Result<()> {
        self.members.iter().for_each(|member| member.disconnect());
        self.servers.stop().await
    }
}

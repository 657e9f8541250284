//! A community with rooms and members for cluster tests.

use std::{sync::Arc, time::Duration};

use anyhow::Context as _;
use hubbub_client::{Account, Backoff, Client, Config, Updates, rest::Rest};
use hubbub_protocol::{
    ids::{CommunityId, RoomId},
    rest::SignedIn,
};

use super::members::Members;
use crate::PASSWORD;

/// The maximum reconnect backoff. With the default of 30 s, clients would miss most faults, which last seconds.
const BACKOFF_MAX: Duration = Duration::from_secs(2);

#[derive(Debug, Clone)]
pub struct TestCommunity {
    pub id: CommunityId,
    pub rooms: Vec<RoomId>,
    owner: SignedIn,
}

impl TestCommunity {
    /// Makes a community with `rooms` rooms at the node at `url`.
    ///
    /// # Errors
    /// If a request is refused.
    pub async fn set(url: &str, rooms: usize) -> anyhow::Result<Self> {
        let rest = Rest::new(url);
        let owner = rest.register("owner", PASSWORD).await.context("register")?;
        let rest = rest.with_token(&owner.access_token);
        let community = rest.create_community("the lab", true).await.context("create a community")?.id;
        let mut made = Vec::new();
        for number in 0..rooms {
            let room = rest.create_room(community, &format!("room-{number}"), false).await;
            made.push(room.context("create a room")?.id);
        }
        Ok(Self { id: community, rooms: made, owner })
    }

    /// Calls to the node at `url` as the community's owner.
    #[must_use]
    pub fn owner_at(&self, url: &str) -> Rest {
        Rest::new(url).with_token(&self.owner.access_token)
    }

    /// Signs the owner in anew, for a run that outlasts a token.
    ///
    /// # Errors
    /// If a request is refused.
    pub async fn renew_owner_token(&mut self, url: &str) -> anyhow::Result<()> {
        self.owner = Rest::new(url).login("owner", PASSWORD).await?;
        Ok(())
    }

    /// Makes an account that is a member.
    ///
    /// # Errors
    /// If a request is refused.
    pub async fn person(&self, url: &str, name: &str) -> anyhow::Result<SignedIn> {
        let rest = Rest::new(url);
        let signed = rest.register(name, PASSWORD).await.context("register")?;
        rest.with_token(&signed.access_token).join(self.id).await.context("join the community")?;
        Ok(signed)
    }
}

/// The client configuration for `url`, which may be a load balancer's.
#[must_use]
pub fn config(url: &str, signed: SignedIn) -> Config {
    let account = Account::new(Rest::new(url), signed);
    let mut config = Config::with_source(url, Arc::new(account));
    config.backoff = Backoff { longest: BACKOFF_MAX, ..Backoff::default() };
    config
}

/// Connects a new member to a node.
///
/// # Errors
/// If a request is refused.
pub async fn connect(
    members: &Members,
    test_community: &TestCommunity,
    name: &str,
    node: usize,
) -> anyhow::Result<(Client, Updates)> {
    let url = members.url(node);
    let signed = test_community.person(&url, name).await?;
    Client::connect(config(&url, signed)).await.with_context(|| format!("{name} cannot connect to n{node}"))
}

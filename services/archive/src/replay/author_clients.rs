//! A bounded pool of WebSocket clients, each signed in as one author.
//!
//! # Invariants
//!
//! * There are never more slots than [`AuthorClients::clients`]: a new author takes the slot that has been free the
//!   longest. One is always free, since every lease holds a permit and there are as many permits as slots.
//! * An author is signed out when another one takes the slot.

use std::{
    collections::HashMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use hubbub_client::{Account, Backfill, Client, Config, RequestError, TokenSource, rest::Rest};
use hubbub_protocol::{ids::UserId, op::Intents};
use parking_lot::Mutex;
use tokio::sync::{OnceCell, OwnedSemaphorePermit, Semaphore};

use super::node::{ReplayError, ReplayNode};

/// Device name of the authors' sessions.
const DEVICE: &str = "replay";

/// The authors' connections.
#[derive(Debug)]
pub struct AuthorClients {
    node: Arc<dyn ReplayNode>,
    rest: Rest,
    clients: usize,
    permits: Arc<Semaphore>,
    slots: Mutex<HashMap<UserId, Arc<Slot>>>,
    turns: AtomicU64,
}

#[derive(Debug, Default)]
struct Slot {
    author: OnceCell<Author>,
    used: AtomicU64,
}

#[derive(Debug)]
struct Author {
    client: Client,
    account: Arc<Account>,
}

/// A lease on an author's connection.
#[derive(Debug)]
pub struct ClientLease {
    client: Client,
    account: Arc<Account>,
    rest: Rest,
    _slot: Arc<Slot>,
    _permit: OwnedSemaphorePermit,
}

impl ClientLease {
    #[must_use]
    pub const fn client(&self) -> &Client {
        &self.client
    }

    /// A REST client signed in as the author.
    ///
    /// # Errors
    /// The author's token cannot be renewed.
    pub async fn rest(&self) -> Result<Rest, ReplayError> {
        Ok(self.rest.with_token(&self.account.token().await.map_err(|error| connection_failure(&error))?))
    }
}

impl AuthorClients {
    /// Up to `clients` connections to the node at `url`.
    #[must_use]
    pub fn new(node: Arc<dyn ReplayNode>, url: &str, clients: usize) -> Self {
        Self {
            node,
            rest: Rest::new(url),
            clients,
            permits: Arc::new(Semaphore::new(clients)),
            slots: Mutex::default(),
            turns: AtomicU64::new(0),
        }
    }

    /// Leases the connection of `user`, opening one if needed.
    ///
    /// # Errors
    /// Signing in or connecting failed.
    pub async fn lease(&self, user: UserId) -> Result<ClientLease, ReplayError> {
        let closed = |_| ReplayError::Failed("the replay has ended".to_owned());
        let permit = Arc::clone(&self.permits).acquire_owned().await.map_err(closed)?;
        let (slot, gone) = self.slot(user);
        if let Some(gone) = gone {
            self.sign_out(gone).await;
        }
        let author = slot.author.get_or_try_init(|| self.connect(user)).await;
        match author {
            Ok(author) => Ok(ClientLease {
                client: author.client.clone(),
                account: Arc::clone(&author.account),
                rest: self.rest.clone(),
                _slot: slot,
                _permit: permit,
            }),
            Err(failure) => {
                self.slots.lock().remove(&user);
                Err(failure)
            }
        }
    }

    /// The slot of `user`, and the slot evicted to make room for it.
    fn slot(&self, user: UserId) -> (Arc<Slot>, Option<Slot>) {
        let turn = self.turns.fetch_add(1, Ordering::Relaxed);
        let mut slots = self.slots.lock();
        if let Some(slot) = slots.get(&user) {
            slot.used.store(turn, Ordering::Relaxed);
            return (Arc::clone(slot), None);
        }
        let mut gone = None;
        if slots.len() >= self.clients {
            let free = slots.iter().filter(|(_, slot)| Arc::strong_count(slot) == 1);
            let longest = free.min_by_key(|(_, slot)| slot.used.load(Ordering::Relaxed)).map(|(user, _)| *user);
            gone = longest.and_then(|user| slots.remove(&user)).and_then(Arc::into_inner);
        }
        let slot = Arc::new(Slot { author: OnceCell::new(), used: AtomicU64::new(turn) });
        slots.insert(user, Arc::clone(&slot));
        (slot, gone)
    }

    async fn connect(&self, user: UserId) -> Result<Author, ReplayError> {
        let signed = self.node.sign_in(user, DEVICE).await?;
        let account = Arc::new(Account::new(self.rest.clone(), signed));
        let source: Arc<dyn TokenSource> = account.clone();
        let config = Config {
            device: DEVICE.to_owned(),
            // It follows no room, so it only receives replies.
            intents: Intents::NONE,
            backfill: Some(Arc::new(self.rest.clone()) as Arc<dyn Backfill>),
            ..Config::with_source(self.rest.base(), source)
        };
        let (client, updates) = Client::connect(config).await.map_err(|error| connection_failure(&error))?;
        drop(updates);
        Ok(Author { client, account })
    }

    /// Closes a connection and ends its session.
    async fn sign_out(&self, slot: Slot) {
        let Some(Author { client, account }) = slot.author.into_inner() else { return };
        drop(client);
        // If this fails, the session expires normally.
        if let Ok(token) = account.token().await {
            let _ = self.rest.with_token(&token).logout().await;
        }
    }

    /// Drops the connection of `user`, which has ended.
    pub fn forget(&self, user: UserId) {
        self.slots.lock().remove(&user);
    }

    /// Ends all connections and their sessions.
    pub async fn end(&self) {
        let slots: Vec<Arc<Slot>> = self.slots.lock().drain().map(|(_, slot)| slot).collect();
        for slot in slots.into_iter().filter_map(Arc::into_inner) {
            self.sign_out(slot).await;
        }
    }
}

fn connection_failure(error: &RequestError) -> ReplayError {
    match error {
        RequestError::Refused(refusal) => ReplayError::Refusal(refusal.clone()),
        RequestError::Ended(_) => ReplayError::SignedOut(error.to_string()),
        RequestError::Late | RequestError::Disconnected => {
            ReplayError::Unreachable(format!("the node cannot be reached: {error}"))
        }
        RequestError::NoToken(_) | RequestError::Unreadable => ReplayError::Failed(error.to_string()),
    }
}

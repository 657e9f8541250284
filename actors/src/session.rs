//! A session: one device's subscriptions and settings, which outlive its connections.
//!
//! * [`sessions`] [`Sessions`], which begins, resumes and ends sessions.
//! * [`state`] the subscriptions and the current connection.
//! * [`requests`] handles a client's requests in order.
//! * [`resuming`] restores subscriptions and replays missed events.
//! * [`registry`] the sessions in memory; an idle one rests without an actor.
//! * [`snapshots`] state that is written behind, so that a session survives its node.

mod answering;
mod arrival;
pub mod buffering;
pub(crate) mod hints;
mod identified;
mod message;
pub mod opening;
mod pages;
pub(crate) mod preferences;
mod prefetch;
pub mod registry;
mod requests;
mod resuming;
pub mod sessions;
pub mod snapshot;
pub mod snapshots;
pub mod state;
mod syncing;
mod threads;
mod watching;

use std::sync::Arc;

use self::{preferences::PreferenceLoader, snapshots::Snapshots};
use crate::{
    env::{Callbacks, Env},
    markers::Markers,
    member_lists::MemberLists,
    metadata_cache::MetadataCache,
    peers::{Invalidator, Peers, notifier::Notifier},
    relay::Relays,
    room::Rooms,
    supervision::Supervisors,
    sync::Syncer,
    user::Users,
};

pub use self::{
    message::{SessionMessage, SessionStatus},
    registry::SessionRegistry,
    sessions::{SessionHandle, Sessions},
    state::SessionActor,
};
pub use crate::env::SessionTokens;

#[derive(Debug)]
pub struct Dependencies {
    pub(crate) env: Arc<Env>,
    pub(crate) supervisors: Arc<Supervisors>,
    pub(crate) registry: Arc<SessionRegistry>,
    pub(crate) snapshots: Arc<Snapshots>,
    pub(crate) metadata_cache: Arc<MetadataCache>,
    pub(crate) markers: Arc<Markers>,
    pub(crate) syncer: Arc<Syncer>,
    pub(crate) preferences: PreferenceLoader,
    pub(crate) member_lists: Arc<MemberLists>,
    pub(crate) users: Users,
    pub(crate) rooms: Rooms,
    pub(crate) relays: Relays,
    /// Shares read markers with other nodes.
    pub(crate) notifier: Arc<Notifier>,
    /// Nodes that may have a session that is resumed here.
    pub(crate) peers: Peers,
    pub(crate) callbacks: Arc<Callbacks>,
    /// Propagates changed metadata to every node.
    pub(crate) invalidator: Arc<Invalidator>,
}

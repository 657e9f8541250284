//! A session: one device's stay, which outlives its connections.
//!
//! * [`sessions`] [`Sessions`], which begins, resumes and ends sessions.
//! * [`state`] what a client follows, while its connections come and go.
//! * [`requests`] what a client asks, taken in order.
//! * [`resuming`] a client that comes back, and what it missed.
//! * [`registry`] which are in memory; a quiet one rests without an actor.
//! * [`snapshots`] what is written behind, so that a session can go on after its node has died.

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

/// What sessions use.
#[derive(Debug)]
pub struct Dependencies {
    /// The clock, the settings and the tokens.
    pub(crate) env: Arc<Env>,
    /// What their actors are linked to.
    pub(crate) supervisors: Arc<Supervisors>,
    /// Those in memory.
    pub(crate) registry: Arc<SessionRegistry>,
    /// What is written of them.
    pub(crate) snapshots: Arc<Snapshots>,
    /// Metadata and permissions.
    pub(crate) metadata_cache: Arc<MetadataCache>,
    /// How far their users have read.
    pub(crate) markers: Arc<Markers>,
    /// Their room lists and badges.
    pub(crate) syncer: Arc<Syncer>,
    /// The accounts and choices of their users.
    pub(crate) preferences: PreferenceLoader,
    /// Lists of members that they watch.
    pub(crate) member_lists: Arc<MemberLists>,
    /// The presence of their users, and of whom they watch.
    pub(crate) users: Users,
    /// The rooms that they ask and follow.
    pub(crate) rooms: Rooms,
    /// The relays that send events to them.
    pub(crate) relays: Relays,
    /// What was read elsewhere a moment ago.
    pub(crate) notifier: Arc<Notifier>,
    /// Nodes that may have a session that is resumed here.
    pub(crate) peers: Peers,
    /// What searches.
    pub(crate) callbacks: Arc<Callbacks>,
    /// Propagates changed metadata to every node.
    pub(crate) invalidator: Arc<Invalidator>,
}

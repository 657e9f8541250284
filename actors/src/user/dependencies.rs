//! What users use of the rest of the node.

use std::sync::Arc;

use super::message::UserRegistry;
use crate::{
    env::Env,
    markers::Markers,
    metadata_cache::MetadataCache,
    peers::{homes::Homes, reachability::Reachability},
    session::SessionRegistry,
    supervision::Supervisors,
};

/// See the module.
#[derive(Debug)]
pub struct Dependencies {
    /// The clock and the settings.
    pub(crate) env: Arc<Env>,
    /// What their actors are linked to.
    pub(crate) supervisors: Arc<Supervisors>,
    /// Those in memory.
    pub(crate) registry: Arc<UserRegistry>,
    /// Where each has a home.
    pub(crate) homes: Arc<Homes>,
    /// Homes that cannot be asked.
    pub(crate) reachability: Arc<Reachability>,
    /// Those who watch.
    pub(crate) sessions: Arc<SessionRegistry>,
    /// Tell whether a user has a session here.
    pub(crate) markers: Arc<Markers>,
    /// Tells who may watch whom.
    pub(crate) metadata_cache: Arc<MetadataCache>,
}

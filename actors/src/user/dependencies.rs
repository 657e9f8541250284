//! The dependencies of user actors.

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

#[derive(Debug)]
pub struct Dependencies {
    pub(crate) env: Arc<Env>,
    pub(crate) supervisors: Arc<Supervisors>,
    pub(crate) registry: Arc<UserRegistry>,
    pub(crate) homes: Arc<Homes>,
    pub(crate) reachability: Arc<Reachability>,
    pub(crate) sessions: Arc<SessionRegistry>,
    /// Used to check whether a user has a local session.
    pub(crate) markers: Arc<Markers>,
    pub(crate) metadata_cache: Arc<MetadataCache>,
}

//! Automatic cluster formation from a database and `cluster.secret`.
//!
//! Nodes discover each other through the [`Directory`], a database record changed only by compare-and-swap. The
//! first node to write it founds the cluster. The leader renews it every second with the members' addresses, where
//! new nodes join with a token derived from the secret.
//!
//! A membership is disposable, since all data is in the database and the fence keeps appends safe. A node whose membership
//! has ended deletes it and joins anew. When no leader has renewed the directory for [`ABANDONED_AFTER`], the nodes that
//! are left found a new cluster. The [`roster`] remembers who is missing.
//!
//! # Invariants
//!
//! * The secret is neither stored nor sent.
//! * A member without the secret is never removed for its absence, and a cluster in which one votes is never replaced.
//!
//! [`Directory`]: directory::Directory
//! [`ABANDONED_AFTER`]: directory::ABANDONED_AFTER

pub(crate) mod directory;
mod entering;
pub mod roster;
mod upkeep;

pub use entering::{check_secret, enter};
pub use upkeep::keep_up;

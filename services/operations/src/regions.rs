//! Two regions, of which one serves while the other keeps a standby of its database and nodes that wait.
//!
//! A record in the database names the active region, with a generation that each switch raises. A node serves only while
//! its own database names its region, and the other region's database does not show a later generation.
//!
//! # Invariants
//!
//! * A planned switch makes the old database read-only before it promotes the new one.
//! * A node that learns of a later generation makes its own database read-only.
//! * A region that has been down does not serve again until it has asked the other one, or an operator has answered for it.

mod active;
pub mod rejoin;
pub mod switch;
mod watching;

pub use self::{
    active::{Observation, Regions},
    watching::{Lag, RegionWatch, wait_until_usable},
};

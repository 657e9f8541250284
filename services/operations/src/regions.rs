//! Active-passive regions: one serves, while the other has standby databases and waiting nodes.
//!
//! A record in the database names the active region, with a generation that each switch raises. A node serves only while
//! its own database names its region, and the other region's database does not show a later generation.
//!
//! # Invariants
//!
//! * Every listed server is asked, and a switch promotes none that has less than another of its region.
//! * A planned switch makes the old database read-only before it promotes the new one.
//! * A node that learns of a later generation makes its own database read-only.
//! * After an outage, a region serves again only once it has checked the other region, or an operator has confirmed
//!   that it is fenced.

mod active;
mod conninfo;
mod database;
mod pgdata;
pub mod rejoin;
mod survey;
pub mod switch;
mod watching;

pub use self::{
    active::{Observation, Regions},
    database::{Database, NoAnswer, most_advanced},
    survey::{Lag, Survey},
    watching::{RegionWatch, stands_by, wait_until_usable},
};

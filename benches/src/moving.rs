//! A community's move from another platform: a drill with a real export, and the speed of every format.

pub(crate) mod drill;
pub(crate) mod formats;
mod generated;

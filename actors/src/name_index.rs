//! Finds the members of a community by name, and those whose names look alike.
//!
//! The index is in memory, because the databases fold only ASCII letters and know nothing of automod.

mod index;
mod indexes;
mod query;

pub(crate) use self::indexes::{NameIndexes, Slot};
pub use self::{
    index::{NameIndex, Namesakes},
    query::NameQuery,
};

//! The extractors that handlers use in place of those of axum: bodies, paths, queries and the caller.

pub mod body;
pub mod cookies;
pub mod path;
pub mod peer;
pub mod query;
pub mod signed_in;

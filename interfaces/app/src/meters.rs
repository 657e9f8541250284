//! Counters and timers that requests update as they pass. `/metrics` reads them at each scrape.
//!
//! [`ops`] counts WebSocket requests and the frames dropped for slow clients; [`routes`] counts REST requests.

pub mod ops;
pub mod routes;

pub use self::{
    ops::{EdgeMeters, OpRow, op_names},
    routes::{PAGES, Routes},
};

//! Tests that run commands together with the parts of a node.

mod clusters;
mod members;

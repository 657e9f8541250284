//! Checks each model exhaustively, and that its mutants are caught.

mod append;
mod handoff;
mod join;
mod lease;
mod linear;
mod room;

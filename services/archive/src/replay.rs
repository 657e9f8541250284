//! Replays an archive into a running node as its authors would have written it: through WebSocket clients, at the
//! original speed or at full speed.
//!
//! It is an ordinary client, except for three requests to the operator interface: to create the authors' accounts,
//! to sign them in, and to apply changes to stored messages.
//!
//! * [`requests`]: converts a line to what a client may send (pure). [`pace`]: when to send it (pure).
//! * [`author_clients`](mod@author_clients): a bounded pool of the authors' connections.
//! * [`line_sender`]: sends a line. [`run`]: reads the archive and distributes its lines to workers.
//! * [`node`]: the port to the operator interface. [`recent`]: positions of sent messages. [`tally`]: counts.
//!
//! # Invariants
//!
//! * A room's lines are sent one at a time, each after the previous one is answered, so the room keeps the
//!   archive's order. Rooms are independent.
//! * The node records where each line went, so it is not sent again. An unrecorded line is recognised by its key,
//!   which is derived from the community and the line's id ([`hubbub_communities::message_key`]). Starting a thread and
//!   reacting are idempotent too, so an interrupted replay can simply be run again.
//! * Open connections never exceed the requested number.
//!
//! # Failure
//!
//! A permanent refusal is counted, the first reason is kept, and the replay continues. It ends when the node is
//! unreachable for longer than a send is retried.

pub mod author_clients;
mod files;
pub mod line_sender;
pub mod node;
pub mod pace;
pub mod recent;
pub mod requests;
pub mod run;
pub mod tally;

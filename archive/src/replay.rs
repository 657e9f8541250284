//! Replays an archive into a running node as its people would have written it: through WebSocket
//! clients, at the speed it was written at or at full speed.
//!
//! It is a client like any other, except for three requests to the operators' interface: to create the authors'
//! accounts, to sign them in, and to apply changes to stored messages.
//!
//! * [`requests`]: a line, into what a client may send (pure). [`pace`]: when (pure).
//! * [`author_clients`](mod@author_clients): the authors' connections, a bounded number at once.
//! * [`line_sender`]: sends a line. [`run`]: reads the archive and distributes its lines to workers.
//! * [`node`]: the port to the operators' interface. [`recent`]: positions of sent messages. [`tally`]: counts.
//!
//! # Invariants
//!
//! * Lines of one room are sent one after another, each once the one before is answered, so that a room has them in
//!   the archive's order. Rooms are independent.
//! * The node records where each line went, and does not have it sent again. A line that was not recorded is
//!   recognised by its key, which comes from the community and the line's id ([`crate::names::key`]).
//!   Starting a thread and reacting can be repeated too. So an interrupted replay is simply repeated.
//! * At most as many connections are open as were asked for.
//!
//! # Failure
//!
//! A permanent refusal is counted, with the first reason, and the rest is sent. The replay ends when the node is gone
//! for longer than a send is repeated.

pub mod author_clients;
pub mod line_sender;
pub mod node;
pub mod pace;
pub mod recent;
pub mod requests;
pub mod run;
pub mod tally;

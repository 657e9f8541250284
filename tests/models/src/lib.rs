//! Models of the cluster's safety mechanisms, small enough to check every interleaving.
//!
//! Each module defines a state, its steps and its invariants. The tests search all reachable states breadth first. Each
//! model also has mutants, which omit one part of the design. The tests show which promise each mutant breaks, and so
//! that the model can detect faults.
//!
//! * [`append`] the fence, the activation of a shard, the append and the retry under a key.
//! * [`handoff`] moving a shard under a session that sends.
//! * [`lease`] what a leader may confirm, and whom it may call dead.
//! * [`join`] whom a token admits, and under which number.
//! * [`linear`] what clients see of the append: one log.
//! * [`room`] the rules of a room, through retries, crashes and the passing of time.
//!
//! Where the product has pure code for a step, the model calls it. `docs/verification.md` tells what is modelled, how
//! large the searches are, and how to run them.

pub mod append;
pub mod handoff;
pub mod join;
pub mod lease;
pub mod linear;
pub mod room;
pub mod search;

//! The timeouts and limits of the runtime, with their calculation.
//!
//! The target: after a room's owner is killed, sends are accepted again within 2 s. Its last sign of life is at
//! most one [`ping_interval`](RuntimeTiming::ping_interval) old when it dies, so the leader has missed it for
//! [`silent_early`](RuntimeTiming::silent_early) after 1.2 to 1.5 s; the peers miss it after 0.7 to 1.0 s and say
//! so at once. The leader looks every 100 ms, two commits bring the state and the new owners, and the map is
//! pushed: 1.7 s. When the dead node led, its successor stands after the same silence, and hears all peers within
//! one round trip of telling them that it leads.

use std::time::Duration;

/// The runtime's timeouts and limits; tests use [`RuntimeTiming::for_tests`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RuntimeTiming {
    /// Interval between heartbeats to the leader.
    pub heartbeat_interval: Duration,
    /// How long the leader collects heartbeats before a majority confirms that it leads and it answers them.
    pub ack_interval: Duration,
    /// How long the lease lasts, from the sending of a confirmed heartbeat; then the node coasts.
    pub lease: Duration,
    /// Interval between pings to each peer.
    pub ping_interval: Duration,
    /// Silence after which a node reports a peer: three pings may be lost.
    pub peer_silent: Duration,
    /// Silence after which a node is down if enough peers report it too.
    pub silent_early: Duration,
    /// Silence after which a node is down whatever others say.
    pub silent: Duration,
    /// How long a node must be healthy before it may serve: longer than `peer_silent`, or nobody could report it.
    pub settle: Duration,
    /// How long a node may be unhealthy before its shards move away.
    pub unhealthy: Duration,
    /// How long a node must have been healthy before it votes; see [`autopilot`](crate::autopilot).
    pub stable: Duration,
    /// Cooldown between changes of the voters.
    pub rest: Duration,
    /// How often the leader looks at the members and the map.
    pub tick: Duration,
    /// How long an owner may take to release a shard, before it loses it anyway.
    pub move_timeout: Duration,
    /// Pause after a move before balancing may move the shard again: long enough that a node that comes and goes every few
    /// seconds does not cause moves all the time, short enough that a restarted one gets its share. Shards that move for
    /// their load are exchanged one for one, so that balancing by number does not move them back.
    pub shard_rest: Duration,
    /// How long a node must be overloaded before shards are exchanged, and again after each exchange. Reports cover
    /// the last 30 to 60 s, so by then they reflect only the new placement.
    pub uneven_for: Duration,
    /// How long a shard stays after it was exchanged.
    pub exchange_rest: Duration,
    /// How long a proposal is tried.
    pub propose_timeout: Duration,
    /// How long a fresh epoch is waited for.
    pub epoch_timeout: Duration,
    /// Moves that may begin in a second, drains and balance together.
    pub moves_per_second: u32,
    /// Moves that one owner may have under way.
    pub moves_per_owner: usize,
    /// Maximum voters.
    pub voters_max: usize,
}

impl Default for RuntimeTiming {
    fn default() -> Self {
        let ms = Duration::from_millis;
        Self {
            heartbeat_interval: ms(500),
            ack_interval: ms(250),
            lease: ms(6_000),
            ping_interval: ms(300),
            peer_silent: ms(1_000),
            silent_early: ms(1_500),
            silent: ms(6_000),
            settle: ms(1_200),
            unhealthy: ms(3_000),
            stable: crate::autopilot::STABLE_FOR,
            rest: crate::autopilot::REST,
            tick: ms(100),
            move_timeout: ms(5_000),
            shard_rest: ms(15_000),
            uneven_for: ms(60_000),
            exchange_rest: ms(300_000),
            propose_timeout: ms(5_000),
            epoch_timeout: ms(3_000),
            moves_per_second: 50,
            moves_per_owner: 8,
            voters_max: 5,
        }
    }
}

impl RuntimeTiming {
    /// Shorter timings, with which a cluster of three forms in a second or two.
    #[must_use]
    pub fn for_tests() -> Self {
        let ms = Duration::from_millis;
        Self {
            heartbeat_interval: ms(150),
            ack_interval: ms(50),
            lease: ms(2_500),
            ping_interval: ms(100),
            peer_silent: ms(600),
            silent_early: ms(900),
            silent: ms(3_000),
            settle: ms(700),
            unhealthy: ms(900),
            stable: ms(400),
            rest: ms(200),
            tick: ms(30),
            move_timeout: ms(1_500),
            shard_rest: ms(1_000),
            uneven_for: ms(300),
            exchange_rest: ms(1_000),
            moves_per_second: 1_000,
            ..Self::default()
        }
    }
}

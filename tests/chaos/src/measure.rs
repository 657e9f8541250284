//! Measures failover, restarts and shard moves, and counts the violations during each.
//!
//! Times are measured at the client, from the operator's command or the fault to a response.

pub(crate) use self::ground::Orders;

mod ground;
mod kill;
mod planned;
mod spread;

#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub(crate) enum Figure {
    /// From the death of a room's owner to the first send that is accepted.
    Kill,
    /// The gap that a steady writer sees when a shard is moved.
    Move,
    /// Sends that fail while all nodes are restarted.
    Rolling,
    /// CPU of three nodes against that of one for the same work.
    Spread,
}

/// Prints each measurement, and returns the summary.
pub(crate) async fn run(figure: Figure, orders: &Orders, count: usize) -> anyhow::Result<Vec<String>> {
    let report = |line: &str| println!("{line}");
    match figure {
        Figure::Kill => kill::kill(orders, count, report).await,
        Figure::Move => planned::shard_moves(orders, count, report).await,
        Figure::Rolling => planned::rolling(orders, count, report).await,
        Figure::Spread => spread::spread(orders, report).await,
    }
}

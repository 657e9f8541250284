//! Activates shards: raises their fences for a new owner.
//!
//! An activation raises its shards' epochs in one statement and returns the heads from those same rows. If it has
//! to wait for an append in flight, the rows are re-read, so the heads include that append's events.

use hubbub_protocol::{
    ids::{Epoch, NodeId, ShardSeq},
    shard::ShardId,
};
use sqlx::{PgConnection, Row};

use super::{
    append::{Fences, fences, shard_from_sql, shard_to_sql},
    failure::WorkError,
    pool::Work,
};
use crate::log::Activation;

const ACTIVATE: &str = "INSERT INTO shard_fence AS s (shard_id, epoch, owner, head) \
     SELECT w.shard_id, w.epoch, $3, 0 FROM unnest($1::int[], $2::bigint[]) AS w(shard_id, epoch) \
     WHERE w.epoch > 0 ORDER BY w.shard_id \
     ON CONFLICT (shard_id) DO UPDATE SET epoch = excluded.epoch, owner = excluded.owner \
     WHERE excluded.epoch > s.epoch RETURNING shard_id, head";

pub(super) struct Activate(pub(super) Vec<(ShardId, Epoch)>, pub(super) NodeId);

impl Work<Vec<Activation>> for Activate {
    async fn run(self, connection: &mut PgConnection) -> Result<Vec<Activation>, WorkError> {
        let shards: Vec<i32> = self.0.iter().map(|(shard, _)| shard_to_sql(*shard)).collect();
        let epochs: Vec<i64> = self.0.iter().map(|(_, epoch)| epoch.to_sql()).collect();
        let rows = sqlx::query(ACTIVATE).bind(shards).bind(epochs).bind(self.1.to_sql());
        let rows = rows.fetch_all(&mut *connection).await?;
        let taken = |row: &sqlx::postgres::PgRow| (shard_from_sql(row.get(0)), ShardSeq::from_sql(row.get(1)));
        let taken: Vec<(ShardId, ShardSeq)> = rows.iter().map(taken).collect();
        let all: Vec<ShardId> = self.0.iter().map(|(shard, _)| *shard).collect();
        let Fences { sql, shards } = Fences::of(all);
        // Only needed for refused shards; their epochs never decrease.
        let stand = if taken.len() == shards.len() { Vec::new() } else { fences(connection, sql, &shards).await? };
        let mut activations = Vec::with_capacity(shards.len());
        for (place, shard) in shards.iter().enumerate() {
            activations.push(match taken.iter().find(|(taken, _)| taken == shard) {
                Some((_, head)) => Activation::Active { head: *head },
                None => Activation::Superseded { epoch: stand.get(place).copied().unwrap_or_default().0 },
            });
        }
        Ok(activations)
    }
}

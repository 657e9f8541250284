//! [`IntegrationStore`] for the SQL databases.

use std::collections::{BTreeMap, BTreeSet};

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, EntryId, RoomId, Seq, ShardSeq},
    shard::ShardId,
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    jobs::DELIVERIES,
    limit_of,
    select::{count, from, selecting},
    statement::Statement,
};
use crate::{
    IntegrationStore,
    error::StoreError,
    integrations::{Delivery, Integration},
    jobs::Lease,
};

const DELIVERY: &str = "id, webhook_id, room_id, seq, event, created_at, attempts, due_at, status, error";

fn delivery(row: &impl Columns) -> Delivery {
    Delivery {
        id: EntryId::from_sql(row.number(0)),
        webhook: EntryId::from_sql(row.number(1)),
        room: RoomId::from_sql(row.number(2)),
        seq: Seq::from_sql(row.number(3)),
        event: row.text(4),
        created_at: Timestamp(row.number(5)),
        attempts: u32::try_from(row.number(6)).unwrap_or_default(),
        due_at: row.maybe_number(7).map(Timestamp),
        status: row.maybe_number(8).and_then(|status| u16::try_from(status).ok()),
        error: row.maybe_text(9),
    }
}

/// Binds the id of a delivery, and then the columns that an attempt changes.
fn with_result(sql: &'static str, delivery: &Delivery) -> Statement {
    let statement = Statement::of(sql).bind(delivery.id.to_sql()).bind(i64::from(delivery.attempts));
    statement.bind(delivery.due_at.map(|at| at.0)).bind(delivery.status.map(i64::from)).bind(&delivery.error)
}

async fn integrations<D: Database>(database: &D, from: Statement) -> Result<Vec<Integration>, StoreError> {
    let what = "webhooks and bots";
    let found = database.read(what, selecting("body", from)).await?;
    let all: Result<_, _> = found.iter().map(|row| serde_json::from_str(&row.text(0))).collect();
    all.map_err(|error| StoreError::Read { what, source: error.into() })
}

#[async_trait]
impl<D: Database> IntegrationStore for D {
    async fn integration(&self, id: EntryId) -> Result<Option<Integration>, StoreError> {
        Ok(integrations(self, from("integration WHERE id = $1").bind(id.to_sql())).await?.pop())
    }

    async fn integrations(&self, community: CommunityId) -> Result<Vec<Integration>, StoreError> {
        integrations(self, from("integration WHERE community_id = $1 ORDER BY id").bind(community.to_sql())).await
    }

    async fn sending_communities(&self) -> Result<BTreeSet<CommunityId>, StoreError> {
        let found =
            self.read("webhooks", from("SELECT DISTINCT community_id FROM integration WHERE is_sending")).await?;
        Ok(found.iter().map(|row| CommunityId::from_sql(row.number(0))).collect())
    }

    async fn webhook_positions(&self) -> Result<BTreeMap<ShardId, ShardSeq>, StoreError> {
        let found =
            self.read("positions of webhooks", from("SELECT shard_id, shard_seq FROM webhook_position")).await?;
        let position =
            |row: &D::Row| Some((ShardId(row.number(0).try_into().ok()?), ShardSeq::from_sql(row.number(1))));
        Ok(found.iter().filter_map(position).collect())
    }

    async fn add_deliveries(
        &self,
        deliveries: &[Delivery],
        positions: &[(ShardId, ShardSeq)],
    ) -> Result<(), StoreError> {
        let add = |delivery: &Delivery| {
            let sql = "INSERT INTO webhook_delivery \
                       (id, attempts, due_at, status, error, webhook_id, room_id, seq, event, created_at) \
                       VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10) ON CONFLICT DO NOTHING";
            let add = with_result(sql, delivery).bind(delivery.webhook.to_sql()).bind(delivery.room.to_sql());
            add.bind(delivery.seq.to_sql()).bind(delivery.event.as_str()).bind(delivery.created_at.0)
        };
        let advance = |(shard, seq): &(ShardId, ShardSeq)| {
            let sql = "INSERT INTO webhook_position (shard_id, shard_seq) VALUES ($1, $2) \
                       ON CONFLICT (shard_id) DO UPDATE SET shard_seq = excluded.shard_seq \
                       WHERE excluded.shard_seq > webhook_position.shard_seq";
            Statement::of(sql).bind(i64::from(shard.0)).bind(seq.to_sql())
        };
        let statements = deliveries.iter().map(add).chain(positions.iter().map(advance));
        self.write("deliveries", statements.collect()).await.map(drop)
    }

    async fn lease_deliveries(&self, lease: Lease) -> Result<Vec<Delivery>, StoreError> {
        let mut leased: Vec<Delivery> =
            DELIVERIES.lease(self, DELIVERY, lease).await?.iter().map(delivery).collect();
        leased.sort_by_key(|delivery| delivery.id);
        Ok(leased)
    }

    async fn update_deliveries(&self, deliveries: &[Delivery]) -> Result<(), StoreError> {
        let sql = "UPDATE webhook_delivery SET attempts = $2, due_at = $3, status = $4, error = $5 WHERE id = $1";
        self.write("deliveries", deliveries.iter().map(|delivery| with_result(sql, delivery)).collect())
            .await
            .map(drop)
    }

    async fn deliveries(
        &self,
        webhook: EntryId,
        before: Option<EntryId>,
        limit: usize,
    ) -> Result<Vec<Delivery>, StoreError> {
        let page = from("webhook_delivery WHERE webhook_id = $1 AND id < $2 ORDER BY id DESC LIMIT $3");
        let page = page.bind(webhook.to_sql()).bind(before.map_or(i64::MAX, EntryId::to_sql)).bind(limit_of(limit));
        Ok(self.read("deliveries", selecting(DELIVERY, page)).await?.iter().map(delivery).collect())
    }

    async fn pending_deliveries(&self, webhook: EntryId) -> Result<u64, StoreError> {
        let sql = "SELECT count(*) FROM webhook_delivery WHERE webhook_id = $1 AND due_at IS NOT NULL";
        count(self, from(sql).bind(webhook.to_sql())).await
    }

    async fn prune_deliveries(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let sql = "DELETE FROM webhook_delivery WHERE id IN \
                   (SELECT id FROM webhook_delivery WHERE created_at < $1 AND due_at IS NULL LIMIT $2)";
        Ok(self.write("deliveries", vec![from(sql).bind(before.0).bind(limit_of(limit))]).await?.affected)
    }
}

//! [`InboxStore`] for the SQL databases.

use std::collections::BTreeMap;

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{RoomId, Seq, ShardSeq, UserId},
    notification::Cause,
    shard::ShardId,
    time::Timestamp,
};

use super::{
    Database, ListOf,
    columns::Columns,
    jobs::PUSHES,
    limit_of,
    select::{among, from, numbers, selecting},
    statement::Statement,
    threads,
};
use crate::{
    InboxStore,
    error::StoreError,
    inbox::{Decisions, Deferred, InboxPlace, Notification},
    jobs::Lease,
};

/// Selects the rows of a group; see [`grouped`].
const THESE: &str = "WHERE room_id = $1 AND seq = $2 AND cause = $3 AND recipient {in_list}";

/// One statement for each run of notifications that differ only in their recipient, with the first of the run.
/// `$1` to `$3` are the room, the seq and the cause, and `{list}` and `{in_list}` refer to the recipients, `$4`.
fn grouped<'a, D: Database>(
    all: &'a [Notification],
    sql: &str,
) -> impl Iterator<Item = (Statement, &'a Notification)> + use<'a, D> {
    let sql =
        sql.replace("{list}", &D::list(4, ListOf::Numbers)).replace("{in_list}", &D::in_list(4, ListOf::Numbers));
    all.chunk_by(|one, other| *other == Notification { recipient: other.recipient, ..*one }).map(move |run| {
        let first = &run[0];
        let statement = Statement::of(sql.clone()).bind(first.room.to_sql()).bind(first.seq.to_sql());
        (statement.bind(first.cause.number()).bind(numbers(run.iter().map(|one| one.recipient.to_sql()))), first)
    })
}

const COLUMNS: &str = "recipient, room_id, seq, cause, event_seq, sender, ts, push_at";

fn notification(row: &impl Columns) -> Option<Notification> {
    Some(Notification {
        recipient: UserId::from_sql(row.number(0)),
        room: RoomId::from_sql(row.number(1)),
        seq: Seq::from_sql(row.number(2)),
        cause: Cause::from_number(row.number(3))?,
        event_seq: Seq::from_sql(row.number(4)),
        by: UserId::from_sql(row.number(5)),
        ts: Timestamp(row.number(6)),
        push_at: row.maybe_number(7).map(Timestamp),
    })
}

async fn read<D: Database>(database: &D, from: Statement) -> Result<Vec<Notification>, StoreError> {
    Ok(database.read("notifications", selecting(COLUMNS, from)).await?.iter().filter_map(notification).collect())
}

#[async_trait]
impl<D: Database> InboxStore for D {
    async fn notification_positions(&self) -> Result<BTreeMap<ShardId, ShardSeq>, StoreError> {
        let found =
            self.read("positions", Statement::of("SELECT shard_id, shard_seq FROM notification_position")).await?;
        let of =
            |row: &D::Row| Some((ShardId(u32::try_from(row.number(0)).ok()?), ShardSeq::from_sql(row.number(1))));
        Ok(found.iter().filter_map(of).collect())
    }

    async fn deferred_events(&self) -> Result<Vec<Deferred>, StoreError> {
        let all = from("SELECT room_id, seq, first_seq, last_seq FROM notification_deferred ORDER BY 1, 2");
        let of = |row: &D::Row| Deferred {
            room: RoomId::from_sql(row.number(0)),
            seq: Seq::from_sql(row.number(1)),
            messages: (Seq::from_sql(row.number(2)), Seq::from_sql(row.number(3))),
        };
        Ok(self.read("deferred events", all).await?.iter().map(of).collect())
    }

    async fn record_decisions(&self, decisions: &Decisions) -> Result<(), StoreError> {
        let Decisions { withdrawn, added, effects, follows, activity, deferred, finished, positions } = decisions;
        let mut all: Vec<Statement> =
            grouped::<D>(withdrawn, &format!("DELETE FROM notification {THESE}")).map(|(sql, _)| sql).collect();
        let insert = "INSERT INTO notification (room_id, seq, cause, recipient, event_seq, sender, ts, push_at) \
                      SELECT $1, $2, $3, wanted.value, $5, $6, $7, $8 FROM {list} WHERE true ON CONFLICT DO NOTHING";
        for (sql, one) in grouped::<D>(added, insert) {
            all.push(
                sql.bind(one.event_seq.to_sql())
                    .bind(one.by.to_sql())
                    .bind(one.ts.0)
                    .bind(one.push_at.map(|at| at.0)),
            );
        }
        all.extend(D::effects(effects));
        all.extend(follows.iter().map(threads::put));
        let active = "UPDATE room SET active_at = $2 WHERE id = $1 AND (active_at IS NULL OR active_at < $2)";
        all.extend(activity.iter().map(|(thread, at)| Statement::of(active).bind(thread.to_sql()).bind(at.0)));
        let event = |sql, one: &Deferred| from(sql).bind(one.room.to_sql()).bind(one.seq.to_sql());
        let defer = "INSERT INTO notification_deferred (room_id, seq, first_seq, last_seq) VALUES ($1, $2, $3, $4) \
                     ON CONFLICT DO NOTHING";
        all.extend(
            deferred
                .iter()
                .map(|one| event(defer, one).bind(one.messages.0.to_sql()).bind(one.messages.1.to_sql())),
        );
        let finish = "DELETE FROM notification_deferred WHERE room_id = $1 AND seq = $2";
        all.extend(finished.iter().map(|one| event(finish, one)));
        if !positions.is_empty() {
            let sql = format!(
                "INSERT INTO notification_position (shard_id, shard_seq) SELECT wanted.value, wanted.other FROM {} \
                 WHERE true ON CONFLICT (shard_id) DO UPDATE SET shard_seq = excluded.shard_seq \
                 WHERE excluded.shard_seq > notification_position.shard_seq",
                D::pairs(1)
            );
            all.push(D::bind_pairs(
                Statement::of(sql),
                positions.iter().map(|(shard, seq)| (i64::from(shard.0), seq.to_sql())),
            ));
        }
        self.write("notifications", all).await.map(drop)
    }

    async fn notifications_about(
        &self,
        room: RoomId,
        first: Seq,
        last: Seq,
        limit: usize,
    ) -> Result<Vec<Notification>, StoreError> {
        let about = from(
            "notification WHERE room_id = $1 AND seq BETWEEN $2 AND $3 ORDER BY seq, recipient, cause LIMIT $4",
        );
        read(self, about.bind(room.to_sql()).bind(first.to_sql()).bind(last.to_sql()).bind(limit_of(limit))).await
    }

    async fn inbox(
        &self,
        recipients: &[UserId],
        before: Option<InboxPlace>,
        limit: usize,
    ) -> Result<Vec<Notification>, StoreError> {
        let (ts, room, seq) =
            before.map_or((i64::MAX, 0, 0), |(ts, room, seq)| (ts.0, room.to_sql(), seq.to_sql()));
        let theirs = among::<D>(
            &format!("notification{} WHERE recipient", D::by_index("notification_recipient")),
            recipients.iter().map(|user| user.to_sql()),
        );
        let page = " AND cause <= $2 AND ts <= $3 AND (ts, room_id, seq) < ($3, $4, $5) \
                    ORDER BY ts DESC, room_id DESC, seq DESC, cause LIMIT $6";
        let page = theirs.then(page).bind(Cause::Everyone.number()).bind(ts).bind(room).bind(seq);
        read(self, page.bind(limit_of(limit))).await
    }

    async fn next_push_at(&self, after: Timestamp) -> Result<Option<Timestamp>, StoreError> {
        let next = from("SELECT push_at FROM notification WHERE push_at > $1 ORDER BY push_at LIMIT 1");
        Ok(self.read("notifications", next.bind(after.0)).await?.first().map(|row| Timestamp(row.number(0))))
    }

    async fn lease_pushes(&self, lease: Lease) -> Result<Vec<Notification>, StoreError> {
        Ok(PUSHES.lease(self, COLUMNS, lease).await?.iter().filter_map(notification).collect())
    }

    async fn set_push_at(&self, notifications: &[Notification], at: Option<Timestamp>) -> Result<(), StoreError> {
        let (kept, gone): (Vec<Notification>, Vec<Notification>) =
            notifications.iter().partition(|one| at.is_some() || one.cause.is_in_inbox());
        let (update, delete) =
            (format!("UPDATE notification SET push_at = $5 {THESE}"), format!("DELETE FROM notification {THESE}"));
        let updates = grouped::<D>(&kept, &update).map(|(sql, _)| sql.bind(at.map(|at| at.0)));
        let all: Vec<Statement> = updates.chain(grouped::<D>(&gone, &delete).map(|(sql, _)| sql)).collect();
        if all.is_empty() { Ok(()) } else { self.write("notifications", all).await.map(drop) }
    }

    async fn prune_notifications(&self, before: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let sql = "DELETE FROM notification WHERE (room_id, seq, recipient, cause) IN \
                   (SELECT room_id, seq, recipient, cause FROM notification WHERE ts < $1 ORDER BY ts LIMIT $2)";
        Ok(self
            .write("notifications", vec![Statement::of(sql).bind(before.0).bind(limit_of(limit))])
            .await?
            .affected)
    }
}

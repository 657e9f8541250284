//! Reads the position of the logs, for the [`Witness`].

use hubbub_protocol::{
    ids::{Seq, ShardSeq},
    shard::ShardId,
};
use sqlx::{PgConnection, Row as _};

use super::{failure::WorkError, hosts::timeline};
use crate::witness::{Lineage, Position, SECURITY, Seen, Witness};

const SERVER: &str = "SELECT pg_is_in_recovery(), current_setting('synchronous_standby_names') <> '', \
     (SELECT oid::bigint FROM pg_database WHERE datname = current_database()), 'shard_fence'::regclass::oid::bigint, \
     (extract(epoch FROM pg_postmaster_start_time()) * 1000)::bigint";
const SHARDS: &str = "SELECT shard_id, head FROM shard_fence";
pub(super) const HEADS: &str = "SELECT coalesce((SELECT seq FROM message WHERE room_id = wanted.value ORDER BY seq DESC LIMIT 1), 0) \
                     FROM unnest($1::bigint[]) WITH ORDINALITY AS wanted(value, at) ORDER BY wanted.at";

/// The position of a primary, for comparison with `seen`; `None` on a standby.
pub(super) async fn read(connection: &mut PgConnection, seen: &Seen) -> Result<Option<Position>, sqlx::Error> {
    // First, since a server does not become a standby while a connection lasts.
    let server = sqlx::query(SERVER).fetch_one(&mut *connection).await?;
    if server.get(0) {
        return Ok(None);
    }
    let id = |column| u32::try_from(server.get::<i64, _>(column)).unwrap_or(0);
    let lineage = Lineage { timeline: timeline(connection).await?, objects: (id(2), id(3)) };
    let shards = sqlx::query(SHARDS).fetch_all(&mut *connection).await?;
    let shards = shards
        .iter()
        .map(|row| (ShardId(row.get::<i32, _>(0).cast_unsigned()), ShardSeq::from_sql(row.get(1))))
        .collect();
    let mut position =
        Position { lineage, started: server.get(4), is_synchronous: server.get(1), shards, ..Position::default() };
    let entries = sqlx::query(SECURITY).bind(seen.security_seq().cast_signed()).fetch_all(&mut *connection).await?;
    position.security = entries.iter().map(|row| (row.get::<i64, _>(0).cast_unsigned(), row.get(1))).collect();
    let rooms = seen.rooms();
    if !rooms.is_empty() {
        let ids: Vec<i64> = rooms.iter().map(|room| room.to_sql()).collect();
        let heads = sqlx::query(HEADS).bind(ids).fetch_all(connection).await?;
        position.rooms = rooms.iter().copied().zip(heads.iter().map(|row| Seq::from_sql(row.get(0)))).collect();
    }
    Ok(Some(position))
}

/// Checks a new connection before it writes, so that no read marker or follower's position from before a rollback
/// reaches the store.
pub(super) async fn check(connection: &mut PgConnection, witness: &Witness) -> Result<(), WorkError> {
    let seen = witness.seen();
    if seen == Default::default() {
        return Ok(());
    }
    match read(connection, &seen).await? {
        Some(position) => Ok(witness.check(&seen, &position)?),
        // On a standby the write will fail, which discards the connection.
        None => Ok(()),
    }
}

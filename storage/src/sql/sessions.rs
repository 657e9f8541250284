//! [`SessionStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{DeviceId, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns as _,
    limit_of, rows,
    select::{among, from, selecting, sessions},
    statement::Statement,
};
use crate::{error::StoreError, metadata::Session, sessions::SessionStore};

/// The most sessions that one call returns.
const LIST_MAX: usize = 1_000;

fn create_session(session: &Session) -> Statement {
    let sql = format!(
        "INSERT INTO session ({}) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)",
        rows::SESSION
    );
    let statement = Statement::of(sql).bind(session.id.to_sql()).bind(session.user.to_sql());
    let statement = statement.bind(session.device.as_str()).bind(session.refresh_hash.as_slice());
    let statement = statement.bind(session.previous.as_ref().map(|(hash, _)| hash.as_slice()));
    let statement = statement.bind(session.previous.map(|(_, at)| at.0)).bind(session.created_at.0);
    let statement = statement.bind(session.used_at.0).bind(session.expires_at.0);
    statement.bind(session.ended_at.map(|at| at.0)).bind(&session.address).bind(session.token)
}

fn rotate_session(
    id: DeviceId,
    old_hash: &[u8; 32],
    new_hash: &[u8; 32],
    now: Timestamp,
    expires_at: Timestamp,
    address: Option<&str>,
) -> Statement {
    let sql = "UPDATE session SET previous_hash = refresh_hash, previous_at = $1, refresh_hash = $2, used_at = $1, \
               expires_at = $3, address = coalesce($6, address) WHERE id = $4 AND refresh_hash = $5 AND ended_at IS NULL";
    let statement = Statement::of(sql).bind(now.0).bind(new_hash.as_slice()).bind(expires_at.0);
    statement.bind(id.to_sql()).bind(old_hash.as_slice()).bind(&address.map(str::to_owned))
}

fn end_session(id: DeviceId, now: Timestamp) -> Statement {
    let sql = "UPDATE session SET ended_at = $1 WHERE id = $2 AND ended_at IS NULL";
    Statement::of(sql).bind(now.0).bind(id.to_sql())
}

#[async_trait]
impl<D: Database> SessionStore for D {
    async fn create_session(&self, session: &Session) -> Result<(), StoreError> {
        self.write("a session", vec![create_session(session)]).await.map(drop)
    }

    async fn sessions(&self, ids: &[DeviceId]) -> Result<Vec<Session>, StoreError> {
        sessions(self, among::<D>("session WHERE id", ids.iter().map(|id| id.to_sql()))).await
    }

    async fn signed_in(&self, ids: &[DeviceId]) -> Result<Vec<(DeviceId, UserId)>, StoreError> {
        let sql = "session s WHERE s.ended_at IS NULL \
                   AND NOT (SELECT u.disabled FROM user_account u WHERE u.id = s.user_id) AND s.id";
        let valid = selecting("s.id, s.user_id", among::<D>(sql, ids.iter().map(|id| id.to_sql())));
        let found = self.read("sessions", valid).await?;
        Ok(found.iter().map(|row| (DeviceId::from_sql(row.number(0)), UserId::from_sql(row.number(1)))).collect())
    }

    async fn sessions_of(&self, user: UserId, now: Timestamp) -> Result<Vec<Session>, StoreError> {
        let newest = "session WHERE user_id = $1 AND ended_at IS NULL AND expires_at > $2 \
                      ORDER BY created_at DESC, id DESC LIMIT $3";
        sessions(self, from(newest).bind(user.to_sql()).bind(now.0).bind(limit_of(LIST_MAX))).await
    }

    async fn tokens(
        &self,
        user: Option<UserId>,
        now: Timestamp,
        after: Option<DeviceId>,
        limit: usize,
    ) -> Result<Vec<Session>, StoreError> {
        let sql = format!(
            "SELECT {} FROM session WHERE is_token AND ended_at IS NULL AND id > $1 AND expires_at > $2 \
             AND ($3 = -1 OR user_id = $3) ORDER BY id LIMIT $4",
            rows::SESSION
        );
        let page = Statement::of(sql).bind(after.map_or(-1, DeviceId::to_sql)).bind(now.0);
        let page = page.bind(user.map_or(-1, UserId::to_sql)).bind(limit_of(limit));
        Ok(self.read("tokens", page).await?.iter().map(rows::session).collect())
    }

    async fn rotate_session(
        &self,
        id: DeviceId,
        old_hash: &[u8; 32],
        new_hash: &[u8; 32],
        now: Timestamp,
        expires_at: Timestamp,
        address: Option<&str>,
    ) -> Result<bool, StoreError> {
        let rotate = rotate_session(id, old_hash, new_hash, now, expires_at, address);
        Ok(self.write("a session", vec![rotate]).await?.affected == 1)
    }

    async fn note_use(&self, id: DeviceId, now: Timestamp) -> Result<(), StoreError> {
        let sql = "UPDATE session SET used_at = $2 WHERE id = $1 AND used_at < $2";
        self.write("a session", vec![Statement::of(sql).bind(id.to_sql()).bind(now.0)]).await.map(drop)
    }

    async fn end_session(&self, id: DeviceId, now: Timestamp) -> Result<(), StoreError> {
        self.write("a session", vec![end_session(id, now)]).await.map(drop)
    }

    async fn end_sessions(
        &self,
        user: UserId,
        kept: Option<DeviceId>,
        tokens: bool,
        now: Timestamp,
    ) -> Result<Vec<DeviceId>, StoreError> {
        let sql = "UPDATE session SET ended_at = $2 WHERE user_id = $1 AND ended_at IS NULL AND id <> $3 \
                   AND ($4 OR NOT is_token) RETURNING id, expires_at";
        let end = Statement::of(sql).bind(user.to_sql()).bind(now.0).bind(kept.map_or(-1, DeviceId::to_sql));
        let ended = self.write("sessions", vec![end.bind(tokens)]).await?.rows;
        let good = ended.iter().filter(|row| row.number(1) > now.0);
        Ok(good.map(|row| DeviceId::from_sql(row.number(0))).collect())
    }
}

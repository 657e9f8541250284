//! [`AccountStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    event::Event,
    ids::{ShardSeq, UserId},
    shard::ShardId,
};

use super::{
    Database,
    columns::Columns as _,
    effects,
    events::{body_of, stored_event},
    limit_of, rows,
    select::{after_of, among, count, from, users},
    statement::Statement,
};
use crate::{StoredEvent, accounts::AccountStore, error::StoreError, metadata::User, moderation::RENAME_ACTION};

fn create_user(user: &User, password_hash: Option<&str>) -> Vec<Statement> {
    let password = password_hash.map(|hash| set_password(user.id, hash));
    std::iter::once(effects::insert_user(user)).chain(password).collect()
}

fn set_password(user: UserId, hash: &str) -> Statement {
    let sql = "INSERT INTO user_password (user_id, hash) VALUES ($1, $2) \
               ON CONFLICT (user_id) DO UPDATE SET hash = excluded.hash";
    Statement::of(sql).bind(user.to_sql()).bind(hash)
}

fn replace_user(before: &User, after: &User) -> Statement {
    let sql = "UPDATE user_account SET display = $2, email = $3, avatar = $4, is_owner = $5, disabled = $6, \
               imported = $7, unnamed_on_web = $14 WHERE id = $1 AND display = $8 AND coalesce(email, '') = $9 \
               AND coalesce(avatar, '') = $10 AND is_owner = $11 AND disabled = $12 AND imported = $13 \
               AND unnamed_on_web = $15";
    let statement = Statement::of(sql).bind(before.id.to_sql()).bind(after.display.as_str()).bind(&after.email);
    let statement = statement.bind(&after.avatar).bind(after.owner).bind(after.disabled).bind(after.imported);
    let statement = statement.bind(before.display.as_str()).bind(before.email.as_deref().unwrap_or_default());
    let statement = statement.bind(before.avatar.as_deref().unwrap_or_default());
    let statement = statement.bind(before.owner).bind(before.disabled).bind(before.imported);
    statement.bind(after.unnamed_on_web).bind(before.unnamed_on_web)
}

#[async_trait]
impl<D: Database> AccountStore for D {
    async fn create_user(&self, user: &User, password_hash: Option<&str>) -> Result<(), StoreError> {
        self.write("a user", create_user(user, password_hash)).await.map(drop)
    }

    async fn password_hash(&self, user: UserId) -> Result<Option<String>, StoreError> {
        let statement = from("SELECT hash FROM user_password WHERE user_id = $1").bind(user.to_sql());
        Ok(self.read("a password hash", statement).await?.first().map(|row| row.text(0)))
    }

    async fn set_password_hash(&self, user: UserId, hash: &str) -> Result<(), StoreError> {
        self.write("a password hash", vec![set_password(user, hash)]).await.map(drop)
    }

    async fn users(&self, ids: &[UserId]) -> Result<Vec<User>, StoreError> {
        users(self, among::<D>("user_account u WHERE u.id", ids.iter().map(|id| id.to_sql()))).await
    }

    async fn user_by_name(&self, name: &str) -> Result<Option<User>, StoreError> {
        Ok(users(self, from("user_account u WHERE u.name = $1").bind(name)).await?.pop())
    }

    async fn users_by_email(&self, email: &str, limit: usize) -> Result<Vec<User>, StoreError> {
        let sql = "user_account u WHERE u.email IS NOT NULL AND lower(u.email) = $1 ORDER BY u.id LIMIT $2";
        users(self, from(sql).bind(email.to_ascii_lowercase().as_str()).bind(limit_of(limit))).await
    }

    async fn list_users(&self, after: Option<UserId>, limit: usize) -> Result<Vec<User>, StoreError> {
        let found = from("user_account u WHERE u.id > $1 ORDER BY u.id LIMIT $2");
        users(self, found.bind(after_of(after)).bind(limit_of(limit))).await
    }

    async fn count_users(&self) -> Result<u64, StoreError> {
        count(self, from("SELECT count(*) FROM user_account WHERE NOT imported AND NOT is_bot")).await
    }

    async fn owners(&self, after: Option<UserId>, limit: usize) -> Result<Vec<User>, StoreError> {
        let sql = format!(
            "SELECT {} FROM user_account u WHERE u.is_owner AND NOT u.disabled AND NOT u.imported AND u.id > $1 \
             ORDER BY u.id LIMIT $2",
            rows::USER
        );
        let page = Statement::of(sql).bind(after.map_or(-1, UserId::to_sql)).bind(limit_of(limit));
        Ok(self.read("owners", page).await?.iter().map(|row| rows::user(row, 0)).collect())
    }

    async fn replace_user(&self, before: &User, after: &User) -> Result<bool, StoreError> {
        Ok(self.write("a user", vec![replace_user(before, after)]).await?.affected == 1)
    }

    async fn written_by(
        &self,
        shard: ShardId,
        user: UserId,
        after: ShardSeq,
        until: ShardSeq,
        with_references: bool,
    ) -> Result<Vec<StoredEvent>, StoreError> {
        let reference = with_references.then(|| format!(" OR {}", D::body_contains("message", &user.to_string())));
        let sql = format!(
            "SELECT room_id, seq, shard_seq, CAST(kind AS bigint), sender, ts, body FROM message \
             WHERE shard_id = $1 AND shard_seq > $2 AND shard_seq <= $3 AND (sender = $4{}) ORDER BY shard_seq",
            reference.unwrap_or_default()
        );
        let theirs = Statement::of(sql).bind(i64::from(shard.0)).bind(after.to_sql()).bind(until.to_sql());
        self.read("messages", theirs.bind(user.to_sql())).await?.iter().map(stored_event).collect()
    }

    async fn rewrite_events(&self, events: &[Event]) -> Result<(), StoreError> {
        let overwrite = |event: &Event| {
            let update = Statement::of("UPDATE message SET body = $1 WHERE room_id = $2 AND seq = $3");
            update.bind(body_of(&event.encode()).as_slice()).bind(event.room.to_sql()).bind(event.seq.to_sql())
        };
        self.write("erased events", events.iter().map(overwrite).collect()).await.map(drop)
    }

    async fn erase_reasons(&self, user: UserId) -> Result<(), StoreError> {
        let texts = [
            "UPDATE report SET reason = '' WHERE reporter = $1",
            "UPDATE report SET excerpt = NULL WHERE user_id = $1",
            "UPDATE sanction SET reason = NULL WHERE made_by = $1",
            "UPDATE audit_entry SET reason = NULL WHERE made_by = $1 AND reason IS NOT NULL",
            "DELETE FROM member_note WHERE made_by = $1",
        ];
        self.write("erased reasons", texts.map(|sql| Statement::of(sql).bind(user.to_sql())).to_vec())
            .await
            .map(drop)
    }

    async fn erase_profile(&self, user: UserId) -> Result<(), StoreError> {
        let texts = [
            "UPDATE user_account SET bio = NULL, pronouns = NULL, time_zone = NULL WHERE id = $1",
            "UPDATE member SET nickname = NULL WHERE user_id = $1 AND nickname IS NOT NULL",
            "UPDATE report SET excerpt = NULL WHERE user_id = $1 AND room_id IN (0, community_id)",
            "DELETE FROM member_note WHERE user_id = $1",
        ];
        let mut statements = texts.map(|sql| Statement::of(sql).bind(user.to_sql())).to_vec();
        let renames = Statement::of("UPDATE audit_entry SET changes = '{}' WHERE target = $1 AND action = $2");
        statements.push(renames.bind(user.to_string().as_str()).bind(RENAME_ACTION));
        self.write("an erased profile", statements).await.map(drop)
    }
}

//! [`CredentialStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use super::{
    Database,
    columns::Columns,
    limit_of,
    select::{from, selecting},
    statement::Statement,
};
use crate::{
    credentials::{Credential, CredentialChange, CredentialStore},
    error::StoreError,
};

const COLUMNS: &str = "kind, name, user_id, body, expires_at";
const INSERT: &str = "INSERT INTO credential (kind, name, user_id, body, expires_at) VALUES ($1, $2, $3, $4, $5)";
const OR_REPLACE: &str = " ON CONFLICT (kind, name) DO UPDATE SET user_id = $3, body = $4, expires_at = $5";

fn with_columns(sql: &'static str, one: &Credential) -> Statement {
    let statement = from(sql).bind(one.kind.as_str()).bind(one.name.as_str()).bind(one.user.map(UserId::to_sql));
    statement.bind(one.body.as_str()).bind(one.expires_at.map(|at| at.0))
}

async fn read<D: Database>(database: &D, from: Statement) -> Result<Vec<Credential>, StoreError> {
    let credential = |row: &D::Row| Credential {
        kind: row.text(0),
        name: row.text(1),
        user: row.maybe_number(2).map(UserId::from_sql),
        body: row.text(3),
        expires_at: row.maybe_number(4).map(Timestamp),
    };
    Ok(database.read("credentials", selecting(COLUMNS, from)).await?.iter().map(credential).collect())
}

async fn change<D: Database>(database: &D, statement: Statement) -> Result<u64, StoreError> {
    Ok(database.write("a credential", vec![statement]).await?.affected)
}

#[async_trait]
impl<D: Database> CredentialStore for D {
    async fn credential(&self, kind: &str, name: &str) -> Result<Option<Credential>, StoreError> {
        Ok(read(self, from("credential WHERE kind = $1 AND name = $2").bind(kind).bind(name)).await?.pop())
    }

    async fn credentials(
        &self,
        kind: &str,
        user: Option<UserId>,
        after: &str,
        limit: usize,
    ) -> Result<Vec<Credential>, StoreError> {
        let page = |sql: String| {
            Statement::of(sql + " ORDER BY name LIMIT $3").bind(kind).bind(after).bind(limit_of(limit))
        };
        let page = match user {
            Some(user) => {
                let index = D::by_index("credential_user");
                page(format!("credential{index} WHERE user_id = $4 AND kind = $1 AND name > $2"))
                    .bind(user.to_sql())
            }
            None => page("credential WHERE kind = $1 AND name > $2".to_owned()),
        };
        read(self, page).await
    }

    async fn change_credentials(&self, changes: &[CredentialChange]) -> Result<(), StoreError> {
        let statement = |change: &CredentialChange| match change {
            CredentialChange::Add(one) => with_columns(INSERT, one).or_taken("the credential's name"),
            CredentialChange::Put(one) => with_columns(INSERT, one).then(OR_REPLACE),
            CredentialChange::Delete(kind, name) => {
                from("DELETE FROM credential WHERE kind = $1 AND name = $2").bind(*kind).bind(name.as_str())
            }
        };
        self.write("credentials", changes.iter().map(statement).collect()).await.map(drop)
    }

    async fn add_credential(&self, credential: &Credential, now: Timestamp) -> Result<bool, StoreError> {
        let add = with_columns(INSERT, credential).then(OR_REPLACE).then(" WHERE credential.expires_at <= $6");
        Ok(change(self, add.bind(now.0)).await? > 0)
    }

    async fn replace_credential(&self, credential: &Credential, before: &str) -> Result<bool, StoreError> {
        let sql = "UPDATE credential SET user_id = $3, body = $4, expires_at = $5 WHERE kind = $1 AND name = $2 AND body = $6";
        Ok(change(self, with_columns(sql, credential).bind(before)).await? > 0)
    }

    async fn prune_credentials(&self, now: Timestamp, limit: usize) -> Result<u64, StoreError> {
        let sql = "DELETE FROM credential WHERE expires_at <= $1 AND (kind, name) IN \
                   (SELECT kind, name FROM credential WHERE expires_at <= $1 ORDER BY expires_at LIMIT $2)";
        change(self, from(sql).bind(now.0).bind(limit_of(limit))).await
    }
}

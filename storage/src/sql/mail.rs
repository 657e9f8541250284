//! [`MailStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{ids::UserId, time::Timestamp};

use super::{
    Database,
    columns::Columns,
    job_effects, limit_of,
    select::{from, selecting},
    statement::Statement,
};
use crate::{
    error::StoreError,
    jobs::Job,
    mail::{MailAddress, MailStore},
};

const WHAT: &str = "mail addresses";

async fn read<D: Database>(database: &D, from: Statement) -> Result<Vec<MailAddress>, StoreError> {
    let address = |row: &D::Row| MailAddress {
        user: UserId::from_sql(row.number(0)),
        address: row.text(1),
        language: row.text(2),
        digests: row.flag(3),
        digested_at: Timestamp(row.number(4)),
    };
    let found = database.read(WHAT, selecting("user_id, address, language, digests, digested_at", from)).await?;
    Ok(found.iter().map(address).collect())
}

#[async_trait]
impl<D: Database> MailStore for D {
    async fn mail_address(&self, user: UserId) -> Result<Option<MailAddress>, StoreError> {
        Ok(read(self, from("mail_address WHERE user_id = $1").bind(user.to_sql())).await?.pop())
    }

    async fn put_mail_address(&self, address: &MailAddress) -> Result<(), StoreError> {
        let sql = "INSERT INTO mail_address (user_id, address, language, digests, digested_at) \
                   VALUES ($1, $2, $3, $4, $5) ON CONFLICT (user_id) \
                   DO UPDATE SET address = $2, language = $3, digests = $4, digested_at = $5";
        let MailAddress { user, address, language, digests, digested_at } = address;
        let put = from(sql).bind(user.to_sql()).bind(address.as_str()).bind(language.as_str());
        self.write(WHAT, vec![put.bind(*digests).bind(digested_at.0)]).await.map(drop)
    }

    async fn set_mail_settings(
        &self,
        user: UserId,
        digests: Option<bool>,
        language: Option<String>,
    ) -> Result<(), StoreError> {
        let sql = "UPDATE mail_address SET digests = coalesce($2 = 1, digests), language = coalesce($3, language) \
                   WHERE user_id = $1";
        let update = from(sql).bind(user.to_sql()).bind(digests.map(i64::from)).bind(&language);
        self.write(WHAT, vec![update]).await.map(drop)
    }

    async fn due_digests(&self, before: Timestamp, limit: usize) -> Result<Vec<MailAddress>, StoreError> {
        let due = from("mail_address WHERE digests AND digested_at <= $1 ORDER BY digested_at LIMIT $2");
        read(self, due.bind(before.0).bind(limit_of(limit))).await
    }

    async fn set_digested(&self, user: UserId, at: Timestamp, job: Option<&Job>) -> Result<(), StoreError> {
        let update = from("UPDATE mail_address SET digested_at = $2 WHERE user_id = $1").bind(user.to_sql());
        self.write(WHAT, job.map(job_effects::add).into_iter().chain([update.bind(at.0)]).collect()).await.map(drop)
    }
}

//! [`PushStore`] for the SQL databases.

use async_trait::async_trait;
use hubbub_protocol::{
    ids::{CommunityId, DeviceId, UserId},
    time::Timestamp,
};

use super::{
    Database,
    columns::Columns,
    select::{among, selecting},
    statement::Statement,
};
use crate::{PushStore, error::StoreError, push::PushSubscription};

#[async_trait]
impl<D: Database> PushStore for D {
    async fn push_subscriptions(
        &self,
        users: &[UserId],
        now: Timestamp,
    ) -> Result<Vec<PushSubscription>, StoreError> {
        let theirs = among::<D>("push_subscription p WHERE p.user_id", users.iter().map(|user| user.to_sql()));
        let valid = " AND (SELECT expires_at FROM session s WHERE s.id = p.session_id AND s.ended_at IS NULL) > $2";
        let columns = "session_id, user_id, endpoint, public_key, secret, origin";
        let found = self.read("push subscriptions", selecting(columns, theirs.then(valid).bind(now.0))).await?;
        let of = |row: &D::Row| PushSubscription {
            device: DeviceId::from_sql(row.number(0)),
            user: UserId::from_sql(row.number(1)),
            endpoint: row.text(2),
            public_key: row.bytes(3).to_vec(),
            secret: row.bytes(4).to_vec(),
            origin: row.maybe_text(5),
        };
        Ok(found.iter().map(of).collect())
    }

    async fn push_subscribers(&self, community: CommunityId) -> Result<Vec<UserId>, StoreError> {
        // The subquery keeps the planner from reading every member of a large community.
        let sql = if super::members::is_large(self, community).await? {
            "SELECT DISTINCT p.user_id FROM push_subscription p \
             WHERE (SELECT 1 FROM member m WHERE m.community_id = $1 AND m.user_id = p.user_id) = 1 ORDER BY 1"
        } else {
            "SELECT DISTINCT p.user_id FROM member m CROSS JOIN push_subscription p \
             WHERE m.community_id = $1 AND p.user_id = m.user_id ORDER BY 1"
        };
        let found = self.read("push subscriptions", Statement::of(sql).bind(community.to_sql())).await?;
        Ok(found.iter().map(|row| UserId::from_sql(row.number(0))).collect())
    }

    async fn put_push_subscription(&self, subscription: &PushSubscription) -> Result<(), StoreError> {
        let PushSubscription { device, user, endpoint, public_key, secret, origin } = subscription;
        let delete = Statement::of("DELETE FROM push_subscription WHERE endpoint = $1").bind(endpoint.as_str());
        let sql = "INSERT INTO push_subscription (session_id, user_id, endpoint, public_key, secret, origin) \
                   VALUES ($1, $2, $3, $4, $5, $6) ON CONFLICT (session_id) DO UPDATE SET endpoint = excluded.endpoint, \
                   public_key = excluded.public_key, secret = excluded.secret, origin = excluded.origin";
        let put = Statement::of(sql).bind(device.to_sql()).bind(user.to_sql()).bind(endpoint.as_str());
        let put = put.bind(public_key.as_slice()).bind(secret.as_slice()).bind(origin);
        self.write("a push subscription", vec![delete, put]).await.map(drop)
    }

    async fn delete_push_subscription(&self, device: DeviceId) -> Result<(), StoreError> {
        let delete = Statement::of("DELETE FROM push_subscription WHERE session_id = $1").bind(device.to_sql());
        self.write("a push subscription", vec![delete]).await.map(drop)
    }
}

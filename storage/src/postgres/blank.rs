//! Empty tables for a bulk load, with the schema of this or an earlier release.

use sqlx::{Connection as _, Row};

use super::{
    PostgresStore, PostgresUrl,
    failure::open_failed,
    session::Session,
    upgrade::migrate,
    version::{MIGRATIONS, version},
};
use crate::error::StoreError;

/// Whether a node has ever run on this store: the first start creates keys.
const IS_USED: &str = "SELECT EXISTS (SELECT 1 FROM secret) OR EXISTS (SELECT 1 FROM user_account)";

impl PostgresStore {
    /// Whether the database at `url` has an account. Creates no tables.
    ///
    /// # Errors
    /// [`StoreError::Open`] with a sentence that names the remedy.
    pub async fn has_accounts(url: &PostgresUrl) -> Result<bool, StoreError> {
        let failed = |error: sqlx::Error| open_failed(url, &error);
        let mut session = Session::connect(url.options(), "checking").await.map_err(failed)?;
        let mut found = true;
        for query in
            ["SELECT 1 WHERE to_regclass('user_account') IS NOT NULL", "SELECT 1 FROM user_account LIMIT 1"]
        {
            found = found
                && sqlx::query(query).fetch_optional(&mut session.connection).await.map_err(failed)?.is_some();
        }
        // An error while closing is harmless.
        let _ = session.connection.close().await;
        Ok(found)
    }
}

/// Creates the tables in the database at `url`. Returns `false` and changes nothing if it already has a newer
/// schema, or an older one that is in use.
pub(crate) async fn blank(url: &PostgresUrl, schema: usize) -> Result<bool, StoreError> {
    let failed = |error: sqlx::Error| open_failed(url, &error);
    let steps = MIGRATIONS.get(..schema).unwrap_or(MIGRATIONS);
    let mut session = Session::connect(url.options(), "restoring").await.map_err(failed)?;
    let link = &mut session.connection;
    let found = version(link, url, MIGRATIONS.len()).await?;
    let is_older = (1..steps.len()).contains(&found);
    if found > steps.len()
        || (is_older && sqlx::query(IS_USED).fetch_one(&mut *link).await.map_err(failed)?.get::<bool, _>(0))
    {
        return Ok(false);
    }
    if steps.len() == MIGRATIONS.len() {
        // This also checks that the server is suitable.
        PostgresStore::upgrade(url).await?;
    } else {
        Box::pin(migrate(link, url, steps)).await?;
    }
    // An error while closing is harmless.
    let _ = session.connection.close().await;
    Ok(true)
}

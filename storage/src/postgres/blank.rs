//! Tables to be filled at once, as an earlier release or this one makes them.

use sqlx::{Connection as _, Row};

use super::{
    PostgresStore, PostgresUrl,
    failure::open_failed,
    session::Session,
    upgrade::migrate,
    version::{MIGRATIONS, version},
};
use crate::error::StoreError;

/// Whether a node has ever run over the store: its first start creates keys.
const IS_USED: &str = "SELECT EXISTS (SELECT 1 FROM secret) OR EXISTS (SELECT 1 FROM user_account)";

/// Makes the tables in the database at `url`. Returns `false`, and changes nothing, if it has later tables already, or
/// earlier ones that are in use.
pub(crate) async fn blank(url: &PostgresUrl, schema: usize) -> Result<bool, StoreError> {
    let failed = |error: sqlx::Error| open_failed(url, &error);
    let steps = MIGRATIONS.get(..schema).unwrap_or(MIGRATIONS);
    let mut session = Session::connect(&url.options, "restoring").await.map_err(failed)?;
    let link = &mut session.connection;
    let found = version(link, url, MIGRATIONS.len()).await?;
    let is_older = (1..steps.len()).contains(&found);
    if found > steps.len()
        || (is_older && sqlx::query(IS_USED).fetch_one(&mut *link).await.map_err(failed)?.get::<bool, _>(0))
    {
        return Ok(false);
    }
    if steps.len() == MIGRATIONS.len() {
        // This also checks that the server is fit.
        PostgresStore::upgrade(url).await?;
    } else {
        Box::pin(migrate(link, url, steps)).await?;
    }
    // Only closed; an error changes nothing.
    let _ = session.connection.close().await;
    Ok(true)
}

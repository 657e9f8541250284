//! Recognises a pooler that shares server sessions between its clients.
//!
//! Durability, timeouts, the upgrade's lock and the ending of lost appends all belong to a session, so such a pooler is
//! refused before anything is set or written through it.

use std::{io, time::Duration};

use futures_util::future::BoxFuture;
use sqlx::{Connection as _, Executor as _, PgConnection, Row as _};
use tokio::time::timeout;

use super::socket::refusal;

/// What an operator is told about such a pooler.
pub(crate) const SHARES_SESSIONS: &str = "the database is behind a pooler in transaction or statement \
     mode, and transaction pooling could lose acknowledged messages: set PgBouncer's `pool_mode = session`, or use \
     the server's direct address";
/// What an operator is told about a pooler that lets a client in and then makes it wait.
pub(crate) const NO_SESSION: &str = "the database accepts connections but gives them no session: if it is \
     behind a pooler, check the server, or raise `default_pool_size` to cover the connections of all nodes";
/// How much longer than the first a second session may take. A full pool in session mode never gives one.
const SECOND_TIMEOUT: Duration = Duration::from_secs(1);

/// PgBouncer renames prepared statements, this one included, only when it shares sessions.
const IS_RENAMED: &str = "SELECT coalesce(bool_and(name LIKE 'PGBOUNCER%'), false) FROM pg_prepared_statements";

/// The server's process. Asked without a prepared statement, which a pooler may mislay.
async fn process(connection: &mut PgConnection) -> Result<i32, sqlx::Error> {
    connection.fetch_one("SELECT pg_backend_pid()").await?.try_get(0)
}

/// Whether something stands in between: a pooler announces a process id of its own.
pub(super) async fn is_between(
    connection: &mut PgConnection,
    announced: Option<i32>,
    patience: Duration,
) -> Result<bool, sqlx::Error> {
    let found = timeout(patience, process(connection)).await.map_err(|_| io::Error::other(NO_SESSION))??;
    Ok(announced != Some(found))
}

/// Checks that `connection` keeps its session, and that `another` connection never gets it.
pub(super) async fn ensure_own_session(
    connection: &mut PgConnection,
    another: BoxFuture<'_, Result<PgConnection, sqlx::Error>>,
    first_took: Duration,
) -> Result<(), sqlx::Error> {
    // Some proxies reserve a session only once something is set in it.
    connection.execute("SET application_name = 'hubbub'").await?;
    let own = process(connection).await?;
    let mut is_shared = process(connection).await? != own;
    let second = async {
        let mut other = another.await?;
        let seen = [process(&mut other).await?, process(&mut other).await?];
        // An error while closing is harmless.
        let _ = other.close().await;
        Ok::<_, sqlx::Error>(seen)
    };
    if let Ok(Ok(seen)) = timeout(first_took + SECOND_TIMEOUT, second).await {
        is_shared |= seen.contains(&own);
    }
    if is_shared || process(connection).await? != own {
        return Err(refusal(SHARES_SESSIONS));
    }
    Ok(())
}

/// Finds a PgBouncer that the other checks miss: one of several behind an address, or one that has taken a server's
/// address. One that does not rename statements soon mislays them, which is reported in the same words.
pub(super) async fn ensure_own_statements(connection: &mut PgConnection) -> Result<(), sqlx::Error> {
    let is_renamed: bool = sqlx::query(IS_RENAMED).fetch_one(connection).await?.try_get(0)?;
    if is_renamed { Err(refusal(SHARES_SESSIONS)) } else { Ok(()) }
}

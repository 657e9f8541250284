//! Classifies database errors: whether the connection is still usable, whether a retry helps, and what to tell the
//! operator.

use std::io::ErrorKind;

use sqlx::postgres::PgDatabaseError;

use super::{
    PostgresUrl,
    endpoint::{SHARES_SESSIONS, WITHOUT_TLS},
};
use crate::{
    error::{Cause, StoreError},
    witness::RolledBack,
};

/// Why work on a connection failed.
#[derive(Debug)]
pub(crate) enum WorkError {
    /// The work was refused; the reason is passed to the caller.
    Refused(StoreError),
    /// The database failed.
    Failed(Cause),
}

impl From<sqlx::Error> for WorkError {
    fn from(error: sqlx::Error) -> Self {
        Self::Failed(error.into())
    }
}

impl From<StoreError> for WorkError {
    fn from(error: StoreError) -> Self {
        Self::Refused(error)
    }
}

impl From<RolledBack> for WorkError {
    fn from(error: RolledBack) -> Self {
        Self::Failed(error.into())
    }
}

impl WorkError {
    fn driver(&self) -> Option<&sqlx::Error> {
        match self {
            Self::Failed(cause) => cause.downcast_ref(),
            Self::Refused(_) => None,
        }
    }

    /// Whether the connection must be discarded after this error.
    pub(super) fn breaks_connection(&self) -> bool {
        match self {
            Self::Refused(_) => false,
            Self::Failed(_) => self.driver().is_none_or(breaks_connection),
        }
    }

    /// Whether a retry may soon succeed: the server is restarting or is out of connections.
    pub(super) fn is_transient(&self) -> bool {
        self.driver().is_some_and(is_transient)
    }

    /// Whether the server rolled back and expects a retry: a deadlock or a serialisation failure.
    pub(super) fn wants_retry(&self) -> bool {
        self.driver().is_some_and(|error| matches!(code(error), "40001" | "40P01"))
    }
}

/// PostgreSQL's five-character error code; empty for transport errors.
pub(super) fn code(error: &sqlx::Error) -> &str {
    error.as_database_error().and_then(|error| error.try_downcast_ref::<PgDatabaseError>()).map_or("", |e| e.code())
}

fn breaks_connection(error: &sqlx::Error) -> bool {
    match error {
        sqlx::Error::Database(_) => {
            let code = code(error);
            // The session is being terminated (57P..), was never established (08, 53300), or is on a standby,
            // whereas a new connection may reach the primary.
            code.starts_with("57P")
                || code.starts_with("08")
                || matches!(code, "53300" | "25006")
                || is_foreign_session(code)
        }
        sqlx::Error::ColumnDecode { .. } | sqlx::Error::Decode(_) | sqlx::Error::RowNotFound => false,
        _ => true,
    }
}

/// Whether a prepared statement is missing or exists already, as when a pooler has swapped the session.
pub(super) fn is_foreign_session(code: &str) -> bool {
    matches!(code, "26000" | "42P05")
}

pub(super) fn is_transient(error: &sqlx::Error) -> bool {
    match error {
        sqlx::Error::Io(_) => true,
        sqlx::Error::Database(_) => {
            let code = code(error);
            code.starts_with("57P") || code.starts_with("08") || code == "53300"
        }
        _ => false,
    }
}

/// What is wrong with the database at `url`, and what to do.
pub(super) fn sentence(url: &PostgresUrl, error: &sqlx::Error) -> String {
    let options = url.options().first();
    let (user, setting) = (options.get_username(), url.setting());
    match (code(error), error) {
        ("28P01", _) => format!(
            "{url} refuses the user {user}: correct user name and password in `{setting}`, or the server's \
             pg_hba.conf"
        ),
        // The server's message shows whether missing TLS was the cause.
        ("28000", error) => format!(
            "{url} refuses the user {user}: correct user name and `sslmode` in `{setting}`, or the server's \
             pg_hba.conf ({error})"
        ),
        ("3D000", _) => {
            let database = options.get_database().unwrap_or(user);
            format!("{url}: there is no database {database}: make it with `createdb {database}`")
        }
        ("53300", _) => format!(
            "{url} has no connection left: raise the server's max_connections, or lower `store.lanes`, \
             `store.readers` and `store.writers`"
        ),
        ("57P03", _) => format!("{url} is starting or stopping: try again in a moment"),
        ("25006", _) => read_only(url),
        ("42501" | "3F000", _) => format!(
            "the user {user} may not make tables in {url}: make it the database's owner, or grant it CREATE on \
             the schema"
        ),
        (DISK_FULL, _) => format!("the disk of {url} is full: free up space on the server and start again"),
        (code, _) if is_foreign_session(code) => format!("cannot use {url} (`{setting}`): {SHARES_SESSIONS}"),
        ("", sqlx::Error::Configuration(why)) => format!("cannot use {url} (`{setting}`): {why}"),
        // In TLS 1.3, a server rejects the client's certificate only after the handshake.
        ("", sqlx::Error::Io(error)) if error.kind() == ErrorKind::InvalidData => {
            format!("cannot speak TLS with {url}: set `sslcert` in `{setting}` to one that it accepts ({error})")
        }
        ("", sqlx::Error::Tls(error)) if error.to_string() == WITHOUT_TLS => format!(
            "{url} does not speak TLS: set `ssl = on` and a certificate in the server's postgresql.conf, or, on a \
             network of your own, `sslmode=disable` in `{setting}`"
        ),
        ("", sqlx::Error::Io(error)) => {
            format!("cannot reach {url}: start the server, or correct `{setting}` ({error})")
        }
        ("", sqlx::Error::Tls(error)) => {
            format!("cannot speak TLS with {url} (`{setting}`): {error}")
        }
        ("", error) => format!("cannot open {url}: {error}"),
        (code, error) => format!("cannot open {url}: {error} ({code})"),
    }
}

/// The message for a read-only server.
pub(super) fn read_only(url: &PostgresUrl) -> String {
    let setting = url.setting();
    format!("{url} is read-only, as a standby is: set `{setting}` to the primary server")
}

pub(super) fn open_failed(url: &PostgresUrl, error: &sqlx::Error) -> StoreError {
    StoreError::Open(sentence(url, error))
}

/// The error code for a full disk on the server.
pub(super) const DISK_FULL: &str = "53100";

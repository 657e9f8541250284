//! One connection to the server, with the settings that the store requires.

use std::time::Instant;

use sqlx::{PgConnection, Row};
use uuid::Uuid;

use super::hosts::Hosts;

/// Server-side timeouts for one statement and for one lock.
const STATEMENT_TIMEOUT: &str = "5s";
const LOCK_TIMEOUT: &str = "2s";
/// The server ends a transaction that is idle for this long.
const IDLE_IN_TRANSACTION_TIMEOUT: &str = "10s";
/// TCP keepalive: idle seconds, interval in seconds, and probe count. It keeps firewalls from dropping idle
/// connections, and detects dead clients.
const KEEPALIVE: [&str; 3] = ["30", "10", "3"];
/// The server cuts an `application_name` to this many bytes.
const NAME_BYTES_MAX: usize = 63;
/// First key of the shared advisory lock by which a session shows which schema it uses: "hubb" in ASCII.
pub(super) const STORE_LOCK: i32 = 0x6875_6262;

/// A connection and its `application_name`.
#[derive(Debug)]
pub(super) struct Session {
    pub(super) connection: PgConnection,
    pub(super) name: String,
    /// When it last answered.
    pub(super) last_answer: Instant,
    /// Whether it is set to keep one plan for each statement.
    pub(super) plans_once: bool,
}

/// Configures a session. Other isolation levels would break activations (see the parent module). With
/// `synchronous_commit` below `on`, a crash could lose acknowledged writes. JIT is off because compiling a read of a
/// thousand keys takes far longer than running it.
const SET_UP: &str = "SELECT set_config('application_name', $1, false), \
     set_config('default_transaction_isolation', 'read committed', false), \
     set_config('synchronous_commit', CASE WHEN current_setting('synchronous_commit') IN ('off', 'local') \
     THEN 'on' ELSE current_setting('synchronous_commit') END, false), \
     set_config('statement_timeout', $2, false), set_config('lock_timeout', $3, false), \
     set_config('idle_in_transaction_session_timeout', $4, false), set_config('tcp_keepalives_idle', $5, false), \
     set_config('tcp_keepalives_interval', $6, false), set_config('tcp_keepalives_count', $7, false), \
     pg_try_advisory_lock_shared($8, hashtext(current_schema())), set_config('jit', 'off', false)";

/// A cached plan must use indexes, even if it was made while the tables were small. `NULL` resets a setting.
const PLAN_ONCE: &str = "SELECT set_config(name, CASE WHEN $1 THEN value END, false) FROM (VALUES \
     ('plan_cache_mode', 'force_generic_plan'), ('enable_seqscan', 'off'), ('enable_bitmapscan', 'off')) \
     AS setting(name, value)";

/// Terminates sessions of lost connections that only wait for a lock or for us, and lists the others. A session that is
/// terminated while it commits stops waiting for the synchronous standby, and its writes become visible before the
/// standby has them; so a session that may be committing is left running.
const END_OTHERS: &str = "WITH theirs AS MATERIALIZED (SELECT pid, application_name AS name, \
     state = 'active' AND wait_event_type IS DISTINCT FROM 'Lock' AS works, \
     wait_event IS NOT DISTINCT FROM 'SyncRep' AS awaits_standby \
     FROM pg_stat_activity WHERE application_name = ANY($1) AND pid <> pg_backend_pid()) \
     SELECT name, awaits_standby, CASE WHEN works THEN false ELSE pg_terminate_backend(pid, 5000) END FROM theirs";

impl Session {
    /// Connects. `purpose` shows in the server's list of sessions.
    pub(super) async fn connect(hosts: &Hosts, purpose: &str) -> Result<Self, sqlx::Error> {
        let name = session_name(purpose, hosts.label());
        let connecting = async {
            let mut connection = Box::pin(hosts.connect()).await?;
            let set_up = sqlx::query(SET_UP)
                .bind(&name)
                .bind(STATEMENT_TIMEOUT)
                .bind(LOCK_TIMEOUT)
                .bind(IDLE_IN_TRANSACTION_TIMEOUT);
            let set_up = KEEPALIVE.into_iter().fold(set_up, sqlx::query::Query::bind);
            set_up.bind(STORE_LOCK).execute(&mut connection).await?;
            Ok::<_, sqlx::Error>(connection)
        };
        let connection = tokio::time::timeout(hosts.timeout(), connecting).await.map_err(|_| no_answer())??;
        Ok(Self { connection, name, last_answer: Instant::now(), plans_once: false })
    }

    pub(super) async fn set_planning(&mut self, once: bool) -> Result<(), sqlx::Error> {
        if self.plans_once != once {
            sqlx::query(PLAN_ONCE).bind(once).execute(&mut self.connection).await?;
            self.plans_once = once;
        }
        Ok(())
    }

    /// Terminates the sessions of these names where that is safe; returns those still running.
    pub(super) async fn end_others(&mut self, names: &[String]) -> Result<Vec<ActiveSession>, sqlx::Error> {
        if names.is_empty() {
            return Ok(Vec::new());
        }
        let found = sqlx::query(END_OTHERS).bind(names).fetch_all(&mut self.connection).await?;
        let left = found.iter().filter(|row| !row.get::<bool, _>(2));
        Ok(left.map(|row| ActiveSession { name: row.get(0), awaits_standby: row.get(1) }).collect())
    }
}

/// A unique name, which ends in the operator's `label`. Sessions are found by it, so the server must not have to alter
/// it.
fn session_name(purpose: &str, label: Option<&str>) -> String {
    let id = Uuid::new_v4();
    let Some(label) = label else { return format!("hubbub {purpose} {}", id.simple()) };
    let name = format!("hubbub {purpose} {:016x} {label}", id.as_u64_pair().1);
    name.chars().map(|letter| if matches!(letter, ' '..='~') { letter } else { '?' }).take(NAME_BYTES_MAX).collect()
}

/// A session that is still running on the server although its connection is lost.
pub(super) struct ActiveSession {
    pub(super) name: String,
    /// Whether it has committed and waits for the synchronous standby.
    pub(super) awaits_standby: bool,
}

/// The error for a server that does not answer.
pub(super) fn no_answer() -> sqlx::Error {
    sqlx::Error::Io(std::io::Error::new(std::io::ErrorKind::TimedOut, "the server does not answer"))
}

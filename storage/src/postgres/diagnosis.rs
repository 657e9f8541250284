//! Turns errors of the database into sentences that tell an operator what to do.

use super::{
    endpoint::{NO_SESSION, SHARES_SESSIONS},
    failure::{DISK_FULL, code, is_foreign_session},
    watch::awaits_standby,
};
use crate::error::{Cause, Diagnosis};

/// The message reported while a synchronous standby is missing.
pub(super) const AWAITS_STANDBY: &str = "the database waits for its synchronous standby: start the standby, or take it \
     out of the server's `synchronous_standby_names`";

/// Wraps `cause` in a [`Diagnosis`], if there is one.
pub(super) fn with_diagnosis(cause: Cause) -> Cause {
    let sentence = cause.downcast_ref().and_then(sentence);
    match sentence {
        Some(sentence) => Box::new(Diagnosis { sentence, source: cause }),
        None => cause,
    }
}

/// The diagnosis of `cause`, or its own text.
pub(super) fn diagnosis_text(cause: &Cause) -> String {
    cause.downcast_ref().and_then(sentence).map_or_else(|| cause.to_string(), str::to_owned)
}

fn sentence(error: &sqlx::Error) -> Option<&'static str> {
    Some(match (code(error), error) {
        ("25006", _) => {
            "the database is read-only, as a standby is: set `store.url` to the primary server, or its \
             `default_transaction_read_only` to off"
        }
        (DISK_FULL, _) => "the disk of the database is full: free up space on its server",
        ("53300", _) => {
            "the database has no connection left: raise the server's max_connections, or lower `store.lanes`, \
             `store.readers` and `store.writers`"
        }
        ("28P01" | "28000", _) => {
            "the database refuses this node's user: correct it in `store.url`, or the server's pg_hba.conf"
        }
        (code, _) if code.starts_with("57P") => "the database is starting or stopping: it is asked again by itself",
        (code, _) if is_foreign_session(code) => SHARES_SESSIONS,
        ("", sqlx::Error::Configuration(why)) if why.to_string() == SHARES_SESSIONS => SHARES_SESSIONS,
        ("", sqlx::Error::Io(error)) if error.to_string() == NO_SESSION => NO_SESSION,
        ("", sqlx::Error::Tls(_)) => "TLS with the database fails: see `sslmode` and `sslrootcert` in `store.url`",
        ("", sqlx::Error::Io(error)) if awaits_standby(error) => AWAITS_STANDBY,
        ("", sqlx::Error::Io(_)) => "the database cannot be reached: start it, or check the network to it",
        _ => return None,
    })
}

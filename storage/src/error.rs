//! Store errors, classified so that callers can act on them.

use std::{
    error::Error,
    fmt,
    io::{self, ErrorKind},
};

use hubbub_protocol::ids::{RoomId, Seq};

/// The backend's error behind a [`StoreError`].
pub type Cause = Box<dyn Error + Send + Sync>;

/// A store failure. A refused append is not one: see [`crate::AppendOutcome`].
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    /// The append may or may not have happened.
    #[error("could not append to the log")]
    Append(#[source] Cause),
    /// A read failed; nothing changed.
    #[error("could not read {what}")]
    Read {
        /// What was to be read.
        what: &'static str,
        source: Cause,
    },
    /// A write of metadata failed and was rolled back.
    #[error("could not write {what}")]
    Write {
        /// What was to be written.
        what: &'static str,
        source: Cause,
    },
    /// A row collides with an existing one.
    #[error("{what} is taken")]
    Taken {
        /// Describes the value that is taken.
        what: &'static str,
    },
    /// Stored bytes that we cannot read.
    #[error("event {seq} of room {room} is stored in a form we cannot read")]
    Undecodable {
        room: RoomId,
        /// The event.
        seq: Seq,
        source: Cause,
    },
    /// The store cannot be opened: the sentence says what is wrong and what to do.
    #[error("{0}")]
    Open(String),
    /// The store is damaged, incomplete or of a newer version: the sentence says which, and what to do.
    #[error("{0}")]
    Damaged(String),
}

/// What prevents the store from working and how to fix it, for an operator; the source is the database's own error.
#[derive(Debug, thiserror::Error)]
#[error("{sentence}")]
pub struct Diagnosis {
    pub(crate) sentence: &'static str,
    pub(crate) source: Cause,
}

/// The state of the database after a failure.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Aftermath {
    /// Nothing was written; trying again is safe.
    Unchanged,
    /// The write may or may not have happened; reload before deciding anything else.
    Unknown,
    /// A retry will fail in the same way; an operator must intervene.
    NeedsRepair,
}

impl StoreError {
    /// What an operator has to do, if that is known.
    #[must_use]
    pub fn diagnosis(&self) -> Option<&Diagnosis> {
        self.source().and_then(|source| source.downcast_ref())
    }

    /// Whether the database is unreachable rather than busy, so that an immediate retry would fail too.
    #[must_use]
    pub fn is_unavailable(&self) -> bool {
        let mut cause = self.source();
        while let Some(error) = cause {
            if error.downcast_ref().is_some_and(|error: &io::Error| error.kind() != ErrorKind::TimedOut) {
                return true;
            }
            cause = error.source();
        }
        false
    }

    /// The state of the database after this error.
    #[must_use]
    pub const fn aftermath(&self) -> Aftermath {
        match self {
            Self::Read { .. } | Self::Write { .. } | Self::Taken { .. } => Aftermath::Unchanged,
            Self::Append(_) => Aftermath::Unknown,
            Self::Undecodable { .. } | Self::Open(_) | Self::Damaged(_) => Aftermath::NeedsRepair,
        }
    }
}

/// Shows an error and all its causes on one line, for logs: `error = %ErrorChain(&error)`.
#[derive(Debug)]
pub struct ErrorChain<'a>(pub &'a (dyn Error + 'static));

impl fmt::Display for ErrorChain<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)?;
        let mut cause = self.0.source();
        while let Some(error) = cause {
            write!(f, ": {error}")?;
            cause = error.source();
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn error_chain_omits_repeated_causes() {
        let error = StoreError::Append("disk gone".into());
        assert_eq!(ErrorChain(&error).to_string(), "could not append to the log: disk gone");
        assert_eq!(error.aftermath(), Aftermath::Unknown);
    }

    #[test]
    fn unreachable_database_is_distinguished_from_busy() {
        let failed = |kind: ErrorKind| {
            let source = Diagnosis { sentence: "start it", source: io::Error::from(kind).into() };
            StoreError::Read { what: "users", source: source.into() }
        };
        assert!(
            failed(ErrorKind::ConnectionRefused).is_unavailable() && !failed(ErrorKind::TimedOut).is_unavailable()
        );
    }
}

//! How a command ends: an exit code a script can act on, and one sentence on standard error.
//!
//! | code | meaning |
//! |---|---|
//! | 0 | done |
//! | 1 | failed |
//! | 2 | the command line is wrong |
//! | 3 | no node runs there |
//! | 4 | refused |
//! | 5 | not found |
//! | 6 | conflict, or in use |
//! | 7 | damaged, or written by a newer version |
//! | 8 | `doctor` found a fault |

use std::{error::Error, io, path::Path};

use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::{ErrorChain, StoreError};

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// Anything without a code of its own.
    #[error("{0}")]
    Failed(String),
    /// The command line asks for something impossible.
    #[error("{0}")]
    Usage(String),
    /// A running node is needed.
    #[error("{0}")]
    NotRunning(String),
    /// The caller lacks permission.
    #[error("{0}")]
    Refused(String),
    /// The target does not exist.
    #[error("{0}")]
    NotFound(String),
    /// Something already exists or is in use.
    #[error("{0}")]
    Conflict(String),
    /// The data cannot be used by this version.
    #[error("{0}")]
    Damaged(String),
    /// `doctor` found a fault.
    #[error("{0}")]
    Unwell(String),
}

const TRUST_AUTHORITY: &str = "if an authority of your own has signed it, name the file of its certificate with \
                               --ca, or by the variable HUBBUB_CA";
const NAME_AS_CERTIFIED: &str = "name the node as its certificate does, with --url";
const MAKE_NO_AUTHORITY: &str = "the certificate is that of an authority, which no server may show: make the node one with \
                                 `openssl req -x509 … -addext basicConstraints=critical,CA:FALSE`, or have that authority \
                                 sign one";
const SPEAK_PLAIN: &str = "no TLS is spoken there: write http:// in place of https://";
const SPEAK_TLS: &str = "no plain HTTP is spoken there: if that is the node, write https:// in place of http://";
const NAME_PORT: &str = "nothing listens there: start the node, or correct the address, whose port is 8080 unless the node is \
                         told another";
const TRY_AGAIN: &str = "try again in a moment, and if that fails too, `hubbub doctor` says why";

/// The remedy for one cause of a failed connection.
fn remedy(cause: &(dyn Error + 'static)) -> Option<&'static str> {
    use rustls::CertificateError::{
        Expired, ExpiredContext, NotValidForName, NotValidForNameContext, NotValidYet, NotValidYetContext, Other,
    };
    match cause.downcast_ref::<rustls::Error>() {
        Some(rustls::Error::InvalidCertificate(NotValidForName | NotValidForNameContext { .. })) => {
            return Some(NAME_AS_CERTIFIED);
        }
        // The library has no dedicated variant for this error.
        Some(rustls::Error::InvalidCertificate(Other(why))) if format!("{why:?}").contains("CaUsedAsEndEntity") => {
            return Some(MAKE_NO_AUTHORITY);
        }
        // The library's message is sufficient.
        Some(rustls::Error::InvalidCertificate(
            Expired | ExpiredContext { .. } | NotValidYet | NotValidYetContext { .. },
        )) => return None,
        // A certificate from an unknown issuer can fail in several ways.
        Some(rustls::Error::InvalidCertificate(_)) => return Some(TRUST_AUTHORITY),
        Some(rustls::Error::InvalidMessage(_)) => return Some(SPEAK_PLAIN),
        _ => {}
    }
    if cause.downcast_ref::<hyper::Error>().is_some_and(hyper::Error::is_parse) {
        return Some(SPEAK_TLS);
    }
    let refused = |error: &io::Error| error.kind() == io::ErrorKind::ConnectionRefused;
    cause.downcast_ref().is_some_and(refused).then_some(NAME_PORT)
}

/// The remedy for a failed connection, if its chain of causes suggests one.
fn remedy_of_all(error: &(dyn Error + 'static)) -> Option<&'static str> {
    let mut next = Some(error);
    while let Some(error) = next {
        if let Some(remedy) = remedy(error) {
            return Some(remedy);
        }
        // An I/O error wraps its cause, and its `source` skips ahead to that cause's source.
        let inner = error.downcast_ref::<io::Error>().and_then(io::Error::get_ref);
        next = inner.map_or_else(|| error.source(), |inner| Some(inner));
    }
    None
}

impl Failure {
    /// The exit code of the process.
    #[must_use]
    pub const fn exit_code(&self) -> u8 {
        match self {
            Self::Failed(_) => 1,
            Self::Usage(_) => 2,
            Self::NotRunning(_) => 3,
            Self::Refused(_) => 4,
            Self::NotFound(_) => 5,
            Self::Conflict(_) => 6,
            Self::Damaged(_) => 7,
            Self::Unwell(_) => 8,
        }
    }

    /// The failure for a given file that cannot be read.
    #[must_use]
    pub fn unread(file: &Path, error: &io::Error) -> Self {
        let file = file.display();
        if error.kind() == io::ErrorKind::IsADirectory {
            return Self::Failed(format!("{file} is a folder: name a file in it"));
        }
        let text = format!("{file}: {error}");
        match error.kind() {
            io::ErrorKind::NotFound => Self::NotFound(text),
            io::ErrorKind::PermissionDenied => Self::Failed(format!(
                "{text}: let this user read it (`chown` or `chmod`), or run the command as root (`sudo`)"
            )),
            _ => Self::Failed(text),
        }
    }

    /// The failure for an unreachable node, with a remedy if the error suggests one.
    #[must_use]
    pub fn unreachable(text: String, error: &(dyn Error + 'static)) -> Self {
        Self::NotRunning(match remedy_of_all(error) {
            Some(remedy) => format!("{text}: {remedy}"),
            None => text,
        })
    }

    /// Prefixes the message with a file name.
    #[must_use]
    pub fn about(self, file: &str) -> Self {
        self.map(|text| format!("{file}: {text}"))
    }

    fn map(self, about: impl FnOnce(String) -> String) -> Self {
        match self {
            Self::Failed(text) => Self::Failed(about(text)),
            Self::Usage(text) => Self::Usage(about(text)),
            Self::NotRunning(text) => Self::NotRunning(about(text)),
            Self::Refused(text) => Self::Refused(about(text)),
            Self::NotFound(text) => Self::NotFound(about(text)),
            Self::Conflict(text) => Self::Conflict(about(text)),
            Self::Damaged(text) => Self::Damaged(about(text)),
            Self::Unwell(text) => Self::Unwell(about(text)),
        }
    }
}

impl From<Refusal> for Failure {
    fn from(refusal: Refusal) -> Self {
        let Refusal { code, message, .. } = refusal;
        match code {
            ErrorCode::BadRequest => Self::Usage(message),
            ErrorCode::NotFound => Self::NotFound(message),
            ErrorCode::Conflict => Self::Conflict(message),
            ErrorCode::Unavailable | ErrorCode::Busy => Self::Failed(format!("{message}; {TRY_AGAIN}")),
            // The original message is meant for clients, which retry with a key.
            ErrorCode::Moving => Self::Failed(format!("a room has no node that orders it just now; {TRY_AGAIN}")),
            ErrorCode::Unauthorized
            | ErrorCode::Forbidden
            | ErrorCode::NotMember
            | ErrorCode::RegistrationClosed => Self::Refused(message),
            _ => Self::Failed(message),
        }
    }
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Damaged(sentence) => Self::Damaged(sentence),
            StoreError::Open(sentence) => Self::Failed(sentence),
            other => Self::Failed(ErrorChain(&other).to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusal_maps_to_documented_exit_code() {
        let exit = |code| Failure::from(Refusal::new(code, "no")).exit_code();
        assert_eq!(exit(ErrorCode::BadRequest), 2);
        assert_eq!(exit(ErrorCode::Forbidden), 4);
        assert_eq!(exit(ErrorCode::NotFound), 5);
        assert_eq!(exit(ErrorCode::Conflict), 6);
        assert_eq!(exit(ErrorCode::Unavailable), 1);
    }

    #[test]
    fn transient_failure_gives_hint() {
        for code in [ErrorCode::Unavailable, ErrorCode::Busy, ErrorCode::Moving] {
            let failure = Failure::from(Refusal::new(code, "repeat with the same key")).to_string();
            assert!(failure.contains("`hubbub doctor` says why"), "{failure}");
            assert_eq!(failure.contains("key"), code != ErrorCode::Moving, "nobody has one: {failure}");
        }
    }

    #[test]
    fn rejected_certificate_error_gives_remedy() {
        use rustls::CertificateError::{BadSignature, Expired, NotValidForName, UnknownIssuer};
        for (why, remedy) in [
            (UnknownIssuer, Some(TRUST_AUTHORITY)),
            (BadSignature, Some(TRUST_AUTHORITY)),
            (NotValidForName, Some(NAME_AS_CERTIFIED)),
            (Expired, None),
        ] {
            let inner = io::Error::other(rustls::Error::InvalidCertificate(why.clone()));
            assert_eq!(remedy_of_all(&io::Error::other(inner)), remedy, "{why:?}");
        }
    }
}

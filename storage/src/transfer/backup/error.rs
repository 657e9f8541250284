//! Why a backup cannot be read or restored.

use std::io;

use crate::transfer::outcome::TransferError;

/// What is wrong with a backup. Each message is worded to follow the file name.
#[derive(Debug, thiserror::Error)]
pub enum Flaw {
    /// The file is not a backup.
    #[error(
        "is no backup of Hubbub, or its beginning is damaged: `hubbub backup list` shows the backups of a folder"
    )]
    NoBackup,
    /// Created by a later release.
    #[error("was made by a newer version of Hubbub{0}: install that one, and restore with it")]
    Newer(String),
    /// The end is missing.
    #[error("is cut short: copy it again from where it was made, or take another backup")]
    CutShort,
    /// The last part of an encrypted backup fails to decrypt; truncation and damage cannot be told apart.
    #[error("is cut short or damaged: copy it again from where it was made, or take another backup")]
    CutShortOrDamaged,
    /// Some bytes are corrupt.
    #[error("is damaged ({0}): copy it again from where it was made, or take another backup")]
    Damaged(&'static str),
    /// The system cannot read it.
    #[error("cannot be read: {0}")]
    Unread(#[source] io::Error),
}

/// The cause of an `UnexpectedEof` that could also be corruption: the last part of an encrypted backup fails to
/// decrypt.
#[derive(Debug, thiserror::Error)]
#[error("the last sealed part is cut or was changed")]
pub struct UnfitEnd;

impl From<io::Error> for Flaw {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::UnexpectedEof if error.get_ref().is_some_and(|cause| cause.is::<UnfitEnd>()) => {
                Self::CutShortOrDamaged
            }
            io::ErrorKind::UnexpectedEof => Self::CutShort,
            io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput => Self::Damaged("its sums do not fit"),
            _ => Self::Unread(error),
        }
    }
}

/// Why nothing was restored.
#[derive(Debug, thiserror::Error)]
pub enum RestoreError {
    /// The backup is at fault.
    #[error(transparent)]
    Backup(#[from] Flaw),
    /// The store is at fault.
    #[error(transparent)]
    Store(#[from] TransferError),
}

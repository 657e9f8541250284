//! Renews a membership whose certificate expired while the node was off.

use std::{fs, io};

use hubbub_base::failure::Failure;
use hubbub_cluster::identity::validity;
use rustls::pki_types::CertificateDer;
use time::OffsetDateTime;

use super::{
    Membership, files,
    layout::{PEM_CERTIFICATE, RAFT, ROOTS},
};

impl Membership {
    /// When its certificate expired, if it has expired by `now`.
    #[must_use]
    pub fn expired_at(&self, now: OffsetDateTime) -> Option<OffsetDateTime> {
        validity(&self.certificate).map(|(_, end)| end).filter(|end| *end <= now)
    }

    /// Stores a renewed certificate and the current roots, leaving everything else unchanged.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn write_renewed(&self, certificate: &[u8], roots: &[Vec<u8>]) -> Result<(), Failure> {
        let path = self.directory.join(ROOTS);
        files::write_private(&path, files::to_pem(PEM_CERTIFICATE, roots).as_bytes())
            .and_then(|()| self.certificate_writer()(&CertificateDer::from(certificate.to_vec())))
            .map_err(|error| files::write_failure(&path, &error))
    }

    /// Deletes the Raft log of a removed member.
    ///
    /// # Errors
    /// It cannot be deleted.
    pub fn forget_log(&self) -> Result<(), Failure> {
        let path = self.directory.join(RAFT);
        match fs::remove_dir_all(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(files::write_failure(&path, &error)),
            Ok(()) | Err(_) => Ok(()),
        }
    }
}

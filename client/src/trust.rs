//! Whom a client trusts to be the node it means: the roots that the system and the program know, or those of a file.
//!
//! The file is for nodes whose certificates are signed by an authority of one's own. It is named once for the whole
//! program ([`only`]), before the first connection, and its certificates are then the only ones.

use std::{
    path::{Path, PathBuf},
    sync::{Arc, Once, OnceLock},
};

use rustls::{
    ClientConfig, RootCertStore,
    pki_types::{
        CertificateDer,
        pem::{self, PemObject as _},
    },
};

/// Why a file of roots cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum TrustError {
    /// It cannot be read, or is no PEM.
    #[error("{} cannot be read as certificates in PEM", .path.display())]
    Read {
        /// The file.
        path: PathBuf,
        /// Why not.
        source: pem::Error,
    },
    /// None of its certificates can be a root.
    #[error("there is no certificate in {} that can be trusted", .path.display())]
    Empty {
        /// The file.
        path: PathBuf,
    },
}

static ROOTS: OnceLock<Arc<RootCertStore>> = OnceLock::new();

/// Trusts the certificates in `file` from now on, and no others. The first call counts.
///
/// # Errors
/// [`TrustError`].
pub fn only(file: &Path) -> Result<(), TrustError> {
    let unread = |error| TrustError::Read { path: file.to_owned(), source: pem::Error::Io(error) };
    only_pem(&std::fs::read(file).map_err(unread)?, file)
}

/// The same with the certificates in `text`, which was read from `file`.
///
/// # Errors
/// [`TrustError`].
pub fn only_pem(text: &[u8], file: &Path) -> Result<(), TrustError> {
    let unread = |source| TrustError::Read { path: file.to_owned(), source };
    let found: Vec<CertificateDer<'static>> =
        CertificateDer::pem_slice_iter(text).collect::<Result<_, _>>().map_err(unread)?;
    let mut roots = RootCertStore::empty();
    if roots.add_parsable_certificates(found).0 == 0 {
        return Err(TrustError::Empty { path: file.to_owned() });
    }
    let _ = ROOTS.set(Arc::new(roots));
    Ok(())
}

/// How TLS is spoken when the roots of a file were named; else it is as usual.
pub(crate) fn configured() -> Option<ClientConfig> {
    install_provider();
    Some(believing(ROOTS.get()?.clone()))
}

fn believing(roots: Arc<RootCertStore>) -> ClientConfig {
    ClientConfig::builder().with_root_certificates(roots).with_no_client_auth()
}

/// Whether the system knows any authority. A small container does not, and the HTTP library then refuses to begin.
fn system_has_roots() -> bool {
    static HAS: OnceLock<bool> = OnceLock::new();
    *HAS.get_or_init(|| reqwest::Client::builder().build().is_ok())
}

/// An HTTP client that trusts whom this program trusts: nobody when no authority is known, which leaves plain HTTP.
pub fn http() -> reqwest::ClientBuilder {
    install_provider();
    let nobody = || (!system_has_roots()).then(|| believing(Arc::new(RootCertStore::empty())));
    match configured().or_else(nobody) {
        Some(config) => reqwest::Client::builder().tls_backend_preconfigured(config),
        None => reqwest::Client::builder(),
    }
}

pub(crate) fn install_provider() {
    static ONCE: Once = Once::new();
    // Another part of the program may have installed one, which serves as well.
    ONCE.call_once(|| drop(rustls::crypto::ring::default_provider().install_default()));
}

//! The root certificates that a client uses to verify a node: the system and built-in roots, or those in a file.
//!
//! The file is for nodes whose certificates are signed by a private authority. It is set once for the whole program
//! ([`only`]), before the first connection, and then only its certificates are trusted.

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
    /// It cannot be read, or is not PEM.
    #[error("{} cannot be read as certificates in PEM", .path.display())]
    Read { path: PathBuf, source: pem::Error },
    /// None of its certificates can be a root.
    #[error("there is no certificate in {} that can be trusted", .path.display())]
    Empty { path: PathBuf },
}

static ROOTS: OnceLock<Arc<RootCertStore>> = OnceLock::new();

/// Trusts only the certificates in `file` from now on. Only the first call has an effect.
///
/// # Errors
/// [`TrustError`].
pub fn only(file: &Path) -> Result<(), TrustError> {
    let unread = |error| TrustError::Read { path: file.to_owned(), source: pem::Error::Io(error) };
    only_pem(&std::fs::read(file).map_err(unread)?, file)
}

/// Trusts only the certificates in `text`, which was read from `file`.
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

/// The TLS configuration for a file of roots, if one was set; otherwise the defaults apply.
pub(crate) fn configured() -> Option<ClientConfig> {
    install_provider();
    Some(believing(ROOTS.get()?.clone()))
}

fn believing(roots: Arc<RootCertStore>) -> ClientConfig {
    ClientConfig::builder().with_root_certificates(roots).with_no_client_auth()
}

/// Whether the system has any root certificates. A minimal container has none, and the HTTP library then fails to
/// initialise.
fn system_has_roots() -> bool {
    static HAS: OnceLock<bool> = OnceLock::new();
    *HAS.get_or_init(|| reqwest::Client::builder().build().is_ok())
}

/// An HTTP client that trusts this program's roots. Without any roots, only plain HTTP works.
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
    // Another part of the program may already have installed a provider, which works just as well.
    ONCE.call_once(|| drop(rustls::crypto::ring::default_provider().install_default()));
}

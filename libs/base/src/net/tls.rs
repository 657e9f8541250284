//! TLS on the public listener: the certificate, the handshake, and certificate reloading without a restart.
//!
//! Certificate and key are PEM files (`listen.tls_cert`, `listen.tls_key`), checked every [`POLL_INTERVAL`]. When
//! either has changed and the two match, new handshakes use the new certificate; established connections keep the
//! old one.
//!
//! Without them, a node that has a domain gets its certificate from an ACME server.
//!
//! # Failure
//!
//! * At startup, unusable files stop the node with a one-sentence error. Later they are logged, and the previous
//!   certificate stays in use.
//! * A client that does not finish its handshake within [`HANDSHAKE_TIMEOUT`] is disconnected. One that does not
//!   speak TLS is disconnected at its first bytes.

use std::{
    fs, io,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, SystemTime},
};

use hubbub_protocol::{ports::Clock, time::Timestamp};
use hubbub_textfile as textfile;
use parking_lot::{Mutex, RwLock};
use rustls::{
    ServerConfig,
    crypto::ring::Ticketer,
    pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject},
};
use tokio::{net::TcpStream, sync::Semaphore, time::timeout};
use tokio_rustls::{TlsAcceptor, server::TlsStream};
use tokio_util::sync::CancellationToken;

use crate::{config::ListenConfig, failure::Failure};

/// How often the files are checked for changes.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// How long a handshake may take, including the time spent queued.
pub(super) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// Concurrent handshakes: about 30 KiB each, 15 MiB in total. Each takes a millisecond of CPU time.
const HANDSHAKES_MAX: usize = 512;
/// ALPN protocols, newest first. A browser uses the first for requests and the second for its WebSocket.
const ALPN_PROTOCOLS: [&[u8]; 2] = [b"h2", b"http/1.1"];
/// How long before a certificate expires the warnings start: enough to check the renewal on a working day.
const WARN_BEFORE_MS: i64 = 7 * 24 * 3_600 * 1_000;
/// The remedy for files that only root can read.
const UNREADABLE: &str = "the node's user must be allowed to read it, and certbot leaves its files to root alone; have \
                          its --deploy-hook copy them with `install -g hubbub -m 640`, as docs/https.md shows, and name \
                          the copies";

/// When each of the two files last changed: its content, and its owner or mode.
type Changed = [Option<(SystemTime, i64, i64)>; 2];

/// A configuration, with the certificate that it shows.
#[derive(Debug)]
struct Loaded {
    config: Arc<ServerConfig>,
    certificate: Option<CertificateDer<'static>>,
}

/// The public listener's TLS configuration, reloaded when its files change.
#[derive(Debug)]
pub struct Tls {
    certificate: PathBuf,
    key: PathBuf,
    /// None until a certificate authority has issued one.
    current: RwLock<Option<Loaded>>,
    /// The files' change times when they were last read.
    read: Mutex<Changed>,
    turns: Semaphore,
}

impl Tls {
    /// Loads the configured certificate and key; `None` if neither is set.
    ///
    /// # Errors
    /// A sentence with the remedy: only one of the two is set, a file cannot be read, or they do not match.
    pub fn open(listen: &ListenConfig, now: Timestamp) -> Result<Option<Arc<Self>>, Failure> {
        let (mut certificate, mut key) = (PathBuf::from(&listen.tls_cert), PathBuf::from(&listen.tls_key));
        if certificate.is_dir() && listen.tls_key.is_empty() {
            (key, certificate) = (certificate.join("privkey.pem"), certificate.join("fullchain.pem"));
        }
        match (listen.tls_cert.is_empty(), key.as_os_str().is_empty()) {
            (true, true) if listen.domain.is_empty() => return Ok(None),
            (true, true) => {}
            (false, false) => {}
            (true, false) => return Err(half("listen.tls_cert", "listen.tls_key")),
            (false, true) => return Err(half("listen.tls_key", "listen.tls_cert")),
        }
        let changed = changed(&certificate, &key);
        let config = (!listen.tls_cert.is_empty())
            .then(|| load(&certificate, &key, now))
            .transpose()
            .map_err(Failure::Failed)?;
        Ok(Some(Arc::new(Self {
            certificate,
            key,
            current: RwLock::new(config),
            read: Mutex::new(changed),
            turns: Semaphore::new(HANDSHAKES_MAX),
        })))
    }

    /// Performs the handshake; `None` if the client does not complete it.
    pub async fn accept(&self, stream: TcpStream) -> Option<TlsStream<TcpStream>> {
        let shaken = async {
            let _turn = self.turns.acquire().await.ok()?;
            let config = self.current.read().as_ref()?.config.clone();
            TlsAcceptor::from(config).accept(stream).await.ok()
        };
        timeout(HANDSHAKE_TIMEOUT, shaken).await.ok().flatten()
    }

    /// The certificate that clients are shown now.
    pub fn certificate(&self) -> Option<CertificateDer<'static>> {
        self.current.read().as_ref()?.certificate.clone()
    }

    /// Shows this chain from now on, with its key; both are in PEM.
    ///
    /// # Errors
    /// They cannot be used.
    pub fn install(&self, chain: &str, key: &str) -> Result<(), String> {
        let chain = CertificateDer::pem_slice_iter(chain.as_bytes())
            .collect::<Result<_, _>>()
            .map_err(|error| error.to_string())?;
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes()).map_err(|error| error.to_string())?;
        *self.current.write() = Some(configure(chain, key).map_err(|error| error.to_string())?);
        Ok(())
    }

    /// Reloads the files if they have changed.
    fn reload_if_changed(&self, now: Timestamp) {
        let changed = changed(&self.certificate, &self.key);
        if *self.read.lock() == changed {
            return;
        }
        match load(&self.certificate, &self.key, now) {
            Ok(config) => {
                *self.current.write() = Some(config);
                tracing::info!("a new certificate is shown from now on: {}", self.certificate.display());
            }
            Err(why) => tracing::warn!("the previous certificate stays in use: {why}"),
        }
        *self.read.lock() = changed;
    }

    /// Polls the files until the node stops.
    pub async fn watch(self: Arc<Self>, clock: Arc<dyn Clock>, stopping: CancellationToken) {
        loop {
            tokio::select! {
                () = stopping.cancelled() => return,
                () = tokio::time::sleep(POLL_INTERVAL) => self.reload_if_changed(clock.now()),
            }
        }
    }
}

fn half(missing: &str, given: &str) -> Failure {
    Failure::Usage(format!("`{given}` needs `{missing}`: set both for TLS, or neither"))
}

fn changed(certificate: &Path, key: &Path) -> Changed {
    let of = |path| {
        let facts = fs::metadata(path).ok()?;
        Some((facts.modified().ok()?, facts.ctime(), facts.ctime_nsec()))
    };
    [of(certificate), of(key)]
}

/// Reads both files. An error says what is wrong and how to fix it.
fn load(certificate: &Path, key: &Path, now: Timestamp) -> Result<Loaded, String> {
    let read = |path: &Path| match fs::read(path) {
        Ok(bytes) => Ok(textfile::plain(bytes)),
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            Err(format!("cannot read {}: {error}: {UNREADABLE}", path.display()))
        }
        Err(error) => Err(format!("cannot read {}: {error}", path.display())),
    };
    let chain: Vec<CertificateDer<'static>> = CertificateDer::pem_slice_iter(&read(certificate)?)
        .collect::<Result<_, _>>()
        .map_err(|error| format!("{} is no PEM file: {error}", certificate.display()))?;
    let Some(first) = chain.first() else {
        return Err(format!(
            "there is no certificate in {}: it must hold the server's, in PEM, and those between it and a root",
            certificate.display()
        ));
    };
    if let Some(warning) = age(first, now) {
        tracing::warn!("{}: {warning}", certificate.display());
    }
    let private = PrivateKeyDer::from_pem_slice(&read(key)?).map_err(|error| {
        format!("there is no private key in {}, in PEM and without a password: {error}", key.display())
    })?;
    let unfit = |error: rustls::Error| match error {
        rustls::Error::InconsistentKeys(_) => {
            format!("the key in {} is not that of the certificate in {}", key.display(), certificate.display())
        }
        error => format!("{} and {} cannot be used: {error}", certificate.display(), key.display()),
    };
    configure(chain, private).map_err(unfit)
}

fn configure(chain: Vec<CertificateDer<'static>>, key: PrivateKeyDer<'static>) -> Result<Loaded, rustls::Error> {
    let certificate = chain.first().cloned();
    let mut config = ServerConfig::builder().with_no_client_auth().with_single_cert(chain, key)?;
    config.alpn_protocols = ALPN_PROTOCOLS.map(<[u8]>::to_vec).to_vec();
    // Session tickets make reconnecting cheap without server-side state, which matters because all clients
    // reconnect after a node dies.
    config.ticketer = Ticketer::new()?;
    config.send_tls13_tickets = 1;
    Ok(Loaded { config: Arc::new(config), certificate })
}

/// A warning if the certificate has expired, expires soon or is not yet valid.
fn age(certificate: &CertificateDer<'_>, now: Timestamp) -> Option<String> {
    let (_, parsed) = x509_parser::parse_x509_certificate(certificate).ok()?;
    let (begin, end) = (parsed.validity().not_before.to_datetime(), parsed.validity().not_after.to_datetime());
    let ms = |time: time::OffsetDateTime| time.unix_timestamp().saturating_mul(1_000);
    if now.0 >= ms(end) {
        return Some(format!("the certificate has ended at {end}: clients refuse it until it is renewed"));
    }
    if now.0 < ms(begin) {
        return Some(format!("the certificate begins at {begin} only: look at this machine's clock"));
    }
    (ms(end) - now.0 < WARN_BEFORE_MS).then(|| format!("the certificate ends at {end}: renew it"))
}

#[cfg(test)]
mod tests {
    use rcgen::{CertificateParams, KeyPair};
    use tempfile::TempDir;
    use time::{Duration as Days, OffsetDateTime};

    use super::*;
    use crate::clock::SystemClock;

    fn now() -> Timestamp {
        SystemClock.now()
    }

    /// Writes a certificate for `localhost` that expires in `days` days, and its key.
    fn write(folder: &TempDir, days: i64) -> (ListenConfig, String) {
        let key = KeyPair::generate().expect("a key");
        let mut params = CertificateParams::new(vec!["localhost".to_owned()]).expect("a name");
        params.not_before = OffsetDateTime::now_utc() - Days::days(400);
        params.not_after = OffsetDateTime::now_utc() + Days::days(days);
        let certificate = params.self_signed(&key).expect("a certificate");
        let (cert_file, key_file) = (folder.path().join("cert.pem"), folder.path().join("key.pem"));
        fs::write(&cert_file, certificate.pem()).expect("a writable folder");
        fs::write(&key_file, key.serialize_pem()).expect("a writable folder");
        let listen = ListenConfig {
            tls_cert: cert_file.display().to_string(),
            tls_key: key_file.display().to_string(),
            ..ListenConfig::default()
        };
        (listen, certificate.pem())
    }

    fn refused(listen: &ListenConfig) -> String {
        Tls::open(listen, now()).expect_err("it cannot be used").to_string()
    }

    #[test]
    fn unusable_file_is_named_in_error() {
        let (folder, other) = (TempDir::new().expect("a folder"), TempDir::new().expect("a folder"));
        assert!(Tls::open(&ListenConfig::default(), now()).expect("nothing is set").is_none());
        let (listen, _) = write(&folder, 30);
        assert!(Tls::open(&listen, now()).expect("it is good").is_some());
        let half = ListenConfig { tls_key: String::new(), ..listen.clone() };
        assert!(refused(&half).contains("`listen.tls_cert` needs `listen.tls_key`"));
        let (of_another, _) = write(&other, 30);
        let mixed = ListenConfig { tls_key: of_another.tls_key, ..listen.clone() };
        assert!(refused(&mixed).contains("is not that of the certificate"), "{}", refused(&mixed));
        let swapped = ListenConfig { tls_key: listen.tls_cert.clone(), ..listen.clone() };
        assert!(refused(&swapped).contains("there is no private key in"));
        let empty = folder.path().join("empty.pem");
        fs::write(&empty, "").expect("a writable folder");
        let nothing = ListenConfig { tls_cert: empty.display().to_string(), ..listen.clone() };
        assert!(refused(&nothing).contains("there is no certificate in"));
        let missing = ListenConfig { tls_cert: "/nonexistent/cert.pem".to_owned(), ..listen };
        assert!(refused(&missing).contains("cannot read /nonexistent/cert.pem"));
    }

    #[test]
    fn windows_encoded_files_are_accepted() {
        let folder = TempDir::new().expect("a folder");
        let (listen, _) = write(&folder, 30);
        for file in [&listen.tls_cert, &listen.tls_key] {
            let text = fs::read_to_string(file).expect("PEM");
            let wide = format!("\u{feff}{}", text.replace('\n', "\r\n"));
            let wide: Vec<u8> = wide.encode_utf16().flat_map(u16::to_le_bytes).collect();
            fs::write(file, wide).expect("a writable folder");
        }
        assert!(Tls::open(&listen, now()).expect("it is good").is_some());
    }

    #[test]
    fn expiring_certificate_is_used_with_warning() {
        let folder = TempDir::new().expect("a folder");
        for (days, expected) in [(-1, Some("has ended")), (3, Some("renew it")), (30, None)] {
            let (listen, pem) = write(&folder, days);
            let certificate = CertificateDer::from_pem_slice(pem.as_bytes()).expect("PEM");
            let warning = age(&certificate, now());
            assert_eq!(warning.is_some(), expected.is_some(), "{warning:?}");
            assert!(warning.unwrap_or_default().contains(expected.unwrap_or_default()));
            assert!(Tls::open(&listen, now()).is_ok());
        }
    }

    #[test]
    fn changed_files_are_reloaded_only_if_valid() {
        let folder = TempDir::new().expect("a folder");
        let (listen, _) = write(&folder, 30);
        let tls = Tls::open(&listen, now()).expect("good").expect("set");
        let first = tls.certificate().expect("it has one");
        tls.reload_if_changed(now());
        assert!(tls.certificate().as_ref() == Some(&first), "nothing has changed");
        let later = SystemTime::now() + Duration::from_secs(5);
        let touch =
            |path: &str, at| fs::File::options().write(true).open(path).and_then(|file| file.set_modified(at));
        fs::write(&listen.tls_key, "half of a key").expect("a writable folder");
        touch(&listen.tls_key, later).expect("a time");
        tls.reload_if_changed(now());
        assert!(tls.certificate().as_ref() == Some(&first), "the one before stays in use");
        write(&folder, 60);
        touch(&listen.tls_key, later + Duration::from_secs(5)).expect("a time");
        tls.reload_if_changed(now());
        assert!(tls.certificate().as_ref() != Some(&first), "the new one is taken");
    }
}

//! TLS to a server, as its parameters ask. Files are read for each connection, so a renewed one needs no restart.

use std::{fs, io, net::Ipv4Addr, sync::Arc};

use rustls::{
    CertificateError, ClientConfig, RootCertStore,
    client::WebPkiServerVerifier,
    crypto::CryptoProvider,
    pki_types::{CertificateDer, CertificateRevocationListDer, PrivateKeyDer, ServerName, pem::PemObject},
    sign::{CertifiedKey, SingleCertAndKey},
    version::{TLS12, TLS13},
};
use tokio::{
    io::{AsyncReadExt as _, AsyncWriteExt as _},
    net::TcpStream,
};
use tokio_rustls::{TlsConnector, client::TlsStream};

use super::{
    certificate::{Trust, Verifier, binding_hash, is_self_issued, parsed},
    login::Channel,
    parameters::Parameters,
    socket::refusal,
};

/// The error's text when a server declines TLS.
pub(crate) const WITHOUT_TLS: &str = "server does not support TLS";
/// The message SSLRequest.
const REQUEST: [u8; 8] = [0, 0, 0, 8, 0x04, 0xd2, 0x16, 0x2f];
const PROTOCOL: &[u8] = b"postgresql";
const NOT_DIRECT: &str = "`sslnegotiation=direct` needs PostgreSQL 17 or later: remove it";

/// Asks for TLS. Reads a single byte, so that nothing sent before the handshake can pass as encrypted.
pub(super) async fn is_offered(stream: &mut TcpStream, parameters: &Parameters) -> Result<bool, sqlx::Error> {
    if parameters.is("sslnegotiation", "direct") {
        return Ok(true);
    }
    stream.write_all(&REQUEST).await?;
    match stream.read_u8().await? {
        b'S' => Ok(true),
        b'N' if parameters.requires_tls() => Err(sqlx::Error::Tls(WITHOUT_TLS.into())),
        b'N' => Ok(false),
        b'E' => Err(io::Error::other("the server takes no connection just now").into()),
        _ => Err(refusal("what answers there is not PostgreSQL: check the host and the port")),
    }
}

pub(super) async fn handshake(
    stream: TcpStream,
    parameters: &Parameters,
) -> Result<(TlsStream<TcpStream>, Channel), sqlx::Error> {
    let failed = |sentence: String| sqlx::Error::Tls(sentence.into());
    let owned = parameters.clone();
    let config =
        tokio::task::spawn_blocking(move || config(&owned)).await.map_err(io::Error::other)?.map_err(failed)?;
    let host = match ServerName::try_from(parameters.get("host").unwrap_or("").to_owned()) {
        Ok(host) => host,
        Err(_) if parameters.sslmode() != "verify-full" => ServerName::IpAddress(Ipv4Addr::UNSPECIFIED.into()),
        Err(_) => {
            return Err(failed("no certificate can name this `host`: use the name in the server's".to_owned()));
        }
    };
    let is_direct = parameters.is("sslnegotiation", "direct");
    let stream = TlsConnector::from(Arc::new(config)).connect(host, stream).await.map_err(|error| {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<rustls::Error>()) {
            Some(cause) => failed(format!("{} ({cause})", remedy(cause, parameters))),
            None if is_direct => io::Error::other(format!("{error}; {NOT_DIRECT}")).into(),
            None => error.into(),
        }
    })?;
    let (_, session) = stream.get_ref();
    if is_direct && session.alpn_protocol() != Some(PROTOCOL) {
        return Err(failed(NOT_DIRECT.to_owned()));
    }
    let hash = session.peer_certificates().and_then(|chain| binding_hash(chain.first()?));
    Ok((stream, Channel(hash)))
}

fn remedy(error: &rustls::Error, parameters: &Parameters) -> String {
    use CertificateError as Why;
    let rustls::Error::InvalidCertificate(why) = error else {
        if matches!(error, rustls::Error::InvalidCertRevocationList(_)) {
            return format!(
                "`{}` must hold lists that the server's authorities have signed",
                lists_name(parameters)
            );
        }
        let limits = ["ssl_min_protocol_version", "ssl_max_protocol_version", "sslcert", "sslnegotiation"];
        return match limits.into_iter().find(|name| parameters.get(name).is_some()) {
            Some(name) => format!("the server does not agree to `{name}`: correct or remove it"),
            None => {
                "unless `sslmode` is disable, the server needs TLS 1.2 or later and a key of RSA, P-256, P-384 or \
                     Ed25519"
                    .to_owned()
            }
        };
    };
    match why {
        Why::NotValidForName | Why::NotValidForNameContext { .. } => {
            "for this `sslmode` its certificate must name the host: use the name that it has, or reissue it with a \
             subjectAltName"
                .to_owned()
        }
        Why::Expired | Why::ExpiredContext { .. } | Why::NotValidYet | Why::NotValidYetContext { .. } => {
            "its certificate is not valid at this time: renew it, or correct this machine's clock".to_owned()
        }
        Why::Revoked => format!("`{}` lists its certificate as revoked: issue a new one", lists_name(parameters)),
        Why::UnknownRevocationStatus | Why::ExpiredRevocationList | Why::ExpiredRevocationListContext { .. } => format!(
            "`{}` needs a current list of each authority, and a certificate that one issued with a subjectAltName",
            lists_name(parameters)
        ),
        Why::UnknownIssuer | Why::BadSignature => {
            "its certificate must end in the file `sslrootcert`, or without a file in a public authority".to_owned()
        }
        _ => "its certificate must end in the file `sslrootcert`; if it does, reissue it with SHA-256, CA:FALSE and a \
              subjectAltName"
            .to_owned(),
    }
}

fn lists_name(parameters: &Parameters) -> &'static str {
    if parameters.get("sslcrldir").is_some() { "sslcrldir" } else { "sslcrl" }
}

fn config(parameters: &Parameters) -> Result<ClientConfig, String> {
    let provider = Arc::new(rustls::crypto::ring::default_provider());
    let verifier =
        Verifier { trust: trust(parameters, &provider)?, algorithms: provider.signature_verification_algorithms };
    let identity = identity(parameters, &provider)?;
    let versions = [
        (!parameters.is("ssl_max_protocol_version", "TLSv1.2")).then_some(&TLS13),
        (!parameters.is("ssl_min_protocol_version", "TLSv1.3")).then_some(&TLS12),
    ];
    let builder = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&versions.into_iter().flatten().collect::<Vec<_>>())
        .map_err(|error| error.to_string())?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier));
    let mut config = match identity {
        Some(identity) => builder.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(identity))),
        None => builder.with_no_client_auth(),
    };
    config.enable_sni = !parameters.is("sslsni", "0");
    if parameters.is("sslnegotiation", "direct") {
        config.alpn_protocols = vec![PROTOCOL.to_vec()];
    }
    Ok(config)
}

fn trust(parameters: &Parameters, provider: &Arc<CryptoProvider>) -> Result<Option<Trust>, String> {
    let (mut roots, mut named) = (RootCertStore::empty(), Vec::<CertificateDer<'static>>::new());
    if parameters.is("sslrootcert", "system") {
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    } else if let Some(file) = read(parameters, "sslrootcert")? {
        named = items(&file, "sslrootcert")?;
        named.retain(|der| parsed(der).is_ok_and(|root| root.validity().is_valid()));
    } else if parameters.sslmode().starts_with("verify-") {
        roots.extend(webpki_roots::TLS_SERVER_ROOTS.iter().cloned());
    } else {
        return Ok(None);
    }
    let lists = revocations(parameters)?;
    let has_revocations = !lists.is_empty();
    // A chain that ended at an intermediate authority would hide that authority's revocation.
    let anchors =
        named.iter().filter(|der| !has_revocations || parsed(der).is_ok_and(|root| is_self_issued(&root)));
    roots.add_parsable_certificates(anchors.cloned());
    if roots.is_empty() {
        return Err(
            "`sslrootcert` has no root that is valid at this time: name a file with a current one".to_owned()
        );
    }
    let chains = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), provider.clone())
        .with_crls(lists)
        .enforce_revocation_expiration()
        .build()
        .map_err(|error| {
            format!("`{}` must hold lists of version 2, with a number ({error})", lists_name(parameters))
        })?;
    Ok(Some(Trust { chains, named, has_revocations, checks_host: parameters.sslmode() == "verify-full" }))
}

fn revocations(parameters: &Parameters) -> Result<Vec<CertificateRevocationListDer<'static>>, String> {
    let mut lists: Vec<CertificateRevocationListDer<'static>> = match read(parameters, "sslcrl")? {
        Some(file) => items(&file, "sslcrl")?,
        None => Vec::new(),
    };
    if let Some(folder) = parameters.get("sslcrldir") {
        let unread = |error: io::Error| format!("`sslcrldir` must name a folder that this user may read ({error})");
        let mut all = Vec::new();
        for entry in fs::read_dir(folder).map_err(unread)? {
            let path = entry.map_err(unread)?.path();
            if path.is_file() {
                all.extend(fs::read(path).map_err(unread)?);
                all.push(b'\n');
            }
        }
        lists.append(&mut items(&all, "sslcrldir")?);
    }
    // webpki uses an authority's first list, so the newest goes first.
    lists.sort_by_cached_key(|list| {
        x509_parser::parse_x509_crl(list).ok().map(|(_, list)| -list.last_update().timestamp())
    });
    Ok(lists)
}

fn identity(parameters: &Parameters, provider: &CryptoProvider) -> Result<Option<CertifiedKey>, String> {
    if parameters.is("sslcertmode", "disable") {
        return Ok(None);
    }
    let Some(chain) = read(parameters, "sslcert")? else { return Ok(None) };
    let file = read(parameters, "sslkey")?.ok_or("the client certificate needs its key: set `sslkey`")?;
    if String::from_utf8_lossy(&file).contains("ENCRYPTED") {
        return Err("`sslpassword` is not supported: decrypt the client's key with `openssl pkey`".to_owned());
    }
    let key = PrivateKeyDer::from_pem_slice(&file).ok().or_else(|| PrivateKeyDer::try_from(file).ok());
    let key = key.and_then(|key| provider.key_provider.load_private_key(key).ok());
    let key = key.ok_or("`sslkey` must hold a key of RSA, P-256, P-384 or Ed25519")?;
    Ok(Some(CertifiedKey::new(items(&chain, "sslcert")?, key)))
}

fn read(parameters: &Parameters, name: &str) -> Result<Option<Vec<u8>>, String> {
    if let Some(content) = parameters.inline(name) {
        return Ok(Some(content.trim().into()));
    }
    let unread =
        |error: io::Error| format!("the file in `{name}` is not there, or this user may not read it ({error})");
    parameters.file(name).map(fs::read).transpose().map_err(unread)
}

fn items<T: PemObject>(file: &[u8], name: &str) -> Result<Vec<T>, String> {
    let items = T::pem_slice_iter(file).collect::<Result<Vec<_>, _>>().ok().filter(|items| !items.is_empty());
    items.ok_or_else(|| format!("`{name}` holds nothing of its kind in PEM format: name another file"))
}

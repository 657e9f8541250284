//! The HTTP client for a collector with its own authority, or one that asks for a client certificate. The exporter's
//! own client ignores the variables for these.

use std::{env, fs, thread, time::Duration};

use hubbub_storage::ErrorChain;
use reqwest::{Certificate, Identity, blocking::Client};

/// The specification's default.
const TIMEOUT_MS: u64 = 10_000;

/// The name and value of the variable for traces, or else of that for all signals.
fn variable(end: &str) -> Option<(String, String)> {
    [format!("OTEL_EXPORTER_OTLP_TRACES_{end}"), format!("OTEL_EXPORTER_OTLP_{end}")].into_iter().find_map(|name| {
        let value = env::var(&name).ok().filter(|value| !value.trim().is_empty())?;
        Some((name, value))
    })
}

/// The content of the file that a variable names. Errors omit the value, which may be a key pasted by mistake.
fn file(end: &str) -> Result<Option<Vec<u8>>, String> {
    let Some((name, path)) = variable(end) else { return Ok(None) };
    fs::read(path).map(Some).map_err(|error| format!("the file in {name} cannot be read ({error}): correct it"))
}

pub(super) fn build() -> Result<Client, String> {
    let timeout = variable("TIMEOUT").and_then(|(_, ms)| ms.trim().parse().ok()).unwrap_or(TIMEOUT_MS);
    let mut builder = Client::builder().timeout(Duration::from_millis(timeout));
    if let Some(pem) = file("CERTIFICATE")? {
        let roots = Certificate::from_pem_bundle(&pem).ok().filter(|roots| !roots.is_empty());
        builder =
            builder.tls_certs_only(roots.ok_or("OTEL_EXPORTER_OTLP_CERTIFICATE must name a certificate in PEM")?);
    }
    let own: Vec<Vec<u8>> = [file("CLIENT_CERTIFICATE")?, file("CLIENT_KEY")?].into_iter().flatten().collect();
    if !own.is_empty() {
        let why =
            "OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE and _CLIENT_KEY must name a certificate and its key in PEM";
        builder = builder.identity(Identity::from_pem(&own.join(&b'\n')).map_err(|_| why)?);
    }
    // A blocking client cannot be built on a thread of the runtime.
    let built = thread::spawn(move || builder.build()).join().map_err(|_| "the HTTP client cannot be built")?;
    built.map_err(|error| format!("{}: check the certificates in OTEL_EXPORTER_OTLP_*", ErrorChain(&error)))
}

//! Signs addresses with AWS Signature Version 4. `object_store` refuses to sign `Content-Length`, without which a
//! signed upload could have any size.

use std::{fmt::Write, time::Duration};

use hubbub_protocol::time::Timestamp;
use ring::{digest, hmac};

/// `text` with everything but unreserved characters percent-encoded.
#[must_use]
pub fn escaped(text: &str) -> String {
    text.bytes().fold(String::new(), |mut out, byte| {
        if byte.is_ascii_alphanumeric() || b"-_.~".contains(&byte) {
            out.push(char::from(byte));
        } else {
            let _ = write!(out, "%{byte:02X}");
        }
        out
    })
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat()
}

/// The keys for a region.
pub(super) struct Credentials {
    pub(super) region: String,
    pub(super) access_key: String,
    pub(super) secret_key: String,
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Credentials").finish_non_exhaustive()
    }
}

/// A request to be signed.
#[derive(Debug)]
pub(super) struct Request<'a> {
    pub(super) method: &'a str,
    /// Percent-encoded.
    pub(super) path: &'a str,
    /// Sorted, in lower case, and with `host`.
    pub(super) headers: &'a [(&'a str, &'a str)],
    /// Sorted, and in lower case, so that they come after those of the signature.
    pub(super) parameters: &'a [(&'a str, &'a str)],
}

impl Credentials {
    /// The query that authorises a request from `now` on.
    pub(super) fn query(&self, request: &Request<'_>, now: Timestamp, valid: Duration) -> String {
        let time = format!("{:.15}Z", now.to_string().replace(['-', ':'], ""));
        let scope = format!("{time:.8}/{}/s3/aws4_request", self.region);
        let names = request.headers.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(";");
        let (credential, expires) = (format!("{}/{scope}", self.access_key), valid.as_secs().to_string());
        let own = [
            ("X-Amz-Algorithm", "AWS4-HMAC-SHA256"),
            ("X-Amz-Credential", &credential),
            ("X-Amz-Date", &time),
            ("X-Amz-Expires", &expires),
            ("X-Amz-SignedHeaders", &names),
        ];
        let query = own.iter().chain(request.parameters).map(|(name, value)| format!("{name}={}", escaped(value)));
        let query = query.collect::<Vec<_>>().join("&");
        let headers =
            request.headers.iter().map(|(name, value)| format!("{name}:{value}\n")).collect::<Vec<_>>().concat();
        let canonical = [request.method, request.path, &query, &headers, &names, "UNSIGNED-PAYLOAD"].join("\n");
        let hash = hex(digest::digest(&digest::SHA256, canonical.as_bytes()).as_ref());
        let signed = format!("AWS4-HMAC-SHA256\n{time}\n{scope}\n{hash}");
        let sign = |key: Vec<u8>, text: &str| {
            hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, &key), text.as_bytes()).as_ref().to_vec()
        };
        let signature =
            scope.split('/').chain([signed.as_str()]).fold(format!("AWS4{}", self.secret_key).into_bytes(), sign);
        format!("{query}&X-Amz-Signature={}", hex(&signature))
    }
}

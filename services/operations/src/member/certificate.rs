//! Handles a certificate that expired while the node was off, so that no member accepts its renewal request.
//!
//! A node that may vote signs its own key again with the sealed authority that it keeps, so that a cluster can start
//! again after being off for longer than certificates live. Other nodes have to join again, and keep their numbers.

use hubbub_base::failure::Failure;
use hubbub_cluster::{
    identity::Credentials,
    join::{JoinRefusal, JoinService},
    transport::QuicTransport,
};
use hubbub_protocol::ports::Clock;
use rustls::pki_types::CertificateDer;
use time::OffsetDateTime;

use crate::membership::Membership;

/// The valid certificate of the node, renewed if necessary.
///
/// # Errors
/// [`Failure::Refused`] when it has ended and cannot be renewed here.
pub(super) fn current_certificate(
    membership: &Membership,
    clock: &dyn Clock,
    join_service: &JoinService,
    transport: &QuicTransport,
) -> Result<CertificateDer<'static>, Failure> {
    let now = OffsetDateTime::from_unix_timestamp(clock.now().0 / 1_000).unwrap_or(OffsetDateTime::UNIX_EPOCH);
    let Some(ended) = membership.expired_at(now) else { return Ok(membership.certificate.clone()) };
    let failed = |error: &dyn std::fmt::Display| Failure::Failed(error.to_string());
    let request = membership.key()?.request().map_err(|error| failed(&error))?;
    let signed = join_service.sign_locally(&request).map_err(|why| expired(membership, ended, &why))?;
    let certificate = CertificateDer::from(signed);
    membership.certificate_writer()(&certificate)
        .map_err(|error| failed(&format!("this node's new certificate cannot be kept: {error}")))?;
    let credentials = Credentials { certificate: certificate.clone(), key: membership.key()?.for_tls() };
    transport.renew(credentials).map_err(|error| failed(&error))?;
    tracing::info!(
        "this node's certificate expired on {}; as a possible voter it has signed a new one",
        ended.date()
    );
    Ok(certificate)
}

fn expired(membership: &Membership, ended: OffsetDateTime, why: &JoinRefusal) -> Failure {
    if membership.sealing.is_some() {
        tracing::warn!("this node may vote and cannot sign its own certificate: {why}");
    }
    Failure::Refused(format!(
        "this node's certificate ended on {}, and no member lets it in: if this machine's clock is right, make a token \
         with `hubbub token create` on a member, and run `hubbub join` with it over this --data-dir; node {} keeps its \
         number",
        ended.date(),
        membership.node
    ))
}

//! Places an ACME order, and describes its failures.

use hubbub_base::config::AcmeSettings;
use hubbub_communities::secrets;
use hubbub_identity::credentials::{Credentials, Kind};
use hubbub_storage::ErrorChain;
use instant_acme::{
    Account, AccountCredentials, AuthorizationStatus, CertificateIdentifier, ChallengeType, Error, Identifier,
    NewAccount, NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use serde::{Deserialize, Serialize};

use super::{Acme, Challenge, Issued, ORDER_TIMEOUT};

/// The account at an authority.
#[derive(Serialize, Deserialize)]
struct AcmeAccount(AccountCredentials);

impl Kind for AcmeAccount {
    const KIND: &'static str = "acme_account";
}

impl Acme {
    fn in_words(&self, problem: &Problem) -> String {
        let domain = &self.domain;
        let remedy = match problem.r#type.as_deref().and_then(|kind| kind.rsplit(':').next()).unwrap_or_default() {
            "dns" => format!(
                "the authority cannot resolve the name: point the A and AAAA records of {domain} at this machine"
            ),
            "connection" => format!(
                "the authority cannot connect to {domain}: open port 80, and check that the name leads here"
            ),
            "unauthorized" | "incorrectResponse" => {
                format!("another server answers on port 80 of {domain}: point the name here")
            }
            "caa" => format!("a CAA record of {domain} forbids this authority: allow it there"),
            "rateLimited" => "the authority has issued or refused too many lately: wait".to_owned(),
            "rejectedIdentifier" => "the authority issues none for this name: choose a public one".to_owned(),
            "invalidContact" | "unsupportedContact" => "the authority refuses `acme.email`: correct it".to_owned(),
            _ => "the authority refuses".to_owned(),
        };
        format!("{remedy} ({})", problem.detail.as_deref().unwrap_or("it gives no reason").escape_debug())
    }

    fn failed(&self, error: &Error) -> String {
        match error {
            Error::Api(problem) => self.in_words(problem),
            other => {
                let directory = &self.settings.directory;
                format!(
                    "{directory} cannot be used ({}): check `acme.directory`, and that this machine reaches it",
                    ErrorChain(other)
                )
            }
        }
    }

    pub(super) async fn account(&self, credentials: &Credentials) -> Result<Account, String> {
        let (AcmeSettings { directory, email, ca_file }, failed) = (&self.settings, |error| self.failed(&error));
        let builder = if ca_file.is_empty() { Account::builder() } else { Account::builder_with_root(ca_file) };
        let builder = builder.map_err(|error| {
            format!("`acme.ca_file`, or the system's root certificates, cannot be read: {error}")
        })?;
        if let Some(known) = credentials.get::<AcmeAccount>(directory).await.map_err(|refusal| refusal.message)? {
            return builder.from_credentials(known.value.0).await.map_err(failed);
        }
        let mailto = format!("mailto:{email}");
        let contact = Vec::from_iter((!email.is_empty()).then_some(&*mailto));
        let request = NewAccount { contact: &contact, terms_of_service_agreed: true, only_return_existing: false };
        let (account, made) = builder.create(&request, directory.clone(), None).await.map_err(failed)?;
        credentials.put(directory, None, &AcmeAccount(made), None).await.map_err(|refusal| refusal.message)?;
        Ok(account)
    }

    /// A renewal names the certificate that it replaces, for which an authority may waive its rate limits.
    async fn new_order(&self, account: &Account) -> Result<Order, Error> {
        let names = [Identifier::Dns(self.domain.clone())];
        let shown = CertificateDer::from_pem_slice(self.shown.lock().as_bytes()).ok();
        // It fails without ARI, from another account, and if an earlier attempt has named the certificate.
        if let Some(id) = shown.as_ref().and_then(|shown| CertificateIdentifier::try_from(shown).ok())
            && let Ok(order) = account.new_order(&NewOrder::new(&names).replaces(id)).await
        {
            return Ok(order);
        }
        account.new_order(&NewOrder::new(&names)).await
    }

    pub(super) async fn order(&self, credentials: &Credentials) -> Result<Issued, String> {
        let failed = |error| self.failed(&error);
        let ordered = self.new_order(&self.account(credentials).await?).await;
        if let Err(Error::Api(problem)) = &ordered
            && problem.r#type.as_deref().is_some_and(|kind| kind.ends_with("accountDoesNotExist"))
        {
            // The next attempt creates a new account.
            drop(credentials.delete::<AcmeAccount>(&self.settings.directory).await);
        }
        let mut order = ordered.map_err(failed)?;
        if let Some(mut pending) = order.authorizations().next().await.transpose().map_err(failed)?
            && pending.status == AuthorizationStatus::Pending
        {
            let mut challenge =
                pending.challenge(ChallengeType::Http01).ok_or("the authority offers no challenge by HTTP")?;
            let answer = Challenge(challenge.key_authorization().as_str().to_owned());
            let name = secrets::hash(&challenge.token);
            credentials.put(&name, None, &answer, Some(ORDER_TIMEOUT)).await.map_err(|refusal| refusal.message)?;
            challenge.set_ready().await.map_err(failed)?;
        }
        let retry_policy = RetryPolicy::default().timeout(ORDER_TIMEOUT / 2);
        let status = order.poll_ready(&retry_policy).await;
        if !matches!(status, Ok(OrderStatus::Ready)) {
            // The reason is in the challenge.
            if let Some(Ok(mut authorization)) = order.authorizations().next().await
                && let Ok(state) = authorization.refresh().await
                && let Some(problem) = state.challenges.iter().find_map(|challenge| challenge.error.as_ref())
            {
                return Err(self.in_words(problem));
            }
            return Err(status.map_or_else(failed, |status| format!("the authority has left the order {status:?}")));
        }
        let key = order.finalize().await.map_err(failed)?;
        Ok(Issued { chain: order.poll_certificate(&retry_policy).await.map_err(failed)?, key })
    }
}

//! The SMTP client and message encoding.

use std::{net::IpAddr, time::Duration};

use hubbub_base::config::{MailConfig, urls::is_domain};
use hubbub_communities::secrets;
use hubbub_textfile as textfile;
use lettre::{
    Address, AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor,
    message::{
        Mailbox, MultiPart,
        header::{HeaderName, HeaderValue},
    },
    transport::smtp::{
        Error,
        authentication::Credentials,
        client::{Certificate, Tls, TlsParameters},
        extension::ClientId,
    },
};
use reqwest::Url;

use super::{
    failure::{Cause, NotSent},
    letter::Letter,
    pace::Pace,
};
use crate::auth::webauthn::rp_id;

/// Timeout for one mail, including the connection.
const SEND_TIMEOUT: Duration = Duration::from_secs(30);

type Transport = AsyncSmtpTransport<Tokio1Executor>;

/// A configured server.
pub struct Smtp {
    transport: Transport,
    /// For a server on this machine that turns out to require STARTTLS.
    encrypted: Option<Transport>,
    pub(super) pace: Pace,
    from: Mailbox,
    /// The address of the node, which links begin with.
    pub(super) origin: String,
    /// Its host.
    pub(super) site: String,
}

impl std::fmt::Debug for Smtp {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Smtp").field("origin", &self.origin).finish_non_exhaustive()
    }
}

/// Whether a mail can be addressed to `to`.
pub(super) fn is_address(to: &str) -> bool {
    to.parse::<Address>().is_ok()
}

async fn offer_to(transport: &Transport, message: Option<Message>) -> Result<(), Error> {
    match message {
        Some(message) => transport.send(message).await.map(drop),
        None => transport.test_connection().await.map(drop),
    }
}

fn decoded(text: &str) -> String {
    let escaped = text.replace('+', "%2B").replace('&', "%26").replace('=', "%3D");
    form_urlencoded::parse(escaped.as_bytes()).next().map(|(text, _)| text.into_owned()).unwrap_or_default()
}

impl Smtp {
    /// The configured server, if there is one.
    ///
    /// # Errors
    /// The settings are incomplete.
    pub fn of(config: &MailConfig) -> Result<Option<Self>, String> {
        let Ok(url) = config.settings.url.parse::<Url>() else { return Ok(None) };
        let origin = config.link_url.clone();
        let origin =
            origin.ok_or("`mail.url` needs `listen.url` or `listen.domain`, for the links in mails: set one")?;
        let (site, host) = (rp_id(&origin), url.host_str().unwrap_or_default().trim_matches(['[', ']']));
        let mut tls = TlsParameters::builder(host.to_owned());
        if !config.settings.ca_file.is_empty() {
            let unread = |error: &dyn std::fmt::Display| {
                format!("`mail.ca_file` {} cannot be used: {error}", config.settings.ca_file)
            };
            let pem = std::fs::read(&config.settings.ca_file).map_err(|error| unread(&error))?;
            tls = tls.add_root_certificate(
                Certificate::from_pem(&textfile::plain(pem)).map_err(|error| unread(&error))?,
            );
        }
        let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        let is_tls_optional = is_local && url.scheme() == "smtp" && url.query().is_none();
        // If plaintext is acceptable, so is any certificate; a local server's seldom names `localhost`.
        let tls = tls.dangerous_accept_invalid_certs(is_tls_optional);
        let tls =
            || tls.build_rustls().map_err(|error| format!("TLS to the mail server cannot be set up: {error}"));
        let domain = if is_domain(&site) { site.clone() } else { "localhost".to_owned() };
        let connect = |tls: Tls, port: u16| -> Transport {
            let mut builder = Transport::builder_dangerous(host).port(url.port().unwrap_or(port)).tls(tls);
            if !url.username().is_empty() {
                let (user, password) = (decoded(url.username()), decoded(url.password().unwrap_or_default()));
                builder = builder.credentials(Credentials::new(user, password));
            }
            builder.hello_name(ClientId::Domain(domain.clone())).build()
        };
        let (transport, encrypted) = match (url.scheme(), url.query()) {
            ("smtps", _) => (connect(Tls::Wrapper(tls()?), 465), None),
            (_, Some("tls=off")) => (connect(Tls::None, 25), None),
            _ if is_tls_optional => (connect(Tls::None, 25), Some(connect(Tls::Required(tls()?), 25))),
            _ => (connect(Tls::Required(tls()?), 587), None),
        };
        let from = if config.settings.from.is_empty() {
            format!("Hubbub <hubbub@{domain}>")
        } else {
            config.settings.from.clone()
        };
        let from = from.parse().map_err(|error| format!("`mail.from` cannot be used: {error}"))?;
        Ok(Some(Self { transport, encrypted, pace: Pace::default(), from, origin, site }))
    }

    /// The mail for a letter; `None` if `to` is no address.
    fn message(&self, to: &str, letter: &Letter) -> Option<Message> {
        let id = format!("<{}@{}>", secrets::token(), self.from.email.domain());
        let header = |name, value: &str| HeaderValue::new(HeaderName::new_from_ascii_str(name), value.to_owned());
        let mut builder = Message::builder()
            .from(self.from.clone())
            .to(Mailbox::new(None, to.parse().ok()?))
            .subject(&letter.subject);
        builder = builder.message_id(Some(id)).raw_header(header("Auto-Submitted", "auto-generated"));
        if let Some([.., url]) = &letter.stop {
            builder = builder.raw_header(header("List-Unsubscribe", &format!("<{url}>")));
            builder = builder.raw_header(header("List-Unsubscribe-Post", "List-Unsubscribe=One-Click"));
        }
        builder.multipart(MultiPart::alternative_plain_html(letter.text(), letter.html())).ok()
    }

    /// Sends a mail. Without one, it only connects and signs in.
    async fn offer(&self, message: Option<Message>, within: Duration) -> Result<(), NotSent> {
        let attempts = async {
            match (offer_to(&self.transport, message.clone()).await.map_err(NotSent::from), &self.encrypted) {
                (Err(NotSent { cause: Cause::NeedsTls, .. }), Some(encrypted)) => {
                    offer_to(encrypted, message).await.map_err(NotSent::from)
                }
                (outcome, _) => outcome,
            }
        };
        let late = "the mail server does not answer: check `mail.url`, with smtps:// for port 465";
        tokio::time::timeout(within, Box::pin(attempts)).await.map_err(|_| NotSent::new(Cause::Other, late))?
    }

    pub(super) async fn send(&self, to: &str, letter: &Letter) -> Result<(), NotSent> {
        let unfit = || NotSent::new(Cause::Recipient, "the recipient is no mail address");
        let sent = self.offer(Some(self.message(to, letter).ok_or_else(unfit)?), SEND_TIMEOUT).await;
        match &sent {
            Ok(()) => self.pace.reset(),
            Err(NotSent { cause: Cause::Quota, .. }) => self.pace.slow_down(),
            Err(_) => {}
        }
        sent
    }

    /// Connects and signs in; with `to`, also sends a test mail there.
    ///
    /// # Errors
    /// What is wrong, with the remedy.
    pub async fn check(&self, to: Option<&str>) -> Result<(), String> {
        let Some(to) = to else {
            return self.offer(None, Duration::from_secs(10)).await.map_err(|error| error.message);
        };
        let (subject, lead) =
            (format!("A test from {}", self.site), "Mail from Hubbub reaches this address.".to_owned());
        let letter = Letter {
            language: "en",
            subject,
            lead,
            action: ("Open Hubbub".to_owned(), self.origin.clone()),
            ..Letter::default()
        };
        if !is_address(to) {
            return Err(format!("{to} is no mail address"));
        }
        self.send(to, &letter).await.map_err(|error| error.message)
    }
}

//! The SMTP server, and the form in which it gets a mail.

use std::{net::IpAddr, time::Duration};

use hubbub_actors::secrets;
use hubbub_base::config::{MailConfig, urls::is_domain};
use hubbub_jobs::JobError;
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

use super::letter::Letter;
use crate::auth::webauthn::rp_id;

/// The time for one mail, with connecting.
const SENT_WITHIN: Duration = Duration::from_secs(30);

/// A configured server.
pub struct Smtp {
    transport: AsyncSmtpTransport<Tokio1Executor>,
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

/// The server's own words are left out, since they may hold the recipient's address.
fn not_sent(error: &Error) -> JobError {
    match error.status().map(u16::from) {
        Some(code @ (530 | 534 | 535)) => JobError::transient(format!(
            "the mail server refuses to sign the node in ({code}): check the user and password in `mail.url`"
        )),
        Some(code) => {
            let reason = format!(
                "the mail server refuses the sender or the recipient ({code}): check `mail.from`, and the server's log"
            );
            if error.is_permanent() { JobError::permanent(reason) } else { JobError::transient(reason) }
        }
        None => JobError::transient(format!(
            "the mail server cannot be used ({error}): check `mail.url`, with smtps:// for port 465, and `mail.ca_file`"
        )),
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
    /// What the settings lack.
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
        let tls =
            || tls.build_rustls().map_err(|error| format!("TLS to the mail server cannot be set up: {error}"));
        let is_local = host == "localhost" || host.parse::<IpAddr>().is_ok_and(|address| address.is_loopback());
        let (tls, port) = match (url.scheme(), url.query()) {
            ("smtps", _) => (Tls::Wrapper(tls()?), 465),
            (_, Some("tls=off")) => (Tls::None, 25),
            (_, None) if is_local => (Tls::None, 25),
            _ => (Tls::Required(tls()?), 587),
        };
        let has_name = is_domain(&site);
        let domain = if has_name { site.clone() } else { "localhost".to_owned() };
        let mut builder =
            AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(host).port(url.port().unwrap_or(port)).tls(tls);
        if !url.username().is_empty() {
            builder = builder.credentials(Credentials::new(
                decoded(url.username()),
                decoded(url.password().unwrap_or_default()),
            ));
        }
        let from = if config.settings.from.is_empty() {
            format!("Hubbub <hubbub@{domain}>")
        } else {
            config.settings.from.clone()
        };
        let from = from.parse().map_err(|error| format!("`mail.from` cannot be used: {error}"))?;
        Ok(Some(Self { transport: builder.hello_name(ClientId::Domain(domain)).build(), from, origin, site }))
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

    pub(super) async fn send(&self, to: &str, letter: &Letter) -> Result<(), JobError> {
        let message =
            self.message(to, letter).ok_or_else(|| JobError::permanent("the recipient is no mail address"))?;
        let late = |_| JobError::transient("the mail server does not answer: check `mail.url`");
        tokio::time::timeout(SENT_WITHIN, self.transport.send(message))
            .await
            .map_err(late)?
            .map(drop)
            .map_err(|error| not_sent(&error))
    }

    /// Connects and signs in; with `to`, also sends a test mail there.
    ///
    /// # Errors
    /// What is wrong, with the remedy.
    pub async fn check(&self, to: Option<&str>) -> Result<(), String> {
        let Some(to) = to else {
            let connected = tokio::time::timeout(Duration::from_secs(10), self.transport.test_connection()).await;
            let connected = connected
                .map_err(|_| "the mail server does not answer: check `mail.url`, with smtps:// for port 465")?;
            return connected.map(drop).map_err(|error| not_sent(&error).to_string());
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
        self.send(to, &letter).await.map_err(|error| error.to_string())
    }
}

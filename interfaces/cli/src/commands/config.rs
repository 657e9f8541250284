//! `hubbub config`: shows the available and current settings, and validates them.

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub_base::{
    clock::SystemClock,
    config,
    config::{Origin, PartialConfig, Problem, keys::KEYS, providers::PROVIDER_KEYS, reference},
    failure::Failure,
    net::Tls,
    output,
};
use hubbub_identity::{mail::smtp::Smtp, oidc};
use hubbub_media::files::opening;
use hubbub_protocol::ports::Clock;
use serde_json::json;

/// What to do with the configuration.
#[derive(Debug, Clone, Subcommand)]
pub enum ConfigCommand {
    /// Print a configuration template with every key's meaning, range, default and environment variable.
    Reference(Form),
    /// Validate the file and the environment, and test the sign-in providers and the mail server: exit code 0, or 2
    /// with a list of problems.
    Check(Check),
    /// Show the value of every key and where it comes from; passwords are masked.
    Show(Form),
}

/// Options of `config check`.
#[derive(Debug, Clone, Args)]
pub struct Check {
    /// For people or for programs.
    #[command(flatten)]
    pub form: Form,
    /// Do not contact sign-in providers or the mail server.
    #[arg(long)]
    pub offline: bool,
    /// Also send a test mail to this address.
    #[arg(long, value_name = "ADDRESS", conflicts_with = "offline")]
    pub mail_to: Option<String>,
}

/// For people or for programs.
#[derive(Debug, Clone, Copy, Args)]
pub struct Form {
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl ConfigCommand {
    /// Runs the command on the environment and on `file`, if given.
    ///
    /// # Errors
    /// The configuration is invalid; the error says why.
    pub async fn run(self, file: Option<&Path>) -> Result<(), Failure> {
        match self {
            Self::Reference(Form { json: true }) => output::json(&reference::json()),
            Self::Reference(_) => {
                output::line(reference::toml().trim_end());
                Ok(())
            }
            Self::Check(options) => Box::pin(check(&PartialConfig::read(file), &options)).await,
            Self::Show(form) => show(PartialConfig::read(file), form),
        }
    }
}

async fn check(loaded: &PartialConfig, options: &Check) -> Result<(), Failure> {
    let form = options.form;
    let further = [certificate(loaded), address_of_both(loaded), files(loaded), mail(loaded, options).await]
        .into_iter()
        .flatten();
    let mut problems: Vec<Problem> = loaded.problems().iter().cloned().chain(further).collect();
    for name in loaded.config().oidc.keys() {
        let key = format!("oidc.{name}");
        match oidc::check::check(name, &loaded.config().for_oidc(), options.offline, SystemClock.now()).await {
            Ok(notes) => notes.iter().for_each(|note| output::to_stderr(&format!("{key}: {note}"))),
            Err(why) => {
                let origins = ["issuer", "client_id"].map(|own| loaded.provider_origin(&format!("{key}.{own}")));
                let origin =
                    origins.into_iter().find(|origin| *origin != Origin::Default).unwrap_or(Origin::Default);
                problems.push(Problem { message: format!("{key}: {why}"), key: Some(key), origin });
            }
        }
    }
    if form.json {
        let entries = problems.iter().map(
            |problem| json!({"key": problem.key, "from": problem.origin.to_string(), "message": problem.message}),
        );
        output::json(&json!({"good": problems.is_empty(), "problems": entries.collect::<Vec<_>>()}))?;
    } else if problems.is_empty() {
        output::line("the configuration is valid");
    }
    warn(loaded);
    config::refuse(&problems)
}

fn problem(loaded: &PartialConfig, name: &str, message: String) -> Option<Problem> {
    let key = KEYS.iter().find(|key| key.name == name)?;
    Some(Problem { key: Some(name.to_owned()), origin: loaded.origin(key), message })
}

/// Reports a mail server that cannot be used.
async fn mail(loaded: &PartialConfig, options: &Check) -> Option<Problem> {
    let why = match Smtp::of(&loaded.config().for_mail()) {
        Ok(Some(smtp)) if !options.offline => smtp.check(options.mail_to.as_deref()).await.err()?,
        Ok(None) if options.mail_to.is_some() => "`mail.url` is not set, so no mail can be sent".to_owned(),
        other => other.err()?,
    };
    problem(loaded, "mail.url", why)
}

/// Reports TLS files that would prevent a node from starting.
fn certificate(loaded: &PartialConfig) -> Option<Problem> {
    let listen = &loaded.config().listen;
    let why = Tls::open(listen, SystemClock.now()).err()?;
    problem(loaded, if listen.has_tls() { "listen.tls_cert" } else { "listen.tls_key" }, why.to_string())
}

/// Reports settings for files that would prevent a node from starting.
fn files(loaded: &PartialConfig) -> Option<Problem> {
    let settings = &loaded.config().files;
    match opening::storage(Path::new("."), settings) {
        Err(why) => problem(loaded, "files.url", why.to_string()),
        Ok(_) => problem(loaded, "files.cloudfront_key_file", opening::cloudfront_key(settings).err()?.to_string()),
    }
}

/// Reports one address set for both clients and operators, where the second listener would fail with "address in
/// use".
fn address_of_both(loaded: &PartialConfig) -> Option<Problem> {
    let listen = &loaded.config().listen;
    if listen.public != listen.admin || listen.public.port() == 0 {
        return None;
    }
    let message = format!("`listen.public` and `listen.admin` are both {}: give each its own port", listen.admin);
    problem(loaded, "listen.admin", message)
}

fn warn(loaded: &PartialConfig) {
    loaded.warnings().iter().for_each(|warning| output::to_stderr(&format!("warning: {warning}")));
}

fn show(loaded: PartialConfig, form: Form) -> Result<(), Failure> {
    let config = loaded.config();
    let providers = config.oidc.iter().flat_map(|(name, settings)| {
        PROVIDER_KEYS.iter().map(move |key| (format!("oidc.{name}.{}", key.name), key, settings))
    });
    if form.json {
        let keys = KEYS.iter().map(|key| {
            let from = loaded.origin(key).to_string();
            json!({"key": key.name, "value": key.display_json(config), "from": from})
        });
        let keys = keys.chain(providers.map(|(name, key, settings)| {
            json!({"value": (key.json)(settings), "from": loaded.provider_origin(&name).to_string(), "key": name})
        }));
        output::json(&json!({"keys": keys.collect::<Vec<_>>()}))?;
    } else {
        let row = |key: &hubbub_base::config::keys::Key| {
            vec![key.name.to_owned(), key.display(config), loaded.origin(key).to_string()]
        };
        let further = providers.map(|(name, key, settings)| {
            vec![name.clone(), (key.toml)(settings), loaded.provider_origin(&name).to_string()]
        });
        output::line(&output::table(
            &["KEY", "VALUE", "FROM"],
            &KEYS.iter().map(row).chain(further).collect::<Vec<_>>(),
        ));
    }
    warn(&loaded);
    loaded.finish().map(drop)
}

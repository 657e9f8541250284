//! `hubbub config`: shows the available and current settings, and validates them.

use std::path::Path;

use clap::{Args, Subcommand};
use hubbub::{
    clock::SystemClock,
    config::{self, PartialConfig, Problem, keys::KEYS, reference},
    failure::Failure,
    files::opening,
    net::Tls,
    output,
};
use hubbub_protocol::ports::Clock;
use serde_json::json;

/// What to do with the configuration.
#[derive(Debug, Clone, Copy, Subcommand)]
pub enum ConfigCommand {
    /// Print every key with its meaning, range, default and environment variable, as a file to begin with.
    Reference(Form),
    /// Say whether the file and the environment can be used: exit code 0, or 2 and what is wrong.
    Check(Form),
    /// Show the value of every key and where it comes from; passwords are masked.
    Show(Form),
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
    pub fn run(self, file: Option<&Path>) -> Result<(), Failure> {
        match self {
            Self::Reference(Form { json: true }) => output::json(&reference::json()),
            Self::Reference(_) => {
                output::line(reference::toml().trim_end());
                Ok(())
            }
            Self::Check(form) => check(&PartialConfig::read(file), form),
            Self::Show(form) => show(PartialConfig::read(file), form),
        }
    }
}

fn check(loaded: &PartialConfig, form: Form) -> Result<(), Failure> {
    let further = [certificate(loaded), address_of_both(loaded), files(loaded)].into_iter().flatten();
    let problems: Vec<Problem> = loaded.problems().iter().cloned().chain(further).collect();
    if form.json {
        let told = problems.iter().map(
            |problem| json!({"key": problem.key, "from": problem.origin.to_string(), "message": problem.message}),
        );
        output::json(&json!({"good": problems.is_empty(), "problems": told.collect::<Vec<_>>()}))?;
    } else if problems.is_empty() {
        output::line("the configuration can be used");
    }
    warn(loaded);
    config::refuse(&problems)
}

fn problem(loaded: &PartialConfig, name: &str, message: String) -> Option<Problem> {
    let key = KEYS.iter().find(|key| key.name == name)?;
    Some(Problem { key: Some(name.to_owned()), origin: loaded.origin(key), message })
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
    if form.json {
        let keys = KEYS.iter().map(|key| {
            let from = loaded.origin(key).to_string();
            json!({"key": key.name, "value": key.display_json(config), "from": from})
        });
        output::json(&json!({"keys": keys.collect::<Vec<_>>()}))?;
    } else {
        let row = |key: &hubbub::config::keys::Key| {
            vec![key.name.to_owned(), key.display(config), loaded.origin(key).to_string()]
        };
        output::line(&output::table(&["KEY", "VALUE", "FROM"], &KEYS.iter().map(row).collect::<Vec<_>>()));
    }
    warn(&loaded);
    loaded.finish().map(drop)
}

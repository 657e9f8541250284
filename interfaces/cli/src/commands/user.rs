//! `hubbub user …`: manages accounts. Changes to existing accounts are in [`changes`].

pub mod changes;
pub(super) mod find;
mod password;
mod personal_data;

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use hubbub_api::admin::users::{Account, CreateUser};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_protocol::rest::Page;

pub use self::find::find;
use self::{
    changes::{AccountName, Reset, WithSuccessor},
    password::read_password,
    personal_data::{Erase, ExportData},
};
use super::{node_link::Access, target::NodeTarget, token::AccountToken};
use crate::admin_link::AdminLink;

/// Accounts fetched at once.
const PAGE: usize = 100;

/// Accounts, on a running or a stopped node.
#[derive(Debug, Args)]
pub struct User {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do.
    #[command(subcommand)]
    pub command: UserCommand,
}

impl User {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let access = match self.command {
            // This lets the first account be created before the first start.
            UserCommand::Create(_) => Access::Create,
            UserCommand::List(_) | UserCommand::Export(_) => Access::Read,
            _ => Access::Change,
        };
        let link = self.reach.link_for(access, data_dir, config).await?;
        let done = self.command.run(&link.link).await;
        link.close(done).await
    }
}

/// What to do with accounts.
#[derive(Debug, Subcommand)]
pub enum UserCommand {
    /// Create an account.
    Create(Create),
    /// List the accounts.
    List(List),
    /// Disable an account: it cannot sign in again, and its sessions end at once.
    Disable(WithSuccessor),
    /// Re-enable a disabled account.
    Enable(AccountName),
    /// Make an account an owner (operator) of this installation.
    Promote(AccountName),
    /// Remove an account from the owners of this installation.
    Demote(WithSuccessor),
    /// Reset an account's password, and end its sessions.
    ResetPassword(Reset),
    /// Remove the second factors of an account that has lost them, and end its sessions.
    ResetFactors(AccountName),
    /// Create an API token for an account; the same as `hubbub token NAME`.
    Token(AccountToken),
    /// Export an account's messages, uploads and settings to a zip file or a folder.
    Export(ExportData),
    /// Erase an account: its name, email address, picture, settings and sessions. This cannot be undone.
    Erase(Erase),
}

/// Options of `user create`.
#[derive(Debug, Args)]
pub struct Create {
    /// 3 to 32 characters from a-z, 0-9, _, . and -.
    pub name: String,
    /// File with the password on its only line; `-` reads standard input. If omitted, the account has no password and
    /// can only use tokens from `hubbub token`.
    #[arg(long, value_name = "FILE")]
    pub password_file: Option<PathBuf>,
    /// The display name, shown instead of NAME.
    #[arg(long)]
    pub display: Option<String>,
    /// An email address.
    #[arg(long)]
    pub email: Option<String>,
    /// Make it an owner of this installation.
    #[arg(long)]
    pub owner: bool,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `user list`.
#[derive(Debug, Args)]
pub struct List {
    /// Include placeholder accounts for imported authors.
    #[arg(long)]
    pub all: bool,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl UserCommand {
    /// Runs the command over `link`.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, link: &AdminLink) -> Result<(), Failure> {
        match self {
            Self::Create(options) => create(options, link).await,
            Self::List(options) => list(&options, link).await,
            Self::Disable(options) => changes::post_with_successor(options, link, ("disable", "disabled")).await,
            Self::Enable(account) => changes::post_change(&account, link, ("enable", "enabled")).await,
            Self::Promote(account) => changes::post_change(&account, link, ("promote", "promoted")).await,
            Self::Demote(options) => changes::post_with_successor(options, link, ("demote", "demoted")).await,
            Self::ResetFactors(account) => {
                changes::post_change(&account, link, ("reset-factors", "removed the second factors of")).await
            }
            Self::ResetPassword(options) => changes::reset_password(options, link).await,
            Self::Export(options) => options.run(link).await,
            Self::Erase(options) => options.run(link).await,
            Self::Token(options) => options.begin(link).await,
        }
    }
}

async fn create(options: Create, link: &AdminLink) -> Result<(), Failure> {
    let password = options.password_file.as_ref().map(read_password);
    let body = CreateUser {
        name: options.name,
        password: password.transpose()?,
        display: options.display,
        email: options.email,
        owner: options.owner,
    };
    let made: Account = link.post("/v1/admin/users", &body).await?;
    if options.json {
        return output::json(&made);
    }
    output::line(&format!("created account {} ({})", made.user.name, made.user.id));
    Ok(())
}

fn state(account: &Account) -> &'static str {
    match (account.disabled, account.imported, account.owner) {
        (true, ..) => "disabled",
        (_, true, _) => "imported",
        (.., true) => "owner",
        _ => "",
    }
}

/// All accounts, ordered by id. Accounts of imported authors are included only on request.
///
/// # Errors
/// Any error from the link.
pub async fn accounts(link: &AdminLink, imported: bool) -> Result<Vec<Account>, Failure> {
    let mut accounts: Vec<Account> = Vec::new();
    let mut path = format!("/v1/admin/users?limit={PAGE}");
    loop {
        let page: Page<Account> = link.get(&path).await?;
        accounts.extend(page.items.into_iter().filter(|account| imported || !account.imported));
        match page.next {
            Some(next) => path = format!("/v1/admin/users?limit={PAGE}&cursor={next}"),
            None => return Ok(accounts),
        }
    }
}

async fn list(options: &List, link: &AdminLink) -> Result<(), Failure> {
    let accounts = accounts(link, options.all).await?;
    if options.json {
        return output::json(&accounts);
    }
    let row = |account: &Account| {
        let user = &account.user;
        let made = user.created_at.to_string();
        let text = |text: &str| text.to_owned();
        vec![text(&user.name), user.id.to_string(), text(state(account)), made, text(&user.display)]
    };
    let rows: Vec<_> = accounts.iter().map(row).collect();
    let heads = ["NAME", "ID", "STATE", "CREATED", "DISPLAY"];
    output::line(&output::table(&heads, &rows));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::password::password;

    #[test]
    fn password_file_accepts_any_encoding_and_line_ending() {
        let wide = |text: &str| -> Vec<u8> { text.encode_utf16().flat_map(u16::to_le_bytes).collect() };
        for file in [
            b"correct horse 1".to_vec(),
            b"correct horse 1\n".to_vec(),
            b"\ncorrect horse 1\r\n\r\n".to_vec(),
            b"\xef\xbb\xbfcorrect horse 1\n".to_vec(),
            wide("\u{feff}correct horse 1\r\n"),
        ] {
            assert_eq!(password(&file).as_deref(), Ok("correct horse 1"), "{file:?}");
        }
        assert_eq!(password(b" two blanks  \n").as_deref(), Ok(" two blanks  "));
        for (file, why) in [(&b"one\ntwo\n"[..], "a single line"), (b"caf\xe9", "UTF-8")] {
            assert!(password(file).expect_err("refused").contains(why), "{file:?}");
        }
    }
}

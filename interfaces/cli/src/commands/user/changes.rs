//! `hubbub user disable|enable|promote|demote|reset-password`: changes to existing accounts.

use std::path::PathBuf;

use clap::Args;
use hubbub_api::admin::users::{
    Account,
    changes::{Leave, PasswordReset, ResetPassword},
};
use hubbub_base::{failure::Failure, output};
use serde::Serialize;

use super::{find::find, password::read_password};
use crate::{admin_link::AdminLink, commands::target::clients_url};

/// An account, named.
#[derive(Debug, Args)]
pub struct AccountName {
    /// The account's name or id.
    pub name: String,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `user disable` and `user demote`.
#[derive(Debug, Args)]
pub struct WithSuccessor {
    /// The account.
    #[command(flatten)]
    pub account: AccountName,
    /// The new owner of the account's communities, by name or id; also of the installation, if it has no other owner.
    #[arg(long, value_name = "NAME")]
    pub successor: Option<String>,
}

/// Options of `user reset-password`.
#[derive(Debug, Args)]
pub struct Reset {
    /// The account.
    #[command(flatten)]
    pub account: AccountName,
    /// File with the new password on its only line; `-` reads standard input. If omitted, a one-time password is
    /// generated, valid for one day, with which the user chooses a new one.
    #[arg(long, value_name = "FILE")]
    pub password_file: Option<PathBuf>,
}

/// Posts `body` to the account's `verb` endpoint and prints the result.
async fn change(
    AccountName { name, json }: &AccountName,
    link: &AdminLink,
    (verb, done): (&str, &str),
    body: &impl Serialize,
) -> Result<(), Failure> {
    let account = find(link, name).await?;
    let changed: Account = link.post(&format!("/v1/admin/users/{}/{verb}", account.user.id), body).await?;
    if *json {
        return output::json(&changed);
    }
    output::line(&format!("{done} account {}", changed.user.name));
    Ok(())
}

/// Posts a change that needs only the account's name.
pub(super) async fn post_change(
    account: &AccountName,
    link: &AdminLink,
    what: (&str, &str),
) -> Result<(), Failure> {
    change(account, link, what, &serde_json::json!({})).await
}

/// Disables or demotes an account, which may need a successor for what it owns.
pub(super) async fn post_with_successor(
    options: WithSuccessor,
    link: &AdminLink,
    what: (&str, &str),
) -> Result<(), Failure> {
    let WithSuccessor { account, successor } = options;
    let Some(next) = successor else {
        let left = change(&account, link, what, &serde_json::json!({})).await;
        return left.map_err(|failure| match failure {
            Failure::Conflict(text) => Failure::Conflict(text.replace("(`successor`)", "with --successor NAME")),
            other => other,
        });
    };
    let next = find(link, &next).await?;
    change(&account, link, what, &Leave { successor: Some(next.user.id.to_string()) }).await
}

/// Prints only the one-time password to stdout, so that it can be piped; instructions go to stderr.
pub(super) async fn reset_password(options: Reset, link: &AdminLink) -> Result<(), Failure> {
    let password = options.password_file.as_ref().map(read_password).transpose()?;
    let account = find(link, &options.account.name).await?;
    let path = format!("/v1/admin/users/{}/reset-password", account.user.id);
    let reset: PasswordReset = link.post(&path, &ResetPassword { password }).await?;
    if options.account.json {
        return output::json(&reset);
    }
    let name = &reset.account.user.name;
    let (Some(once), Some(until), Some(page)) = (&reset.one_time_password, reset.expires_at, &reset.path) else {
        output::line(&format!("set the password of account {name}"));
        return Ok(());
    };
    output::line(once);
    output::to_stderr(&format!("(valid once, until {until}, for {name} to choose a new password; as a link:"));
    output::to_stderr(&format!("{}{page} )", clients_url(link).await?));
    Ok(())
}

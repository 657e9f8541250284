//! `hubbub token`: join tokens for nodes, and account tokens for programs.
//!
//! `hubbub token NAME`, or `hubbub user token NAME`, creates a token for the account NAME. It prints only the
//! access token to standard output, so that `TOKEN=$(hubbub token ada)` works, and its lifetime to standard error;
//! `--json` prints the sign-in response. For an account named like one of the commands below, use
//! `hubbub user token`.
//!
//! | command | applies to |
//! |---|---|
//! | `create`, `drop` | join tokens |
//! | `revoke` | program tokens |
//! | `list` | both |

mod listed;

use std::{path::Path, time::Duration};

use clap::{Args, Subcommand};
use hubbub_api::admin::{
    cluster::{CreateJoinToken, JoinTokenFacts, MadeJoinToken, TokenRole},
    users::CreateToken,
};
use hubbub_base::{
    config::{NodeConfig, units},
    failure::Failure,
    output,
};
use hubbub_protocol::{
    ids::DeviceId,
    rest::{self, SignedIn},
    time::Timestamp,
};

use super::{node_link::Access, target::NodeTarget, user::find};
use crate::admin_link::AdminLink;

/// Options of `token`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true, subcommand_negates_reqs = true)]
pub struct TokenCommand {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do with tokens that are there, and with those that let nodes join.
    #[command(subcommand)]
    pub command: Option<TokensCommand>,
    /// The account.
    #[command(flatten)]
    pub account: Option<AccountToken>,
}

/// A token of an account.
#[derive(Debug, Args)]
pub struct AccountToken {
    /// The account's name or id.
    pub name: String,
    /// The token's name, shown in token lists.
    #[arg(long, visible_alias = "name", default_value = "api")]
    pub device: String,
    /// How long the token is valid, up to `365 days` [default: auth.access_ttl, 15min].
    #[arg(long, value_name = "TIME")]
    pub ttl: Option<String>,
    /// The last day on which the token is valid, such as 2027-03-31, or a time with its time zone.
    #[arg(long, value_name = "DATE", conflicts_with = "ttl")]
    pub until: Option<String>,
    /// Print the full sign-in response as JSON: user, access token, refresh token and lifetime in seconds.
    #[arg(long)]
    pub json: bool,
}

/// What to do with tokens.
#[derive(Debug, Subcommand)]
pub enum TokensCommand {
    /// Create a join token for new nodes; it is printed once and stored as a hash.
    Create(Create),
    /// List join tokens and API tokens, without their secrets.
    List(listed::List),
    /// Revoke a join token.
    Drop(Drop),
    /// Revoke an API token, effective from the next request.
    Revoke(Revoke),
}

/// Options of `token create`.
#[derive(Debug, Args)]
pub struct Create {
    /// The role the node may take: a worker serves clients, a voter also takes part in cluster consensus.
    #[arg(long, value_enum, default_value = "worker")]
    pub role: TokenRole,
    /// How long the token is valid.
    #[arg(long, default_value = "1h", value_name = "TIME")]
    pub ttl: String,
    /// How many nodes may join with it.
    #[arg(long, default_value_t = 1, value_name = "N")]
    pub uses: u32,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `token drop`.
#[derive(Debug, Args)]
pub struct Drop {
    /// The token's id, as shown by `token list`, or the token itself.
    pub id: String,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

/// Options of `token revoke`.
#[derive(Debug, Args)]
pub struct Revoke {
    /// The token's id, as shown by `token list`.
    pub id: String,
    /// Print JSON.
    #[arg(long)]
    pub json: bool,
}

impl TokenCommand {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let Self { reach, command, account } = self;
        if let Some(command) = &command
            && command.is_for_the_cluster()
        {
            let (link, _) = reach.running(data_dir, "start a member with `hubbub serve`").await?;
            return command.run(&link).await;
        }
        let access = if matches!(command, Some(TokensCommand::List(_))) { Access::Read } else { Access::Change };
        let link = reach.link_for(access, data_dir, config).await?;
        let done = match (command, account) {
            (Some(command), _) => command.run(&link.link).await,
            (None, Some(account)) => account.begin(&link.link).await,
            (None, None) => {
                Err(Failure::Usage("specify an account, or `create`, `list`, `drop` or `revoke`".to_owned()))
            }
        };
        link.close(done).await
    }
}

impl AccountToken {
    /// Creates a token over `link`, and prints it.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn begin(self, link: &AdminLink) -> Result<(), Failure> {
        let ttl_ms = self.ttl.as_deref().map(millis).transpose()?;
        let expires_at = self.until.as_deref().map(end_of).transpose()?;
        let lasts = ttl_ms.is_some() || expires_at.is_some();
        let account = find(link, &self.name).await?;
        let path = format!("/v1/admin/users/{}/token", account.user.id);
        let body = CreateToken { device: Some(self.device), ttl_ms, expires_at };
        let signed: SignedIn = link.post(&path, &body).await?;
        if self.json {
            return output::json(&signed);
        }
        output::line(&signed.access_token);
        let life = match expires_at {
            Some(end) => format!("until {end}"),
            None => format!("for {}", units::of_time(Duration::from_secs(signed.expires_in))),
        };
        let more = if lasts {
            "revoke it with `hubbub token revoke`"
        } else {
            "use `--ttl \"30 days\"` for a longer lifetime"
        };
        output::to_stderr(&format!("(valid {life}; {more})"));
        Ok(())
    }
}

impl TokensCommand {
    /// Whether the command needs a cluster decision, which a stopped node cannot make.
    const fn is_for_the_cluster(&self) -> bool {
        match self {
            Self::Create(_) | Self::Drop(_) => true,
            Self::List(options) => options.is_for_the_cluster(),
            Self::Revoke(_) => false,
        }
    }

    /// Runs the command over `link`.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(&self, link: &AdminLink) -> Result<(), Failure> {
        match self {
            Self::Create(options) => create(options, link).await,
            Self::List(options) => options.run(link).await,
            Self::Drop(options) => drop_token(options, link).await,
            Self::Revoke(options) => revoke(options, link).await,
        }
    }
}

/// Parses `--ttl` into milliseconds.
fn millis(ttl: &str) -> Result<u64, Failure> {
    let time = units::time(ttl).and_then(|time| u64::try_from(time.as_millis()).ok());
    time.ok_or_else(|| Failure::Usage(format!("--ttl `{ttl}` is not a duration such as `1h`, `30min` or `7 days`")))
}

/// Parses `--until`: a date, meaning the end of that day in UTC, or an exact time.
fn end_of(until: &str) -> Result<Timestamp, Failure> {
    let text = until.trim();
    let time = Timestamp::parse(&format!("{text}T23:59:59Z")).or_else(|_| Timestamp::parse(text));
    time.map_err(|_| {
        Failure::Usage(format!(
            "--until `{until}` is not a date such as `2027-03-31` or a time such as `2027-03-31T12:00:00Z`"
        ))
    })
}

async fn create(options: &Create, link: &AdminLink) -> Result<(), Failure> {
    let ttl_ms = millis(&options.ttl)?;
    let body = CreateJoinToken { role: options.role, uses: options.uses, ttl_ms };
    let made: MadeJoinToken = link.post("/v1/admin/join-tokens", &body).await?;
    if options.json {
        return output::json(&made);
    }
    output::line(&made.token);
    Ok(())
}

async fn revoke(options: &Revoke, link: &AdminLink) -> Result<(), Failure> {
    let id = options.id.trim();
    if !id.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
        return Err(Failure::Usage(format!("`{id}` is not a token id: see `hubbub token list`")));
    }
    if id.parse::<DeviceId>().is_err() {
        return Err(Failure::NotFound(format!("there is no token with the id `{id}`: see `hubbub token list`")));
    }
    let revoked: rest::Token = link.post(&format!("/v1/admin/tokens/{id}/revoke"), &serde_json::json!({})).await?;
    if options.json {
        return output::json(&revoked);
    }
    output::line(&format!("revoked the token {} of {}", revoked.name, revoked.user.name));
    Ok(())
}

async fn drop_token(options: &Drop, link: &AdminLink) -> Result<(), Failure> {
    // If a whole token was given, send only its id.
    let id = options.id.split('.').nth(2).unwrap_or(&options.id);
    let path = format!(
        "/v1/admin/join-tokens/{}/drop",
        form_urlencoded::byte_serialize(id.as_bytes()).collect::<String>()
    );
    let dropped: JoinTokenFacts = link.post(&path, &serde_json::json!({})).await?;
    if options.json {
        return output::json(&dropped);
    }
    output::line(&format!("revoked the join token {}", dropped.id));
    Ok(())
}

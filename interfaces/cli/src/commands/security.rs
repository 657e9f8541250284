//! `hubbub audit verify|tail` and `hubbub keys rotate`.

use std::{path::Path, time::Duration};

use axum::{body::Body, http::Method};
use clap::{Args, Subcommand};
use hubbub_base::{config::NodeConfig, failure::Failure, output};
use hubbub_protocol::rest::{Page, RotateKeys, RotatedKeys, SecurityEvent, SecurityLogCheck, SecurityLogEntry};
use serde_json::json;

use super::{node_link::Access, target::NodeTarget};
use crate::admin_link::AdminLink;

pub(super) const AUDIT_EXAMPLES: &str = "\
Examples:
  hubbub audit tail --lines 50 --follow
  hubbub audit verify";
pub(super) const KEYS_EXAMPLES: &str = "\
Examples:
  hubbub keys rotate
  hubbub keys rotate --revoke";
const LOG: &str = "/v1/admin/security-log";

/// The security log.
#[derive(Debug, Args)]
pub struct Audit {
    /// Print JSON.
    #[arg(long, global = true)]
    pub json: bool,
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do.
    #[command(subcommand)]
    pub command: AuditCommand,
}

/// What to do with the security log.
#[derive(Debug, Subcommand)]
pub enum AuditCommand {
    /// Check that no entry of the security log was changed or removed: exit code 0, or 7 and where the fault is.
    Verify {
        /// The head printed by an earlier check and saved elsewhere. The log must still contain that entry.
        #[arg(long, value_name = "SEQ:HASH")]
        head: Option<String>,
    },
    /// Print the newest entries of the security log.
    Tail {
        /// How many.
        #[arg(short = 'n', long, value_name = "N", default_value_t = 20)]
        lines: u64,
        /// Keep printing new entries.
        #[arg(short, long)]
        follow: bool,
    },
}

impl Audit {
    /// Runs the command.
    ///
    /// # Errors
    /// The documented failures; a changed log counts as damaged.
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        if let AuditCommand::Tail { lines, follow: true } = self.command {
            let (link, _) = self.reach.running(data_dir, "start it, or leave out --follow").await?;
            return self.tail(&link, lines, true).await;
        }
        let link = self.reach.link_for(Access::Read, data_dir, config).await?;
        let done = match &self.command {
            AuditCommand::Verify { head } => self.verify(&link.link, head.as_deref()).await,
            AuditCommand::Tail { lines, .. } => self.tail(&link.link, *lines, false).await,
        };
        link.close(done).await
    }

    async fn verify(&self, link: &AdminLink, head: Option<&str>) -> Result<(), Failure> {
        let query = serde_urlencoded::to_string([("head", head)]).unwrap_or_default();
        let body = link.stream(Method::GET, &format!("{LOG}/verify?{query}"), Body::empty()).await?;
        let bytes =
            axum::body::to_bytes(body, 1 << 20).await.map_err(|error| Failure::Failed(error.to_string()))?;
        let check: SecurityLogCheck =
            serde_json::from_slice(&bytes).map_err(|error| Failure::Failed(error.to_string()))?;
        if self.json {
            output::json(&check)?;
        } else if check.fault.is_none() {
            check.notices.iter().for_each(|notice| output::line(&format!("note: {notice}")));
            output::line(&format!(
                "the chain is intact; entries: {}; head: {}",
                check.entries,
                check.head.as_deref().unwrap_or("none")
            ));
        }
        let damaged = |fault| {
            Failure::Damaged(format!("the security log cannot be trusted: {fault}; compare it with a backup"))
        };
        check.fault.map(damaged).map_or(Ok(()), Err)
    }

    async fn tail(&self, link: &AdminLink, lines: u64, follows: bool) -> Result<(), Failure> {
        let mut after = link.get::<u64>(&format!("{LOG}/newest")).await?.saturating_sub(lines);
        loop {
            let page: Page<SecurityLogEntry> = link.get(&format!("{LOG}?limit=100&cursor={after}")).await?;
            for entry in &page.items {
                output::line(&if self.json { json!(entry).to_string() } else { in_words(entry) });
                after = entry.seq;
            }
            match (page.next, follows) {
                (Some(_), _) => {}
                (None, false) => return Ok(()),
                (None, true) => tokio::select! {
                    () = tokio::time::sleep(Duration::from_secs(1)) => {}
                    () = output::until_unread() => return Ok(()),
                },
            }
        }
    }
}

fn in_words(entry: &SecurityLogEntry) -> String {
    let Some(SecurityEvent { ts, action, refused, user, address, detail }) = &entry.event else {
        return format!("{} cannot be read", entry.seq);
    };
    let (user, address) =
        (user.map_or_else(|| "-".to_owned(), |user| user.to_string()), address.as_deref().unwrap_or("-"));
    let line = format!(
        "{} {ts} {action} {} {user} {address} {detail}",
        entry.seq,
        if *refused { "refused" } else { "ok" }
    );
    line.replace(char::is_control, " ")
}

/// The keys that sign access tokens.
#[derive(Debug, Args)]
pub struct Keys {
    /// Which node.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// What to do.
    #[command(subcommand)]
    pub command: KeysCommand,
}

/// What to do with the keys.
#[derive(Debug, Subcommand)]
pub enum KeysCommand {
    /// Replace the signing keys on all nodes. Nobody is signed out.
    Rotate {
        /// Reject the old keys immediately, such as after a leak. Devices renew their tokens; API tokens must be
        /// replaced.
        #[arg(long)]
        revoke: bool,
        /// Print JSON.
        #[arg(long)]
        json: bool,
    },
}

impl Keys {
    pub async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let KeysCommand::Rotate { revoke, json } = self.command;
        let link = self.reach.link_for(Access::Change, data_dir, config).await?;
        let rotated = link.link.post("/v1/admin/keys/rotate", &RotateKeys { revoke: Some(revoke) }).await;
        let done = rotated.and_then(|rotated: RotatedKeys| {
            if json {
                return output::json(&rotated);
            }
            let earlier =
                if revoke { "are rejected: create new API tokens" } else { "stay valid until they expire" };
            output::line(&format!("the signing key is now {}; earlier tokens {earlier}", rotated.kid));
            Ok(())
        });
        link.close(done).await
    }
}

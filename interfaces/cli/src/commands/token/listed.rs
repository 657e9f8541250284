//! `hubbub token list`: lists join tokens and program tokens.

use clap::{Args, ValueEnum};
use hubbub_api::admin::cluster::JoinTokenFacts;
use hubbub_base::{failure::Failure, output};
use hubbub_protocol::rest::{Page, Token};

use super::AdminLink;

/// Tokens fetched at once.
const PAGE: usize = 100;

/// Options of `token list`.
#[derive(Debug, Args)]
pub struct List {
    /// Only the API tokens of this account, by name or id.
    pub name: Option<String>,
    /// Only API tokens.
    #[arg(long)]
    pub programs: bool,
    /// Print JSON: the join tokens, or the API tokens if NAME or `--programs` is given.
    #[arg(long)]
    pub json: bool,
}

impl List {
    pub(super) const fn is_for_the_cluster(&self) -> bool {
        self.json && !self.only_programs()
    }

    const fn only_programs(&self) -> bool {
        self.programs || self.name.is_some()
    }

    pub(super) async fn run(&self, link: &AdminLink) -> Result<(), Failure> {
        let (json, only_programs) = (self.json, self.only_programs());
        if self.is_for_the_cluster() {
            let tokens = join_tokens(link).await.map_err(|failure| match failure {
                Failure::Conflict(alone) => {
                    Failure::Conflict(format!("{alone}; `--programs` lists the API tokens"))
                }
                other => other,
            });
            return output::json(&tokens?);
        }
        let tokens = program_tokens(link, self.name.as_deref()).await?;
        if json {
            return output::json(&tokens);
        }
        if !only_programs {
            match join_tokens(link).await {
                Ok(joining) => {
                    output::line("Join tokens:");
                    output::line(&join_table(&joining));
                    output::line("\nAPI tokens:");
                }
                // The node is not in a cluster.
                Err(Failure::Conflict(_)) => {}
                Err(failure) => return Err(failure),
            }
        }
        output::line(&table(&tokens));
        Ok(())
    }
}

async fn join_tokens(link: &AdminLink) -> Result<Vec<JoinTokenFacts>, Failure> {
    let tokens: Page<JoinTokenFacts> = link.get("/v1/admin/join-tokens").await?;
    Ok(tokens.items)
}

async fn program_tokens(link: &AdminLink, user: Option<&str>) -> Result<Vec<Token>, Failure> {
    let (mut found, mut cursor) = (Vec::new(), None::<String>);
    loop {
        let limit = PAGE.to_string();
        let parameters = [("limit", Some(limit.as_str())), ("user", user), ("cursor", cursor.as_deref())];
        let parameters: Vec<_> = parameters.into_iter().filter_map(|(key, value)| Some((key, value?))).collect();
        let query = serde_urlencoded::to_string(parameters).unwrap_or_default();
        let page: Page<Token> = link.get(&format!("/v1/admin/tokens?{query}")).await?;
        found.extend(page.items);
        match page.next {
            Some(next) => cursor = Some(next),
            None => return Ok(found),
        }
    }
}

fn table(tokens: &[Token]) -> String {
    let row = |token: &Token| {
        let (used, until) = (token.used_at.to_string(), token.expires_at.to_string());
        vec![token.id.to_string(), token.user.name.clone(), token.name.clone(), used, until]
    };
    output::table(&["ID", "ACCOUNT", "NAME", "USED", "UNTIL"], &tokens.iter().map(row).collect::<Vec<_>>())
}

fn join_table(tokens: &[JoinTokenFacts]) -> String {
    let row = |token: &JoinTokenFacts| {
        let role = token.role.to_possible_value().map_or_else(String::new, |role| role.get_name().to_owned());
        let state = if token.admits { "" } else { "over" };
        vec![token.id.clone(), role, token.uses_left.to_string(), token.expires_at.to_string(), state.to_owned()]
    };
    output::table(&["ID", "ROLE", "USES LEFT", "UNTIL", "STATE"], &tokens.iter().map(row).collect::<Vec<_>>())
}

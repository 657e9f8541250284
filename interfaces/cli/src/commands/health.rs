//! `hubbub health`: reports whether a node is serving. It is meant for monitors such as the
//! health check of a container, which has no shell or other programs.

use std::path::Path;

use hubbub_base::{failure::Failure, output};
use serde::{Deserialize, Serialize};

use super::{
    form::Form,
    target::{NodeTarget, client, parse_url},
};
use crate::admin_link::AdminLink;

/// Options of `health`.
#[derive(Debug, clap::Args)]
pub struct HealthCheck {
    /// Check the node at this URL instead of the one in `--data-dir`. It needs no token.
    #[arg(long, value_name = "URL", value_parser = parse_url)]
    pub url: Option<String>,
    /// How to print.
    #[command(flatten)]
    pub form: Form,
}

/// What `/readyz` answers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Health {
    ready: bool,
    reasons: Vec<String>,
    warnings: Vec<String>,
}

/// Queries the node, and prints any warnings if it is serving.
///
/// # Errors
/// [`Failure::NotRunning`] without a node, [`Failure::Failed`] with the reasons if it is not serving.
pub async fn run(data_dir: &Path, HealthCheck { url, form }: HealthCheck) -> Result<(), Failure> {
    let link = match url {
        Some(url) => AdminLink::Remote { url, token: String::new(), client: client()? },
        None => NodeTarget::local().running(data_dir, "start it with `hubbub serve`").await?.0,
    };
    let health: Health = link.get_any_status("/readyz").await?;
    if form.json {
        output::json(&health)?;
    } else if health.ready {
        output::line(&render(&health));
    }
    if health.ready { Ok(()) } else { Err(Failure::Failed(health.reasons.join("; "))) }
}

fn render(health: &Health) -> String {
    let warnings = health.warnings.iter().map(|warning| format!("\nwarning: {warning}"));
    format!("the node is serving{}", warnings.collect::<String>())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn serving_node_prints_warnings() {
        let health = Health { ready: true, reasons: Vec::new(), warnings: vec!["little room".to_owned()] };
        assert_eq!(render(&health), "the node is serving\nwarning: little room");
    }
}

//! `hubbub health`: reports whether the data directory's node is serving. It is meant for monitors such as the
//! health check of a container, which has no shell or other programs.

use std::path::Path;

use hubbub_base::{failure::Failure, output};
use serde::{Deserialize, Serialize};

use super::{form::Form, target::NodeTarget};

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
pub async fn run(data_dir: &Path, form: Form) -> Result<(), Failure> {
    let (link, _) = NodeTarget::local().running(data_dir, "start it with `hubbub serve`").await?;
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
    fn a_node_that_serves_tells_in_spite_of_what() {
        let health = Health { ready: true, reasons: Vec::new(), warnings: vec!["little room".to_owned()] };
        assert_eq!(render(&health), "the node is serving\nwarning: little room");
    }
}

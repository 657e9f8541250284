//! Reports which node was chosen when that is ambiguous: `--config` describes one node by its listen address, while
//! another is running in the default data directory.

use std::path::Path;

use hubbub_base::{config::PartialConfig, datadir::admin_socket, output};
use tokio::time::timeout;

use crate::{
    admin_link::AdminLink,
    commands::{
        Cli, Command,
        export::ExportCommand,
        import::ImportCommand,
        target::{CONNECT_TIMEOUT, DATA_DIR, clients_url, described_elsewhere},
    },
};

/// Whether an operator's command targets the node in the data directory.
fn is_for_data_dir(command: &Command) -> bool {
    let reach = match command {
        Command::Doctor(_) | Command::Backup(_) => return true,
        Command::Health(check) => return check.url.is_none(),
        Command::Status(command) => &command.reach,
        Command::Top(command) => &command.reach,
        Command::Node(command) => &command.reach,
        Command::Shard(command) => &command.reach,
        Command::Room(command) => &command.reach,
        Command::Upgrade(command) => &command.reach,
        Command::User(command) => &command.reach,
        Command::Community(command) => &command.reach,
        Command::Token(command) => &command.reach,
        Command::Search(command) => &command.reach,
        Command::LogLevel(command) => &command.reach,
        Command::Import(import) => {
            import.command.as_ref().map_or(&import.any.reach, |ImportCommand::Jsonl(jsonl)| &jsonl.reach)
        }
        Command::Audit(command) => &command.reach,
        Command::Keys(command) => &command.reach,
        Command::People(command) => &command.reach,
        Command::Export(export) => {
            export.command.as_ref().map_or(&export.reach, |ExportCommand::Jsonl(jsonl)| &jsonl.reach)
        }
        // The other commands need no running node, or choose one themselves.
        _ => return false,
    };
    reach.url.is_none()
}

/// Prints a note when `cli` targets a different node from the one its configuration describes.
pub(super) async fn print_note(cli: &Cli) {
    let Some(file) = cli.config.as_deref().filter(|_| cli.data_dir == Path::new(DATA_DIR)) else { return };
    if !is_for_data_dir(&cli.command) {
        return;
    }
    let Ok(Some(link)) = AdminLink::to_running(&admin_socket(&cli.data_dir)).await else { return };
    let Ok(Ok(here)) = timeout(CONNECT_TIMEOUT, clients_url(&link)).await else { return };
    if let Some(other) = described_elsewhere(&here, &PartialConfig::read(Some(file))).await {
        output::to_stderr(&format!(
            "(this applies to the node in {DATA_DIR}, at {here}; {} describes the one at {other}: specify that \
             node's directory with --data-dir)",
            file.display()
        ));
    }
}

//! The command line.

pub mod at;
pub mod backup;
pub mod bar;
pub mod chat;
pub mod cluster;
pub mod community;
pub mod config;
pub mod doctor;
pub mod drill;
mod examples;
pub mod export;
pub mod file;
pub mod form;
pub mod health;
pub mod import;
mod interrupted;
pub mod job;
pub mod join;
pub mod log_level;
pub mod metrics;
pub mod node_link;
mod paging;
pub mod people;
pub mod region;
pub mod room;
pub mod search;
pub mod security;
pub mod serve;
pub mod storage;
pub mod store;
pub mod target;
pub mod token;
pub mod top;
pub mod user;

use std::{fs, path::PathBuf};

use clap::{Parser, Subcommand};
use hubbub_base::{config::PartialConfig, failure::Failure, output};
use hubbub_client::trust;
use hubbub_storage::ErrorChain;
use hubbub_textfile as textfile;

use self::target::DATA_DIR;

/// A chat cluster for large communities.
#[derive(Debug, Parser)]
#[command(name = "hubbub", version, about, after_help = format!("{}\n\n{EXIT_CODES}", examples::ALL))]
pub struct Cli {
    /// Where the node keeps its files.
    #[arg(long, global = true, value_name = "DIR", default_value = DATA_DIR, env = "HUBBUB_DATA_DIR")]
    pub data_dir: PathBuf,
    /// A configuration file (`hubbub.toml`).
    #[arg(long, global = true, value_name = "FILE", env = "HUBBUB_CONFIG")]
    pub config: Option<PathBuf>,
    /// A PEM file of CA certificates: trust only nodes whose certificate is signed by one of them.
    #[arg(long, global = true, value_name = "FILE", env = "HUBBUB_CA")]
    pub ca: Option<PathBuf>,
    /// What to do.
    #[command(subcommand)]
    pub command: Command,
}

const EXIT_CODES: &str = "Exit codes: 0 success, 1 failure, 2 usage error, 3 node not running, 4 refused, 5 not \
                          found, 6 conflict or in use, 7 damaged or from a newer version, 8 doctor or drill found \
                          a fault";

/// What to do.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Run a node.
    #[command(after_help = examples::SERVE)]
    Serve(serve::Serve),
    /// Create a cluster with this node as its first member. The node must be stopped.
    #[command(after_help = examples::INIT)]
    Init(join::Init),
    /// Add this node to a cluster. The node must be stopped.
    #[command(after_help = examples::JOIN)]
    Join(join::Join),
    /// Show the state of a running node, and of its cluster.
    #[command(after_help = examples::STATUS)]
    Status(cluster::Status),
    /// Monitor the cluster live: nodes, shards, rates, queues and the busiest rooms.
    #[command(after_help = examples::TOP)]
    Top(top::Top),
    /// Diagnose this node, running or stopped, and its cluster, and suggest fixes.
    #[command(after_help = examples::DOCTOR)]
    Doctor(form::Form),
    /// Test that the running installation keeps its guarantees, through every node, in a hidden community.
    #[command(after_help = drill::EXAMPLES)]
    Drill(drill::DrillOptions),
    /// Check whether the node is serving: exit code 0 if it is, otherwise the reason is printed.
    Health(health::HealthCheck),
    /// List, drain and remove members.
    Node(at::At<cluster::NodeCommand>),
    /// List shards, and move one.
    Shard(at::At<cluster::ShardCommand>),
    /// Locate a room, list the busiest rooms, or explain a user's permissions.
    Room(at::At<room::RoomCommand>),
    /// Check and finalize a cluster upgrade.
    Upgrade(at::At<cluster::UpgradeCommand>),
    /// Show which of two regions is active, switch over, or make this region the standby.
    #[command(after_help = region::EXAMPLES)]
    Region(region::Region),
    /// Create, list and change accounts, on a running or a stopped node.
    #[command(after_help = examples::USER)]
    User(user::User),
    /// List communities and transfer their ownership, on a running or a stopped node.
    #[command(after_help = examples::COMMUNITY)]
    Community(community::Community),
    /// Create, list and revoke join tokens for nodes and API tokens for accounts.
    #[command(after_help = examples::TOKEN)]
    Token(token::TokenCommand),
    /// List, scan and remove uploaded files, on a running or a stopped node.
    #[command(after_help = file::EXAMPLES)]
    File(file::Files),
    /// Show which communities, rooms and people fill the disk, on a running or a stopped node.
    #[command(after_help = storage::EXAMPLES)]
    Storage(storage::Storage),
    /// Show, retry and cancel background jobs, on a running or a stopped node.
    #[command(after_help = job::EXAMPLES)]
    Job(job::Jobs),
    /// Import an archive or an export from Slack, Discord, Mattermost and others, on a running or a stopped node.
    #[command(after_help = examples::IMPORT)]
    Import(import::Import),
    /// List imported people, and let members claim them, on a running or a stopped node.
    #[command(after_help = people::EXAMPLES)]
    People(people::People),
    /// Read and verify the security log (not a community's audit log), on a running or a stopped node.
    #[command(after_help = security::AUDIT_EXAMPLES)]
    Audit(security::Audit),
    /// Rotate the keys that sign access tokens, on a running or a stopped node.
    #[command(after_help = security::KEYS_EXAMPLES)]
    Keys(security::Keys),
    /// Back up a node's whole store, running or stopped, and restore it.
    #[command(subcommand, after_help = backup::EXAMPLES)]
    Backup(backup::BackupCommand),
    /// Check, compact or upgrade the store, or move the data of a stopped node to another one.
    #[command(subcommand, after_help = examples::STORE)]
    Store(store::StoreCommand),
    /// Export a community with its files and pages, or as an archive, from a running or a stopped node.
    #[command(after_help = examples::EXPORT)]
    Export(export::Export),
    /// List the available settings, show the current ones, or validate them.
    #[command(subcommand, after_help = examples::CONFIG)]
    Config(config::ConfigCommand),
    /// Show the status of a running node's search index, or rebuild it.
    #[command(after_help = examples::SEARCH)]
    Search(search::Search),
    /// Show or change the log level of a running node.
    #[command(after_help = examples::LOG_LEVEL)]
    LogLevel(log_level::LogLevel),
    /// Print the metrics reference.
    #[command(subcommand)]
    Metrics(metrics::MetricsCommand),
    /// Chat from a terminal.
    #[command(after_help = examples::CHAT)]
    Chat(chat::Chat),
    /// Print a shell completion script.
    Completions {
        /// Which shell.
        shell: clap_complete::Shell,
    },
}

impl Cli {
    /// Runs the command.
    ///
    /// # Errors
    /// One sentence and an exit code.
    pub async fn run(self) -> Result<(), Failure> {
        Box::pin(self.execute()).await
    }

    async fn execute(self) -> Result<(), Failure> {
        if let Some(file) = &self.ca {
            let pem = fs::read(file).map_err(|error| Failure::unread(file, &error))?;
            let wrong = |error| Failure::Failed(ErrorChain(&error).to_string());
            trust::only_pem(&textfile::plain(pem), file).map_err(wrong)?;
        }
        let loaded = || PartialConfig::read(self.config.as_deref());
        let paths = join::NodePaths { data_dir: &self.data_dir, file: self.config.as_deref() };
        match self.command {
            Command::Chat(chat) => chat.run(&self.data_dir, loaded).await,
            Command::Completions { shell } => {
                let mut script = Vec::new();
                clap_complete::generate(
                    shell,
                    &mut <Self as clap::CommandFactory>::command(),
                    "hubbub",
                    &mut script,
                );
                output::line(&String::from_utf8_lossy(&script));
                Ok(())
            }
            Command::Config(command) => command.run(self.config.as_deref()).await,
            Command::LogLevel(options) => options.run(&self.data_dir).await,
            Command::Metrics(command) => {
                command.run();
                Ok(())
            }
            Command::Search(command) => command.run(&self.data_dir).await,
            Command::Serve(options) => options.run(&self.data_dir, loaded()).await,
            Command::Init(options) => options.run(paths, &loaded().finish()?).await,
            Command::Join(options) => options.run(paths, &loaded().finish()?).await,
            Command::Status(options) => options.run(&self.data_dir).await,
            Command::Top(top) => Box::pin(top.run(&self.data_dir)).await,
            Command::Health(check) => health::run(&self.data_dir, check).await,
            Command::Doctor(form) => doctor::run(&self.data_dir, loaded, form).await,
            Command::Drill(options) => Box::pin(options.run(&self.data_dir, loaded)).await,
            Command::Node(command) => command.run(&self.data_dir).await,
            Command::Shard(command) => command.run(&self.data_dir).await,
            Command::Room(command) => command.run(&self.data_dir).await,
            Command::Upgrade(command) => command.run(&self.data_dir).await,
            Command::Region(command) => Box::pin(command.run(&self.data_dir, &loaded().finish()?)).await,
            Command::User(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Community(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Storage(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Job(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::File(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Token(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::People(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Audit(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Keys(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Import(command) => command.run(&self.data_dir, &loaded().finish()?).await,
            Command::Backup(command) => Box::pin(command.run(&self.data_dir, &loaded().finish()?)).await,
            Command::Store(command) => command.run(&self.data_dir, loaded).await,
            Command::Export(command) => command.run(&self.data_dir, &loaded().finish()?).await,
        }
    }
}

#[cfg(test)]
mod tests;

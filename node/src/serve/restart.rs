//! Restarts the node in its own process, so that it needs no supervisor and keeps its process id.
//!
//! A rollback or a lost membership invalidates almost all state in memory. Restarting rebuilds it by a path that every
//! release tests.

use std::{env, net::SocketAddr, os::unix::process::CommandExt as _, path::PathBuf, process::Command};

use hubbub_base::{config::NodeConfig, failure::Failure};

/// The variable that gives the next start the ports that the system chose for this one.
const PORTS: &str = "HUBBUB_RESTARTED_ON";

/// A node that has stopped, and wants to start again.
#[derive(Debug, Clone, Copy)]
pub struct Restart {
    pub(super) public: SocketAddr,
    pub(super) admin: SocketAddr,
}

impl Restart {
    /// Replaces this process by the same command. Returns only if that fails.
    #[must_use]
    pub fn execute(self) -> Failure {
        // The file may have been replaced by an upgrade that has not been started yet.
        let program = env::current_exe().ok().filter(|program| program.exists());
        let mut command = Command::new(program.unwrap_or_else(|| PathBuf::from("/proc/self/exe")));
        let mut arguments = env::args_os();
        command.arg0(arguments.next().unwrap_or_default()).args(arguments);
        let error = command.env(PORTS, format!("{},{}", self.public.port(), self.admin.port())).exec();
        Failure::Failed(format!("cannot restart: start the node again ({error})"))
    }
}

/// Replaces port 0 in `config` by the port that the node had before it restarted.
#[must_use]
pub fn with_earlier_ports(mut config: NodeConfig) -> NodeConfig {
    let earlier = env::var(PORTS).unwrap_or_default();
    for (address, port) in [&mut config.listen.public, &mut config.listen.admin].into_iter().zip(earlier.split(','))
    {
        if address.port() == 0 {
            address.set_port(port.parse().unwrap_or(0));
        }
    }
    config
}

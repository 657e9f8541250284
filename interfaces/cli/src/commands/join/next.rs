//! The commands that an operator types after `init` and `join`, ready for a shell.
//!
//! Pure, except that `free` says which ports are free.

use std::{
    net::{Ipv4Addr, SocketAddr, TcpListener},
    path::{Path, PathBuf},
};

use hubbub_base::config::{NodeConfig, keys::variable, peer_address, setting::masked};
use hubbub_operations::membership::address::{Reachability, reachability};

/// Where a node of this machine has its data and its configuration.
#[derive(Debug, Clone, Copy)]
pub struct NodePaths<'a> {
    /// `--data-dir`.
    pub data_dir: &'a Path,
    /// `--config`, or its environment variable.
    pub file: Option<&'a Path>,
}

/// The default `--data-dir`.
const DEFAULT_DATA_DIR: &str = "./hubbub-data";

impl NodePaths<'_> {
    /// The command line of this node up to the name of the command.
    fn hubbub(&self) -> String {
        let mut line = "hubbub".to_owned();
        if self.data_dir != Path::new(DEFAULT_DATA_DIR) {
            line = format!("{line} --data-dir {}", shell_word(&self.data_dir.display().to_string()));
        }
        if let Some(file) = self.file {
            line = format!("{line} --config {}", shell_word(&file.display().to_string()));
        }
        line
    }

    /// The command that runs this node, which others reach at `address`. It accepts remote clients if it accepts
    /// remote nodes, and avoids the ports of other nodes on this machine.
    pub(super) fn serve(&self, config: &NodeConfig, address: &str, free: impl Fn(SocketAddr) -> bool) -> String {
        let (set, mut ports) = (&config.listen, Ports::after(config, free));
        ports.pass_over(address);
        let public = if ports.is_free(set.public) { set.public } else { ports.next(set.public) };
        let admin = if ports.is_free(set.admin) { set.admin } else { ports.next(set.admin) };
        let public = if set.public.ip().is_loopback() && reachability(address) == Reachability::Others {
            (Ipv4Addr::UNSPECIFIED, public.port()).into()
        } else {
            public
        };
        let mut line = format!("{} serve", self.hubbub());
        for (flag, requested, set) in [("--listen", public, set.public), ("--admin-listen", admin, set.admin)] {
            if requested != set {
                line = format!("{line} {flag} {requested}");
            }
        }
        line
    }
}

/// Ports for clients and operators that no two nodes of this machine share.
struct Ports<F> {
    last: u16,
    free: F,
}

impl<F: Fn(SocketAddr) -> bool> Ports<F> {
    fn after(config: &NodeConfig, free: F) -> Self {
        Self { last: config.listen.public.port().max(config.listen.admin.port()), free }
    }

    /// Skips two ports for each node that joined on this machine before the one at `address`, since those may not
    /// be running yet.
    fn pass_over(&mut self, address: &str) {
        let port = address.rsplit_once(':').and_then(|(_, port)| port.parse::<u16>().ok());
        if let (Reachability::ThisMachine, Some(port)) = (reachability(address), port) {
            let before = port.saturating_sub(peer_address::PORT.saturating_add(1));
            self.last = self.last.saturating_add(before.saturating_mul(2));
        }
    }

    fn is_free(&self, address: SocketAddr) -> bool {
        address.port() == 0 || (self.free)(address)
    }

    /// The next free port on the IP address of `like`.
    fn next(&mut self, like: SocketAddr) -> SocketAddr {
        let found = (self.last.saturating_add(1)..=u16::MAX).find(|port| (self.free)((like.ip(), *port).into()));
        self.last = found.unwrap_or(self.last);
        (like.ip(), self.last).into()
    }
}

/// Whether nobody listens at `address`.
pub(super) fn is_free(address: SocketAddr) -> bool {
    TcpListener::bind(address).is_ok()
}

/// Quotes a word where the shell needs it.
fn shell_word(word: &str) -> String {
    let plain = |letter: char| letter.is_ascii_alphanumeric() || "-_./:@=,+%".contains(letter);
    if !word.is_empty() && word.chars().all(plain) { word.to_owned() } else { quoted(word) }
}

fn quoted(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// A cluster that has just been founded.
#[derive(Debug)]
pub(super) struct NewCluster<'a> {
    /// The founder.
    pub(super) paths: NodePaths<'a>,
    /// Its configuration.
    pub(super) config: &'a NodeConfig,
    /// Where others reach it.
    pub(super) address: &'a str,
    /// The token that lets them in.
    pub(super) token: &'a str,
}

impl NewCluster<'_> {
    /// The commands for this machine and for the next nodes.
    #[must_use]
    pub(super) fn next(&self, free: impl Fn(SocketAddr) -> bool + Copy) -> String {
        let here = format!("Start this node:\n\n  {}\n\n", self.paths.serve(self.config, self.address, free));
        let more = "Then add two or more nodes: a cluster of three survives the failure of one.";
        let next = match reachability(self.address) {
            Reachability::Others => self.on_other_machines(),
            Reachability::Nobody | Reachability::ThisMachine => self.on_this_machine(free),
        };
        let password = if masked(&self.config.store.url) == self.config.store.url {
            ""
        } else {
            "\nReplace PASSWORD with the database password."
        };
        format!("{here}{more} {next}{password}")
    }

    /// The store for the next node, without its password; `host` is how others reach this machine.
    fn store(&self, host: Option<&str>) -> String {
        let mut url = masked(&self.config.store.url).replace("***", "PASSWORD");
        if let Some(host) = host {
            for own in ["localhost", "127.0.0.1", "[::1]"] {
                url = url.replacen(&format!("@{own}"), &format!("@{host}"), 1);
                url = url.replacen(&format!("//{own}"), &format!("//{host}"), 1);
            }
        }
        format!("  export {}={}\n", variable("store.url"), quoted(&url))
    }

    fn join(&self, hubbub: &str) -> String {
        format!("  {hubbub} join --seed {} --token {}", self.address, self.token)
    }

    /// Commands for other machines, where the usual ports are free.
    fn on_other_machines(&self) -> String {
        let host = self.address.rsplit_once(':').map_or(self.address, |(host, _)| host);
        let usual = NodePaths { data_dir: Path::new(DEFAULT_DATA_DIR), file: None };
        let serve = usual.serve(&NodeConfig::default(), self.address, |_| true);
        let store = self.store(Some(host));
        let moved = if store == self.store(None) {
            ""
        } else {
            "\nThe database is on this machine: it must accept connections from the others (`listen_addresses`, \
             `pg_hba.conf`)."
        };
        format!("On each of the other machines:\n\n{store}{}\n  {serve}\n{moved}", self.join("hubbub"))
    }

    /// Commands for this machine, with another directory and other ports for each node.
    fn on_this_machine(&self, free: impl Fn(SocketAddr) -> bool + Copy) -> String {
        let (host, port) = self.address.rsplit_once(':').unwrap_or((self.address, "7400"));
        let port: u16 = port.parse().unwrap_or(peer_address::PORT);
        let mut ports = Ports::after(self.config, free);
        let mut text = "On this machine, each in its own terminal:\n".to_owned();
        for (number, port) in (2..4).zip(port.saturating_add(1)..) {
            let data_dir = PathBuf::from(format!("{}-{number}", self.paths.data_dir.display()));
            let hubbub = NodePaths { data_dir: &data_dir, file: None }.hubbub();
            let (public, admin) = (ports.next(self.config.listen.public), ports.next(self.config.listen.admin));
            text = format!(
                "{text}\n{}{} --advertise {host}:{port}\n  {hubbub} serve --listen {public} --admin-listen {admin}\n",
                self.store(None),
                self.join(&hubbub),
            );
        }
        format!(
            "{text}\nOther machines cannot reach this node at {}. To run nodes on them, set {}=HOST:{port} before \
             you start it, where HOST is an address they can reach, and pass that address as --seed.",
            self.address,
            variable("cluster.advertise"),
        )
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(url: &str) -> NodeConfig {
        let mut config = NodeConfig::default();
        url.clone_into(&mut config.store.url);
        config
    }

    fn next(config: &NodeConfig, paths: NodePaths<'_>, address: &str) -> String {
        NewCluster { paths, config, address, token: "hub1.abc" }.next(|_| true)
    }

    fn usual() -> NodePaths<'static> {
        NodePaths { data_dir: Path::new(DEFAULT_DATA_DIR), file: None }
    }

    /// The commands among the lines.
    fn commands(text: &str) -> Vec<&str> {
        text.lines().filter_map(|line| line.strip_prefix("  ")).collect()
    }

    #[test]
    fn remote_join_command_has_store_token_and_seed() {
        let config = config("postgres://ada:s3cret@db.internal:5432/chat?sslmode=verify-full");
        let text = next(&config, usual(), "chat-1.internal:7400");
        let expected = [
            "hubbub serve --listen 0.0.0.0:8080",
            "export HUBBUB__STORE__URL='postgres://ada:PASSWORD@db.internal:5432/chat?sslmode=verify-full'",
            "hubbub join --seed chat-1.internal:7400 --token hub1.abc",
            "hubbub serve --listen 0.0.0.0:8080",
        ];
        assert_eq!(commands(&text), expected);
        assert!(!text.contains("s3cret") && text.contains("Replace PASSWORD"), "{text}");
    }

    #[test]
    fn local_database_url_uses_reachable_host() {
        let text = next(&config("postgres://ada@localhost/chat"), usual(), "chat-1.internal:7400");
        assert!(text.contains("'postgres://ada@chat-1.internal/chat'") && text.contains("pg_hba.conf"), "{text}");
        assert!(!text.contains("PASSWORD"), "{text}");
    }

    #[test]
    fn local_nodes_get_distinct_directories_and_ports() {
        let config = config("postgres://ada@127.0.0.1/chat");
        let paths = NodePaths { data_dir: Path::new("/srv/my chat"), file: Some(Path::new("hubbub.toml")) };
        let text = NewCluster { paths, config: &config, address: "127.0.0.1:7400", token: "hub1.abc" }
            .next(|address| address.port() != 8083);
        let expected = [
            "hubbub --data-dir '/srv/my chat' --config hubbub.toml serve",
            "export HUBBUB__STORE__URL='postgres://ada@127.0.0.1/chat'",
            "hubbub --data-dir '/srv/my chat-2' join --seed 127.0.0.1:7400 --token hub1.abc --advertise 127.0.0.1:7401",
            "hubbub --data-dir '/srv/my chat-2' serve --listen 127.0.0.1:8082 --admin-listen 127.0.0.1:8084",
            "export HUBBUB__STORE__URL='postgres://ada@127.0.0.1/chat'",
            "hubbub --data-dir '/srv/my chat-3' join --seed 127.0.0.1:7400 --token hub1.abc --advertise 127.0.0.1:7402",
            "hubbub --data-dir '/srv/my chat-3' serve --listen 127.0.0.1:8085 --admin-listen 127.0.0.1:8086",
        ];
        assert_eq!(commands(&text), expected);
        assert!(text.contains("HUBBUB__CLUSTER__ADVERTISE=HOST:7400"), "{text}");
    }

    #[test]
    fn serve_command_uses_free_ports() {
        let config = config("postgres://ada@127.0.0.1/chat");
        let taken = |address: SocketAddr| !(8080..8083).contains(&address.port());
        assert_eq!(
            usual().serve(&config, "127.0.0.1:7401", taken),
            "hubbub serve --listen 127.0.0.1:8083 --admin-listen 127.0.0.1:8084"
        );
        assert_eq!(usual().serve(&config, "127.0.0.1:7400", |_| true), "hubbub serve");
        let founder_runs = |address: SocketAddr| address.port() > 8081;
        assert_eq!(
            usual().serve(&config, "127.0.0.1:7402", founder_runs),
            "hubbub serve --listen 127.0.0.1:8084 --admin-listen 127.0.0.1:8085",
            "the node at port 7401 has the two before, and may not run yet"
        );
    }
}

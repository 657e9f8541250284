//! Where a cluster runs: a network of namespaces that can be cut, or loopback where those are not permitted.
//!
//! Each node has a network namespace, and so does the switch between them. The database and the clients are in the
//! test's namespace at separate addresses, so a node can lose one and keep the other. A cut is a pair of addresses in
//! the switch's firewall.
//!
//! # Invariants
//!
//! * Every name starts with [`PREFIX`] and the test's process id. [`Lab::open`] cleans up only after dead processes.
//! * [`Lab::open`] verifies that cuts work, and otherwise falls back to loopback.

use std::{
    io::Write as _,
    net::{Ipv4Addr, TcpListener, TcpStream},
    path::Path,
    process::{Command, Stdio},
    time::Duration,
};

use anyhow::{Context as _, bail};

/// The prefix of all namespace names.
const PREFIX: &str = "hubbub-lab";
pub const NODES_MAX: usize = 9;
/// The last octets of the clients' and the database's addresses.
const PEOPLE: u8 = 254;
const DATABASE: u8 = 253;
/// The timeout of a probe connection. A local packet takes a millisecond.
const PROBE_TIMEOUT: Duration = Duration::from_millis(700);
/// Ports of a node in the lab's network; each has an address of its own.
const PORTS: Ports = Ports { public: 18_080, admin: 18_081, cluster: 17_400 };
/// The firewall of the switch.
const FIREWALL: &str = "table bridge lab {
  set cut { type ipv4_addr . ipv4_addr; }
  chain cross { type filter hook forward priority 0; policy accept; ip saddr . ip daddr @cut counter drop; }
}
";

/// A place in the lab's network.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    /// A node, from 0.
    Node(usize),
    Database,
}

/// Ports that a node listens on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Ports {
    /// For clients.
    pub public: u16,
    /// For operators.
    pub admin: u16,
    /// For other nodes, UDP.
    pub cluster: u16,
}

#[derive(Debug)]
pub struct Lab {
    nodes: usize,
    network: Option<Network>,
    /// First port of each node on loopback.
    loopback: u16,
}

/// A lab's namespaces.
#[derive(Debug)]
struct Network {
    name: String,
    /// The third octet of its addresses.
    number: u8,
}

impl Network {
    fn of_this_process() -> Self {
        let number = u8::try_from(std::process::id() % 250).unwrap_or(0);
        Self { name: format!("{PREFIX}-{}", std::process::id()), number }
    }
}

fn run(program: &str, arguments: &[&str]) -> anyhow::Result<String> {
    let done = Command::new(program).args(arguments).stdin(Stdio::null()).output();
    let done = done.with_context(|| format!("{program} is not installed"))?;
    if !done.status.success() {
        bail!("{program} {}: {}", arguments.join(" "), String::from_utf8_lossy(&done.stderr).trim());
    }
    Ok(String::from_utf8_lossy(&done.stdout).into_owned())
}

impl Lab {
    /// Creates a lab for `nodes` nodes. Prints the reason if it falls back to loopback.
    #[must_use]
    #[expect(clippy::print_stderr, reason = "reports the fallback to loopback")]
    pub fn open(nodes: usize, loopback: bool) -> Self {
        assert!((1..=NODES_MAX).contains(&nodes), "a lab has 1 to {NODES_MAX} nodes");
        let loopback_from = free_block();
        let mut lab = Self { nodes, network: None, loopback: loopback_from };
        if loopback {
            return lab;
        }
        remove_leftovers();
        lab.network = Some(Network::of_this_process());
        let laid_out = lab.lay_out().and_then(|()| lab.firewall(FIREWALL));
        if let Err(error) = laid_out.and_then(|()| lab.verify_cuts()) {
            lab.remove();
            lab.network = None;
            eprintln!("no namespaces here, so nothing is cut; nodes are on loopback ports ({error:#})");
        }
        lab
    }

    /// Creates a lab with a namespace for each node, but no firewall.
    ///
    /// # Errors
    /// Where namespaces are not permitted.
    pub fn of_machines(nodes: usize) -> anyhow::Result<Self> {
        assert!((1..=NODES_MAX).contains(&nodes), "a lab has 1 to {NODES_MAX} nodes");
        remove_leftovers();
        let lab = Self { nodes, network: Some(Network::of_this_process()), loopback: 0 };
        lab.lay_out()?;
        Ok(lab)
    }

    /// Whether it has a network that can be cut.
    #[must_use]
    pub const fn can_cut(&self) -> bool {
        self.network.is_some()
    }

    #[must_use]
    pub const fn nodes(&self) -> usize {
        self.nodes
    }

    fn lay_out(&self) -> anyhow::Result<()> {
        let Some(Network { name, number }) = &self.network else { return Ok(()) };
        let switch = format!("{name}-sw");
        let ip = |line: &str| run("ip", &line.split_whitespace().collect::<Vec<_>>());
        let plug = |port: &str| ip(&format!("-n {switch} link set {port} master br0 up"));
        ip(&format!("netns add {switch}"))?;
        ip(&format!("-n {switch} link add br0 type bridge"))?;
        ip(&format!("-n {switch} link set br0 up"))?;
        for node in 0..self.nodes {
            let (space, host) = (format!("{name}-n{node}"), node + 1);
            ip(&format!("netns add {space}"))?;
            ip(&format!("-n {switch} link add p{node} type veth peer name eth0 netns {space}"))?;
            plug(&format!("p{node}"))?;
            ip(&format!("-n {space} addr add 10.77.{number}.{host}/24 dev eth0"))?;
            ip(&format!("-n {space} link set eth0 up"))?;
            ip(&format!("-n {space} link set lo up"))?;
        }
        let uplink = self.uplink();
        ip(&format!("link add {uplink} type veth peer name uplink netns {switch}"))?;
        plug("uplink")?;
        // The first address is the source of client connections.
        ip(&format!("addr add 10.77.{number}.{PEOPLE}/24 dev {uplink}"))?;
        ip(&format!("addr add 10.77.{number}.{DATABASE}/24 dev {uplink}"))?;
        ip(&format!("link set {uplink} up"))?;
        Ok(())
    }

    /// Names of interfaces have 15 letters at most.
    fn uplink(&self) -> String {
        format!("hl{}", std::process::id())
    }

    fn firewall(&self, rules: &str) -> anyhow::Result<()> {
        let Some(Network { name, .. }) = &self.network else { return Ok(()) };
        let mut nft = Command::new("ip")
            .args(["netns", "exec", &format!("{name}-sw"), "nft", "-f", "-"])
            .stdin(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .context("ip is not installed")?;
        if let Some(mut rules_in) = nft.stdin.take() {
            rules_in.write_all(rules.as_bytes())?;
        }
        let done = nft.wait_with_output()?;
        if !done.status.success() {
            bail!("nft: {}", String::from_utf8_lossy(&done.stderr).trim());
        }
        Ok(())
    }

    /// Verifies that a cut blocks traffic from the first node to the database, and that healing restores it.
    fn verify_cuts(&self) -> anyhow::Result<()> {
        let listener = TcpListener::bind((self.database(), 0)).context("the lab's address cannot be used")?;
        let port = listener.local_addr()?.port();
        let reached = || {
            let from = self.command(0, Path::new("timeout"));
            let script = format!("exec 3<>/dev/tcp/{}/{port}", self.database());
            let mut from = from;
            from.args(["0.7", "bash", "-c", &script]).stderr(Stdio::null());
            from.status().is_ok_and(|status| status.success())
        };
        if !reached() {
            bail!("the first node does not reach the database's address");
        }
        self.cut(&[(Place::Node(0), Place::Database)])?;
        let cut = !reached();
        self.heal()?;
        if !cut || !reached() {
            bail!("a cut does not block traffic");
        }
        let nobody = (self.address(0), PORTS.public).into();
        match TcpStream::connect_timeout(&nobody, PROBE_TIMEOUT) {
            Err(error) if error.kind() == std::io::ErrorKind::ConnectionRefused => Ok(()),
            other => bail!("clients cannot reach the first node: {other:?}"),
        }
    }

    /// The address of a node, from 0.
    #[must_use]
    pub fn address(&self, node: usize) -> Ipv4Addr {
        let host = u8::try_from(node + 1).expect("a node of the lab");
        self.network.as_ref().map_or(Ipv4Addr::LOCALHOST, |network| Ipv4Addr::new(10, 77, network.number, host))
    }

    #[must_use]
    pub fn ports(&self, node: usize) -> Ports {
        if self.can_cut() {
            return PORTS;
        }
        let first = self.loopback + 3 * u16::try_from(node).expect("a node of the lab");
        Ports { public: first, admin: first + 1, cluster: first + 2 }
    }

    /// The database's address.
    #[must_use]
    pub fn database(&self) -> Ipv4Addr {
        self.network.as_ref().map_or(Ipv4Addr::LOCALHOST, |network| Ipv4Addr::new(10, 77, network.number, DATABASE))
    }

    /// A command that runs in a node's namespace. Its process id is that of `program`.
    #[must_use]
    pub fn command(&self, node: usize, program: &Path) -> Command {
        match &self.network {
            None => Command::new(program),
            Some(Network { name, .. }) => {
                let mut command = Command::new("ip");
                command.args(["netns", "exec", &format!("{name}-n{node}")]).arg(program);
                command
            }
        }
    }

    /// The clients' address, which is never cut off.
    #[must_use]
    pub fn people(&self) -> Ipv4Addr {
        self.network.as_ref().map_or(Ipv4Addr::LOCALHOST, |network| Ipv4Addr::new(10, 77, network.number, PEOPLE))
    }

    /// The namespace of the switch.
    #[must_use]
    pub fn switch(&self) -> String {
        self.network.as_ref().map(|network| format!("{}-sw", network.name)).unwrap_or_default()
    }

    /// The namespace of a node.
    #[must_use]
    pub fn namespace(&self, node: usize) -> String {
        self.network.as_ref().map(|network| format!("{}-n{node}", network.name)).unwrap_or_default()
    }

    /// How many packets all cuts have dropped.
    ///
    /// # Errors
    /// If the firewall's counter cannot be read.
    pub fn dropped(&self) -> anyhow::Result<u64> {
        let rules =
            run("ip", &["netns", "exec", &self.switch(), "nft", "list", "chain", "bridge", "lab", "cross"])?;
        let count = rules.split_whitespace().skip_while(|word| *word != "packets").nth(1);
        Ok(count.context("the firewall has no counter")?.parse()?)
    }

    #[must_use]
    pub fn at(&self, place: Place) -> Ipv4Addr {
        match place {
            Place::Node(node) => self.address(node),
            Place::Database => self.database(),
        }
    }

    /// Drops all packets from the first of each pair to the second.
    ///
    /// # Errors
    /// When the firewall refuses.
    pub fn cut(&self, pairs: &[(Place, Place)]) -> anyhow::Result<()> {
        let pairs: Vec<_> =
            pairs.iter().map(|(from, to)| format!("{} . {}", self.at(*from), self.at(*to))).collect();
        self.firewall(&format!("add element bridge lab cut {{ {} }}\n", pairs.join(", ")))
    }

    /// Ends all cuts.
    ///
    /// # Errors
    /// When the firewall refuses.
    pub fn heal(&self) -> anyhow::Result<()> {
        self.firewall("flush set bridge lab cut\n")
    }

    fn remove(&self) {
        if let Some(Network { name, .. }) = &self.network {
            // The link may not exist. Its peer is removed with the namespace.
            let _ = run("ip", &["link", "del", &self.uplink()]);
            remove_spaces(|space| space.starts_with(&format!("{name}-")));
        }
    }
}

impl Drop for Lab {
    fn drop(&mut self) {
        self.remove();
    }
}

/// Removes the matching namespaces, after killing any nodes left in them.
fn remove_spaces(of: impl Fn(&str) -> bool) {
    let spaces = run("ip", &["netns", "list"]).unwrap_or_default();
    for space in spaces.lines().filter_map(|line| line.split_whitespace().next()).filter(|space| of(space)) {
        for process in run("ip", &["netns", "pids", space]).unwrap_or_default().split_whitespace() {
            let _ = run("kill", &["-KILL", process]);
        }
        let _ = run("ip", &["netns", "del", space]);
    }
}

fn remove_leftovers() {
    remove_spaces(|space| {
        let owner = space.strip_prefix(PREFIX).and_then(|rest| rest.trim_start_matches('-').split('-').next());
        owner.is_some_and(|owner| !Path::new(&format!("/proc/{owner}")).exists())
    });
}

/// Reserves consecutive loopback ports for the largest lab, and returns the first.
fn free_block() -> u16 {
    crate::free_ports(3 * u16::try_from(NODES_MAX).expect("a small number"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn loopback_nodes_get_distinct_ports() {
        let lab = Lab::open(3, true);
        assert!(!lab.can_cut());
        let mut ports: Vec<u16> = (0..3)
            .map(|node| lab.ports(node))
            .flat_map(|ports| [ports.public, ports.admin, ports.cluster])
            .collect();
        ports.dedup();
        assert_eq!(ports.len(), 9);
        assert!(ports.iter().all(|port| *port < 32_768));
    }

    /// Where namespaces are not permitted, the lab says so and is on loopback.
    #[test]
    fn cut_blocks_traffic_until_healed() {
        let lab = Lab::open(2, false);
        let meet = || {
            let listener = lab.command(1, Path::new("true")).status();
            listener.is_ok_and(|status| status.success())
        };
        assert!(meet(), "a program runs where the node is");
        if lab.can_cut() {
            assert_ne!(lab.address(0), lab.address(1));
            lab.cut(&[(Place::Node(0), Place::Database)]).expect("the firewall accepts the rule");
            assert!(lab.verify_cuts().is_err(), "the first node does not reach the database's address");
            lab.heal().expect("the firewall accepts the rule");
            lab.verify_cuts().expect("the link is restored");
        } else {
            assert_eq!(lab.address(0), Ipv4Addr::LOCALHOST);
        }
    }
}

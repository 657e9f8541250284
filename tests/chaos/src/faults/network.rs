//! Partitions, bad links and changed ports. Clients reach every node throughout, which is the worst case.

use std::{net::Ipv4Addr, time::Duration};

use anyhow::{Result, ensure};
use futures_util::future::join_all;
use hubbub_tests::cluster::lab::Place::{self, Database, Node};
use rand::seq::SliceRandom as _;
use tokio::time::timeout;

use super::{injection::Injection, process};
use crate::{
    shell::{Background, Undo, sh},
    site::setting,
    socket::Socket,
    wait::{sleep_ms, within},
};

/// A sender, and a receiver.
type Link = (Place, Place);

/// What a node loses.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Cut {
    Everything,
    Peers,
    Outward,
    Inward,
    /// One peer, which the others still reach.
    OnePeer,
    Database,
}

pub(crate) fn links(at: &Injection<'_>, cut: Cut) -> Vec<Link> {
    let (own, peers) = (Node(at.node), at.others().into_iter().map(Node));
    let both_ways = |other| [(own, other), (other, own)];
    match cut {
        Cut::Everything => peers.chain([Database]).flat_map(both_ways).collect(),
        Cut::Peers => peers.flat_map(both_ways).collect(),
        Cut::Outward => peers.map(|peer| (own, peer)).collect(),
        Cut::Inward => peers.map(|peer| (peer, own)).collect(),
        Cut::OnePeer => peers.take(1).flat_map(both_ways).collect(),
        Cut::Database => both_ways(Database).into(),
    }
}

/// Cuts `links` during `held`.
pub(crate) async fn cut_during(
    at: &Injection<'_>,
    links: &[Link],
    held: impl Future<Output = Result<()>>,
) -> Result<String> {
    let (lab, before) = (&at.members.lab, at.members.lab.dropped()?);
    lab.cut(links)?;
    held.await.and(lab.heal())?;
    let dropped = lab.dropped()? - before;
    ensure!(dropped > 0, "no packet was dropped");
    Ok(format!("{dropped} packets dropped"))
}

/// Cuts each set of links in turn for `milliseconds`.
pub(crate) async fn cut_in_turn(at: &Injection<'_>, sets: &[&[Link]], milliseconds: u64) -> Result<String> {
    let turns = async {
        sleep_ms(milliseconds).await;
        for set in &sets[1..] {
            at.members.lab.heal()?;
            if !set.is_empty() {
                at.members.lab.cut(set)?;
            }
            sleep_ms(milliseconds).await;
        }
        Ok(())
    };
    cut_during(at, sets[0], turns).await
}

/// The new owners open the node's rooms without writing, so that only the epoch can stop its appends.
pub(crate) async fn write_as_former_owner(at: &Injection<'_>) -> Result<String> {
    let (former, other) = (at.community.owner.at(at.node), at.community.owner.at(at.next()));
    let apart = async {
        sleep_ms(process::BEYOND_LEASE_MS).await;
        let attempts = at.rooms.iter().map(async |room| {
            // The room's actor refuses this once it has loaded.
            let _ = other.call(&format!("PUT /rooms/{room}/pins/999999")).await;
            let _ = Socket::following(&other, room).await;
            let _ = former.say(room, "from the minority").await;
        });
        let _ = timeout(Duration::from_secs(4), join_all(attempts)).await;
        Ok(())
    };
    cut_during(at, &links(at, Cut::Peers), apart).await
}

/// For less or more than a lease.
pub(crate) async fn cut(at: &Injection<'_>, cut: Cut) -> Result<String> {
    cut_in_turn(at, &[&links(at, cut)], at.held.as_millis() as u64 * 3).await
}

pub(crate) async fn flap(at: &Injection<'_>) -> Result<String> {
    cut_in_turn(at, &[&links(at, Cut::Peers)[..], &[]].repeat(4), 1_000).await
}

fn all_links(at: &Injection<'_>) -> Vec<Link> {
    let pairs = at.all().into_iter().flat_map(|from| at.all().into_iter().map(move |to| (Node(from), Node(to))));
    pairs.filter(|(from, to)| from != to).collect()
}

/// Cuts all links one by one, and restores them in another order.
pub(crate) async fn cut_one_by_one(at: &Injection<'_>) -> Result<String> {
    let [cutting, healing] = [(); 2].map(|()| {
        let mut links = all_links(at);
        links.shuffle(&mut rand::rng());
        links
    });
    let counts = 1..cutting.len();
    let sets: Vec<_> = counts.clone().map(|n| &cutting[..=n]).chain(counts.map(|n| &healing[n..])).collect();
    cut_in_turn(at, &sets, 8_000 / sets.len() as u64).await
}

/// Routes `links` through `tests/rig/delay.py` with `options`, during `held`.
pub(crate) async fn degrade_during<T>(
    at: &Injection<'_>,
    links: &[Link],
    options: &str,
    held: impl Future<Output = Result<T>>,
) -> Result<String> {
    let (lab, relay) = (&at.members.lab, concat!(env!("CARGO_MANIFEST_DIR"), "/../rig/delay.py"));
    let (switch, router) = (lab.switch(), Ipv4Addr::from_bits(lab.database().to_bits() - 1));
    let _relay = Background::sh(&format!("exec ip netns exec {switch} python3 '{relay}' near far {options}"))?;
    within(30, || async { sh(&format!("ip -n {switch} link set far up")) }).await?;
    let mut undo = vec![Undo(format!("ip -n {switch} rule del iif br0 table 7"))];
    sh(&format!(
        "ip netns exec {switch} sh -c 'cd /proc/sys/net/ipv4; echo 1 >ip_forward; echo 0 | tee conf/*/rp_filter'
         ip -n {switch} link set near up; ip -n {switch} addr replace {router}/24 dev br0
         ip -n {switch} route add default dev near table 7; ip -n {switch} rule add iif br0 table 7"
    ))?;
    for (from, to) in links {
        let Node(from) = from else { continue };
        let route = |verb| format!("ip -n {} route {verb} {} via {router}", lab.namespace(*from), lab.at(*to));
        sh(&route("add"))?;
        undo.insert(0, Undo(route("del")));
    }
    held.await?;
    let packets: u64 =
        sh(&format!("ip netns exec {switch} cat /sys/class/net/far/statistics/rx_packets"))?.parse()?;
    // A new device announces itself with a few.
    ensure!(packets > 10, "only {packets} packets took the bad link");
    Ok(format!("{packets} packets took the bad link"))
}

pub(crate) async fn degrade(at: &Injection<'_>, cut: Cut, options: &str) -> Result<String> {
    let held = async {
        sleep_ms(2_000).await;
        at.hold().await;
        Ok(())
    };
    degrade_during(at, &links(at, cut), options, held).await
}

/// The node's packets leave from another port, as when address translation forgets a mapping.
pub(crate) async fn translate_port(at: &Injection<'_>) -> Result<String> {
    let nft = format!("ip netns exec {} nft", at.members.lab.namespace(at.node));
    let _undo = Undo(format!("{nft} delete table ip moved"));
    let port = at.members.lab.ports(at.node).cluster;
    let outer = port + 100;
    sh(&format!(
        "{nft} -f - <<<'table ip moved {{
           chain leaving {{ type filter hook postrouting priority 0; udp sport {port} counter udp sport set {outer}; }}
           chain arriving {{ type filter hook prerouting priority 0; udp dport {outer} udp dport set {port}; }}
         }}'"
    ))?;
    tokio::time::sleep(at.held * 2).await;
    sh(&format!("{nft} list table ip moved | grep -o 'packets [1-9][0-9]*'"))
}

/// The node restarts on another port, and then on its own again.
pub(crate) async fn move_port(at: &Injection<'_>) -> Result<String> {
    let own = at.members.peer_address(at.node);
    let other = format!("{}:{}", at.members.lab.address(at.node), at.members.lab.ports(at.node).cluster + 1);
    for address in [&other, &own] {
        process::stop(at, at.node).await;
        at.members
            .launch(at.node)
            .environment
            .extend(["cluster.listen", "cluster.advertise"].map(|key| setting(key, address)));
        at.recover().await?;
        within(30, || async {
            ensure!(
                at.members.run_cli(at.next(), &["status", "--json"]).await?.contains(address),
                "the others do not know {address}"
            );
            Ok(())
        })
        .await?;
    }
    Ok(format!("the others knew it at {other}"))
}

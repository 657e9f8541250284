//! Compares evenings with their aims and with each other: sizes, clusters and the Socket.IO peer.

use super::{meter::Phase, run::Evening};
use crate::report::Figure;

const SOCKETIO: &str = "socketio";
const POSTGRES: &str = "hubbub-pg";

/// The figures of the valid ones among `evenings`. Servers are compared at the same size.
pub(crate) fn figures(evenings: &[Evening]) -> Vec<Figure> {
    let mut figures = Vec::new();
    for evening in evenings.iter().filter(|evening| evening.is_valid) {
        let others = || evenings.iter().filter(|other| other.is_valid && other.members == evening.members);
        let label = format!("{}, {} members", evening.name, evening.members);
        figures.extend(own(&label, evening));
        let is_smaller = |other: &&Evening| other.name == evening.name && other.members < evening.members;
        figures.extend(evenings.iter().find(is_smaller).map(|smaller| beside_smaller(&label, evening, smaller)));
        let singles = || others().filter(|other| other.build == evening.build && other.nodes() == 1);
        if let Some(one) = singles().find(|one| one.peer.starts_with(POSTGRES) && evening.nodes() > 1) {
            figures.extend(beside_one_node(&label, evening, one));
        }
        if let Some(peer) = others().find(|other| other.peer == SOCKETIO && evening.peer != SOCKETIO) {
            let what = format!("{label}: members for the same CPU time in the talk, beside Socket.IO");
            figures.extend(ratio(what, peer.talk.cpu_s(), evening.talk.cpu_s()).map(|one| one.at_least(5.0)));
        }
    }
    figures
}

/// `None` where the divisor was too small to be measured.
fn ratio(what: String, value: f64, to: f64) -> Option<Figure> {
    (to > 0.0).then(|| Figure::new(what, value / to, "times"))
}

fn own(label: &str, evening: &Evening) -> Vec<Figure> {
    let Evening { join, open, idle, talk, resume, .. } = evening;
    let figure = |what: &str, measured, unit| Figure::new(format!("{label}: {what}"), measured, unit);
    let statements = |phase: &Phase| {
        let each = evening.per_member(phase.statements? as f64);
        Some(figure(&format!("{}, each", phase.name), each, "statements"))
    };
    let figures = [
        Some(figure("joins", evening.members as f64 / join.wall_s, "a second").at_least(500.0)),
        Some(figure("open, a viewer", open.requests_max as f64, "requests").at_most(8.0)),
        statements(open).map(|one| one.at_most(3.0)),
        Some(figure("memory of a member online", evening.kib_per_member(idle), "KiB").at_most(10.0)),
        Some(figure("the same after the talk", evening.kib_per_member(talk), "KiB").at_most(10.0)),
        talk.delays.get("delivery").map(|delay| figure("p99 of a delivery", delay.p99_ms, "ms").at_most(200.0)),
        Some(figure("renaming, all members", talk.traffic.rename_requests as f64, "requests").at_most(0.0)),
        Some(figure("resume, a viewer", resume.requests_max as f64, "requests").at_most(3.0)),
        Some(figure("resume, each", evening.per_member(resume.traffic.bytes as f64) / 1e3, "kB").at_most(5.0)),
        statements(resume).map(|one| one.at_most(0.2)),
    ];
    figures.into_iter().flatten().collect()
}

/// Unlike the growth within one run, this is not lowered by memory that the set-up used and members reuse.
fn beside_smaller(label: &str, evening: &Evening, smaller: &Evening) -> Figure {
    let kib = evening.talk.node_rss_kib as f64 - smaller.talk.node_rss_kib as f64;
    let what = format!("{label}: memory after the talk for each member beyond {}", smaller.members);
    Figure::new(what, kib / (evening.members - smaller.members) as f64, "KiB").at_most(10.0)
}

fn beside_one_node(label: &str, cluster: &Evening, one: &Evening) -> Vec<Figure> {
    let nodes = cluster.nodes();
    let compare = |(phase, alone): (&Phase, &Phase)| {
        let busiest = phase.node_cpu_s.iter().copied().fold(0.0, f64::max);
        let what = |part: &str| format!("{label}: {}, {part} beside one node", phase.name);
        let node = ratio(what(&format!("busiest node × {nodes}")), busiest * nodes as f64, alone.node_cpu_s[0]);
        let database = ratio(what("CPU time of the database"), phase.database_cpu_s, alone.database_cpu_s);
        [node.map(|one| one.at_most(1.3)), database.map(|one| one.at_most(1.2))]
    };
    busy_phases(cluster, one).flat_map(compare).flatten().collect()
}

fn busy_phases<'a>(one: &'a Evening, other: &'a Evening) -> impl Iterator<Item = (&'a Phase, &'a Phase)> {
    one.phases().into_iter().zip(other.phases()).filter(|(phase, _)| phase.name != "idle")
}

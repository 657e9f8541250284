//! Formats a picture: figures, rows of its tables, and the whole as text.

use hubbub_api::admin::hot::{HotBy, HotRoom, HotRooms};
use hubbub_base::output;

use super::picture::{NodePicture, Picture};

/// Headers of the node table; [`draw`](super::draw) decides the alignment.
pub(super) const NODE_HEADS: [&str; 12] = [
    "NODE", "NAME", "STATE", "ROLE", "SHARDS", "CONNS", "SESSIONS", "EVENTS/s", "DELIV/s", "WAITING", "CPU",
    "MEMORY",
];
/// Headers of the hot room table.
pub(super) const ROOM_HEADS: [&str; 8] =
    ["ROOM", "NAME", "OWNER", "CPU", "DELIV/s", "BYTES/s", "EVENTS/s", "SHARE"];
/// Longest name shown without truncation.
const NAME_CHARS_MAX: usize = 24;
/// A figure is marked as approximate when its uncertainty exceeds this fraction of it.
const UNCERTAINTY_THRESHOLD: f64 = 0.1;

/// Formats a number: no decimals from 10 up, and a suffix such as `k` from 10,000 up.
pub(super) fn number(number: f64) -> String {
    let steps = [(1e10, 1e9, "G"), (1e7, 1e6, "M"), (1e4, 1e3, "k")];
    if let Some((_, worth, letter)) = steps.into_iter().find(|(from, ..)| number >= *from) {
        return format!("{:.1}{letter}", number / worth);
    }
    if number == 0.0 || number >= 10.0 { format!("{number:.0}") } else { format!("{number:.1}") }
}

/// A size in bytes.
pub(super) fn size(bytes: f64) -> String {
    let steps = [(1_073_741_824.0, "GiB"), (1_048_576.0, "MiB"), (1_024.0, "KiB")];
    match steps.into_iter().find(|(worth, _)| bytes >= *worth) {
        Some((worth, unit)) => format!("{:.1} {unit}", bytes / worth),
        None => format!("{bytes:.0} B"),
    }
}

/// CPU time as a share of one core.
pub(super) fn cores(ms_per_s: f64) -> String {
    let percent = ms_per_s / 10.0;
    if percent == 0.0 || percent >= 10.0 { format!("{percent:.0} %") } else { format!("{percent:.1} %") }
}

/// A name that fits its column, without control characters.
fn truncate(name: &str) -> String {
    let printable = name.chars().map(|letter| if letter.is_control() { ' ' } else { letter });
    if name.chars().count() <= NAME_CHARS_MAX {
        return printable.collect();
    }
    printable.take(NAME_CHARS_MAX - 1).chain(['…']).collect()
}

#[expect(clippy::cast_precision_loss, reason = "a figure for people: 53 bits are enough")]
fn count(count: u64) -> String {
    if count < 10_000 { count.to_string() } else { number(count as f64) }
}

/// A row of the table of nodes.
#[expect(clippy::cast_precision_loss, reason = "a figure for people: 53 bits are enough")]
pub(super) fn node(seen: &NodePicture) -> Vec<String> {
    let part = match (seen.leads, seen.votes) {
        (true, _) => "leader",
        (_, true) => "voter",
        _ if seen.stands_by => "standby",
        _ => "",
    };
    let nothing = || "-".to_owned();
    let said = |describe: fn(&hubbub_app::node_status::NodeStatus) -> u64| {
        seen.standing.as_ref().map_or_else(nothing, |said| count(describe(said)))
    };
    vec![
        seen.node.to_string(),
        truncate(seen.name.as_deref().unwrap_or_default()),
        seen.state.clone(),
        part.to_owned(),
        seen.shards.to_string(),
        said(|said| said.connections),
        said(|said| said.sessions),
        seen.rates.map_or_else(nothing, |rates| number(rates.events_per_s)),
        seen.rates.map_or_else(nothing, |rates| number(rates.deliveries_per_s)),
        said(|said| said.appends_waiting),
        seen.rates.map_or_else(nothing, |rates| cores(rates.cpu_ms_per_s)),
        seen.standing.as_ref().map_or_else(nothing, |said| size(said.memory_bytes as f64)),
    ]
}

/// A row of the table of hot rooms.
pub(super) fn room(room: &HotRoom, hot: &HotRooms) -> Vec<String> {
    let (part, whole) = (room.rates.by(hot.by), hot.total.by(hot.by));
    let unsure = if room.unsure_per_s > part * UNCERTAINTY_THRESHOLD { "~" } else { "" };
    let share = if whole > 0.0 { format!("{unsure}{:.0} %", 100.0 * part / whole) } else { String::new() };
    vec![
        room.room.to_string(),
        truncate(room.name.as_deref().unwrap_or_default()),
        room.owner.to_string(),
        cores(room.rates.cpu_ms_per_s),
        number(room.rates.deliveries_per_s),
        size(room.rates.bytes_per_s),
        number(room.rates.events_per_s),
        share,
    ]
}

/// The first line.
pub(super) fn summary(picture: &Picture) -> String {
    let mut parts = vec![picture.cluster.as_ref().map_or("one node".to_owned(), |name| format!("cluster {name}"))];
    if picture.cluster.is_some() {
        let up = picture.nodes.iter().filter(|node| node.state == "up").count();
        parts.push(format!("{up} of {} nodes up", picture.nodes.len()));
        parts.push(picture.leader.map_or("no leader".to_owned(), |leader| format!("leader: node {leader}")));
        parts.push(format!("{} shards, {} moving", picture.shards, picture.moving));
    }
    if let Some(rates) = picture.rates {
        parts.push(format!("{} events/s", number(rates.events_per_s)));
        parts.push(format!("{} deliveries/s", number(rates.deliveries_per_s)));
    }
    parts.join(" · ")
}

/// The heading above the hot rooms.
pub(super) fn about(hot: &HotRooms) -> String {
    let by = match hot.by {
        HotBy::Cpu => format!("measured CPU (all rooms: {})", cores(hot.total.cpu_ms_per_s)),
        HotBy::Deliveries => format!("deliveries (all rooms: {}/s)", number(hot.total.deliveries_per_s)),
        HotBy::Bytes => format!("bytes (all rooms: {}/s)", size(hot.total.bytes_per_s)),
    };
    format!("Hot rooms by {by}, last {} s", hot.period_ms / 1_000)
}

/// What is wrong with the cluster and its nodes, a sentence each.
pub(super) fn problems(picture: &Picture) -> Vec<String> {
    let of_nodes =
        picture.nodes.iter().filter_map(|node| Some(format!("node {}: {}", node.node, node.trouble.as_ref()?)));
    picture.waits_for.iter().cloned().chain(of_nodes).collect()
}

/// The hot rooms as text.
pub(super) fn rooms(hot: &HotRooms) -> String {
    let rows: Vec<_> = hot.rooms.iter().map(|entry| room(entry, hot)).collect();
    let table = if rows.is_empty() { "no room activity".to_owned() } else { output::table(&ROOM_HEADS, &rows) };
    format!("{}\n{table}", about(hot))
}

/// The whole picture as text, for use without a terminal.
pub(super) fn page(picture: &Picture) -> String {
    let nodes: Vec<_> = picture.nodes.iter().map(node).collect();
    let mut lines = vec![summary(picture)];
    lines.extend(problems(picture));
    lines.extend([String::new(), output::table(&NODE_HEADS, &nodes), String::new(), rooms(&picture.hot)]);
    lines.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::top::picture::tests::sample;

    #[test]
    fn numbers_are_human_readable() {
        let numbers = [0.0, 0.04, 2.5, 99.6, 9_999.0, 12_345.0, 82_000.0, 12_345_678.0, 2e10];
        let expected = ["0", "0.0", "2.5", "100", "9999", "12.3k", "82.0k", "12.3M", "20.0G"];
        assert_eq!(numbers.map(number), expected);
        assert_eq!([0.0, 800.0, 15_000_000.0].map(size), ["0 B", "800 B", "14.3 MiB"]);
        assert_eq!([0.0, 5.0, 1_500.0].map(cores), ["0 %", "0.5 %", "150 %"]);
        assert_eq!(truncate("a name that is far too long to be shown"), "a name that is far too …");
        assert_eq!(truncate("red\u{1b}[31m\nalert"), "red [31m alert");
    }

    #[test]
    fn picture_renders_as_plain_text() {
        let picture = Picture::of(Some(&sample(1_000, 100, 5_000)), &sample(3_000, 600, 165_000));
        let page = page(&picture);
        let expected = "\
cluster lab · 2 of 3 nodes up · leader: node 1 · 256 shards, 4 moving · 250 events/s · 80.0k deliveries/s
node 2: does not answer
node 3: cut off

NODE  NAME    STATE  ROLE    SHARDS  CONNS  SESSIONS  EVENTS/s  DELIV/s  WAITING  CPU   MEMORY
1     node-1  up     leader  85      1200   1500      250       80.0k    3        80 %  144.0 MiB
2     node-2  up     voter   85      -      -         -         -        -        -     -
3     node-3  down   voter   85      -      -         -         -        -        -     -

Hot rooms by measured CPU (all rooms: 100 %), last 42 s
ROOM           NAME     OWNER  CPU    DELIV/s  BYTES/s   EVENTS/s  SHARE
0000000000001  general  1      50 %   80.0k    14.3 MiB  2.5       50 %
0000000000002  so what  1      12 %   19.2k    3.4 MiB   2.5       ~12 %
0000000000003           1      0.0 %  6.4      1.2 KiB   2.5       0 %";
        assert_eq!(page, expected);
    }
}

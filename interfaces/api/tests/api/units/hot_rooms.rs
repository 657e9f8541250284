//! Combining the nodes' reports of hot rooms.

use std::time::Duration;

use hubbub_actors::hot::{Cost, Counted, HotReport};
use hubbub_api::admin::hot::{HotBy, combine};
use hubbub_protocol::ids::{NodeId, RoomId};

fn counted(room: u64, deliveries: u64, cpu_ms: u64) -> Counted {
    let cost =
        Cost { events: 1, deliveries, bytes: deliveries * 100, cpu_ns: cpu_ms * 1_000_000, ..Cost::default() };
    Counted { room: RoomId::from_raw(room), cost, unsure: 0 }
}

fn report(seconds: u64, rooms: Vec<Counted>) -> HotReport {
    let mut total = Cost::default();
    rooms.iter().for_each(|counted| total += counted.cost);
    HotReport { period: Duration::from_secs(seconds), total, rooms }
}

#[test]
fn room_costs_are_summed_across_nodes() {
    let reports = [
        (NodeId(1), report(10, vec![counted(7, 1_000, 50), counted(8, 900, 200)])),
        (NodeId(2), report(20, vec![counted(7, 1_000, 50)])),
    ];
    let (total, rooms) = combine(HotBy::Deliveries, &reports);
    assert_eq!(total.deliveries_per_s, 240.0);
    let order: Vec<_> = rooms.iter().map(|(room, sum)| (room.raw(), sum.rates.deliveries_per_s)).collect();
    assert_eq!(order, [(7, 150.0), (8, 90.0)]);
    assert_eq!(rooms[0].1.nodes, [NodeId(1), NodeId(2)]);
    let (_, rooms) = combine(HotBy::Cpu, &reports);
    let order: Vec<_> = rooms.iter().map(|(room, sum)| (room.raw(), sum.rates.cpu_ms_per_s)).collect();
    assert_eq!(order, [(8, 20.0), (7, 7.5)]);
}

#[test]
fn zero_period_counts_as_one_second() {
    let reports = [(NodeId(1), HotReport { period: Duration::ZERO, ..report(0, vec![counted(7, 10, 1)]) })];
    assert_eq!(combine(HotBy::Bytes, &reports).0.bytes_per_s, 1_000.0);
}

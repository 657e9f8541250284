//! `GET /v1/admin/rooms/hot`: the rooms that cost the cluster most, by busy time, deliveries or bytes.
//!
//! Each node reports the rooms that it orders or has followers for, and the costs are summed here. docs/trouble.md,
//! "Finding a hot room", explains the figures and their accuracy.

use std::{collections::HashMap, time::Duration};

use axum::{Json, extract::State};
use clap::ValueEnum;
use hubbub_actors::hot::{Cost, HotReport, Measure};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, NodeId, RoomId},
    rest::limit_of,
};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout_at};

use crate::{
    error::ApiResult,
    extract::{query::ApiQuery, signed_in::Operator},
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![hot]
}

/// The measure to rank rooms by.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize, ValueEnum)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum HotBy {
    /// Time at work, as measured: actors, relays, and the writes to sockets.
    #[default]
    Cpu,
    /// Events times those they were handed to.
    Deliveries,
    /// Bytes handed to connections.
    Bytes,
}

impl HotBy {
    /// Its name in a query string.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Cpu => "cpu",
            Self::Deliveries => "deliveries",
            Self::Bytes => "bytes",
        }
    }

    const fn measure(self) -> Measure {
        match self {
            Self::Cpu => Measure::Cpu,
            Self::Deliveries => Measure::Deliveries,
            Self::Bytes => Measure::Bytes,
        }
    }

    /// Converts a count to the unit that clients see: milliseconds for time, otherwise a plain number.
    #[expect(clippy::cast_precision_loss, reason = "a figure for people: 53 bits are enough")]
    fn in_client_unit(self, counted: u64) -> f64 {
        match self {
            Self::Cpu => counted as f64 / 1e6,
            Self::Deliveries | Self::Bytes => counted as f64,
        }
    }
}

/// What to report.
#[derive(Debug, Clone, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct HotQuery {
    /// The measure to rank rooms by; `cpu` when absent.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", param(inline))]
    pub by: HotBy,
    /// How many rooms, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
}

/// Rates per second.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct HotRates {
    /// Busy milliseconds of one core, so 10 is 1%. Measured in wall-clock time. Covers the room's actor, its relays
    /// including their socket writes, and a share of the connections' deferred writes in proportion to its
    /// deliveries.
    pub cpu_ms_per_s: f64,
    /// Events multiplied by the connections they were delivered to.
    pub deliveries_per_s: f64,
    /// Bytes handed to connections, as JSON.
    pub bytes_per_s: f64,
    /// Events committed.
    pub events_per_s: f64,
}

/// A room, and what it cost.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct HotRoom {
    /// The room, or the log of a community.
    pub room: RoomId,
    /// Its name; null for conversations, and for the log of a community.
    pub name: Option<String>,
    /// The community it belongs to.
    pub community: Option<CommunityId>,
    /// The node that orders it.
    pub owner: NodeId,
    /// The nodes that reported it.
    pub nodes: Vec<NodeId>,
    /// What was counted.
    #[serde(flatten)]
    pub rates: HotRates,
    /// How much higher the true rate may be, in the measure used for ranking.
    pub unsure_per_s: f64,
}

/// The rooms that cost most.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct HotRooms {
    /// The measure used for ranking.
    pub by: HotBy,
    /// The period that the figures cover, in milliseconds.
    pub period_ms: u64,
    /// What all rooms of all nodes cost together.
    pub total: HotRates,
    /// Most expensive first.
    pub rooms: Vec<HotRoom>,
    /// Nodes that did not respond within 1.5 s, so their share is missing. Members that are down are not queried.
    pub silent: Vec<NodeId>,
}

/// The shortest period that costs are divided by, so that a node that has just started does not report unfounded
/// rates.
const PERIOD_MIN: Duration = Duration::from_secs(1);
/// Total time allowed for reading room names; a hung store would take seconds for each.
const NAMES_TIMEOUT: Duration = Duration::from_millis(500);

fn rounded(number: f64) -> f64 {
    (number * 1e3).round() / 1e3
}

impl HotRates {
    fn add(&mut self, cost: &Cost, seconds: f64) {
        let per_s = |by: HotBy| by.in_client_unit(cost.by(by.measure())) / seconds;
        self.cpu_ms_per_s += per_s(HotBy::Cpu);
        self.deliveries_per_s += per_s(HotBy::Deliveries);
        self.bytes_per_s += per_s(HotBy::Bytes);
        self.events_per_s += HotBy::Deliveries.in_client_unit(cost.events) / seconds;
    }

    /// The rate for the measure `by`.
    #[must_use]
    pub const fn by(&self, by: HotBy) -> f64 {
        match by {
            HotBy::Cpu => self.cpu_ms_per_s,
            HotBy::Deliveries => self.deliveries_per_s,
            HotBy::Bytes => self.bytes_per_s,
        }
    }

    fn rounded(self) -> Self {
        Self {
            cpu_ms_per_s: rounded(self.cpu_ms_per_s),
            deliveries_per_s: rounded(self.deliveries_per_s),
            bytes_per_s: rounded(self.bytes_per_s),
            events_per_s: rounded(self.events_per_s),
        }
    }
}

/// The combined reports of all nodes for one room.
#[derive(Debug, Default, PartialEq)]
pub struct CombinedRoom {
    pub rates: HotRates,
    pub unsure_per_s: f64,
    pub nodes: Vec<NodeId>,
}

/// Sums the nodes' reports, with the most expensive rooms first.
pub fn combine(by: HotBy, reports: &[(NodeId, HotReport)]) -> (HotRates, Vec<(RoomId, CombinedRoom)>) {
    let (mut total, mut rooms) = (HotRates::default(), HashMap::<RoomId, CombinedRoom>::new());
    for (node, report) in reports {
        let seconds = report.period.max(PERIOD_MIN).as_secs_f64();
        total.add(&report.total, seconds);
        for counted in &report.rooms {
            let known = rooms.entry(counted.room).or_default();
            known.rates.add(&counted.cost, seconds);
            known.unsure_per_s += by.in_client_unit(counted.unsure) / seconds;
            known.nodes.push(*node);
        }
    }
    let mut rooms: Vec<_> = rooms.into_iter().collect();
    rooms.sort_by(|(a, left), (b, right)| right.rates.by(by).total_cmp(&left.rates.by(by)).then(a.cmp(b)));
    (total.rounded(), rooms)
}

/// The rooms that have cost most recently, by busy time, deliveries or bytes.
#[route(
    get, path = "/v1/admin/rooms/hot", tag = "admin", params(HotQuery),
    responses((status = 200, description = "The rooms, the dearest first", body = HotRooms))
)]
async fn hot(
    State(app): State<App>,
    _: Operator,
    ApiQuery(HotQuery { by, limit }): ApiQuery<HotQuery>,
) -> ApiResult<Json<HotRooms>> {
    let limit = limit_of(limit)?;
    let (mut reports, mut silent) = (Vec::new(), Vec::new());
    for (node, report) in app.hub.hot_rooms(by.measure()).await {
        match report {
            Some(report) => reports.push((node, report)),
            None => silent.push(node),
        }
    }
    let period = reports.iter().map(|(_, report)| report.period).max().unwrap_or_default();
    let (total, ranked) = combine(by, &reports);
    let (mut rooms, named_until) = (Vec::with_capacity(limit), Instant::now() + NAMES_TIMEOUT);
    for (room, CombinedRoom { rates, unsure_per_s, nodes }) in ranked.into_iter().take(limit) {
        // An unreadable name must not fail the report. After the deadline, only cached names are included.
        let facts = timeout_at(named_until, app.hub.metadata_cache().room(room)).await;
        let facts = facts.ok().and_then(Result::ok).flatten();
        let owner = app.placement.ownership(app.placement.shard_bits().shard_of(room)).owner;
        rooms.push(HotRoom {
            room,
            name: facts.as_ref().map(|facts| facts.name.clone()).filter(|name| !name.is_empty()),
            community: facts.as_ref().and_then(|facts| facts.community),
            owner,
            nodes,
            rates: rates.rounded(),
            unsure_per_s: rounded(unsure_per_s),
        });
    }
    let period_ms = u64::try_from(period.as_millis()).unwrap_or(u64::MAX);
    Ok(Json(HotRooms { by, period_ms, total, rooms, silent }))
}

//! Rate limits: leaky buckets, one per user or address.
//!
//! A bucket is a single number, the time at which it will be empty (the generic cell rate algorithm). The pure
//! function [`Limit::take`] advances it.
//!
//! A node without a cache counts only its own requests. With one, [`shared`] adds up the requests of all nodes in
//! the background; while the cache is unreachable, each node allows its share of a limit.
//!
//! # Invariants
//!
//! * At most `burst` requests pass at once, and one per `every_ms` in the long run. Across nodes that share a
//!   cache, this holds after a delay of one round.
//! * Each kind of bucket holds a bounded number of keys. On overflow all its buckets are reset, so the limit is
//!   briefly less strict but memory never grows.

mod buckets;
mod limit;
mod per_user;
pub mod shared;

use std::{
    net::{IpAddr, Ipv4Addr, Ipv6Addr},
    sync::Arc,
};

use hubbub_protocol::{ids::UserId, ports::Placement, time::Timestamp};
use hubbub_storage::{HintCache, NoCache};

use self::buckets::Buckets;

pub use self::limit::{Decision, Limit};
pub use self::{
    buckets::BucketKey,
    per_user::{KeyLimit, UserLimit},
};

/// Password guesses for one account from one address: 10 at once, then one every 6 s.
const LOGIN_BY_NAME: Limit = Limit { burst: 10, every_ms: 6_000 };
/// Sign-ins, registrations and the like from one address: 60 at once, then one a second; people
/// behind one router share it.
const LOGIN_BY_ADDRESS: Limit = Limit { burst: 60, every_ms: 1_000 };
/// Requests of one user: 600 at once, then 100 a second.
const USER: Limit = Limit { burst: 600, every_ms: 10 };

/// Pages of published rooms rendered for one address: 300 at once, then 20 a second. Crawlers request fewer, and
/// cached pages do not count.
const PAGES: Limit = Limit { burst: 300, every_ms: 50 };

/// Unauthenticated requests from one address: 1,000 at once, then 100 a second. A first page makes 40.
const UNAUTHENTICATED: Limit = Limit { burst: 1_000, every_ms: 10 };
/// New connections from one address: 500 at once, then 50 a second.
pub const CONNECTIONS: Limit = Limit { burst: 500, every_ms: 20 };

/// Whether an address is the one that programs on the node's machine connect from. It is not limited in its
/// connections, since it may be a proxy that is not configured as one.
#[must_use]
pub fn is_own_machine(address: IpAddr) -> bool {
    [IpAddr::from(Ipv4Addr::LOCALHOST), Ipv6Addr::LOCALHOST.into()].contains(&address.to_canonical())
}

/// An address as a rate-limit key. IPv6 is counted by /64, since one client controls the whole prefix.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ClientNetwork(pub(super) u128);

impl From<IpAddr> for ClientNetwork {
    fn from(address: IpAddr) -> Self {
        match address.to_canonical() {
            IpAddr::V4(address) => Self(address.to_ipv6_mapped().to_bits()),
            IpAddr::V6(address) => Self(address.to_bits() >> 64 << 64),
        }
    }
}

/// All limits of the REST interface.
#[derive(Debug)]
pub struct Limits {
    on: bool,
    cache: Arc<dyn HintCache>,
    /// Provides the number of nodes; `None` on a single node.
    placement: Option<Arc<dyn Placement>>,
    login_by_name: Buckets<(ClientNetwork, String)>,
    login_by_address: Buckets<ClientNetwork>,
    user: Buckets<UserId>,
    /// Counted per node.
    pages: Buckets<ClientNetwork>,
    strangers: Buckets<ClientNetwork>,
}

impl Limits {
    /// Creates empty buckets for one node. Unless `on`, every request passes and no headers are written.
    #[must_use]
    pub fn new(on: bool) -> Self {
        Self::with_cache(on, Arc::new(NoCache), None)
    }

    /// Creates buckets that are counted across all nodes that share `cache`.
    #[must_use]
    pub fn shared(on: bool, cache: Arc<dyn HintCache>, placement: Arc<dyn Placement>) -> Self {
        Self::with_cache(on, cache, Some(placement))
    }

    fn with_cache(on: bool, cache: Arc<dyn HintCache>, placement: Option<Arc<dyn Placement>>) -> Self {
        let counted = cache.status().configured;
        Self {
            on,
            cache,
            placement,
            login_by_name: Buckets::new(LOGIN_BY_NAME, counted),
            login_by_address: Buckets::new(LOGIN_BY_ADDRESS, counted),
            user: Buckets::new(USER, counted),
            pages: Buckets::new(PAGES, false),
            strangers: Buckets::new(UNAUTHENTICATED, false),
        }
    }

    /// The number to divide a limit by: the node count while the cache is unreachable, otherwise one.
    fn divided_by(&self) -> u32 {
        let others = || self.placement.as_ref().map_or(0, |placement| placement.live_peers().len());
        let status = self.cache.status();
        let others = if status.configured && status.open { others() } else { 0 };
        u32::try_from(others).unwrap_or(u32::MAX).saturating_add(1)
    }

    /// Counts a request from a signed-in user; `None` when limits are off.
    #[must_use]
    pub fn user(&self, user: UserId, now: Timestamp) -> Option<Decision> {
        self.on.then(|| self.user.take(user, now, self.divided_by()))
    }

    /// Counts a page of a published room that must be rendered for `address`; `None` when limits are off.
    #[must_use]
    pub fn page(&self, address: Option<IpAddr>, now: Timestamp) -> Option<Decision> {
        Some(self.pages.take(address.filter(|_| self.on)?.into(), now, 1))
    }

    /// Counts an unauthenticated request. Returns whether its address has made too many.
    #[must_use]
    pub fn is_flooding(&self, address: IpAddr, now: Timestamp) -> bool {
        self.on && self.strangers.take(address.into(), now, 1).allowed().is_err()
    }

    /// Counts an anonymous request from `address`, and against the account `name` if given. Returns the decision of
    /// the first bucket that refuses, otherwise of the fuller one. `None` when limits are off or the request came
    /// over the node's own socket.
    #[must_use]
    pub fn anonymous(&self, address: Option<IpAddr>, name: Option<&str>, now: Timestamp) -> Option<Decision> {
        let address: ClientNetwork = address.filter(|_| self.on)?.into();
        let nodes = self.divided_by();
        let whole = self.login_by_address.take(address, now, nodes);
        let Some(name) = name.filter(|_| whole.retry_after_ms.is_none()) else {
            return Some(whole);
        };
        let name = name.chars().take(64).collect();
        let one = self.login_by_name.take((address, name), now, nodes);
        let narrower = one.retry_after_ms.is_some() || one.remaining < whole.remaining;
        Some(if narrower { one } else { whole })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const THREE: Limit = Limit { burst: 3, every_ms: 1_000 };

    #[test]
    fn limit_allows_burst_then_one_per_interval() {
        let mut bucket = Timestamp(0);
        let mut request = |ms| {
            let (empty_at, decision) = THREE.take(bucket, Timestamp(ms));
            bucket = empty_at;
            (decision.remaining, decision.retry_after_ms)
        };
        assert_eq!(request(10_000), (2, None));
        assert_eq!(request(10_000), (1, None));
        assert_eq!(request(10_000), (0, None));
        assert_eq!(request(10_000), (0, Some(1_000)));
        assert_eq!(request(10_999), (0, Some(1)));
        assert_eq!(request(11_000), (0, None));
        assert_eq!(request(20_000), (2, None));
    }

    #[test]
    fn bucket_filled_under_fast_clock_is_reset() {
        let (now, day) = (Timestamp(100_000_000), 86_400_000);
        let (tomorrow, _) = THREE.take(Timestamp(0), now.plus_ms(day));
        let (empty_at, decision) = THREE.take(tomorrow, now);
        assert_eq!((empty_at, decision.remaining, decision.retry_after_ms), (now.plus_ms(1_000), 2, None));
    }

    #[test]
    fn login_limit_per_name_is_stricter_than_per_address() {
        let limits = Limits::new(true);
        let address = Some("192.0.2.1".parse().expect("an address"));
        let request = |name: &str| limits.anonymous(address, Some(name), Timestamp(0));
        for _ in 0..10 {
            assert_eq!(request("ada").and_then(|d| d.retry_after_ms), None);
        }
        assert_eq!(request("ada").and_then(|d| d.retry_after_ms), Some(6_000));
        assert_eq!(request("bob").and_then(|d| d.retry_after_ms), None);
    }

    #[test]
    fn addresses_of_one_network_share_a_bucket() {
        let near = |text: &str| ClientNetwork::from(text.parse::<IpAddr>().expect("an address"));
        assert_eq!(near("2001:db8::1"), near("2001:db8::ffff"));
        assert_ne!(near("2001:db8::1"), near("2001:db8:0:1::1"));
        assert_ne!(near("192.0.2.1"), near("192.0.2.2"));
        assert_eq!(near("192.0.2.1"), near("::ffff:192.0.2.1"));
    }

    #[test]
    fn disabled_limits_allow_everything() {
        let limits = Limits::new(false);
        let address = Some("192.0.2.1".parse().expect("an address"));
        assert_eq!(limits.anonymous(address, None, Timestamp(0)), None);
        assert_eq!(limits.user(UserId::from_raw(1), Timestamp(0)), None);
    }

    #[test]
    fn node_shares_add_up_to_limit() {
        let six = Limit { burst: 6, every_ms: 1_000 };
        assert_eq!(six.share(3), Limit { burst: 2, every_ms: 3_000 });
        assert_eq!((six.share(1), six.share(0)), (six, six));
        assert_eq!(six.share(3).full_ms(), six.full_ms());
        assert_eq!(six.share(100).burst, 1, "everyone may ask once");
    }
}

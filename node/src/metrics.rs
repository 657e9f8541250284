//! A node's metrics: `/metrics`.
//!
//! * [`catalog`] declares every metric; [`reference`](mod@reference) generates docs/metrics.md from it.
//! * [`collect`] reads the [`meters`](hubbub_app::meters), [`hubbub_actors::meter`] and the rest of the node into a
//!   [`page`] at each scrape.
//!
//! # Invariant
//!
//! * Every exported metric is declared, and its series are bounded by lists that are fixed when the node starts.

pub mod catalog;
pub mod collect;
pub mod page;
pub mod reference;

use prometheus::{
    Encoder, Registry, TextEncoder,
    core::{Collector, Desc},
    proto::MetricFamily,
};

pub use self::collect::Parts;

/// The metrics of a node.
#[derive(Debug)]
pub struct Metrics(Registry);

/// Adapts [`Parts`] to the registry.
struct MetricCollector {
    parts: Parts,
    descriptions: Vec<Desc>,
}

impl Collector for MetricCollector {
    fn desc(&self) -> Vec<&Desc> {
        self.descriptions.iter().collect()
    }

    fn collect(&self) -> Vec<MetricFamily> {
        self.parts.page().into_families()
    }
}

impl Metrics {
    /// Creates the metrics of a node with these parts.
    ///
    /// # Errors
    /// A metric is declared incorrectly, which a test would catch first.
    pub fn new(parts: Parts) -> Result<Self, prometheus::Error> {
        let registry = Registry::new();
        let described = catalog::all().map(|metric| {
            let labels = metric.labels.iter().map(|label| (*label).to_owned()).collect();
            Desc::new(metric.name.to_owned(), metric.help.to_owned(), labels, std::collections::HashMap::new())
        });
        let descriptions = described.collect::<Result<Vec<_>, _>>()?;
        registry.register(Box::new(MetricCollector { parts, descriptions }))?;
        Ok(Self(registry))
    }

    /// The metrics of a node that does not serve yet, in Prometheus' text format.
    ///
    /// # Errors
    /// As [`Metrics::text`].
    pub fn while_waiting(stands_by: bool) -> Result<Vec<u8>, prometheus::Error> {
        let mut page = page::Page::default();
        page.flag(catalog::WAITING, &[], true);
        page.flag(catalog::REGION_STANDING_BY, &[], stands_by);
        page.count(catalog::INFO, &[env!("CARGO_PKG_VERSION")], 1);
        TextEncoder::new().encode_to_string(&page.into_families()).map(String::into_bytes)
    }

    /// The current values, in Prometheus' text format.
    ///
    /// # Errors
    /// A name or a value cannot be encoded.
    pub fn text(&self) -> Result<Vec<u8>, prometheus::Error> {
        let mut text = Vec::new();
        TextEncoder::new().encode(&self.0.gather(), &mut text)?;
        Ok(text)
    }
}

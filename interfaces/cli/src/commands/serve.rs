//! `hubbub serve`: run a node.

use std::{net::SocketAddr, path::Path};

use clap::{Args, ValueEnum};
use hubbub::{
    serve::{self, restart},
    traces::Traces,
};
use hubbub_base::{
    config::{PartialConfig, address, values::Registration},
    failure::Failure,
    logs,
};

/// On or off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Switch {
    /// On.
    On,
    /// Off.
    Off,
}

/// Options of `serve`. Each goes ahead of the environment, and that ahead of the file.
#[derive(Debug, Args)]
pub struct Serve {
    /// Address and port for clients [default: 127.0.0.1:8080].
    #[arg(long, value_name = "ADDR", value_parser = address::of_flag)]
    pub listen: Option<SocketAddr>,
    /// The node's public domain name: it obtains a certificate automatically and listens on ports 443 and 80.
    #[arg(long, value_name = "NAME")]
    pub domain: Option<String>,
    /// File with the certificate for TLS, in PEM [default: none].
    #[arg(long, value_name = "FILE")]
    pub tls_cert: Option<String>,
    /// File with its private key, in PEM [default: none].
    #[arg(long, value_name = "FILE")]
    pub tls_key: Option<String>,
    /// Address and port for health and metrics [default: 127.0.0.1:8081].
    #[arg(long, value_name = "ADDR", value_parser = address::of_flag)]
    pub admin_listen: Option<SocketAddr>,
    /// Who may create an account [default: invite].
    #[arg(long, value_enum)]
    pub registration: Option<Registration>,
    /// Where data is stored [default: sqlite, in the data directory].
    #[arg(long, value_name = "URL")]
    pub store: Option<String>,
    /// Milliseconds between a client's heartbeats [default: 30000].
    #[arg(long, value_name = "N")]
    pub heartbeat_ms: Option<u64>,
    /// Lifetime of an access token, in seconds [default: 900].
    #[arg(long, value_name = "SECONDS")]
    pub access_ttl: Option<u64>,
    /// Whether clients are rate-limited. Off is for tests only [default: on].
    #[arg(long, value_enum)]
    pub rate_limits: Option<Switch>,
}

impl Serve {
    /// Runs the node until it is told to stop.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn run(self, data_dir: &Path, loaded: PartialConfig) -> Result<(), Failure> {
        let loaded = self.apply_to(loaded);
        let warnings: Vec<String> = loaded.warnings().iter().map(ToString::to_string).collect();
        let config = restart::with_earlier_ports(loaded.finish()?);
        let levels = logs::begin(&config.log).map_err(|error| Failure::Usage(format!("`log.filter`: {error}")))?;
        warnings.iter().for_each(|warning| tracing::warn!("{warning}"));
        let traces = Traces::start(&config);
        let served = serve::serve(data_dir, config, levels).await;
        traces.flush().await;
        match served? {
            Some(restart) => Err(restart.execute()),
            None => Ok(()),
        }
    }

    fn apply_to(self, loaded: PartialConfig) -> PartialConfig {
        let registration = self.registration.and_then(|who| who.to_possible_value());
        loaded
            .flag("--listen", "listen.public", self.listen.map(|address| address.to_string()))
            .flag("--domain", "listen.domain", self.domain.map(|name| name.trim_end_matches('.').to_lowercase()))
            .flag("--tls-cert", "listen.tls_cert", self.tls_cert)
            .flag("--tls-key", "listen.tls_key", self.tls_key)
            .flag("--admin-listen", "listen.admin", self.admin_listen.map(|address| address.to_string()))
            .flag("--registration", "auth.registration", registration.map(|value| value.get_name().to_owned()))
            .flag("--store", "store.url", self.store)
            .flag("--heartbeat-ms", "edge.heartbeat_ms", self.heartbeat_ms)
            .flag("--access-ttl", "auth.access_ttl_s", self.access_ttl)
            .flag("--rate-limits", "edge.rate_limits", self.rate_limits.map(|switch| switch == Switch::On))
    }
}

//! Finds the node that a command is for, the same way for all commands.
//!
//! | given | the node |
//! |---|---|
//! | `--url` | that one |
//! | nothing, or `--data-dir` | the one running on the data directory; its socket reports where clients reach it |
//! | no data directory there | for chat commands: the one at the listen address in the configuration (`--config`), with a notice |
//!
//! A notice is also printed if the configuration describes a different node from the one in the default data
//! directory.

use std::{
    io::Read,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    path::{Path, PathBuf},
    time::Duration,
};

use clap::Args;
use hubbub_base::{
    config::{NodeConfig, Origin, PartialConfig, keys::KEYS},
    datadir::{DataDir, admin_socket},
    failure::Failure,
    output,
};
use hubbub_textfile as textfile;
use serde::Deserialize;
use tokio::{net::TcpStream, time::timeout};

use super::node_link::{Access, NodeLink};
use crate::admin_link::AdminLink;

/// Largest token file, in bytes; our tokens have about 400, and twice that in UTF-16.
const TOKEN_FILE_BYTES_MAX: u64 = 16 * 1024;

/// A node elsewhere, instead of the one of the data directory.
#[derive(Debug, Clone, Args)]
pub struct NodeTarget {
    /// The URL of a running node, such as `http://127.0.0.1:8080`, to use instead of the one in `--data-dir`.
    #[arg(long, global = true, value_name = "URL", env = "HUBBUB_URL", value_parser = parse_url)]
    pub url: Option<String>,
    /// An access token, as printed by `hubbub token`.
    #[arg(long, global = true, env = "HUBBUB_TOKEN", hide_env_values = true)]
    pub token: Option<String>,
    /// A file containing the access token, which keeps it hidden from other users.
    #[arg(long, global = true, value_name = "FILE", conflicts_with = "token")]
    pub token_file: Option<PathBuf>,
}

impl NodeTarget {
    /// The node of the data directory.
    #[must_use]
    pub const fn local() -> Self {
        Self { url: None, token: None, token_file: None }
    }

    /// The token, from whichever option supplied it.
    ///
    /// # Errors
    /// [`Failure::Usage`] if none was given, [`Failure::NotFound`] or [`Failure::Failed`] for a file that cannot be
    /// read.
    pub fn token(&self) -> Result<String, Failure> {
        if let Some(path) = &self.token_file {
            let unread = |error: std::io::Error| Failure::unread(path, &error);
            let mut bytes = Vec::new();
            let file = std::fs::File::open(path).map_err(unread)?;
            file.take(TOKEN_FILE_BYTES_MAX).read_to_end(&mut bytes).map_err(unread)?;
            let text = textfile::decode(&bytes).map_err(|error| unread(error.into()))?;
            return Ok(text.trim().to_owned());
        }
        let missing = || {
            Failure::Usage(
                "an access token is missing: pass one with --token, --token-file or the variable HUBBUB_TOKEN; \
                 create one with `hubbub token NAME`"
                    .to_owned(),
            )
        };
        let token = self.token.as_deref().map(str::trim).filter(|token| !token.is_empty());
        token.map(str::to_owned).ok_or_else(missing)
    }

    /// A link to a running node's operator interface, and the node's address for clients. `instead` is the advice
    /// to show if no node is running.
    ///
    /// # Errors
    /// [`Failure::NotRunning`] if no node is running on the data directory, or any error from the link.
    pub async fn running(&self, data_dir: &Path, instead: &str) -> Result<(AdminLink, String), Failure> {
        if let Some(url) = self.url.clone() {
            let link = AdminLink::Remote { url: url.clone(), token: self.token()?, client: client()? };
            return Ok((link, url));
        }
        let link = AdminLink::to_running(&admin_socket(data_dir)).await?;
        let link = link.ok_or_else(|| not_running(data_dir, instead))?;
        let url = clients_url(&link).await?;
        Ok((link, url))
    }

    /// The target node's address for clients.
    ///
    /// # Errors
    /// [`Failure::NotRunning`] if no node is running on the given data directory, or any error from the link.
    pub async fn address(
        &self,
        data_dir: &Path,
        config: impl FnOnce() -> PartialConfig,
    ) -> Result<String, Failure> {
        if let Some(url) = self.url.clone() {
            return Ok(url);
        }
        // Users of `chat` need not be able to read the node's directory.
        let is_named = data_dir != Path::new(DATA_DIR);
        match AdminLink::to_running(&admin_socket(data_dir)).await {
            Ok(Some(link)) => {
                let here = clients_url(&link).await?;
                let other = if is_named { None } else { described_elsewhere(&here, &config()).await };
                if let Some(other) = &other {
                    output::to_stderr(&format!("(using the node at {other}, not the one in {DATA_DIR})"));
                }
                return Ok(other.unwrap_or(here));
            }
            Ok(None) if is_named || data_dir.exists() => {
                return Err(not_running(data_dir, "start it with `hubbub serve`, or specify another with --url"));
            }
            Err(failure) if is_named => return Err(failure),
            Ok(None) | Err(_) => {}
        }
        let config = config().finish()?;
        let url = url_of(&config.listen.public.to_string(), config.listen.has_tls());
        output::to_stderr(&format!("(no node is running in {}: using the one at {url})", data_dir.display()));
        Ok(url)
    }

    /// A link to the node's operator interface, for a command that may be the first to write to its store.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn link(&self, data_dir: &Path, config: &NodeConfig) -> Result<NodeLink, Failure> {
        self.link_for(Access::Create, data_dir, config).await
    }

    /// The same for a command that needs `access`.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub async fn link_for(
        &self,
        access: Access,
        data_dir: &Path,
        config: &NodeConfig,
    ) -> Result<NodeLink, Failure> {
        match self.remote_link()? {
            Some(link) => Ok(link),
            None => NodeLink::open(data_dir, config, access).await,
        }
    }

    fn remote_link(&self) -> Result<Option<NodeLink>, Failure> {
        let Some(url) = self.url.clone() else { return Ok(None) };
        Ok(Some(NodeLink::remote(AdminLink::Remote { url, token: self.token()?, client: client()? })))
    }
}

/// Parses a node's address as users type it.
pub(super) fn parse_url(text: &str) -> Result<String, String> {
    let url = hubbub_client::address::url(text);
    let host = url.split_once("://").and_then(|(_, rest)| rest.split([':', '/']).next()).unwrap_or_default();
    // A bare port would parse as a 32-bit address, and `http:/host` as a host called `http`.
    let is_slip = host.bytes().all(|byte| byte.is_ascii_digit()) || matches!(host, "http" | "https");
    let known = reqwest::Url::parse(&url)
        .is_ok_and(|url| matches!(url.scheme(), "http" | "https") && url.has_host() && url.username().is_empty());
    if known && !is_slip {
        Ok(url)
    } else {
        Err("expected the URL of a node, such as http://127.0.0.1:8080".to_owned())
    }
}

fn not_running(data_dir: &Path, instead: &str) -> Failure {
    let other = if DataDir::has_data(data_dir) {
        ""
    } else {
        "; if it is running elsewhere, specify its directory with --data-dir"
    };
    Failure::NotRunning(format!("no node is running in {}: {instead}{other}", data_dir.display()))
}

/// Where clients reach the node of `link`.
pub(crate) async fn clients_url(link: &AdminLink) -> Result<String, Failure> {
    if let AdminLink::Remote { url, .. } = link {
        return Ok(url.clone());
    }
    let settings: Listening = link.get("/v1/admin/settings").await?;
    Ok(url_of(&settings.listen, settings.tls))
}

/// The part of a node's settings that says where it listens.
#[derive(Debug, Deserialize)]
struct Listening {
    listen: String,
    /// Absent if the node has no TLS, or its release predates TLS support.
    #[serde(default)]
    tls: bool,
}

pub(super) fn client() -> Result<Box<reqwest::Client>, Failure> {
    let client = hubbub_client::trust::http().build();
    client.map(Box::new).map_err(|error| Failure::Failed(format!("TLS cannot be set up: {error}")))
}

/// Where a client on this machine reaches a node that listens on `address`.
fn url_of(address: &str, tls: bool) -> String {
    let scheme = if tls { "https" } else { "http" };
    let port =
        address.parse().ok().filter(|known: &SocketAddr| known.ip().is_unspecified()).map(|known| known.port());
    port.map_or_else(|| format!("{scheme}://{address}"), |port| format!("{scheme}://localhost:{port}"))
}

/// The default data directory.
pub(crate) const DATA_DIR: &str = "./hubbub-data";

/// Connection timeout; if it expires, no notice is printed.
pub(crate) const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// The client address of the node that the file of `config` describes, if that node is running and is not the one
/// at `here`.
pub(crate) async fn described_elsewhere(here: &str, config: &PartialConfig) -> Option<String> {
    let key = KEYS.iter().find(|key| key.name == "listen.public")?;
    let Origin::File(_) = config.origin(key) else { return None };
    let listen = &config.config().listen;
    let url = url_of(&listen.public.to_string(), listen.has_tls());
    if url == here {
        return None;
    }
    let ip = if listen.public.ip().is_unspecified() { IpAddr::V4(Ipv4Addr::LOCALHOST) } else { listen.public.ip() };
    let connected = timeout(CONNECT_TIMEOUT, TcpStream::connect(SocketAddr::new(ip, listen.public.port()))).await;
    matches!(connected, Ok(Ok(_))).then_some(url)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wildcard_listener_is_reached_on_loopback() {
        assert_eq!(url_of("127.0.0.1:8080", false), "http://127.0.0.1:8080");
        assert_eq!(url_of("0.0.0.0:8080", false), "http://localhost:8080");
        assert_eq!(url_of("[::]:80", false), "http://localhost:80");
        assert_eq!(url_of("[::1]:80", false), "http://[::1]:80");
    }

    #[test]
    fn invalid_url_is_refused_before_connecting() {
        for text in ["127.0.0.1:8080", "localhost:8080", "[::1]:8080", "https://chat.example/hub", "10.example"] {
            assert!(parse_url(text).is_ok(), "{text}");
        }
        let slips = [
            "",
            "8080",
            ":8080",
            "http:/127.0.0.1:8080",
            "http//127.0.0.1",
            "ftp://chat.example",
            "ada:x@chat.example",
        ];
        for text in slips {
            assert!(parse_url(text).is_err_and(|why| why.contains("http://127.0.0.1:8080")), "{text}");
        }
    }
}

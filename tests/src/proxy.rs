//! Real proxies with the configurations of `deploy/`, started by `tests/proxies`.

use tempfile::TempDir;

use crate::{Node, authority::Authority, free_ports, script};

/// A proxy private to one test.
#[derive(Debug)]
pub struct Proxy {
    folder: TempDir,
    port: u16,
}

impl Proxy {
    /// Starts `haproxy` or `nginx` in front of `node`, with a certificate from `authority`.
    ///
    /// # Panics
    /// When it does not start; the panic says what it said, or how to install it.
    #[must_use]
    pub fn start(kind: &str, node: &Node, authority: &Authority) -> Self {
        let folder = TempDir::with_prefix("hubbub-proxy-").expect("a temporary folder");
        for name in ["cert.pem", "key.pem"] {
            std::fs::copy(authority.file(name), folder.path().join(name)).expect("something was signed");
        }
        // The second port is for plain HTTP.
        let port = free_ports(2);
        let path = folder.path().display().to_string();
        script::run("proxies", &["start", kind, &path, &port.to_string(), &node.port().to_string()], None);
        Self { folder, port }
    }

    /// The URL for clients.
    #[must_use]
    pub fn url(&self) -> String {
        format!("https://127.0.0.1:{}", self.port)
    }

    /// The plain HTTP URL.
    #[must_use]
    pub fn clear_url(&self) -> String {
        format!("http://127.0.0.1:{}", self.port + 1)
    }
}

impl Drop for Proxy {
    fn drop(&mut self) {
        script::run("proxies", &["stop", &self.folder.path().display().to_string()], None);
    }
}

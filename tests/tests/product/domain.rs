//! `listen.domain`: a certificate from a real authority (Pebble), and the files of certbot.

use std::{
    env,
    net::TcpStream,
    os::unix::fs::symlink,
    path::PathBuf,
    process::{Child, Command, Stdio},
    time::Duration,
};

use hubbub_tests::{Node, authority::Authority, free_port, free_ports};
use reqwest::{Certificate, Client, redirect::Policy, tls::TlsInfo};
use serde_json::json;

const DOMAIN: &str = "chat.test";

/// A program that ends with the test.
struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        // It may have ended by itself.
        drop(self.0.kill().and_then(|()| self.0.wait()));
    }
}

/// An ACME server that issues twelve-second certificates, and validates every name at loopback port `http`.
struct Pebble {
    own: Authority,
    ports: u16,
    _programs: [Running; 2],
}

impl Pebble {
    async fn start(http: u16) -> Self {
        let found =
            Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/pebble")).arg("path").output().expect("our script");
        assert!(found.status.success(), "{found:?}");
        let folder = PathBuf::from(String::from_utf8_lossy(&found.stdout).trim());
        let (own, ports) = (Authority::new(), free_ports(4));
        own.sign(1);
        let at = |offset: u16| format!("127.0.0.1:{}", ports + offset);
        let config = json!({"pebble": {
            "listenAddress": at(0), "managementListenAddress": at(1), "httpPort": http, "tlsPort": http,
            "certificate": own.file("cert.pem"), "privateKey": own.file("key.pem"), "certificateValidityPeriod": 12,
        }});
        std::fs::write(own.file("pebble.json"), config.to_string()).expect("a writable folder");
        let run = |name: &str, arguments: &[&str]| {
            let mut command = Command::new(folder.join(name));
            command.args(arguments).envs([("PEBBLE_VA_NOSLEEP", "1"), ("PEBBLE_WFE_NONCEREJECT", "0")]);
            Running(command.stdout(Stdio::null()).spawn().expect("it starts"))
        };
        let names = [
            "-dns01",
            &at(2),
            "-management",
            &at(3),
            "-defaultIPv6",
            "",
            "-http01",
            "",
            "-https01",
            "",
            "-tlsalpn01",
            "",
        ];
        let file = own.file("pebble.json").display().to_string();
        let programs =
            [run("pebble-challtestsrv", &names), run("pebble", &["-config", &file, "-dnsserver", &at(2)])];
        for offset in 0..4 {
            until(async || TcpStream::connect(at(offset)).ok()).await;
        }
        Self { own, ports, _programs: programs }
    }

    fn settings(&self, http: u16) -> String {
        let (port, ca_file) = (self.ports, self.own.file("ca.pem"));
        format!(
            "[listen]\ndomain = '{DOMAIN}'\nhttp = '127.0.0.1:{http}'\n[acme]\ndirectory = 'https://127.0.0.1:{port}/dir'\nca_file = {ca_file:?}"
        )
    }

    async fn root(&self) -> Vec<u8> {
        let own = client(&std::fs::read(self.own.file("ca.pem")).expect("a root"));
        let root =
            own.get(format!("https://127.0.0.1:{}/roots/0", self.ports + 1)).send().await.expect("it answers");
        root.bytes().await.expect("a certificate").into()
    }
}

async fn until<T>(mut look: impl AsyncFnMut() -> Option<T>) -> T {
    for _ in 0..600 {
        match look().await {
            Some(found) => return found,
            None => tokio::time::sleep(Duration::from_millis(100)).await,
        }
    }
    panic!("it did not happen within a minute");
}

/// A client that trusts only `root`, finds the domain on loopback, and makes a new handshake for each request.
fn client(root: &[u8]) -> Client {
    // Another test may have done so.
    drop(tokio_rustls::rustls::crypto::ring::default_provider().install_default());
    let builder = Client::builder().no_proxy().tls_certs_only(Certificate::from_pem(root).ok()).tls_info(true);
    builder.resolve(DOMAIN, ([127, 0, 0, 1], 0).into()).redirect(Policy::none()).build().expect("a client")
}

/// The certificate that a node shows, once it is trusted, and the response's `Strict-Transport-Security`.
async fn shown(root: &[u8], url: &str) -> Option<(Vec<u8>, bool)> {
    let response = client(root).get(url).send().await.ok()?;
    let certificate = response.extensions().get::<TlsInfo>()?.peer_certificate()?.to_vec();
    Some((certificate, response.headers().contains_key("strict-transport-security")))
}

#[tokio::test]
async fn heavy_acme_certificate_is_issued_and_renewed_and_http_redirects() {
    let http = free_port();
    let pebble = Pebble::start(http).await;
    let (node, root) = (Node::configured(&pebble.settings(http)), pebble.root().await);
    let origin = format!("https://{DOMAIN}:{}", node.port());
    assert!(
        node.startup_log().iter().any(|line| line.contains(&format!("{origin}/setup#"))),
        "{:?}",
        node.startup_log()
    );

    let (first, is_strict) = until(async || shown(&root, &origin).await).await;
    assert!(is_strict);
    let plain =
        client(&root).get(format!("http://{DOMAIN}:{http}//evil.example/a?b")).send().await.expect("it answers");
    assert_eq!(
        (plain.status().as_u16(), plain.headers()["location"].to_str().expect("a text")),
        (308, &*format!("{origin}//evil.example/a?b"))
    );
    until(async || shown(&root, &origin).await.filter(|(now, _)| *now != first)).await;
}

#[tokio::test]
async fn unreachable_challenge_port_is_reported() {
    let (pebble, http) = (Pebble::start(free_port()).await, free_port());
    let node = Node::configured(&pebble.settings(http));
    node.log_with(&["there is no new certificate for chat.test", "open port 80"]).await;
    let plain =
        client(&pebble.root().await).get(format!("http://127.0.0.1:{http}/")).send().await.expect("it answers");
    assert_eq!(plain.status(), 503);
    assert!(plain.text().await.expect("a text").contains("open port 80"));
}

#[tokio::test]
async fn certbot_folder_reloads_when_symlinks_change() {
    let authority = Authority::new();
    let (live, root) = (authority.file("live"), std::fs::read(authority.file("ca.pem")).expect("a root"));
    std::fs::create_dir(&live).expect("a writable folder");
    let renew = |number: u64| {
        authority.sign(number);
        for (made, name) in [("cert", "fullchain"), ("key", "privkey")] {
            std::fs::rename(authority.file(&format!("{made}.pem")), authority.file(&format!("{name}{number}.pem")))
                .expect("a writable folder");
            drop(std::fs::remove_file(live.join(format!("{name}.pem"))));
            symlink(format!("../{name}{number}.pem"), live.join(format!("{name}.pem"))).expect("a writable folder");
        }
    };
    renew(1);
    let node = Node::fresh(&["--tls-cert", &live.display().to_string()]);
    let (first, _) = shown(&root, &node.url()).await.expect("it is trusted");
    renew(2);
    until(async || shown(&root, &node.url()).await.filter(|(now, _)| *now != first)).await;
}

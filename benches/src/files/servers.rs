//! A node and an nginx, and transfers to both by the same client.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Stdio,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail, ensure};
use hubbub_client::rest::Rest;
use hubbub_protocol::rest::{File, UploadSlot};
use hubbub_tests::{PASSWORD, free_port};
use serde_json::json;
use tokio::{
    net::TcpStream,
    process::{Child, Command},
    time::sleep,
};

use crate::server::Server;

/// Starts a server, which ends when the result is dropped.
async fn listening(command: &mut Command, port: u16) -> Result<Child> {
    let child = command
        .stderr(Stdio::null())
        .kill_on_drop(true)
        .spawn()
        .with_context(|| format!("starting {command:?}"))?;
    for _ in 0..600 {
        if TcpStream::connect(("127.0.0.1", port)).await.is_ok() {
            return Ok(child);
        }
        sleep(Duration::from_millis(50)).await;
    }
    bail!("{command:?} does not listen")
}

/// Runs curl, and returns the time that its transfer took.
async fn curl(url: &str, header: &str, upload: Option<&Path>) -> Result<Duration> {
    let mut curl = Command::new("curl");
    curl.args(["-sSf", "-o", "/dev/null", "-w", "%{time_total}", "-H", header, url]).kill_on_drop(true);
    let done = curl
        .args(upload.into_iter().flat_map(|file| [Path::new("-T"), file]))
        .output()
        .await
        .context("starting curl")?;
    ensure!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    Ok(Duration::from_secs_f64(String::from_utf8(done.stdout)?.parse()?))
}

/// A node that stores files in a folder, and a signed-in user.
pub(super) struct Node {
    _server: Server,
    pub(super) pid: u32,
    pub(super) rest: Rest,
    url: String,
    authorization: String,
}

impl Node {
    pub(super) async fn start(binary: &Path, folder: &Path) -> Result<Self> {
        let (port, mut serve) = (free_port(), Command::new(binary));
        serve.args(["serve", "--listen", &format!("127.0.0.1:{port}"), "--admin-listen", "127.0.0.1:0"]);
        serve.args(["--registration", "open", "--rate-limits", "off", "--data-dir"]).arg(folder.join("node"));
        // The port opens before the node is ready, so wait for its log line.
        let (server, url) = (Server::start("the node", serve).await?, format!("http://127.0.0.1:{port}"));
        let token = Rest::new(&url).register("ada", PASSWORD).await?.access_token;
        let (pid, rest) = (server.pid(), Rest::new(&url).with_token(&token));
        Ok(Self { _server: server, pid, rest, url, authorization: format!("Authorization: Bearer {token}") })
    }

    /// Uploads a file in one request. Returns its id, the time until it was stored, and until it was ready.
    pub(super) async fn upload(&self, file: &Path) -> Result<(String, Duration, Duration)> {
        let request =
            json!({"name": "file", "type": "application/octet-stream", "size": fs::metadata(file)?.len()});
        let slot: UploadSlot = self.rest.post("/v1/files", &request).await?;
        let url = format!("{}{}", self.url, slot.upload.url);
        let (sent, began) =
            (curl(&url, "Content-Type: application/octet-stream", Some(file)).await?, Instant::now());
        let done: File = self.rest.post(&format!("/v1/files/{}/complete", slot.id), &json!({})).await?;
        ensure!(done.state.is_ready(), "the file is not ready: {done:?}");
        Ok((slot.id.to_string(), sent, sent + began.elapsed()))
    }

    pub(super) async fn download(&self, id: &str) -> Result<Duration> {
        curl(&format!("{}/v1/files/{id}", self.url), &self.authorization, None).await
    }
}

/// A single-process nginx that accepts `PUT`.
pub(super) struct Nginx {
    _process: Child,
    root: PathBuf,
    port: u16,
}

impl Nginx {
    pub(super) async fn start(folder: &Path) -> Result<Self> {
        let (root, port) = (folder.join("nginx"), free_port());
        fs::create_dir(&root)?;
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map(|kind| format!("{kind}_temp_path .;"))
            .concat();
        let config = format!(
            "daemon off; master_process off; pid pid; events {{}} http {{ access_log off; sendfile on; {temporary} \
             client_max_body_size 0; server {{ listen 127.0.0.1:{port}; root .; dav_methods PUT; }} }}"
        );
        fs::write(root.join("nginx.conf"), config)?;
        let mut nginx =
            Command::new(if Path::new("/usr/sbin/nginx").exists() { "/usr/sbin/nginx" } else { "nginx" });
        nginx.args(["-e", "stderr", "-c", "nginx.conf", "-p"]).arg(&root);
        Ok(Self { _process: listening(&mut nginx, port).await?, root, port })
    }

    /// Times an upload and a download. The upload includes an fsync, as a node's does.
    pub(super) async fn upload_and_download(&self, file: &Path, number: usize) -> Result<(Duration, Duration)> {
        let url = format!("http://127.0.0.1:{}/{number}", self.port);
        let (sent, began) =
            (curl(&url, "Content-Type: application/octet-stream", Some(file)).await?, Instant::now());
        fs::File::open(self.root.join(number.to_string()))?.sync_all()?;
        Ok((sent + began.elapsed(), curl(&url, "Accept: */*", None).await?))
    }
}

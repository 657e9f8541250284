//! A private S3 server and clamd for a test, from `tests/file-servers`.

use std::{
    fs,
    net::TcpStream,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    thread,
    time::{Duration, Instant},
};

use tempfile::TempDir;

use crate::{free_port, script, secrets};

/// The bucket's secret key.
pub const SECRET_KEY: &str = "secret-key-of-the-test-bucket";

/// A server's process, which ends when this is dropped.
#[derive(Debug)]
struct Process(Child);

impl Process {
    #[expect(clippy::disallowed_methods, reason = "the test has nothing to do until its server listens")]
    fn start(name: &str, arguments: &[&str], port: u16) -> Self {
        let mut command = Command::new(script::run("file-servers", &["path", name], None));
        let child = command.args(arguments).stdout(Stdio::null()).stderr(Stdio::null()).spawn();
        let (process, begun) = (Self(child.expect("the server starts")), Instant::now());
        while TcpStream::connect(("127.0.0.1", port)).is_err() {
            assert!(begun.elapsed() < Duration::from_secs(60), "{name} {arguments:?} does not listen");
            thread::sleep(Duration::from_millis(20));
        }
        process
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// The files below a folder, sorted.
#[must_use]
pub fn files_below(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut files: Vec<_> =
        entries.flat_map(|path| if path.is_dir() { files_below(&path) } else { vec![path] }).collect();
    files.sort();
    files
}

/// Waits until there are `count` files below a folder. A node removes uploads and temporary files after it has answered.
///
/// # Panics
/// On timeout.
pub async fn until_files_below(folder: &Path, count: usize) {
    let begun = Instant::now();
    while files_below(folder).len() != count {
        assert!(begun.elapsed() < Duration::from_secs(30), "not {count} files: {:?}", files_below(folder));
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// An S3 server with the bucket `chat`.
#[derive(Debug)]
pub struct Bucket {
    _process: Process,
    folder: TempDir,
    pub endpoint: String,
}

impl Bucket {
    #[must_use]
    pub fn start() -> Self {
        let (folder, port) = (TempDir::new().expect("a temporary folder"), free_port());
        fs::create_dir(folder.path().join("chat")).expect("a writable folder");
        secrets::plant("bucket-key", SECRET_KEY);
        let (root, address, keys) =
            (folder.path().display().to_string(), format!("127.0.0.1:{port}"), format!("hubbub,{SECRET_KEY}"));
        let arguments = ["serve", "s3", &root, "--addr", &address, "--auth-key", &keys, "--config", ""];
        Self { _process: Process::start("rclone", &arguments, port), folder, endpoint: format!("http://{address}") }
    }

    /// Deletes the object that is stored in `file`. The server would not notice if the file itself were removed.
    ///
    /// # Panics
    /// When that fails.
    pub fn remove(&self, file: &Path) {
        let object = format!(":s3:{}", file.strip_prefix(self.folder.path()).expect("one of its files").display());
        let mut command = Command::new(script::run("file-servers", &["path", "rclone"], None));
        command.args([
            "deletefile",
            &object,
            "--config",
            "",
            "--s3-provider",
            "Other",
            "--s3-endpoint",
            &self.endpoint,
        ]);
        command.args(["--s3-access-key-id", "hubbub", "--s3-secret-access-key", SECRET_KEY]);
        let done = command.output().expect("rclone starts");
        assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    }

    /// The `[files]` section of a node that uses the server at `endpoint`.
    #[must_use]
    pub fn settings_for(endpoint: &str) -> String {
        format!(
            "[files]\nurl = \"s3://chat/ours\"\nendpoint = \"{endpoint}\"\naccess_key = \"hubbub\"\nsecret_key = \"{SECRET_KEY}\"\n"
        )
    }

    /// The `[files]` section of a node that uses it.
    #[must_use]
    pub fn settings(&self) -> String {
        Self::settings_for(&self.endpoint)
    }

    /// Where it keeps the objects of such a node.
    #[must_use]
    pub fn objects(&self) -> PathBuf {
        self.folder.path().join("chat/ours")
    }
}

/// A clamd that knows only the signatures that it is started with.
#[derive(Debug)]
pub struct Clamd {
    process: Option<Process>,
    folder: TempDir,
    port: u16,
}

impl Default for Clamd {
    fn default() -> Self {
        Self { process: None, folder: TempDir::new().expect("a temporary folder"), port: free_port() }
    }
}

impl Clamd {
    /// Restarts clamd so that it flags every file containing one of `marks`.
    ///
    /// # Panics
    /// When it does not start.
    pub fn start(&mut self, marks: &[&str]) {
        self.stop();
        let (folder, port) = (self.folder.path().display(), self.port);
        let hex = |mark: &str| mark.bytes().map(|byte| format!("{byte:02x}")).collect::<Vec<_>>().concat();
        let signatures: Vec<_> = marks.iter().map(|mark| format!("Test.Mark:0:*:{}\n", hex(mark))).collect();
        fs::write(format!("{folder}/test.ndb"), signatures.concat()).expect("a writable folder");
        let config = format!("{folder}/clamd.conf");
        let settings = format!(
            "Foreground yes\nTCPAddr 127.0.0.1\nTCPSocket {port}\nDatabaseDirectory {folder}\nTemporaryDirectory {folder}\n"
        );
        fs::write(&config, settings).expect("a writable folder");
        self.process = Some(Process::start("clamd", &["--config-file", &config], port));
    }

    /// Kills it.
    pub fn stop(&mut self) {
        self.process = None;
    }

    /// The line of the `[files]` section that names it.
    #[must_use]
    pub fn setting(&self) -> String {
        format!("scanner = \"127.0.0.1:{}\"\n", self.port)
    }
}

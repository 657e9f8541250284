//! Runs the commands of docs/cluster.md for a first cluster verbatim.
//!
//! Each machine is a network namespace, so the manual's ports are free. Only placeholders are substituted: the database
//! password, the token and the host names.

use std::{
    fs,
    io::{BufRead, BufReader},
    net::TcpStream,
    path::Path,
    process::{Child, Command, Output, Stdio},
    sync::mpsc,
    thread,
    time::{Duration, Instant},
};

use hubbub_tests::{
    cluster::lab::Lab,
    postgres::{Server, sql},
    program,
};
use tempfile::TempDir;

/// How long a command may take on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(60);
/// Lines of a node's log that wait to be read.
const LINES_MAX: usize = 1_024;

/// Machines of a network of their own.
#[expect(clippy::print_stderr, reason = "reports that the test is skipped")]
fn machines(number: usize) -> Option<Lab> {
    let lab = Lab::of_machines(number);
    lab.inspect_err(|error| eprintln!("no namespaces here, so the manual is not tried: {error:#}")).ok()
}

/// The commands in the first block of the manual after `heading`.
fn commands(heading: &str) -> Vec<String> {
    let page = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/cluster.md");
    let page = fs::read_to_string(page).expect("the manual is there");
    let (_, rest) = page.split_once(heading).unwrap_or_else(|| panic!("the manual has no `{heading}`"));
    let (_, block) = rest.split_once("```sh\n").expect("commands follow");
    let (block, _) = block.split_once("```").expect("a block ends");
    block.lines().map(str::to_owned).collect()
}

/// The commands that `init` prints, in their order.
fn printed(output: &str) -> Vec<String> {
    output.lines().filter_map(|line| line.strip_prefix("  ")).map(str::to_owned).collect()
}

/// A shell session on one machine.
struct Machine<'a> {
    lab: &'a Lab,
    number: usize,
    folder: TempDir,
    /// The `export` lines run so far.
    exports: String,
    /// The manual's placeholders and their values.
    known: Vec<(&'static str, String)>,
    serving: Vec<Child>,
}

impl Drop for Machine<'_> {
    fn drop(&mut self) {
        for node in &mut self.serving {
            let _ = node.kill();
            let _ = node.wait();
        }
    }
}

impl<'a> Machine<'a> {
    fn new(lab: &'a Lab, number: usize, known: &[(&'static str, &str)]) -> Self {
        let known = known.iter().map(|(word, value)| (*word, (*value).to_owned())).collect();
        let folder = TempDir::new().expect("a temporary folder");
        Self { lab, number, folder, exports: String::new(), known, serving: Vec::new() }
    }

    fn knows(&mut self, word: &'static str, value: &str) {
        self.known.push((word, value.to_owned()));
    }

    fn shell(&self, line: &str) -> Command {
        let mut shell = self.lab.command(self.number, Path::new("bash"));
        let place = program().parent().expect("it is in a folder").display().to_string();
        let path = std::env::var("PATH").unwrap_or_default();
        shell.env("PATH", format!("{place}:{path}")).current_dir(self.folder.path()).stdin(Stdio::null());
        shell.args(["-c", &format!("{}exec {line}", self.exports)]);
        shell
    }

    /// Runs the lines, with `serve` in the background. Returns the last command's output.
    fn types(&mut self, lines: &[String]) -> String {
        let mut output = String::new();
        for line in lines.iter().filter(|line| !line.trim().is_empty()) {
            let line = self.known.iter().fold(line.clone(), |line, (word, value)| line.replace(word, value));
            if line.starts_with("export ") {
                self.exports.push_str(&format!("{line}\n"));
            } else if line.contains(" serve") {
                self.serves(&line);
            } else {
                output = self.ends(&line);
            }
        }
        output
    }

    fn ends(&self, line: &str) -> String {
        let output: Output =
            self.shell(&format!("timeout {} {line}", TIMEOUT.as_secs())).output().expect("a shell");
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let printed = format!("{}{}", text(&output.stderr), text(&output.stdout));
        assert!(output.status.success(), "`{line}` ended with {}: {printed}", output.status);
        printed
    }

    fn serves(&mut self, line: &str) {
        let mut node = self.shell(line).stderr(Stdio::piped()).spawn().expect("a shell");
        let log = BufReader::new(node.stderr.take().expect("piped"));
        self.serving.push(node);
        let (sender, receiver) = mpsc::sync_channel(LINES_MAX);
        thread::spawn(move || log.lines().map_while(Result::ok).for_each(|line| drop(sender.send(line))));
        let mut output = Vec::new();
        while !output.iter().any(|line: &String| line.starts_with("listening on http")) {
            match receiver.recv_timeout(TIMEOUT) {
                Ok(line) => output.push(line),
                Err(_) => panic!("`{line}` does not serve: {output:#?}"),
            }
        }
        // Keep draining the node's log.
        thread::spawn(move || receiver.into_iter().for_each(drop));
    }

    /// Waits until `hubbub status` shows `nodes` nodes as up.
    fn shows(&self, nodes: usize) {
        let begun = Instant::now();
        loop {
            let status = self.ends("hubbub status");
            if status.lines().filter(|line| line.contains("  up  ")).count() == nodes {
                return;
            }
            assert!(begun.elapsed() < TIMEOUT, "{status}");
            thread::park_timeout(Duration::from_millis(100));
        }
    }
}

fn token(output: &str) -> String {
    output.lines().last().expect("the token is the last line").to_owned()
}

fn password(url: &str) -> &str {
    let (_, rest) = url.split_once("hubbub:").expect("a user");
    rest.split_once('@').expect("a password").0
}

#[test]
fn single_machine_cluster_guide_works() {
    let Some(lab) = machines(1) else { return };
    let folder = TempDir::new().expect("a temporary folder");
    let open = std::os::unix::fs::PermissionsExt::from_mode(0o755);
    fs::set_permissions(folder.path(), open).expect("a writable folder");
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("postgres");
    let started = lab.command(0, &script).args(["start", &folder.path().display().to_string(), "5432"]).output();
    let url = String::from_utf8(started.expect("a database").stdout).expect("a URL");
    let made = lab.command(0, Path::new("psql")).args([url.trim(), "-qc", "CREATE DATABASE hubbub"]).status();
    assert!(made.is_ok_and(|done| done.success()), "{url}");

    let mut machine = Machine::new(&lab, 0, &[("PASSWORD", password(&url))]);
    let lines = commands("**On one machine**");
    let init = lines.iter().position(|line| line == "hubbub init").expect("it founds the cluster");
    let output = machine.types(&lines[..=init]);
    machine.knows("TOKEN", &token(&output));
    machine.types(&lines[init + 1..]);
    machine.shows(2);

    // The commands that `init` printed also work, for a third node.
    let printed = printed(&output);
    assert_eq!(printed[0], "hubbub serve", "{output}");
    let third = printed.iter().rposition(|line| line.starts_with("export ")).expect("a store");
    machine.types(&printed[third..]);
    machine.shows(3);
    drop(machine);
    let _ = lab.command(0, &script).args(["stop", &folder.path().display().to_string(), "immediate"]).status();
}

#[test]
fn heavy_multi_machine_cluster_guide_works() {
    let Some(lab) = machines(3) else { return };
    let server = Server::start_also_at(Some(lab.database()));
    sql(server.url(), "CREATE DATABASE hubbub");
    let address = |node: usize| lab.address(node).to_string();
    let (ada, bob, database) = (address(0), address(1), format!("{}:{}", lab.database(), server.port()));
    let known = [
        ("PASSWORD", password(server.url())),
        ("db.internal:5432", &*database),
        ("a.internal", &*ada),
        ("b.internal", &*bob),
    ];
    let mut first = Machine::new(&lab, 0, &known);
    let lines = commands("On the first:");
    let init = lines.iter().position(|line| line.starts_with("hubbub init")).expect("it founds the cluster");
    let output = first.types(&lines[..=init]);
    first.types(&lines[init + 1..]);
    let mut second = Machine::new(&lab, 1, &known);
    second.knows("TOKEN", &token(&output));
    second.types(&commands("On the second"));
    second.shows(2);
    for node in 0..2 {
        TcpStream::connect((lab.address(node), 8080)).expect("people on other machines reach it");
    }

    // The third one only does what `init` printed.
    let printed = printed(&output);
    assert_eq!(printed[0], "hubbub serve --listen 0.0.0.0:8080", "{output}");
    let mut third = Machine::new(&lab, 2, &known[..1]);
    third.types(&printed[1..]);
    third.shows(3);
}

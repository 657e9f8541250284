//! A node that runs as its own user, with an operator who types commands as root. Without root these tests say so
//! and end.

use std::{
    fs::{self, Permissions},
    io::Write,
    os::unix::{
        fs::{MetadataExt, PermissionsExt, chown, symlink},
        process::CommandExt,
    },
    path::{Path, PathBuf},
    process::Command,
};

use hubbub_tests::program;
use tempfile::TempDir;

use super::backup::{json, text};

/// The user and group `nobody`.
const USER: u32 = 65_534;

/// An installation as the Debian package leaves it, before the first start.
struct Service {
    folder: TempDir,
    data: PathBuf,
}

impl Service {
    fn install() -> Option<Self> {
        let folder = TempDir::new().expect("a temporary folder");
        let data = folder.path().join("data");
        fs::set_permissions(folder.path(), Permissions::from_mode(0o755)).expect("a writable folder");
        fs::create_dir(&data).expect("a writable folder");
        if chown(&data, Some(USER), Some(USER)).is_err() {
            let _ = writeln!(std::io::stderr(), "left out: running as another user needs root");
            return None;
        }
        // The build's folder may be closed to other users.
        let copy = folder.path().join("hubbub");
        fs::hard_link(program(), &copy).or_else(|_| fs::copy(program(), &copy).map(drop)).expect("the program");
        Some(Self { folder, data })
    }

    fn at(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Runs a command as the service's user; returns its error if it fails.
    fn run(&self, arguments: &[&str]) -> Result<(), String> {
        let mut command = Command::new(self.at("hubbub"));
        let done = command.uid(USER).gid(USER).arg("--data-dir").arg(&self.data).args(arguments).output();
        let done = done.expect("the program starts");
        if done.status.success() { Ok(()) } else { Err(String::from_utf8_lossy(&done.stderr).into_owned()) }
    }
}

/// The paths in and below `path` that the service's user does not own.
fn foreign(path: &Path) -> Vec<PathBuf> {
    let about = fs::symlink_metadata(path).expect("the file exists");
    let entries = fs::read_dir(path).into_iter().flatten().flatten();
    let own = ((about.uid(), about.gid()) != (USER, USER)).then(|| path.to_owned());
    own.into_iter().chain(entries.flat_map(|entry| foreign(&entry.path()))).collect()
}

#[test]
fn files_created_by_root_belong_to_service_user() {
    let Some(service) = Service::install() else { return };
    json(&service.at("old"), &["user", "create", "ada", "--json"]);
    let made = json(&service.at("old"), &["backup", "create", text(&service.at("saved")), "--json"]);
    let file = made["file"].as_str().expect("a file");
    let output = service.run(&["backup", "restore", file]).expect_err("only root can read it");
    assert!(output.contains("Permission denied") && output.contains("sudo"), "{output}");

    json(&service.data, &["backup", "restore", file, "--json"]);
    assert_eq!(foreign(&service.data), [] as [PathBuf; 0]);
    service.run(&["user", "create", "bob"]).expect("the store is the service's");

    let config = service.at("hubbub.toml");
    fs::write(&config, format!("[backup]\nfolder = '{}'\n", text(&service.at("kept/daily"))))
        .expect("a writable folder");
    json(&service.data, &["backup", "create", "--config", text(&config), "--json"]);
    json(&service.data, &["backup", "create", "--json"]);
    assert_eq!([foreign(&service.at("kept")), foreign(&service.data)].concat(), [] as [PathBuf; 0]);
}

#[test]
fn chown_does_not_follow_links() {
    let Some(service) = Service::install() else { return };
    fs::create_dir(service.at("private")).expect("a writable folder");
    for name in ["private/one", "private/other"] {
        fs::write(service.at(name), "root's").expect("a writable folder");
    }
    symlink(service.at("private"), service.data.join("folder")).expect("a writable folder");
    symlink(service.at("private/one"), service.data.join("file")).expect("a writable folder");
    fs::hard_link(service.at("private/other"), service.data.join("second name")).expect("a writable folder");
    json(&service.data, &["user", "create", "ada", "--json"]);
    service.run(&["user", "create", "bob"]).expect("the store is the service's");
    assert_eq!(foreign(&service.at("private")).len(), 3);
}

#[test]
fn root_owned_files_report_remedy() {
    let Some(service) = Service::install() else { return };
    service.run(&["user", "create", "ada"]).expect("the directory is the service's");
    let serve = ["serve", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"];
    let key = service.at("key.pem");
    fs::write(&key, "")
        .and_then(|()| fs::set_permissions(&key, Permissions::from_mode(0o600)))
        .expect("a writable folder");
    let tls = ["--tls-cert", text(&key), "--tls-key", text(&key)];
    let output = service.run(&[&serve[..], &tls].concat()).expect_err("only root can read the key");
    assert!(output.contains("key.pem") && output.contains("--deploy-hook"), "{output}");

    chown(service.data.join("hubbub.sqlite"), Some(0), Some(0)).expect("we are root");
    let output = service.run(&serve).expect_err("only root can write the store");
    assert!(output.contains("hubbub.sqlite belongs to root") && output.contains("`chown -R "), "{output}");
}

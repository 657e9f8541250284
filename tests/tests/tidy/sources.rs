//! Per-file checks: module comment, length, durable writes, and no machine-specific paths.

use crate::repository::Repository;

/// Most files have 60 to 250 lines. A file over this limit should be split.
const LINES_MAX: usize = 400;

/// Split so that this file passes its own check.
const REGISTRY_HOSTS: [&str; 5] = [
    concat!("index.", "crates.io"),
    concat!("static.", "crates.io"),
    concat!("registry.", "npmjs.org"),
    concat!("files.", "pythonhosted.org"),
    concat!("deb.", "debian.org"),
];
const MACHINE_FOLDERS: [&str; 2] = [concat!("/", "work/"), concat!("/", "root/")];

/// Source files without a module comment.
pub(crate) fn without_module_comment(repository: &Repository) -> Vec<String> {
    repository
        .ending(&[".rs"])
        .filter(|path| !has_module_comment(&repository.text(path).unwrap_or_default()))
        .map(str::to_owned)
        .collect()
}

/// The module comment is inline, or includes a README.
fn has_module_comment(text: &str) -> bool {
    text.starts_with("//!") || text.starts_with("#![doc = include_str!(")
}

/// Source files over the line limit.
pub(crate) fn too_long(repository: &Repository) -> Vec<String> {
    let lengths =
        repository.ending(&[".rs"]).map(|path| (path, repository.text(path).unwrap_or_default().lines().count()));
    lengths.filter_map(|(path, lines)| length_finding(path, lines)).collect()
}

fn length_finding(path: &str, lines: usize) -> Option<String> {
    (lines > LINES_MAX).then(|| format!("{path}: {lines} lines, at most {LINES_MAX}"))
}

/// Product code that writes a file without syncing it.
pub(crate) fn written_without_a_sync(repository: &Repository) -> Vec<String> {
    let is_product = |path: &&str| {
        let crates = [
            "actors/",
            "client/",
            "cluster/",
            "interfaces/",
            "libs/",
            "node/",
            "protocol/",
            "services/",
            "storage/",
        ];
        crates.iter().any(|sources| path.starts_with(sources))
            && path.contains("/src/")
            && !path.contains("test")
            // It writes only to temporary files.
            && *path != "libs/files/src/decoder.rs"
    };
    let mut findings = Vec::new();
    for path in repository.ending(&[".rs"]).filter(is_product) {
        let text = repository.text(path).unwrap_or_default();
        let product = text.split("#[cfg(test)]\nmod tests {").next().unwrap_or_default();
        let writes = |line: &str| ["fs::write(", "File::create("].iter().any(|call| line.contains(call));
        let found = product.lines().enumerate().filter(|(_, line)| writes(line));
        findings.extend(found.map(|(index, line)| format!("{path}:{}: {}", index + 1, line.trim())));
    }
    findings
}

/// Lines that name a folder of one machine or the host of a package registry. The lock file names its registry.
pub(crate) fn machine_specific_lines(repository: &Repository) -> Vec<String> {
    let texts = repository
        .all()
        .filter(|path| *path != "Cargo.lock")
        .filter_map(|path| repository.text(path).map(|text| (path, text)));
    let mut findings = Vec::new();
    for (path, text) in texts {
        for (index, line) in text.lines().enumerate() {
            if let Some(place) = place_in(line) {
                findings.push(format!("{path}:{}: {place}", index + 1));
            }
        }
    }
    findings
}

fn place_in(line: &str) -> Option<&'static str> {
    let host = REGISTRY_HOSTS.into_iter().find(|host| line.contains(host));
    host.or_else(|| MACHINE_FOLDERS.into_iter().find(|folder| starts_a_path(line, folder)))
}

/// Whether `folder` stands where an absolute path begins: `a/x/b` is a relative path through a folder of that name.
fn starts_a_path(line: &str, folder: &str) -> bool {
    line.match_indices(folder).any(|(at, _)| {
        let before = line[..at].chars().next_back();
        before.is_none_or(|c| !(c.is_alphanumeric() || "._-/}~*".contains(c)))
    })
}

#[test]
fn only_absolute_paths_match_machine_folders() {
    let folder = MACHINE_FOLDERS[0];
    assert!(starts_a_path(&format!("cd {folder}main"), folder));
    assert!(starts_a_path(&format!("\"{folder}main\""), folder));
    assert!(!starts_a_path(&format!("src{folder}main"), folder));
    assert_eq!(place_in(&format!("https://{}/x", REGISTRY_HOSTS[2])), Some(REGISTRY_HOSTS[2]));
    assert_eq!(place_in("cargo add serde"), None);
}

#[test]
fn line_limit_is_inclusive() {
    assert!(length_finding("any/file.rs", LINES_MAX + 1).is_some());
    assert!(length_finding("any/file.rs", LINES_MAX).is_none());
}

//! Embeds the web client in the binary.
//!
//! `HUBBUB_WEB` decides whether it is built: `auto` (the default) if Node.js is installed, `require` always, `skip`
//! never. `HUBBUB_WEB_DIST` names a client that is already built, for packagers whose builds have no network.

use std::{
    env,
    error::Error,
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    process::Command,
};

/// The client's sources, relative to `web/`.
const SOURCES: [&str; 10] = [
    "../Cargo.lock",
    "../deploy/licences",
    "index.html",
    "package-lock.json",
    "packages",
    "public",
    "src",
    "tools",
    "tsconfig.json",
    "vite.config.ts",
];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed=build.rs");
    println!("cargo::rerun-if-env-changed=HUBBUB_WEB");
    println!("cargo::rerun-if-env-changed=HUBBUB_WEB_DIST");
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let mut files = Vec::new();
    if let Some(folder) = client(&out)? {
        list(&folder, "", &mut files)?;
    }
    // The node inflates these on request.
    files.retain(|(_, path)| !path.with_added_extension("gz").exists());
    files.sort();
    let lines: String =
        files.iter().map(|(name, path)| format!("    ({name:?}, include_bytes!({path:?})),\n")).collect();
    let text = format!("pub(super) const EMBEDDED: &[(&str, &[u8])] = &[\n{lines}];\n");
    Ok(fs::write(out.join("client.rs"), text)?)
}

/// The folder of the built client, if this build includes it.
fn client(out: &Path) -> Result<Option<PathBuf>, Box<dyn Error>> {
    if let Some(folder) = env::var_os("HUBBUB_WEB_DIST").filter(|folder| !folder.is_empty()).map(PathBuf::from) {
        println!("cargo::rerun-if-changed={}", folder.display());
        if folder.join("index.html").is_file() {
            return Ok(Some(folder));
        }
        return Err(format!("HUBBUB_WEB_DIST: there is no index.html in {}", folder.display()).into());
    }
    let mode = env::var("HUBBUB_WEB").unwrap_or_default();
    match mode.as_str() {
        "skip" => return Ok(None),
        "" | "auto" if env::var_os("DOCS_RS").is_some() => return Ok(None),
        "" | "auto" | "require" => {}
        other => return Err(format!("HUBBUB_WEB is auto, require or skip, not {other:?}").into()),
    }
    let web = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join("../../web");
    for source in SOURCES {
        println!("cargo::rerun-if-changed={}", web.join(source).display());
    }
    match build(&web, &out.join("client")) {
        Ok(folder) => Ok(Some(folder)),
        Err(reason) if mode == "require" => Err(reason.into()),
        Err(reason) => {
            println!("cargo::warning=the web client is left out, and nodes serve a plain page in its place:");
            for line in reason.lines() {
                println!("cargo::warning=  {line}");
            }
            println!("cargo::warning=HUBBUB_WEB=require tries again, HUBBUB_WEB=skip leaves it out silently");
            // Installing Node.js then triggers a rebuild.
            for folder in env::split_paths(&env::var_os("PATH").unwrap_or_default()).filter(|path| path.is_dir()) {
                println!("cargo::rerun-if-changed={}", folder.display());
            }
            Ok(None)
        }
    }
}

/// Lets `web/tools/embed.mjs` build the client into `to`, one build of this checkout at a time.
fn build(web: &Path, to: &Path) -> Result<PathBuf, String> {
    let needs = "it takes Node.js 20.19 or later, with npm";
    let version = Command::new("node").arg("--version").output();
    let version = version.map_err(|_| format!("there is no Node.js: {needs}"))?;
    let version = String::from_utf8_lossy(&version.stdout).trim().to_owned();
    if !is_new_enough(&version) {
        return Err(format!("Node.js {version} is too old: {needs}"));
    }
    let lock = File::open(web.join("package-lock.json")).and_then(|file| file.lock().map(|()| file));
    let _lock = lock.map_err(|error| format!("web/package-lock.json: {error}"))?;
    let options = env::var("PROFILE").is_ok_and(|profile| profile == "debug").then_some("--uncompressed");
    let done = Command::new("node").arg("tools/embed.mjs").arg(to).args(options).current_dir(web).output();
    let done = done.map_err(|error| format!("node: {error}"))?;
    if done.status.success() {
        return Ok(to.to_owned());
    }
    let output = String::from_utf8_lossy(&done.stdout).into_owned() + &String::from_utf8_lossy(&done.stderr);
    let output: Vec<&str> = output.lines().filter(|line| !line.trim().is_empty()).collect();
    Err(output[output.len().saturating_sub(12)..].join("\n"))
}

/// Vite needs Node.js 20.19, or 22.12 and later.
fn is_new_enough(version: &str) -> bool {
    let mut parts = version.trim_start_matches('v').split('.').map_while(|part| part.parse::<u32>().ok());
    match (parts.next().unwrap_or(0), parts.next().unwrap_or(0)) {
        (20, minor) => minor >= 19,
        (22, minor) => minor >= 12,
        (major, _) => major > 22,
    }
}

/// Lists the files below `folder` by relative path, without the build's hidden files.
fn list(folder: &Path, prefix: &str, files: &mut Vec<(String, PathBuf)>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with('.') {
            continue;
        }
        let (path, name) = (entry.path(), format!("{prefix}{name}"));
        if path.is_dir() {
            list(&path, &format!("{name}/"), files)?;
        } else {
            files.push((name, fs::canonicalize(path)?));
        }
    }
    Ok(())
}

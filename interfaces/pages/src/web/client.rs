//! The web client: one page for all of its addresses, and the files that it loads.

use std::{
    collections::HashMap,
    env, fs,
    io::Read as _,
    path::{Component, Path, PathBuf},
    sync::{Arc, OnceLock},
};

use bytes::Bytes;
use flate2::read::GzDecoder;

use super::asset::{Asset, CODINGS};

/// The client's content security policy: same-origin loads and connections only. Markup and script URLs must pass the
/// page's Trusted Types policy, `default`.
const POLICY: &str = "default-src 'self'; img-src 'self' blob: data:; media-src 'self' blob:; object-src 'none'; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'; \
                      require-trusted-types-for 'script'; trusted-types default";
const PAGE: &str = "index.html";
/// Path prefixes without client routes: a missing file there is `not_found`.
const NO_PAGES: [&str; 6] = ["assets", "c", "first", "js", "metrics", "v1"];

/// Defines `EMBEDDED`, the files by path. It is empty if this build has no client.
mod embedded {
    include!(concat!(env!("OUT_DIR"), "/client.rs"));
}

/// Where the client's files are.
#[derive(Debug)]
pub(super) enum Client {
    /// In the binary. Each asset is prepared when it is first requested.
    Embedded {
        files: HashMap<&'static str, &'static [u8]>,
        assets: HashMap<&'static str, OnceLock<Option<Arc<Asset>>>>,
    },
    /// In a folder that may be missing or rebuilt at any time.
    Folder(PathBuf),
}

impl Client {
    /// The client that this build serves.
    pub(super) fn of_this_build() -> Self {
        if embedded::EMBEDDED.is_empty() && cfg!(debug_assertions) {
            let built = || concat!(env!("CARGO_MANIFEST_DIR"), "/../../web/dist").into();
            return Self::Folder(env::var_os("HUBBUB_WEB_DIST").map_or_else(built, PathBuf::from));
        }
        Self::embedded(embedded::EMBEDDED)
    }

    pub(super) fn embedded(files: &[(&'static str, &'static [u8])]) -> Self {
        let files: HashMap<_, _> = files.iter().copied().collect();
        let plain_name =
            |name: &'static str| CODINGS.iter().find_map(|(_, ending)| name.strip_suffix(ending)).unwrap_or(name);
        let assets = files.keys().map(|name| (plain_name(name), OnceLock::new())).collect();
        Self::Embedded { files, assets }
    }

    /// The file at `path`, or the index page if `path` may be a client route.
    pub(super) fn asset_at(&self, path: &str) -> Option<Arc<Asset>> {
        let name = path.strip_prefix('/')?;
        self.file(name).or_else(|| if is_address(name) { self.file(PAGE) } else { None })
    }

    fn file(&self, name: &str) -> Option<Arc<Asset>> {
        match self {
            Self::Embedded { files, assets } => {
                let read = |name: &str| files.get(name).map(|bytes| Bytes::from_static(bytes));
                assets.get(name)?.get_or_init(|| asset(name, read).map(Arc::new)).clone()
            }
            Self::Folder(folder) => {
                let is_below = Path::new(name).components().all(|part| matches!(part, Component::Normal(_)));
                let read = |name: &str| fs::read(folder.join(name)).ok().map(Bytes::from);
                if is_below { asset(name, read).map(Arc::new) } else { None }
            }
        }
    }
}

/// Loads the file `name` and its precompressed siblings.
fn asset(name: &str, read: impl Fn(&str) -> Option<Bytes>) -> Option<Asset> {
    let compressed = CODINGS.map(|(_, ending)| read(&format!("{name}{ending}")));
    // The binary leaves out the plain form of files that it has gzipped.
    let plain = read(name).or_else(|| gunzip(&read(&format!("{name}.gz"))?))?;
    Some(Asset::new(name, POLICY, plain, compressed))
}

fn gunzip(compressed: &[u8]) -> Option<Bytes> {
    let mut plain = Vec::new();
    GzDecoder::new(compressed).read_to_end(&mut plain).ok()?;
    Some(plain.into_boxed_slice().into())
}

/// Whether the path may be a client route. Routes never have a file extension.
pub(super) fn is_address(name: &str) -> bool {
    let mut parts = name.split('/');
    let is_file = name.rsplit('/').next().is_some_and(|last| last.contains('.'));
    !is_file && parts.next().is_none_or(|first| !NO_PAGES.contains(&first))
}

//! The operator's socket in a data directory, for paths of any length.
//!
//! A socket address is limited to [`ADDRESS_BYTES_MAX`]. A longer path is reached through an open descriptor of its
//! folder: `/proc/self/fd/7/admin.sock`.

use std::{
    fs::{self, File},
    io,
    os::{fd::IntoRawFd as _, unix::fs::PermissionsExt},
    path::{Path, PathBuf},
};

use tokio::net::{UnixListener, UnixStream};

use crate::failure::Failure;

/// Maximum length of a socket path in bytes, excluding the terminating NUL.
const ADDRESS_BYTES_MAX: usize = 107;

/// Returns `path`, or an equivalent path that fits in a socket address. The folder then stays open for good: a node
/// needs its socket until it exits, and a command is short-lived.
///
/// # Errors
/// The folder cannot be opened.
pub fn address(path: &Path) -> io::Result<PathBuf> {
    if path.as_os_str().len() <= ADDRESS_BYTES_MAX {
        return Ok(path.to_owned());
    }
    let (Some(folder), Some(name)) = (path.parent(), path.file_name()) else {
        return Err(io::ErrorKind::InvalidInput.into());
    };
    let folder = File::open(folder)?.into_raw_fd();
    Ok(Path::new("/proc/self/fd").join(folder.to_string()).join(name))
}

/// Listens on the socket of the node that has locked `data_dir`.
///
/// # Errors
/// The socket cannot be created.
pub fn listen(data_dir: &Path) -> Result<UnixListener, Failure> {
    let path = admin_socket(data_dir);
    let failed = |error: io::Error| Failure::Failed(format!("cannot listen on {}: {error}", path.display()));
    // We hold the directory's lock, so any existing socket is stale.
    let _ = fs::remove_file(&path);
    let socket = UnixListener::bind(&path).map_err(failed)?;
    fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).map_err(failed)?;
    Ok(socket)
}

/// Connects to the socket at `path`.
///
/// # Errors
/// The connection fails.
pub async fn connect(path: &Path) -> io::Result<UnixStream> {
    UnixStream::connect(address(path)?).await
}

/// The path by which this process reaches the operator's socket of the data directory `path`.
#[must_use]
pub fn admin_socket(path: &Path) -> PathBuf {
    let socket = path.join("admin.sock");
    // If the directory is missing, connecting will report it.
    address(&socket).unwrap_or(socket)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn socket_with_long_path_is_reachable() {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        for depth in [0, 1, 20] {
            let names = (0..depth).map(|_| "a".repeat(60).into());
            let deep: PathBuf = std::iter::once(folder.path().to_owned()).chain(names).collect();
            let path = deep.join("admin.sock");
            assert_eq!(connect(&path).await.expect_err("nobody listens").kind(), io::ErrorKind::NotFound);
            fs::create_dir_all(&deep).expect("a writable folder");
            assert_eq!(connect(&path).await.expect_err("nobody listens").kind(), io::ErrorKind::NotFound);
            let listener = UnixListener::bind(address(&path).expect("a folder")).expect("a socket");
            connect(&path).await.expect("somebody listens");
            drop(listener);
            assert_eq!(connect(&path).await.expect_err("nobody listens").kind(), io::ErrorKind::ConnectionRefused);
        }
    }
}

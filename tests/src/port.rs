//! Reserves loopback ports for a test.
//!
//! A node binds its port some time after it is chosen, and may restart on it, so an unbound port is not necessarily
//! free. Each port therefore has a lock file, shared by all of a user's tests and held until the process exits.

use std::{
    fs::{self, File},
    net::TcpListener,
    path::PathBuf,
    sync::Mutex,
};

/// `tests/postgres` and `tests/redis` use ports from 31000, and ephemeral ports start at 32768.
const PORTS: std::ops::Range<u16> = 20_000..31_000;

/// The locks of this process.
static KEPT: Mutex<Vec<File>> = Mutex::new(Vec::new());

fn folder() -> PathBuf {
    let user = std::env::var("USER").unwrap_or_default();
    std::env::temp_dir().join(format!("hubbub-test-ports-{user}"))
}

/// Locks a port, unless it is locked or bound.
fn take(port: u16) -> Option<File> {
    let file = File::create(folder().join(port.to_string())).ok()?;
    file.try_lock().ok()?;
    TcpListener::bind(("127.0.0.1", port)).ok().map(|_| file)
}

/// Reserves `count` consecutive ports for this process, and returns the first.
///
/// # Panics
/// When there are none.
#[must_use]
pub fn free_ports(count: u16) -> u16 {
    fs::create_dir_all(folder()).expect("the folder for temporary files can be written to");
    let spread = usize::try_from(std::process::id()).expect("a process id") * 16 % PORTS.len();
    let firsts = PORTS.skip(spread).chain(PORTS).step_by(usize::from(count));
    for first in firsts.filter(|first| first + count <= PORTS.end) {
        let taken: Option<Vec<File>> = (first..first + count).map(take).collect();
        if let Some(taken) = taken {
            KEPT.lock().expect("not poisoned").extend(taken);
            return first;
        }
    }
    panic!("no {count} free ports in {PORTS:?}");
}

/// Reserves a port for this process.
///
/// # Panics
/// When there is none.
#[must_use]
pub fn free_port() -> u16 {
    free_ports(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reserved_ports_are_not_reissued() {
        let mut given: Vec<u16> = (0..20).map(|_| free_port()).collect();
        let row = free_ports(3);
        given.extend(row..row + 3);
        given.sort_unstable();
        given.dedup();
        assert_eq!(given.len(), 23);
        assert!(given.iter().all(|port| TcpListener::bind(("127.0.0.1", *port)).is_ok()));
    }
}

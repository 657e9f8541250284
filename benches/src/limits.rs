//! Open files: each connection takes one in this program and one in the server, which inherits the limit.

use anyhow::{Result, ensure};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// Descriptors besides client connections: standard streams, REST, pipes to servers.
const OTHER_FILES: u64 = 256;

/// Raises the open file limit of this process and its children, to fit `connections`.
///
/// # Errors
/// If the hard limit is too low and cannot be raised.
pub(crate) fn raise(connections: usize) -> Result<()> {
    let needed = connections as u64 + OTHER_FILES;
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    if current.is_none_or(|current| current >= needed) {
        return Ok(());
    }
    // Only a privileged process may raise the maximum.
    let more = maximum.map(|maximum| maximum.max(needed));
    let raised = setrlimit(Resource::Nofile, Rlimit { current: Some(needed), maximum: more }).is_ok();
    ensure!(
        raised,
        "{connections} connections take {needed} open files, and this process may open {}: raise `ulimit -Hn`",
        maximum.unwrap_or_default()
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn raise_keeps_sufficient_limit_and_explains_failure() {
        let before = getrlimit(Resource::Nofile);
        raise(1).expect("a few files are always allowed");
        assert_eq!(getrlimit(Resource::Nofile).current, before.current);
        // Above the kernel's maximum, even for root.
        let refused = raise(1 << 40).expect_err("nobody may open that many").to_string();
        assert!(refused.contains("raise `ulimit -Hn`"), "{refused}");
    }
}

//! The keys of this crate's [records](hubbub_base::store::record). Each record is declared beside its type.

/// The members of an automatically formed cluster; see [`formation`](crate::formation).
pub const DIRECTORY: &str = "cluster-directory";
/// The nodes that are expected to run; see [`roster`](crate::formation::roster).
pub const ROSTER: &str = "cluster-roster";
/// The store's lineage when a node last verified it; see [`continuity`](crate::continuity).
pub const LINEAGE: &str = "lineage";
/// The last rollback that a node has noticed.
pub const ROLLBACK: &str = "rollback";
/// Which region is active; see [`regions`](crate::regions).
pub const REGION: &str = "region";

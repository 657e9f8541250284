//! The migrations of the embedded store's schema.

/// The schema migrations, oldest first. A released migration never changes.
pub(super) const MIGRATIONS: &[&str] = &[
    include_str!("schema/0001_first.sql"),
    include_str!("schema/0002_tally.sql"),
    include_str!("schema/0003_append.sql"),
    include_str!("schema/0004_deleted.sql"),
    include_str!("schema/0005_accounts.sql"),
    include_str!("schema/0006_published.sql"),
    include_str!("schema/0007_levels.sql"),
    include_str!("schema/0008_moderation.sql"),
    include_str!("schema/0009_notifications.sql"),
    include_str!("schema/0010_files.sql"),
    include_str!("schema/0011_claims_webhooks.sql"),
    include_str!("schema/0012_credentials.sql"),
    include_str!("schema/0013_crowds.sql"),
    include_str!("schema/0014_jobs.sql"),
    include_str!("schema/0015_retention.sql"),
    include_str!("schema/0016_members.sql"),
    include_str!("schema/0017_moves.sql"),
];

/// The schema this program writes.
pub const SCHEMA_VERSION: usize = MIGRATIONS.len();

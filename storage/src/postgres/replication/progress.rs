//! A server's place in replication, as far as a user without monitoring rights can see it.

use sqlx::{PgConnection, Row as _};

/// Without those rights, `status` is null and only the receiver's existence shows.
const PROGRESS: &str = "SELECT \
     coalesce(CASE WHEN standby THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END - '0/0', 0)::bigint, \
     coalesce(CASE WHEN standby THEN pg_last_wal_receive_lsn() END - '0/0', 0)::bigint, \
     CASE WHEN standby THEN 0 ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::bigint END, \
     standby AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE coalesce(status, 'streaming') = 'streaming'), \
     CASE WHEN standby THEN pg_is_wal_replay_paused() ELSE false END, \
     EXISTS (SELECT FROM pg_db_role_setting JOIN pg_database ON pg_database.oid = setdatabase \
         WHERE datname = current_database() AND setrole = 0 AND 'default_transaction_read_only=on' = ANY(setconfig)), \
     current_setting('wal_keep_size') = '0' AND (SELECT count(*) FROM pg_replication_slots WHERE slot_type = \
         'physical') < greatest(1, (SELECT count(*) FROM pg_stat_replication)), \
     current_setting('synchronous_standby_names'), \
     ARRAY(SELECT coalesce(application_name, '') FROM pg_stat_replication) \
     FROM pg_is_in_recovery() AS standby";

/// How far a server is in the write-ahead log, and who follows it. The default stands for a server that hides this.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Progress {
    /// The bytes that it has written, or as a standby replayed.
    pub applied: u64,
    /// The bytes that it has, which a promotion would apply.
    pub received: u64,
    /// The timeline of a primary; 0 on a standby.
    pub timeline: u64,
    /// Whether it is a standby that streams from no server.
    pub is_detached: bool,
    /// Whether its replay is paused.
    pub is_paused: bool,
    /// Whether its database is fenced, or is the copy of a fenced one.
    pub is_fenced: bool,
    /// Whether a checkpoint may remove log that a standby still needs.
    pub discards_log: bool,
    /// The standbys that are connected to it.
    pub followers: usize,
    /// The standbys that its commits wait for, or would once it is promoted.
    pub synchronous_wanted: usize,
    /// The followers that count towards those.
    pub synchronous_connected: usize,
}

impl Progress {
    pub(super) async fn read(connection: &mut PgConnection) -> Result<Self, sqlx::Error> {
        let row = sqlx::query(PROGRESS).fetch_one(connection).await?;
        let number = |column: usize| row.get::<i64, _>(column).cast_unsigned();
        let (setting, followers): (String, Vec<String>) = (row.get(7), row.get(8));
        let (synchronous_wanted, synchronous_connected) = synchronous(&setting, &followers);
        Ok(Self {
            applied: number(0),
            received: number(0).max(number(1)),
            timeline: number(2),
            is_detached: row.get(3),
            is_paused: row.get(4),
            is_fenced: row.get(5),
            discards_log: row.get(6),
            followers: followers.len(),
            synchronous_wanted,
            synchronous_connected,
        })
    }

    /// Whether its commits would wait for a synchronous standby that is not connected.
    #[must_use]
    pub const fn lacks_standby(&self) -> bool {
        self.synchronous_connected < self.synchronous_wanted
    }
}

/// How many standbys a value of `synchronous_standby_names` asks for, and how many of `followers` it names.
fn synchronous(setting: &str, followers: &[String]) -> (usize, usize) {
    let setting = setting.trim();
    if setting.is_empty() {
        return (0, 0);
    }
    let (count, names) = setting.strip_suffix(')').and_then(|rest| rest.split_once('(')).unwrap_or(("1", setting));
    let names: Vec<&str> = names.split(',').map(|name| name.trim().trim_matches('"')).collect();
    let is_named =
        |follower: &&String| names.iter().any(|name| *name == "*" || name.eq_ignore_ascii_case(follower));
    let wanted = count.trim_matches(|letter: char| !letter.is_ascii_digit()).parse().unwrap_or(1);
    (wanted, followers.iter().filter(is_named).count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_named_followers_count_as_synchronous() {
        let followers = ["db2.east".to_owned(), "West".to_owned()];
        for (setting, expected) in [
            ("", (0, 0)),
            ("*", (1, 2)),
            ("east", (1, 0)),
            ("east, west", (1, 1)),
            (r#"ANY 2 ("db2.east", "db3.east")"#, (2, 1)),
            ("3(*)", (3, 2)),
        ] {
            assert_eq!(synchronous(setting, &followers), expected, "{setting}");
        }
    }
}

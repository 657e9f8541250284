//! Every table in the schema, and what its columns hold.
//!
//! A test compares the list with both schemas, so that new tables and columns are transferred too.
//! `everyone_room`, `file_total`, `member_total` and `room_author` are left out: triggers fill them as the rows they
//! derive from arrive.

use Kind::{Bytes, Flag, Key, Number, Text};
use sqlx::{Row, postgres::PgRow, sqlite::SqliteRow};
use uuid::Uuid;

use crate::sql::columns::Columns;

/// What a column holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Number,
    Text,
    Bytes,
    Key,
    Flag,
}

/// One table.
#[derive(Debug)]
pub(super) struct Table {
    pub(super) name: &'static str,
    pub(super) columns: &'static [(&'static str, Kind)],
    /// Whether its rows belong to rooms, named by the first column.
    pub(super) by_room: bool,
}

const fn table(name: &'static str, columns: &'static [(&'static str, Kind)]) -> Table {
    Table { name, columns, by_room: false }
}

/// All of them.
pub(super) const TABLES: &[Table] = &[
    table("shard_fence", &[("shard_id", Number), ("epoch", Number), ("owner", Number), ("head", Number)]),
    Table {
        name: "message",
        columns: &[
            ("room_id", Number),
            ("seq", Number),
            ("shard_id", Number),
            ("shard_seq", Number),
            ("sender", Number),
            ("kind", Number),
            ("client_msg_id", Key),
            ("ts", Number),
            ("target", Number),
            ("body", Bytes),
        ],
        by_room: true,
    },
    table("room_tally", &[("room_id", Number), ("seq", Number), ("messages", Number), ("last_ts", Number)]),
    table("to_empty", &[("room_id", Number), ("seq", Number), ("body", Bytes)]),
    table(
        "user_account",
        &[
            ("id", Number),
            ("name", Text),
            ("display", Text),
            ("email", Text),
            ("avatar", Text),
            ("is_owner", Flag),
            ("disabled", Flag),
            ("imported", Flag),
            ("created_at", Number),
            ("unnamed_on_web", Flag),
            ("invisible", Flag),
            ("is_bot", Flag),
            ("claimed_by", Number),
        ],
    ),
    table("user_password", &[("user_id", Number), ("hash", Text)]),
    table(
        "session",
        &[
            ("id", Number),
            ("user_id", Number),
            ("device", Text),
            ("refresh_hash", Bytes),
            ("previous_hash", Bytes),
            ("previous_at", Number),
            ("created_at", Number),
            ("used_at", Number),
            ("expires_at", Number),
            ("ended_at", Number),
            ("address", Text),
            ("is_token", Flag),
        ],
    ),
    table("secret", &[("name", Text), ("bytes", Bytes)]),
    table(
        "community",
        &[
            ("id", Number),
            ("name", Text),
            ("description", Text),
            ("owner", Number),
            ("public", Flag),
            ("member_permissions", Number),
            ("created_at", Number),
            ("avatar", Text),
            ("retention_days", Number),
        ],
    ),
    table(
        "member",
        &[
            ("community_id", Number),
            ("user_id", Number),
            ("extra_permissions", Number),
            ("joined_at", Number),
            ("timed_out_until", Number),
            ("invite", Text),
            ("rules_pending", Flag),
        ],
    ),
    table(
        "room",
        &[
            ("id", Number),
            ("community_id", Number),
            ("kind", Text),
            ("name", Text),
            ("topic", Text),
            ("private", Flag),
            ("parent_room", Number),
            ("parent_seq", Number),
            ("category", Text),
            ("position", Number),
            ("slow_mode_s", Number),
            ("archived", Flag),
            ("created_at", Number),
            ("published", Flag),
            ("overwrites", Text),
            ("tags", Text),
            ("require_tag", Flag),
            ("locked", Flag),
            ("solved", Flag),
            ("auto_archive_s", Number),
            ("active_at", Number),
            ("link_previews", Flag),
            ("retention_days", Number),
        ],
    ),
    table("room_member", &[("room_id", Number), ("user_id", Number)]),
    table(
        "invite",
        &[
            ("code", Text),
            ("community_id", Number),
            ("made_by", Number),
            ("max_uses", Number),
            ("uses", Number),
            ("expires_at", Number),
            ("created_at", Number),
            ("roles", Text),
        ],
    ),
    table("user_room", &[("user_id", Number), ("room_id", Number), ("read_seq", Number)]),
    table("notification_level", &[("user_id", Number), ("room_id", Number), ("level", Text), ("ends_at", Number)]),
    table("mention", &[("user_id", Number), ("room_id", Number), ("seq", Number)]),
    table("resume_state", &[("session", Number), ("user_id", Number), ("state", Bytes), ("saved_at", Number)]),
    table(
        "imported",
        &[("community_id", Number), ("kind", Number), ("ext", Text), ("id", Number), ("seq", Number)],
    ),
    table("policy", &[("community_id", Number), ("body", Text)]),
    table("member_role", &[("community_id", Number), ("user_id", Number), ("role_id", Number)]),
    table(
        "sanction",
        &[
            ("community_id", Number),
            ("kind", Number),
            ("user_id", Number),
            ("made_by", Number),
            ("reason", Text),
            ("created_at", Number),
            ("ends_at", Number),
        ],
    ),
    table(
        "audit_entry",
        &[
            ("community_id", Number),
            ("id", Number),
            ("ts", Number),
            ("made_by", Number),
            ("action", Text),
            ("target", Text),
            ("name", Text),
            ("reason", Text),
            ("changes", Text),
        ],
    ),
    table(
        "report",
        &[
            ("community_id", Number),
            ("id", Number),
            ("reporter", Number),
            ("user_id", Number),
            ("room_id", Number),
            ("seq", Number),
            ("reason", Text),
            ("excerpt", Text),
            ("created_at", Number),
        ],
    ),
    table("user_block", &[("user_id", Number), ("blocked_id", Number)]),
    table("thread_follow", &[("room_id", Number), ("user_id", Number), ("following", Flag), ("version", Number)]),
    table(
        "room_preference",
        &[("user_id", Number), ("room_id", Number), ("favourite", Flag), ("unread_from", Number)],
    ),
    table(
        "saved_message",
        &[
            ("user_id", Number),
            ("room_id", Number),
            ("seq", Number),
            ("saved_at", Number),
            ("remind_at", Number),
            ("due_at", Number),
        ],
    ),
    table(
        "scheduled_message",
        &[
            ("user_id", Number),
            ("message_key", Text),
            ("room_id", Number),
            ("body", Text),
            ("send_at", Number),
            ("due_at", Number),
            ("failure", Text),
        ],
    ),
    table("notification_settings", &[("user_id", Number), ("body", Text), ("changed_at", Number)]),
    table(
        "notification",
        &[
            ("room_id", Number),
            ("seq", Number),
            ("recipient", Number),
            ("cause", Number),
            ("event_seq", Number),
            ("sender", Number),
            ("ts", Number),
            ("push_at", Number),
        ],
    ),
    table(
        "notification_deferred",
        &[("room_id", Number), ("seq", Number), ("first_seq", Number), ("last_seq", Number)],
    ),
    table("notification_position", &[("shard_id", Number), ("shard_seq", Number)]),
    table(
        "push_subscription",
        &[
            ("session_id", Number),
            ("user_id", Number),
            ("endpoint", Text),
            ("public_key", Bytes),
            ("secret", Bytes),
            ("origin", Text),
        ],
    ),
    table(
        "file",
        &[
            ("id", Number),
            ("owner", Number),
            ("name", Text),
            ("description", Text),
            ("media_type", Text),
            ("size", Number),
            ("width", Number),
            ("height", Number),
            ("placeholder", Text),
            ("animated", Flag),
            ("state", Text),
            ("reason", Text),
            ("upload_sha256", Text),
            ("sha256", Text),
            ("holder", Number),
            ("was_attached", Flag),
            ("unused_since", Number),
            ("due_at", Number),
            ("attempts", Number),
            ("created_at", Number),
        ],
    ),
    table(
        "file_use",
        &[
            ("file_id", Number),
            ("room_id", Number),
            ("seq", Number),
            ("community_id", Number),
            ("sender", Number),
            ("ts", Number),
            ("size", Number),
            ("state", Text),
        ],
    ),
    table("file_removal", &[("sha256", Text)]),
    table("claim", &[("person", Number), ("community_id", Number), ("user_id", Number), ("body", Text)]),
    table("claim_link", &[("person", Number), ("community_id", Number), ("hash", Text), ("expires_at", Number)]),
    table(
        "claim_request",
        &[
            ("id", Number),
            ("community_id", Number),
            ("person", Number),
            ("user_id", Number),
            ("note", Text),
            ("created_at", Number),
        ],
    ),
    table("integration", &[("id", Number), ("community_id", Number), ("is_sending", Flag), ("body", Text)]),
    table(
        "webhook_delivery",
        &[
            ("id", Number),
            ("webhook_id", Number),
            ("room_id", Number),
            ("seq", Number),
            ("event", Text),
            ("created_at", Number),
            ("attempts", Number),
            ("due_at", Number),
            ("status", Number),
            ("error", Text),
        ],
    ),
    table("webhook_position", &[("shard_id", Number), ("shard_seq", Number)]),
    table(
        "credential",
        &[("kind", Text), ("name", Text), ("user_id", Number), ("body", Text), ("expires_at", Number)],
    ),
    table("security_log", &[("seq", Number), ("body", Text), ("hash", Text)]),
    table(
        "job",
        &[
            ("id", Number),
            ("kind", Text),
            ("job_key", Text),
            ("payload", Text),
            ("user_id", Number),
            ("is_periodic", Flag),
            ("since", Number),
            ("due_at", Number),
            ("node", Number),
            ("attempts", Number),
            ("error", Text),
            ("version", Number),
        ],
    ),
    table("named_lock", &[("name", Text), ("expires_at", Number)]),
    table("rate_limit", &[("name", Text), ("empty_at", Number)]),
    table(
        "mail_address",
        &[("user_id", Number), ("address", Text), ("language", Text), ("digests", Flag), ("digested_at", Number)],
    ),
];

/// A row that can also return its UUID keys.
pub(super) trait Cells: Columns {
    fn key(&self, at: usize) -> Option<Uuid>;
}

impl Cells for SqliteRow {
    fn key(&self, at: usize) -> Option<Uuid> {
        self.maybe_bytes(at).and_then(|bytes| Uuid::from_slice(bytes).ok())
    }
}

impl Cells for PgRow {
    fn key(&self, at: usize) -> Option<Uuid> {
        self.get(at)
    }
}

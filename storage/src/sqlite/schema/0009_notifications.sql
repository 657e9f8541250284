-- Threads and forums, saved and scheduled messages, notifications.

-- Tags are stored between line breaks. `active_at` is the time of a thread's newest message.
ALTER TABLE room ADD COLUMN tags TEXT;
ALTER TABLE room ADD COLUMN require_tag INTEGER NOT NULL DEFAULT 0;
ALTER TABLE room ADD COLUMN locked INTEGER NOT NULL DEFAULT 0;
ALTER TABLE room ADD COLUMN solved INTEGER NOT NULL DEFAULT 0;
ALTER TABLE room ADD COLUMN auto_archive_s INTEGER;
ALTER TABLE room ADD COLUMN active_at INTEGER;
UPDATE room SET active_at = (SELECT ts FROM message WHERE room_id = room.id AND kind = 1 ORDER BY seq DESC LIMIT 1)
    WHERE parent_room IS NOT NULL;
CREATE INDEX room_activity ON room (parent_room, coalesce(active_at, created_at), id) WHERE parent_room IS NOT NULL;

ALTER TABLE member ADD COLUMN rules_pending INTEGER NOT NULL DEFAULT 0;
ALTER TABLE user_account ADD COLUMN invisible INTEGER NOT NULL DEFAULT 0;
CREATE INDEX user_display ON user_account (lower(display), id);

ALTER TABLE notification_level ADD COLUMN ends_at INTEGER;
CREATE INDEX notification_level_all ON notification_level (room_id, user_id) WHERE level = 'all';

-- Of two changes, the one with the higher `version` counts.
CREATE TABLE thread_follow (
    room_id   INTEGER NOT NULL,
    user_id   INTEGER NOT NULL,
    following INTEGER NOT NULL DEFAULT 0,
    version   INTEGER NOT NULL,
    PRIMARY KEY (room_id, user_id)
) WITHOUT ROWID;
CREATE INDEX thread_follow_user ON thread_follow (user_id, room_id);

CREATE TABLE room_preference (
    user_id     INTEGER NOT NULL,
    room_id     INTEGER NOT NULL,
    favourite   INTEGER NOT NULL DEFAULT 0,
    unread_from INTEGER,
    PRIMARY KEY (user_id, room_id)
) WITHOUT ROWID;
CREATE INDEX room_preference_room ON room_preference (room_id);

-- `due_at` is the time of a reminder that has not been given yet.
CREATE TABLE saved_message (
    user_id   INTEGER NOT NULL,
    room_id   INTEGER NOT NULL,
    seq       INTEGER NOT NULL,
    saved_at  INTEGER NOT NULL,
    remind_at INTEGER,
    due_at    INTEGER,
    PRIMARY KEY (user_id, room_id, seq)
) WITHOUT ROWID;
CREATE INDEX saved_message_due ON saved_message (due_at) WHERE due_at IS NOT NULL;

-- `due_at` is the time of the next attempt; a message with a `failure` has none.
CREATE TABLE scheduled_message (
    user_id     INTEGER NOT NULL,
    message_key TEXT NOT NULL,
    room_id     INTEGER NOT NULL,
    body        TEXT NOT NULL,
    send_at     INTEGER NOT NULL,
    due_at      INTEGER,
    failure     TEXT,
    PRIMARY KEY (user_id, message_key)
);
CREATE INDEX scheduled_message_due ON scheduled_message (due_at) WHERE due_at IS NOT NULL;

-- Keywords and quiet hours, as JSON.
CREATE TABLE notification_settings (
    user_id    INTEGER PRIMARY KEY,
    body       TEXT NOT NULL,
    changed_at INTEGER NOT NULL
);
CREATE INDEX notification_settings_changed ON notification_settings (changed_at);

-- The recipient of a mention of everyone is the community.
CREATE TABLE notification (
    room_id   INTEGER NOT NULL,
    seq       INTEGER NOT NULL,
    recipient INTEGER NOT NULL,
    cause     INTEGER NOT NULL,
    event_seq INTEGER NOT NULL,
    sender    INTEGER NOT NULL,
    ts        INTEGER NOT NULL,
    push_at   INTEGER,
    PRIMARY KEY (room_id, seq, recipient, cause)
) WITHOUT ROWID;
CREATE INDEX notification_recipient ON notification (recipient, ts);
CREATE INDEX notification_age ON notification (ts);
CREATE INDEX notification_push ON notification (push_at) WHERE push_at IS NOT NULL;

-- How far notifications have been decided. Messages from before this migration notify nobody again.
CREATE TABLE notification_position (
    shard_id  INTEGER PRIMARY KEY,
    shard_seq INTEGER NOT NULL
);
INSERT INTO notification_position SELECT shard_id, head FROM shard_fence;

CREATE TABLE push_subscription (
    session_id INTEGER PRIMARY KEY,
    user_id    INTEGER NOT NULL,
    endpoint   TEXT NOT NULL,
    public_key BLOB NOT NULL,
    secret     BLOB NOT NULL,
    origin     TEXT
);
CREATE INDEX push_subscription_user ON push_subscription (user_id);
CREATE INDEX push_subscription_endpoint ON push_subscription (endpoint);

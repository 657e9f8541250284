-- Threads and forums, saved and scheduled messages, notifications.

-- Tags are stored between line breaks. `active_at` is the time of a thread's newest message.
ALTER TABLE room ADD COLUMN tags text COLLATE "C";
ALTER TABLE room ADD COLUMN require_tag boolean NOT NULL DEFAULT false;
ALTER TABLE room ADD COLUMN locked boolean NOT NULL DEFAULT false;
ALTER TABLE room ADD COLUMN solved boolean NOT NULL DEFAULT false;
ALTER TABLE room ADD COLUMN auto_archive_s bigint;
ALTER TABLE room ADD COLUMN active_at bigint;
UPDATE room SET active_at = (SELECT ts FROM message WHERE room_id = room.id AND kind = 1 ORDER BY seq DESC LIMIT 1)
    WHERE parent_room IS NOT NULL;
CREATE INDEX room_activity ON room (parent_room, coalesce(active_at, created_at), id) WHERE parent_room IS NOT NULL;

ALTER TABLE member ADD COLUMN rules_pending boolean NOT NULL DEFAULT false;
ALTER TABLE user_account ADD COLUMN invisible boolean NOT NULL DEFAULT false;
CREATE INDEX user_display ON user_account (lower(display), id);

ALTER TABLE notification_level ADD COLUMN ends_at bigint;
CREATE INDEX notification_level_all ON notification_level (room_id, user_id) WHERE level = 'all';

-- Of two changes, the one with the higher `version` counts.
CREATE TABLE thread_follow (
    room_id   bigint NOT NULL,
    user_id   bigint NOT NULL,
    following boolean NOT NULL DEFAULT false,
    version   bigint NOT NULL,
    PRIMARY KEY (room_id, user_id)
);
CREATE INDEX thread_follow_user ON thread_follow (user_id, room_id);

CREATE TABLE room_preference (
    user_id     bigint NOT NULL,
    room_id     bigint NOT NULL,
    favourite   boolean NOT NULL DEFAULT false,
    unread_from bigint,
    PRIMARY KEY (user_id, room_id)
);
CREATE INDEX room_preference_room ON room_preference (room_id);

-- `due_at` is the time of a reminder that has not been given yet.
CREATE TABLE saved_message (
    user_id   bigint NOT NULL,
    room_id   bigint NOT NULL,
    seq       bigint NOT NULL,
    saved_at  bigint NOT NULL,
    remind_at bigint,
    due_at    bigint,
    PRIMARY KEY (user_id, room_id, seq)
);
CREATE INDEX saved_message_due ON saved_message (due_at) WHERE due_at IS NOT NULL;

-- `due_at` is the time of the next attempt; a message with a `failure` has none.
CREATE TABLE scheduled_message (
    user_id     bigint NOT NULL,
    message_key text COLLATE "C" NOT NULL,
    room_id     bigint NOT NULL,
    body        text COLLATE "C" NOT NULL,
    send_at     bigint NOT NULL,
    due_at      bigint,
    failure     text COLLATE "C",
    PRIMARY KEY (user_id, message_key)
);
CREATE INDEX scheduled_message_due ON scheduled_message (due_at) WHERE due_at IS NOT NULL;

-- Keywords and quiet hours, as JSON.
CREATE TABLE notification_settings (
    user_id    bigint PRIMARY KEY,
    body       text COLLATE "C" NOT NULL,
    changed_at bigint NOT NULL
);
CREATE INDEX notification_settings_changed ON notification_settings (changed_at);

-- The recipient of a mention of everyone is the community.
CREATE TABLE notification (
    room_id   bigint NOT NULL,
    seq       bigint NOT NULL,
    recipient bigint NOT NULL,
    cause     bigint NOT NULL,
    event_seq bigint NOT NULL,
    sender    bigint NOT NULL,
    ts        bigint NOT NULL,
    push_at   bigint,
    PRIMARY KEY (room_id, seq, recipient, cause)
);
CREATE INDEX notification_recipient ON notification (recipient, ts);
CREATE INDEX notification_age ON notification (ts);
CREATE INDEX notification_push ON notification (push_at) WHERE push_at IS NOT NULL;

-- How far notifications have been decided. Messages from before this migration notify nobody again.
CREATE TABLE notification_position (
    shard_id  bigint PRIMARY KEY,
    shard_seq bigint NOT NULL
);
INSERT INTO notification_position SELECT shard_id, head FROM shard_fence;

CREATE TABLE push_subscription (
    session_id bigint PRIMARY KEY,
    user_id    bigint NOT NULL,
    endpoint   text COLLATE "C" NOT NULL,
    public_key bytea NOT NULL,
    secret     bytea NOT NULL,
    origin     text COLLATE "C"
);
CREATE INDEX push_subscription_user ON push_subscription (user_id);
CREATE INDEX push_subscription_endpoint ON push_subscription (endpoint);

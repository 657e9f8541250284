-- Files, and the avatars of communities.

ALTER TABLE community ADD COLUMN avatar TEXT;

CREATE TABLE file (
    id            INTEGER PRIMARY KEY,
    owner         INTEGER NOT NULL,
    name          TEXT NOT NULL,
    description   TEXT,
    media_type    TEXT NOT NULL,
    size          INTEGER NOT NULL,
    width         INTEGER,
    height        INTEGER,
    placeholder   TEXT,
    animated      INTEGER NOT NULL DEFAULT 0,
    state         TEXT NOT NULL,
    reason        TEXT,
    upload_sha256 TEXT,
    sha256        TEXT,
    holder        INTEGER,
    was_attached  INTEGER NOT NULL DEFAULT 0,
    unused_since  INTEGER,
    due_at        INTEGER,
    attempts      INTEGER NOT NULL,
    created_at    INTEGER NOT NULL
);
CREATE INDEX file_owner ON file (owner, id);
CREATE INDEX file_content ON file (sha256, id);
CREATE INDEX file_due ON file (due_at) WHERE due_at IS NOT NULL;

-- The messages that a file is in. `state` is the one that the room's log last told.
CREATE TABLE file_use (
    file_id      INTEGER NOT NULL,
    room_id      INTEGER NOT NULL,
    seq          INTEGER NOT NULL,
    community_id INTEGER,
    sender       INTEGER NOT NULL,
    ts           INTEGER NOT NULL,
    size         INTEGER NOT NULL,
    state        TEXT NOT NULL,
    PRIMARY KEY (file_id, room_id, seq)
) WITHOUT ROWID;
CREATE INDEX file_use_message ON file_use (room_id, seq);
CREATE INDEX file_use_community ON file_use (community_id, size);
CREATE INDEX file_use_pending ON file_use (file_id) WHERE state <> 'ready';

-- Content that is deleted from the file storage unless a file still has it.
CREATE TABLE file_removal (
    sha256 TEXT NOT NULL PRIMARY KEY
) WITHOUT ROWID;

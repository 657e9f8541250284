-- Files, and the avatars of communities.

ALTER TABLE community ADD COLUMN avatar text COLLATE "C";

CREATE TABLE file (
    id            bigint PRIMARY KEY,
    owner         bigint NOT NULL,
    name          text COLLATE "C" NOT NULL,
    description   text COLLATE "C",
    media_type    text COLLATE "C" NOT NULL,
    size          bigint NOT NULL,
    width         bigint,
    height        bigint,
    placeholder   text COLLATE "C",
    animated      boolean NOT NULL DEFAULT false,
    state         text COLLATE "C" NOT NULL,
    reason        text COLLATE "C",
    upload_sha256 text COLLATE "C",
    sha256        text COLLATE "C",
    holder        bigint,
    was_attached  boolean NOT NULL DEFAULT false,
    unused_since  bigint,
    due_at        bigint,
    attempts      bigint NOT NULL,
    created_at    bigint NOT NULL
);
CREATE INDEX file_owner ON file (owner, id);
CREATE INDEX file_content ON file (sha256, id);
CREATE INDEX file_due ON file (due_at) WHERE due_at IS NOT NULL;

-- The messages that a file is in. `state` is the one that the room's log last told.
CREATE TABLE file_use (
    file_id      bigint NOT NULL,
    room_id      bigint NOT NULL,
    seq          bigint NOT NULL,
    community_id bigint,
    sender       bigint NOT NULL,
    ts           bigint NOT NULL,
    size         bigint NOT NULL,
    state        text COLLATE "C" NOT NULL,
    PRIMARY KEY (file_id, room_id, seq)
);
CREATE INDEX file_use_message ON file_use (room_id, seq);
CREATE INDEX file_use_community ON file_use (community_id, size);
CREATE INDEX file_use_pending ON file_use (file_id) WHERE state <> 'ready';

-- Content that is deleted from the file storage unless a file still has it.
CREATE TABLE file_removal (
    sha256 text COLLATE "C" NOT NULL PRIMARY KEY
);

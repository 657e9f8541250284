-- Roles, overwrites and moderation. The columns `member_permissions` and `extra_permissions` stay: they hold the
-- permissions of the role of everyone, and personal permissions.

-- A community's roles, categories, automod rules and raid mode, as JSON.
CREATE TABLE policy (
    community_id INTEGER PRIMARY KEY,
    body         TEXT NOT NULL
);
CREATE TABLE member_role (
    community_id INTEGER NOT NULL,
    user_id      INTEGER NOT NULL,
    role_id      INTEGER NOT NULL,
    PRIMARY KEY (community_id, user_id, role_id)
) WITHOUT ROWID;
CREATE INDEX member_role_role ON member_role (role_id, user_id);
-- Kind 1 is a ban, 2 a timeout. Both outlast the membership.
CREATE TABLE sanction (
    community_id INTEGER NOT NULL,
    kind         INTEGER NOT NULL,
    user_id      INTEGER NOT NULL,
    made_by      INTEGER,
    reason       TEXT,
    created_at   INTEGER NOT NULL,
    ends_at      INTEGER,
    PRIMARY KEY (community_id, kind, user_id)
) WITHOUT ROWID;
CREATE TABLE audit_entry (
    community_id INTEGER NOT NULL,
    id           INTEGER NOT NULL,
    ts           INTEGER NOT NULL,
    made_by      INTEGER,
    action       TEXT NOT NULL,
    target       TEXT,
    name         TEXT,
    reason       TEXT,
    changes      TEXT NOT NULL,
    PRIMARY KEY (community_id, id)
);
-- 0 stands for a missing reporter (automod), room or seq, so that the constraint also covers those rows.
CREATE TABLE report (
    community_id INTEGER NOT NULL,
    id           INTEGER NOT NULL,
    reporter     INTEGER NOT NULL,
    user_id      INTEGER NOT NULL,
    room_id      INTEGER NOT NULL,
    seq          INTEGER NOT NULL,
    reason       TEXT NOT NULL,
    excerpt      TEXT,
    created_at   INTEGER NOT NULL,
    PRIMARY KEY (community_id, id),
    UNIQUE (community_id, reporter, user_id, room_id, seq)
);
CREATE TABLE user_block (
    user_id    INTEGER NOT NULL,
    blocked_id INTEGER NOT NULL,
    PRIMARY KEY (user_id, blocked_id)
) WITHOUT ROWID;
ALTER TABLE room ADD COLUMN overwrites TEXT;
ALTER TABLE member ADD COLUMN invite TEXT;
ALTER TABLE invite ADD COLUMN roles TEXT;

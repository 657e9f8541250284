-- Roles, overwrites and moderation. The columns `member_permissions` and `extra_permissions` stay: they hold the
-- permissions of the role of everyone, and personal permissions.

-- A community's roles, categories, automod rules and raid mode, as JSON.
CREATE TABLE policy (
    community_id bigint PRIMARY KEY,
    body         text COLLATE "C" NOT NULL
);
CREATE TABLE member_role (
    community_id bigint NOT NULL,
    user_id      bigint NOT NULL,
    role_id      bigint NOT NULL,
    PRIMARY KEY (community_id, user_id, role_id)
);
CREATE INDEX member_role_role ON member_role (role_id, user_id);
-- Kind 1 is a ban, 2 a timeout. Both outlast the membership.
CREATE TABLE sanction (
    community_id bigint NOT NULL,
    kind         bigint NOT NULL,
    user_id      bigint NOT NULL,
    made_by      bigint,
    reason       text COLLATE "C",
    created_at   bigint NOT NULL,
    ends_at      bigint,
    PRIMARY KEY (community_id, kind, user_id)
);
CREATE TABLE audit_entry (
    community_id bigint NOT NULL,
    id           bigint NOT NULL,
    ts           bigint NOT NULL,
    made_by      bigint,
    action       text COLLATE "C" NOT NULL,
    target       text COLLATE "C",
    name         text COLLATE "C",
    reason       text COLLATE "C",
    changes      text COLLATE "C" NOT NULL,
    PRIMARY KEY (community_id, id)
);
-- 0 stands for a missing reporter (automod), room or seq, so that the constraint also covers those rows.
CREATE TABLE report (
    community_id bigint NOT NULL,
    id           bigint NOT NULL,
    reporter     bigint NOT NULL,
    user_id      bigint NOT NULL,
    room_id      bigint NOT NULL,
    seq          bigint NOT NULL,
    reason       text COLLATE "C" NOT NULL,
    excerpt      text COLLATE "C",
    created_at   bigint NOT NULL,
    PRIMARY KEY (community_id, id),
    UNIQUE (community_id, reporter, user_id, room_id, seq)
);
CREATE TABLE user_block (
    user_id    bigint NOT NULL,
    blocked_id bigint NOT NULL,
    PRIMARY KEY (user_id, blocked_id)
);
ALTER TABLE room ADD COLUMN overwrites text COLLATE "C";
ALTER TABLE member ADD COLUMN invite text COLLATE "C";
ALTER TABLE invite ADD COLUMN roles text COLLATE "C";

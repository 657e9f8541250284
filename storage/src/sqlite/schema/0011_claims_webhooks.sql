-- Claims of imported people, webhooks and bots.

ALTER TABLE user_account ADD COLUMN is_bot INTEGER NOT NULL DEFAULT 0;
ALTER TABLE user_account ADD COLUMN claimed_by INTEGER;

-- `body` is JSON: what the claim changed, so that it can be undone.
CREATE TABLE claim (
    person       INTEGER PRIMARY KEY,
    community_id INTEGER NOT NULL,
    user_id      INTEGER NOT NULL,
    body         TEXT NOT NULL
);
CREATE INDEX claim_community ON claim (community_id, person);
CREATE INDEX claim_user ON claim (user_id, person);

CREATE TABLE claim_link (
    person       INTEGER PRIMARY KEY,
    community_id INTEGER NOT NULL,
    hash         TEXT NOT NULL,
    expires_at   INTEGER NOT NULL
);
CREATE INDEX claim_link_hash ON claim_link (hash);
CREATE INDEX claim_link_community ON claim_link (community_id);

CREATE TABLE claim_request (
    id           INTEGER PRIMARY KEY,
    community_id INTEGER NOT NULL,
    person       INTEGER NOT NULL,
    user_id      INTEGER NOT NULL,
    note         TEXT NOT NULL,
    created_at   INTEGER NOT NULL,
    UNIQUE (person, user_id)
);
CREATE INDEX claim_request_community ON claim_request (community_id, id);

-- A webhook or a bot; `body` is JSON.
CREATE TABLE integration (
    id           INTEGER PRIMARY KEY,
    community_id INTEGER NOT NULL,
    is_sending   INTEGER NOT NULL,
    body         TEXT NOT NULL
);
CREATE INDEX integration_community ON integration (community_id, id);
CREATE INDEX integration_sending ON integration (id) WHERE is_sending;

-- The event is read from the log for each attempt, so no text is kept here.
CREATE TABLE webhook_delivery (
    id         INTEGER PRIMARY KEY,
    webhook_id INTEGER NOT NULL,
    room_id    INTEGER NOT NULL,
    seq        INTEGER NOT NULL,
    event      TEXT NOT NULL,
    created_at INTEGER NOT NULL,
    attempts   INTEGER NOT NULL,
    due_at     INTEGER,
    status     INTEGER,
    error      TEXT,
    UNIQUE (webhook_id, room_id, seq)
);
CREATE INDEX webhook_delivery_log ON webhook_delivery (webhook_id, id);
CREATE INDEX webhook_delivery_due ON webhook_delivery (due_at, id) WHERE due_at IS NOT NULL;
CREATE INDEX webhook_delivery_age ON webhook_delivery (created_at);

CREATE TABLE webhook_position (
    shard_id  INTEGER PRIMARY KEY,
    shard_seq INTEGER NOT NULL
);

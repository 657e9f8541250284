-- Claims of imported people, webhooks and bots.

ALTER TABLE user_account ADD COLUMN is_bot boolean NOT NULL DEFAULT false;
ALTER TABLE user_account ADD COLUMN claimed_by bigint;

-- `body` is JSON: what the claim changed, so that it can be undone.
CREATE TABLE claim (
    person       bigint PRIMARY KEY,
    community_id bigint NOT NULL,
    user_id      bigint NOT NULL,
    body         text COLLATE "C" NOT NULL
);
CREATE INDEX claim_community ON claim (community_id, person);
CREATE INDEX claim_user ON claim (user_id, person);

CREATE TABLE claim_link (
    person       bigint PRIMARY KEY,
    community_id bigint NOT NULL,
    hash         text COLLATE "C" NOT NULL,
    expires_at   bigint NOT NULL
);
CREATE INDEX claim_link_hash ON claim_link (hash);
CREATE INDEX claim_link_community ON claim_link (community_id);

CREATE TABLE claim_request (
    id           bigint PRIMARY KEY,
    community_id bigint NOT NULL,
    person       bigint NOT NULL,
    user_id      bigint NOT NULL,
    note         text COLLATE "C" NOT NULL,
    created_at   bigint NOT NULL,
    UNIQUE (person, user_id)
);
CREATE INDEX claim_request_community ON claim_request (community_id, id);

-- A webhook or a bot; `body` is JSON.
CREATE TABLE integration (
    id           bigint PRIMARY KEY,
    community_id bigint NOT NULL,
    is_sending   boolean NOT NULL,
    body         text COLLATE "C" NOT NULL
);
CREATE INDEX integration_community ON integration (community_id, id);
CREATE INDEX integration_sending ON integration (id) WHERE is_sending;

-- The event is read from the log for each attempt, so no text is kept here.
CREATE TABLE webhook_delivery (
    id         bigint PRIMARY KEY,
    webhook_id bigint NOT NULL,
    room_id    bigint NOT NULL,
    seq        bigint NOT NULL,
    event      text COLLATE "C" NOT NULL,
    created_at bigint NOT NULL,
    attempts   bigint NOT NULL,
    due_at     bigint,
    status     bigint,
    error      text COLLATE "C",
    UNIQUE (webhook_id, room_id, seq)
);
CREATE INDEX webhook_delivery_log ON webhook_delivery (webhook_id, id);
CREATE INDEX webhook_delivery_due ON webhook_delivery (due_at, id) WHERE due_at IS NOT NULL;
CREATE INDEX webhook_delivery_age ON webhook_delivery (created_at);

CREATE TABLE webhook_position (
    shard_id  bigint PRIMARY KEY,
    shard_seq bigint NOT NULL
);

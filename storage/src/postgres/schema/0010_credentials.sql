-- Sign-in by other providers, second factors, the security log, and link previews.

ALTER TABLE room ADD COLUMN link_previews boolean NOT NULL DEFAULT false;
CREATE INDEX user_email ON user_account (lower(email)) WHERE email IS NOT NULL;

-- `body` is JSON, in a shape that depends on `kind`.
CREATE TABLE credential (
    kind       text COLLATE "C" NOT NULL,
    name       text COLLATE "C" NOT NULL,
    user_id    bigint,
    body       text COLLATE "C" NOT NULL,
    expires_at bigint,
    PRIMARY KEY (kind, name)
);
CREATE INDEX credential_user ON credential (user_id, kind, name) WHERE user_id IS NOT NULL;
CREATE INDEX credential_expiry ON credential (expires_at) WHERE expires_at IS NOT NULL;

-- `hash` is the SHA-256 of `body`, which contains the hash of the entry before.
CREATE TABLE security_log (
    seq  bigint PRIMARY KEY,
    body text COLLATE "C" NOT NULL,
    hash text COLLATE "C" NOT NULL
);

-- Sign-in by other providers, second factors, the security log, and link previews.

ALTER TABLE room ADD COLUMN link_previews INTEGER NOT NULL DEFAULT 0;
CREATE INDEX user_email ON user_account (lower(email)) WHERE email IS NOT NULL;

-- `body` is JSON, in a shape that depends on `kind`.
CREATE TABLE credential (
    kind       TEXT NOT NULL,
    name       TEXT NOT NULL,
    user_id    INTEGER,
    body       TEXT NOT NULL,
    expires_at INTEGER,
    PRIMARY KEY (kind, name)
) WITHOUT ROWID;
CREATE INDEX credential_user ON credential (user_id, kind, name) WHERE user_id IS NOT NULL;
CREATE INDEX credential_expiry ON credential (expires_at) WHERE expires_at IS NOT NULL;

-- `hash` is the SHA-256 of `body`, which contains the hash of the entry before.
CREATE TABLE security_log (
    seq  INTEGER PRIMARY KEY,
    body TEXT NOT NULL,
    hash TEXT NOT NULL
);

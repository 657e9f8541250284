-- Background jobs; and tables for what was in `credential` without being one.

-- `due_at` is the next attempt, or the end of the lease while `node` runs one; a job that was given up has none.
CREATE TABLE job (
    id          INTEGER PRIMARY KEY,
    kind        TEXT NOT NULL,
    job_key     TEXT NOT NULL,
    payload     TEXT NOT NULL,
    user_id     INTEGER,
    is_periodic INTEGER NOT NULL,
    since       INTEGER NOT NULL,
    due_at      INTEGER,
    node        INTEGER,
    attempts    INTEGER NOT NULL,
    error       TEXT,
    version     INTEGER NOT NULL,
    UNIQUE (kind, job_key)
);
CREATE INDEX job_due ON job (kind, due_at);

CREATE TABLE named_lock (
    name       TEXT PRIMARY KEY,
    expires_at INTEGER NOT NULL
) WITHOUT ROWID;
CREATE INDEX named_lock_expiry ON named_lock (expires_at);
INSERT INTO named_lock SELECT name, expires_at FROM credential WHERE kind = 'once' AND expires_at IS NOT NULL;

-- A leaky bucket, as the time at which it is empty.
CREATE TABLE rate_limit (
    name     TEXT PRIMARY KEY,
    empty_at INTEGER NOT NULL
) WITHOUT ROWID;
CREATE INDEX rate_limit_expiry ON rate_limit (empty_at);
INSERT INTO rate_limit SELECT 'second factor ' || name, CAST(body AS INTEGER) FROM credential WHERE kind = 'guesses';

CREATE TABLE mail_address (
    user_id     INTEGER PRIMARY KEY,
    address     TEXT NOT NULL,
    language    TEXT NOT NULL,
    digests     INTEGER NOT NULL,
    digested_at INTEGER NOT NULL
);
CREATE INDEX mail_address_digest ON mail_address (digested_at) WHERE digests;
INSERT INTO mail_address
    SELECT user_id, body ->> 'address', body ->> 'language', body ->> 'digests',
           CAST(round(unixepoch(body ->> 'digested_at', 'subsec') * 1000) AS INTEGER)
    FROM credential WHERE kind = 'address';

DELETE FROM credential WHERE kind IN ('once', 'guesses', 'address');

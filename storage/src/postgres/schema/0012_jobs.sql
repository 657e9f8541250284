-- Background jobs; and tables for what was in `credential` without being one.

-- `due_at` is the next attempt, or the end of the lease while `node` runs one; a job that was given up has none.
CREATE TABLE job (
    id          bigint PRIMARY KEY,
    kind        text COLLATE "C" NOT NULL,
    job_key     text COLLATE "C" NOT NULL,
    payload     text COLLATE "C" NOT NULL,
    user_id     bigint,
    is_periodic boolean NOT NULL,
    since       bigint NOT NULL,
    due_at      bigint,
    node        bigint,
    attempts    bigint NOT NULL,
    error       text COLLATE "C",
    version     bigint NOT NULL,
    UNIQUE (kind, job_key)
);
CREATE INDEX job_due ON job (kind, due_at);

CREATE TABLE named_lock (
    name       text COLLATE "C" PRIMARY KEY,
    expires_at bigint NOT NULL
);
CREATE INDEX named_lock_expiry ON named_lock (expires_at);
INSERT INTO named_lock SELECT name, expires_at FROM credential WHERE kind = 'once' AND expires_at IS NOT NULL;

-- A leaky bucket, as the time at which it is empty.
CREATE TABLE rate_limit (
    name     text COLLATE "C" PRIMARY KEY,
    empty_at bigint NOT NULL
);
CREATE INDEX rate_limit_expiry ON rate_limit (empty_at);
INSERT INTO rate_limit SELECT 'second factor ' || name, body::bigint FROM credential WHERE kind = 'guesses';

CREATE TABLE mail_address (
    user_id     bigint PRIMARY KEY,
    address     text COLLATE "C" NOT NULL,
    language    text COLLATE "C" NOT NULL,
    digests     boolean NOT NULL,
    digested_at bigint NOT NULL
);
CREATE INDEX mail_address_digest ON mail_address (digested_at) WHERE digests;

-- Also takes the addresses that nodes of earlier releases confirm during a rolling upgrade.
CREATE FUNCTION move_mail_address() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    body jsonb := NEW.body::jsonb;
BEGIN
    INSERT INTO mail_address VALUES (NEW.user_id, body ->> 'address', body ->> 'language', (body ->> 'digests')::boolean,
        round(extract(epoch FROM (body ->> 'digested_at')::timestamptz) * 1000))
    ON CONFLICT (user_id) DO UPDATE SET address = excluded.address;
    RETURN NULL;
END $$;
CREATE TRIGGER mail_address_confirmed BEFORE INSERT ON credential
    FOR EACH ROW WHEN (NEW.kind = 'address') EXECUTE FUNCTION move_mail_address();
INSERT INTO credential SELECT * FROM credential WHERE kind = 'address';

DELETE FROM credential WHERE kind IN ('once', 'guesses', 'address');

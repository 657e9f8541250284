-- What keeps sending and moderating independent of a community's size.

CREATE INDEX message_sender ON message (sender, ts) WHERE kind = 1;

-- A community's rows here add up to its rows in `file_use`. Triggers keep that true for nodes of earlier releases too.
-- A writer takes a row that nobody else holds, or adds one, so appends neither wait for each other nor deadlock, and a
-- community has about as many rows as it ever had writers at once.
CREATE TABLE file_total (
    id           bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    community_id bigint NOT NULL,
    bytes        bigint NOT NULL
);
CREATE INDEX file_total_community ON file_total (community_id);
CREATE FUNCTION count_file_uses() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    change record;
BEGIN
    FOR change IN
        SELECT community_id, sum(size) * CASE TG_OP WHEN 'INSERT' THEN 1 ELSE -1 END AS bytes
        FROM changed WHERE community_id IS NOT NULL GROUP BY 1
    LOOP
        UPDATE file_total SET bytes = bytes + change.bytes WHERE id =
            (SELECT id FROM file_total WHERE community_id = change.community_id LIMIT 1 FOR UPDATE SKIP LOCKED);
        IF NOT FOUND THEN
            INSERT INTO file_total (community_id, bytes) VALUES (change.community_id, change.bytes);
        END IF;
    END LOOP;
    RETURN NULL;
END $$;
CREATE TRIGGER file_use_added AFTER INSERT ON file_use REFERENCING NEW TABLE AS changed
    FOR EACH STATEMENT EXECUTE FUNCTION count_file_uses();
CREATE TRIGGER file_use_removed AFTER DELETE ON file_use REFERENCING OLD TABLE AS changed
    FOR EACH STATEMENT EXECUTE FUNCTION count_file_uses();
-- After the triggers, whose lock keeps writers out until this commits.
INSERT INTO file_total (community_id, bytes)
    SELECT community_id, sum(size) FROM file_use WHERE community_id IS NOT NULL GROUP BY 1;

-- Events whose notifications are decided apart from the feed. They are about the messages `first_seq` to `last_seq`.
CREATE TABLE notification_deferred (
    room_id   bigint NOT NULL,
    seq       bigint NOT NULL,
    first_seq bigint NOT NULL,
    last_seq  bigint NOT NULL,
    PRIMARY KEY (room_id, seq)
);

CREATE INDEX room_listed ON room (community_id, position, id) WHERE kind <> 'thread';
CREATE INDEX invite_maker ON invite (made_by, community_id);

-- The number of a community's rows in `member`. Only the owner of the community's log writes them.
CREATE TABLE member_total (
    community_id bigint PRIMARY KEY,
    members      bigint NOT NULL
);
CREATE FUNCTION count_members() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO member_total SELECT community_id, count(*) * CASE TG_OP WHEN 'INSERT' THEN 1 ELSE -1 END
        FROM changed GROUP BY 1 ORDER BY 1
        ON CONFLICT (community_id) DO UPDATE SET members = member_total.members + excluded.members;
    RETURN NULL;
END $$;
CREATE TRIGGER member_added AFTER INSERT ON member REFERENCING NEW TABLE AS changed
    FOR EACH STATEMENT EXECUTE FUNCTION count_members();
CREATE TRIGGER member_removed AFTER DELETE ON member REFERENCING OLD TABLE AS changed
    FOR EACH STATEMENT EXECUTE FUNCTION count_members();
INSERT INTO member_total SELECT community_id, count(*) FROM member GROUP BY 1;

-- The rooms in which everyone was ever mentioned. `scope` is the community, or the room itself for a conversation,
-- or 0 if the room was not stored yet.
CREATE TABLE everyone_room (
    scope   bigint NOT NULL,
    room_id bigint NOT NULL,
    PRIMARY KEY (scope, room_id)
);
CREATE FUNCTION note_everyone_room() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    INSERT INTO everyone_room
        VALUES (coalesce((SELECT coalesce(community_id, id) FROM room WHERE id = NEW.room_id), 0), NEW.room_id)
        ON CONFLICT DO NOTHING;
    RETURN NULL;
END $$;
CREATE TRIGGER everyone_mentioned AFTER INSERT ON mention
    FOR EACH ROW WHEN (NEW.user_id = 0) EXECUTE FUNCTION note_everyone_room();
INSERT INTO everyone_room SELECT coalesce(community_id, id), id FROM room
    WHERE id IN (SELECT room_id FROM mention WHERE user_id = 0);

-- What keeps sending and moderating independent of a community's size.

-- The rooms in which a user wrote, by week since 1970. Unlike an index on `message`, which would triple the pages that
-- an append writes, this changes only with a user's first message of the week in a room.
CREATE TABLE room_author (
    sender  INTEGER NOT NULL,
    week    INTEGER NOT NULL,
    room_id INTEGER NOT NULL,
    PRIMARY KEY (sender, week, room_id)
) WITHOUT ROWID;
INSERT INTO room_author SELECT sender, ts / 604800000, room_id FROM message WHERE kind = 1 ON CONFLICT DO NOTHING;
CREATE TRIGGER message_added AFTER INSERT ON message WHEN NEW.kind = 1 BEGIN
    INSERT INTO room_author VALUES (NEW.sender, NEW.ts / 604800000, NEW.room_id) ON CONFLICT DO NOTHING;
END;

-- The sum of a community's rows in `file_use`.
CREATE TABLE file_total (
    community_id INTEGER PRIMARY KEY,
    bytes        INTEGER NOT NULL
);
INSERT INTO file_total SELECT community_id, sum(size) FROM file_use WHERE community_id IS NOT NULL GROUP BY 1;
CREATE TRIGGER file_use_added AFTER INSERT ON file_use WHEN NEW.community_id IS NOT NULL BEGIN
    INSERT INTO file_total VALUES (NEW.community_id, NEW.size)
        ON CONFLICT (community_id) DO UPDATE SET bytes = bytes + NEW.size;
END;
CREATE TRIGGER file_use_removed AFTER DELETE ON file_use BEGIN
    UPDATE file_total SET bytes = bytes - OLD.size WHERE community_id = OLD.community_id;
END;

-- Events whose notifications are decided apart from the feed. They are about the messages `first_seq` to `last_seq`.
CREATE TABLE notification_deferred (
    room_id   INTEGER NOT NULL,
    seq       INTEGER NOT NULL,
    first_seq INTEGER NOT NULL,
    last_seq  INTEGER NOT NULL,
    PRIMARY KEY (room_id, seq)
) WITHOUT ROWID;

CREATE INDEX room_listed ON room (community_id, position, id) WHERE kind <> 'thread';
CREATE INDEX invite_maker ON invite (made_by, community_id);

-- The number of a community's rows in `member`.
CREATE TABLE member_total (
    community_id INTEGER PRIMARY KEY,
    members      INTEGER NOT NULL
);
INSERT INTO member_total SELECT community_id, count(*) FROM member GROUP BY 1;
CREATE TRIGGER member_added AFTER INSERT ON member BEGIN
    INSERT INTO member_total VALUES (NEW.community_id, 1) ON CONFLICT (community_id) DO UPDATE SET members = members + 1;
END;
CREATE TRIGGER member_removed AFTER DELETE ON member BEGIN
    UPDATE member_total SET members = members - 1 WHERE community_id = OLD.community_id;
END;

-- The rooms in which everyone was ever mentioned. `scope` is the community, or the room itself for a conversation,
-- or 0 if the room was not stored yet.
CREATE TABLE everyone_room (
    scope   INTEGER NOT NULL,
    room_id INTEGER NOT NULL,
    PRIMARY KEY (scope, room_id)
) WITHOUT ROWID;
INSERT INTO everyone_room SELECT coalesce(community_id, id), id FROM room
    WHERE id IN (SELECT room_id FROM mention WHERE user_id = 0);
CREATE TRIGGER everyone_mentioned AFTER INSERT ON mention WHEN NEW.user_id = 0 BEGIN
    INSERT INTO everyone_room
        VALUES (coalesce((SELECT coalesce(community_id, id) FROM room WHERE id = NEW.room_id), 0), NEW.room_id)
        ON CONFLICT DO NOTHING;
END;

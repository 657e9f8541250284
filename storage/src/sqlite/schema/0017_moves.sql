-- What must be known of moved messages and of threads after the events that said it have expired.

-- Every former place of a message, with its present one. The seq 0 of a moved thread leads to its first message.
CREATE TABLE moved_message (
    room_id INTEGER NOT NULL,
    seq     INTEGER NOT NULL,
    to_room INTEGER NOT NULL,
    to_seq  INTEGER NOT NULL,
    PRIMARY KEY (room_id, seq)
) WITHOUT ROWID;
CREATE INDEX moved_message_to ON moved_message (to_room, to_seq);

-- The copy of a reply that was also sent to the room, once either of them has moved.
CREATE TABLE reply_copy (
    room_id INTEGER NOT NULL,
    seq     INTEGER NOT NULL,
    to_room INTEGER NOT NULL,
    to_seq  INTEGER NOT NULL,
    PRIMARY KEY (room_id, seq)
) WITHOUT ROWID;

-- Who wrote a thread's first message, and who chose its title.
CREATE TABLE thread_origin (
    room_id  INTEGER PRIMARY KEY,
    first_by INTEGER,
    named_by INTEGER,
    named_at INTEGER NOT NULL
);
CREATE INDEX thread_origin_named ON thread_origin (named_by, room_id);

CREATE INDEX saved_message_place ON saved_message (room_id, seq);
CREATE INDEX scheduled_message_room ON scheduled_message (room_id);

-- An imported thread without replies had the time of its import. It gets that of its message in the archive.
UPDATE room SET active_at = (
    SELECT min(room.created_at, CAST(round(86400000 *
        (julianday(json_extract(CAST(substr(body, 2) AS TEXT), '$.data.imported.ts')) - 2440587.5)) AS INTEGER))
    FROM message WHERE room_id = room.parent_room AND seq = room.parent_seq AND json_valid(CAST(substr(body, 2) AS TEXT))
) WHERE active_at IS NULL AND parent_room IS NOT NULL AND id IN (SELECT id FROM imported WHERE kind = 3 AND kind <> 1);

-- What must be known of moved messages and of threads after the events that said it have expired.

-- Every former place of a message, with its present one. The seq 0 of a moved thread leads to its first message.
CREATE TABLE moved_message (
    room_id bigint NOT NULL,
    seq     bigint NOT NULL,
    to_room bigint NOT NULL,
    to_seq  bigint NOT NULL,
    PRIMARY KEY (room_id, seq)
);
CREATE INDEX moved_message_to ON moved_message (to_room, to_seq);

-- The copy of a reply that was also sent to the room, once either of them has moved.
CREATE TABLE reply_copy (
    room_id bigint NOT NULL,
    seq     bigint NOT NULL,
    to_room bigint NOT NULL,
    to_seq  bigint NOT NULL,
    PRIMARY KEY (room_id, seq)
);

-- Who wrote a thread's first message, and who chose its title.
CREATE TABLE thread_origin (
    room_id  bigint PRIMARY KEY,
    first_by bigint,
    named_by bigint,
    named_at bigint NOT NULL
);
CREATE INDEX thread_origin_named ON thread_origin (named_by, room_id);

CREATE INDEX saved_message_place ON saved_message (room_id, seq);
CREATE INDEX scheduled_message_room ON scheduled_message (room_id);

-- An imported thread without replies had the time of its import. It gets that of its message in the archive.
UPDATE room SET active_at = (
    SELECT least(room.created_at, floor(1000 * extract(epoch FROM CAST(substring(encode(body, 'escape')
        FROM '"imported":[{]"id":"[^"]*","ts":"([12][0-9-]{9}T[0-9:.]{8,18}Z)"') AS timestamptz))))
    FROM message WHERE room_id = room.parent_room AND seq = room.parent_seq
) WHERE active_at IS NULL AND parent_room IS NOT NULL AND id IN (SELECT id FROM imported WHERE kind = 3 AND kind <> 1);

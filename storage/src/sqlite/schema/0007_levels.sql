-- Notification levels, and the end of a member's timeout.
CREATE TABLE notification_level (
    user_id INTEGER NOT NULL,
    room_id INTEGER NOT NULL,
    level   TEXT NOT NULL,
    PRIMARY KEY (user_id, room_id)
) WITHOUT ROWID;
CREATE INDEX notification_level_room ON notification_level (room_id);
ALTER TABLE member ADD COLUMN timed_out_until INTEGER;

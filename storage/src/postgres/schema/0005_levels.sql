-- Notification levels, and the end of a member's timeout.
CREATE TABLE notification_level (
    user_id bigint NOT NULL,
    room_id bigint NOT NULL,
    level   text NOT NULL,
    PRIMARY KEY (user_id, room_id)
);
CREATE INDEX notification_level_room ON notification_level (room_id);
ALTER TABLE member ADD COLUMN timed_out_until bigint;

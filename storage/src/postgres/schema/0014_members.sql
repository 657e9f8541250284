-- Accepted answers, drafts, message requests, voice messages, profiles and the notes of moderators.

-- `answer` is the seq of a thread's accepted answer. `requests` lists, as JSON, who has not accepted a conversation.
ALTER TABLE room ADD COLUMN answer bigint;
ALTER TABLE room ADD COLUMN requests text;

-- The length and waveform of a voice message, as JSON.
ALTER TABLE file ADD COLUMN voice text;

CREATE TABLE draft (
    user_id    bigint NOT NULL,
    room_id    bigint NOT NULL,
    body       text NOT NULL,
    updated_at bigint NOT NULL,
    PRIMARY KEY (user_id, room_id)
);
CREATE INDEX draft_room ON draft (room_id);

ALTER TABLE user_account ADD COLUMN bio text COLLATE "C";
ALTER TABLE user_account ADD COLUMN pronouns text COLLATE "C";
ALTER TABLE user_account ADD COLUMN time_zone text COLLATE "C";
ALTER TABLE member ADD COLUMN nickname text COLLATE "C";

-- For the orders and filters of the member list.
CREATE INDEX member_nickname ON member (community_id, lower(nickname), user_id) WHERE nickname IS NOT NULL;
CREATE INDEX member_joined ON member (community_id, joined_at, user_id);
CREATE INDEX member_timed_out ON member (community_id, timed_out_until) WHERE timed_out_until IS NOT NULL;
CREATE INDEX user_imported ON user_account (CAST(imported AS integer));

-- Kept apart from `policy`, which nodes of earlier releases rewrite without the fields that they do not know.
CREATE TABLE self_assignable_role (
    community_id bigint NOT NULL,
    role_id      bigint NOT NULL,
    PRIMARY KEY (community_id, role_id)
);

CREATE TABLE member_note (
    community_id    bigint NOT NULL,
    id              bigint NOT NULL,
    user_id         bigint NOT NULL,
    is_warning      boolean NOT NULL,
    made_by         bigint,
    body            text COLLATE "C" NOT NULL,
    created_at      bigint NOT NULL,
    acknowledged_at bigint,
    PRIMARY KEY (community_id, id)
);
CREATE INDEX member_note_user ON member_note (user_id, id);
CREATE INDEX member_note_maker ON member_note (made_by, id);
CREATE INDEX audit_entry_target ON audit_entry (target, community_id, id);
CREATE INDEX report_user ON report (user_id, community_id, id);

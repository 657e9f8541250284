//! Every bound a client can meet, in one place, with its reason.

/// Largest frame a client may send, in bytes: a text of 8,000 characters, each of which JSON may write with twelve
/// (`\ud83d\ude00`), and a third of it for all else.
pub const FRAME_BYTES_MAX: usize = 128 * 1024;
/// Beyond this a frame is not read to its end; the connection is closed with 4002 at once.
pub const FRAME_BYTES_READ_MAX: usize = 1024 * 1024;
/// Longest text of a message, in Unicode scalar values.
pub const TEXT_CHARS_MAX: usize = 8_000;
/// Longest text of a message, in bytes of UTF-8: 8,000 characters of four bytes each.
pub const TEXT_BYTES_MAX: usize = 32 * 1024;
/// Requests of one session that may wait for their answer.
pub const IN_FLIGHT_MAX: usize = 32;
/// Rooms one session may be subscribed to.
pub const SUBSCRIPTIONS_MAX: usize = 16_384;
/// Longest `device` of an `identify`, in characters.
pub const DEVICE_CHARS_MAX: usize = 64;
/// Files of one message.
pub const FILES_MAX: usize = 10;
/// Longest name of a file, in characters; a longer one is shortened.
pub const FILE_NAME_CHARS_MAX: usize = 255;
/// Longest description of a file, in characters.
pub const FILE_DESCRIPTION_CHARS_MAX: usize = 1_500;
/// Messages that one file may be in, through forwards.
pub const FILE_USES_MAX: usize = 1_000;
/// Size of a part of an upload, in bytes. Larger files can be uploaded in parts.
pub const UPLOAD_PART_BYTES: u64 = 8 << 20;
/// Entries in each of a community's lists of file types.
pub const FILE_RULES_MAX: usize = 100;
/// Different emoji on one message.
pub const REACTIONS_DISTINCT_MAX: usize = 20;
/// Pinned messages of one room.
pub const PINS_MAX: usize = 100;
/// Largest page of a list or of history, in items.
pub const PAGE_MAX: usize = 100;
/// A page when the client does not say, in items.
pub const PAGE_DEFAULT: usize = 50;
/// Events replayed by `subscribe` or `resume` in one room; a client that is further behind loads pages. 1,000
/// events of about 400 bytes are 400 KB: well under a second on a slow line.
pub const REPLAY_EVENTS_MAX: u64 = 1_000;
/// Users one `watch` may name.
pub const WATCH_USERS_MAX: usize = 200;
/// Longest `reason`, in characters.
pub const REASON_CHARS_MAX: usize = 512;
/// Longest title of a thread and name of a room, in characters.
pub const NAME_CHARS_MAX: usize = 100;
/// Longest topic of a room or description of a community, in characters.
pub const TOPIC_CHARS_MAX: usize = 1_024;
/// Longest bio, in characters.
pub const BIO_CHARS_MAX: usize = 300;
/// Longest pronouns, in characters.
pub const PRONOUNS_CHARS_MAX: usize = 40;
/// Longest note or warning of a moderator, in characters.
pub const NOTE_CHARS_MAX: usize = 1_000;
/// Notes and warnings about one person in one community.
pub const NOTES_MAX: usize = 200;
/// Members that one request acts on.
pub const SELECTED_MEMBERS_MAX: usize = 100;
/// Longest presence text, in characters.
pub const STATUS_CHARS_MAX: usize = 128;
/// Mentioned users that one message may notify.
pub const MENTIONS_MAX: usize = 50;
/// Members of a group conversation, its creator included.
pub const GROUP_MEMBERS_MAX: usize = 10;
/// Minimum interval between a user's `typing` signals in a room, in milliseconds.
pub const TYPING_EVERY_MS: u64 = 3_000;
/// Time from the upgrade to `identify` or `resume`, in milliseconds.
pub const IDENTIFY_WITHIN_MS: u64 = 10_000;
/// The default heartbeat interval, in milliseconds.
pub const HEARTBEAT_MS: u64 = 30_000;
/// Frames that may wait for one connection.
pub const OUTBOX_FRAMES_MAX: usize = 256;
/// Bytes that may wait for one connection.
pub const OUTBOX_BYTES_MAX: usize = 256 * 1024;
/// How long an outbox may stay full before the connection is closed with 4008, in milliseconds.
pub const OUTBOX_STUCK_MS: u64 = 30_000;
/// Requests queued for one room; the next is answered `busy`.
pub const ROOM_QUEUE_MAX: usize = 1_024;
/// How far back a room remembers keys without asking the log, in milliseconds.
pub const KEY_WINDOW_MS: u64 = 10 * 60 * 1_000;
/// Roles of a community, besides the role of everyone.
pub const ROLES_MAX: usize = 250;
/// Overwrites of one room or category.
pub const OVERWRITES_MAX: usize = 500;
/// Automod rules of a community.
pub const AUTOMOD_RULES_MAX: usize = 16;
/// Longest timeout: 28 days, in seconds.
pub const TIMEOUT_S_MAX: u64 = 28 * 24 * 3_600;

/// Answers of a poll.
pub const POLL_ANSWERS_MAX: usize = 10;

/// Longest poll: 32 days, in seconds.
pub const POLL_S_MAX: u64 = 32 * 24 * 3_600;

/// Tags that a forum offers.
pub const FORUM_TAGS_MAX: usize = 20;

/// Tags of one post.
pub const POST_TAGS_MAX: usize = 5;

/// Keywords of a user.
pub const KEYWORDS_MAX: usize = 30;

/// Saved messages of a user.
pub const SAVED_MAX: u64 = 1_000;

/// Scheduled messages of a user.
pub const SCHEDULED_MAX: usize = 100;
/// Drafts of a user.
pub const DRAFTS_MAX: usize = 200;
/// Messages that one request moves or deletes.
pub const SELECTED_MESSAGES_MAX: usize = 100;
/// Replies that move along with them, in all of their threads together.
pub const MOVED_REPLIES_MAX: u64 = 1_000;
/// The length of a voice message: 20 minutes.
pub const VOICE_MS_MAX: u32 = 20 * 60_000;
/// Values in the waveform of a voice message.
pub const WAVEFORM_MAX: usize = 64;

/// Custom emoji of a community.
pub const CUSTOM_EMOJI_MAX: usize = 500;
/// Webhooks and bots of a community, together.
pub const INTEGRATIONS_MAX: usize = 200;
/// Slash commands of one bot.
pub const COMMANDS_MAX: usize = 100;
/// Open requests of one member to claim imported people.
pub const CLAIM_REQUESTS_MAX: usize = 5;

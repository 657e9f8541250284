//! Converts rows into metadata.

use hubbub_protocol::{
    ids::{CommunityId, DeviceId, RoleId, RoomId, Seq, SessionId, UserId},
    permissions::Permissions,
    roles::{Overwrite, SubjectKind},
    room::{Parent, RoomKind},
    time::Timestamp,
};

use super::columns::Columns;
use crate::metadata::{Community, Invite, Member, Profile, Requests, ResumeState, Room, Session, User};

/// Columns of an account, in the order of [`user`].
pub(crate) const USER: &str = "u.id, u.name, u.display, u.email, u.avatar, u.is_owner, u.disabled, u.imported, u.created_at, \
     u.unnamed_on_web, u.invisible, u.is_bot, u.claimed_by, u.bio, u.pronouns, u.time_zone";
/// Columns of a signed-in device, in the order of [`session`].
pub(crate) const SESSION: &str = "id, user_id, device, refresh_hash, previous_hash, previous_at, created_at, used_at, expires_at, ended_at, \
     address, is_token";
/// Columns of a community, in the order of [`community`].
pub(crate) const COMMUNITY: &str = "c.id, c.name, c.description, c.owner, c.public, c.member_permissions, c.created_at, c.avatar, c.retention_days";
/// Columns of a membership, in the order of [`member`].
pub(crate) const MEMBER: &str = "m.community_id, m.user_id, m.extra_permissions, m.joined_at, m.timed_out_until, \
     m.invite, (SELECT string_agg(CAST(held.role_id AS text), ',') FROM member_role held \
     WHERE held.community_id = m.community_id AND held.user_id = m.user_id), m.rules_pending, \
     EXISTS (SELECT 1 FROM credential factor WHERE factor.user_id = m.user_id AND factor.kind = 'second_factor'), \
     m.nickname";
/// The number of columns in [`MEMBER`].
pub(crate) const MEMBER_COLUMNS: usize = 10;
/// Columns of an invite, in the order of [`invite`].
pub(crate) const INVITE: &str = "code, community_id, made_by, max_uses, uses, expires_at, created_at, roles";
/// Columns of a room, in the order of [`room`].
pub(crate) const ROOM: &str = "r.id, r.community_id, r.kind, r.name, r.topic, r.private, r.parent_room, \
     r.parent_seq, r.category, r.position, r.slow_mode_s, r.archived, r.created_at, r.published, r.overwrites, \
     r.tags, r.require_tag, r.locked, r.solved, r.auto_archive_s, r.link_previews, r.retention_days, r.answer, \
     r.requests";
/// The number of columns in [`ROOM`].
pub(crate) const ROOM_COLUMNS: usize = 24;

pub(crate) fn user(row: &impl Columns, at: usize) -> User {
    User {
        id: UserId::from_sql(row.number(at)),
        name: row.text(at + 1),
        display: row.text(at + 2),
        email: row.maybe_text(at + 3),
        avatar: row.maybe_text(at + 4),
        owner: row.flag(at + 5),
        disabled: row.flag(at + 6),
        imported: row.flag(at + 7),
        created_at: Timestamp(row.number(at + 8)),
        unnamed_on_web: row.flag(at + 9),
        invisible: row.flag(at + 10),
        bot: row.flag(at + 11),
        claimed_by: row.maybe_number(at + 12).map(UserId::from_sql),
        profile: Profile {
            bio: row.maybe_text(at + 13),
            pronouns: row.maybe_text(at + 14),
            time_zone: row.maybe_text(at + 15),
        },
    }
}

fn hash(bytes: &[u8]) -> [u8; 32] {
    let mut hash = [0; 32];
    let length = bytes.len().min(32);
    hash[..length].copy_from_slice(&bytes[..length]);
    hash
}

pub(crate) fn session(row: &impl Columns) -> Session {
    let previous = row.maybe_bytes(4).zip(row.maybe_number(5));
    Session {
        id: DeviceId::from_sql(row.number(0)),
        user: UserId::from_sql(row.number(1)),
        device: row.text(2),
        refresh_hash: hash(row.bytes(3)),
        previous: previous.map(|(bytes, at)| (hash(bytes), Timestamp(at))),
        created_at: Timestamp(row.number(6)),
        used_at: Timestamp(row.number(7)),
        expires_at: Timestamp(row.number(8)),
        ended_at: row.maybe_number(9).map(Timestamp),
        address: row.maybe_text(10),
        token: row.flag(11),
    }
}

pub(crate) fn community(row: &impl Columns) -> Community {
    Community {
        id: CommunityId::from_sql(row.number(0)),
        name: row.text(1),
        description: row.text(2),
        owner: UserId::from_sql(row.number(3)),
        public: row.flag(4),
        member_permissions: Permissions(row.number(5).cast_unsigned()),
        avatar: row.maybe_text(7),
        retention_days: row.maybe_number(8).map(small),
        created_at: Timestamp(row.number(6)),
    }
}

pub(crate) fn member(row: &impl Columns) -> Member {
    Member {
        community: CommunityId::from_sql(row.number(0)),
        user: UserId::from_sql(row.number(1)),
        extra_permissions: Permissions(row.number(2).cast_unsigned()),
        joined_at: Timestamp(row.number(3)),
        timed_out_until: row.maybe_number(4).map(Timestamp),
        invite: row.maybe_text(5),
        roles: roles(&row.text(6)),
        rules_pending: row.flag(7),
        has_second_factor: row.flag(8),
        nickname: row.maybe_text(9),
    }
}

/// Parses comma-separated numbers.
pub(crate) fn listed(text: &str) -> impl Iterator<Item = i64> {
    text.split(',').filter_map(|number| number.parse().ok())
}

/// Comma-separated role ids; `None` for no roles.
pub(crate) fn roles_text(roles: &[RoleId]) -> Option<String> {
    let numbers: Vec<String> = roles.iter().map(|role| role.to_sql().to_string()).collect();
    (!roles.is_empty()).then(|| numbers.join(","))
}

pub(super) fn roles(text: &str) -> Vec<RoleId> {
    let mut roles: Vec<RoleId> = text.split(',').filter_map(|id| id.parse().ok()).map(RoleId::from_sql).collect();
    roles.sort_unstable();
    roles
}

/// Tags between line breaks, so that a pattern can match a whole one; `None` for no tags.
pub(crate) fn tags_text(tags: &[String]) -> Option<String> {
    (!tags.is_empty()).then(|| format!("\n{}\n", tags.join("\n")))
}

/// Overwrites as JSON; `None` for no overwrites.
pub(crate) fn overwrites_text(overwrites: &[Overwrite]) -> Option<String> {
    (!overwrites.is_empty()).then(|| serde_json::json!(overwrites).to_string())
}

/// Unreadable overwrites hide the room rather than open it.
fn overwrites(text: Option<String>, community: Option<CommunityId>) -> Vec<Overwrite> {
    let (Some(text), Some(community)) = (text, community) else { return Vec::new() };
    serde_json::from_str(&text).unwrap_or_else(|error| {
        tracing::error!(community.id = %community, %error, "a room's overwrites are damaged: set them again");
        let (id, kind) = (community.everyone().into(), SubjectKind::Role);
        vec![Overwrite { id, kind, allow: Permissions::NONE, deny: Permissions::VIEW }]
    })
}

/// Equal requests have equal texts, so that a statement can compare them.
pub(crate) fn requests_text(requests: &Requests) -> Option<String> {
    (!requests.is_empty()).then(|| serde_json::json!(requests).to_string())
}

pub(crate) fn room(row: &impl Columns) -> Room {
    let parent = row.maybe_number(6).zip(row.maybe_number(7));
    let community = row.maybe_number(1).map(CommunityId::from_sql);
    Room {
        id: RoomId::from_sql(row.number(0)),
        community,
        kind: RoomKind::from_name(&row.text(2)).unwrap_or(RoomKind::Text),
        name: row.text(3),
        topic: row.text(4),
        private: row.flag(5),
        parent: parent.map(|(room, seq)| Parent { room: RoomId::from_sql(room), seq: Seq::from_sql(seq) }),
        category: row.maybe_text(8),
        position: row.number(9),
        slow_mode_s: small(row.number(10)),
        archived: row.flag(11),
        created_at: Timestamp(row.number(12)),
        published: row.flag(13),
        overwrites: overwrites(row.maybe_text(14), community),
        tags: row.text(15).split('\n').filter(|tag| !tag.is_empty()).map(str::to_owned).collect(),
        require_tag: row.flag(16),
        locked: row.flag(17),
        solved: row.flag(18),
        auto_archive_s: row.maybe_number(19).map(small),
        link_previews: row.flag(20),
        retention_days: row.maybe_number(21).map(small),
        answer: row.maybe_number(22).map(Seq::from_sql),
        requests: row.json(23, "room.requests").unwrap_or_default(),
    }
}

pub(crate) fn invite(row: &impl Columns) -> Invite {
    Invite {
        code: row.text(0),
        community: CommunityId::from_sql(row.number(1)),
        by: UserId::from_sql(row.number(2)),
        max_uses: row.maybe_number(3).map(small),
        uses: small(row.number(4)),
        expires_at: row.maybe_number(5).map(Timestamp),
        roles: roles(&row.text(7)),
        created_at: Timestamp(row.number(6)),
    }
}

pub(crate) fn resume_state(row: &impl Columns) -> ResumeState {
    ResumeState {
        session: SessionId::from_sql(row.number(0)),
        user: UserId::from_sql(row.number(1)),
        state: row.bytes(2).to_vec(),
        saved_at: Timestamp(row.number(3)),
    }
}

/// A number that was written as 32 bits.
fn small(number: i64) -> u32 {
    u32::try_from(number).unwrap_or_default()
}

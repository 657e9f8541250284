//! Effects as statements.

use hubbub_protocol::{
    ids::{CommunityId, RoomId, Seq, UserId},
    room::{Parent, THREAD_NAME},
};

use super::{claim_effects, file_effects, job_effects, moderation_effects, rows, statement::Statement};
use crate::{
    effect::Effect,
    integrations::Integration,
    metadata::{Community, Invite, Member, Profile, Room, User},
};

/// What the error reports as taken when an account name is already in use.
pub(crate) const USERS_NAME: &str = "the user's name";

/// The statements for one effect, to be executed in order in one transaction.
pub(crate) fn statements(effect: &Effect) -> Vec<Statement> {
    let one = match effect {
        Effect::PutUser(user) => put_user(user),
        Effect::UpdateProfile(user, change) => update_profile(*user, change),
        Effect::PutCommunity(community) => put_community(community),
        Effect::DeleteCommunity(community) => return delete_community(*community),
        Effect::PutRoom(room) => put_room(room),
        Effect::DeleteRoom(room) => return delete_room(*room),
        Effect::PutMember(member) => return put_member(member),
        Effect::Moderation(community, effect) => return moderation_effects::statements(*community, effect),
        Effect::File(effect) => return file_effects::statements(*effect),
        Effect::PutClaim(claim) => return claim_effects::put_claim(claim),
        Effect::DeleteClaim(person) => return claim_effects::delete_claim(*person),
        Effect::EraseUser(user) => return claim_effects::erase_user(*user),
        Effect::DeleteUser(user) => return delete_user(*user),
        Effect::AddJob(job) => job_effects::add(job),
        Effect::PutIntegration(integration) => put_integration(integration),
        Effect::DeleteIntegration(id) => {
            let texts =
                ["DELETE FROM webhook_delivery WHERE webhook_id = $1", "DELETE FROM integration WHERE id = $1"];
            return texts.map(|sql| Statement::of(sql).bind(id.to_sql())).to_vec();
        }
        Effect::DeleteImported { community, kind, ext } => {
            let sql = "DELETE FROM imported WHERE community_id = $1 AND kind = $2 AND ext = $3";
            Statement::of(sql).bind(community.to_sql()).bind(i64::from(*kind as u8)).bind(ext.as_str())
        }
        Effect::RemoveMember { community, user } => return remove_member(*community, *user),
        Effect::PutRoomMember { room, user } => {
            pair("INSERT INTO room_member (room_id, user_id) VALUES ($1, $2) ON CONFLICT DO NOTHING", *room, *user)
        }
        Effect::RemoveRoomMember { room, user } => {
            pair("DELETE FROM room_member WHERE room_id = $1 AND user_id = $2", *room, *user)
        }
        Effect::PutInvite(invite) => put_invite(invite),
        Effect::DeleteInvite(code) => Statement::of("DELETE FROM invite WHERE code = $1").bind(code.as_str()),
        Effect::AddMention { user, room, seq } => {
            let sql = "INSERT INTO mention (user_id, room_id, seq) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
            Statement::of(sql).bind(mentioned(*user)).bind(room.to_sql()).bind(seq.to_sql())
        }
        Effect::RemoveMention { user, room, seq } => {
            let sql = "DELETE FROM mention WHERE user_id = $1 AND room_id = $2 AND seq = $3";
            Statement::of(sql).bind(mentioned(*user)).bind(room.to_sql()).bind(seq.to_sql())
        }
        Effect::ClearAnswer(room) => Statement::of("UPDATE room SET answer = NULL, solved = $2 WHERE id = $1")
            .bind(room.to_sql())
            .bind(false),
        Effect::ForgetName { room, name } => rename(*room, name, THREAD_NAME),
        Effect::RetitleThread { thread, parent, from, to } => {
            // In the dialect of SQLite; PostgreSQL has its own.
            let sql = "UPDATE message INDEXED BY message_target \
                       SET body = CAST(replace(CAST(body AS TEXT), $3, $4) AS BLOB) \
                       WHERE room_id = $1 AND target = $2 AND kind = 9";
            return retitle(sql, *thread, *parent, from, to);
        }
        Effect::PutMarker { user, room, seq } => {
            let sql = "INSERT INTO user_room (user_id, room_id, read_seq) VALUES ($1, $2, $3) \
                       ON CONFLICT (user_id, room_id) DO UPDATE SET read_seq = excluded.read_seq \
                       WHERE excluded.read_seq > user_room.read_seq";
            Statement::of(sql).bind(user.to_sql()).bind(room.to_sql()).bind(seq.to_sql())
        }
        Effect::StartMarkers { community, room, seq } => {
            let sql = "INSERT INTO user_room (user_id, room_id, read_seq) SELECT user_id, $2, $3 FROM member \
                       WHERE community_id = $1 AND user_id NOT IN (SELECT user_id FROM room_member WHERE room_id = $2) \
                       ON CONFLICT DO NOTHING";
            Statement::of(sql).bind(community.to_sql()).bind(room.to_sql()).bind(seq.to_sql())
        }
        Effect::PutImported { community, kind, ext, id, seq } => {
            let sql = "INSERT INTO imported (community_id, kind, ext, id, seq) VALUES ($1, $2, $3, $4, $5) \
                       ON CONFLICT (community_id, kind, ext) DO UPDATE SET id = excluded.id, seq = excluded.seq";
            let statement = Statement::of(sql).bind(community.to_sql()).bind(i64::from(*kind as u8));
            statement.bind(ext.as_str()).bind(id.cast_signed()).bind(seq.to_sql())
        }
    };
    vec![one]
}

/// The stored id of a mention's target: 0 means everyone, and no account has that id.
pub(crate) fn mentioned(user: Option<UserId>) -> i64 {
    user.map_or(0, UserId::to_sql)
}

/// Renames a thread and edits its event with `sql`. The parameters of `sql` are the room and seq of the thread's
/// message, and the old and new titles as JSON fields.
pub(crate) fn retitle(sql: &'static str, thread: RoomId, parent: Parent, from: &str, to: &str) -> Vec<Statement> {
    let field = |title: &str| format!("\"title\":{}", serde_json::Value::from(title));
    let event = Statement::of(sql).bind(parent.room.to_sql()).bind(parent.seq.to_sql());
    vec![rename(thread, from, to), event.bind(field(from).as_str()).bind(field(to).as_str())]
}

fn rename(room: RoomId, from: &str, to: &str) -> Statement {
    Statement::of("UPDATE room SET name = $3 WHERE id = $1 AND name = $2").bind(room.to_sql()).bind(from).bind(to)
}

fn pair(sql: &'static str, room: RoomId, user: UserId) -> Statement {
    Statement::of(sql).bind(room.to_sql()).bind(user.to_sql())
}

/// Creates an account, which must not exist yet.
pub(crate) fn insert_user(user: &User) -> Statement {
    let sql = "INSERT INTO user_account \
               (id, name, display, email, avatar, is_owner, disabled, imported, created_at, unnamed_on_web, is_bot) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11)";
    with_user(Statement::of(sql), user)
}

fn put_user(user: &User) -> Statement {
    let sql = "INSERT INTO user_account \
               (id, name, display, email, avatar, is_owner, disabled, imported, created_at, unnamed_on_web, is_bot) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11) ON CONFLICT (id) DO UPDATE SET name = excluded.name, \
               display = excluded.display, email = excluded.email, avatar = excluded.avatar, \
               is_owner = excluded.is_owner, disabled = excluded.disabled, imported = excluded.imported, \
               created_at = excluded.created_at, unnamed_on_web = excluded.unnamed_on_web";
    with_user(Statement::of(sql), user)
}

fn with_user(statement: Statement, user: &User) -> Statement {
    let statement = statement.bind(user.id.to_sql()).bind(user.name.as_str()).bind(user.display.as_str());
    let statement = statement.bind(&user.email).bind(&user.avatar).bind(user.owner).bind(user.disabled);
    statement
        .bind(user.imported)
        .bind(user.created_at.0)
        .bind(user.unnamed_on_web)
        .bind(user.bot)
        .or_taken(USERS_NAME)
}

fn update_profile(user: UserId, change: &Profile) -> Statement {
    let sql = "UPDATE user_account SET bio = nullif(coalesce($3, bio), ''), \
               pronouns = nullif(coalesce($4, pronouns), ''), time_zone = nullif(coalesce($5, time_zone), '') \
               WHERE id = $1 AND NOT (disabled AND name = $2)";
    let statement = Statement::of(sql).bind(user.to_sql()).bind(User::erased_name(user).as_str());
    statement.bind(&change.bio).bind(&change.pronouns).bind(&change.time_zone)
}

fn delete_user(user: UserId) -> Vec<Statement> {
    let mut statements = claim_effects::erase_user(user);
    statements.push(Statement::of("DELETE FROM user_account WHERE id = $1").bind(user.to_sql()));
    statements
}

fn put_community(community: &Community) -> Statement {
    let sql = "INSERT INTO community (id, name, description, owner, public, member_permissions, created_at, avatar, \
               retention_days) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) \
               ON CONFLICT (id) DO UPDATE SET name = excluded.name, \
               description = excluded.description, owner = excluded.owner, public = excluded.public, \
               member_permissions = excluded.member_permissions, created_at = excluded.created_at, \
               avatar = excluded.avatar, retention_days = excluded.retention_days";
    let statement = Statement::of(sql).bind(community.id.to_sql()).bind(community.name.as_str());
    let statement = statement.bind(community.description.as_str()).bind(community.owner.to_sql());
    let permissions = community.member_permissions.0.cast_signed();
    let statement = statement.bind(community.public).bind(permissions).bind(community.created_at.0);
    statement.bind(&community.avatar).bind(community.retention_days.map(i64::from))
}

fn delete_community(community: CommunityId) -> Vec<Statement> {
    let texts = [
        "DELETE FROM room_member WHERE room_id IN (SELECT id FROM room WHERE community_id = $1)",
        "DELETE FROM notification_level WHERE room_id IN (SELECT id FROM room WHERE community_id = $1)",
        "DELETE FROM notification WHERE room_id IN (SELECT id FROM room WHERE community_id = $1)",
        "DELETE FROM room_preference WHERE room_id IN (SELECT id FROM room WHERE community_id = $1)",
        "DELETE FROM thread_follow WHERE room_id IN (SELECT id FROM room WHERE community_id = $1)",
        "DELETE FROM draft WHERE room_id IN (SELECT id FROM room WHERE community_id = $1)",
        "DELETE FROM file_use WHERE community_id = $1",
        "DELETE FROM file_total WHERE community_id = $1",
        "DELETE FROM room WHERE community_id = $1",
        "DELETE FROM member WHERE community_id = $1",
        "DELETE FROM member_total WHERE community_id = $1",
        "DELETE FROM everyone_room WHERE scope = $1",
        "DELETE FROM invite WHERE community_id = $1",
        "DELETE FROM policy WHERE community_id = $1",
        "DELETE FROM member_role WHERE community_id = $1",
        "DELETE FROM sanction WHERE community_id = $1",
        "DELETE FROM audit_entry WHERE community_id = $1",
        "DELETE FROM report WHERE community_id = $1",
        "DELETE FROM member_note WHERE community_id = $1",
        "DELETE FROM self_assignable_role WHERE community_id = $1",
        "DELETE FROM claim_link WHERE community_id = $1",
        "DELETE FROM claim_request WHERE community_id = $1",
        "DELETE FROM webhook_delivery WHERE webhook_id IN (SELECT id FROM integration WHERE community_id = $1)",
        "DELETE FROM integration WHERE community_id = $1",
        "DELETE FROM community WHERE id = $1",
    ];
    texts.map(|sql| Statement::of(sql).bind(community.to_sql())).to_vec()
}

fn delete_room(room: RoomId) -> Vec<Statement> {
    let texts = [
        "DELETE FROM room_member WHERE room_id = $1",
        "DELETE FROM notification_level WHERE room_id = $1",
        "DELETE FROM notification WHERE room_id = $1",
        "DELETE FROM room_preference WHERE room_id = $1",
        "DELETE FROM thread_follow WHERE room_id = $1",
        "DELETE FROM draft WHERE room_id = $1",
        "DELETE FROM file_use WHERE room_id = $1",
        "DELETE FROM room WHERE id = $1",
    ];
    texts.map(|sql| Statement::of(sql).bind(room.to_sql())).to_vec()
}

fn put_member(member: &Member) -> Vec<Statement> {
    let sql = "INSERT INTO member (community_id, user_id, extra_permissions, joined_at, timed_out_until, invite, \
               rules_pending, nickname) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (community_id, user_id) DO UPDATE SET \
               extra_permissions = excluded.extra_permissions, joined_at = excluded.joined_at, \
               timed_out_until = excluded.timed_out_until, invite = excluded.invite, \
               rules_pending = excluded.rules_pending, nickname = coalesce(excluded.nickname, member.nickname)";
    let statement = Statement::of(sql).bind(member.community.to_sql()).bind(member.user.to_sql());
    let statement = statement.bind(member.extra_permissions.0.cast_signed()).bind(member.joined_at.0);
    let statement =
        statement.bind(member.timed_out_until.map(|until| until.0)).bind(&member.invite).bind(member.rules_pending);
    let roles = member.roles.iter().map(|role| moderation_effects::add_role(member.community, member.user, *role));
    std::iter::once(statement.bind(&member.nickname)).chain(roles).collect()
}

fn remove_member(community: CommunityId, user: UserId) -> Vec<Statement> {
    let rooms = "DELETE FROM room_member WHERE user_id = $2 \
                 AND (SELECT community_id FROM room WHERE id = room_member.room_id) = $1";
    let roles = "DELETE FROM member_role WHERE community_id = $1 AND user_id = $2";
    let texts = [rooms, roles, "DELETE FROM member WHERE community_id = $1 AND user_id = $2"];
    texts.map(|sql| Statement::of(sql).bind(community.to_sql()).bind(user.to_sql())).to_vec()
}

fn put_room(room: &Room) -> Statement {
    let sql = "INSERT INTO room (id, community_id, kind, name, topic, private, parent_room, parent_seq, category, \
               position, slow_mode_s, archived, created_at, published, overwrites, tags, require_tag, locked, solved, \
               auto_archive_s, link_previews, retention_days, answer, requests) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, \
               $22, $23, $24) ON CONFLICT (id) DO UPDATE SET answer = excluded.answer, \
               community_id = excluded.community_id, kind = excluded.kind, name = excluded.name, \
               topic = excluded.topic, private = excluded.private, parent_room = excluded.parent_room, \
               parent_seq = excluded.parent_seq, category = excluded.category, position = excluded.position, \
               slow_mode_s = excluded.slow_mode_s, archived = excluded.archived, created_at = excluded.created_at, \
               published = excluded.published, tags = excluded.tags, require_tag = excluded.require_tag, \
               locked = excluded.locked, solved = excluded.solved, auto_archive_s = excluded.auto_archive_s, \
               link_previews = excluded.link_previews, retention_days = excluded.retention_days";
    let statement = Statement::of(sql).bind(room.id.to_sql()).bind(room.community.map(CommunityId::to_sql));
    let statement = statement.bind(room.kind.as_str()).bind(room.name.as_str()).bind(room.topic.as_str());
    let statement = statement.bind(room.private).bind(room.parent.map(|parent| parent.room.to_sql()));
    let statement = statement.bind(room.parent.map(|parent| parent.seq.to_sql())).bind(&room.category);
    let statement = statement.bind(room.position).bind(i64::from(room.slow_mode_s)).bind(room.archived);
    let statement =
        statement.bind(room.created_at.0).bind(room.published).bind(&rows::overwrites_text(&room.overwrites));
    let statement = statement.bind(&rows::tags_text(&room.tags)).bind(room.require_tag).bind(room.locked);
    let statement = statement.bind(room.solved).bind(room.auto_archive_s.map(i64::from));
    let statement = statement.bind(room.link_previews).bind(room.retention_days.map(i64::from));
    statement.bind(room.answer.map(Seq::to_sql)).bind(&rows::requests_text(&room.requests))
}

fn put_invite(invite: &Invite) -> Statement {
    let sql = "INSERT INTO invite (code, community_id, made_by, max_uses, uses, expires_at, created_at, roles) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT (code) DO UPDATE SET roles = excluded.roles, \
               community_id = excluded.community_id, made_by = excluded.made_by, max_uses = excluded.max_uses, \
               uses = excluded.uses, expires_at = excluded.expires_at, created_at = excluded.created_at";
    let statement = Statement::of(sql).bind(invite.code.as_str()).bind(invite.community.to_sql());
    let statement = statement.bind(invite.by.to_sql()).bind(invite.max_uses.map(i64::from));
    let statement = statement.bind(i64::from(invite.uses)).bind(invite.expires_at.map(|at| at.0));
    statement.bind(invite.created_at.0).bind(&rows::roles_text(&invite.roles))
}

fn put_integration(integration: &Integration) -> Statement {
    let sql = "INSERT INTO integration (id, community_id, is_sending, body) VALUES ($1, $2, $3, $4) \
               ON CONFLICT (id) DO UPDATE SET is_sending = excluded.is_sending, body = excluded.body";
    let statement = Statement::of(sql).bind(integration.id.to_sql()).bind(integration.community.to_sql());
    statement.bind(integration.sending().is_some()).bind(serde_json::json!(integration).to_string().as_str())
}

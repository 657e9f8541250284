//! [`ModerationEffect`]s as statements. In each of them `$1` is the community.

use hubbub_protocol::{
    audit::AuditEntry,
    ids::{CommunityId, RoleId, RoomId, Seq, UserId},
    time::Timestamp,
};
use serde_json::json;

use super::{rows, statement::Statement};
use crate::{
    metadata::{Note, Report, Sanction, SanctionKind},
    moderation::{EARLIER_REASONS_CHARS_MAX, ModerationEffect},
};

/// The statements for one effect, to be executed in order in one transaction.
pub(super) fn statements(community: CommunityId, effect: &ModerationEffect) -> Vec<Statement> {
    let of = |sql: &'static str| Statement::of(sql).bind(community.to_sql());
    let one = match effect {
        ModerationEffect::PutPolicy(policy) => {
            let sql = "INSERT INTO policy (community_id, body) VALUES ($1, $2) \
                       ON CONFLICT (community_id) DO UPDATE SET body = excluded.body";
            of(sql).bind(json!(policy).to_string().as_str())
        }
        ModerationEffect::PutOverwrites(rooms, overwrites) => {
            let sql = "UPDATE room SET overwrites = $3 WHERE community_id = $1 AND id = $2";
            let text = rows::overwrites_text(overwrites);
            return rooms.iter().map(|room| of(sql).bind(room.to_sql()).bind(&text)).collect();
        }
        ModerationEffect::AddRole(user, role) => add_role(community, *user, *role),
        ModerationEffect::RemoveRole(user, role) => {
            let sql = "DELETE FROM member_role WHERE community_id = $1 AND user_id = $2 AND role_id = $3";
            of(sql).bind(user.to_sql()).bind(role.to_sql())
        }
        ModerationEffect::ClearRole(role) => {
            of("DELETE FROM member_role WHERE community_id = $1 AND role_id = $2").bind(role.to_sql())
        }
        ModerationEffect::PutPersonalPermissions(user, permissions) => {
            let sql = "UPDATE member SET extra_permissions = $3 WHERE community_id = $1 AND user_id = $2";
            of(sql).bind(user.to_sql()).bind(permissions.0.cast_signed())
        }
        ModerationEffect::PutSanction(sanction) => {
            let member = note_timeout(community, sanction.kind, sanction.user, sanction.until);
            return member.into_iter().chain([put_sanction(sanction)]).collect();
        }
        ModerationEffect::DeleteSanction(kind, user) => {
            let sql = "DELETE FROM sanction WHERE community_id = $1 AND kind = $2 AND user_id = $3";
            let delete = of(sql).bind(i64::from(*kind as u8)).bind(user.to_sql());
            return note_timeout(community, *kind, *user, None).into_iter().chain([delete]).collect();
        }
        ModerationEffect::DeleteInvitesBy(user) => {
            of("DELETE FROM invite WHERE community_id = $1 AND made_by = $2").bind(user.to_sql())
        }
        ModerationEffect::AddAuditEntry(entry) => add_audit_entry(community, entry),
        ModerationEffect::SetSelfAssignable(role, true) => {
            let sql =
                "INSERT INTO self_assignable_role (community_id, role_id) VALUES ($1, $2) ON CONFLICT DO NOTHING";
            of(sql).bind(role.to_sql())
        }
        ModerationEffect::SetSelfAssignable(role, false) => {
            of("DELETE FROM self_assignable_role WHERE community_id = $1 AND role_id = $2").bind(role.to_sql())
        }
        ModerationEffect::PutNickname(user, nickname) => {
            let sql = "UPDATE member SET nickname = $3 WHERE community_id = $1 AND user_id = $2";
            of(sql).bind(user.to_sql()).bind(nickname)
        }
        ModerationEffect::AddNote(note) => add_note(note),
        ModerationEffect::DeleteNote(id) => {
            of("DELETE FROM member_note WHERE community_id = $1 AND id = $2").bind(id.to_sql())
        }
        ModerationEffect::AddReport(report) => add_report(report),
        ModerationEffect::DeleteReport(id) => {
            of("DELETE FROM report WHERE community_id = $1 AND id = $2").bind(id.to_sql())
        }
    };
    vec![one]
}

pub(super) fn add_role(community: CommunityId, user: UserId, role: RoleId) -> Statement {
    let sql = "INSERT INTO member_role (community_id, user_id, role_id) SELECT community_id, user_id, $3 FROM member \
               WHERE community_id = $1 AND user_id = $2 ON CONFLICT DO NOTHING";
    Statement::of(sql).bind(community.to_sql()).bind(user.to_sql()).bind(role.to_sql())
}

/// Copies the end of a timeout into the membership, so that checking a permission needs no further read.
fn note_timeout(
    community: CommunityId,
    kind: SanctionKind,
    user: UserId,
    until: Option<Timestamp>,
) -> Option<Statement> {
    let sql = "UPDATE member SET timed_out_until = $3 WHERE community_id = $1 AND user_id = $2";
    let statement = Statement::of(sql).bind(community.to_sql()).bind(user.to_sql());
    (kind == SanctionKind::Timeout).then(|| statement.bind(until.map(|until| until.0)))
}

fn put_sanction(sanction: &Sanction) -> Statement {
    let sql = "INSERT INTO sanction (community_id, kind, user_id, made_by, reason, created_at, ends_at) \
               VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (community_id, kind, user_id) DO UPDATE SET \
               made_by = excluded.made_by, reason = excluded.reason, created_at = excluded.created_at, \
               ends_at = excluded.ends_at";
    let statement = Statement::of(sql).bind(sanction.community.to_sql()).bind(i64::from(sanction.kind as u8));
    let statement = statement.bind(sanction.user.to_sql()).bind(sanction.by.map(UserId::to_sql));
    statement.bind(&sanction.reason).bind(sanction.created_at.0).bind(sanction.until.map(|until| until.0))
}

fn add_audit_entry(community: CommunityId, entry: &AuditEntry) -> Statement {
    let sql = "INSERT INTO audit_entry (community_id, id, ts, made_by, action, target, name, reason, changes) \
               VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT DO NOTHING";
    let statement = Statement::of(sql).bind(community.to_sql()).bind(entry.id.to_sql()).bind(entry.ts.0);
    let statement = statement.bind(entry.by.map(UserId::to_sql)).bind(entry.action.as_str()).bind(&entry.target);
    statement.bind(&entry.name).bind(&entry.reason).bind(json!(entry.changes).to_string().as_str())
}

fn add_note(note: &Note) -> Statement {
    let sql = "INSERT INTO member_note (community_id, id, user_id, is_warning, made_by, body, created_at, \
               acknowledged_at) VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT DO NOTHING";
    let statement = Statement::of(sql).bind(note.community.to_sql()).bind(note.id.to_sql());
    let statement = statement.bind(note.user.to_sql()).bind(note.is_warning).bind(note.by.map(UserId::to_sql));
    statement.bind(note.text.as_str()).bind(note.created_at.0).bind(note.acknowledged_at.map(|at| at.0))
}

fn add_report(report: &Report) -> Statement {
    let repeated = match report.reporter {
        None => "DO NOTHING".to_owned(),
        Some(_) => format!(
            "(community_id, reporter, user_id, room_id, seq) DO UPDATE \
             SET reason = substr(report.reason, 1, {EARLIER_REASONS_CHARS_MAX}) || ' / ' || excluded.reason \
             WHERE excluded.reason <> '' AND replace(report.reason, excluded.reason, '') = report.reason"
        ),
    };
    let sql = format!(
        "INSERT INTO report (community_id, id, reporter, user_id, room_id, seq, reason, excerpt, created_at) \
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT {repeated}"
    );
    let statement = Statement::of(sql).bind(report.community.to_sql()).bind(report.id.to_sql());
    let statement = statement.bind(report.reporter.map_or(0, UserId::to_sql)).bind(report.user.to_sql());
    let statement = statement.bind(report.room.map_or(0, RoomId::to_sql)).bind(report.seq.map_or(0, Seq::to_sql));
    statement.bind(report.reason.as_str()).bind(&report.excerpt).bind(report.created_at.0)
}

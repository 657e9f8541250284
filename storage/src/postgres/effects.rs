//! Batches frequent effects: all read markers, mentions and imported names of a transaction take one statement each,
//! instead of a round trip for every one.
//!
//! They are applied after the other effects, except those that would remove them. Memberships keep their place, and
//! each run of them takes one statement.

use std::collections::{BTreeMap, HashMap};

use hubbub_protocol::ids::{CommunityId, RoomId, Seq, UserId};

use crate::{
    effect::{Effect, ImportKind},
    metadata::Member,
    sql::{effects, statement::Statement},
};

const MARKERS: &str = "INSERT INTO user_room (user_id, room_id, read_seq) \
     SELECT * FROM unnest($1::bigint[], $2::bigint[], $3::bigint[]) ORDER BY 1, 2 \
     ON CONFLICT (user_id, room_id) DO UPDATE SET read_seq = excluded.read_seq \
     WHERE excluded.read_seq > user_room.read_seq";
const MENTIONS: &str = "INSERT INTO mention (user_id, room_id, seq) \
     SELECT * FROM unnest($1::bigint[], $2::bigint[], $3::bigint[]) ORDER BY 1, 2, 3 ON CONFLICT DO NOTHING";
const IMPORTED: &str = "INSERT INTO imported (community_id, kind, ext, id, seq) \
     SELECT * FROM unnest($1::bigint[], $2::bigint[], $3::text[], $4::bigint[], $5::bigint[]) ORDER BY 1, 2, 3 \
     ON CONFLICT (community_id, kind, ext) DO UPDATE SET id = excluded.id, seq = excluded.seq";
const MEMBERS: &str = "INSERT INTO member \
     (community_id, user_id, extra_permissions, joined_at, timed_out_until, invite, rules_pending) \
     SELECT community_id, user_id, extra_permissions, joined_at, NULL, nullif(invite, ''), rules_pending = 1 \
     FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::bigint[], $5::text[], $6::bigint[]) \
     AS m(community_id, user_id, extra_permissions, joined_at, invite, rules_pending) \
     ON CONFLICT (community_id, user_id) DO UPDATE SET extra_permissions = excluded.extra_permissions, \
     joined_at = excluded.joined_at, timed_out_until = NULL, invite = excluded.invite, \
     rules_pending = excluded.rules_pending";
const RETITLE: &str = "UPDATE message SET body = convert_to(replace(convert_from(body, 'UTF8'), $3, $4), 'UTF8') \
     WHERE room_id = $1 AND target = $2 AND kind = 9";

#[derive(Default)]
struct Batched<'a> {
    markers: HashMap<(UserId, RoomId), Seq>,
    mentions: Vec<(i64, RoomId, Seq)>,
    imported: HashMap<(CommunityId, ImportKind, &'a str), (u64, Seq)>,
}

/// The statements for effects, to be carried out in order within one transaction.
pub(super) fn batched(effects: &[Effect]) -> Vec<Statement> {
    let mut statements = Vec::new();
    let mut batched = Batched::default();
    let mut members = BTreeMap::new();
    for effect in effects {
        if let Effect::PutMember(member) = effect
            && member.roles.is_empty()
            && member.nickname.is_none()
            && member.timed_out_until.is_none()
        {
            members.insert((member.community, member.user), member);
            continue;
        }
        statements.extend(put_members(&mut members));
        match effect {
            Effect::PutMarker { user, room, seq } => {
                let newest = batched.markers.entry((*user, *room)).or_default();
                *newest = (*newest).max(*seq);
            }
            Effect::AddMention { user, room, seq } => {
                batched.mentions.push((effects::mentioned(*user), *room, *seq));
            }
            Effect::RemoveMention { user, room, seq } => {
                let gone = (effects::mentioned(*user), *room, *seq);
                batched.mentions.retain(|mention| *mention != gone);
                statements.extend(effects::statements(effect));
            }
            Effect::PutImported { community, kind, ext, id, seq } => {
                batched.imported.insert((*community, *kind, ext.as_str()), (*id, *seq));
            }
            Effect::RetitleThread { thread, parent, from, to } => {
                statements.extend(effects::retitle(RETITLE, *thread, *parent, from, to));
            }
            Effect::DeleteImported { .. } => {
                statements.extend(std::mem::take(&mut batched).statements());
                statements.extend(effects::statements(effect));
            }
            other => statements.extend(effects::statements(other)),
        }
    }
    statements.extend(put_members(&mut members));
    statements.extend(batched.statements());
    statements
}

/// Drains memberships without roles, a nickname or a timeout into one statement, if there are any.
fn put_members(members: &mut BTreeMap<(CommunityId, UserId), &Member>) -> Option<Statement> {
    let members = Some(std::mem::take(members)).filter(|members| !members.is_empty())?;
    let column = |of: fn(&Member) -> i64| -> Vec<i64> { members.values().map(|member| of(member)).collect() };
    let invites: Vec<String> = members.values().map(|member| member.invite.clone().unwrap_or_default()).collect();
    let statement = Statement::of(MEMBERS).bind(column(|member| member.community.to_sql()));
    let statement = statement.bind(column(|member| member.user.to_sql()));
    let statement = statement.bind(column(|member| member.extra_permissions.0.cast_signed()));
    let statement = statement.bind(column(|member| member.joined_at.0)).bind(invites.as_slice());
    Some(statement.bind(column(|member| i64::from(member.rules_pending))))
}

impl Batched<'_> {
    fn statements(self) -> impl Iterator<Item = Statement> {
        let markers = (!self.markers.is_empty()).then(|| {
            let column = |of: fn((UserId, RoomId), Seq) -> i64| -> Vec<i64> {
                self.markers.iter().map(|(place, seq)| of(*place, *seq)).collect()
            };
            let statement = Statement::of(MARKERS).bind(column(|(user, _), _| user.to_sql()));
            statement.bind(column(|(_, room), _| room.to_sql())).bind(column(|_, seq| seq.to_sql()))
        });
        let mentions = (!self.mentions.is_empty()).then(|| {
            let column =
                |of: fn(&(i64, RoomId, Seq)) -> i64| -> Vec<i64> { self.mentions.iter().map(of).collect() };
            let statement = Statement::of(MENTIONS).bind(column(|mention| mention.0));
            statement.bind(column(|mention| mention.1.to_sql())).bind(column(|mention| mention.2.to_sql()))
        });
        let imported = (!self.imported.is_empty()).then(|| {
            let names: Vec<String> = self.imported.keys().map(|(_, _, ext)| (*ext).to_owned()).collect();
            let communities: Vec<i64> = self.imported.keys().map(|(community, ..)| community.to_sql()).collect();
            let kinds: Vec<i64> = self.imported.keys().map(|(_, kind, _)| i64::from(*kind as u8)).collect();
            let ids: Vec<i64> = self.imported.values().map(|(id, _)| id.cast_signed()).collect();
            let seqs: Vec<i64> = self.imported.values().map(|(_, seq)| seq.to_sql()).collect();
            let statement = Statement::of(IMPORTED).bind(communities).bind(kinds).bind(names.as_slice());
            statement.bind(ids).bind(seqs)
        });
        [markers, mentions, imported].into_iter().flatten()
    }
}

//! What a move must be confirmed for: more readers, and messages that the new room's retention would remove.

use std::{collections::BTreeSet, sync::Arc};

use hubbub_actors::{
    answer::OrUnavailable as _,
    permissions::{MemberContext, is_published},
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::UserId,
    permissions::Permissions,
    roles::{Overwrite, Role},
    time::Timestamp,
};
use hubbub_storage::metadata::{Member, Room};

use super::MessageMoves;

const DAY_MS: i64 = 24 * 3_600 * 1_000;
/// Members of a private room that are read. A move into a room with more is always asked about.
const LISTED_MAX: usize = 50_000;

/// A room, with what it takes to read the moved messages there.
struct Door<'a> {
    context: &'a MemberContext,
    room: &'a Room,
    listed: BTreeSet<UserId>,
    needed: Permissions,
}

impl Door<'_> {
    fn admits(&self, member: Member) -> bool {
        let user = member.user;
        let context = MemberContext { user, member: Some(Arc::new(member)), ..self.context.clone() };
        context.in_room(self.room.kind, self.room, self.listed.contains(&user)).has(self.needed)
    }

    /// Whether a member can get in unaided: by taking or dropping self-assignable roles, or adding a second factor.
    fn can_admit(&self, member: &Member) -> bool {
        let denies = |role: &Role| {
            Overwrite::find(&self.room.overwrites, role.id)
                .is_some_and(|own| own.deny.within(self.needed) != Permissions::NONE)
        };
        [false, true].into_iter().any(|takes_all| {
            let holds = |role: &&Role| {
                if role.self_assignable { takes_all || !denies(role) } else { member.roles.contains(&role.id) }
            };
            let roles = self.context.policy.roles.iter().filter(holds).map(|role| role.id).collect();
            self.admits(Member { roles, has_second_factor: true, ..member.clone() })
        })
    }
}

impl MessageMoves {
    /// Refuses to move messages that were written at `dates`, if that needs a confirmation. One confirmation covers
    /// both risks, so the refusal names both.
    pub(super) async fn check_risks(
        &self,
        context: &MemberContext,
        from: &Arc<Room>,
        to: &Arc<Room>,
        dates: &[Timestamp],
    ) -> Result<(), Refusal> {
        let metadata_cache = &self.shared.metadata_cache;
        let (from, to) = (metadata_cache.above(from).await?, metadata_cache.above(to).await?);
        let days = to.retention_days.or(context.community.retention_days).unwrap_or(0);
        let before = context.now.plus_ms(-i64::from(days) * DAY_MS);
        let expiring = dates.iter().filter(|date| days > 0 && **date < before).count();
        let wider = "more people can read that room than this one";
        let lost =
            format!("that room's `retention_days` of {days} would delete {expiring} of the messages for good");
        let (code, risk) = match (from.id != to.id && self.is_wider(context, &from, &to).await?, expiring > 0) {
            (false, false) => return Ok(()),
            (false, true) => (ErrorCode::WouldExpire, lost),
            (true, false) => (ErrorCode::WiderAudience, wider.to_owned()),
            (true, true) => (ErrorCode::WiderAudience, format!("{wider}, and {lost}")),
        };
        let message = format!("{risk}: to move the messages anyway, set `confirm`");
        Err(if expiring > 0 {
            Refusal { code, ..Refusal::field("seqs", message) }
        } else {
            Refusal::new(code, message)
        })
    }

    /// Whether anyone can get to read `to` who cannot read `from`: a visitor from the web, a future member, or a member.
    async fn is_wider(&self, context: &MemberContext, from: &Room, to: &Room) -> Result<bool, Refusal> {
        let community = &context.community;
        if is_published(to, community) && !is_published(from, community) {
            return Ok(true);
        }
        let needed = Permissions::VIEW | Permissions::HISTORY;
        let old = Door { context, room: from, listed: self.listed(from).await?, needed };
        // Whoever sees a room sees the messages arrive, also without its history.
        let new = Door { context, room: to, listed: self.listed(to).await?, needed: Permissions::VIEW };
        let mut named = &old.listed | &new.listed;
        named.extend(from.overwrites.iter().chain(&to.overwrites).map(|one| UserId::from_raw(one.id.raw())));
        named.insert(community.owner);
        let samples = self.shared.member_lists.rosters.with(community.id, |roster| roster.samples(&named)).await?;
        // No account has the id 0, so nothing that names a user applies to it.
        let newcomer = Member::new(community.id, UserId::from_raw(0), context.now);
        let gains = |member: Member| {
            new.can_admit(&member) && !old.can_admit(&member) || new.admits(member.clone()) && !old.admits(member)
        };
        let members = samples.into_iter().map(|(user, grants)| Member {
            user,
            roles: grants.roles,
            extra_permissions: grants.personal,
            ..newcomer.clone()
        });
        Ok(new.listed.len() >= LISTED_MAX || members.chain([newcomer.clone()]).any(gains))
    }

    async fn listed(&self, room: &Room) -> Result<BTreeSet<UserId>, Refusal> {
        if !room.own_membership() {
            return Ok(BTreeSet::new());
        }
        let users = self.shared.env.store.room_members(room.id, None, LISTED_MAX).await.or_unavailable()?;
        Ok(users.iter().map(|user| user.id).collect())
    }
}

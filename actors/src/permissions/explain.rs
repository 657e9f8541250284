//! Explains, for each permission, whether a user has it and which rule decided.

use hubbub_protocol::{
    ids::RoleId,
    permissions::Permissions,
    rest::{DecidingRule, RightDecision},
    roles::Overwrite,
    room::RoomKind,
};
use hubbub_storage::metadata::Room;

use super::{MemberContext, for_kind, in_conversation, with_lock};

/// A role's id and name.
type NamedRole<'a> = Option<(RoleId, &'a str)>;

/// The current decision for each permission.
struct Decisions {
    permissions: Permissions,
    decisions: Vec<RightDecision>,
}

impl Decisions {
    fn all_denied(rule: DecidingRule) -> Self {
        let denied = |(_, name): &(Permissions, &str)| RightDecision {
            right: (*name).to_owned(),
            allowed: false,
            rule,
            role: None,
            role_name: None,
        };
        Self { permissions: Permissions::NONE, decisions: Permissions::NAMES.iter().map(denied).collect() }
    }

    /// Lets a rule decide about `bits`, even where it confirms the decision so far.
    fn decide(&mut self, bits: Permissions, allowed: bool, rule: DecidingRule, role: NamedRole<'_>) {
        self.permissions = if allowed { self.permissions | bits } else { self.permissions.without(bits) };
        for ((bit, _), decision) in Permissions::NAMES.iter().zip(&mut self.decisions) {
            if bits.within(*bit) == *bit {
                (decision.allowed, decision.rule) = (allowed, rule);
                (decision.role, decision.role_name) = role.map(|(id, name)| (id, name.to_owned())).unzip();
            }
        }
    }

    /// Lets a rule decide only about the permissions that it changes.
    fn change_to(&mut self, permissions: Permissions, rule: DecidingRule, role: NamedRole<'_>) {
        let before = self.permissions;
        self.decide(before.without(permissions), false, rule, role);
        self.decide(permissions.without(before), true, rule, role);
    }

    fn overwrite(&mut self, overwrite: Option<&Overwrite>, rule: DecidingRule, role: NamedRole<'_>) {
        if let Some(overwrite) = overwrite {
            self.decide(overwrite.deny, false, rule, role);
            self.decide(overwrite.allow, true, rule, role);
        }
    }
}

impl MemberContext {
    /// The name of the role of everyone.
    pub const EVERYONE: &str = "@everyone";

    /// Explains [`MemberContext::in_community`].
    #[must_use]
    pub fn explain_community(&self) -> Vec<RightDecision> {
        let mut decisions = self.explain_granted();
        self.explain_restriction(&mut decisions);
        decisions.decisions
    }

    /// Explains [`MemberContext::in_room`], for any room but the community's log.
    #[must_use]
    pub fn explain_room(&self, kind: RoomKind, room: &Room, is_listed: bool) -> Vec<RightDecision> {
        let mut decisions = self.explain_granted();
        if self.member.is_none() || decisions.permissions.has(Permissions::ADMINISTRATOR) {
            return decisions.decisions;
        }
        let everyone = Overwrite::find(&room.overwrites, self.community.id.everyone());
        decisions.overwrite(everyone, DecidingRule::EveryoneOverwrite, self.everyone());
        if room.private {
            decisions.decide(Permissions::VIEW, is_listed, DecidingRule::PrivateRoom, None);
        }
        for allowed in [false, true] {
            for overwrite in self.role_overwrites(room) {
                let role = self.policy.role(RoleId::from_raw(overwrite.id.raw()));
                let bits = if allowed { overwrite.allow } else { overwrite.deny };
                decisions.decide(
                    bits,
                    allowed,
                    DecidingRule::RoleOverwrite,
                    role.map(|role| (role.id, &*role.name)),
                );
            }
        }
        decisions.overwrite(Overwrite::find(&room.overwrites, self.user), DecidingRule::MemberOverwrite, None);
        if !decisions.permissions.has(Permissions::VIEW) {
            decisions.change_to(Permissions::NONE, DecidingRule::Hidden, None);
        }
        decisions.change_to(for_kind(kind, decisions.permissions), DecidingRule::RoomKind, None);
        self.explain_restriction(&mut decisions);
        decisions.decisions
    }

    fn everyone(&self) -> NamedRole<'static> {
        Some((self.community.id.everyone(), Self::EVERYONE))
    }

    fn explain_granted(&self) -> Decisions {
        let mut decisions = Decisions::all_denied(DecidingRule::NotGranted);
        if self.is_owner() {
            decisions.decide(Permissions::ALL, true, DecidingRule::Owner, None);
            return decisions;
        }
        let Some(member) = &self.member else { return Decisions::all_denied(DecidingRule::NotMember) };
        let roles =
            self.granting_roles().map(|role| (role.permissions, DecidingRule::Role, Some((role.id, &*role.name))));
        let everyone = (self.community.member_permissions, DecidingRule::Role, self.everyone());
        let personal = (member.extra_permissions, DecidingRule::Personal, None);
        for (permissions, rule, role) in [everyone].into_iter().chain(roles).chain([personal]) {
            if permissions.has(Permissions::ADMINISTRATOR) {
                decisions.decide(Permissions::ALL, true, DecidingRule::Administrator, role);
                break;
            }
            decisions.change_to(decisions.permissions | permissions, rule, role);
        }
        decisions
    }

    fn explain_restriction(&self, decisions: &mut Decisions) {
        let rule = match (self.timed_out_until(), self.restricted_until()) {
            (Some(_), _) => DecidingRule::Timeout,
            (None, Some(_)) => DecidingRule::RaidMode,
            (None, None) => DecidingRule::RulesNotAccepted,
        };
        decisions.change_to(self.restricted(decisions.permissions), rule, None);
    }
}

/// Explains [`in_conversation`].
#[must_use]
pub fn explain_conversation(is_participant: bool, is_blocked: bool) -> Vec<RightDecision> {
    let mut decisions =
        Decisions::all_denied(if is_participant { DecidingRule::NotGranted } else { DecidingRule::NotMember });
    decisions.change_to(in_conversation(is_participant, false), DecidingRule::Conversation, None);
    decisions.change_to(in_conversation(is_participant, is_blocked), DecidingRule::Blocked, None);
    decisions.decisions
}

/// Adds the step [`with_lock`] to the `decisions` that have led to `permissions`.
#[must_use]
pub fn explain_lock(room: &Room, permissions: Permissions, decisions: Vec<RightDecision>) -> Vec<RightDecision> {
    let mut decisions = Decisions { permissions, decisions };
    decisions.change_to(with_lock(room, permissions), DecidingRule::Locked, None);
    decisions.decisions
}

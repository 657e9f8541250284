//! How a person appears in a community: under which name, and whether as staff. Pure.
//!
//! # Invariants
//!
//! * Whatever shows a name, or finds a person by one, takes it from [`Appearance`].
//! * An appearance is the same for every viewer, and has no name that the community's automod rules block. That also
//!   covers names that are older than a rule, and people who have left.

use hubbub_protocol::{ids::UserId, permissions::Permissions};
use hubbub_storage::metadata::User;

use crate::{
    automod::{CompiledPolicy, EXEMPTING_PERMISSION},
    permissions::MemberContext,
};

/// Any of these makes a member staff, unless all members have it. No self-assignable role can.
const STAFF_PERMISSIONS: Permissions = Permissions(
    Permissions::TIMEOUT.0
        | Permissions::KICK.0
        | Permissions::BAN.0
        | Permissions::MANAGE_MESSAGES.0
        | Permissions::MANAGE_ROLES.0
        | Permissions::MANAGE_COMMUNITY.0
        | Permissions::ADMINISTRATOR.0,
);

/// A person in a community. A name that automod blocks is `None`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Appearance {
    pub user: UserId,
    pub nickname: Option<String>,
    pub display: Option<String>,
    pub account: Option<String>,
    /// Whether they own, manage or moderate the community.
    pub is_staff: bool,
}

impl Appearance {
    /// A person to whom no community's rules apply.
    #[must_use]
    pub fn plain(user: &User) -> Self {
        let (display, account) = (Some(user.display.clone()), Some(user.name.clone()));
        Self { user: user.id, nickname: None, display, account, is_staff: false }
    }

    /// A person in the community of their `context`, whether or not they are a member.
    #[must_use]
    pub fn of(user: &User, context: &MemberContext, policy: &CompiledPolicy) -> Self {
        let (member, granted) = (context.member.as_deref(), context.granted());
        let is_screened = policy.has_rules() && !granted.has(EXEMPTING_PERMISSION);
        let allowed = |name: &String| (!is_screened || !policy.blocks(member, name)).then(|| name.clone());
        let powers = granted.without(context.community.member_permissions).within(STAFF_PERMISSIONS);
        Self {
            user: user.id,
            nickname: member.and_then(|member| member.nickname.as_ref()).and_then(allowed),
            display: allowed(&user.display),
            account: allowed(&user.name),
            is_staff: context.is_owner() || powers != Permissions::NONE,
        }
    }

    /// Hides the display name and the account name if `other` does.
    pub(crate) fn hide_as(&mut self, other: &Self) {
        self.display.take_if(|_| other.display.is_none());
        self.account.take_if(|_| other.account.is_none());
    }

    /// The name that is shown: the nickname, or else the display name, or else the account name.
    #[must_use]
    pub fn name(&self) -> String {
        self.nickname.as_ref().or(self.display.as_ref()).cloned().unwrap_or_else(|| self.account_name())
    }

    /// The account name, or a stand-in for a blocked one.
    #[must_use]
    pub fn account_name(&self) -> String {
        self.account.clone().unwrap_or_else(|| format!("member-{}", self.user).to_ascii_lowercase())
    }

    /// The names by which the person is found, the account name first.
    #[must_use]
    pub fn names(&self) -> Vec<String> {
        [Some(self.account_name()), self.display.clone(), self.nickname.clone()].into_iter().flatten().collect()
    }
}

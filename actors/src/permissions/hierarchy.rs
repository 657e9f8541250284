//! Who may manage whom: nobody edits a role, or acts against a member, that is not below their own highest role.

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    permissions::Permissions,
    roles::Role,
};

use super::MemberContext;

fn forbidden(message: &str) -> Result<(), Refusal> {
    Err(Refusal::new(ErrorCode::Forbidden, message))
}

impl MemberContext {
    /// The position of the highest assigned role. The owner is above all roles, and so is a personal administrator.
    fn rank(&self) -> u32 {
        let is_personal_administrator = |permissions: Permissions| permissions.has(Permissions::ADMINISTRATOR);
        match &self.member {
            _ if self.is_owner() => u32::MAX,
            Some(member) if is_personal_administrator(member.extra_permissions) => u32::MAX - 1,
            _ => self
                .granting_roles()
                .filter(|role| !role.self_assignable)
                .map(|role| role.position)
                .max()
                .unwrap_or(0),
        }
    }

    /// Checks that the user has a permission in the community; `what` completes "this needs the right to …".
    ///
    /// # Errors
    /// `not_found` for an outsider of a private community, else `forbidden`.
    pub fn require(&self, permission: Permissions, what: &str) -> Result<(), Refusal> {
        if !self.is_member() && !self.community.public {
            return Err(Refusal::not_found("community"));
        }
        if self.is_member() && self.in_community().has(permission) {
            return Ok(());
        }
        match self.roles().find(|role| self.is_suspended(role) && role.permissions.has(permission)) {
            Some(role) => {
                forbidden(&format!("your role {} needs a second factor: add one in your settings", role.name))
            }
            None => Err(Refusal::forbidden(what)),
        }
    }

    /// Checks that the user may use `permission` against `other`: kick, ban or time out. Among members without roles,
    /// only those who lack that permission themselves can be its target.
    ///
    /// # Errors
    /// `forbidden`.
    pub fn check_outranks(&self, other: &Self, permission: Permissions) -> Result<(), Refusal> {
        if self.user == other.user {
            return forbidden("you cannot do this to yourself");
        }
        let (own, theirs) = (self.rank(), other.rank());
        if own > theirs || theirs == 0 && !other.granted().has(permission) {
            return Ok(());
        }
        forbidden("this member's highest role is not below yours")
    }

    /// Checks that the user may change what `other` is granted.
    ///
    /// # Errors
    /// `forbidden`.
    pub fn check_not_below(&self, other: &Self) -> Result<(), Refusal> {
        if self.rank() >= other.rank() { Ok(()) } else { forbidden("this member's highest role is above yours") }
    }

    /// Checks that the user may manage a role at `position`. Any manager may edit the role of everyone, at 0.
    ///
    /// # Errors
    /// `forbidden`.
    pub fn check_above(&self, position: u32) -> Result<(), Refusal> {
        if position == 0 || position < self.rank() {
            Ok(())
        } else {
            forbidden("this role is not below your highest one")
        }
    }

    /// Checks that the user may give `role` to others. As in Discord it may have permissions that the user lacks,
    /// except `administrator`.
    ///
    /// # Errors
    /// `forbidden`.
    pub fn check_may_give(&self, role: &Role) -> Result<(), Refusal> {
        self.require(Permissions::MANAGE_ROLES, "manage roles")?;
        self.check_above(role.position)?;
        Self::check_has(self.in_community(), role.permissions.within(Permissions::ADMINISTRATOR))
    }

    /// Checks that somebody with the permissions `own` has all of those that they grant or withdraw.
    ///
    /// # Errors
    /// `forbidden`.
    pub fn check_has(own: Permissions, changed: Permissions) -> Result<(), Refusal> {
        let lacking = Permissions::NAMES.iter().find(|(bit, _)| changed.within(*bit) == *bit && !own.has(*bit));
        lacking.map_or(Ok(()), |(_, name)| {
            forbidden(&format!("you can only change rights that you have, and you lack `{name}`"))
        })
    }
}

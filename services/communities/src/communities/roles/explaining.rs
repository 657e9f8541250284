//! Explains a user's permissions in a room or community.

use hubbub_actors::{
    Caller,
    permissions::{MemberContext, explain_conversation, explain_lock, in_conversation, with_lock},
};
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, UserId},
    permissions::Permissions,
    rest::{DecidingRule, Explained, RightDecision},
    room::RoomKind,
};

use super::Roles;

impl Roles {
    /// What a user may do in a room, and why. Asking about others needs `manage_roles` there.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `unavailable`.
    pub async fn explain(&self, caller: Caller, room: RoomId, user: UserId) -> Result<Explained, Refusal> {
        let (_, permissions) = self.shared.room_metadata(caller, room).await?;
        if user != caller.user && !permissions.has(Permissions::MANAGE_ROLES) {
            return Err(Refusal::forbidden("see the rights of others"));
        }
        self.explain_for_operator(room, user).await
    }

    /// Like [`Self::explain`], without checking the caller.
    ///
    /// # Errors
    /// `not_found`, `unavailable`.
    pub async fn explain_for_operator(&self, room: RoomId, user: UserId) -> Result<Explained, Refusal> {
        let (metadata_cache, missing) = (&self.shared.metadata_cache, || Refusal::not_found("room"));
        let room =
            metadata_cache.room(room).await?.filter(|room| room.kind != RoomKind::Community).ok_or_else(missing)?;
        let above = metadata_cache.above(&room).await?;
        let is_listed = metadata_cache.room_member(above.id, user).await?;
        let because = |membership: &str| {
            let mut lines = vec![format!("the room is of kind {}", room.kind.as_str()), membership.to_owned()];
            if room.own_membership() {
                let listed = if is_listed { "one" } else { "not one" };
                lines.push(format!("the room has members of its own, and the user is {listed}"));
            }
            lines
        };
        let Some(community) = room.community else {
            let is_blocked = metadata_cache.is_blocked(&room).await?;
            return Ok(explained(
                because("people of a conversation may do all of this in it"),
                in_conversation(is_listed, is_blocked),
                explain_conversation(is_listed, is_blocked),
            ));
        };
        let context = metadata_cache.context(user, community).await?.ok_or_else(missing)?;
        let permissions = context.in_room(room.kind, &above, is_listed);
        Ok(explained(
            because(membership(&context)),
            with_lock(&room, permissions),
            explain_lock(&room, permissions, context.explain_room(room.kind, &above, is_listed)),
        ))
    }

    /// What a user may do in a community as a whole, and why.
    ///
    /// # Errors
    /// `not_found`, `forbidden`, `unavailable`.
    pub async fn explain_community(
        &self,
        caller: Caller,
        id: CommunityId,
        user: UserId,
    ) -> Result<Explained, Refusal> {
        let right = if user == caller.user { Permissions::NONE } else { Permissions::MANAGE_ROLES };
        self.shared.require(caller, id, right, "see the rights of others").await?;
        let context =
            self.shared.metadata_cache.context(user, id).await?.ok_or_else(|| Refusal::not_found("community"))?;
        Ok(explained(vec![membership(&context).to_owned()], context.in_community(), context.explain_community()))
    }
}

fn membership(context: &MemberContext) -> &'static str {
    match (context.is_owner(), context.is_member()) {
        (true, _) => "the user owns the community",
        (_, true) => "the user is a member of the community",
        _ => "the user is no member of the community",
    }
}

/// Whether a decision needs more explanation than the kind of room and the user's membership.
fn is_particular(decision: &RightDecision) -> bool {
    match decision.rule {
        DecidingRule::Role => decision.role_name.as_deref() != Some(MemberContext::EVERYONE),
        DecidingRule::NotGranted
        | DecidingRule::NotMember
        | DecidingRule::Owner
        | DecidingRule::PrivateRoom
        | DecidingRule::RoomKind
        | DecidingRule::Hidden
        | DecidingRule::Conversation => false,
        _ => true,
    }
}

/// Adds a line to `because` for each role, overwrite or sanction that has decided something.
fn explained(mut because: Vec<String>, permissions: Permissions, decisions: Vec<RightDecision>) -> Explained {
    let mut groups: Vec<(String, Vec<&str>)> = Vec::new();
    for decision in decisions.iter().filter(|decision| is_particular(decision)) {
        let heading = format!("{} ({})", if decision.allowed { "allowed" } else { "denied" }, decision.reason());
        match groups.iter_mut().find(|(known, _)| *known == heading) {
            Some((_, names)) => names.push(&decision.right),
            None => groups.push((heading, vec![&decision.right])),
        }
    }
    because.extend(groups.iter().map(|(heading, names)| format!("{heading}: {}", names.join(", "))));
    let names =
        decisions.iter().filter(|decision| decision.allowed).map(|decision| decision.right.clone()).collect();
    Explained { permissions, names, because, decisions }
}

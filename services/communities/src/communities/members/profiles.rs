//! Nicknames and profiles.
//!
//! They affect no permission, so they are stored without an event in the community's log and block no other change.

use hubbub_actors::{
    answer::OrUnavailable as _,
    automod::{EXEMPTING_PERMISSION, Screening, Violation, excerpt},
    peers::MetadataChange,
    permissions::MemberContext,
};
use hubbub_protocol::{
    automod::AutomodAction,
    error::{ErrorCode, Refusal},
    ids::UserId,
    names,
    permissions::Permissions,
};
use hubbub_storage::{
    Effect, ModerationEffect,
    metadata::{Profile, User},
    moderation::RENAME_ACTION,
};
use serde_json::json;

use super::Members;
use crate::{
    communities::shared::Action,
    profiles::{checked_nickname, checked_profile},
};

impl Members {
    /// Sets a member's nickname; an empty one removes it.
    ///
    /// # Errors
    /// `bad_request`, `blocked_by_automod`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn set_nickname(&self, action: &Action, user: UserId, nickname: &str) -> Result<(), Refusal> {
        let (shared, community, is_own) = (&*self.shared, action.community, user == action.by);
        let actor = shared.context(action.by, community).await?;
        if is_own {
            actor.require(Permissions::CHANGE_NAME, "change your nickname")?;
        } else {
            actor.require(Permissions::MANAGE_NAMES, "change the nicknames of others")?;
        }
        let subject = shared.subject(&actor, user).await?;
        let before = &subject.member.as_ref().ok_or_else(|| Refusal::not_found("member"))?.nickname;
        if !is_own {
            actor.check_outranks(&subject, Permissions::MANAGE_NAMES)?;
        }
        let after = checked_nickname(nickname)?;
        if after == *before {
            return Ok(());
        }
        if shared.metadata_cache.user(user).await?.is_none_or(|account| account.is_erased()) {
            return Err(Refusal::new(
                ErrorCode::Conflict,
                "this person's name was removed, so they get no new one",
            ));
        }
        if let Some(text) = &after {
            self.screen(&actor, "nickname", text, AutomodAction::Timeout).await?;
        }
        let audit = (!is_own).then(|| {
            let entry = shared.env.audit_entry(Some(action.by), RENAME_ACTION, action.reason.clone());
            let entry = entry.with_changes(&json!({"nickname": before}), &json!({"nickname": after}));
            ModerationEffect::AddAuditEntry(entry.about_user(user)).of(community)
        });
        let mut effects = vec![ModerationEffect::PutNickname(user, after).of(community)];
        effects.extend(audit);
        shared.env.store.apply(&effects).await.or_unavailable()?;
        shared.invalidator.metadata_changed(vec![MetadataChange::nickname(community, user)]).await;
        shared.push_nicknames(user).await;
        Ok(())
    }

    /// Checks a change of a user's profile and display name against the automod rules of all their communities.
    /// Returns the effect that stores the profile, unless that does not change.
    ///
    /// # Errors
    /// `bad_request`, `blocked_by_automod`, `not_found`, `unavailable`.
    pub async fn check_profile(
        &self,
        user: UserId,
        display: Option<&str>,
        change: Profile,
    ) -> Result<Option<Effect>, Refusal> {
        if change == Profile::default() && display.is_none() {
            return Ok(None);
        }
        let (metadata_cache, change) = (&self.shared.metadata_cache, checked_profile(change)?);
        let account = metadata_cache.user(user).await?.ok_or_else(|| Refusal::not_found("user"))?;
        let Profile { bio, pronouns, .. } = &account.profile;
        let display = display.map(|display| names::checked("display", display.trim().to_owned())).transpose()?;
        for (field, before, after) in [
            ("display", &Some(account.display.clone()), &display),
            ("bio", bio, &change.bio),
            ("pronouns", pronouns, &change.pronouns),
        ] {
            let Some(text) = after.as_ref().filter(|text| !text.is_empty() && before != after) else { continue };
            for community in metadata_cache.communities_of(user).await? {
                let Some(author) = metadata_cache.context(user, community.id).await? else { continue };
                // A profile belongs to no single community, so it never causes a timeout.
                self.screen(&author, field, text, AutomodAction::Block).await?;
            }
        }
        Ok((change != Profile::default()).then(|| Effect::UpdateProfile(user, Box::new(change))))
    }

    /// The profile of `user` without the texts that automod blocks in a community shared with `viewer`. A text may be
    /// older than the rule or the membership. Those who are exempt from automod see it, so that they can act on it.
    ///
    /// # Errors
    /// `unavailable`.
    pub async fn screened_profile(&self, viewer: UserId, user: &User) -> Result<Profile, Refusal> {
        let (metadata_cache, mut profile) = (&self.shared.metadata_cache, user.profile.clone());
        for community in metadata_cache.communities_of(user.id).await? {
            if let Some(reader) = metadata_cache.context(viewer, community.id).await?
                && self.screening(&reader).await?.is_some()
                && let Some(author) = metadata_cache.context(user.id, community.id).await?
                && let Some(screening) = self.screening(&author).await?
            {
                for text in [&mut profile.bio, &mut profile.pronouns] {
                    text.take_if(|text| screening.policy.blocks(Some(&*screening.member), text));
                }
            }
        }
        Ok(profile)
    }

    /// The automod rules for a member's texts outside rooms; `None` for exempt users and non-members.
    async fn screening(&self, context: &MemberContext) -> Result<Option<Screening>, Refusal> {
        let Some(member) = context.member.clone().filter(|_| !context.granted().has(EXEMPTING_PERMISSION)) else {
            return Ok(None);
        };
        let community = context.community.id;
        Ok(Some(Screening {
            policy: self.shared.metadata_cache.policy(community).await?,
            member,
            room: community.log(),
        }))
    }

    /// Applies a community's automod rules to a text that is in no room, with at most the action `strictest`.
    async fn screen(
        &self,
        author: &MemberContext,
        field: &str,
        text: &str,
        strictest: AutomodAction,
    ) -> Result<(), Refusal> {
        let Some(screening) = self.screening(author).await? else { return Ok(()) };
        let (env, community) = (&self.shared.env, &author.community);
        let Some(found) = screening.check(screening.room, text, 1) else { return Ok(()) };
        let violation = Violation { excerpt: Some(excerpt(text)), action: found.action.min(strictest), ..found };
        let refusal = violation.refusal().map(|refusal| {
            let message = format!("the rule “{}” of {} does not allow this text", violation.rule, community.name);
            Refusal { message, field: Some(field.to_owned()), ..refusal }
        });
        env.jobs.enqueue(Vec::from_iter(violation.into_job(env))).await.or_unavailable()?;
        refusal.map_or(Ok(()), Err)
    }
}

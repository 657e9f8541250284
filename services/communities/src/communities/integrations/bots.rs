//! Bots and their slash commands.
//!
//! A bot is a member with an account of its own. It gets personal permissions when it is created, and roles as anybody
//! does.

use std::collections::BTreeMap;

use hubbub_actors::{Caller, answer::OrUnavailable as _, briefs::user_brief, permissions::MemberContext};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, UserId},
    limits::{COMMANDS_MAX, NAME_CHARS_MAX},
    permissions::Permissions,
    rest,
    text::optional_line,
};
use hubbub_storage::{
    Effect,
    integrations::{Integration, IntegrationKind},
};

use super::{Integrations, ORPHANED, account, is_bot, membership};
use crate::{
    communities::shared::{Action, audited_change::State},
    secrets,
};

fn commands_of(one: &Integration) -> Vec<rest::Command> {
    let (IntegrationKind::Bot { commands, .. }, false) = (&one.kind, one.orphaned) else { return Vec::new() };
    let command = |(name, command): (&String, &rest::PutCommand)| rest::Command {
        name: name.clone(),
        description: command.description.clone(),
        bot: one.user(),
    };
    commands.iter().map(command).collect()
}

fn check_command_name(name: &str) -> Result<(), Refusal> {
    let is_plain = name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'-'));
    if is_plain && (1..=32).contains(&name.len()) {
        return Ok(());
    }
    Err(Refusal::field("name", "a command's name is 1 to 32 of `a-z 0-9 _ -`, without the slash"))
}

impl Integrations {
    async fn rest_bot(&self, one: &Integration) -> Result<rest::Bot, Refusal> {
        let user = self.shared.metadata_cache.user(one.user()).await?.ok_or_else(|| Refusal::not_found("bot"))?;
        let paused = one.orphaned.then(|| ORPHANED.to_owned());
        Ok(rest::Bot { user: user_brief(&user), by: one.by, commands: commands_of(one), paused })
    }

    /// The bots, oldest first.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn bots(&self, action: &Action) -> Result<Vec<rest::Bot>, Refusal> {
        let mut bots = Vec::new();
        for one in self.managed(action).await? {
            if is_bot(&one) {
                bots.push(self.rest_bot(&one).await?);
            }
        }
        Ok(bots)
    }

    /// Creates a bot; returns it with the key of its signatures.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `conflict`, `unavailable`.
    pub async fn create_bot(
        &self,
        action: &Action,
        request: rest::CreateBot,
    ) -> Result<(rest::Bot, String), Refusal> {
        let (permissions, secret) = (request.permissions.within(Permissions::ALL), secrets::signing_key());
        let equip = |state: &State, one: &Integration| {
            if permissions != Permissions::NONE {
                state.actor.require(Permissions::MANAGE_ROLES, "give permissions")?;
                MemberContext::check_has(state.actor.in_community(), permissions)?;
            }
            // A personal administrator outranks every role.
            if permissions.has(Permissions::ADMINISTRATOR) && !state.actor.is_owner() {
                return Err(Refusal::new(ErrorCode::Forbidden, "only the owner makes a bot an administrator"));
            }
            Ok(vec![Effect::PutUser(Box::new(account(one))), Effect::PutMember(membership(one, permissions))])
        };
        let kind = IntegrationKind::Bot { secret: secret.clone(), commands: BTreeMap::new() };
        Ok((self.rest_bot(&self.create_integration(action, request.name, kind, &equip).await?).await?, secret))
    }

    /// A bot that the actor may control: whoever holds its token has its permissions and sees its rooms.
    async fn controlled_bot(&self, action: &Action, bot: UserId) -> Result<Integration, Refusal> {
        let found = self.managed(action).await?.into_iter().find(|one| one.user() == bot && is_bot(one));
        let one = found.ok_or_else(|| Refusal::not_found("bot"))?;
        let actor = self.shared.context(action.by, action.community).await?;
        if one.by != action.by && !actor.in_community().has(Permissions::ADMINISTRATOR) {
            return Err(Refusal::new(ErrorCode::Forbidden, "only its creator or an administrator manages a bot"));
        }
        if let Some(subject) = self.shared.metadata_cache.context(bot, action.community).await? {
            actor.check_not_below(&subject)?;
            MemberContext::check_has(actor.in_community(), subject.granted())?;
        }
        Ok(one)
    }

    /// Replaces the key of a bot's signatures, and returns the bot with the new one. This takes a paused bot over.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn reset_bot(&self, action: &Action, bot: UserId) -> Result<(rest::Bot, String), Refusal> {
        let (id, fresh) = (self.controlled_bot(action, bot).await?.id, secrets::signing_key());
        let edit = |one: &mut Integration, _: &[Integration]| {
            if let IntegrationKind::Bot { secret, .. } = &mut one.kind {
                secret.clone_from(&fresh);
            }
            if std::mem::take(&mut one.orphaned) {
                // The former creator controls the URLs of its commands.
                if let IntegrationKind::Bot { commands, .. } = &mut one.kind {
                    commands.clear();
                }
                one.by = action.by;
            }
            Ok(())
        };
        Ok((self.rest_bot(&self.edit_integration(action, id, &edit).await?).await?, fresh))
    }

    /// Deletes a bot with its commands.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_bot(&self, action: &Action, bot: UserId) -> Result<(), Refusal> {
        self.delete_integration(action, &self.controlled_bot(action, bot).await?).await
    }

    /// The slash commands, by name.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn commands(&self, caller: Caller, id: CommunityId) -> Result<Vec<rest::Command>, Refusal> {
        self.shared.require(caller, id, Permissions::NONE, "see the commands").await?;
        let mut commands: Vec<_> =
            self.shared.env.store.integrations(id).await.or_unavailable()?.iter().flat_map(commands_of).collect();
        commands.sort_by(|one, other| one.name.cmp(&other.name));
        Ok(commands)
    }

    /// Sets or deletes a command of the bot that acts. The caller has checked that its `url` may be used.
    ///
    /// # Errors
    /// `bad_request`, `forbidden` for anybody but a bot, `not_found`, `conflict`, `unavailable`.
    pub async fn set_command(
        &self,
        action: &Action,
        name: &str,
        request: Option<rest::PutCommand>,
    ) -> Result<(), Refusal> {
        self.shared.context(action.by, action.community).await?.require(Permissions::NONE, "set commands")?;
        let id = EntryId::from_raw(action.by.raw());
        if !self.shared.env.store.integration(id).await.or_unavailable()?.as_ref().is_some_and(is_bot) {
            return Err(Refusal::new(ErrorCode::Forbidden, "a bot sets its own commands: use its token"));
        }
        check_command_name(name)?;
        request.iter().try_for_each(|request| {
            optional_line("description", request.description.clone(), NAME_CHARS_MAX).map(drop)
        })?;
        let edit = |one: &mut Integration, all: &[Integration]| {
            let IntegrationKind::Bot { commands, .. } = &mut one.kind else { return Ok(()) };
            let Some(request) = request.clone() else {
                return commands.remove(name).map(drop).ok_or_else(|| Refusal::not_found("command"));
            };
            if all.iter().flat_map(commands_of).any(|other| other.name == name && other.bot != action.by) {
                return Err(Refusal::new(
                    ErrorCode::Conflict,
                    format!("another bot has `/{name}`: choose another name"),
                ));
            }
            commands.insert(name.to_owned(), request);
            if commands.len() > COMMANDS_MAX {
                return Err(Refusal::new(
                    ErrorCode::Conflict,
                    format!("a bot has at most {COMMANDS_MAX} commands"),
                ));
            }
            Ok(())
        };
        self.edit_integration(action, id, &edit).await.map(drop)
    }
}

//! The custom emoji of a community.

use hubbub_actors::{Caller, peers::wire::Who};
use hubbub_protocol::{
    emoji::Emoji,
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::CommunityId,
    limits::CUSTOM_EMOJI_MAX,
    permissions::Permissions,
    rest::{CreateEmoji, CustomEmoji},
};
use hubbub_storage::metadata::Policy;
use serde_json::{Map, json};

use super::{
    Communities,
    shared::{
        Action,
        audited_change::{Audience, Decision, State},
    },
};

fn check_name(name: &str) -> Result<(), Refusal> {
    let is_plain = name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_');
    if !is_plain || !(2..=32).contains(&name.len()) {
        return Err(Refusal::field("name", "`name` is 2 to 32 of `a-z 0-9 _`, without colons"));
    }
    Ok(())
}

/// Whether `:name:` already stands for a Unicode emoji.
fn is_standard(name: &str) -> bool {
    let written = format!(":{name}:");
    Emoji::parse(&written).is_ok_and(|emoji| emoji.as_str() != written)
}

fn decision(state: &State, name: &str, emoji: Vec<CustomEmoji>, action: &str) -> Result<Option<Decision>, Refusal> {
    let deleted = emoji.len() < state.policy().emoji.len();
    let changed = Map::from_iter([("emoji".to_owned(), json!({"name": name, "deleted": deleted}))]);
    Ok(Some(Decision {
        body: EventBody::CommunityUpdated { changed },
        audit: Some(state.audit(action).about(&name, &format!(":{name}:"))),
        effects: vec![state.put_policy(Policy { emoji, ..state.policy().clone() })?],
        audience: Audience::Nobody,
    }))
}

impl Communities {
    /// The custom emoji, by name.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn emoji(&self, caller: Caller, id: CommunityId) -> Result<Vec<CustomEmoji>, Refusal> {
        Ok(self
            .shared
            .require(caller, id, Permissions::NONE, "see this community's emoji")
            .await?
            .policy
            .emoji
            .clone())
    }

    /// Adds an emoji, whose picture the caller has checked.
    ///
    /// # Errors
    /// `bad_request`, `conflict`, `forbidden`, `not_found`, `unavailable`.
    pub async fn create_emoji(&self, action: &Action, request: CreateEmoji) -> Result<CustomEmoji, Refusal> {
        let CreateEmoji { name, image } = request;
        let added = CustomEmoji { name, image, by: action.by, created_at: self.shared.env.now() };
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_EMOJI, "manage emoji")?;
            let (name, mut emoji) = (&added.name, state.policy().emoji.clone());
            check_name(name)?;
            let place = emoji.binary_search_by(|other| other.name.cmp(name));
            let Some(at) = place.err().filter(|_| !is_standard(name)) else {
                let taken = Refusal::new(
                    ErrorCode::Conflict,
                    format!("`:{name}:` is an emoji already: choose another name"),
                );
                return Err(Refusal { field: Some("name".to_owned()), ..taken });
            };
            if emoji.len() >= CUSTOM_EMOJI_MAX {
                let message = format!("a community has at most {CUSTOM_EMOJI_MAX} emoji: delete one first");
                return Err(Refusal::new(ErrorCode::Conflict, message));
            }
            emoji.insert(at, added.clone());
            decision(state, name, emoji, "emoji.created")
        };
        self.shared.audited_change(action, action.by, &decide).await?;
        self.push_emoji_changed(action.community).await;
        Ok(added)
    }

    /// Deletes an emoji. Texts and reactions keep its name.
    ///
    /// # Errors
    /// `forbidden`, `not_found`, `unavailable`.
    pub async fn delete_emoji(&self, action: &Action, name: &str) -> Result<(), Refusal> {
        let decide = |state: &State| {
            state.actor.require(Permissions::MANAGE_EMOJI, "manage emoji")?;
            let mut emoji = state.policy().emoji.clone();
            emoji.remove(emoji.iter().position(|one| one.name == name).ok_or_else(|| Refusal::not_found("emoji"))?);
            decision(state, name, emoji, "emoji.deleted")
        };
        self.shared.audited_change(action, action.by, &decide).await?;
        self.push_emoji_changed(action.community).await;
        Ok(())
    }

    async fn push_emoji_changed(&self, id: CommunityId) {
        self.shared
            .push_to_members(id, Who::Members, Map::from_iter([("emoji_changed".to_owned(), true.into())]))
            .await;
    }
}

//! Imports custom emoji, and the community's description and picture. Existing ones are kept.

use hubbub_actors::Caller;
use hubbub_communities::Action;
use hubbub_protocol::{
    error::Refusal,
    rest::{CreateEmoji, UpdateCommunity},
};
use hubbub_storage::metadata::Community;

use super::{import_notes, importer::Importer};
use crate::{
    left_out::SkipReason,
    line::{CommunityLine, EmojiLine},
    refusals::or_unavailable,
};

impl Importer {
    pub(super) async fn add_emoji(&mut self, number: u64, line: &EmojiLine) -> Result<(), Refusal> {
        let (store, Community { id, owner, .. }) = (self.hub.store().clone(), self.community.clone());
        // An emoji that was deleted here does not come back, and one without a picture gets that of a later archive.
        let note = import_notes::content_hash(&format!("emoji\n{}\n{}", line.emoji, line.image.is_some()));
        let known = self
            .hub
            .metadata_cache()
            .policy(id)
            .await?
            .policy
            .emoji
            .iter()
            .find(|one| one.name == line.emoji)
            .cloned();
        let is_whole = known.as_ref().is_some_and(|known| known.image.is_some() || line.image.is_none());
        if is_whole || !import_notes::recorded(&*store, id, std::slice::from_ref(&note)).await?.is_empty() {
            return Ok(());
        }
        let image = self.files.picture(line.image.as_ref(), owner, id.raw(), &*store).await?;
        if image.is_none() && line.image.is_some() {
            self.left_out.add(SkipReason::EmojiPicture, number);
        }
        let action = Action { by: owner, community: id, reason: Some("imported".to_owned()) };
        if known.is_some() {
            self.communities.delete_emoji(&action, &line.emoji).await?;
        }
        match self.communities.create_emoji(&action, CreateEmoji { name: line.emoji.clone(), image }).await {
            Ok(_) => or_unavailable(store.apply(&[import_notes::state(id, note, id.log())]).await),
            Err(refusal) if refusal.retryable => Err(refusal),
            Err(_) => {
                self.left_out.add(SkipReason::Emoji, number);
                Ok(())
            }
        }
    }

    pub(super) async fn describe_community(&mut self, line: CommunityLine) -> Result<(), Refusal> {
        let Community { id, owner, description, avatar, .. } = self.community.clone();
        let picture = line.avatar.as_ref().filter(|_| avatar.is_none());
        let avatar = self.files.picture(picture, owner, id.raw(), &**self.hub.store()).await?;
        let description = Some(line.description).filter(|text| description.is_empty() && !text.is_empty());
        let change = UpdateCommunity { name: None, description, public: None, avatar, retention_days: None };
        self.communities.update(Caller::without_device(owner), id, change).await.map(drop)
    }
}

//! Detaches a removed picture from the account, community or emoji that uses it.

use hubbub_actors::{Caller, answer::busy, peers::MetadataChange};
use hubbub_communities::Action;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, UserId},
    push::Push,
    rest::UpdateCommunity,
};
use hubbub_storage::{OrUnavailable as _, files::File, metadata::User};

use super::Files;

/// Maximum attempts at updating an account under contention.
const TRIES_MAX: usize = 5;

impl Files {
    /// Clears the references to a rejected file. Idempotent.
    pub(super) async fn release(&self, file: &File) -> Result<(), Refusal> {
        let Some(holder) = file.holder else { return Ok(()) };
        let id = Some(file.id().to_string());
        let Some(community) = self.store().community(CommunityId::from_raw(holder)).await.or_unavailable()? else {
            return self.release_avatar(UserId::from_raw(holder), &id).await;
        };
        // The uploader may have left, and an operator is no member, so this is done in the owner's name.
        let (communities, by) = (&self.communities, community.owner);
        if community.avatar == id {
            let change = UpdateCommunity { avatar: Some(String::new()), ..UpdateCommunity::default() };
            communities.update(Caller::without_device(by), community.id, change).await?;
        }
        let action = Action { by, community: community.id, reason: Some("its picture was removed".to_owned()) };
        let policy = self.store().policy(community.id).await.or_unavailable()?;
        for emoji in policy.emoji.iter().filter(|emoji| emoji.image == id) {
            communities.delete_emoji(&action, &emoji.name).await?;
        }
        Ok(())
    }

    async fn release_avatar(&self, user: UserId, id: &Option<String>) -> Result<(), Refusal> {
        for _ in 0..TRIES_MAX {
            let found = self.store().user(user).await.or_unavailable()?;
            let Some(before) = found.filter(|found| found.avatar == *id) else { return Ok(()) };
            let after = User { avatar: None, ..before.clone() };
            if self.store().replace_user(&before, &after).await.or_unavailable()? {
                self.hub.changed(vec![MetadataChange::User(user)]).await;
                let changed = [("avatar".to_owned(), None::<String>.into())].into_iter().collect();
                self.hub.push(user, &Push::User { changed });
                return Ok(());
            }
        }
        Err(busy())
    }
}

//! Gives the identity service a place for profile pictures, without its knowing of files.

use std::sync::Arc;

use async_trait::async_trait;
use hubbub_identity::oidc::Avatars;
use hubbub_media::files::Files;
use hubbub_protocol::ids::UserId;

/// Stores avatars among the uploaded files.
#[derive(Debug)]
pub struct AvatarFiles(pub Arc<Files>);

#[async_trait]
impl Avatars for AvatarFiles {
    async fn add(&self, user: UserId, picture: &[u8]) -> Option<String> {
        self.0.add_avatar(user, picture).await
    }
}

//! Stores avatars for the identity service, so that it need not depend on the file service.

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

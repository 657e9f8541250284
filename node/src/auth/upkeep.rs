//! Replaces the signing keys, and removes what has expired.

use std::time::Duration;

use hubbub_protocol::error::{ErrorCode, Refusal};

use super::{
    ACCESS_TTL_MAX, Auth, LASTING_TTL_MAX,
    keys::KeyRing,
    rotation::{self, Rotations},
};
use crate::{clock::millis, credentials::stored};

/// How soon a node learns of a rotation.
const RELOAD_EVERY: Duration = Duration::from_secs(2);
/// Reloads between two clean-ups: ten minutes.
const CLEAN_EVERY: u64 = 300;
/// Each rotation adds three keys that last for a year, and every node publishes them.
const RETIRED_MAX: usize = 150;

impl Auth {
    /// Replaces the signing keys, and returns the id of the new one. With `revoke`, earlier keys are refused at once.
    ///
    /// # Errors
    /// `conflict` after very many rotations, `unavailable`.
    pub async fn rotate_keys(&self, revoke: bool) -> Result<String, Refusal> {
        let now = self.now();
        let rotate = |rotations: &mut Rotations| {
            let [keys, lasting] = KeyRing::names_at(now, rotations.generation);
            // Twice the life, for nodes whose clocks are off.
            let (soon, later) = (millis(2 * ACCESS_TTL_MAX), millis(LASTING_TTL_MAX + ACCESS_TTL_MAX));
            rotations.retired.extend(keys.map(|name| (name, now.plus_ms(soon.cast_signed()))));
            rotations.retired.extend(lasting.map(|name| (name, now.plus_ms(later.cast_signed()))));
            rotations.retired.retain(|(_, until)| !revoke && *until > now);
            rotations.generation += 1;
            let message =
                "too many earlier keys are still accepted: rotate with `--revoke`, and give programs new tokens";
            (rotations.retired.len() <= RETIRED_MAX)
                .then_some(())
                .ok_or_else(|| Refusal::new(ErrorCode::Conflict, message))
        };
        self.credentials().update(rotation::NAME, None, None, rotate).await?;
        Ok(stored(self.parts.keys.reload(now).await)?.current().kid.clone())
    }

    /// Follows rotations, writes what the security log still holds, and cleans up. It never returns.
    pub async fn run_upkeep(&self) {
        for round in 1_u64.. {
            tokio::time::sleep(RELOAD_EVERY).await;
            // Requests and `/readyz` report a store that is away.
            drop(self.parts.keys.reload(self.now()).await);
            self.log().flush().await;
            if round % CLEAN_EVERY == 0 {
                while self.store().forget_credentials(self.now(), 1_000).await.is_ok_and(|count| count == 1_000) {}
                drop(self.log().prune(self.config().log_kept).await);
            }
        }
    }
}

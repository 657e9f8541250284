//! Rotates the signing keys, and removes expired data.

use std::time::Duration;

use hubbub_base::clock::millis;
use hubbub_jobs::{Periodic, Runner};
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::OrUnavailable as _;

use super::{
    ACCESS_TTL_MAX, Auth, LASTING_TTL_MAX,
    keys::KeyRing,
    rotation::{self, Rotations},
};

/// How soon a node learns of a rotation.
const RELOAD_INTERVAL: Duration = Duration::from_secs(2);
const PRUNE_INTERVAL: Duration = Duration::from_mins(10);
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
            // Twice the token lifetime, to allow for clock skew.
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
        Ok(self.parts.keys.reload(now).await.or_unavailable()?.current().kid.clone())
    }

    /// Registers the jobs that reload keys, flush the security log and remove expired data.
    pub fn register_jobs(&self, runner: &mut Runner) {
        runner.repeat("reload_keys", self, |auth| async move {
            auth.parts.keys.reload(auth.now()).await?;
            Ok(RELOAD_INTERVAL)
        });
        runner.repeat("flush_security_log", self, |auth| async move {
            auth.log().flush().await;
            Ok(RELOAD_INTERVAL)
        });
        runner.periodic(Periodic::new("prune_security_log", PRUNE_INTERVAL), self, |auth| async move {
            Ok(auth.log().prune(auth.config().log_kept).await.map(|()| None)?)
        });
        runner.prune("prune_credentials", Duration::ZERO, |store, now, limit| store.prune_credentials(now, limit));
        runner.prune("prune_locks", Duration::ZERO, |store, now, limit| store.prune_locks(now, limit));
        runner.prune("prune_rate_limits", Duration::ZERO, |store, now, limit| store.prune_rate_limits(now, limit));
    }
}

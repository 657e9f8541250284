//! Time-based one-time codes (RFC 6238): six digits, 30 seconds, SHA-1, which is what all apps support.

use data_encoding::BASE32_NOPAD;
use hubbub_protocol::time::Timestamp;
use ring::hmac;
use serde::{Deserialize, Serialize};

use super::mac::constant_time_eq;
use crate::credentials::Kind;

const STEP_MS: i64 = 30_000;
/// How far the clocks of the node and the app may differ when the app is set up: ten minutes.
const DRIFT_STEPS_MAX: i64 = 20;

/// An authenticator app.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Totp {
    /// The key, in base32.
    pub(super) secret: String,
    /// The step of the last accepted code; none until the app is confirmed.
    pub(super) used: Option<i64>,
    /// How many steps the app was ahead then.
    drift: i64,
}

impl Kind for Totp {
    const KIND: &'static str = "totp";
}

fn code_at(key: &[u8], step: i64) -> String {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, key), &step.to_be_bytes());
    let at = usize::from(tag.as_ref()[19] & 0xf);
    let number = tag.as_ref()[at..at + 4].iter().fold(0, |number, byte| number << 8 | u32::from(*byte));
    format!("{:06}", (number & 0x7fff_ffff) % 1_000_000)
}

impl Totp {
    pub(super) fn generate() -> Self {
        Self { secret: BASE32_NOPAD.encode(&rand::random::<[u8; 20]>()), used: None, drift: 0 }
    }

    /// The state after `code`, if that is right and newer than the last one.
    pub(super) fn after(&self, code: &str, now: Timestamp) -> Option<Self> {
        let (key, step) = (BASE32_NOPAD.decode(self.secret.as_bytes()).ok()?, now.0.div_euclid(STEP_MS));
        // Also try without the drift, since the clock may have been corrected.
        let offsets: Vec<i64> = match self.used {
            Some(_) => [0, self.drift].into_iter().flat_map(|drift| drift - 1..=drift + 1).collect(),
            None => (-DRIFT_STEPS_MAX..=DRIFT_STEPS_MAX).collect(),
        };
        let fits =
            |offset: &i64| Some(step + offset) > self.used && constant_time_eq(&code_at(&key, step + offset), code);
        let offset = offsets.into_iter().find(fits)?;
        // An offset of one step may just be typing delay.
        let drift = if self.used.is_some() {
            self.drift
        } else if offset.abs() > 1 {
            offset
        } else {
            0
        };
        Some(Self { secret: self.secret.clone(), used: Some(step + offset), drift })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &[u8] = b"12345678901234567890";

    #[test]
    fn codes_match_rfc_6238_vectors() {
        assert_eq!(
            [59, 1_111_111_109, 20_000_000_000].map(|seconds| code_at(KEY, seconds / 30)),
            ["287082", "081804", "353130"]
        );
    }

    #[test]
    fn clock_drift_is_tolerated_and_reuse_is_refused() {
        let at = |step| Timestamp(step * STEP_MS);
        let fresh = Totp { secret: BASE32_NOPAD.encode(KEY), used: None, drift: 0 };
        let confirmed = fresh.after(&code_at(KEY, 1_010), at(1_000)).expect("the drift is learnt");
        assert!(confirmed.after(&code_at(KEY, 1_010), at(1_000)).is_none());
        let accepted =
            [2_000, 2_005, 2_010, 2_012].map(|step| confirmed.after(&code_at(KEY, step), at(2_000)).is_some());
        assert_eq!(accepted, [true, false, true, false]);
    }
}

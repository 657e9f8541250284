//! The Ed25519 keys that sign access tokens.
//!
//! Each period of 30 days has one key, made by whichever node needs it first and kept in the store. So keys rotate by
//! themselves, and all nodes agree on them. A token is signed with the current key; those of the period before and
//! after are accepted and published too, so that neither the turn of a period nor a slow clock is noticed. Older ones
//! are accepted no more, and kept: by a clock that is months ahead, those of today would be old.
//!
//! Lasting tokens have keys of their own, whose periods are [`LASTING_PERIODS`] times as long.
//!
//! An operator can replace all keys at any time: see [`super::rotation`].
//!
//! # Invariants
//!
//! * A key id stands for one key and one algorithm, EdDSA, whatever a token says of itself.
//! * Private keys are never shown by `Debug`, and never leave this file.

use std::{fmt, sync::Arc, time::Duration};

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_base::public_key::PublicKey;
use hubbub_protocol::time::Timestamp;
use hubbub_storage::{Store, StoreError};
use parking_lot::RwLock;
use ring::{
    error::KeyRejected,
    signature::{Ed25519KeyPair, KeyPair as _},
};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use tokio::{sync::Mutex, time::Instant};

use super::rotation::Rotations;

/// How long a key signs, in milliseconds: 30 days, far above the 15 minutes a token lives.
const PERIOD_MS: i64 = 30 * 24 * 3_600 * 1_000;
/// How many such periods a key for lasting tokens signs: 390 days, more than the 365 that one of them lasts.
const LASTING_PERIODS: i64 = 13;

/// One key pair.
pub struct SigningKey {
    /// Its id, the beginning of its RFC 7638 thumbprint.
    pub kid: String,
    /// Verifies.
    pub public: PublicKey,
    pair: Ed25519KeyPair,
}

impl fmt::Debug for SigningKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SigningKey").field("kid", &self.kid).finish_non_exhaustive()
    }
}

impl SigningKey {
    /// The key pair of a seed.
    ///
    /// # Errors
    /// When `seed` is not 32 bytes.
    pub fn from_seed(seed: &[u8]) -> Result<Self, KeyRejected> {
        let pair = Ed25519KeyPair::from_seed_unchecked(seed)?;
        let members =
            format!(r#"{{"crv":"Ed25519","kty":"OKP","x":"{}"}}"#, URL_SAFE_NO_PAD.encode(pair.public_key()));
        let kid = URL_SAFE_NO_PAD.encode(Sha256::digest(members)).chars().take(16).collect();
        Ok(Self { kid, public: PublicKey::Ed25519(pair.public_key().as_ref().to_vec()), pair })
    }

    pub(super) fn sign(&self, input: &str) -> impl AsRef<[u8]> {
        self.pair.sign(input.as_bytes())
    }

    fn jwk(&self) -> Value {
        let x = URL_SAFE_NO_PAD.encode(self.pair.public_key());
        json!({"use": "sig", "alg": "EdDSA", "kid": self.kid, "kty": "OKP", "crv": "Ed25519", "x": x})
    }
}

/// The keys of a period and its neighbours.
#[derive(Debug)]
pub struct Keys {
    period: i64,
    /// The period's before, its own, the next one's.
    keys: [SigningKey; 3],
    /// The same for lasting tokens, by their longer periods.
    lasting: [SigningKey; 3],
    /// Replaced keys whose tokens may still be in use.
    retired: Vec<SigningKey>,
    rotations: Rotations,
}

impl Keys {
    /// The key to sign with.
    #[must_use]
    pub const fn current(&self) -> &SigningKey {
        &self.keys[1]
    }

    /// The key to sign lasting tokens with.
    #[must_use]
    pub const fn lasting(&self) -> &SigningKey {
        &self.lasting[1]
    }

    /// How often the keys have been replaced.
    #[must_use]
    pub const fn generation(&self) -> u32 {
        self.rotations.generation
    }

    /// The key of that id.
    #[must_use]
    pub fn find(&self, kid: &str) -> Option<&SigningKey> {
        self.keys.iter().chain(&self.lasting).chain(&self.retired).find(|key| key.kid == kid)
    }

    /// The public halves, as `/v1/.well-known/jwks.json` shows them.
    #[must_use]
    pub fn jwks(&self) -> Value {
        json!({"keys": Vec::from_iter(self.keys.iter().chain(&self.lasting).chain(&self.retired).map(SigningKey::jwk))})
    }
}

#[cfg(test)]
impl Keys {
    /// Keys of the seeds given.
    pub(super) fn of_seeds(seeds: [u8; 3]) -> Self {
        let key = |seed| SigningKey::from_seed(&[seed; 32]).expect("a seed of 32 bytes");
        Self {
            period: 0,
            keys: seeds.map(key),
            lasting: [101, 102, 103].map(key),
            retired: Vec::new(),
            rotations: Rotations::default(),
        }
    }
}

/// The keys in force, taken from the store when a period begins.
#[derive(Debug)]
pub struct KeyRing {
    store: Arc<dyn Store>,
    loaded: RwLock<Arc<Keys>>,
    /// When the last reload began.
    reloaded: Mutex<Instant>,
}

/// The least time between two reloads that unknown key ids cause.
const RELOAD_EVERY: Duration = Duration::from_millis(200);

fn signing_key(seed: &[u8]) -> Result<SigningKey, StoreError> {
    SigningKey::from_seed(seed)
        .map_err(|why| StoreError::Read { what: "a signing key", source: why.to_string().into() })
}

/// The names of the secrets with the keys of a period and its neighbours.
fn names_around(kind: &str, period: i64, generation: u32) -> [String; 3] {
    let suffix = if generation == 0 { String::new() } else { format!("-{generation}") };
    [-1, 0, 1].map(|offset| format!("{kind}-{}{suffix}", period + offset))
}

/// Those of access tokens, and those of lasting tokens.
fn names(period: i64, generation: u32) -> [[String; 3]; 2] {
    [
        names_around("jwt-key", period, generation),
        names_around("jwt-lasting-key", period.div_euclid(LASTING_PERIODS), generation),
    ]
}

/// Loads keys, which are made when missing.
async fn load_three(store: &dyn Store, names: &[String; 3]) -> Result<[SigningKey; 3], StoreError> {
    let key = async |name: &String| signing_key(&store.secret_or(name, &rand::random::<[u8; 32]>()).await?);
    Ok([key(&names[0]).await?, key(&names[1]).await?, key(&names[2]).await?])
}

async fn load(store: &dyn Store, period: i64, rotations: Rotations) -> Result<Keys, StoreError> {
    let ([keys, lasting], mut retired) = (names(period, rotations.generation), Vec::new());
    for (name, _) in &rotations.retired {
        retired.extend(store.secret(name).await?.as_deref().map(signing_key).transpose()?);
    }
    Ok(Keys {
        period,
        lasting: load_three(store, &lasting).await?,
        keys: load_three(store, &keys).await?,
        retired,
        rotations,
    })
}

impl KeyRing {
    /// Loads the keys of `now`, making those that are not there.
    ///
    /// # Errors
    /// [`StoreError::Read`] and [`StoreError::Write`].
    pub async fn open(store: Arc<dyn Store>, now: Timestamp) -> Result<Self, StoreError> {
        let keys = load(&*store, now.0.div_euclid(PERIOD_MS), Rotations::read(&*store, now).await?).await?;
        Ok(Self { store, loaded: RwLock::new(Arc::new(keys)), reloaded: Mutex::new(Instant::now()) })
    }

    /// The keys in force at `now`.
    ///
    /// # Errors
    /// As [`KeyRing::open`], once in a period.
    pub async fn at(&self, now: Timestamp) -> Result<Arc<Keys>, StoreError> {
        let period = now.0.div_euclid(PERIOD_MS);
        let loaded = Arc::clone(&self.loaded.read());
        if loaded.period == period {
            return Ok(loaded);
        }
        self.reload(now).await
    }

    /// Reads whether the keys have been replaced.
    ///
    /// # Errors
    /// As [`KeyRing::open`].
    pub async fn reload(&self, now: Timestamp) -> Result<Arc<Keys>, StoreError> {
        let (period, rotations) = (now.0.div_euclid(PERIOD_MS), Rotations::read(&*self.store, now).await?);
        let loaded = Arc::clone(&self.loaded.read());
        if loaded.period == period && loaded.rotations == rotations {
            return Ok(loaded);
        }
        let fresh = Arc::new(load(&*self.store, period, rotations).await?);
        let mut loaded = self.loaded.write();
        // A slow reload must not undo a later one.
        if loaded.generation() <= fresh.generation() {
            *loaded = fresh;
        }
        Ok(Arc::clone(&loaded))
    }

    /// The keys after a reload that began after this call, since another node may sign with newer ones already.
    ///
    /// # Errors
    /// As [`KeyRing::open`].
    pub async fn newest(&self, now: Timestamp) -> Result<Arc<Keys>, StoreError> {
        let asked = Instant::now();
        let mut reloaded = self.reloaded.lock().await;
        if *reloaded > asked {
            return self.at(now).await;
        }
        tokio::time::sleep_until(*reloaded + RELOAD_EVERY).await;
        *reloaded = Instant::now();
        self.reload(now).await
    }

    /// The names of the secrets of a generation that are in force at `now`: for access tokens, and for lasting ones.
    pub(super) fn names_at(now: Timestamp, generation: u32) -> [[String; 3]; 2] {
        names(now.0.div_euclid(PERIOD_MS), generation)
    }
}

#[cfg(test)]
mod tests {
    use hubbub_storage::MemStore;

    use super::*;

    #[tokio::test]
    async fn a_clock_that_was_years_ahead_leaves_the_keys_of_today_as_they_are() {
        let store: Arc<dyn Store> = Arc::new(MemStore::new());
        let today = Timestamp(1_800_000_000_000);
        let kids = async |now: Timestamp| {
            let keys = KeyRing::open(store.clone(), now).await.expect("a store").at(now).await.expect("a store");
            [keys.current().kid.clone(), keys.lasting().kid.clone()]
        };
        let before = kids(today).await;
        for ahead in [2, 2 * LASTING_PERIODS] {
            kids(today.plus_ms(ahead * PERIOD_MS)).await;
            assert_eq!(kids(today).await, before, "{ahead} periods ahead");
        }
    }

    #[test]
    fn a_key_id_belongs_to_its_key() {
        let key = SigningKey::from_seed(&[7; 32]).expect("a seed");
        let same = SigningKey::from_seed(&[7; 32]).expect("a seed");
        let other = SigningKey::from_seed(&[8; 32]).expect("a seed");
        assert_eq!(key.kid, same.kid);
        assert_ne!(key.kid, other.kid);
        assert_eq!(key.kid.len(), 16);
        assert!(SigningKey::from_seed(&[7; 31]).is_err());
    }

    /// Tokens of earlier releases name their keys by these ids. The key is that of RFC 8037, appendix A.
    #[test]
    fn a_key_id_is_the_beginning_of_the_thumbprint() {
        let seed = URL_SAFE_NO_PAD.decode("nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A").expect("base64");
        assert_eq!(SigningKey::from_seed(&seed).expect("a seed").kid, "kPrK_qmxVWaYVA9w");
    }

    #[test]
    fn what_is_published_has_no_private_half() {
        let key = SigningKey::from_seed(&[7; 32]).expect("a seed");
        let json = key.jwk();
        assert_eq!(json["kty"], "OKP");
        assert_eq!(json["crv"], "Ed25519");
        assert_eq!(json["alg"], "EdDSA");
        assert_eq!(json["use"], "sig");
        assert_eq!(json["kid"], key.kid);
        assert!(json.get("d").is_none());
        assert!(!format!("{key:?}").contains("signs"));
    }
}

//! Passwords: hashed with Argon2id, a few at a time, off the async threads.
//!
//! # Invariants
//!
//! * At most one hash per core runs at once; up to [`WAITING_MAX`] more wait, and the next is refused as `busy`.
//! * Checking a password takes as long for an unknown name as for a real one, so timing does not reveal which names
//!   exist.
//! * Passwords are normalised to NFKC, so they match however a device encodes them.
//! * Neither a password nor its hash is ever shown by `Debug` or logged.

use std::{borrow::Cow, sync::Arc};

use argon2::{
    Algorithm, Argon2, Params, Version,
    password_hash::{PasswordHasher, PasswordVerifier, phc::PasswordHash},
};
use hubbub_protocol::error::{ErrorCode, Refusal};
use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use tokio::sync::Semaphore;

/// Memory of one hash, in KiB: the second of the OWASP sets, 19 MiB and two passes. One hash took 18 ms on a
/// machine with 2 busy cores (the mean of 20).
const MEMORY_KIB: u32 = 19 * 1024;
/// Passes over that memory.
const PASSES: u32 = 2;
/// Hashes that may wait for a core.
const WAITING_MAX: usize = 128;
/// The retry delay sent to callers when the queue is full.
const BUSY_RETRY_MS: u64 = 2_000;

/// Hashes and checks passwords.
#[derive(Debug, Clone)]
pub struct Passwords {
    cores: Arc<Semaphore>,
    queue: Arc<Semaphore>,
}

fn argon2() -> Argon2<'static> {
    let params = Params::new(MEMORY_KIB, PASSES, 1, None).unwrap_or_default();
    Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
}

/// The form in which a password is hashed.
pub(super) fn normalized(password: &str) -> Cow<'_, str> {
    ComposingNormalizerBorrowed::new_nfkc().normalize(password)
}

/// The forms that a hash of `password` may have been made of: earlier releases hashed whatever the device sent. There is
/// just one for ASCII.
fn forms(password: &str) -> Vec<Cow<'_, str>> {
    let composed = ComposingNormalizerBorrowed::new_nfc().normalize(password);
    let decomposed = DecomposingNormalizerBorrowed::new_nfd().normalize(password);
    let mut forms = vec![normalized(password)];
    for form in [Cow::Borrowed(password), composed, decomposed] {
        if !forms.contains(&form) {
            forms.push(form);
        }
    }
    forms
}

/// Hashes on the current thread, with a fresh salt.
fn hash_now(password: &str) -> Result<String, Refusal> {
    let failed = |_| Refusal::new(ErrorCode::Internal, "the password could not be hashed");
    let salt: [u8; 16] = rand::random();
    let hash: PasswordHash = argon2().hash_password_with_salt(password.as_bytes(), &salt).map_err(failed)?;
    Ok(hash.to_string())
}

fn verify_now(password: &str, hash: &str) -> bool {
    let Ok(hash) = PasswordHash::new(hash) else { return false };
    forms(password).iter().any(|form| argon2().verify_password(form.as_bytes(), &hash).is_ok())
}

/// The hash that is checked for unknown names: a salt and an output of zeros. Computing one when the node starts would
/// leave much of its memory resident, since the allocator then builds its first pages from it.
fn dummy_hash() -> String {
    format!("$argon2id$v=19$m={MEMORY_KIB},t={PASSES},p=1${}${}", "A".repeat(22), "A".repeat(43))
}

impl Default for Passwords {
    fn default() -> Self {
        let cores = std::thread::available_parallelism().map_or(1, usize::from);
        Self { cores: Arc::new(Semaphore::new(cores)), queue: Arc::new(Semaphore::new(cores + WAITING_MAX)) }
    }
}

impl Passwords {
    async fn run_hash<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Result<T, Refusal> {
        let busy = || Refusal::new(ErrorCode::Busy, "too many people sign in at once").after_ms(BUSY_RETRY_MS);
        let place = Arc::clone(&self.queue).try_acquire_owned().map_err(|_| busy())?;
        let core = Arc::clone(&self.cores).acquire_owned().await.map_err(|_| busy())?;
        // The task holds its permits even if the caller is cancelled.
        let work = move || {
            let done = work();
            drop((place, core));
            done
        };
        tokio::task::spawn_blocking(work)
            .await
            .map_err(|_| Refusal::new(ErrorCode::Internal, "hashing a password failed"))
    }

    /// Hashes `password` into a PHC string, `$argon2id$v=19$m=19456,t=2,p=1$…`.
    ///
    /// # Errors
    /// `busy` when too many wait already.
    pub async fn hash(&self, password: &str) -> Result<String, Refusal> {
        let password = password.to_owned();
        self.run_hash(move || hash_now(&normalized(&password))).await?
    }

    /// Whether `password` matches `hash`. Without a hash, it takes as long and returns false.
    ///
    /// # Errors
    /// `busy` when too many wait already.
    pub async fn verify(&self, password: &str, hash: Option<String>) -> Result<bool, Refusal> {
        let password = password.to_owned();
        self.run_hash(move || match hash {
            Some(hash) => verify_now(&password, &hash),
            None => {
                verify_now(&password, &dummy_hash());
                false
            }
        })
        .await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_correct_password_verifies() {
        let passwords = Passwords::default();
        let hash = passwords.hash("correct horse").await.expect("not busy");
        assert!(hash.starts_with("$argon2id$v=19$m=19456,t=2,p=1$"), "{hash}");
        let fits = |password: &'static str, hash: Option<String>| {
            let passwords = passwords.clone();
            async move { passwords.verify(password, hash).await.expect("not busy") }
        };
        assert!(fits("correct horse", Some(hash.clone())).await);
        assert!(!fits("correct horsf", Some(hash)).await);
        assert!(!fits("correct horse", None).await);
        assert!(!fits("correct horse", Some("garbage".into())).await);
    }

    #[test]
    fn unnormalised_hash_from_earlier_release_verifies() {
        let (composed, decomposed, mixed) =
            ("\u{e9}t\u{e9} m\u{b2}", "e\u{301}te\u{301} m\u{b2}", "\u{e9}te\u{301} m\u{b2}");
        for (stored, typed) in [(composed, decomposed), (decomposed, composed), (mixed, mixed)] {
            let hash = hash_now(stored).expect("argon2 works");
            assert!(verify_now(typed, &hash) && !verify_now("ete m2", &hash), "{stored:?}");
        }
        assert_eq!(forms("correct horse").len(), 1);
    }

    #[tokio::test]
    async fn hashes_are_salted() {
        let passwords = Passwords::default();
        let one = passwords.hash("correct horse").await.expect("not busy");
        let two = passwords.hash("correct horse").await.expect("not busy");
        assert_ne!(one, two);
    }

    #[tokio::test]
    async fn full_hash_queue_is_refused_as_busy() {
        let passwords = Passwords::default();
        let places = passwords.queue.available_permits();
        let _all = Arc::clone(&passwords.queue)
            .try_acquire_many_owned(u32::try_from(places).expect("few cores"))
            .expect("nobody else");
        let refused = passwords.hash("correct horse").await.expect_err("full");
        assert_eq!(refused.code, ErrorCode::Busy);
        assert_eq!(refused.retry_after_ms, Some(BUSY_RETRY_MS));
    }

    #[test]
    fn dummy_hash_is_verified_like_real_hash() {
        let real = PasswordHash::new(&hash_now("correct horse").expect("argon2 works")).expect("a hash");
        let dummy = PasswordHash::new(&dummy_hash()).expect("a hash");
        assert_eq!((dummy.algorithm, dummy.version, &dummy.params), (real.algorithm, real.version, &real.params));
        assert!(dummy.salt.is_some() && dummy.hash.is_some());
        // Any other error would be returned before hashing.
        assert_eq!(
            argon2().verify_password(b"a guess", &dummy),
            Err(argon2::password_hash::Error::PasswordInvalid)
        );
    }
}

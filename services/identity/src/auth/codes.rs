//! Random codes for people to type: one-time passwords, recovery codes and invites. Case, spaces and dashes are
//! ignored.

use rand::RngExt;

use super::password::normalized;

/// No two of these look alike.
const ALPHABET: &[u8] = b"23456789abcdefghijkmnpqrstuvwxyz";
/// 80 bits.
const PASSWORD_CHARS: usize = 16;
/// 60 bits: too many to guess at any request rate that a node can serve.
const INVITE_CHARS: usize = 12;

fn random(chars: usize) -> String {
    let mut rng = rand::rng();
    (0..chars).map(|_| char::from(ALPHABET[rng.random_range(0..ALPHABET.len())])).collect()
}

/// Lowercases a code and strips spaces and dashes.
pub(super) fn plain(typed: &str) -> String {
    normalized(typed).chars().filter(char::is_ascii_alphanumeric).collect::<String>().to_ascii_lowercase()
}

/// Normalises the input, if it can be a code of this length.
fn read(typed: &str, chars: usize) -> Option<String> {
    Some(plain(typed)).filter(|code| code.len() == chars && code.bytes().all(|byte| ALPHABET.contains(&byte)))
}

fn in_groups(code: &str) -> String {
    code.as_bytes().chunks(4).map(String::from_utf8_lossy).collect::<Vec<_>>().join("-")
}

/// A one-time password or a recovery code.
pub(super) fn generate_password() -> String {
    in_groups(&random(PASSWORD_CHARS))
}

/// Normalises the input to the form of [`generate_password`], if it can be such a password.
pub(super) fn read_password(typed: &str) -> Option<String> {
    read(typed, PASSWORD_CHARS).as_deref().map(in_groups)
}

/// The code for a new invite.
#[must_use]
pub fn generate_invite() -> String {
    random(INVITE_CHARS)
}

/// Normalises a typed invite code. Other input is returned unchanged.
#[must_use]
pub fn read_invite(typed: &str) -> String {
    read(typed, INVITE_CHARS).unwrap_or_else(|| typed.to_owned())
}

//! Validates account names, passwords, display names and email addresses.
//!
//! # Invariants
//!
//! * A name that was checked is lower case, so no two accounts differ by case alone.

pub use hubbub_protocol::names::check_not_reserved;
use hubbub_protocol::{error::Refusal, names};
use icu_normalizer::ComposingNormalizerBorrowed;

/// Shortest name, in characters.
pub const NAME_CHARS_MIN: usize = 3;
/// Longest name of an account, in characters.
pub const ACCOUNT_NAME_CHARS_MAX: usize = 32;
/// Shortest password, in characters.
pub const PASSWORD_CHARS_MIN: usize = 10;
/// Longest password, in characters: enough for a passphrase, and still quick to hash.
pub const PASSWORD_CHARS_MAX: usize = 256;
/// Longest mail address, in bytes (RFC 5321 allows 254 between the angle brackets).
pub const EMAIL_BYTES_MAX: usize = 254;

/// Checks the name of a new account: 3–32 of `a-z 0-9 _ . -`, and not reserved.
///
/// # Errors
/// `bad_request` for `name`.
pub fn check_name(name: &str) -> Result<(), Refusal> {
    let fits = (NAME_CHARS_MIN..=ACCOUNT_NAME_CHARS_MAX).contains(&name.len());
    let allowed = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'_' | b'.' | b'-');
    if fits && name.bytes().all(allowed) {
        return check_not_reserved("name", name);
    }
    let rule = "a name has 3 to 32 characters of a-z, 0-9, _, . and -";
    Err(Refusal::field("name", rule))
}

/// Checks the length of a password. A letter with an accent counts once, however the keyboard writes it.
///
/// # Errors
/// `bad_request` for `password`.
pub fn check_password(password: &str) -> Result<(), Refusal> {
    let chars = ComposingNormalizerBorrowed::new_nfc().normalize_iter(password.chars()).count();
    if (PASSWORD_CHARS_MIN..=PASSWORD_CHARS_MAX).contains(&chars) {
        return Ok(());
    }
    let rule = format!("a password has {PASSWORD_CHARS_MIN} to {PASSWORD_CHARS_MAX} characters");
    Err(Refusal::field("password", rule))
}

/// Validates and trims a display name.
///
/// # Errors
/// `bad_request` for `display`.
pub fn check_display(display: &str) -> Result<String, Refusal> {
    names::checked("display", display.trim().to_owned())
}

/// Checks that an email address has text on both sides of an `@`, and no whitespace. Only sending mail can verify
/// more.
///
/// # Errors
/// `bad_request` for `email`.
pub fn check_email(email: &str) -> Result<(), Refusal> {
    let parts = email.split_once('@');
    let shaped = parts.is_some_and(|(user, host)| !user.is_empty() && !host.is_empty());
    let clean = !email.chars().any(|char| char.is_whitespace() || char.is_control());
    if shaped && clean && email.len() <= EMAIL_BYTES_MAX {
        return Ok(());
    }
    Err(Refusal::field("email", "this is no mail address"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn name_requires_3_to_32_allowed_characters() {
        for good in ["ada", "a.b-c_9", &"x".repeat(32)] {
            assert_eq!(check_name(good), Ok(()), "{good}");
        }
        let long = "x".repeat(33);
        for bad in ["", "ab", &long, "Ada", "ada lovelace", "ädä", "ada\0", "a/b"] {
            let refused = check_name(bad).expect_err(bad);
            assert_eq!(refused.field.as_deref(), Some("name"));
        }
    }

    #[test]
    fn broadcast_mentions_are_reserved_names() {
        assert!(["everyone", "here", "here.", "_everyone_"].iter().all(|name| check_name(name).is_err()));
        assert!(["Everyone", "@here", "ｈｅｒｅ"].iter().all(|name| check_not_reserved("display", name).is_err()));
        assert!(["hereward", "not-here", "everyone2"].iter().all(|name| check_name(name).is_ok()));
    }

    #[test]
    fn password_is_counted_in_characters_not_bytes() {
        assert!(check_password("päßwörter!").is_ok());
        assert!(check_password("123456789").is_err());
        assert!(check_password("öööööö").is_err(), "12 bytes, 6 characters");
        assert!(check_password(&"ö".repeat(256)).is_ok() && check_password(&"o\u{308}".repeat(256)).is_ok());
        assert!(check_password(&"o\u{308}".repeat(6)).is_err(), "12 code points, 6 characters");
        assert!(check_password(&"x".repeat(257)).is_err());
    }

    #[test]
    fn display_name_is_trimmed_and_not_empty() {
        assert_eq!(check_display("  Ada  ").as_deref(), Ok("Ada"));
        assert!(check_display("  ").is_err() && check_display("\u{200b}\u{3164}").is_err());
        assert!(check_display("a\nb").is_err());
        assert!(check_display(&"x".repeat(101)).is_err());
    }

    #[test]
    fn email_requires_local_part_and_domain() {
        assert!(check_email("ada@example.org").is_ok());
        for bad in ["ada", "@x", "x@", "a b@c", "a@b\n"] {
            assert!(check_email(bad).is_err(), "{bad}");
        }
    }
}

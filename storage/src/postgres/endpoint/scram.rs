//! The client's side of SCRAM-SHA-256 (RFC 5802 and 7677), with channel binding by `tls-server-end-point`.

use std::num::NonZeroU32;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use ring::{digest, hmac, pbkdf2};
use uuid::Uuid;

pub(super) const PLAIN: &str = "SCRAM-SHA-256";
pub(super) const BOUND: &str = "SCRAM-SHA-256-PLUS";
/// Seconds of work, and a thousand times PostgreSQL's default. A server that asks for more is refused.
const ITERATIONS_MAX: u32 = 4_096_000;

/// What the exchange says about the channel.
pub(super) enum Binding {
    Impossible,
    /// A server that did offer it learns from this that somebody removed the offer.
    NotOffered,
    /// Holds the hash of the server's certificate.
    To(Vec<u8>),
}

pub(super) struct Exchange {
    binding: Binding,
    /// Empty for PostgreSQL, which takes the user from the startup message.
    user: &'static str,
    nonce: String,
}

impl Exchange {
    pub(super) fn new(binding: Binding) -> Self {
        Self { binding, user: "", nonce: format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple()) }
    }

    /// The mechanism, the header, and what is bound to.
    fn channel(&self) -> (&str, &str, &[u8]) {
        match &self.binding {
            Binding::To(hash) => (BOUND, "p=tls-server-end-point,,", hash.as_slice()),
            Binding::NotOffered => (PLAIN, "y,,", b"".as_slice()),
            Binding::Impossible => (PLAIN, "n,,", b"".as_slice()),
        }
    }

    fn greeting(&self) -> String {
        format!("n={},r={}", self.user, self.nonce)
    }

    /// The body of SASLInitialResponse.
    pub(super) fn first(&self) -> Vec<u8> {
        let (mechanism, header, _) = self.channel();
        let message = format!("{header}{}", self.greeting());
        let length = u32::try_from(message.len()).unwrap_or(u32::MAX).to_be_bytes();
        [mechanism.as_bytes(), b"\0".as_slice(), length.as_slice(), message.as_bytes()].concat()
    }

    /// Our answer, and the message that must follow it; `None` if the challenge is invalid.
    pub(super) fn answer(&self, password: &str, challenge: &str) -> Option<(String, String)> {
        let mut fields = challenge.split(',');
        let nonce = fields.next()?.strip_prefix("r=").filter(|nonce| nonce.starts_with(&self.nonce))?;
        let salt = STANDARD.decode(fields.next()?.strip_prefix("s=")?).ok()?;
        let iterations = fields.next()?.strip_prefix("i=")?.parse::<NonZeroU32>().ok();
        let iterations = iterations.filter(|iterations| iterations.get() <= ITERATIONS_MAX)?;
        // PostgreSQL takes a password that cannot be normalised as it is.
        let password = stringprep::saslprep(password).unwrap_or_else(|_| password.into());
        let mut salted = [0; digest::SHA256_OUTPUT_LEN];
        pbkdf2::derive(pbkdf2::PBKDF2_HMAC_SHA256, iterations, &salt, password.as_bytes(), &mut salted);

        let (_, header, bound) = self.channel();
        let answer = format!("c={},r={nonce}", STANDARD.encode([header.as_bytes(), bound].concat()));
        let transcript = format!("{},{challenge},{answer}", self.greeting());
        let key = sign(&salted, "Client Key");
        let signature = sign(digest::digest(&digest::SHA256, &key).as_ref(), &transcript);
        let ours: Vec<u8> = key.iter().zip(signature).map(|(key, signature)| key ^ signature).collect();
        let theirs = sign(&sign(&salted, "Server Key"), &transcript);
        Some((format!("{answer},p={}", STANDARD.encode(ours)), format!("v={}", STANDARD.encode(theirs))))
    }
}

fn sign(key: &[u8], text: &str) -> Vec<u8> {
    hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), text.as_bytes()).as_ref().to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn answer_matches_known_example() {
        let exchange =
            Exchange { binding: Binding::Impossible, user: "user", nonce: "rOprNGfwEbeRWgbNEkqO".to_owned() };
        let challenge = "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
        let (answer, proof) = exchange.answer("pencil", challenge).expect("a valid challenge");
        assert!(answer.ends_with(",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ="), "{answer}");
        assert_eq!(proof, "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        assert_eq!(exchange.answer("pencil", &challenge.replace("rOpr", "else")), None);
        assert_eq!(exchange.answer("pencil", &challenge.replace("4096", "4000000000")), None);
    }
}

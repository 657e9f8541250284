//! Encrypts a message for one browser (RFC 8291), as a single record of the content coding `aes128gcm` (RFC 8188).

use ring::{
    aead::{AES_128_GCM, Aad, LessSafeKey, Nonce, UnboundKey},
    agreement::{ECDH_P256, EphemeralPrivateKey, UnparsedPublicKey, agree_ephemeral},
    hmac,
    rand::SystemRandom,
};

/// The record size in the header. A notification is far shorter.
const RECORD_BYTES: u32 = 4_096;
const SECRET_BYTES: usize = 16;

/// The body of a push; `None` if the browser's key or secret is not valid.
pub(super) fn encrypt(browser_key: &[u8], secret: &[u8], content: &[u8]) -> Option<Vec<u8>> {
    let private = EphemeralPrivateKey::generate(&ECDH_P256, &SystemRandom::new())
        .ok()
        .filter(|_| secret.len() == SECRET_BYTES)?;
    let server_key = private.compute_public_key().ok()?;
    let sealed = |shared: &[u8]| seal(shared, [browser_key, server_key.as_ref()], secret, &rand::random(), content);
    agree_ephemeral(private, &UnparsedPublicKey::new(&ECDH_P256, browser_key), sealed).ok()?
}

/// HKDF with SHA-256, for an output of one block.
fn derive(salt: &[u8], material: &[u8], info: &[u8]) -> hmac::Tag {
    let sign = |key: &[u8], data: &[u8]| hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), data);
    sign(sign(salt, material).as_ref(), &[info, &[1]].concat())
}

fn seal(
    shared: &[u8],
    [browser_key, server_key]: [&[u8]; 2],
    secret: &[u8],
    salt: &[u8; 16],
    content: &[u8],
) -> Option<Vec<u8>> {
    let material = derive(secret, shared, &[b"WebPush: info\0", browser_key, server_key].concat());
    let key = derive(salt, material.as_ref(), b"Content-Encoding: aes128gcm\0");
    let nonce = derive(salt, material.as_ref(), b"Content-Encoding: nonce\0");
    let key = LessSafeKey::new(UnboundKey::new(&AES_128_GCM, &key.as_ref()[..16]).ok()?);
    // The byte 2 marks the last record.
    let mut record = [content, &[2]].concat();
    key.seal_in_place_append_tag(
        Nonce::try_assume_unique_for_key(&nonce.as_ref()[..12]).ok()?,
        Aad::empty(),
        &mut record,
    )
    .ok()?;
    Some(
        [&salt[..], &RECORD_BYTES.to_be_bytes(), &[u8::try_from(server_key.len()).ok()?], server_key, &record]
            .concat(),
    )
}

#[cfg(test)]
mod tests {
    use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};

    use super::*;

    /// The values are those of RFC 8291, appendix A.
    #[test]
    fn encryption_matches_rfc_8291_example() {
        let [shared, browser, server, secret, salt, record] = [
            "kyrL1jIIOHEzg3sM2ZWRHDRB62YACZhhSlknJ672kSs",
            "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
            "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8",
            "BTBZMqHH6r4Tts7J_aSIgg",
            "DGv6ra1nlYgDCS1FRnbzlw",
            "8pfeW0KbunFT06SuDKoJH9Ql87S1QUrdirN6GcG7sFz1y1sqLgVi1VhjVkHsUoEsbI_0LpXMuGvnzQ",
        ]
        .map(|text| URL_SAFE_NO_PAD.decode(text).expect("base64url"));
        let salt: [u8; 16] = salt.try_into().expect("a salt");
        let body = seal(&shared, [&browser, &server], &secret, &salt, b"When I grow up, I want to be a watermelon");
        assert_eq!(body, Some([&salt[..], &[0, 0, 16, 0, 65], &server, &record].concat()));
        assert!(encrypt(&browser, &secret, b"").is_some());
        assert_eq!(encrypt(&browser[..64], &secret, b"").or_else(|| encrypt(&browser, &secret[1..], b"")), None);
    }
}

//! Authenticator apps, recovery codes and passkeys, and roles that need one of them.

use std::time::Duration;

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use data_encoding::BASE32_NOPAD;
use hubbub_api::testing::{PASSWORD, TestResponse, World};
use hubbub_base::config::values::Registration;
use hubbub_identity::auth::webauthn;
use hubbub_protocol::permissions::Permissions;
use rand::{RngExt, SeedableRng, rngs::StdRng};
use ring::{
    hmac,
    signature::{Ed25519KeyPair, KeyPair},
};
use serde_json::{
    Value::{self, Null},
    json,
};
use sha2::{Digest, Sha256};

use super::rooms::Lab;

const HOST: &str = "chat.example";

/// The code that an app with this key shows now.
pub(super) fn code_of(world: &World, secret: &Value) -> String {
    let key = BASE32_NOPAD.decode(secret.as_str().expect("a key").as_bytes()).expect("base32");
    let step = (world.app.now().0 / 30_000).to_be_bytes();
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &key), &step);
    let four = tag.as_ref()[usize::from(tag.as_ref()[19] & 15)..].first_chunk().expect("four bytes");
    format!("{:06}", (u32::from_be_bytes(*four) << 1 >> 1) % 1_000_000)
}

/// Sets an app up, and returns its key and the recovery codes. The clock then shows the next code.
pub(super) async fn enroll(world: &World, who: &Value) -> (Value, Value) {
    let secret = world.request("POST", "/v1/auth/totp/enroll").by(who).send().await.body["secret"].clone();
    let confirmed = world
        .request("POST", "/v1/auth/totp/confirm")
        .by(who)
        .json(&json!({"code": code_of(world, &secret)}))
        .await;
    assert_eq!(confirmed.status, 200, "{:?}", confirmed.body);
    world.clock.advance(Duration::from_secs(30));
    (secret, confirmed.body["recovery_codes"].clone())
}

async fn login(world: &World, totp: impl Into<Value>) -> TestResponse {
    world
        .request("POST", "/v1/auth/login")
        .json(&json!({"name": "ada", "password": PASSWORD, "totp": totp.into()}))
        .await
}

#[tokio::test]
async fn s1_every_password_sign_in_requires_second_factor() {
    let world = World::with(Registration::Open, false).await;
    let (ada, phone) = (world.register("ada").await, login(&world, Null).await.body);
    let (secret, codes) = enroll(&world, &ada).await;
    assert_eq!(
        world.request("GET", "/v1/users/@me").by(&phone).send().await.status,
        401,
        "it has never given a code"
    );

    let refused = login(&world, Null).await;
    assert_eq!((refused.status.as_u16(), refused.field()), (401, "totp"));
    let again =
        world.request("POST", "/v1/auth/register").json(&json!({"name": "ada", "password": PASSWORD})).await;
    assert_eq!(again.code(), "conflict");
    let replace = json!({"name": "ada", "password": PASSWORD, "new_password": "quite another one"});
    assert_eq!(world.request("POST", "/v1/auth/password").json(&replace).await.field(), "totp");

    let (code, spare) = (code_of(&world, &secret), codes[0].as_str().expect("a code").to_uppercase());
    for once in [format!("{} {}", &code[..3], &code[3..]), spare] {
        assert_eq!([login(&world, &*once).await.status, login(&world, &*once).await.status], [200, 401]);
    }
    assert_eq!(world.request("GET", "/v1/auth/methods").by(&ada).send().await.body["recovery_codes"], 9);
}

#[tokio::test]
async fn code_guessing_is_limited_and_operator_resets_factors() {
    let world = World::with(Registration::Open, false).await;
    let (owner, ada) = (world.owner("olga").await, world.register("ada").await);
    let (secret, _) = enroll(&world, &ada).await;
    for _ in 0..10 {
        assert_eq!(login(&world, "0000000").await.code(), "unauthorized");
    }
    assert_eq!(login(&world, code_of(&world, &secret)).await.code(), "rate_limited");
    assert_eq!(world.request("POST", "/v1/admin/users/ada/reset-factors").by(&owner).send().await.status, 200);
    assert_eq!(login(&world, Null).await.status, 200);
}

#[tokio::test]
async fn old_session_needs_password_to_change_credentials() {
    let lab = Lab::new().await;
    lab.world.clock.advance(Duration::from_secs(601));
    assert_eq!(lab.code(&lab.ada, "POST /v1/auth/totp/enroll", Null).await, "confirmation_required");
    assert_eq!(
        lab.code(&lab.ada, "POST /v1/auth/confirm", json!({"password": "not the password"})).await,
        "forbidden"
    );
    lab.done(&lab.ada, "POST /v1/auth/confirm", json!({"password": PASSWORD})).await;
    lab.done(&lab.ada, "POST /v1/auth/totp/enroll", Null).await;
}

#[tokio::test]
async fn role_requiring_second_factor_grants_nothing_without_it() {
    let lab = Lab::new().await;
    let role = lab.role("Staff", Permissions::MANAGE_ROLES | Permissions::VIEW_AUDIT, 5, &[&lab.bob]).await;
    let (lower, room) = (
        lab.role("Helper", Permissions::NONE, 1, &[]).await,
        lab.make_room(json!({"name": "staff", "private": true})).await,
    );
    let allow = json!({"allow": Permissions::VIEW, "deny": "0"});
    lab.done(&lab.ada, &format!("PUT /v1/rooms/{}/overwrites/{role}", room.text("id")), allow).await;
    let needed = json!({"needs_second_factor": true});
    assert_eq!(lab.code(&lab.bob, &format!("PATCH ~/roles/{lower}"), needed.clone()).await, "forbidden");
    let has = async || {
        (lab.code(&lab.bob, "GET ~/audit-log", Null).await.is_empty(), lab.room_names(&lab.bob).await.len())
    };

    assert_eq!(has().await, (true, 2));
    lab.done(&lab.ada, &format!("PATCH ~/roles/{role}"), needed).await;
    assert_eq!(has().await, (false, 1));
    assert_eq!(
        lab.done(&lab.bob, "GET /v1/auth/methods", Null).await["required_by"],
        json!([{"community": "Lab", "role": "Staff"}])
    );
    enroll(&lab.world, &lab.bob).await;
    assert_eq!(has().await, (true, 2));
    lab.done(&lab.bob, "POST /v1/auth/totp/disable", Null).await;
    assert_eq!(has().await, (false, 1));
}

#[tokio::test]
async fn common_password_is_refused_everywhere() {
    let lab = Lab::new().await;
    for (request, body, field) in [
        ("POST /v1/auth/register", json!({"name": "eve", "password": "Password123"}), "password"),
        ("PATCH /v1/users/@me", json!({"password": "qwertyuiop", "current_password": PASSWORD}), "password"),
        (
            "POST /v1/auth/password",
            json!({"name": "ada", "password": PASSWORD, "new_password": "1234567890"}),
            "new_password",
        ),
    ] {
        assert_eq!(lab.send_request(&lab.ada, request, body).await.field(), field, "{request}");
    }
}

/// An authenticator with one Ed25519 key.
struct Authenticator(Ed25519KeyPair);

impl Authenticator {
    fn data(flags: u8, count: u32) -> Vec<u8> {
        [&Sha256::digest(HOST)[..], &[flags], &count.to_be_bytes()].concat()
    }

    fn client_data(kind: &str, challenge: &TestResponse, host: &str) -> String {
        json!({"type": kind, "challenge": challenge.body["challenge"], "origin": format!("http://{host}")})
            .to_string()
    }

    fn attestation(&self) -> Vec<u8> {
        let bytes = |value: ciborium::Value| {
            let mut bytes = Vec::new();
            ciborium::into_writer(&value, &mut bytes).expect("memory");
            bytes
        };
        let key = vec![(3.into(), (-8).into()), ((-2).into(), self.0.public_key().as_ref().into())];
        let data = [&Self::data(0x45, 1)[..], &[0; 16], &[0, 2], b"id", &bytes(ciborium::Value::Map(key))].concat();
        bytes(ciborium::Value::Map(vec![("authData".into(), data.into())]))
    }

    async fn assertion(&self, world: &World, host: &str, flags: u8, count: u32) -> Value {
        let challenge = world.request("POST", "/v1/auth/passkeys/challenge").header("host", HOST).send().await;
        let (client_data, data) = (Self::client_data("webauthn.get", &challenge, host), Self::data(flags, count));
        let signature = self.0.sign(&[&data[..], &Sha256::digest(&client_data)].concat());
        let [id, client_data, data, signature] =
            [b"id", client_data.as_bytes(), &data, signature.as_ref()].map(|bytes| URL_SAFE_NO_PAD.encode(bytes));
        json!({"id": id, "client_data": client_data, "authenticator_data": data, "signature": signature})
    }
}

fn authenticator(seed: u8) -> Authenticator {
    Authenticator(Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).expect("a seed"))
}

#[tokio::test]
async fn passkey_is_bound_to_challenge_and_origin() {
    let (world, key) = (World::with(Registration::Open, false).await, authenticator(1));
    let ada = world.register("ada").await;
    let post = |path| world.request("POST", path).header("host", HOST);
    let client_data = Authenticator::client_data(
        "webauthn.create",
        &post("/v1/auth/passkeys/options").by(&ada).send().await,
        HOST,
    );
    let new = json!({"name": "Laptop", "client_data": URL_SAFE_NO_PAD.encode(client_data), "attestation": URL_SAFE_NO_PAD.encode(key.attestation())});
    assert_eq!(
        post("/v1/auth/passkeys").by(&ada).json(&new).await.body["recovery_codes"].as_array().map(Vec::len),
        Some(10)
    );
    assert_eq!(login(&world, Null).await.field(), "totp");

    let good = key.assertion(&world, HOST, 0x05, 2).await;
    assert_eq!(post("/v1/auth/passkeys/sign-in").json(&good).await.body["user"]["name"], "ada");
    for (why, assertion) in [
        ("it is repeated", good),
        ("another site has asked", key.assertion(&world, "chat.example.evil", 0x05, 3).await),
        ("nobody was verified", key.assertion(&world, HOST, 0x01, 3).await),
        ("the counter has not grown", key.assertion(&world, HOST, 0x05, 2).await),
        ("another key has signed", authenticator(2).assertion(&world, HOST, 0x05, 3).await),
    ] {
        assert_eq!(post("/v1/auth/passkeys/sign-in").json(&assertion).await.status, 401, "{why}");
    }
}

#[test]
fn corrupt_attestation_never_panics() {
    let (whole, origin, mut rng) =
        (authenticator(1).attestation(), format!("http://{HOST}"), StdRng::seed_from_u64(27));
    assert!(webauthn::credential(&whole, &origin).is_some());
    for length in 0..whole.len() {
        assert!(webauthn::credential(&whole[..length], &origin).is_none());
        for _ in 0..20 {
            let mut damaged = whole.clone();
            damaged[length] = rng.random();
            assert!(webauthn::credential(&damaged, &origin).is_none_or(|(id, ..)| id.len() < 1_024));
        }
    }
}

//! Credentials, and the security log.

use std::sync::Arc;

use hubbub_protocol::time::Timestamp;

use super::{
    fixtures::{OWLS, apply},
    world::{ADA, BOB},
};
use crate::{
    Effect, Store,
    credentials::{Credential, CredentialChange, SECOND_FACTOR},
    error::StoreError,
    metadata::{Member, User},
    security_log::SecurityEntry,
};

fn credential(kind: &str, name: &str, body: &str, expires_at: Option<i64>) -> Credential {
    let [kind, name, body] = [kind, name, body].map(str::to_owned);
    Credential { kind, name, user: Some(ADA), body, expires_at: expires_at.map(Timestamp) }
}

pub async fn credential_is_added_swapped_and_pruned_on_expiry(store: Arc<dyn Store>) {
    let (first, second, lasting) =
        (credential("k", "a", "1", Some(10)), credential("k", "a", "2", Some(20)), credential("k", "b", "", None));
    for (new, now, is_added) in
        [(&first, 0, true), (&second, 9, false), (&second, 10, true), (&lasting, 0, true), (&lasting, 99, false)]
    {
        assert_eq!(store.add_credential(new, Timestamp(now)).await.expect("a write"), is_added, "at {now}");
    }
    for is_replaced in [true, false] {
        assert_eq!(store.replace_credential(&first, "2").await.expect("a write"), is_replaced);
    }
    assert_eq!(store.credentials("k", Some(ADA), "", 10).await.expect("a read"), [first, lasting.clone()]);
    assert_eq!(store.credentials("k", Some(BOB), "", 10).await.expect("a read"), []);
    assert_eq!(store.credentials("k", None, "a", 10).await.expect("a read"), [lasting]);
    assert_eq!(store.prune_credentials(Timestamp(10), 10).await.expect("a write"), 1);
    apply(&store, &[Effect::EraseUser(ADA)]).await;
    assert_eq!(store.credential("k", "b").await.expect("a read"), None);
}

pub async fn second_factor_flag_follows_credential(store: Arc<dyn Store>) {
    let ada = User { email: Some("Ada@Lab.example".to_owned()), ..User::new(ADA, "ada", Timestamp(1)) };
    apply(
        &store,
        &[Effect::PutUser(Box::new(ada.clone())), Effect::PutMember(Member::new(OWLS, ADA, Timestamp(1)))],
    )
    .await;
    assert_eq!(store.users_by_email("ada@lab.EXAMPLE", 10).await.expect("a read"), [ada]);
    let has = async || store.member(OWLS, ADA).await.expect("a read").expect("a member").has_second_factor;
    let add = [
        CredentialChange::Put(credential(SECOND_FACTOR, &ADA.to_string(), "", None)),
        CredentialChange::Add(credential("passkey", "a", "", None)),
    ];
    store.change_credentials(&add).await.expect("a write");
    assert!(has().await);
    store.change_credentials(&[CredentialChange::Delete(SECOND_FACTOR, ADA.to_string())]).await.expect("a write");
    assert!(!has().await);
    assert!(matches!(store.change_credentials(&add).await, Err(StoreError::Taken { .. })));
    assert!(!has().await, "nothing is stored of a transaction that fails");
}

pub async fn security_log_numbers_are_unique(store: Arc<dyn Store>) {
    let entry = |seq| SecurityEntry { seq, body: "b".to_owned(), hash: "h".to_owned() };
    store.add_security_entries(&[entry(1), entry(2)], 0).await.expect("a write");
    assert!(matches!(store.add_security_entries(&[entry(2), entry(3)], 1).await, Err(StoreError::Taken { .. })));
    assert_eq!(store.last_security_entry().await.expect("a read"), Some(entry(2)));
    store.add_security_entries(&[entry(3)], 1).await.expect("a write");
    assert_eq!(store.security_entries(0, 10).await.expect("a read"), [entry(2), entry(3)]);
}

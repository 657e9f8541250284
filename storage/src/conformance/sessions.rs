//! Signed-in devices, and the state that client sessions save for resuming.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{DeviceId, SessionId, UserId},
    time::Timestamp,
};
use tokio::task::JoinSet;

use super::{
    accounts::user,
    world::{ADA, BOB},
};
use crate::{
    Store,
    metadata::{ResumeState, Session},
};

const PHONE: DeviceId = DeviceId::from_raw(1);
const LAPTOP: DeviceId = DeviceId::from_raw(2);
const OF_BOB: DeviceId = DeviceId::from_raw(3);

async fn signed_in(store: &Arc<dyn Store>, id: DeviceId, of: UserId, at: i64) -> Session {
    let session = Session {
        device: format!("device {id}"),
        ..Session::new(id, of, [1; 32], Timestamp(at), Timestamp(at + 1_000))
    };
    if store.user(of).await.expect("a read").is_none() {
        let account = user(of, &format!("user{}", of.raw()));
        store.create_user(&account, None).await.expect("a new name");
    }
    let kept = store.create_session(&session).await;
    kept.expect("a write");
    session
}

pub async fn active_sessions_are_listed_newest_first(store: Arc<dyn Store>) {
    let laptop = signed_in(&store, LAPTOP, ADA, 10).await;
    let phone = signed_in(&store, PHONE, ADA, 20).await;
    signed_in(&store, OF_BOB, BOB, 15).await;
    let listed = async |of| store.sessions_of(of, Timestamp(100)).await.expect("a read");
    assert_eq!(listed(ADA).await, [phone.clone(), laptop.clone()]);
    assert_eq!(listed(BOB).await.len(), 1);
    let found = store.session(PHONE).await.expect("a read");
    assert_eq!(found, Some(phone));
    let missing = store.session(DeviceId::from_raw(9)).await;
    assert_eq!(missing.expect("a read"), None);

    for at in [30, 40] {
        let ended = store.end_session(PHONE, Timestamp(at)).await;
        ended.expect("a write");
        let ended = store.session(PHONE).await.expect("a read");
        let ended_at = ended.expect("ended, not forgotten").ended_at;
        assert_eq!(ended_at, Some(Timestamp(30)), "ended again at {at}");
    }
    assert_eq!(listed(ADA).await, [laptop]);
    let nobody = store.end_session(DeviceId::from_raw(9), Timestamp(1));
    nobody.await.expect("nothing to end");
}

pub async fn ending_all_sessions_spares_kept_ones(store: Arc<dyn Store>) {
    signed_in(&store, LAPTOP, ADA, 10).await;
    let phone = signed_in(&store, PHONE, ADA, 20).await;
    signed_in(&store, OF_BOB, BOB, 15).await;
    let token = Session { id: DeviceId::from_raw(8), token: true, ..phone.clone() };
    let over = Session { id: DeviceId::from_raw(9), expires_at: Timestamp(50), ..phone };
    for session in [&token, &over] {
        store.create_session(session).await.expect("a write");
    }
    let end = async |kept, tokens, at| {
        let mut ended = store.end_sessions(ADA, kept, tokens, Timestamp(at)).await.expect("a write");
        ended.sort();
        ended
    };
    let standing = async || {
        let standing = store.sessions_of(ADA, Timestamp(60)).await.expect("a read");
        standing.iter().map(|session| session.id).collect::<Vec<_>>()
    };
    assert_eq!(standing().await, [token.id, PHONE, LAPTOP], "one is over");
    assert_eq!(end(Some(PHONE), false, 60).await, [LAPTOP], "only sessions that were still valid are returned");
    assert_eq!(standing().await, [token.id, PHONE]);
    assert_eq!(end(None, true, 70).await, [PHONE, token.id]);
    assert_eq!(end(None, true, 80).await, []);
    assert_eq!(store.sessions_of(BOB, Timestamp(60)).await.expect("a read").len(), 1);
    let laptop = store.session(LAPTOP).await.expect("a read").expect("ended, not forgotten");
    assert_eq!(laptop.ended_at, Some(Timestamp(60)));
}

pub async fn only_current_refresh_token_rotates(store: Arc<dyn Store>) {
    let session = signed_in(&store, PHONE, ADA, 10).await;
    let rotate = async |old: u8, new: u8, now| {
        let (old, new) = ([old; 32], [new; 32]);
        let (now, until) = (Timestamp(now), Timestamp(now + 500));
        let answer = store.rotate_session(PHONE, &old, &new, now, until, Some("192.0.2.7")).await;
        answer.expect("a write")
    };
    assert!(!rotate(9, 2, 50).await, "an unknown token");
    assert!(rotate(1, 2, 100).await);
    let expected = Session {
        refresh_hash: [2; 32],
        previous: Some(([1; 32], Timestamp(100))),
        used_at: Timestamp(100),
        expires_at: Timestamp(600),
        address: Some("192.0.2.7".to_owned()),
        ..session
    };
    let found = store.session(PHONE).await.expect("a read");
    assert_eq!(found.as_ref(), Some(&expected));
    assert!(!rotate(1, 3, 110).await, "the one before");
    let found = store.session(PHONE).await.expect("a read");
    assert_eq!(found, Some(expected), "a refused token changed something");

    let ended = store.end_session(PHONE, Timestamp(120)).await;
    ended.expect("a write");
    assert!(!rotate(2, 3, 130).await, "an ended session");
    let found = store.session(PHONE).await.expect("a read");
    assert_eq!(found.expect("kept").refresh_hash, [2; 32]);
    let (old, new) = ([1; 32], [2; 32]);
    let (id, now) = (DeviceId::from_raw(9), Timestamp(1));
    let unknown = store.rotate_session(id, &old, &new, now, now, None).await;
    assert!(!unknown.expect("a write"), "no such session");
}

pub async fn concurrent_token_rotations_have_one_winner(store: Arc<dyn Store>) {
    signed_in(&store, PHONE, ADA, 10).await;
    let mut uses = JoinSet::new();
    for new in 2..10 {
        let store = Arc::clone(&store);
        uses.spawn(async move {
            let now = Timestamp(100);
            let (old, new) = ([1; 32], [new; 32]);
            let answer = store.rotate_session(PHONE, &old, &new, now, now, None).await;
            answer.expect("a write").then_some(new)
        });
    }
    let won: Vec<[u8; 32]> = uses.join_all().await.into_iter().flatten().collect();
    let found = store.sessions(&[PHONE, DeviceId::from_raw(9), PHONE]).await.expect("a read").pop();
    assert_eq!(won, [found.expect("kept").refresh_hash]);
}

pub async fn resume_state_is_replaced_and_pruned(store: Arc<dyn Store>) {
    let state = |session, at, bytes: &[u8]| ResumeState {
        session: SessionId::from_raw(session),
        user: ADA,
        state: bytes.to_vec(),
        saved_at: Timestamp(at),
    };
    let large = (1 << 62) + 5;
    let first = [state(1, 10, b"a"), state(large, 20, &[0, 0xFF]), state(3, 30, b"")];
    store.put_resume_states(&first).await.expect("a write");
    let newer = state(1, 40, b"newer");
    let put = store.put_resume_states(std::slice::from_ref(&newer)).await;
    put.expect("a write");
    store.put_resume_states(&[]).await.expect("nothing to do");
    let kept = async |session| store.resume_state(SessionId::from_raw(session)).await.expect("a read");
    assert_eq!(kept(1).await, Some(newer.clone()));
    assert_eq!(kept(large).await, Some(first[1].clone()));
    assert_eq!(kept(2).await, None);

    let many: Vec<ResumeState> = (100..700).map(|session| state(session, 50, &[1; 40])).collect();
    store
        .put_resume_states(&[many.as_slice(), &many[..3], std::slice::from_ref(&newer)].concat())
        .await
        .expect("a write");
    let requested: Vec<SessionId> = (99..701).chain([1, 1]).map(SessionId::from_raw).collect();
    let mut found = store.resume_states(&requested).await.expect("a read");
    found.sort_by_key(|state| state.session);
    assert_eq!(found, [std::slice::from_ref(&newer), many.as_slice()].concat());
    assert!(store.resume_states(&[]).await.expect("a read").is_empty());

    let forget = async |before| {
        let forgotten = store.prune_resume_states(Timestamp(before)).await;
        forgotten.expect("a write")
    };
    assert_eq!(forget(20).await, 0);
    assert_eq!(forget(40).await, 2);
    assert_eq!(kept(1).await, Some(newer));
    assert_eq!(kept(3).await, None);
}

pub async fn api_tokens_are_listed_until_they_end(store: Arc<dyn Store>) {
    signed_in(&store, LAPTOP, ADA, 10).await;
    for (id, user, expires_at) in [(11, ADA, 500), (12, BOB, 600), (13, ADA, 700)] {
        let device = signed_in(&store, DeviceId::from_raw(id + 10), user, 10).await;
        let token = Session {
            id: DeviceId::from_raw(id),
            expires_at: Timestamp(expires_at),
            address: Some("2001:db8::1".to_owned()),
            token: true,
            ..device
        };
        store.create_session(&token).await.expect("a write");
        assert_eq!(store.session(token.id).await.expect("a read"), Some(token));
    }
    let listed = async |user, now, after: Option<u64>, limit| {
        let after = after.map(DeviceId::from_raw);
        let tokens = store.tokens(user, Timestamp(now), after, limit).await.expect("a read");
        tokens.iter().map(|token| token.id.raw()).collect::<Vec<_>>()
    };
    assert_eq!(listed(None, 20, None, 10).await, [11, 12, 13]);
    assert_eq!(listed(None, 20, Some(11), 1).await, [12]);
    assert_eq!(listed(Some(ADA), 20, None, 10).await, [11, 13]);
    assert_eq!(listed(None, 600, None, 10).await, [13], "the others are over");
    store.end_session(DeviceId::from_raw(13), Timestamp(30)).await.expect("a write");
    assert_eq!(listed(Some(ADA), 20, None, 10).await, [11]);
}

pub async fn session_last_use_only_moves_forward(store: Arc<dyn Store>) {
    signed_in(&store, PHONE, ADA, 10).await;
    for (at, known) in [(40, 40), (30, 40), (41, 41)] {
        store.note_use(PHONE, Timestamp(at)).await.expect("a write");
        let session = store.session(PHONE).await.expect("a read").expect("kept");
        assert_eq!(session.used_at, Timestamp(known));
    }
    store.note_use(DeviceId::from_raw(9), Timestamp(1)).await.expect("nothing to note");
}

//! Jobs, locks, rate limits and mail addresses.

use std::sync::Arc;

use futures_util::future::join_all;
use hubbub_protocol::{
    ids::{EntryId, NodeId, RoomId, Seq},
    time::Timestamp,
};

use super::{
    fixtures::apply,
    world::{ADA, BOB},
};
use crate::{
    Effect, Store,
    jobs::{Backlog, Job, Lease, REMINDER},
    mail::MailAddress,
    saved::Saved,
};

fn job(id: u64, kind: &str, due_at: i64) -> Job {
    Job::new(EntryId::from_raw(id), kind, "{}".to_owned(), Timestamp(due_at))
}

async fn add(store: &Arc<dyn Store>, jobs: &[Job]) {
    apply(store, &jobs.iter().cloned().map(Box::new).map(Effect::AddJob).collect::<Vec<_>>()).await;
}

pub async fn job_is_deduplicated_and_updates_check_version(store: Arc<dyn Store>) {
    let (first, other) = (Job { user: Some(ADA), ..job(1, "a", 5) }, Job { user: Some(BOB), ..job(2, "b", 9) });
    add(&store, &[first.clone(), first.clone(), Job { key: first.key.clone(), ..job(3, "a", 1) }, other.clone()])
        .await;
    assert_eq!(store.jobs(None, None, 9).await.expect("a read"), [first.clone(), other.clone()]);
    assert_eq!(store.jobs(Some("a"), Some(first.id), 9).await.expect("a read"), []);
    let kinds = ["a", "b", "c"].map(str::to_owned);
    assert_eq!(store.due_job_kinds(&kinds, Timestamp(5)).await.expect("a read"), ["a"]);
    assert_eq!(store.due_jobs("a", Timestamp(4), 9).await.expect("a read"), []);
    assert_eq!(store.due_jobs("a", Timestamp(9), 9).await.expect("a read"), std::slice::from_ref(&first));

    let leased = Job { node: Some(NodeId(7)), attempts: 1, version: 1, error: Some("e".to_owned()), ..first };
    let tries = join_all((0..4).map(|_| store.update_job(&leased, 0))).await;
    assert_eq!(tries.into_iter().filter(|tried| *tried.as_ref().expect("a write")).count(), 1);
    assert_eq!(store.job_by_key("a", &leased.key).await.expect("a read"), Some(leased.clone()));
    assert!(!store.delete_job(leased.id, 0).await.expect("a write"));
    assert!(store.delete_job(leased.id, 1).await.expect("a write"));
    apply(&store, &[Effect::EraseUser(BOB)]).await;
    assert_eq!(store.job(other.id).await.expect("a read"), None);
}

pub async fn backlog_counts_due_and_abandoned_jobs(store: Arc<dyn Store>) {
    let failed = Job { due_at: Some(Timestamp(99)), error: Some("e".to_owned()), ..job(1, "a", 2) };
    let periodic = |id, due_at| Job { is_periodic: true, ..job(id, "p", due_at) };
    add(&store, &[failed, job(2, "a", 3), Job { due_at: None, ..job(3, "a", 1) }, periodic(4, 1), periodic(5, 50)])
        .await;
    let (room, at) = (RoomId::from_raw(1), Timestamp(4));
    store
        .put_saved(Saved { user: ADA, room, seq: Seq(1), saved_at: at, remind_at: Some(at) })
        .await
        .expect("a write");
    let mut backlogs = store.backlogs(Timestamp(10)).await.expect("a read");
    assert_eq!(backlogs.len(), 8);
    backlogs.retain(|backlog| backlog.waiting > 0);
    backlogs.sort_by_key(|backlog| backlog.kind.clone());
    let of = |kind: &str, waiting, oldest| Backlog {
        kind: kind.to_owned(),
        waiting,
        oldest: Some(Timestamp(oldest)),
        ..Backlog::default()
    };
    let expected = [
        Backlog { given_up: 1, error: Some("e".to_owned()), ..of("a", 2, 2) },
        Backlog { periodic_key: Some(periodic(4, 1).key), ..of("p", 1, 1) },
        of(REMINDER, 1, 4),
    ];
    assert_eq!(backlogs, expected);
    assert_eq!(store.job_count("a").await.expect("a read"), 2);
    assert_eq!(store.prune_jobs(Timestamp(10), 9).await.expect("a write"), 2);
}

pub async fn concurrent_leases_are_disjoint(store: Arc<dyn Store>) {
    for seq in 1..=20 {
        let (room, at) = (RoomId::from_raw(1), Timestamp(1));
        let saved = Saved { user: ADA, room, seq: Seq(seq), saved_at: at, remind_at: Some(at) };
        store.put_saved(saved).await.expect("a write");
    }
    let leased = join_all((0..5).map(|_| store.lease_reminders(Lease::new(Timestamp(1), 10, 5)))).await;
    let mut seqs: Vec<u64> =
        leased.into_iter().flat_map(|one| one.expect("a write")).map(|one| one.seq.0).collect();
    seqs.sort_unstable();
    assert_eq!(seqs, Vec::from_iter(1..=20));
    for (now, count) in [(10, 0), (11, 20)] {
        assert_eq!(store.lease_reminders(Lease::new(Timestamp(now), 10, 99)).await.expect("a write").len(), count);
    }
}

pub async fn locks_are_exclusive_and_rate_limits_atomic(store: Arc<dyn Store>) {
    let lock = async |now| store.try_lock("l", Timestamp(now), Timestamp(now + 10)).await.expect("a write");
    assert_eq!([lock(0).await, lock(9).await, lock(10).await], [true, false, true]);
    store.unlock("l").await.expect("a write");
    assert!(lock(11).await);
    for (now, count) in [(20, 0), (21, 1)] {
        assert_eq!(store.prune_locks(Timestamp(now), 9).await.expect("a write"), count);
    }

    let set = async |before, after| store.set_rate_limit("r", Timestamp(before), Timestamp(after)).await;
    let were_set = [set(0, 5).await, set(0, 6).await, set(5, 7).await].map(|set| set.expect("a write"));
    assert_eq!(were_set, [true, false, true]);
    assert_eq!(store.prune_rate_limits(Timestamp(6), 9).await.expect("a write"), 0);
    assert_eq!(store.rate_limit("r").await.expect("a read"), Timestamp(7));
    store.reset_rate_limit("r").await.expect("a write");
    assert_eq!(store.rate_limit("r").await.expect("a read"), Timestamp(0));
}

pub async fn digest_is_due_until_its_job_is_added(store: Arc<dyn Store>) {
    let [address, language] = ["ada@lab.example", "en"].map(str::to_owned);
    let ada = MailAddress { user: ADA, address, language, digests: true, digested_at: Timestamp(5) };
    for address in [&ada, &MailAddress { user: BOB, ..ada.clone() }] {
        store.put_mail_address(address).await.expect("a write");
    }
    store.set_mail_settings(BOB, Some(false), None).await.expect("a write");
    store.set_mail_settings(ADA, None, Some("de".to_owned())).await.expect("a write");
    let due = async |before| store.due_digests(Timestamp(before), 9).await.expect("a read");
    assert_eq!((due(4).await, due(5).await), (vec![], vec![MailAddress { language: "de".to_owned(), ..ada }]));
    store.set_digested(ADA, Timestamp(6), Some(&job(1, "digest", 6))).await.expect("a write");
    assert_eq!((due(5).await, store.job_count("digest").await.expect("a read")), (vec![], 1));
    apply(&store, &[Effect::EraseUser(ADA)]).await;
    assert_eq!(store.mail_address(ADA).await.expect("a read"), None);
}

pub async fn mailed_messages_are_compared_and_swapped(store: Arc<dyn Store>) {
    let swaps = [(None, "1", true), (None, "2", false), (Some("2"), "3", false), (Some("1"), "4", true)];
    for (before, after, expected) in swaps {
        assert_eq!(store.swap_mailed_messages(ADA, before, after).await.expect("a write"), expected);
    }
    assert_eq!(store.mailed_messages(ADA).await.expect("a read").as_deref(), Some("4"));
    assert_eq!(store.mailed_messages(BOB).await.expect("a read"), None);
    apply(&store, &[Effect::EraseUser(ADA)]).await;
    assert_eq!(store.mailed_messages(ADA).await.expect("a read"), None);
}

//! Webhooks and their deliveries.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{EntryId, Seq, ShardSeq},
    rest::WebhookFilter,
    shard::ShardId,
    time::Timestamp,
};

use super::{
    fixtures::{OWLS, apply},
    world::{ADA, ROOM},
};
use crate::{
    Effect, Store,
    integrations::{Delivery, Integration, IntegrationKind, Outgoing},
    jobs::Lease,
};

/// Two nodes that follow one shard for a moment add one delivery, and one of them sends it.
pub async fn delivery_is_deduplicated_leased_once_and_pruned(store: Arc<dyn Store>) {
    let outgoing = Outgoing {
        url: "u".into(),
        secret: "s".into(),
        filter: WebhookFilter::default(),
        since: Timestamp(1),
        after: vec![ShardSeq(3)],
        paused: None,
    };
    let (id, kind) = (EntryId::from_raw(5), IntegrationKind::Outgoing(outgoing));
    let webhook = Integration {
        id,
        community: OWLS,
        name: "é".into(),
        by: ADA,
        orphaned: false,
        created_at: Timestamp(1),
        kind,
    };
    apply(&store, &[Effect::PutIntegration(Box::new(webhook.clone()))]).await;
    assert_eq!(store.integrations(OWLS).await.expect("a read"), [webhook]);
    assert_eq!(store.sending_communities().await.expect("a read"), [OWLS].into());

    let delivery = |number, seq| Delivery {
        id: EntryId::from_raw(number),
        webhook: id,
        room: ROOM,
        seq: Seq(seq),
        event: "e".into(),
        created_at: Timestamp(2),
        attempts: 0,
        due_at: Some(Timestamp(10)),
        status: None,
        error: None,
    };
    store.add_deliveries(&[delivery(1, 1), delivery(2, 2)], &[(ShardId(3), ShardSeq(7))]).await.expect("a write");
    store.add_deliveries(&[delivery(3, 1)], &[(ShardId(3), ShardSeq(6))]).await.expect("a write");
    assert_eq!(store.webhook_positions().await.expect("a read"), [(ShardId(3), ShardSeq(7))].into());
    assert_eq!(store.deliveries(id, None, 9).await.expect("a read"), [delivery(2, 2), delivery(1, 1)]);
    let leased = async |now, limit| {
        store.lease_deliveries(Lease::new(Timestamp(now), 20 - now, limit)).await.expect("a write").len()
    };
    assert_eq!([leased(9, 9).await, leased(10, 1).await, leased(10, 9).await, leased(19, 9).await], [0, 1, 1, 0]);

    let failed =
        Delivery { attempts: 10, due_at: None, status: Some(500), error: Some("no".into()), ..delivery(1, 1) };
    store.update_deliveries(std::slice::from_ref(&failed)).await.expect("a write");
    assert_eq!(store.deliveries(id, Some(EntryId::from_raw(2)), 9).await.expect("a read"), [failed]);
    assert_eq!(store.prune_deliveries(Timestamp(3), 9).await.expect("a write"), 1);
    assert_eq!(store.pending_deliveries(id).await.expect("a read"), 1);
    apply(&store, &[Effect::DeleteCommunity(OWLS)]).await;
    assert_eq!((store.integration(id).await.expect("a read"), leased(99, 9).await), (None, 0));
}

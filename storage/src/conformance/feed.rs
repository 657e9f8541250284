//! Following a shard's feed from a watermark.

use std::sync::Arc;

use hubbub_protocol::{ids::ShardSeq, time::Timestamp};

use super::world::{ADA, OTHER_SHARD, Owner, ROOM, SHARD, says};
use crate::{
    Store,
    feed::{self, FeedPage, Watermark},
};

async fn with_three_events(store: &Arc<dyn Store>) -> Owner {
    let mut owner = Owner::of(store, SHARD).await;
    for text in ["one", "two", "three"] {
        owner.put(ROOM, ADA, says(text)).await;
    }
    owner
}

pub async fn follower_gets_each_event_after_watermark_once(store: Arc<dyn Store>) {
    let all = with_three_events(&store).await.stored_feed();
    let read = |after| feed::read(&*store, SHARD, after, 2);
    assert_eq!(read(None).await.expect("a read"), FeedPage::Events(all[..2].to_vec()));
    for (at, event) in all.iter().enumerate() {
        let page = read(Some(Watermark::of(event))).await.expect("a read");
        assert_eq!(page, FeedPage::Events(all[at + 1..].to_vec()));
    }
    let heads = feed::heads(&*store, &[OTHER_SHARD, SHARD]).await.expect("a read");
    assert_eq!(heads, [(OTHER_SHARD, ShardSeq(0)), (SHARD, ShardSeq(3))]);
}

pub async fn follower_detects_replaced_feed(store: Arc<dyn Store>) {
    let second = Watermark::of(&with_three_events(&store).await.stored_feed()[1]);
    let rewritten = Watermark { ts: Timestamp(second.ts.0 - 1), ..second };
    let beyond_the_end = Watermark { shard_seq: ShardSeq(9), ..second };
    for watermark in [rewritten, beyond_the_end] {
        assert_eq!(feed::read(&*store, SHARD, Some(watermark), 2).await.expect("a read"), FeedPage::Replaced);
    }
}

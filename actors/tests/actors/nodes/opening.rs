//! What members cost the store when they open the page, come back, or do nothing.

use std::time::Duration;

use futures_util::future::join_all;
use hubbub_actors::Caller;
use hubbub_protocol::ids::UserId;

use super::joins::Crowd;
use crate::session::reading::resumed;

#[tokio::test(start_paused = true)]
async fn opening_page_costs_two_reads() {
    let crowd = Crowd::of(3).await;
    crowd.join(None).await;
    let world = crowd.nodes.node(2);
    let open = async |caller: Caller| {
        world.connect(caller).await;
        let communities = world.communities.clone();
        assert_eq!(communities.mine(caller).await.expect("a list")[0].member_count, 4);
        communities.get(caller, crowd.community).await.expect("a member");
        assert_eq!(communities.room_manager().rooms(caller, crowd.community).await.expect("a member").len(), 1);
        assert!(communities.conversations().dms(caller).await.expect("a list").is_empty());
    };
    open(crowd.ada).await;
    // The node's own reads are periodic, and may coincide with one of them.
    let mut fewest = u64::MAX;
    for caller in &crowd.people {
        let before = crowd.reads();
        open(*caller).await;
        fewest = fewest.min(crowd.reads() - before);
    }
    assert!(fewest <= 2, "{fewest} reads");
}

#[tokio::test(start_paused = true)]
async fn concurrent_resumes_share_reads() {
    let crowd = Crowd::of(300).await;
    crowd.join(None).await;
    let devices = join_all(crowd.people.iter().map(|caller| crowd.nodes.node(1).connect(*caller))).await;
    let before = crowd.reads();
    let back =
        crowd.people.iter().zip(&devices).map(|(caller, device)| resumed(crowd.nodes.node(2), *caller, device));
    join_all(back).await;
    let reads = crowd.reads() - before;
    assert!(reads <= 30, "{reads} reads for 300 sessions");
}

#[tokio::test(start_paused = true)]
async fn idle_members_cost_no_reads() {
    let crowd = Crowd::of(100).await;
    crowd.join(None).await;
    let reads_in_a_minute = async || {
        tokio::time::sleep(Duration::from_secs(10)).await;
        let before = crowd.reads();
        tokio::time::sleep(Duration::from_secs(60)).await;
        crowd.reads() - before
    };
    let empty = reads_in_a_minute().await;
    let devices = join_all(crowd.people.iter().map(|caller| crowd.nodes.node(2).connect(*caller))).await;
    join_all(devices.iter().map(|device| device.follow(2, crowd.general))).await;
    let full = reads_in_a_minute().await;
    assert!(full <= empty + 20, "{full} reads with 100 members online, {empty} with none");
}

#[tokio::test(start_paused = true)]
async fn participant_reads_are_batched_cached_and_invalidated() {
    let crowd = Crowd::of(3).await;
    crowd.join(None).await;
    let [ada, bob, eve, kim] = [crowd.ada, crowd.people[0], crowd.people[1], crowd.people[2]].map(|one| one.user);
    let (communities, metadata_cache) =
        (crowd.nodes.node(1).communities.clone(), crowd.nodes.node(2).hub.metadata_cache());
    let direct = communities.conversations().create_dm(crowd.ada, vec![kim]).await.expect("acquainted").id;
    let group = communities.conversations().create_dm(crowd.ada, vec![eve, bob]).await.expect("acquainted").id;
    let people = async || -> Vec<Vec<UserId>> {
        metadata_cache
            .people_of(&[group, direct])
            .await
            .expect("a read")
            .iter()
            .map(|users| users.to_vec())
            .collect()
    };
    assert_eq!(people().await, [vec![ada, bob, eve], vec![ada, kim]]);
    let before = crowd.reads();
    people().await;
    assert_eq!(crowd.reads(), before);
    communities.members().add_room_member(crowd.ada, group, kim).await.expect("acquainted");
    communities.members().remove_room_member(crowd.people[0], group, bob).await.expect("anyone may leave");
    assert_eq!(people().await[0], [ada, eve, kim]);
}

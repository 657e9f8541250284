//! Nicknames, warnings and raid mode reach the caches and devices of other nodes.

use hubbub_communities::Action;
use hubbub_protocol::{
    op::{Op, Page, WatchTarget},
    rest::StartRaidMode,
};
use serde_json::json;

use super::cluster::Nodes;

#[tokio::test(start_paused = true)]
async fn nickname_propagates_without_extra_history_reads() {
    let nodes = Nodes::new(2).await;
    let (here, there) = (nodes.node(1), nodes.node(2));
    let (ada, bob) = (here.user("ada").await, here.user("bob").await);
    let (community, room) = here.community(ada, &[bob]).await;
    here.say(bob, room, "hi").await;
    let (of_ada, of_bob) = (there.connect(ada).await, there.connect(bob).await);
    of_ada.call(2, Op::Watch(WatchTarget::UsersAndList { users: vec![bob.user], room })).await;
    let eve = here.user("eve").await;
    let (_, elsewhere) = here.community(eve, &[bob]).await;
    let of_eve = there.connect(eve).await;
    of_eve.call(2, Op::Watch(WatchTarget::UsersAndList { users: vec![bob.user], room: elsewhere })).await;
    let history = async || {
        let before = there.store.faults().reads();
        let page = there.hub.rooms().history(ada, room, Page::Newest, 9).await.expect("she has permission");
        (json!(page.users[0].nicknames), there.store.faults().reads() - before)
    };
    let (_, reads) = history().await;

    let own = Action { by: bob.user, community, reason: None };
    here.communities.members().set_nickname(&own, bob.user, "Skipper").await.expect("members have permission");
    let nicknames = json!({community.to_string(): "Skipper"});
    assert_eq!(history().await.0, nicknames);
    of_bob.until("told", |frame| frame["ev"] == "user" && frame["nicknames"] == nicknames).await;
    let pushed = of_ada.until("told", |frame| frame["ev"] == "members").await;
    assert_eq!((&pushed["changed"], &pushed["joined"]), (&json!([bob.user]), &json!([])));
    let pushed = of_ada.until("told", |frame| frame["ev"] == "nickname").await;
    assert_eq!(pushed, json!({"ev": "nickname", "community": community, "user": bob.user, "nickname": "Skipper"}));
    assert!(of_eve.frames().iter().all(|frame| frame["ev"] != "nickname"));
    assert!(history().await.1 <= reads);
    assert_eq!(there.connect(bob).await.frames()[0]["ok"]["user"]["nicknames"], nicknames);
}

#[tokio::test(start_paused = true)]
async fn raid_mode_notifies_moderators_and_warning_notifies_member() {
    let nodes = Nodes::new(2).await;
    let (here, there) = (nodes.node(1), nodes.node(2));
    let (ada, bob) = (here.user("ada").await, here.user("bob").await);
    let owner = Action { by: ada.user, community: here.community(ada, &[bob]).await.0, reason: None };
    let (of_ada, of_bob) = (there.connect(ada).await, there.connect(bob).await);
    here.communities
        .moderation()
        .set_raid_mode(&owner, Some(&StartRaidMode::default()))
        .await
        .expect("the owner has permission");
    of_ada.until("told", |frame| frame["raid_mode_changed"] == true).await;
    here.communities
        .moderation()
        .add_note(&owner, bob.user, "Calm down", true)
        .await
        .expect("the owner has permission");
    of_bob.until("told", |frame| frame["warnings_changed"] == true).await;
    assert!(of_bob.frames().iter().all(|frame| frame["raid_mode_changed"].is_null()));
}

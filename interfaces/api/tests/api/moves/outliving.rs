//! A thread whose first message is deleted or has expired.

use serde_json::{Value::Null, json};

use super::{Lab, expire, id_of, moved, room, ten_days_pass, texts, thread_in, titled};

/// A thread of bob's of which only a reply of ada's is left. She may have renamed it long ago.
async fn outlived(lab: &mut Lab, renamed: Option<&str>) -> String {
    let thread = titled(lab, &lab.bob, "My divorce").await;
    if let Some(name) = renamed {
        lab.done(&lab.ada, &format!("PATCH /v1/rooms/{thread}"), json!({"name": name})).await;
        lab.say_in(&lab.ada, &thread, "renamed").await;
    }
    ten_days_pass(lab).await;
    lab.say_in(&lab.ada, &thread, "see a lawyer").await;
    expire(lab, &lab.general).await;
    assert_eq!(texts(lab, &lab.general).await, json!([]));
    thread
}

#[tokio::test]
async fn erasure_removes_a_title_whose_events_have_expired() {
    for renamed in [None, Some("Legal advice")] {
        let mut lab = Lab::new().await;
        outlived(&mut lab, renamed).await;
        let root = lab.world.owner("root").await;
        lab.done(&root, &format!("POST /v1/admin/users/{}/erase", id_of(&lab.bob)), json!({"messages": true}))
            .await;
        assert_eq!(
            lab.column(&lab.ada, &lab.room("/threads"), "/room/name").await,
            json!([renamed.unwrap_or("thread")])
        );
    }
}

#[tokio::test]
async fn author_of_an_expired_question_accepts_an_answer() {
    let mut lab = Lab::new().await;
    let change = format!("PATCH /v1/rooms/{}", outlived(&mut lab, None).await);
    assert_eq!(lab.code(&lab.member("eve").await, &change, json!({"answer": 1})).await, "forbidden");
    assert_eq!(lab.done(&lab.bob, &change, json!({"answer": 1})).await["first_by"], id_of(&lab.bob));
}

#[tokio::test]
async fn thread_moves_without_its_first_message() {
    for has_expired in [false, true] {
        let mut lab = Lab::new().await;
        let help = room(&lab, json!({"name": "help"})).await;
        if has_expired {
            outlived(&mut lab, None).await;
        } else {
            lab.say_in(&lab.ada, &titled(&lab, &lab.bob, "My divorce").await, "see a lawyer").await;
            lab.done(&lab.bob, &format!("DELETE {}", lab.room("/messages/1")), Null).await;
        }
        let seq = moved(&lab, &lab.general, &[1], &help).await;
        assert_eq!(moved(&lab, &lab.general, &[1], &help).await, seq);
        assert!(lab.items(&lab.room("/threads")).await.is_empty());
        assert_eq!(lab.column(&lab.ada, &format!("/v1/rooms/{help}/messages"), "/deleted").await, json!([true]));
        let new = thread_in(&lab, &help).await;
        assert_eq!(texts(&lab, &new).await, json!(["see a lawyer"]));
        assert_eq!(
            lab.done(&lab.bob, &format!("PATCH /v1/rooms/{new}"), json!({"answer": 1})).await["name"],
            "My divorce"
        );
    }
}

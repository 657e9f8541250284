//! Names and passwords as people type them on different devices.

use hubbub_tests::Node;

#[tokio::test(flavor = "multi_thread")]
async fn passwords_are_unicode_normalised() {
    let node = Node::fresh(&[]);
    let (composed, decomposed) = ("caf\u{e9} au lait", "cafe\u{301} au lait");
    for (name, set, typed) in [("ada", composed, decomposed), ("bob", decomposed, composed)] {
        node.rest().register(name, set).await.expect("registration is open");
        node.rest().login(name, typed).await.expect("the same password");
        node.rest().login(name, "cafe au lait").await.expect_err("another password");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn mention_keywords_are_refused_as_names() {
    let node = Node::fresh(&[]);
    for name in ["everyone", "here", "everyone."] {
        let refused = node.rest().register(name, "a long password").await.expect_err(name);
        assert!(refused.to_string().contains("choose another name"), "{refused}");
    }
    node.rest().register("hereward", "a long password").await.expect("an ordinary name");
}

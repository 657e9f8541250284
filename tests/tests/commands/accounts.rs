//! Accounts, owners and tokens from the command line: here, by `--url`, and on a stopped node.

use hubbub_tests::{Node, PASSWORD};
use serde_json::Value;

use crate::{command, ended, printed};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tokens_are_managed_locally_and_remotely() {
    let mut node = Node::fresh(&[]);
    let (root, ada) = (node.person("root").await, node.person("ada").await);
    let (data, url) = (node.folder().display().to_string(), node.url());
    let at_home = |arguments: &[&str]| printed(node.folder(), &[arguments, &["--data-dir", &data]].concat());
    at_home(&["user", "promote", "Root"]);
    let admin = at_home(&["token", &root.signed.user.id.to_string(), "--name", "laptop", "--until", "2027-01-31"]);
    let elsewhere = |arguments: &[&str]| {
        let output = command(&[arguments, &["--url", &url, "--token", admin.trim()]].concat()).output();
        let output = output.expect("the program starts");
        (String::from_utf8_lossy(&output.stdout).into_owned(), ended(&output))
    };
    let (token, (exit, output_text)) = elsewhere(&["token", "ada", "--name", "backup", "--ttl", "30 days"]);
    assert_eq!(exit, Some(0), "{output_text}");
    assert!(output_text.contains("valid for 30 days") && output_text.contains("revoke"), "{output_text}");
    let me = async || ada.rest.with_token(token.trim()).get::<Value>("/v1/users/@me").await;
    assert_eq!(me().await.expect("it is good")["name"], "ada");

    let joining = command(&["token", "list", "--json", "--data-dir", &data]).output().expect("the program starts");
    let (exit, output_text) = ended(&joining);
    assert!(exit == Some(6) && output_text.contains("`--programs`"), "a node alone has only those: {output_text}");
    let listed = at_home(&["token", "list"]);
    assert!(listed.contains("laptop") && listed.contains("backup"), "{listed}");
    let tokens: Value = serde_json::from_str(&elsewhere(&["token", "list", "ada", "--json"]).0).expect("JSON");
    let id = tokens[0]["id"].as_str().expect("an id");
    assert_eq!(elsewhere(&["token", "revoke", id]).0.trim(), "revoked the token backup of ada");
    assert!(me().await.is_err());
    for (line, code, sentence) in [
        (&["token", "revoke", id][..], 5, "revoked already"),
        (&["token", "ada", "--until", "2001-01-01"], 2, "is over already"),
        (&["token", "ada", "--until", "soon"], 2, "2027-03-31"),
        (&["token", "revoke", "backup"], 5, "see `hubbub token list`"),
        (&["token", "eve"], 5, "there is no account `eve`"),
        (&["token", "ada", "--name", "two\nlines"], 2, "line"),
    ] {
        let (_, (exit, output_text)) = elsewhere(line);
        assert_eq!(exit, Some(code), "{line:?}: {output_text}");
        assert!(
            output_text.contains(sentence) && output_text.trim().lines().count() == 1,
            "{line:?}: {output_text}"
        );
    }
    assert_eq!(node.stop(), Some(0));
    let listed = printed(node.folder(), &["token", "list", "--data-dir", &data]);
    assert!(listed.contains("laptop") && !listed.contains("backup"), "a stopped node tells the same: {listed}");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_reset_and_owner_handover_work() {
    let node = Node::fresh(&[]);
    let (ada, _bob) = (node.person("ada").await, node.person("bob").await);
    let data = node.folder().display().to_string();
    let run = |arguments: &[&str]| {
        let output = command(&[arguments, &["--data-dir", &data]].concat()).output().expect("the program starts");
        (String::from_utf8_lossy(&output.stdout).trim().to_owned(), ended(&output))
    };
    let _lab = ada.rest.create_community("Lab", true).await.expect("allowed for any user");
    let (once, (exit, printed)) = run(&["user", "reset-password", "ADA"]);
    assert_eq!(exit, Some(0), "{printed}");
    assert!(printed.contains(&format!("{}/reset#ada:{once}", node.url())), "{printed}");
    let refused =
        node.rest().login("ada", &once).await.expect_err("the temporary password only allows setting a new one");
    assert!(refused.to_string().contains("password_change_required"), "{refused}");
    let body = serde_json::json!({"name": "ada", "password": once, "new_password": PASSWORD});
    let _signed: Value = node.rest().post("/v1/auth/password", &body).await.expect("her next password");
    node.signs_in("ada").await;

    run(&["user", "promote", "ada"]);
    for line in [&["user", "disable", "ada"], &["user", "demote", "ada"]] {
        let (_, (exit, printed)) = run(line);
        assert_eq!(exit, Some(6), "{printed}");
        assert!(printed.contains("--successor NAME"), "{printed}");
    }
    assert_eq!(run(&["user", "disable", "ada", "--successor", "bob"]).0, "disabled account ada");
    let communities = run(&["community", "list"]).0;
    assert!(communities.contains("Lab") && communities.contains("bob"), "{communities}");
    assert_eq!(run(&["user", "enable", "ada"]).0, "enabled account ada");
    assert_eq!(run(&["community", "hand-over", "Lab", "--to", "ada"]).0, "Lab is now owned by ada");
    assert_eq!(run(&["community", "hand-over", "Sea", "--to", "ada"]).1.0, Some(5));
}

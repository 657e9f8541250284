//! How incoming webhook payloads become messages and mentions.

use serde_json::{Value, json};

use super::rooms::{Lab, id_of};

async fn with_webhook() -> (Lab, String) {
    let lab = Lab::new().await;
    let made = lab.done(&lab.ada, "POST ~/webhooks", json!({"name": "CI", "room": lab.general})).await;
    (lab, made["path"].as_str().expect("a path").to_owned())
}

async fn post(lab: &Lab, path: &str, body: &Value) -> Value {
    let answer = lab.world.request("POST", &format!("{path}?wait=true")).json(body).await;
    assert_eq!(answer.status, 200, "{body}: {}", answer.body);
    answer.body
}

#[tokio::test]
async fn mentions_follow_rules_of_source_platform() {
    let (lab, path) = with_webhook().await;
    let id = id_of(&lab.bob);
    let (bob, both) = (format!("<@{id}>"), format!("@everyone <@{id}>"));
    let header = json!([{"type": "header", "text": {"type": "plain_text", "text": both}}]);
    for (body, everyone, is_named) in [
        (json!({"content": both}), false, true),
        (json!({"content": both, "allowed_mentions": {"parse": []}}), false, false),
        (json!({"content": both, "allowed_mentions": {"parse": ["everyone"]}}), true, false),
        (json!({"content": both, "allowed_mentions": {"users": [id]}}), false, true),
        (json!({"content": both, "flags": 4096}), false, false),
        (
            json!({"embeds": [{"description": both}], "allowed_mentions": {"parse": ["everyone", "users"]}}),
            false,
            false,
        ),
        (json!({"text": both}), false, true),
        (json!({"text": format!("&lt;!channel&gt; &lt;@{id}&gt; <@U0|here> @\u{fdd0}everyone")}), false, false),
        (json!({"text": "<!channel>"}), true, false),
        (json!({"text": "@channel", "link_names": 1}), true, false),
        (json!({"text": "<https://example.org|to @here>", "link_names": 1}), false, false),
        (json!({"blocks": header}), false, false),
        (json!({"text": "@all", "props": {}}), true, false),
        (json!({"text": "@everyone", "props": {}}), false, false),
        (json!({"markdown": both}), true, true),
        (json!({"markdown": "@all @channel"}), false, false),
        (json!({"markdown": both, "allowed_mentions": {}}), false, false),
    ] {
        let mentions = post(&lab, &path, &body).await["mentions"].take();
        assert_eq!(
            (mentions["everyone"] == true, mentions["users"] == json!([id])),
            (everyone, is_named),
            "{body}"
        );
    }
    let quiet = post(&lab, &path, &json!({"content": bob, "allowed_mentions": {}})).await;
    assert_eq!(quiet["text"], "@\u{2060}bob");
}

#[tokio::test]
async fn split_long_log_mentions_nobody() {
    let (lab, path) = with_webhook().await;
    let log = "told @everyone\n".repeat(800);
    post(&lab, &path, &json!({"markdown": format!("```\n{log}```")})).await;
    post(&lab, &path, &json!({"markdown": format!("`{log}`")})).await;
    let messages = lab.list(&lab.ada, &lab.room("/messages")).await;
    assert_eq!(messages.iter().map(|one| one["mentions"]["everyone"] == true).collect::<Vec<_>>(), [false; 4]);
    assert!(messages[1]["text"].as_str().is_some_and(|text| text.starts_with("```\ntold @everyone\n")));
}

#[tokio::test]
async fn text_and_links_survive_unsupported_fields() {
    let (lab, path) = with_webhook().await;
    let (url, link) = ("https://example.org/1", "[Silence](https://example.org/1)");
    let actions = json!([{"type": "button", "text": "Silence", "url": url}, {"type": "button", "text": "Ack"}]);
    for (body, text) in [
        (json!({"text": "backup failed", "content": "", "embeds": []}), "backup failed".to_owned()),
        (json!({"text": "a", "embeds": [{"description": "b"}]}), "a\n\n> b".to_owned()),
        (json!({"attachments": [{"text": "Disk", "actions": actions}]}), format!("> Disk\n> {link}")),
        (json!({"components": [{"components": [{"label": "Silence", "url": url}]}]}), link.to_owned()),
    ] {
        assert_eq!(post(&lab, &path, &body).await["text"], text);
    }

    let part =
        |head: &str, value: &str| format!("--b\r\nContent-Disposition: form-data; {head}\r\n\r\n{value}\r\n");
    let file = part("name=\"files[0]\"; filename=\"graph.png\"", &"x".repeat(1 << 20));
    let send = async |form: String| {
        let request = lab.world.request("POST", &format!("{path}?wait=true"));
        request
            .header("content-type", "multipart/form-data; boundary=b")
            .bytes(format!("{form}--b--\r\n").as_bytes())
            .await
    };
    assert_eq!(send(part("name=payload_json", r#"{"content": "Firing"}"#) + &file).await.body["text"], "Firing");
    assert_eq!(send(file).await.field(), "text");
}

#[tokio::test]
async fn github_event_is_posted_without_notifications() {
    let (lab, path) = with_webhook().await;
    let issue = json!({"number": 7, "title": "Hi @everyone", "html_url": "https://example.org/7"});
    let body = json!({"action": "opened", "issue": issue, "repository": {"full_name": "sea/tides"}, "sender": {"login": "eve"}});
    for event in ["ping", "issues"] {
        let request = lab.world.request("POST", &format!("{path}/github")).header("x-github-event", event);
        assert_eq!(request.json(&body).await.status, 204);
    }
    let expected = "**sea/tides**: eve opened [#7 Hi @\u{2060}everyone](https://example.org/7)";
    assert_eq!(lab.column(&lab.ada, &lab.room("/messages"), "/text").await, json!([expected]));
}

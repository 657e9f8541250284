//! Background jobs of a real node: mail across an outage of its server and a `kill -9`, and what operators see.

use std::{fs, path::Path, time::Duration};

use hubbub_protocol::ids::MessageKey;
use hubbub_tests::{Node, PASSWORD, authority::Authority, free_port};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader},
    net::TcpListener,
};

use super::{backup::json as command, metrics::metrics};

const TIMEOUT: Duration = Duration::from_secs(60);

/// Speaks SMTP until it has taken one mail, and returns that.
async fn receive(listener: &TcpListener) -> String {
    let (reader, mut writer) = listener.accept().await.expect("a connection").0.into_split();
    let (mut lines, mut mail) = (BufReader::new(reader).lines(), None::<String>);
    writer.write_all(b"220 ready\r\n").await.expect("a write");
    while let Some(line) = lines.next_line().await.expect("a line") {
        let reply: &[u8] = match (&mut mail, line.as_str()) {
            (None, "DATA") => b"354 go on\r\n",
            (None, _) | (Some(_), ".") => b"250 ok\r\n",
            (Some(mail), line) => {
                mail.push_str(line.strip_suffix('=').unwrap_or(&format!("{line}\n")));
                continue;
            }
        };
        writer.write_all(reply).await.expect("a write");
        match line.as_str() {
            "DATA" => mail = Some(String::new()),
            "." => break,
            _ => {}
        }
    }
    mail.expect("a mail")
}

/// Waits until the jobs of `kind` satisfy `predicate`.
async fn jobs_when(data: &Path, kind: &str, predicate: impl Fn(&Value) -> bool) -> Value {
    let listed = async {
        loop {
            let jobs = command(data, &["job", "list", "--kind", kind, "--json"]);
            if predicate(&jobs) {
                return jobs;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, listed).await.expect("the jobs reach the expected state")
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_job_survives_smtp_outage_and_crash() {
    let (folder, smtp_port) = (TempDir::new().expect("a temporary folder"), free_port());
    let (data, config) = (folder.path().join("data"), folder.path().join("hubbub.toml"));
    let settings =
        format!("[listen]\nurl = 'https://chat.example'\n[mail]\nurl = 'smtp://127.0.0.1:{smtp_port}'\n");
    fs::write(&config, settings).expect("a writable folder");
    let flags = ["--config", config.to_str().expect("a path")];
    let mut node = Node::over(&data, free_port(), &flags);
    for name in ["ada", "bob"] {
        let account = json!({"name": name, "password": PASSWORD, "email": format!("{name}@lab.example")});
        node.rest().post::<Value>("/v1/auth/register", &account).await.expect("registration is open");
    }

    let jobs = jobs_when(&data, "mail", |jobs| jobs[0]["error"].is_string() && jobs[1]["error"].is_string()).await;
    assert!(!jobs.to_string().contains("lab.example"), "{jobs}");
    let report = command(&data, &["doctor", "--json"]).to_string();
    assert!(report.contains("`mail` is failing (the mail server cannot be used"), "{report}");
    let counted = async {
        while !metrics(&node).contains("hubbub_jobs_waiting{kind=\"mail\"} 2") {
            tokio::time::sleep(Duration::from_millis(200)).await;
        }
    };
    tokio::time::timeout(TIMEOUT, counted).await.expect("the metrics count both");

    node.kill();
    let cancelled = command(&data, &["job", "cancel", jobs[1]["id"].as_str().expect("an id"), "--json"]);
    assert_eq!(cancelled[0]["kind"], "mail");
    let listener = TcpListener::bind(("127.0.0.1", smtp_port)).await.expect("a free port");
    let node = Node::over(&data, free_port(), &flags);
    command(&data, &["job", "retry", "--kind", "mail", "--json"]);
    let mail = tokio::time::timeout(TIMEOUT, receive(&listener)).await.expect("the mail arrives");
    assert!(mail.contains("To: ada@lab.example"), "{mail}");
    let token = mail.split("/mail#confirm.").nth(1).and_then(|rest| rest.lines().next()).expect("a link");
    let confirm =
        reqwest::Client::new().post(format!("{}/v1/mail/confirm", node.url())).json(&json!({"token": token}));
    assert!(confirm.send().await.expect("an answer").status().is_success());
    jobs_when(&data, "mail", |jobs| *jobs == json!([])).await;

    let manual = fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/jobs.md")).expect("the manual");
    let kinds = command(&data, &["job", "kinds", "--json"]);
    let names: Vec<&str> =
        kinds.as_array().expect("a list").iter().filter_map(|kind| kind["kind"].as_str()).collect();
    assert!(names.len() > 25, "{names:?}");
    for name in names {
        assert!(manual.contains(&format!("`{name}`")), "docs/jobs.md does not list `{name}`");
    }
}

/// A node that had no file descriptor left at its first push sent no pushes or webhooks until it was restarted.
#[tokio::test]
async fn heavy_push_is_retried_once_root_certificates_load() {
    let (folder, authority) = (TempDir::new().expect("a folder"), Authority::new());
    let roots = folder.path().join("roots.pem").display().to_string();
    let allowed = ("HUBBUB__OUTGOING__ALLOWED_NETWORKS", "127.0.0.1".to_owned());
    let variables = [("SSL_CERT_FILE", roots.clone()), ("SSL_CERT_DIR", format!("{roots}.d")), allowed];
    let node = Node::launched(&folder.path().join("data"), free_port(), &variables);
    node.ready().await;
    let (ada, bob) = (node.person("ada").await, node.person("bob").await);
    let community = ada.rest.create_community("Owls", true).await.expect("a community").id;
    bob.rest.join(community).await.expect("it is public");

    let service = TcpListener::bind(("127.0.0.1", free_port())).await.expect("a free port");
    let endpoint = format!("http://{}/push", service.local_addr().expect("an address"));
    let point = "BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU";
    let subscription = json!({"endpoint": endpoint, "keys": {"p256dh": point, "auth": "A".repeat(22)}});
    let http = hubbub_client::trust::http().build().expect("a client");
    let request = http.put(format!("{}/v1/push/subscription", node.url())).bearer_auth(&bob.signed.access_token);
    assert!(request.json(&subscription).send().await.expect("a response").status().is_success());
    let room = ada.rest.rooms(community).await.expect("its rooms")[0].id;
    let (key, mention) = (MessageKey(uuid::Uuid::now_v7()), format!("<@{}>", bob.signed.user.id));
    ada.rest.send_message(room, key, &mention).await.expect("a message");

    node.log_with(&["no root certificates"]).await;
    fs::copy(authority.file("ca.pem"), roots).expect("a copy");
    tokio::time::timeout(TIMEOUT, service.accept()).await.expect("the push is sent again").expect("a connection");
}

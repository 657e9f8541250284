//! Per-address rate limits, and the `audit` and `keys` commands.

use std::{
    future::ready,
    process::Command,
    time::{Duration, Instant},
};

use futures_util::{StreamExt, stream};
use hubbub_tests::{Node, postgres, program};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpSocket,
};

/// Asks once on a new connection from `from`. Returns the status line, or nothing if the connection was closed.
async fn status_line(node: &Node, from: [u8; 4]) -> String {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.bind((from, 0).into()).expect("an address of loopback");
    let mut stream = socket.connect(([127, 0, 0, 1], node.port()).into()).await.expect("it listens");
    stream.write_all(b"GET /healthz HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n").await.expect("it is open");
    let mut answer = String::new();
    drop(stream.read_to_string(&mut answer).await);
    answer.lines().next().unwrap_or_default().to_owned()
}

#[tokio::test]
async fn connection_flood_is_limited_per_address() {
    let node = Node::fresh(&["--rate-limits", "on"]);
    let flood = stream::iter(0..5_000).map(|_| status_line(&node, [127, 0, 0, 2])).buffer_unordered(16);
    let served = flood.take_while(|status| ready(!status.is_empty())).count().await;
    assert!((500..5_000).contains(&served), "{served}");
    assert_eq!(status_line(&node, [127, 0, 0, 3]).await, "HTTP/1.1 200 OK");
}

#[tokio::test]
async fn flood_of_refused_requests_is_delayed() {
    let node = Node::fresh(&["--rate-limits", "on"]);
    let (ada, stranger) = (node.person("ada").await, node.rest().with_token("none"));
    let begun = Instant::now();
    stream::iter(0..1_400)
        .for_each_concurrent(100, async |_| assert!(stranger.create_community("Lab", false).await.is_err()))
        .await;
    assert!(begun.elapsed() >= Duration::from_secs(1), "{:?}", begun.elapsed());
    ada.rest.create_community("Lab", false).await.expect("she is served");
}

#[tokio::test]
async fn audit_commands_show_log_and_detect_tampering() {
    let url = postgres::fresh_database();
    let node = Node::fresh(&["--store", &url]);
    let ada = node.person("ada").await;
    let run = |words: &[&str]| {
        let done =
            Command::new(program()).arg("--data-dir").arg(node.folder()).args(words).output().expect("it starts");
        (done.status.code(), String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned())
    };
    assert_eq!(run(&["keys", "rotate"]).0, Some(0));
    ada.rest.create_community("Lab", false).await.expect("she is still signed in");
    let (_, tail) = run(&["audit", "tail"]);
    assert_eq!(
        tail.lines().filter_map(|line| line.split(' ').nth(2)).collect::<Vec<_>>(),
        ["sign_in.registered", "keys.rotated"]
    );
    assert_eq!(run(&["audit", "verify"]).0, Some(0));

    for (change, message) in [
        ("DELETE FROM security_log WHERE seq = 2", "is gone"),
        ("UPDATE security_log SET body = body || ' '", "entry 1 was changed"),
    ] {
        postgres::sql(&url, change);
        let (code, printed) = run(&["audit", "verify"]);
        assert!(code == Some(7) && printed.contains(message), "{printed}");
    }
}

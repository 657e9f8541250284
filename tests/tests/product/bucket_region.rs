//! The region of a bucket, with a server that redirects as Amazon S3 does for a bucket in another region.

use hubbub_tests::{Node, free_port};
use tempfile::TempDir;
use tokio::{net::TcpListener, sync::watch};

use crate::{backup::hubbub, traces::refuse};

#[tokio::test(flavor = "multi_thread")]
async fn aws_region_is_used_and_wrong_region_is_named() {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let endpoint = format!("http://{}", listener.local_addr().expect("an address"));
    let (heads, head) = watch::channel(String::new());
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            refuse(stream, "301 Moved Permanently", |head| drop(heads.send_replace(head))).await;
        }
    });
    let variables = [
        ("HUBBUB__FILES__URL", "s3://chat"),
        ("HUBBUB__FILES__ENDPOINT", endpoint.as_str()),
        ("HUBBUB__FILES__ACCESS_KEY", "access"),
        ("HUBBUB__FILES__SECRET_KEY", "not a real key"),
        ("AWS_REGION", "eu-north-1"),
    ];
    let (folder, variables) =
        (TempDir::new().expect("a folder"), variables.map(|(name, value)| (name, value.to_owned())));
    let node = Node::launched(&folder.path().join("data"), free_port(), &variables);
    node.ready().await;
    let report = String::from_utf8_lossy(&hubbub(node.folder(), &["doctor"]).stdout).into_owned();
    assert!(head.borrow().contains("/eu-north-1/s3/"), "{head:?}");
    assert!(report.contains("`files.region`"), "{report}");
}

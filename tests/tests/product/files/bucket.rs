//! Files in a bucket, and buckets that refuse.

use std::{fs, process::Command};

use hubbub_tests::{
    Node,
    file_servers::{Bucket, SECRET_KEY, files_below, until_files_below},
    free_port,
};
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpListener,
};

use super::{PICTURE, Sender};
use crate::backup::{hubbub, json, text};

#[tokio::test(flavor = "multi_thread")]
async fn heavy_bucket_serves_files_directly_or_through_node() {
    for is_direct in [true, false] {
        let bucket = Bucket::start();
        let node = Node::configured(&format!("{}direct = {is_direct}\n", bucket.settings()));
        let ada = Sender::at(&node).await;
        let large: Vec<u8> = (0..(8 << 20) + 999).map(|at: u32| at.to_le_bytes()[2]).collect();
        let (file, picture) = (ada.send("large", &large).await, ada.send("owl.gif", PICTURE).await);
        ada.send("same.gif", PICTURE).await;
        assert_eq!(ada.fetch(&file).await.url().as_str().starts_with(&bucket.endpoint), is_direct);
        assert!(ada.bytes(&file).await == large);
        let ranged = reqwest::Client::new()
            .get(format!("{}/v1/files/{file}", ada.url))
            .header("range", "bytes=999999-2000000");
        let ranged = ranged.bearer_auth(&ada.person.signed.access_token).send().await.expect("an answer");
        assert!(ranged.bytes().await.expect("its bytes") == large[999_999..=2_000_000]);
        assert_eq!(&ada.bytes(&format!("{picture}/small")).await[8..12], b"WEBP");
        assert_eq!(files_below(&bucket.objects().join("content")).len(), 4, "two contents and two variants");

        let unsent = ada.upload("unsent", b"unsent").await.expect("an upload");
        let removed = json(node.folder(), &["file", "remove-unused", "--older-than", "0", "--json"]);
        assert_eq!(
            (&removed["files"], ada.fetch(&unsent.id.to_string()).await.status().as_u16()),
            (&json!(1), 404)
        );
        until_files_below(&bucket.objects(), 4).await;
        until_files_below(&node.folder().join("files"), 0).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn presigned_upload_enforces_size_and_type_and_cannot_overwrite() {
    let bucket = Bucket::start();
    let node = Node::configured(&bucket.settings());
    let ada = Sender::at(&node).await;
    let wanted = json!({"name": "a.txt", "type": "text/plain", "size": 5});
    let slot: Value = ada.person.rest.post("/v1/files", &wanted).await.expect("a slot");
    let (id, url) = (slot["id"].as_str().expect("an id"), slot["upload"]["url"].as_str().expect("an address"));
    let put = async |media_type: &str, body: &'static str| {
        let request = reqwest::Client::new().put(url).header("content-type", media_type).body(body);
        request.send().await.expect("an answer").status().as_u16()
    };
    assert_eq!([put("text/plain", "longer").await, put("text/html", "hello").await], [403; 2]);
    assert_eq!(put("text/plain", "hello").await, 200);
    ada.person.rest.post::<Value>(&format!("/v1/files/{id}/complete"), &json!({})).await.expect("a file");
    // rclone fails a write into a folder that is being removed, as the upload's is now.
    until_files_below(&bucket.objects().join("uploads"), 0).await;
    while put("text/plain", "other").await != 200 {
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    assert_eq!([ada.bytes(id).await, ada.bytes(&format!("{id}/preview")).await], [b"hello"; 2]);
}

/// The address of a server that answers every request as S3 does with this status and code.
async fn refusing(status: u16, code: &'static str) -> String {
    let listener = TcpListener::bind(("127.0.0.1", free_port())).await.expect("a port");
    let endpoint = format!("http://{}", listener.local_addr().expect("an address"));
    tokio::spawn(async move {
        while let Ok((mut stream, _)) = listener.accept().await {
            let body = format!("<Error><Code>{code}</Code></Error>");
            let answer = format!(
                "HTTP/1.1 {status} No\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}",
                body.len()
            );
            let _ = stream.read(&mut [0; 4_096]).await;
            let _ = stream.write_all(answer.as_bytes()).await;
            let _ = stream.read_to_end(&mut Vec::new()).await;
        }
    });
    endpoint
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_bucket_errors_are_explained_and_do_not_block_messages() {
    let bucket = Bucket::start();
    for (settings, sentence) in [
        (bucket.settings().replace(SECRET_KEY, "wrong"), "refuses the server's keys"),
        (bucket.settings().replace("s3://chat", "s3://other"), "no such bucket"),
        (Bucket::settings_for(&refusing(507, "XMinioStorageFull").await), "is full"),
        (Bucket::settings_for(&refusing(403, "RequestTimeTooSkewed").await), "clocks"),
        (Bucket::settings_for(&format!("http://127.0.0.1:{}", free_port())), "does not answer"),
    ] {
        let node = Node::configured(&settings);
        let ada = Sender::at(&node).await;
        let refused = ada.upload("a", b"a").await.expect_err("no upload").to_string();
        assert!(refused.contains(sentence) && refused.contains("ask the operator"), "{refused}");
        let report = String::from_utf8_lossy(&hubbub(node.folder(), &["doctor"]).stdout).into_owned();
        assert!(report.contains(sentence), "{report}");
        let messages = format!("/v1/rooms/{}/messages", ada.room);
        ada.person.rest.post::<Value>(&messages, &json!({"text": "without it"})).await.expect("a message");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn cloudfront_signature_verifies_with_openssl() {
    let (bucket, folder) = (Bucket::start(), TempDir::new().expect("a temporary folder"));
    let openssl = |arguments: &str| {
        let done = Command::new("openssl").args(arguments.split(' ')).current_dir(&folder).output();
        assert!(done.expect("openssl runs").status.success(), "{arguments}");
    };
    openssl("genrsa -out key.pem 2048");
    let node = Node::configured(&format!(
        "{}cdn_url = \"https://cdn.example\"\ncloudfront_key_id = \"K1\"\ncloudfront_key_file = \"{}/key.pem\"\n",
        bucket.settings(),
        text(folder.path())
    ));
    let ada = Sender::at(&node).await;
    let path = format!("/v1/files/{}/link?variant=large", ada.send("owl.gif", PICTURE).await);
    let link: Value = ada.person.rest.get(&path).await.expect("a link");
    let (resource, rest) = link["url"].as_str().and_then(|url| url.split_once("&Expires=")).expect("an expiry");
    let (expires, rest) = rest.split_once("&Signature=").expect("a signature");
    let signature = rest.strip_suffix("&Key-Pair-Id=K1&Hash-Algorithm=SHA256").expect("the key");
    let key = resource.strip_prefix("https://cdn.example/ours/").and_then(|rest| rest.split('?').next());
    assert!(bucket.objects().join(key.expect("the CDN")).is_file());

    let policy = r#"{"Statement":[{"Resource":"URL","Condition":{"DateLessThan":{"AWS:EpochTime":TIME}}}]}"#;
    let signature = signature.replace('-', "+").replace('_', "=").replace('~', "/");
    for (name, content) in
        [("policy", policy.replace("TIME", expires).replace("URL", resource)), ("base64", signature)]
    {
        fs::write(folder.path().join(name), content).expect("a writable folder");
    }
    openssl("base64 -d -A -in base64 -out signature");
    openssl("dgst -sha256 -prverify key.pem -signature signature policy");
}

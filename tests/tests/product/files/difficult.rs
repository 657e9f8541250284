//! Files that are damaged, mislabelled or built to exhaust a decoder, and difficult names.
//!
//! `expected.tsv` lists the result for each generated file, and for the corpus in `$HUBBUB_CORPORA`. A result is a
//! media type with dimensions, or part of an error message.

use std::{
    collections::BTreeMap,
    fs,
    io::Write,
    path::Path,
    process::Command,
    time::{Duration, Instant},
};

use flate2::{Compression, write::GzEncoder};
use hubbub_protocol::attachment::FileState;
use hubbub_tests::{
    Node,
    archive::corpora,
    file_servers::{files_below, until_files_below},
};
use serde_json::{Value, json};
use tempfile::TempDir;

use super::{PICTURE, Sender};

/// The decoder's own limit of processor time: no file may come near it.
const FILE_TIMEOUT: Duration = Duration::from_secs(30);
const NODE_GROWS_BYTES_MAX: u64 = 150 << 20;

fn generated_files() -> Vec<(String, Vec<u8>)> {
    let (screen, frame) = (&PICTURE[..19], &PICTURE[19..PICTURE.len() - 1]);
    let mut zeros = GzEncoder::new(Vec::new(), Compression::default());
    zeros.write_all(&vec![0; 33 << 20]).expect("memory");
    let files = [
        ("animation.gif", [screen, &frame.repeat(3), b";"].concat()),
        ("cut.gif", PICTURE[..30].to_vec()),
        ("empty.png", Vec::new()),
        ("endless.gif", [screen, &frame.repeat(100_000), b";"].concat()),
        ("huge.gif", [b"GIF89a\xff\xff\xff\xff", &PICTURE[10..]].concat()),
        ("page.jpg", b"\n <!DOCTYPE html><p>".to_vec()),
        ("trailing.gif", [PICTURE, b"<script>1</script>"].concat()),
        ("zeros.gz", zeros.finish().expect("memory")),
    ];
    files.map(|(name, bytes)| (format!("own/{name}"), bytes)).into()
}

fn collected(corpora: &Path) -> Vec<(String, Vec<u8>)> {
    let (collection, unpacked) = (corpora.join("files"), TempDir::new().expect("a temporary folder"));
    for (archive, folder) in [("file-type-fixtures.zip", "types"), ("image-rs-tests.zip", "pictures")] {
        let mut unzip = Command::new("python3");
        unzip.args(["-m", "zipfile", "--extract"]).arg(collection.join(archive)).arg(unpacked.path().join(folder));
        assert!(unzip.status().expect("python3 runs").success());
    }
    let places =
        [(unpacked.path(), files_below(unpacked.path())), (&collection, files_below(&collection.join("limits")))];
    let named =
        places.iter().flat_map(|(root, files)| files.iter().map(move |path| (path.strip_prefix(root), path)));
    named
        .map(|(name, path)| (name.expect("below it").display().to_string(), fs::read(path).expect("a file")))
        .collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn difficult_files_give_expected_results_within_limits() {
    Box::pin(check_files(generated_files())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_corpus_or_sample_files_give_expected_results_within_limits() {
    Box::pin(check_files(corpora().as_deref().map_or_else(generated_files, collected))).await;
}

async fn check_files(files: Vec<(String, Vec<u8>)>) {
    let expected: BTreeMap<_, _> =
        include_str!("expected.tsv").lines().filter_map(|row| row.split_once('\t')).collect();
    let node = Node::without_search();
    let (ada, before, mut wrong) = (Sender::at(&node).await, node.memory_bytes(), Vec::new());
    for (path, bytes) in files {
        let begun = Instant::now();
        let result = match ada.upload(path.rsplit('/').next().expect("a name"), &bytes).await {
            Ok(mut file) => {
                // The node responds before a picture that is slow to decode is ready.
                while file.state == FileState::Processing && begun.elapsed() < FILE_TIMEOUT {
                    tokio::time::sleep(Duration::from_millis(100)).await;
                    file = ada.person.rest.get(&format!("/v1/files/{}/info", file.id)).await.expect("its state");
                }
                assert!(file.state.is_ready(), "{path}: {file:?}");
                let served = ada.bytes(&file.id.to_string()).await;
                if let Some((width, height)) = file.width.zip(file.height) {
                    let holds = |text: &[u8]| served.windows(text.len()).any(|part| part == text);
                    assert!(!holds(b"Exif\0") && !holds(b"xmpmeta") && !holds(b"<script"), "{path}");
                    format!("{} {width}x{height}", file.media_type)
                } else {
                    assert!(served == bytes, "{path}");
                    file.media_type
                }
            }
            Err(error) => format!("refused: {}", error.to_string().split(": ").nth(1).expect("a sentence")),
        };
        assert!(begun.elapsed() < FILE_TIMEOUT, "{path}");
        if expected.get(path.as_str()) != Some(&result.as_str()) {
            wrong.push(format!("{path}\t{result}"));
        }
    }
    assert!(wrong.is_empty(), "these differ from expected.tsv:\n{}", wrong.join("\n"));
    assert!(node.memory_bytes() < before + NODE_GROWS_BYTES_MAX);
}

#[tokio::test(flavor = "multi_thread")]
async fn s11_file_names_lose_paths_and_control_characters() {
    Box::pin(check_names(None)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_corpus_or_sample_file_names_are_made_safe() {
    Box::pin(check_names(corpora().as_deref())).await;
}

async fn check_names(corpora: Option<&Path>) {
    let mut names =
        vec!["../../up.png".to_owned(), "a\r\nb\u{202e}.png".to_owned(), format!("{}.png", "é".repeat(300))];
    if let Some(corpora) = corpora {
        let listed = fs::read(corpora.join("files/limits/file-names.json")).expect("a file");
        names.extend(serde_json::from_slice::<Vec<String>>(&listed).expect("names"));
    }
    let node = Node::without_search();
    let ada = Sender::at(&node).await;
    for name in names {
        let request = json!({"name": name, "type": "text/plain", "size": 1});
        let slot: Value = ada.person.rest.post("/v1/files", &request).await.expect("a slot");
        let (id, url) = (slot["id"].as_str().expect("an id"), slot["upload"]["url"].as_str().expect("an address"));
        let put = reqwest::Client::new().put(format!("{}{url}", ada.url)).header("content-type", "text/plain");
        put.body("a").send().await.expect("an answer");
        let file: Value =
            ada.person.rest.post(&format!("/v1/files/{id}/complete"), &json!({})).await.expect("a file");
        let shown = file["name"].as_str().expect("a name");
        let is_unsafe = |char: char| char.is_control() || "/\\\u{202e}".contains(char);
        assert!(!shown.is_empty() && shown.chars().count() <= 255 && !shown.contains(is_unsafe), "{shown:?}");
        assert_eq!(shown.ends_with("png"), name.ends_with("png"), "{shown:?}");
        let headers = ada.fetch(id).await.headers().clone();
        assert_eq!(headers["content-disposition"].to_str().expect("ASCII").matches('"').count(), 2, "{name:?}");
    }
    until_files_below(&node.folder().join("files"), 1).await;
}

//! Export containers: folders, zip and tar files, nested archives and malicious ones.

use std::{fs, io::Write as _, path::Path, sync::atomic::AtomicU64};

use flate2::{Compression, write::GzEncoder};
use serde_json::json;
use zip::{ZipWriter, write::SimpleFileOptions};

use crate::{
    conversion::Conversion,
    convert::{
        input::ConvertError,
        output::Options,
        tests::samples::{self, Sample},
    },
};

pub(super) fn zipped(sample: &Sample, folder: &str) -> Vec<u8> {
    let mut zip = ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, bytes) in sample {
        zip.start_file(format!("{folder}{name}"), SimpleFileOptions::default()).expect("memory");
        zip.write_all(bytes).expect("memory");
    }
    zip.finish().expect("memory").into_inner()
}

pub(super) fn read_path(path: &Path) -> Result<Conversion, ConvertError> {
    let name = path.file_name().expect("a name").to_string_lossy();
    Conversion::read(path, &name, &Options::default(), &std::env::temp_dir(), &AtomicU64::new(0))
}

pub(super) fn archive_of(conversion: Conversion) -> Vec<u8> {
    let mut archive = Vec::new();
    conversion.write(&mut archive).expect("memory");
    archive
}

/// The archive that a file with these bytes converts to.
pub(super) fn converted(bytes: &[u8]) -> Result<Vec<u8>, ConvertError> {
    let file = tempfile::NamedTempFile::new().expect("a file");
    fs::write(file.path(), bytes).expect("a file");
    read_path(file.path()).map(archive_of)
}

fn unpacked(sample: &Sample) -> tempfile::TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, bytes) in sample {
        let path = folder.path().join(name);
        fs::create_dir_all(path.parent().expect("a folder")).and_then(|()| fs::write(path, bytes)).expect("a file");
    }
    folder
}

#[test]
fn export_reads_identically_in_any_container() {
    for sample in samples::all() {
        let folder = unpacked(&sample);
        let expected = archive_of(read_path(folder.path()).expect("a folder"));
        let mut tar = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::fast()));
        tar.append_dir_all("export", folder.path()).expect("memory");
        let tar = tar.into_inner().and_then(GzEncoder::finish).expect("memory");
        let nested = zipped(&vec![("inner.zip", zipped(&sample, "")), ("__MACOSX/._inner.zip", vec![0])], "outer/");
        for packed in [zipped(&sample, ""), zipped(&sample, "../../a folder/"), tar, nested] {
            assert_eq!(
                String::from_utf8(converted(&packed).expect("an export")),
                String::from_utf8(expected.clone())
            );
        }
    }
}

#[test]
fn single_file_can_access_only_adjacent_media() {
    let attachments = ["media/a.txt", "media/link.txt", "secret.txt", "media/../secret.txt"]
        .map(|url| json!({"url": url, "fileName": url}));
    let message = json!({"id": "1", "timestamp": "2024-03-30T10:00:00Z", "author": {"id": "1", "name": "a"}, "attachments": attachments});
    let export = json!({"guild": {}, "channel": {"name": "a"}, "messages": [message]}).to_string().into_bytes();
    let folder =
        unpacked(&vec![("a.json", export), ("media/a.txt", b"a".to_vec()), ("secret.txt", b"secret".to_vec())]);
    std::os::unix::fs::symlink("../secret.txt", folder.path().join("media/link.txt")).expect("a link");
    let preview = read_path(&folder.path().join("a.json")).expect("an export").preview;
    assert_eq!((preview.files, preview.file_bytes, preview.left_out[0].count), (1, 1, 3));
}

#[test]
fn files_in_grid_fs_are_joined_from_their_chunks() {
    let mut sample = samples::rocket_chat();
    sample.retain(|(name, _)| *name != "uploads/f1");
    let chunk = |number: u8, data: &str| json!({"files_id": "f1", "n": number, "data": data});
    sample.push(samples::collection("rocketchat_uploads.chunks.bson", &[chunk(1, "ZGVm"), chunk(0, "YWJj")]));
    let archive = String::from_utf8(converted(&zipped(&sample, "")).expect("a dump")).expect("text");
    assert!(archive.contains(r#""data":"YWJjZGVm""#), "{archive}");
}

#[test]
fn s11_zip_bomb_truncation_and_corruption_are_refused() {
    let whole = zipped(&samples::gitter(), "");
    let error = |bytes: &[u8]| converted(bytes).expect_err("an error").0;
    assert!(error(&whole[..whole.len() / 2]).contains("cut off or damaged"));
    let directory = whole.windows(4).position(|bytes| bytes == b"PK\x01\x02").expect("a directory");
    let changed =
        |at: usize, bytes: [u8; 4]| [&whole[..directory + at], &bytes, &whole[directory + at + 4..]].concat();
    assert!(error(&changed(16, [0; 4])).contains("checksum"));
    assert!(error(&changed(24, 0xf000_0000_u32.to_le_bytes())).contains("unpacks to far more"));
    let deep = (0..5).fold(whole.clone(), |inner, _| zipped(&vec![("a.zip", inner)], ""));
    assert!(error(&deep).contains("no export"));
}

fn gzipped(bytes: &[u8]) -> Vec<u8> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::fast());
    gzip.write_all(bytes).and_then(|()| gzip.finish()).expect("memory")
}

#[test]
fn every_file_is_read_or_listed_and_no_attachment_becomes_a_room() {
    let line = |text: &str| format!("[2024-03-30 10:00] <ana> {text}\n").into_bytes();
    let channel = |name: &str, files: &[&str]| {
        let files: Vec<_> = files.iter().map(|url| json!({"url": url, "fileName": "a"})).collect();
        let message =
            json!({"id": name, "timestamp": "2024-03-30T10:00:00Z", "author": {"name": "a"}, "attachments": files});
        json!({"guild": {}, "channel": {"id": name, "name": name}, "messages": [message]}).to_string().into_bytes()
    };
    let folder = unpacked(&vec![
        ("a.json", channel("lobby", &["own/#attached.log", "own/a.zip"])),
        ("own/#attached.log", line("attached")),
        ("own/a.zip", zipped(&samples::gitter(), "")),
        ("media/media.json", channel("media", &[])),
        ("media/#upload.log", line("uploaded")),
        ("#tea.log", line("one")),
        ("#tea.log.gz", gzipped(&line("two"))),
        ("#tea.log.2.gz", gzipped(&line("three"))),
        ("room.zip", zipped(&samples::matrix(), "")),
        ("cut.zip", b"PK\x03\x04".to_vec()),
        ("notes.txt", b"notes".to_vec()),
    ]);
    let preview = read_path(folder.path()).expect("an export").preview;
    let rooms: Vec<(&str, u64)> = preview.rooms.iter().map(|room| (room.name.as_str(), room.messages)).collect();
    assert_eq!(rooms, [("Tea", 4), ("lobby", 1), ("media", 1), ("tea", 3)]);
    let listed: Vec<&str> = preview.left_out.iter().flat_map(|one| &one.places).map(String::as_str).collect();
    assert_eq!((listed, preview.files), (vec!["$9", "cut.zip", "media/#upload.log", "notes.txt"], 2));
}

#[test]
fn dump_of_many_gzipped_files_is_read() {
    let others = (0..150).map(|number| (format!("other{number}.bson"), Vec::new()));
    let files = samples::rocket_chat().into_iter().map(|(name, bytes)| (name.to_owned(), bytes)).chain(others);
    let dump: Sample = files.map(|(name, bytes)| (&*format!("{name}.gz").leak(), gzipped(&bytes))).collect();
    assert_eq!(converted(&zipped(&dump, "")), converted(&zipped(&samples::rocket_chat(), "")));
}

#[test]
fn code_page_folder_name_matches_its_channel() {
    let list = json!([{"id": "C1", "name": "são", "members": []}]).to_string().into_bytes();
    let day = br#"[{"ts": "1700000000.1", "text": "hi"}]"#.to_vec();
    let mut zip = zipped(&vec![("channels.json", list), ("s?o/2023-11-14.json", day)], "");
    while let Some(at) = zip.windows(4).position(|bytes| bytes == b"s?o/") {
        zip[at + 1] = 0xc6;
    }
    let archive = String::from_utf8(converted(&zip).expect("an export")).expect("text");
    assert!(archive.contains(r#""id":"slack:C1:1700000000.1","room":"são""#), "{archive}");
}

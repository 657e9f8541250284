//! Uploads the files of `hubbub chat send --file`.

use std::path::PathBuf;

use hubbub_base::{failure::Failure, output};
use hubbub_client::{rest::Rest, upload::UploadError};
use hubbub_protocol::{ids::RoomId, limits::FILES_MAX};

use super::failures::failed;
use crate::commands::bar::Bar;

/// Uploads the files one after the other, and returns their ids.
pub(super) async fn upload_all(
    rest: &Rest,
    room: RoomId,
    paths: &[PathBuf],
    descriptions: &[String],
) -> Result<Vec<String>, Failure> {
    if paths.len() > FILES_MAX || descriptions.len() > paths.len() {
        return Err(Failure::Usage(format!(
            "a message can have at most {FILES_MAX} files, with at most one description each"
        )));
    }
    // Before anything is uploaded.
    for path in paths {
        let about = std::fs::metadata(path).map_err(|error| Failure::unread(path, &error))?;
        if !about.is_file() {
            return Err(Failure::Usage(format!(
                "{} is not a regular file: pack a folder into an archive, or save a pipe's output to a file first",
                path.display()
            )));
        }
    }
    let mut ids = Vec::new();
    for (at, path) in paths.iter().enumerate() {
        let mut bar = Bar::counting("bytes");
        let uploaded = rest
            .upload(path, Some(room), descriptions.get(at).cloned(), |sent, all| bar.show_count(sent, all))
            .await;
        bar.clear();
        let name = path.display().to_string();
        let file = uploaded.map_err(|error| match error {
            UploadError::Read(error) => Failure::unread(path, &error),
            UploadError::Node(error) => failed(&error).about(&name),
            UploadError::Transfer(_) => Failure::Failed(format!("{name}: {error}")),
        })?;
        file.reason.inspect(|reason| output::to_stderr(&format!("({name}: {reason})")));
        ids.push(file.id.to_string());
    }
    Ok(ids)
}

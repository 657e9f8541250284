//! Saves a node's response. The output appears only once it is complete.

use std::{future::Future, io, path::Path};

use axum::{body::Body, http::Method};
use futures_util::StreamExt as _;
use hubbub_archive::bundle;
use hubbub_base::failure::Failure;
use tokio::io::{AsyncWrite, AsyncWriteExt as _};

use super::outfile::OutFile;
use crate::{admin_link::AdminLink, commands::interrupted::interrupted};

/// Dropping the work removes what it has written.
async fn unless_interrupted(work: impl Future<Output = Result<(), Failure>>) -> Result<(), Failure> {
    tokio::select! {
        done = work => done,
        () = interrupted() => Err(Failure::Failed("interrupted: the archive is incomplete".to_owned())),
    }
}

/// Saves the response to `path` as a file; `-` is standard output.
pub(super) async fn to_file(link: &AdminLink, path: &str, output: &Path) -> Result<(), Failure> {
    unless_interrupted(async {
        let file = OutFile::open(output).await?;
        copy(link.stream(Method::GET, path, Body::empty()).await?, file.writer()?).await?;
        file.finish()
    })
    .await
}

/// Saves a zip file as it is if `output` is named so, and else unpacks it into that folder.
pub(crate) async fn to_zip_or_folder(link: &AdminLink, path: &str, output: &Path) -> Result<(), Failure> {
    if output.as_os_str() == "-"
        || output.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("zip"))
    {
        return to_file(link, path, output).await;
    }
    if output.exists() && !std::fs::read_dir(output).is_ok_and(|mut entries| entries.next().is_none()) {
        return Err(Failure::Conflict(format!(
            "{} is in use: specify a new folder, or a file name ending in `.zip`",
            output.display()
        )));
    }
    let failed = |error: io::Error| Failure::Failed(format!("cannot write {}: {error}", output.display()));
    let beside = output.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    unless_interrupted(async {
        let (zip, folder) =
            (tempfile::tempfile_in(beside).map_err(failed)?, tempfile::tempdir_in(beside).map_err(failed)?);
        copy(
            link.stream(Method::GET, path, Body::empty()).await?,
            tokio::fs::File::from_std(zip.try_clone().map_err(failed)?),
        )
        .await?;
        bundle::unpack(zip, folder.path()).and_then(|()| std::fs::rename(folder.path(), output)).map_err(failed)
    })
    .await
}

async fn copy(lines: Body, mut out: impl AsyncWrite + Unpin) -> Result<(), Failure> {
    let mut chunks = lines.into_data_stream();
    while let Some(chunk) = chunks.next().await {
        let cut = |_| {
            Failure::Failed(
                "the export failed on the node, so the archive is incomplete: see the node's log".to_owned(),
            )
        };
        let chunk = chunk.map_err(cut)?;
        if !has_reader(out.write_all(&chunk).await)? {
            return Ok(());
        }
    }
    has_reader(out.flush().await).map(drop)
}

/// Whether the reader is still there. One that closes a pipe, such as `head`, has read all it wanted.
fn has_reader(result: io::Result<()>) -> Result<bool, Failure> {
    match result {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(false),
        Err(error) => Err(Failure::Failed(format!("cannot write the archive: {error}"))),
    }
}

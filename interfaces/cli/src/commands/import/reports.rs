//! Sends an archive to a node, and reads the reports of its import.

use axum::body::{Body, Bytes};
use futures_util::StreamExt as _;
use hubbub_archive::progress::{Progress, Report};
use hubbub_base::failure::Failure;
use hubbub_protocol::error::ErrorCode;

/// Maximum length of a report line, in bytes; ours are about 200.
const REPORT_BYTES_MAX: usize = 64 * 1024;

/// The path that imports into the community of this name.
pub(super) fn import_path(community: &str) -> String {
    format!("/v1/admin/import?{}", serde_urlencoded::to_string([("community", community)]).unwrap_or_default())
}

/// Reads an import's reports until the final one.
pub(super) async fn follow(answer: Body, mut show: impl FnMut(&Progress)) -> Result<Progress, Failure> {
    let cut = || {
        Failure::Failed("the connection to the node was lost during the import: run it again to resume".to_owned())
    };
    let mut chunks = answer.into_data_stream();
    let mut text: Vec<u8> = Vec::new();
    loop {
        while let Some(end) = text.iter().position(|&byte| byte == b'\n') {
            let line: Vec<u8> = text.drain(..=end).collect();
            match serde_json::from_slice(&line) {
                Ok(Report::Progress(progress)) => show(&progress),
                Ok(Report::Done(progress)) => return Ok(progress),
                // An unreadable line is a fault in the archive, not a usage error.
                Ok(Report::Error(refusal)) if refusal.code == ErrorCode::BadRequest => {
                    return Err(Failure::Failed(refusal.message));
                }
                Ok(Report::Error(refusal)) => return Err(refusal.into()),
                Err(_) => return Err(cut()),
            }
        }
        let chunk: Bytes = chunks.next().await.and_then(Result::ok).ok_or_else(cut)?;
        text.extend_from_slice(&chunk);
        if text.len() > REPORT_BYTES_MAX {
            return Err(cut());
        }
    }
}

pub(super) fn sum(one: &Progress, other: &Progress) -> Progress {
    Progress {
        bytes: one.bytes + other.bytes,
        lines: one.lines + other.lines,
        messages: one.messages + other.messages,
        skipped: one.skipped + other.skipped,
        changed: one.changed + other.changed,
        titles: one.titles + other.titles,
        users: one.users + other.users,
        rooms: one.rooms + other.rooms,
        threads: one.threads + other.threads,
        left_out: one.left_out.iter().chain(&other.left_out).cloned().collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn reports_are_parsed_across_any_chunking() {
        let progress = Progress { lines: 2_000, ..Progress::default() };
        let mut text = Vec::new();
        let done = Progress { lines: 3_000, ..progress.clone() };
        for report in [Report::Progress(progress), Report::Done(done)] {
            text.extend(serde_json::to_vec(&report).expect("a report"));
            text.push(b'\n');
        }
        let chunks = text.chunks(5).map(|chunk| Ok::<_, std::io::Error>(Bytes::copy_from_slice(chunk)));
        let chunks: Vec<_> = chunks.collect();
        let mut shown = Vec::new();
        let done = follow(Body::from_stream(futures_util::stream::iter(chunks)), |at| shown.push(at.lines)).await;
        assert_eq!(done.expect("the end").lines, 3_000);
        assert_eq!(shown, [2_000]);
        let cut = follow(Body::from(text[..20].to_vec()), |_| ()).await.expect_err("cut off");
        assert!(cut.to_string().contains("run it again"), "{cut}");
    }
}

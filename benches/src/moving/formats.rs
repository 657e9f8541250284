//! Times `hubbub import` for each format, on a running node on which somebody writes 50 messages a second.

use std::{fs::File, path::Path, process::Stdio, time::Instant};

use anyhow::{Context as _, Result, ensure};
use serde::Serialize;
use serde_json::Value;

use super::generated;
use crate::{
    import::bytes_under,
    output, procfs,
    site::{Site, command, p99_ms},
};

#[derive(Debug, Serialize)]
struct Measured<'a> {
    format: &'a str,
    messages: u64,
    export_bytes: u64,
    /// From the start of the command to its end, reading and sorting included.
    messages_per_s: f64,
    command_kib_max: u64,
    node_kib_max: u64,
    quiet_p99_ms: f64,
    importing_p99_ms: f64,
}

async fn measure_one<'a>(binary: &Path, format: &'a str, messages: u64, padding: usize) -> Result<Measured<'a>> {
    let site = Site::start(binary).await?;
    let (export, printed) = (site.folder.path().join("export"), site.folder.path().join("printed"));
    generated::write(format, &export, messages, padding)?;
    let room = site
        .owner
        .rooms(site.owner.create_community("Writers", false).await?.id)
        .await?
        .first()
        .context("there is no room")?
        .id;
    let quiet_p99_ms = p99_ms(&site, room, |sent| Ok((sent as u64) < (messages / 100).min(300))).await?;
    let mut import = command(binary, site.folder.path());
    import
        .arg("import")
        .arg(&export)
        .args(["--community", "Moved", "--json"])
        .stdout(File::create(&printed)?)
        .stderr(Stdio::null());
    let (began, mut child, mut command_kib_max) = (Instant::now(), import.kill_on_drop(true).spawn()?, 0);
    let pid = child.id().context("the import has ended at once")?;
    let is_running = |_| {
        command_kib_max = command_kib_max.max(procfs::status_kib(pid, "VmHWM").ok().flatten().unwrap_or_default());
        Ok(child.try_wait()?.is_none())
    };
    let importing_p99_ms = p99_ms(&site, room, is_running).await?;
    let messages_per_s = messages as f64 / began.elapsed().as_secs_f64();
    let done: Value = serde_json::from_slice(&std::fs::read(printed)?).context("the import has failed")?;
    ensure!(done["messages"] == messages, "{format}: {} of {messages} messages were stored", done["messages"]);
    let node_kib_max = procfs::status_kib(site.server.pid(), "VmHWM")?.unwrap_or_default();
    site.server.stop().await?;
    Ok(Measured {
        format,
        messages,
        export_bytes: bytes_under(&export)?,
        messages_per_s,
        command_kib_max,
        node_kib_max,
        quiet_p99_ms,
        importing_p99_ms,
    })
}

/// Measures these formats, or all, and prints a line for each.
pub(crate) async fn measure(
    binary: &Path,
    messages: u64,
    formats: &[String],
    padding: usize,
    json: bool,
) -> Result<()> {
    if !json {
        output::say(&output::head(&[
            "format",
            "export MB",
            "messages/s",
            "command MiB",
            "node MiB",
            "quiet p99 ms",
            "importing p99 ms",
        ]))?;
    }
    for format in
        if formats.is_empty() { generated::FORMATS.to_vec() } else { formats.iter().map(String::as_str).collect() }
    {
        let one = measure_one(binary, format, messages, padding).await?;
        let cells = [
            format.to_owned(),
            (one.export_bytes / 1_000_000).to_string(),
            format!("{:.0}", one.messages_per_s),
            output::mib(one.command_kib_max as f64),
            output::mib(one.node_kib_max as f64),
            format!("{:.1}", one.quiet_p99_ms),
            format!("{:.1}", one.importing_p99_ms),
        ];
        if json { output::json("import-format", &one)? } else { output::say(&output::row(&cells))? }
    }
    Ok(())
}

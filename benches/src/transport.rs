//! Measures the transport between nodes, without nodes: two of the product's QUIC endpoints on loopback, with
//! CA-signed certificates as in a cluster, and in the same run two plain TCP endpoints doing the same work.
//!
//! Each gets two measurements in sequence: 64-byte requests echoed one at a time, and 400-byte frames sent on one
//! lane as fast as possible. Both ends are in this process, so a frame's CPU time covers sending and receiving.
//!
//! # Invariants
//! - Frames are numbered, and the receiver counts only the next expected one, so every counted frame arrived once
//!   and in order.
//! - The floor uses the product's batch size: it writes at most what a lane writes at once.

mod quic;
mod tcp;
mod way;

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use hdrhistogram::Histogram;
use serde::Serialize;
use tokio::runtime::Builder;

use self::way::Way;
use crate::{
    cli::TransportArgs,
    output::{self, say},
    procfs::own_cpu,
};

/// Longest round trip that can be recorded.
const RTT_NS_MAX: u64 = 60_000_000_000;

/// The results for one transport in one run.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct TransportReport {
    pub(crate) run: u32,
    /// `quic` or `tcp`.
    pub(crate) way: &'static str,
    pub(crate) asks: u64,
    pub(crate) rtt_p50_us: f64,
    pub(crate) rtt_p99_us: f64,
    /// CPU time per request and response, at both ends.
    pub(crate) cpu_us_per_ask: f64,
    pub(crate) frames: u64,
    pub(crate) frames_per_s: f64,
    /// CPU time per streamed frame, at both ends.
    pub(crate) cpu_us_per_frame: f64,
}

/// Runs the benchmark and prints the results.
pub(crate) fn measure(args: &TransportArgs) -> Result<()> {
    ensure!(args.seconds > 0 && args.runs > 0, "nothing is nothing to measure");
    let runtime =
        Builder::new_multi_thread().worker_threads(2).enable_all().build().context("starting the runtime")?;
    let reports = runtime.block_on(run(args))?;
    if args.json {
        return reports.iter().try_for_each(|report| output::json("transport", report));
    }
    transports(&reports)
}

async fn run(args: &TransportArgs) -> Result<Vec<TransportReport>> {
    let length = Duration::from_secs(args.seconds);
    let mut reports = Vec::new();
    for run in 1..=args.runs {
        reports.push(of(run, tcp::Pair::linked().await?, length).await?);
        reports.push(of(run, quic::Pair::linked().await?, length).await?);
    }
    Ok(reports)
}

async fn of<W: Way>(run: u32, mut way: W, length: Duration) -> Result<TransportReport> {
    let mut rtts = Histogram::<u64>::new_with_bounds(1, RTT_NS_MAX, 3)?;
    let (begun, cpu) = (Instant::now(), own_cpu()?);
    while begun.elapsed() < length {
        let sent_at = Instant::now();
        way.ask().await?;
        rtts.saturating_record(u64::try_from(sent_at.elapsed().as_nanos()).unwrap_or(RTT_NS_MAX));
    }
    let asking = own_cpu()? - cpu;
    let (begun, cpu) = (Instant::now(), own_cpu()?);
    let frames = way.stream(begun + length).await?;
    let (took, streaming) = (begun.elapsed(), own_cpu()? - cpu);
    let us = |quantile| rtts.value_at_quantile(quantile) as f64 / 1_000.0;
    Ok(TransportReport {
        run,
        way: W::NAME,
        asks: rtts.len(),
        rtt_p50_us: us(0.5),
        rtt_p99_us: us(0.99),
        cpu_us_per_ask: each(asking, rtts.len()),
        frames,
        frames_per_s: frames as f64 / took.as_secs_f64(),
        cpu_us_per_frame: each(streaming, frames),
    })
}

/// Microseconds per item.
fn each(time: Duration, count: u64) -> f64 {
    time.as_secs_f64() * 1e6 / count.max(1) as f64
}

/// Rows of the transport's runs.
pub(crate) fn transports(reports: &[TransportReport]) -> Result<()> {
    say("| run | way | ask p50 / p99 us | CPU us/ask | frames/s | CPU us/frame |\n|---|---|---|---|---|---|\n")?;
    for report in reports {
        say(&format!(
            "| {} | {} | {:.0} / {:.0} | {:.1} | {:.0} | {:.2} |\n",
            report.run,
            report.way,
            report.rtt_p50_us,
            report.rtt_p99_us,
            report.cpu_us_per_ask,
            report.frames_per_s,
            report.cpu_us_per_frame
        ))?;
    }
    Ok(())
}

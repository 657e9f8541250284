//! Progress of long commands: a bar on a terminal, otherwise periodic lines.

use std::{
    io::IsTerminal,
    time::{Duration, Instant},
};

use hubbub_archive::progress::Progress;
use hubbub_base::output;
use indicatif::{HumanDuration, ProgressBar, ProgressStyle};

/// Interval between lines when there is no terminal.
const LINE_INTERVAL: Duration = Duration::from_secs(5);

/// Shows the progress of an import on standard error.
#[derive(Debug)]
pub struct Bar {
    bar: Option<ProgressBar>,
    /// The unit being counted, if not archive lines.
    what: &'static str,
    total_bytes: Option<u64>,
    started: Instant,
    last_shown: Instant,
}

impl Bar {
    /// Starts a bar; without a total it shows no remaining time.
    #[must_use]
    pub fn begin(total_bytes: Option<u64>) -> Self {
        let started = Instant::now();
        let bar = std::io::stderr().is_terminal().then(|| {
            let bar = total_bytes.map_or_else(ProgressBar::no_length, ProgressBar::new);
            let form =
                if total_bytes.is_some() { "{bar:40} {percent}% {msg}, {eta} left" } else { "{spinner} {msg}" };
            // Fall back to the default style if the template is invalid.
            bar.with_style(ProgressStyle::with_template(form).unwrap_or_else(|_| ProgressStyle::default_bar()))
        });
        Self { bar, what: "lines", total_bytes, started, last_shown: started }
    }

    /// Starts counting `what`, such as rows; the total is passed with each step.
    #[must_use]
    pub fn counting(what: &'static str) -> Self {
        Self { what, ..Self::begin(Some(0)) }
    }

    /// Shows that `done` of `total` are done.
    pub fn show_count(&mut self, done: u64, total: u64) {
        let (rate, what) = (self.per_second(done), self.what);
        if let Some(bar) = &self.bar {
            bar.set_length(total);
            bar.set_position(done);
            bar.set_message(format!("{rate} {what}/s"));
        } else if self.last_shown.elapsed() >= LINE_INTERVAL {
            self.last_shown = Instant::now();
            let percent = done.saturating_mul(100) / total.max(1);
            let left = self.remaining(done, total).unwrap_or_default();
            output::to_stderr(&format!("{percent} percent, {rate} {what}/s{left}"));
        }
    }

    /// Removes the bar.
    pub fn clear(self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
    }

    fn per_second(&self, done: u64) -> u64 {
        let ms = u64::try_from(self.started.elapsed().as_millis()).unwrap_or(u64::MAX).max(1);
        done.saturating_mul(1_000) / ms
    }

    fn rate(&self, progress: &Progress) -> u64 {
        self.per_second(progress.lines)
    }

    /// The estimated remaining time, once something is done.
    fn remaining(&self, done: u64, total: u64) -> Option<String> {
        if done == 0 {
            return None;
        }
        let each = self.started.elapsed().as_secs_f64() / to_f64(done);
        let left = Duration::from_secs_f64(each * to_f64(total.saturating_sub(done)));
        Some(format!(", about {} left", HumanDuration(left)))
    }

    /// Shows `progress`, which covers this file and all earlier ones.
    pub fn show(&mut self, progress: &Progress) {
        let rate = self.rate(progress);
        if let Some(bar) = &self.bar {
            bar.set_position(progress.bytes);
            bar.set_message(format!("{} lines, {rate}/s", progress.lines));
            return;
        }
        if self.last_shown.elapsed() < LINE_INTERVAL {
            return;
        }
        self.last_shown = Instant::now();
        let left = self.total_bytes.and_then(|total| self.remaining(progress.bytes, total));
        output::to_stderr(&format!("{} lines, {rate}/s{}", progress.lines, left.unwrap_or_default()));
    }

    /// Removes the bar and returns the overall rate, in lines per second.
    #[must_use]
    pub fn end(self, progress: &Progress) -> u64 {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        self.rate(progress)
    }
}

#[expect(clippy::cast_precision_loss, reason = "a share of a file needs no more than 52 bits")]
const fn to_f64(bytes: u64) -> f64 {
    bytes as f64
}

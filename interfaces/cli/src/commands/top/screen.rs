//! The terminal: samples the cluster, reads keys and draws, until the user quits.
//!
//! # Failure
//!
//! The terminal is always restored: after a key, a signal, an error or a panic.

use std::{io, pin::pin, thread, time::Duration};

use futures_util::{
    FutureExt,
    future::{Fuse, FusedFuture},
};
use hubbub_api::admin::hot::HotBy;
use hubbub_base::failure::Failure;
use ratatui::crossterm::event::{self, Event};
use tokio::{
    signal::unix::{SignalKind, signal},
    sync::mpsc,
    time::{Instant, sleep_until},
};

use super::{
    draw::draw,
    picture::Picture,
    sample::Sample,
    view::{Step, View},
};
use crate::admin_link::AdminLink;

/// Keys queued during a redraw; any more are dropped.
const KEYS_WAITING_MAX: usize = 16;
/// How often the key reader checks whether it should stop.
const KEY_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Restores the terminal when dropped, after a panic too.
struct RestoreTerminal;

impl Drop for RestoreTerminal {
    fn drop(&mut self) {
        ratatui::restore();
    }
}

fn failed(error: io::Error) -> Failure {
    Failure::Failed(format!("the terminal cannot be used: {error}; `hubbub top --once` works without one"))
}

/// Reads keys until the receiver is gone.
fn read_keys(keys: &mpsc::Sender<Event>) -> io::Result<()> {
    while !keys.is_closed() {
        if event::poll(KEY_POLL_INTERVAL)? {
            // A full queue drops keys.
            let _ = keys.try_send(event::read()?);
        }
    }
    Ok(())
}

/// Shows the cluster until the user quits.
///
/// # Errors
/// [`Failure::Failed`] if the terminal cannot be used.
pub(super) async fn show(link: &AdminLink, interval: Duration, by: HotBy) -> Result<(), Failure> {
    let mut interrupted = signal(SignalKind::interrupt()).map_err(failed)?;
    let mut terminated = signal(SignalKind::terminate()).map_err(failed)?;
    let mut terminal = ratatui::try_init().map_err(failed)?;
    let _restored = RestoreTerminal;
    let (sender, mut keys) = mpsc::channel(KEYS_WAITING_MAX);
    thread::spawn(move || read_keys(&sender));
    let mut view = View::new(by, hubbub_base::config::units::of_time(interval));
    let mut before: Option<Sample> = None;
    let mut next = Instant::now();
    // Sampling runs concurrently with key handling: an unresponsive node must not block quitting.
    let mut looking = pin!(Fuse::terminated());
    loop {
        terminal.draw(|frame| draw(frame, &view)).map_err(failed)?;
        let step = tokio::select! {
            _ = interrupted.recv() => Step::Quit,
            _ = terminated.recv() => Step::Quit,
            key = keys.recv() => match key {
                Some(Event::Key(key)) => view.key(key),
                // The terminal was resized.
                Some(_) => Step::Draw,
                None => Step::Quit,
            },
            seen = &mut looking => {
                next = Instant::now() + interval;
                let seen: Result<Sample, Failure> = seen;
                let picture = seen.as_ref().map(|look| Picture::of(before.as_ref(), look));
                view.update(picture.map_err(ToString::to_string));
                before = seen.ok().or(before);
                Step::Draw
            }
            () = sleep_until(next), if looking.is_terminated() => Step::Sample,
        };
        match step {
            Step::Quit => return Ok(()),
            Step::Draw => {}
            Step::Sample => looking.set(Sample::take(link, view.by).fuse()),
        }
    }
}

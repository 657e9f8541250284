//! The state of the screen, and how keys change it.

use hubbub_api::admin::hot::HotBy;
use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

use super::picture::Picture;

/// What to do after a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    /// Only redraw.
    Draw,
    /// Sample immediately: the view needs different data.
    Sample,
    Quit,
}

/// The state of the screen.
#[derive(Debug)]
pub(super) struct View {
    /// The metric that rooms are ranked by.
    pub(super) by: HotBy,
    /// The selected room.
    pub(super) marked: usize,
    /// The latest picture.
    pub(super) picture: Option<Picture>,
    /// Why the last sample failed.
    pub(super) error: Option<String>,
    /// The sampling interval, as the user typed it.
    pub(super) interval: String,
}

/// Rooms scrolled by Page Up and Page Down.
const PAGE: usize = 10;

impl View {
    pub(super) const fn new(by: HotBy, interval: String) -> Self {
        Self { by, marked: 0, picture: None, error: None, interval }
    }

    fn rooms(&self) -> usize {
        self.picture.as_ref().map_or(0, |picture| picture.hot.rooms.len())
    }

    /// Stores a new picture, or the error that prevented one.
    pub(super) fn update(&mut self, seen: Result<Picture, String>) {
        match seen {
            Ok(picture) => {
                self.picture = Some(picture);
                self.error = None;
                self.marked = self.marked.min(self.rooms().saturating_sub(1));
            }
            Err(trouble) => self.error = Some(trouble),
        }
    }

    fn mark(&mut self, room: usize) -> Step {
        self.marked = room.min(self.rooms().saturating_sub(1));
        Step::Draw
    }

    fn compare(&mut self, by: HotBy) -> Step {
        self.by = by;
        self.marked = 0;
        Step::Sample
    }

    /// Handles a key press.
    pub(super) fn key(&mut self, key: KeyEvent) -> Step {
        if key.kind == KeyEventKind::Release {
            return Step::Draw;
        }
        let control = key.modifiers.contains(KeyModifiers::CONTROL);
        match key.code {
            // In raw mode these keys arrive as keys and not as signals.
            KeyCode::Char('c' | 'd') if control => Step::Quit,
            KeyCode::Char('q') | KeyCode::Esc => Step::Quit,
            KeyCode::Char('c') => self.compare(HotBy::Cpu),
            KeyCode::Char('d') => self.compare(HotBy::Deliveries),
            KeyCode::Char('b') => self.compare(HotBy::Bytes),
            KeyCode::Char(' ') => Step::Sample,
            KeyCode::Up => self.mark(self.marked.saturating_sub(1)),
            KeyCode::Down => self.mark(self.marked + 1),
            KeyCode::PageUp => self.mark(self.marked.saturating_sub(PAGE)),
            KeyCode::PageDown => self.mark(self.marked + PAGE),
            KeyCode::Home => self.mark(0),
            KeyCode::End => self.mark(usize::MAX),
            _ => Step::Draw,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::top::picture::tests::sample;

    fn view() -> View {
        let mut view = View::new(HotBy::Cpu, "2s".to_owned());
        view.update(Ok(Picture::of(None, &sample(0, 0, 0))));
        view
    }

    fn press(view: &mut View, code: KeyCode) -> Step {
        view.key(KeyEvent::new(code, KeyModifiers::NONE))
    }

    #[test]
    fn selection_stays_within_room_list() {
        let mut view = view();
        for (code, expected) in [
            (KeyCode::Up, 0),
            (KeyCode::Down, 1),
            (KeyCode::PageDown, 2),
            (KeyCode::Down, 2),
            (KeyCode::Home, 0),
            (KeyCode::End, 2),
        ] {
            assert_eq!((press(&mut view, code), view.marked), (Step::Draw, expected), "{code:?}");
        }
        let mut fewer = sample(0, 0, 0);
        fewer.hot.rooms.truncate(1);
        view.update(Ok(Picture::of(None, &fewer)));
        assert_eq!(view.marked, 0);
    }

    #[test]
    fn sort_key_changes_measure_and_resamples() {
        let mut view = view();
        view.marked = 2;
        for (key, by) in [('d', HotBy::Deliveries), ('b', HotBy::Bytes), ('c', HotBy::Cpu)] {
            assert_eq!(press(&mut view, KeyCode::Char(key)), Step::Sample);
            assert_eq!((view.by, view.marked), (by, 0));
        }
    }

    #[test]
    fn three_keys_quit() {
        let mut view = view();
        assert_eq!(press(&mut view, KeyCode::Char('q')), Step::Quit);
        assert_eq!(press(&mut view, KeyCode::Esc), Step::Quit);
        assert_eq!(view.key(KeyEvent::new(KeyCode::Char('c'), KeyModifiers::CONTROL)), Step::Quit);
    }

    #[test]
    fn failed_sample_keeps_last_picture() {
        let mut view = view();
        view.update(Err("the node has gone".to_owned()));
        assert!(view.picture.is_some());
        assert_eq!(view.error.as_deref(), Some("the node has gone"));
        view.update(Ok(Picture::of(None, &sample(0, 0, 0))));
        assert_eq!(view.error, None);
    }
}

//! Pairs delimiters by the `CommonMark` rules for `*` and `_`, which also apply to `~~`. `||` pairs regardless of
//! its neighbours, since an unclosed spoiler would reveal its content.
//!
//! Delimiters form a backward-linked chain. The search for an opener stops where an earlier search of the same kind
//! failed, which keeps the time linear.

use std::collections::HashMap;

use super::letters::{is_sign, is_space, is_unspaced};

/// A kind of inline formatting.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mark {
    /// `**bold**`
    Strong,
    /// `*italic*`
    Emphasis,
    /// `~~struck~~`
    Strike,
    /// `||spoiler||`
    Spoiler,
}

/// A run of the same mark, such as `**`. Runs are named by their place in the text.
#[derive(Debug)]
pub(super) struct Run {
    pub(super) char: char,
    length: usize,
    pub(super) can_open: bool,
    pub(super) can_close: bool,
    /// Marks that have no partner yet.
    pub(super) left: usize,
    /// How many spans close here.
    pub(super) closes: usize,
    /// The spans that open here, outermost last.
    pub(super) opens: Vec<Mark>,
    before: Option<usize>,
    after: Option<usize>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Neighbour {
    Blank,
    Letter,
    Sign,
    UnspacedLetter,
    UnspacedSign,
}

impl Neighbour {
    fn of(char: Option<char>) -> Self {
        match char {
            None | Some(' ') => Self::Blank,
            Some(char) if char.is_ascii_alphanumeric() => Self::Letter,
            Some(char) if is_space(char) || char.is_control() => Self::Blank,
            Some(char) => match (is_unspaced(char), is_sign(char)) {
                (false, false) => Self::Letter,
                (false, true) => Self::Sign,
                (true, false) => Self::UnspacedLetter,
                (true, true) => Self::UnspacedSign,
            },
        }
    }

    const fn is_sign(self) -> bool {
        matches!(self, Self::Sign | Self::UnspacedSign)
    }
}

impl Run {
    /// A run of `length` marks. Its neighbours decide whether it can open or close a span; `None` if neither.
    pub(super) fn between(char: char, length: usize, previous: Option<char>, next: Option<char>) -> Option<Self> {
        let (before, after) = (Neighbour::of(previous), Neighbour::of(next));
        let opens = after != Neighbour::Blank && (after != Neighbour::Sign || before != Neighbour::Letter);
        let closes = before != Neighbour::Blank && (before != Neighbour::Sign || after != Neighbour::Letter);
        let is_word = char == '_';
        let can_open = char == '|' || opens && (!is_word || !closes || before.is_sign());
        let can_close = char == '|' || closes && (!is_word || !opens || after.is_sign());
        let run = Self {
            char,
            length,
            can_open,
            can_close,
            left: length,
            closes: 0,
            opens: Vec::new(),
            before: None,
            after: None,
        };
        (can_open || can_close).then_some(run)
    }
}

/// All runs, and the chain of those that still look for a partner.
#[derive(Debug, Default)]
pub(super) struct Chain {
    pub(super) runs: Vec<Run>,
    pub(super) last: Option<usize>,
}

impl Chain {
    /// Adds a run, and returns its index.
    pub(super) fn add(&mut self, run: Run) -> usize {
        let place = self.runs.len();
        self.runs.push(Run { before: self.last, ..run });
        if let Some(last) = self.last {
            self.runs[last].after = Some(place);
        }
        self.last = Some(place);
        place
    }

    fn remove(&mut self, run: usize) {
        let Run { before, after, .. } = self.runs[run];
        if let Some(before) = before {
            self.runs[before].after = after;
        }
        match after {
            Some(after) => self.runs[after].before = before,
            None => self.last = before,
        }
    }

    fn first(&self) -> Option<usize> {
        std::iter::successors(self.last, |run| self.runs[*run].before).last()
    }

    /// Pairs the marks after `floor`, and takes them out of the chain.
    pub(super) fn join(&mut self, floor: Option<usize>) {
        // The lower bound of the opener search, by kind. Indexes start at 1, so that 0 is before the first run.
        let mut floors: HashMap<(char, bool, usize), usize> = HashMap::new();
        let mut next = floor.map_or_else(|| self.first(), |floor| self.runs[floor].after);
        while let Some(closer) = next {
            let Run { char, length, can_open, can_close, before, after, .. } = self.runs[closer];
            if !can_close {
                next = after;
                continue;
            }
            let kind = (char, can_open, length % 3);
            let above = floors.get(&kind).copied().unwrap_or_else(|| floor.map_or(0, |floor| floor + 1));
            let Some(opener) = self.partner_of(closer, above) else {
                floors.insert(kind, before.map_or(0, |before| before + 1));
                if !can_open {
                    self.remove(closer);
                }
                next = after;
                continue;
            };
            self.pair(opener, closer);
            if self.runs[closer].left == 0 {
                self.remove(closer);
                next = after;
            }
        }
        self.last = floor;
        if let Some(floor) = floor {
            self.runs[floor].after = None;
        }
    }

    fn partner_of(&self, closer: usize, above: usize) -> Option<usize> {
        let closing = &self.runs[closer];
        let earlier = std::iter::successors(closing.before, |run| self.runs[*run].before);
        earlier.take_while(|run| *run + 1 > above).find(|run| {
            let run = &self.runs[*run];
            let is_ambiguous = closing.can_open || run.can_close;
            let fits = !is_ambiguous
                || closing.length.is_multiple_of(3)
                || !(run.length + closing.length).is_multiple_of(3);
            run.char == closing.char && run.can_open && fits
        })
    }

    /// Pairs one or two marks of each run. Runs between the two stay unmatched.
    fn pair(&mut self, opener: usize, closer: usize) {
        let marks = if self.runs[opener].left > 1 && self.runs[closer].left > 1 { 2 } else { 1 };
        let mark = match (self.runs[closer].char, marks) {
            ('~', _) => Mark::Strike,
            ('|', _) => Mark::Spoiler,
            (_, 2) => Mark::Strong,
            _ => Mark::Emphasis,
        };
        let opening = &mut self.runs[opener];
        opening.opens.push(mark);
        opening.left -= marks;
        opening.after = Some(closer);
        let is_used = opening.left == 0;
        let closing = &mut self.runs[closer];
        closing.closes += 1;
        closing.left -= marks;
        closing.before = Some(opener);
        if is_used {
            self.remove(opener);
        }
    }
}

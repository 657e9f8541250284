//! Decides which backslashes are removed: only those that prevent formatting. Paths and regular expressions keep
//! theirs.
//!
//! A sign behind an odd number of backslashes never formats. Whether it could have is known only once the whole run of
//! words has been read. `web/src/parts/markdown/escapes.ts` applies the same rules.

use std::{collections::HashSet, ops::Range};

use super::{
    emphasis::Run,
    letters::{emoji_name, is_letter_or_digit},
    lines::{SPACES, begins_block},
    links::{angle_link, begins_with_scheme},
};

/// The signs that format in pairs.
const MARKS: [u8; 4] = *b"*_~|";

/// A run of backslashes.
#[derive(Debug)]
pub(super) struct Escape {
    pub(super) at: usize,
    pub(super) slashes: usize,
    /// Whether it prevents formatting, so that only every second backslash is shown.
    pub(super) is_needed: bool,
}

/// What decides about escapes, in the order of the text.
#[derive(Debug, Clone, Copy)]
pub(super) enum Landmark {
    /// An escape, by its index.
    Escape(usize),
    /// Marks, by their place in the chain.
    Marks { at: usize, run: usize },
    /// The `[` of a link and its `]`.
    Link { begin: usize, end: usize },
}

/// Equal marks that would be one run without the backslashes among them.
#[derive(Debug, Default)]
struct Group {
    /// Its place in [`MARKS`].
    kind: usize,
    end: usize,
    can_open: bool,
    can_close: bool,
    /// Some mark of it formats nothing, so it could pair up with another such group.
    is_free: bool,
    /// Some mark of it formats.
    is_paired: bool,
    /// It stands between a pair of the same mark.
    is_enclosed: bool,
    escapes: Vec<usize>,
}

/// Finds the escapes that prevent formatting.
pub(super) fn settle(text: &str, escapes: &mut [Escape], landmarks: &[Landmark], runs: &[Run]) {
    let brackets = Brackets::of(text, landmarks);
    let has_backticks = text.find('`') < text.rfind('`');
    let (mut line_end, mut mark_end) = (0, 0);
    for escape in escapes.iter_mut() {
        let sign = escape.at + escape.slashes;
        if escape.at >= line_end {
            (line_end, mark_end) = line_at(text, escape.at);
        }
        let (before, rest) = (text[..escape.at].chars().next_back(), &text[sign..]);
        escape.is_needed = match rest.as_bytes() {
            [first, ..] if sign < mark_end && first.is_ascii_punctuation() => true,
            [b'[' | b']', ..] => brackets.matter_at(sign),
            [b'!', b'[', ..] | [b'!', b'\\', b'[', ..] => {
                brackets.matter_at(sign) || brackets.begins.contains(&(sign + 1))
            }
            [b'`', ..] => has_backticks,
            [b'<', ..] => angle_link(text, sign).is_some(),
            [b':', ..] => !before.is_some_and(is_letter_or_digit) && emoji_name(&rest[1..]).is_some(),
            [b'(', ..] => before == Some(']') && begins_with_scheme(&rest[1..]),
            _ => false,
        };
    }
    settle_marks(&groups_of(text, escapes, landmarks, runs), escapes);
}

/// The end of the line around `at`, and that of its first word if the word would begin a block without its backslashes.
fn line_at(text: &str, at: usize) -> (usize, usize) {
    let begin = text[..at].rfind('\n').map_or(0, |end| end + 1);
    let end = text[at..].find('\n').map_or(text.len(), |length| at + length);
    let line = &text[begin..end];
    let rest = line.trim_start_matches(SPACES).trim_start_matches(|char| !SPACES.contains(&char));
    let first = &line[..line.len() - rest.len()];
    (end, if begins_block(&(first.replace('\\', "") + rest)) { begin + first.len() } else { 0 })
}

/// Where brackets mean something.
struct Brackets {
    begins: HashSet<usize>,
    /// From the `[` to the `]` of each link that no other one encloses, in order.
    links: Vec<Range<usize>>,
    /// The last `](https://` that ends no link: brackets before it could still become one.
    last_end: Option<usize>,
}

impl Brackets {
    fn of(text: &str, landmarks: &[Landmark]) -> Self {
        let (mut begins, mut ends, mut links) = (HashSet::new(), HashSet::new(), Vec::<Range<usize>>::new());
        for landmark in landmarks {
            if let Landmark::Link { begin, end } = *landmark {
                begins.insert(begin);
                ends.insert(end);
                links.truncate(links.partition_point(|link| link.start < begin));
                links.push(begin..end + 1);
            }
        }
        let could_end = |at: &usize| {
            let address = text[at + 1..].trim_start_matches('\\').strip_prefix('(');
            !ends.contains(at) && address.is_some_and(begins_with_scheme)
        };
        Self { last_end: text.rmatch_indices(']').map(|(at, _)| at).find(could_end), begins, links }
    }

    fn matter_at(&self, at: usize) -> bool {
        let link = self.links.get(self.links.partition_point(|link| link.end <= at));
        Some(at) <= self.last_end || link.is_some_and(|link| link.contains(&at))
    }
}

fn groups_of(text: &str, escapes: &[Escape], landmarks: &[Landmark], runs: &[Run]) -> Vec<Group> {
    let mut groups: Vec<Group> = Vec::new();
    let mut depths = [0; MARKS.len()];
    for landmark in landmarks {
        let (at, sign) = match *landmark {
            Landmark::Escape(index) => (escapes[index].at, escapes[index].at + escapes[index].slashes),
            Landmark::Marks { at, .. } => (at, at),
            Landmark::Link { .. } => continue,
        };
        let Some(kind) = MARKS.iter().position(|mark| text.as_bytes().get(sign) == Some(mark)) else { continue };
        if groups.last().is_none_or(|group| at >= group.end) {
            groups.push(Group { is_enclosed: depths[kind] > 0, ..group_at(text, at, kind) });
        }
        let Some(group) = groups.last_mut() else { continue };
        match *landmark {
            Landmark::Escape(index) => group.add_escape(index, escapes[index].slashes),
            Landmark::Marks { run, .. } => {
                depths[kind] = depths[kind] + runs[run].opens.len() - runs[run].closes;
                group.add_run(&runs[run]);
            }
            Landmark::Link { .. } => {}
        }
    }
    groups
}

fn group_at(text: &str, at: usize, kind: usize) -> Group {
    let mark = char::from(MARKS[kind]);
    let before = text[..at].trim_end_matches(mark);
    let rest = text[at..].trim_start_matches([mark, '\\']);
    let end = text[..text.len() - rest.len()].trim_end_matches('\\').len();
    let marks = text[before.len()..end].matches(mark).count();
    let run = Run::between(mark, marks, before.chars().next_back(), text[end..].chars().next());
    let run = run.filter(|_| marks > 1 || matches!(mark, '*' | '_'));
    let (can_open, can_close) = run.map_or((false, false), |run| (run.can_open, run.can_close));
    Group { kind, end, can_open, can_close, ..Group::default() }
}

impl Group {
    fn add_escape(&mut self, index: usize, slashes: usize) {
        self.escapes.push(index);
        self.is_free |= slashes % 2 == 1;
        if slashes > 1 && slashes % 2 == 1 {
            // A backslash that is shown is a neighbour, and marks on both sides of it could enclose it.
            (self.can_open, self.can_close) = (true, true);
            self.is_paired |= self.escapes.len() > 1;
        }
    }

    fn add_run(&mut self, run: &Run) {
        self.is_paired |= run.closes > 0 || !run.opens.is_empty();
        // Marks that open a pair would rather close an earlier one if they could.
        self.is_free |= run.left > 0 || (run.can_close && !run.opens.is_empty());
        self.can_open |= run.can_open;
        self.can_close |= run.can_close;
    }
}

fn settle_marks(groups: &[Group], escapes: &mut [Escape]) {
    let (mut first_opener, mut last_closer) = ([usize::MAX; MARKS.len()], [0; MARKS.len()]);
    for group in groups.iter().filter(|group| group.is_free) {
        if group.can_open {
            first_opener[group.kind] = first_opener[group.kind].min(group.end);
        }
        if group.can_close {
            last_closer[group.kind] = group.end;
        }
    }
    for group in groups {
        let could_pair = (group.can_open && (group.is_enclosed || group.end < last_closer[group.kind]))
            || (group.can_close && (group.is_enclosed || group.end > first_opener[group.kind]));
        for index in &group.escapes {
            let escape = &mut escapes[*index];
            escape.is_needed |= group.is_paired || (could_pair && escape.slashes % 2 == 1);
        }
    }
}

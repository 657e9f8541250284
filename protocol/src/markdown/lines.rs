//! Recognises block syntax in single lines.

/// The columns of a tab.
const TAB: usize = 4;
pub(super) const SPACES: [char; 2] = [' ', '\t'];

fn width_of(text: &str) -> usize {
    text.chars().map(|char| if char == '\t' { TAB } else { 1 }).sum()
}

pub(super) fn is_blank(line: &str) -> bool {
    line.trim_matches(SPACES).is_empty()
}

/// The number of leading blank lines.
pub(super) fn blanks(lines: &[&str]) -> usize {
    lines.iter().take_while(|line| is_blank(line)).count()
}

pub(super) fn indent_of(line: &str) -> usize {
    width_of(&line[..line.len() - line.trim_start_matches(SPACES).len()])
}

/// Removes up to `width` columns of indentation.
pub(super) fn indented_less(line: &str, width: usize) -> &str {
    let (mut rest, mut left) = (line, width);
    while left > 0
        && let Some(inner) = rest.strip_prefix(SPACES)
    {
        left = left.saturating_sub(width_of(&rest[..1]));
        rest = inner;
    }
    rest
}

/// A horizontal rule: three or more of one mark, and nothing else.
pub(super) fn is_rule(line: &str) -> bool {
    let marks: Vec<char> = line.chars().filter(|char| !SPACES.contains(char)).collect();
    marks.len() > 2 && ['-', '*', '_'].contains(&marks[0]) && marks.iter().all(|mark| *mark == marks[0])
}

pub(super) fn is_heading(line: &str) -> bool {
    let line = line.trim_start_matches(SPACES);
    let words = line.trim_start_matches('#');
    (1..=6).contains(&(line.len() - words.len())) && words.starts_with(SPACES) && !is_blank(words)
}

/// Whether the line starts a quote. `>50%` and `>>> print(1)` are plain text.
pub(super) fn begins_quote(line: &str) -> bool {
    unquoted(line).is_some_and(|words| !is_blank(words))
}

/// A line of a quote without its outermost mark.
pub(super) fn unquoted(line: &str) -> Option<&str> {
    let rest = line.trim_start_matches(SPACES).strip_prefix('>')?;
    rest.strip_prefix(' ').or(rest.is_empty().then_some(rest))
}

/// Whether a line could start a block other than a paragraph.
pub(super) fn begins_block(line: &str) -> bool {
    let is_marked = begins_quote(line) || is_heading(line) || is_rule(line) || is_delimiter(line);
    is_marked || Bullet::of(line).is_some() || task_of(line).is_some() || Fence::begun_by(line).is_some()
}

/// Whether the task that `words` begin with is done, and what follows its box.
fn task_of(words: &str) -> Option<(bool, &str)> {
    let task = ["[ ]", "[x]", "[X]"].iter().find_map(|task| Some((*task != "[ ]", words.strip_prefix(*task)?)));
    task.filter(|(_, words)| words.starts_with(SPACES) && !is_blank(words))
}

/// Whether a line is a table's delimiter row.
pub(super) fn is_delimiter(line: &str) -> bool {
    if !line.contains('|') || !line.contains('-') {
        return false;
    }
    let mut cells: Vec<&str> = line.trim_matches(SPACES).split('|').map(|cell| cell.trim_matches(SPACES)).collect();
    if cells.first() == Some(&"") {
        cells.remove(0);
    }
    if cells.last() == Some(&"") {
        cells.pop();
    }
    let is_dashes = |cell: &&str| {
        let cell = cell.strip_prefix(':').unwrap_or(cell);
        let cell = cell.strip_suffix(':').unwrap_or(cell);
        !cell.is_empty() && cell.bytes().all(|byte| byte == b'-')
    };
    !cells.is_empty() && cells.iter().all(is_dashes)
}

/// The mark of a list's item.
pub(super) struct Bullet<'a> {
    pub(super) is_number: bool,
    pub(super) indent: usize,
    /// The width up to the item's text.
    pub(super) width: usize,
    /// Whether the task is done, if it is one.
    pub(super) is_checked: Option<bool>,
    /// What follows it, without the box of a task.
    pub(super) words: &'a str,
}

impl<'a> Bullet<'a> {
    pub(super) fn of(line: &'a str) -> Option<Self> {
        let rest = Self::after(line)?;
        let mark = line.trim_start_matches(SPACES);
        let task = task_of(rest);
        Some(Self {
            is_number: mark.starts_with(|char: char| char.is_ascii_digit()),
            indent: indent_of(line),
            width: width_of(&line[..line.len() - rest.len()]),
            is_checked: task.map(|(is_checked, _)| is_checked),
            words: task.map_or(rest, |(_, words)| words.trim_start_matches(SPACES)),
        })
    }

    /// The line behind its bullet, if it has one.
    fn after(line: &str) -> Option<&str> {
        let mark = line.trim_start_matches(SPACES);
        let digits = mark.bytes().take_while(u8::is_ascii_digit).count();
        let marks: &[char] = if digits == 0 { &['-', '*', '+'] } else { &['.', ')'] };
        let rest = mark[digits..].strip_prefix(marks).filter(|rest| digits < 10 && rest.starts_with(SPACES))?;
        Some(rest.trim_start_matches(SPACES)).filter(|words| !words.is_empty())
    }

    /// The line without the bullets it begins with.
    pub(super) fn without(line: &str) -> &str {
        std::iter::successors(Some(line), |line| Self::after(line)).last().unwrap_or(line)
    }
}

/// An open fence.
#[derive(Clone, Copy)]
pub(super) struct Fence {
    mark: char,
    length: usize,
}

impl Fence {
    pub(super) fn begun_by(line: &str) -> Option<Self> {
        let line = line.trim_start_matches(SPACES);
        let mark = line.chars().next().filter(|mark| ['`', '~'].contains(mark))?;
        let info = line.trim_start_matches(mark);
        let length = line.len() - info.len();
        // A later backtick makes it an inline code span.
        (length >= 3 && !(mark == '`' && info.contains('`'))).then_some(Self { mark, length })
    }

    pub(super) fn ends_with(&self, line: &str) -> bool {
        let line = line.trim_matches(SPACES);
        line.len() >= self.length && line.chars().all(|char| char == self.mark)
    }
}

//! Groups lines into paragraphs, quotes, lists, code, tables and headings.

use super::{
    inline::read_inline,
    letters::{is_space, trim},
    lines::{
        Bullet, Fence, SPACES, begins_quote, blanks, indent_of, indented_less, is_blank, is_delimiter, is_heading,
        is_rule, unquoted,
    },
    spans::spans_of,
    tree::{Align, Block, Inline, Item},
};

/// Maximum nesting of quotes and lists; anything deeper is parsed as text.
const DEPTH_MAX: usize = 8;

/// Parses `lines` into blocks, nested inside `depth` quotes and lists.
pub(super) fn read(lines: &[&str], depth: usize) -> Vec<Block> {
    let mut blocks = Vec::new();
    // The current paragraph begins at `open`.
    let (mut open, mut at) = (0, 0);
    while at < lines.len() {
        let is_gap = is_blank(lines[at]);
        let block = if is_gap { None } else { block(&lines[at..], depth) };
        if block.is_none() && !is_gap {
            at += 1;
            continue;
        }
        blocks.extend(paragraph(&lines[open..at]));
        at += block.as_ref().map_or(1, |(_, length)| *length);
        open = at;
        blocks.extend(block.map(|(block, _)| block));
    }
    blocks.extend(paragraph(&lines[open..]));
    blocks
}

fn paragraph(lines: &[&str]) -> Option<Block> {
    (!lines.is_empty()).then(|| Block::Paragraph(read_inline(&lines.join("\n"))))
}

/// The block that starts at the first line, and its length in lines; `None` if the line is paragraph text.
fn block(lines: &[&str], depth: usize) -> Option<(Block, usize)> {
    let line = lines[0];
    if let Some(fence) = Fence::begun_by(line) {
        return Some(code(lines, fence));
    }
    if is_rule(line) {
        return Some((Block::Rule, 1));
    }
    if is_heading(line) {
        return Some((heading(line), 1));
    }
    if depth < DEPTH_MAX && begins_quote(line) {
        let inner: Vec<&str> = lines.iter().map_while(|line| unquoted(line)).collect();
        return Some((Block::Quote(read(&inner, depth + 1)), inner.len()));
    }
    if depth < DEPTH_MAX && Bullet::of(line).is_some() {
        return Some(list(lines, depth));
    }
    let is_table = line.contains('|') && lines.get(1).is_some_and(|next| is_delimiter(next));
    is_table.then(|| table(lines))
}

fn code(lines: &[&str], fence: Fence) -> (Block, usize) {
    let inner = &lines[1..];
    let end = inner.iter().position(|line| fence.ends_with(line));
    let indent = indent_of(lines[0]);
    let text: Vec<&str> =
        inner[..end.unwrap_or(inner.len())].iter().map(|line| indented_less(line, indent)).collect();
    let marks = lines[0].trim_start_matches(SPACES);
    let info = marks.trim_start_matches(if marks.starts_with('~') { '~' } else { '`' });
    let mut words = info.split(|char| is_space(char) || "{},.=".contains(char));
    let language = words.find(|word| !word.is_empty()).unwrap_or_default().to_owned();
    (Block::Code { language, text: text.join("\n") }, end.map_or(lines.len(), |end| end + 2))
}

fn heading(line: &str) -> Block {
    let marks = line.trim_start_matches(SPACES);
    let words = marks.trim_start_matches('#');
    let level = marks.len() - words.len();
    let words = words.trim_matches(SPACES);
    // A heading may have closing hashes: `# Title #`.
    let bare = words.trim_end_matches('#');
    let is_closed = bare.len() < words.len() && bare.ends_with(SPACES);
    let words = if is_closed { bare.trim_end_matches(SPACES) } else { words };
    // A backslash escapes the trailing hashes.
    let bare = words.trim_end_matches('#');
    let before = bare.trim_end_matches('\\');
    let is_kept = bare.len() < words.len() && before.len() < bare.len() && before.ends_with(SPACES);
    let words = if is_kept { [before, &words[before.len() + 1..]].concat() } else { words.to_owned() };
    Block::Heading { level, children: read_inline(&words) }
}

fn list(lines: &[&str], depth: usize) -> (Block, usize) {
    let bullet_at = |at: usize| lines.get(at).and_then(|line| Bullet::of(line));
    let is_number = bullet_at(0).is_some_and(|bullet| bullet.is_number);
    let first = lines[0].trim_start_matches(SPACES);
    let digits = first.len() - first.trim_start_matches(|char: char| char.is_ascii_digit()).len();
    let (mut items, mut at) = (Vec::new(), 0);
    while let Some(bullet) = bullet_at(at).filter(|bullet| bullet.is_number == is_number && !is_rule(lines[at])) {
        let (inner, length) = item(&lines[at..], &bullet);
        items.push(Item { checked: bullet.is_checked, blocks: read(&inner, depth + 1) });
        at += length;
        let next = at + blanks(&lines[at..]);
        if bullet_at(next).is_some() {
            at = next;
        }
    }
    (Block::List { start: first[..digits].parse().ok(), items }, at)
}

/// An item's lines and their count: the lines indented under it, and the whole of any fence that it opens.
fn item<'a>(lines: &[&'a str], bullet: &Bullet<'a>) -> (Vec<&'a str>, usize) {
    let mut item = vec![bullet.words];
    let mut fence = Fence::begun_by(Bullet::without(bullet.words));
    let mut at = 1;
    while let Some(line) = lines.get(at) {
        if is_blank(line) && fence.is_none() {
            // Blank lines belong to the item if it continues after them.
            let next = at + blanks(&lines[at..]);
            if lines.get(next).is_none_or(|line| indent_of(line) < bullet.indent + 2) {
                break;
            }
            item.push(line);
            at = next;
            continue;
        }
        if fence.is_none() && indent_of(line) < bullet.indent + 2 {
            break;
        }
        let inner = indented_less(line, bullet.width);
        item.push(inner);
        fence = match fence {
            None => Fence::begun_by(Bullet::without(inner)),
            Some(fence) => Some(fence).filter(|fence| !fence.ends_with(inner)),
        };
        at += 1;
    }
    (item, at)
}

fn table(lines: &[&str]) -> (Block, usize) {
    let rows = lines[2..].iter().take_while(|row| row.contains('|')).count();
    let row = |line: &&str| cells(line).into_iter().map(cell).collect();
    let all = lines[..1].iter().chain(&lines[2..2 + rows]).map(row).collect();
    (Block::Table { align: align_of(lines[1]), rows: all }, 2 + rows)
}

fn cell(text: &str) -> Vec<Inline> {
    read_inline(&trim(text).replace("\\|", "|"))
}

/// A row's cells. A pipe inside code or after a backslash is literal.
fn cells(line: &str) -> Vec<&str> {
    let spans = spans_of(line);
    let (mut cells, mut begin, mut span) = (Vec::new(), 0, 0);
    for (at, _) in line.match_indices('|') {
        while spans.get(span).is_some_and(|span| span.to <= at) {
            span += 1;
        }
        if spans.get(span).is_some_and(|span| span.from < at) || line[..at].ends_with('\\') {
            continue;
        }
        cells.push(&line[begin..at]);
        begin = at + 1;
    }
    cells.push(&line[begin..]);
    if cells.first().is_some_and(|cell| trim(cell).is_empty()) {
        cells.remove(0);
    }
    if cells.last().is_some_and(|cell| trim(cell).is_empty()) {
        cells.pop();
    }
    cells
}

/// The column alignments given by the line under a table's header.
fn align_of(line: &str) -> Vec<Option<Align>> {
    let cells = line.split('|').map(|cell| cell.trim_matches(SPACES)).filter(|cell| !cell.is_empty());
    let align = |cell: &str| match (cell.starts_with(':'), cell.ends_with(':')) {
        (true, true) => Some(Align::Center),
        (false, true) => Some(Align::End),
        (true, false) => Some(Align::Start),
        (false, false) => None,
    };
    cells.map(align).collect()
}

//! Parses inline text into a tree: emphasis, links, code, mentions, emoji. Visits each character a fixed number of
//! times.

use super::{
    emphasis::{Chain, Mark, Run},
    escapes::{Escape, Landmark, settle},
    letters::{emoji_name, is_letter_or_digit, trim},
    links::{Found, angle_link, bare_link, destination, email_at, everyone_at},
    spans::{Span, spans_of},
    tree::Inline,
};
use crate::ids::ID_CHARS;

/// Maximum nesting of marks; deeper ones are dropped.
const DEPTH_MAX: usize = 12;
/// The backslash in the shrug is not an escape.
const SHRUG: &str = "\\_(ツ)_/¯";
/// Prefixes that start a bare URL.
const SCHEMES: [&str; 4] = ["https://", "http://", "mailto:", "www."];

/// A token of inline text.
enum Piece<'a> {
    Words(&'a str),
    Node(Inline),
    /// A run of marks, by its index in the chain.
    Marks(usize),
    /// A run of backslashes, by its index among the escapes.
    Escape(usize),
    /// The start of a link, which ends at [`Piece::End`].
    Link(String),
    End,
}

/// `[`, which may begin a link.
struct Opener {
    /// Its index among the pieces.
    at: usize,
    /// Its offset in the text.
    begin: usize,
    floor: Option<usize>,
}

/// Parses inline text.
pub(super) fn read_inline(text: &str) -> Vec<Inline> {
    Words { text, ..Words::default() }.read()
}

#[derive(Default)]
struct Words<'a> {
    text: &'a str,
    pieces: Vec<Piece<'a>>,
    chain: Chain,
    openers: Vec<Opener>,
    escapes: Vec<Escape>,
    landmarks: Vec<Landmark>,
    /// Start of the text not yet added to the pieces.
    from: usize,
}

impl<'a> Words<'a> {
    fn read(mut self) -> Vec<Inline> {
        let spans = spans_of(self.text);
        let (mut span, mut next) = (0, 0);
        while let Some((at, mark)) = special(self.text, next) {
            while spans.get(span).is_some_and(|span| span.from < at) {
                span += 1;
            }
            next = match spans.get(span) {
                Some(code) if code.from == at => {
                    self.put(at, code.to, Piece::Node(Inline::Code(code_of(self.text, code))))
                }
                _ => self.special(mark, at),
            };
        }
        self.words(self.text.len());
        self.chain.join(None);
        if !self.escapes.is_empty() {
            settle(self.text, &mut self.escapes, &self.landmarks, &self.chain.runs);
        }
        nested(self.pieces, &self.chain.runs, &self.escapes)
    }

    /// Handles possible markup at `at`; returns the offset to continue from.
    fn special(&mut self, mark: &'a str, at: usize) -> usize {
        match mark {
            "\\" => self.backslash(at),
            "`" => at + 1,
            "*" => self.marks('*', at),
            "_" => self.marks('_', at),
            "~" => self.marks('~', at),
            "|" => self.marks('|', at),
            "<" => self.angle(at),
            "@" => self.at_sign(at),
            ":" => match emoji_at(self.text, at) {
                Some(name) => self.put(at, at + name.len() + 2, Piece::Node(Inline::Emoji(name.to_owned()))),
                None => at + 1,
            },
            "[" | "![" => {
                self.words(at);
                self.openers.push(Opener { at: self.pieces.len(), begin: at, floor: self.chain.last });
                self.pieces.push(Piece::Words(mark));
                self.from = at + mark.len();
                self.from
            }
            "]" => self.bracket(at),
            _ => match bare_link(self.text, at) {
                Some(found) => self.link(at, found),
                None => at + mark.len(),
            },
        }
    }

    /// Adds the text up to `end` to the pieces.
    fn words(&mut self, end: usize) {
        if end > self.from {
            self.pieces.push(Piece::Words(&self.text[self.from..end]));
        }
        self.from = end;
    }

    fn put(&mut self, begin: usize, end: usize, piece: Piece<'a>) -> usize {
        self.words(begin);
        self.pieces.push(piece);
        self.from = end;
        end
    }

    fn backslash(&mut self, at: usize) -> usize {
        if let Some(end) = verbatim_end(self.text, at) {
            return end;
        }
        let rest = self.text[at..].trim_start_matches('\\');
        let end = self.text.len() - rest.len();
        let (index, slashes) = (self.escapes.len(), end - at);
        self.escapes.push(Escape { at, slashes, is_needed: false });
        self.landmarks.push(Landmark::Escape(index));
        self.put(at, end, Piece::Escape(index));
        // A backslash does not stop a mention from notifying, so it must not hide the mention either.
        let is_mention = everyone_at(self.text, end).is_some() || mention_at(self.text, end).is_some();
        let is_sign = rest.starts_with(|char: char| char.is_ascii_punctuation());
        end + usize::from(slashes % 2 == 1 && is_sign && !is_mention)
    }

    fn marks(&mut self, char: char, at: usize) -> usize {
        let rest = self.text[at..].trim_start_matches(char);
        let end = self.text.len() - rest.len();
        if matches!(char, '~' | '|') && end - at != 2 {
            return end;
        }
        let (previous, next) = (self.text[..at].chars().next_back(), rest.chars().next());
        let Some(run) = Run::between(char, end - at, previous, next) else { return end };
        let place = self.chain.add(run);
        self.landmarks.push(Landmark::Marks { at, run: place });
        self.put(at, end, Piece::Marks(place))
    }

    fn angle(&mut self, at: usize) -> usize {
        if let Some((mention, length)) = mention_at(self.text, at) {
            return self.put(at, at + length, Piece::Node(mention));
        }
        match angle_link(self.text, at) {
            Some(found) => self.link(at, found),
            None => at + 1,
        }
    }

    fn at_sign(&mut self, at: usize) -> usize {
        if let Some(word) = everyone_at(self.text, at) {
            return self.put(at, at + word.len(), Piece::Node(Inline::Everyone(word)));
        }
        match email_at(self.text, self.from, at) {
            Some((begin, found)) => self.link(begin, found),
            None => at + 1,
        }
    }

    fn link(&mut self, at: usize, Found { href, end }: Found) -> usize {
        let shown = &self.text[at..end];
        let shown = shown.strip_prefix('<').unwrap_or(shown);
        let shown = shown.strip_suffix('>').unwrap_or(shown).to_owned();
        self.put(at, end, Piece::Node(Inline::Link { href, children: vec![Inline::Words(shown)] }))
    }

    fn bracket(&mut self, at: usize) -> usize {
        let Some(opener) = self.openers.pop() else { return at + 1 };
        let Some(Found { href, end }) = destination(self.text, at + 1) else { return at + 1 };
        self.words(at);
        if self.pieces.len() == opener.at + 1 {
            self.pieces.push(Piece::Node(Inline::Words(href.clone())));
        }
        self.chain.join(opener.floor);
        self.pieces[opener.at] = Piece::Link(href);
        self.pieces.push(Piece::End);
        self.landmarks.push(Landmark::Link { begin: opener.begin, end: at });
        // There is no link within a link, but there may be an image.
        if !self.text[opener.begin..].starts_with('!') {
            self.openers.clear();
        }
        self.from = end;
        end
    }
}

/// The end of a backslash and underscores that are not an escape, as in a shrug or a path such as
/// `pkg\__init__.py`.
fn verbatim_end(text: &str, at: usize) -> Option<usize> {
    if text[at..].starts_with(SHRUG) {
        return Some(at + SHRUG.len());
    }
    let rest = text[at..].strip_prefix("\\_")?.trim_start_matches('_');
    (text[..at].ends_with(is_letter_or_digit) && rest.starts_with(is_letter_or_digit))
        .then(|| text.len() - rest.len())
}

/// The next possible markup at or after `from`.
fn special(text: &str, from: usize) -> Option<(usize, &str)> {
    let bytes = text.as_bytes();
    (from..bytes.len()).find_map(|at| {
        let length = match bytes[at] {
            b'\\' | b'`' | b'*' | b'_' | b'~' | b'|' | b'<' | b'@' | b':' | b'[' | b']' => 1,
            b'!' if bytes.get(at + 1) == Some(&b'[') => 2,
            b'h' | b'H' | b'm' | b'M' | b'w' | b'W' if at == 0 || !bytes[at - 1].is_ascii_alphanumeric() => {
                let is_here = |scheme: &&str| {
                    bytes[at..].get(..scheme.len()).is_some_and(|head| head.eq_ignore_ascii_case(scheme.as_bytes()))
                };
                SCHEMES.iter().find(|scheme| is_here(scheme))?.len()
            }
            _ => return None,
        };
        Some((at, &text[at..at + length]))
    })
}

/// The content of a code span, without its backticks and padding spaces.
fn code_of(text: &str, span: &Span) -> String {
    let code = text[span.from + span.marks..span.to - span.marks].replace('\n', " ");
    let inner = code.strip_prefix(' ').and_then(|code| code.strip_suffix(' '));
    inner.filter(|_| !trim(&code).is_empty()).map(str::to_owned).unwrap_or(code)
}

/// `<@ID>`, `<@&ID>` or `<#ID>` at `at`, and its length.
fn mention_at(text: &str, at: usize) -> Option<(Inline, usize)> {
    let rest = text[at..].strip_prefix('<')?;
    let sign = ["@&", "@", "#"].into_iter().find(|sign| rest.starts_with(sign))?;
    let id = rest.get(sign.len()..sign.len() + ID_CHARS)?;
    if !rest[sign.len() + ID_CHARS..].starts_with('>') {
        return None;
    }
    let mention = match sign {
        "@" => Inline::User(id.parse().ok()?),
        "@&" => Inline::Role(id.parse().ok()?),
        _ => Inline::Room(id.parse().ok()?),
    };
    Some((mention, sign.len() + ID_CHARS + 2))
}

/// The name between two colons, the first of which is at `at`.
fn emoji_at(text: &str, at: usize) -> Option<&str> {
    emoji_name(&text[at + 1..]).filter(|_| !text[..at].ends_with(is_letter_or_digit))
}

/// The container for the text that follows.
enum Holder {
    Marked(Mark),
    Link(String),
    /// Use the enclosing container: this one is nested too deeply, or is a link inside a link.
    None,
}

struct Frame {
    holder: Holder,
    children: Vec<Inline>,
    in_link: bool,
}

/// Builds a tree from the pieces, whose starts and ends form properly nested pairs.
fn nested(pieces: Vec<Piece<'_>>, runs: &[Run], escapes: &[Escape]) -> Vec<Inline> {
    let mut tree = Tree(Vec::new(), vec![]);
    for piece in pieces {
        match piece {
            Piece::Words(words) => push(tree.children(), Inline::Words(words.to_owned())),
            Piece::Escape(index) => {
                let Escape { slashes, is_needed, .. } = escapes[index];
                push(tree.children(), Inline::Words("\\".repeat(if is_needed { slashes / 2 } else { slashes })));
            }
            Piece::End => tree.close(),
            Piece::Link(href) => tree.open(Holder::Link(href)),
            Piece::Marks(run) => {
                let run = &runs[run];
                (0..run.closes).for_each(|_| tree.close());
                push(tree.children(), Inline::Words(String::from(run.char).repeat(run.left)));
                run.opens.iter().rev().for_each(|mark| tree.open(Holder::Marked(*mark)));
            }
            Piece::Node(Inline::Link { children, .. }) if tree.in_link() => {
                children.into_iter().for_each(|child| push(tree.children(), child));
            }
            Piece::Node(node) => push(tree.children(), node),
        }
    }
    while !tree.1.is_empty() {
        tree.close();
    }
    tree.0
}

/// The finished nodes and the open frames.
struct Tree(Vec<Inline>, Vec<Frame>);

impl Tree {
    fn children(&mut self) -> &mut Vec<Inline> {
        self.1.last_mut().map_or(&mut self.0, |frame| &mut frame.children)
    }

    fn in_link(&self) -> bool {
        self.1.last().is_some_and(|frame| frame.in_link)
    }

    fn open(&mut self, holder: Holder) {
        let is_link = matches!(holder, Holder::Link(_));
        let in_link = self.in_link();
        let is_kept = self.1.len() < DEPTH_MAX && !(is_link && in_link);
        let holder = if is_kept { holder } else { Holder::None };
        self.1.push(Frame { holder, children: Vec::new(), in_link: in_link || is_link });
    }

    fn close(&mut self) {
        let Some(Frame { holder, children, .. }) = self.1.pop() else { return };
        match holder {
            Holder::Marked(mark) => self.children().push(Inline::Marked(mark, children)),
            Holder::Link(href) => self.children().push(Inline::Link { href, children }),
            Holder::None => children.into_iter().for_each(|child| push(self.children(), child)),
        }
    }
}

/// Appends a node, merging adjacent text.
fn push(children: &mut Vec<Inline>, node: Inline) {
    match (children.last_mut(), node) {
        (_, Inline::Words(words)) if words.is_empty() => {}
        (Some(Inline::Words(last)), Inline::Words(words)) => last.push_str(&words),
        (_, node) => children.push(node),
    }
}

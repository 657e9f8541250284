//! Splits an archive's text into JSON objects: one per line as we write them, in an array, or spread over several
//! lines.
//!
//! # Failure
//!
//! Text that is not an object is returned up to the end of its line, for the caller to report.

use std::io::{self, BufRead};

use crate::line::LINE_BYTES_MAX;

/// A byte order mark, as found between concatenated files.
const MARK: &[u8] = b"\xef\xbb\xbf";

/// Reads one object after another.
#[derive(Debug)]
pub struct Objects<R> {
    from: R,
    /// Line of the next byte, from 1.
    line: u64,
}

/// Where in an object the next byte is.
#[derive(Debug, Default)]
struct Place {
    depth: usize,
    in_text: bool,
    escaped: bool,
    begins_line: bool,
}

#[derive(Debug, PartialEq, Eq)]
enum Next {
    Goes,
    /// This byte is the last.
    Ends,
    /// The object ended before this byte without being closed properly.
    Broke,
}

impl Place {
    fn step(&mut self, byte: u8) -> Next {
        let begins_line = std::mem::take(&mut self.begins_line);
        if self.in_text {
            match byte {
                // A JSON string cannot contain a line break, so the closing quote is missing.
                b'\n' => return Next::Broke,
                _ if self.escaped => self.escaped = false,
                b'\\' => self.escaped = true,
                b'"' => self.in_text = false,
                _ => {}
            }
            return Next::Goes;
        }
        match byte {
            b'"' => self.in_text = true,
            // Multi-line objects have indented content, so an unindented brace starts the next object.
            b'{' if begins_line => return Next::Broke,
            b'{' | b'[' => self.depth += 1,
            b'}' | b']' if self.depth <= 1 => return Next::Ends,
            b'}' | b']' => self.depth -= 1,
            b'\n' => self.begins_line = true,
            _ => {}
        }
        Next::Goes
    }
}

impl<R: BufRead> Objects<R> {
    pub const fn new(from: R) -> Self {
        Self { from, line: 1 }
    }

    /// The line that is read next.
    pub const fn line(&self) -> u64 {
        self.line
    }

    /// Skips to the next object; `None` at the end.
    fn begin(&mut self) -> io::Result<Option<u8>> {
        loop {
            let buffer = self.from.fill_buf()?;
            let Some(&byte) = buffer.first() else { return Ok(None) };
            let between = byte.is_ascii_whitespace() || b",[]".contains(&byte) || MARK.contains(&byte);
            if !between {
                return Ok(Some(byte));
            }
            self.line += u64::from(byte == b'\n');
            self.from.consume(1);
        }
    }

    /// Reads the next object into `text`; returns the line on which it begins, or `None` at the end. An object
    /// longer than [`LINE_BYTES_MAX`] is truncated past that limit.
    ///
    /// # Errors
    /// Any error from the reader.
    pub fn next(&mut self, text: &mut Vec<u8>) -> io::Result<Option<u64>> {
        text.clear();
        let Some(first) = self.begin()? else { return Ok(None) };
        let (begun, mut place) = (self.line, Place::default());
        while text.len() <= LINE_BYTES_MAX {
            let buffer = self.from.fill_buf()?;
            if buffer.is_empty() {
                break;
            }
            let mut next = Next::Goes;
            let mut taken = 0;
            for &byte in buffer {
                next = match (first, byte) {
                    (b'{', _) => place.step(byte),
                    (_, b'\n') => Next::Broke,
                    _ => Next::Goes,
                };
                if next == Next::Broke {
                    break;
                }
                taken += 1;
                self.line += u64::from(byte == b'\n');
                if next == Next::Ends {
                    break;
                }
            }
            text.extend_from_slice(&buffer[..taken]);
            self.from.consume(taken);
            if next != Next::Goes {
                break;
            }
        }
        Ok(Some(begun))
    }
}

#[cfg(test)]
mod tests {
    use std::io::BufReader;

    use super::*;

    fn objects(text: &str) -> Vec<(u64, String)> {
        let all = |buffer| {
            let mut objects = Objects::new(BufReader::with_capacity(buffer, text.as_bytes()));
            let (mut found, mut one) = (Vec::new(), Vec::new());
            while let Some(line) = objects.next(&mut one).expect("memory") {
                found.push((line, String::from_utf8(one.clone()).expect("UTF-8")));
            }
            found
        };
        assert_eq!(all(1), all(1 << 16), "{text}");
        all(7)
    }

    fn on(lines: &[(u64, &str)]) -> Vec<(u64, String)> {
        lines.iter().map(|(line, text)| (*line, (*text).to_owned())).collect()
    }

    #[test]
    fn objects_are_found_in_any_layout() {
        let (one, other) = (r#"{"a":"}\"[","b":[{}]}"#, r#"{"c":1}"#);
        for (text, lines) in [
            (format!("{one}\n{other}\n"), [1, 2]),
            (format!("{one},\n \t\n{other},"), [1, 3]),
            (format!("[{one},{other}]"), [1, 1]),
            (format!("[\n  {one},\n  {other}\n]\n"), [2, 3]),
            (format!("\u{feff}{one}\n\u{feff}{other}"), [1, 2]),
        ] {
            assert_eq!(objects(&text), on(&[(lines[0], one), (lines[1], other)]), "{text}");
        }
        let spread = "{\n  \"a\": [\n    {}\n  ]\n}";
        assert_eq!(objects(&format!("{spread}\n{spread}")), on(&[(1, spread), (6, spread)]));
        assert!(objects(" \n[]\n").is_empty());
    }

    #[test]
    fn reader_resumes_after_broken_line() {
        let next = r#"{"c":1}"#;
        for broken in [r#"{"a":"b}"#, "id,room,user", r#""text""#] {
            assert_eq!(objects(&format!("{broken}\n{next}")), on(&[(1, broken), (2, next)]), "{broken}");
        }
        assert_eq!(objects(&format!("{{\"a\":\n{next}")), on(&[(1, "{\"a\":\n"), (2, next)]));
        assert_eq!(objects("{\"a\":"), on(&[(1, "{\"a\":")]), "cut off");
    }
}

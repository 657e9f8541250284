//! Reads JSON files of any size, one element at a time.
//!
//! Exports differ in details from one version of a product to the next, so elements are read as plain values, and a
//! missing field reads as empty ([`hubbub_markup::fields`]).

use std::io::BufRead;

use serde_json::Value;

use super::input::{ConvertError, ExportFiles, decoded, text_of};

/// The largest element, such as a message with its replies.
const VALUE_BYTES_MAX: usize = 16 * 1024 * 1024;

/// Callback for each element. It receives `Null` for invalid JSON.
pub(super) type EachItem<'a> = dyn FnMut(Value) -> Result<(), ConvertError> + 'a;

/// A position in a JSON file.
pub(super) struct JsonReader {
    name: String,
    from: Box<dyn BufRead>,
    raw: Vec<u8>,
}

/// Finds the end of a value, byte by byte.
#[derive(Default)]
struct Scanner {
    depth: usize,
    in_text: bool,
    escaped: bool,
}

impl Scanner {
    /// How many of `bytes` belong to the value, if it ends among them.
    fn end_in(&mut self, bytes: &[u8]) -> Option<usize> {
        for (at, byte) in bytes.iter().enumerate() {
            match (self.in_text, byte) {
                (true, _) if self.escaped => self.escaped = false,
                (true, b'\\') => self.escaped = true,
                (true, b'"') if self.depth == 0 => return Some(at + 1),
                (_, b'"') => self.in_text = !self.in_text,
                (false, b'{' | b'[') => self.depth += 1,
                (false, b',' | b'}' | b']') if self.depth == 0 => return Some(at),
                (false, b'}' | b']') if self.depth == 1 => return Some(at + 1),
                (false, b'}' | b']') => self.depth -= 1,
                _ => {}
            }
        }
        None
    }
}

/// Parses a value, tolerating legacy code pages, the lone surrogates of truncated text, and escapes such as `\x0C`.
fn parse(raw: &[u8]) -> Value {
    let mended = || serde_json::from_str(&with_valid_escapes(&decoded(raw)));
    serde_json::from_slice(raw).or_else(|_| mended()).unwrap_or_default()
}

fn with_valid_escapes(json: &str) -> String {
    let unit = |text: &str| u16::from_str_radix(text.strip_prefix("\\u")?.get(..4)?, 16).ok();
    let (mut out, mut rest) = (String::new(), json);
    while let Some(at) = rest.find('\\') {
        out.push_str(&rest[..at]);
        rest = &rest[at..];
        if let Some(digits) = rest.strip_prefix("\\x") {
            out.push_str("\\u00");
            rest = digits;
            continue;
        }
        let (length, is_lone) = match (unit(rest), rest.get(6..).and_then(unit)) {
            (Some(0xd800..=0xdbff), Some(0xdc00..=0xdfff)) => (12, false),
            (Some(0xd800..=0xdfff), _) => (6, true),
            _ => (if rest.starts_with("\\\\") { 2 } else { 1 }, false),
        };
        out.push_str(if is_lone { "\u{fffd}" } else { &rest[..length] });
        rest = &rest[length..];
    }
    out + rest
}

impl JsonReader {
    pub(super) fn open(files: &dyn ExportFiles, name: &str) -> Result<Self, ConvertError> {
        Ok(Self { name: name.to_owned(), from: text_of(files, name)?, raw: Vec::new() })
    }

    fn damaged(&self, why: &str) -> ConvertError {
        ConvertError::damaged(&self.name, &why)
    }

    /// The next byte that is not white space or a separator; `None` at the end.
    fn peek(&mut self) -> Result<Option<u8>, ConvertError> {
        loop {
            let buffer = self.from.fill_buf().map_err(|error| ConvertError::damaged(&self.name, &error))?;
            let skipped =
                buffer.iter().take_while(|byte| byte.is_ascii_whitespace() || b",:".contains(byte)).count();
            let next = buffer.get(skipped).copied();
            self.from.consume(skipped);
            if next.is_some() || skipped == 0 {
                return Ok(next);
            }
        }
    }

    /// Consumes `byte` if it comes next.
    fn take(&mut self, byte: u8) -> Result<bool, ConvertError> {
        let is_next = self.peek()?.ok_or_else(|| self.damaged("it ends too early"))? == byte;
        self.from.consume(usize::from(is_next));
        Ok(is_next)
    }

    /// Passes over the next value, and keeps its bytes if `keep` is set and it is not too large.
    fn scan(&mut self, mut keep: bool) -> Result<(), ConvertError> {
        if matches!(self.peek()?, Some(b'}' | b']')) {
            return Err(self.damaged("a bracket is out of place"));
        }
        self.raw.clear();
        let mut scanner = Scanner::default();
        loop {
            let buffer = self.from.fill_buf().map_err(|error| ConvertError::damaged(&self.name, &error))?;
            if buffer.is_empty() {
                return Err(self.damaged("it ends too early"));
            }
            let end = scanner.end_in(buffer);
            let taken = end.unwrap_or(buffer.len());
            keep &= self.raw.len() + taken <= VALUE_BYTES_MAX;
            if keep {
                self.raw.extend_from_slice(&buffer[..taken])
            } else {
                self.raw.clear()
            }
            self.from.consume(taken);
            if end.is_some() {
                return Ok(());
            }
        }
    }

    /// The next value; `Null` if it is invalid or too large.
    pub(super) fn value(&mut self) -> Result<Value, ConvertError> {
        self.scan(true).map(|()| parse(&self.raw))
    }

    pub(super) fn skip(&mut self) -> Result<(), ConvertError> {
        self.scan(false)
    }

    /// Reads each element of the array that comes next. `null` counts as an empty one.
    pub(super) fn items(&mut self, each: &mut EachItem<'_>) -> Result<(), ConvertError> {
        self.elements(&mut |reader| each(reader.value()?))
    }

    /// Like [`Self::items`], for elements of any size: `each` must read or skip one.
    pub(super) fn elements(
        &mut self,
        each: &mut dyn FnMut(&mut Self) -> Result<(), ConvertError>,
    ) -> Result<(), ConvertError> {
        if self.peek()? == Some(b'n') {
            return self.skip();
        }
        if !self.take(b'[')? {
            return Err(self.damaged("a list was expected"));
        }
        while !self.take(b']')? {
            each(self)?;
        }
        Ok(())
    }

    /// Reads a file that is an array, or has one value after another.
    pub(super) fn all(mut self, each: &mut EachItem<'_>) -> Result<(), ConvertError> {
        while let Some(next) = self.peek()? {
            if next == b'[' { self.items(each)? } else { each(self.value()?)? }
        }
        Ok(())
    }

    /// Reads the object that comes next. `each` gets the name of every field, and must read or skip its value.
    pub(super) fn fields(
        &mut self,
        each: &mut dyn FnMut(&str, &mut Self) -> Result<(), ConvertError>,
    ) -> Result<(), ConvertError> {
        if !self.take(b'{')? {
            return Err(self.damaged("an object was expected"));
        }
        while !self.take(b'}')? {
            let name = self.value()?;
            each(name.as_str().ok_or_else(|| self.damaged("the name of a field was expected"))?, self)?;
        }
        Ok(())
    }

    /// Reads an object's fields other than `list`. Stops at `list` if the field `target` has been read.
    pub(super) fn head(mut self, list: &str, target: &str) -> Result<Value, ConvertError> {
        let mut head = serde_json::Map::new();
        self.take(b'{')?;
        while !self.take(b'}')? {
            let name = self.value()?.as_str().unwrap_or_default().to_owned();
            if name != list {
                head.insert(name, self.value()?);
            } else if head.contains_key(target) {
                break;
            } else {
                self.skip()?;
            }
        }
        Ok(head.into())
    }

    /// Reads each element of the field `list` of an object.
    pub(super) fn items_of(mut self, list: &str, each: &mut EachItem<'_>) -> Result<(), ConvertError> {
        self.fields(&mut |name, reader| if name == list { reader.items(each) } else { reader.skip() })
    }
}

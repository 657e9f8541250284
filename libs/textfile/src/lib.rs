//! Reads text files as common programs save them: with a byte order mark, in UTF-16, with Windows line endings.
//!
//! [`Decoder`] converts all of these to UTF-8 with `\n` line endings, in bounded memory. [`decode`] does the same
//! for a whole file, and rejects text in a code page, since the code page cannot be identified. Every file supplied
//! by an operator is read through this module.

use std::io::{self, Read};

/// Bytes read at once.
const CHUNK_BYTES: usize = 32 * 1024;

/// Why a file cannot be read as text.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NotText {
    /// A code page, or no text at all.
    #[error(
        "line {0} is not UTF-8 text: if the file is in an older encoding, such as Windows-1252, save it again as UTF-8"
    )]
    Utf8(u64),
    /// An incomplete UTF-16 character.
    #[error("the file is UTF-16 and cut off or damaged: save it again, best as UTF-8")]
    Utf16,
    /// UTF-32, detected from the first characters.
    #[error("the file is UTF-32: save it again as UTF-8")]
    Utf32,
}

impl From<NotText> for io::Error {
    fn from(error: NotText) -> Self {
        Self::new(io::ErrorKind::InvalidData, error)
    }
}

/// Reads a whole file's bytes as text.
///
/// # Errors
/// A sentence with the remedy when they are not text.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    let mut text = Vec::with_capacity(bytes.len());
    // Reading from memory cannot fail, so any error is a decoding error.
    let read = Decoder::new(bytes).read_to_end(&mut text);
    read.map_err(|error| error.downcast::<NotText>().unwrap_or(NotText::Utf16))?;
    String::from_utf8(text)
        .map_err(|error| NotText::Utf8(line_of(error.as_bytes(), error.utf8_error().valid_up_to())))
}

/// Decodes a file for a caller that needs bytes, such as PEM certificates. Anything that is not text is returned
/// unchanged.
#[must_use]
pub fn plain(bytes: Vec<u8>) -> Vec<u8> {
    decode(&bytes).map_or(bytes, String::into_bytes)
}

fn line_of(text: &[u8], at: usize) -> u64 {
    1 + text[..at].iter().filter(|byte| **byte == b'\n').count() as u64
}

#[derive(Debug, Clone, Copy)]
enum Form {
    Utf8,
    Utf16(fn([u8; 2]) -> u16),
}

/// Detects a file's encoding and the length of its byte order mark from its first bytes. UTF-16 without a mark is
/// recognised by a zero in the first or second byte, which other text never has.
fn form_of(begin: &[u8]) -> Result<(Form, usize), NotText> {
    Ok(match begin {
        [0xef, 0xbb, 0xbf, ..] => (Form::Utf8, 3),
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => return Err(NotText::Utf32),
        [0xff, 0xfe, ..] => (Form::Utf16(u16::from_le_bytes), 2),
        [0xfe, 0xff, ..] => (Form::Utf16(u16::from_be_bytes), 2),
        [1..=255, 0, 0, 0, ..] | [0, 0, 0, 1..=255, ..] => return Err(NotText::Utf32),
        [1..=255, 0, ..] => (Form::Utf16(u16::from_le_bytes), 0),
        [0, 1..=255, ..] => (Form::Utf16(u16::from_be_bytes), 0),
        _ => (Form::Utf8, 0),
    })
}

/// Reads text as UTF-8 with `\n` line endings. Invalid UTF-8 is passed through, so that the caller can report its
/// line number.
#[derive(Debug)]
pub struct Decoder<R> {
    inner: R,
    form: Option<Form>,
    /// Read and not decoded yet.
    raw: Vec<u8>,
    /// Decoded, and returned up to `consumed`.
    text: Vec<u8>,
    consumed: usize,
    after_return: bool,
}

impl<R: Read> Decoder<R> {
    /// Wraps `inner`, detecting its encoding.
    pub const fn new(inner: R) -> Self {
        Self { inner, form: None, raw: Vec::new(), text: Vec::new(), consumed: 0, after_return: false }
    }

    /// Reads until at least `least` undecoded bytes are buffered; `false` at the end of the file.
    fn fetch(&mut self, least: usize) -> io::Result<bool> {
        while self.raw.len() < least {
            let have = self.raw.len();
            self.raw.resize(have + CHUNK_BYTES, 0);
            let read = self.inner.read(&mut self.raw[have..]);
            self.raw.truncate(have + *read.as_ref().unwrap_or(&0));
            match read {
                Ok(0) => return Ok(false),
                Err(error) if error.kind() != io::ErrorKind::Interrupted => return Err(error),
                _ => {}
            }
        }
        Ok(true)
    }

    /// Decodes more input; `false` when none is left.
    fn decode(&mut self) -> io::Result<bool> {
        self.consumed = 0;
        self.text.clear();
        let form = if let Some(form) = self.form {
            form
        } else {
            self.fetch(4)?;
            let (form, mark) = form_of(&self.raw)?;
            self.raw.drain(..mark);
            *self.form.insert(form)
        };
        match form {
            Form::Utf8 => {
                let more = self.fetch(1)?;
                let raw = std::mem::take(&mut self.raw);
                self.put(&raw);
                self.raw = raw;
                self.raw.clear();
                Ok(more)
            }
            // A character has two bytes or four.
            Form::Utf16(unit) => {
                let more = self.fetch(4)?;
                self.put_utf16(unit, more)?;
                Ok(more || !self.text.is_empty())
            }
        }
    }

    fn put_utf16(&mut self, unit: fn([u8; 2]) -> u16, more: bool) -> io::Result<()> {
        let (pairs, odd) = self.raw.as_chunks::<2>();
        let mut units: Vec<u16> = pairs.iter().map(|pair| unit(*pair)).collect();
        let half = units.pop_if(|last| more && (0xd800..0xdc00).contains(last)).is_some();
        if !more && !odd.is_empty() {
            return Err(NotText::Utf16.into());
        }
        let text = String::from_utf16(&units).map_err(|_| NotText::Utf16)?;
        let left = odd.len() + if half { 2 } else { 0 };
        self.raw.drain(..self.raw.len() - left);
        self.put(text.as_bytes());
        Ok(())
    }

    /// Appends text, normalising `\r\n`, `\r` and `\n` to `\n`.
    fn put(&mut self, text: &[u8]) {
        if !self.after_return && !text.contains(&b'\r') {
            self.text.extend_from_slice(text);
            return;
        }
        for &byte in text {
            match byte {
                b'\n' if self.after_return => {}
                b'\r' => self.text.push(b'\n'),
                _ => self.text.push(byte),
            }
            self.after_return = byte == b'\r';
        }
    }
}

impl<R: Read> Read for Decoder<R> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.consumed == self.text.len() {
            if !self.decode()? {
                return Ok(0);
            }
        }
        let taken = out.len().min(self.text.len() - self.consumed);
        out[..taken].copy_from_slice(&self.text[self.consumed..self.consumed + taken]);
        self.consumed += taken;
        Ok(taken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TEXT: &str = "{\"é\": \"日本 🎉\"}\nsecond\n\nlast";

    fn utf16(text: &str, unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(unit).collect()
    }

    /// Returns one byte at a time.
    struct Slow<'a>(&'a [u8]);

    impl Read for Slow<'_> {
        fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
            let most = out.len().min(1);
            self.0.read(&mut out[..most])
        }
    }

    #[test]
    fn all_encodings_decode_to_same_text() {
        let windows = TEXT.replace('\n', "\r\n");
        let marked = format!("\u{feff}{windows}");
        let forms = [
            TEXT.into(),
            windows.clone().into_bytes(),
            TEXT.replace('\n', "\r").into_bytes(),
            marked.clone().into_bytes(),
            utf16(&marked, u16::to_le_bytes),
            utf16(&marked, u16::to_be_bytes),
            utf16(&windows, u16::to_le_bytes),
            utf16(TEXT, u16::to_be_bytes),
        ];
        for form in forms {
            assert_eq!(decode(&form).as_deref(), Ok(TEXT), "{form:?}");
            let mut slowly = String::new();
            Decoder::new(Slow(&form)).read_to_string(&mut slowly).expect("text");
            assert_eq!(slowly, TEXT, "{form:?}");
        }
    }

    #[test]
    fn long_text_survives_chunk_boundaries() {
        let long = "🎉é\r\n".repeat(CHUNK_BYTES);
        for shift in ["", "a", "ab"] {
            let text = format!("{shift}{long}");
            let expected = text.replace("\r\n", "\n");
            assert!(decode(text.as_bytes()).as_ref() == Ok(&expected));
            assert!(decode(&utf16(&format!("\u{feff}{text}"), u16::to_le_bytes)).as_ref() == Ok(&expected));
        }
    }

    #[test]
    fn short_files_are_decoded() {
        for (bytes, text) in [(&b""[..], ""), (b"a", "a"), (b"\n", "\n"), (b"\xef\xbb\xbf", ""), (b"\xff\xfe", "")]
        {
            assert_eq!(decode(bytes).as_deref(), Ok(text));
        }
        assert_eq!(decode(b"\xff\xfea\0").as_deref(), Ok("a"));
    }

    #[test]
    fn plain_decodes_text_and_passes_binary_through() {
        assert_eq!(plain(b"\xff\xfea\0\r\0\n\0".to_vec()), b"a\n");
        assert_eq!(plain(b"\x30\x82\xff".to_vec()), b"\x30\x82\xff");
    }

    #[test]
    fn non_text_is_refused_with_remedy() {
        assert_eq!(decode(b"a\r\ncaf\xe9\r\n"), Err(NotText::Utf8(2)), "a code page");
        assert_eq!(decode(b"\xff\xfea\0b"), Err(NotText::Utf16), "half a character");
        assert_eq!(decode(b"\xff\xfe\x00\xd8a\0"), Err(NotText::Utf16), "half a pair");
        assert_eq!(decode(b"\xff\xfe\x00\xd8"), Err(NotText::Utf16), "half a pair at the end");
        assert_eq!(decode(b"\xff\xfe\0\0a\0\0\0"), Err(NotText::Utf32));
        assert!(NotText::Utf8(2).to_string().contains("save it again as UTF-8"));
    }
}

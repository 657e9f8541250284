//! Backup frames: written whole, and parsed from bytes that arrive in chunks of any size.

use super::{error::Flaw, header::Header};

/// The first bytes of every backup in this format.
pub const MARK: &[u8; 16] = b"hubbub backup 1\n";
/// The first bytes of a backup in any format.
const ANY_MARK: &[u8] = b"hubbub backup ";
/// Kind and length.
const HEAD_BYTES: usize = 5;
/// Maximum content size of a frame. A batch of rows is at most 1 MiB plus the longest row.
pub const CONTENT_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Size of the last frame.
pub const END_BYTES: usize = HEAD_BYTES + 8;

/// What a frame holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// The backup's metadata.
    Header,
    /// Rows of a table.
    Rows,
    /// Digests of a table's rows.
    Digests,
    /// The hash and size of an uploaded file.
    File,
    /// Bytes of the file that was named last.
    Bytes,
    /// The total row count.
    End,
}

const KINDS: &[(Kind, u8)] = &[
    (Kind::Header, b'H'),
    (Kind::Rows, b'R'),
    (Kind::Digests, b'D'),
    (Kind::File, b'F'),
    (Kind::Bytes, b'B'),
    (Kind::End, b'E'),
];

/// A part of a backup.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    pub kind: Kind,
    pub content: Vec<u8>,
}

impl Frame {
    /// The bytes of a frame.
    ///
    /// # Panics
    /// When the content is larger than [`CONTENT_BYTES_MAX`], which no batch is.
    #[must_use]
    pub fn bytes(kind: Kind, content: &[u8]) -> Vec<u8> {
        assert!(content.len() <= CONTENT_BYTES_MAX, "a frame of {} bytes", content.len());
        let kind = KINDS.iter().find(|(known, _)| *known == kind).map_or(0, |(_, byte)| *byte);
        let length = u32::try_from(content.len()).unwrap_or(u32::MAX).to_le_bytes();
        [&[kind], length.as_slice(), content].concat()
    }

    /// Parses this frame as a header.
    ///
    /// # Errors
    /// [`Flaw::Damaged`] for any other kind of frame, [`Flaw::Newer`] for a header from a later release.
    pub fn header(&self) -> Result<Header, Flaw> {
        #[derive(serde::Deserialize)]
        struct Version {
            hubbub: String,
        }
        let wrong = Flaw::Damaged("its header cannot be read");
        if self.kind != Kind::Header {
            return Err(wrong);
        }
        match serde_json::from_slice::<Header>(&self.content) {
            Ok(header) if !header.schema.are_known() => Err(Flaw::Newer(format!(" ({})", header.hubbub))),
            Ok(header) if !header.tables.iter().all(super::Shape::is_sound) => Err(wrong),
            Ok(header) => Ok(header),
            Err(_) => Err(serde_json::from_slice::<Version>(&self.content)
                .map_or(wrong, |version| Flaw::Newer(format!(" ({})", version.hubbub)))),
        }
    }

    /// The number of store rows in this frame.
    #[must_use]
    pub fn rows(&self) -> u64 {
        let count = self.content.get(2..6).and_then(|bytes| bytes.try_into().ok()).map(u32::from_le_bytes);
        if self.kind == Kind::Rows { count.map_or(0, u64::from) } else { 0 }
    }
}

/// Splits a backup into frames.
#[derive(Debug, Default)]
pub struct Splitter {
    bytes: Vec<u8>,
    /// Where the next frame begins.
    at: usize,
    begun: bool,
    ended: bool,
}

impl Splitter {
    /// Adds the next chunk of bytes.
    pub fn push(&mut self, bytes: &[u8]) {
        self.bytes.drain(..std::mem::take(&mut self.at));
        self.bytes.extend_from_slice(bytes);
    }

    /// The next frame, once it has arrived in full.
    ///
    /// # Errors
    /// [`Flaw`]; all later calls fail too.
    pub fn next_frame(&mut self) -> Result<Option<Frame>, Flaw> {
        if !self.begun {
            let come = self.bytes.len().min(MARK.len());
            let same = |mark: &[u8]| self.bytes.iter().zip(mark).all(|(one, other)| one == other);
            match (same(MARK), same(ANY_MARK)) {
                (true, _) if come == MARK.len() => {}
                (_, true) if come < MARK.len() => return Ok(None),
                (_, true) => return Err(Flaw::Newer(String::new())),
                _ => return Err(Flaw::NoBackup),
            }
            (self.begun, self.at) = (true, MARK.len());
        }
        let rest = self.bytes.get(self.at..).unwrap_or_default();
        if self.ended {
            return if rest.is_empty() { Ok(None) } else { Err(Flaw::Damaged("something follows its end")) };
        }
        let Some((head, rest)) = rest.split_first_chunk::<HEAD_BYTES>() else { return Ok(None) };
        let [kind, length @ ..] = *head;
        let bytes = usize::try_from(u32::from_le_bytes(length)).unwrap_or(usize::MAX);
        let known = KINDS.iter().find(|(_, byte)| *byte == kind).filter(|_| bytes <= CONTENT_BYTES_MAX);
        let (kind, _) = *known.ok_or(Flaw::Damaged("a part is none of those there are"))?;
        let Some(content) = rest.get(..bytes) else { return Ok(None) };
        let frame = Frame { kind, content: content.to_vec() };
        self.at += HEAD_BYTES + bytes;
        self.ended = kind == Kind::End;
        Ok(Some(frame))
    }

    /// Checks at the end of the input that the backup is complete.
    ///
    /// # Errors
    /// [`Flaw::CutShort`], or [`Flaw::NoBackup`] for an empty file.
    pub const fn end(&self) -> Result<(), Flaw> {
        match (self.begun, self.ended) {
            (true, true) => Ok(()),
            (false, _) if self.bytes.is_empty() => Err(Flaw::NoBackup),
            _ => Err(Flaw::CutShort),
        }
    }
}

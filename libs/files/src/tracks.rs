//! Tells sound from video in the containers that hold either: Matroska, which includes WebM, and MP4.
//!
//! Only headers are read, wherever in the file they are. A file whose tracks cannot be read keeps its type.

use std::{fs::File, ops::Range, os::unix::fs::FileExt};

use crate::media_type::UNKNOWN;

/// Headers that are read of one file. Its tracks are described within the first few hundred.
const HEADERS_MAX: u32 = 10_000;
/// Segment, Tracks, TrackEntry, TrackType.
const MATROSKA_PATH: [[u8; 4]; 4] = [*b"\x18\x53\x80\x67", *b"\x16\x54\xae\x6b", *b"\0\0\0\xae", *b"\0\0\0\x83"];
const MP4_PATH: [[u8; 4]; 4] = [*b"moov", *b"trak", *b"mdia", *b"hdlr"];

struct Tracks<'a> {
    file: &'a File,
    is_mp4: bool,
    headers_left: u32,
    has_sound: bool,
    has_picture: bool,
}

impl Tracks<'_> {
    /// The big-endian number of `length` bytes at `at`.
    fn number(&self, at: u64, length: u64) -> Option<u64> {
        let mut bytes = [0; 8];
        self.file.read_exact_at(&mut bytes[usize::try_from(8_u64.checked_sub(length)?).ok()?..], at).ok()?;
        Some(u64::from_be_bytes(bytes))
    }

    fn name(&self, at: u64, length: u64) -> Option<[u8; 4]> {
        u32::try_from(self.number(at, length)?).ok().map(u32::to_be_bytes)
    }

    /// The name of the element at `at`, and where its content is. A recorder may leave the size open.
    fn header(&self, at: u64) -> Option<([u8; 4], Range<u64>)> {
        if self.is_mp4 {
            let (start, size) = match self.number(at, 4)? {
                0 => (at + 8, u64::MAX),
                1 => (at + 16, self.number(at + 8, 8)?),
                size => (at + 8, size),
            };
            return Some((self.name(at + 4, 4)?, start..at.saturating_add(size).max(start)));
        }
        // The first set bit gives the length of a name or a size.
        let length_at = |at: u64| self.number(at, 1).map(|first| u64::from(first.leading_zeros()) - 55);
        let size_at = at + length_at(at)?;
        let length = length_at(size_at)?;
        let (start, open) = (size_at + length, (1_u64 << (7 * length)) - 1);
        let size = self.number(size_at, length)? & open;
        Some((self.name(at, size_at - at)?, start..if size == open { u64::MAX } else { start + size }))
    }

    /// Notes the kind of each track that `path` leads to.
    fn read(&mut self, within: Range<u64>, path: &[[u8; 4]]) -> Option<()> {
        let Some((wanted, below)) = path.split_first() else {
            let (kind, sound, pictures) = if self.is_mp4 {
                (self.name(within.start + 8, 4)?, *b"soun", [*b"vide", *b"pict"])
            } else {
                (
                    self.name(within.start, within.end.checked_sub(within.start)?)?,
                    [0, 0, 0, 2],
                    [[0, 0, 0, 1], [0, 0, 0, 3]],
                )
            };
            self.has_sound |= kind == sound;
            self.has_picture |= pictures.contains(&kind);
            return Some(());
        };
        let mut at = within.start;
        while at < within.end {
            self.headers_left = self.headers_left.checked_sub(1)?;
            let (name, content) = self.header(at)?;
            at = content.end.min(within.end);
            if name == *wanted {
                self.read(content.start..at, below)?;
                // Only tracks repeat, so the recording after their list is not read.
                if ![MATROSKA_PATH[2], MP4_PATH[1]].contains(wanted) {
                    break;
                }
            }
        }
        Some(())
    }
}

/// The type of a file whose first bytes are `head`, and by these alone would be `by_head`.
pub(crate) fn media_type(by_head: &'static str, head: &[u8], file: &File) -> &'static str {
    let is_mp4 = head.get(4..8) == Some(b"ftyp");
    let (sound, video) = match by_head {
        "video/mp4" | "audio/mp4" | UNKNOWN if is_mp4 => ("audio/mp4", "video/mp4"),
        "video/quicktime" if is_mp4 => ("audio/mp4", by_head),
        "video/webm" | UNKNOWN if head.starts_with(b"\x1a\x45\xdf\xa3") => ("audio/webm", "video/webm"),
        "video/x-matroska" => ("audio/x-matroska", by_head),
        _ => return by_head,
    };
    let mut tracks = Tracks { file, is_mp4, headers_left: HEADERS_MAX, has_sound: false, has_picture: false };
    let size = file.metadata().map_or(0, |metadata| metadata.len());
    let is_read = tracks.read(0..size, if is_mp4 { &MP4_PATH } else { &MATROSKA_PATH }).is_some();
    if tracks.has_picture {
        video
    } else if tracks.has_sound && is_read {
        sound
    } else {
        by_head
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn damaged_container_keeps_its_type(rest in prop::collection::vec(any::<u8>(), 0..60)) {
            for start in [&b"\x1a\x45\xdf\xa3\x80\x18\x53\x80\x67"[..], b"\0\0\0\x08ftyp\0\0\0\x01moov"] {
                let (bytes, file) = ([start, &rest[..]].concat(), tempfile::tempfile().expect("a file"));
                file.write_all_at(&bytes, 0).expect("space");
                prop_assert_eq!(media_type(UNKNOWN, &bytes, &file), UNKNOWN);
            }
        }
    }
}

//! Byte ranges of open files, readable as separate files.

use std::{
    collections::VecDeque,
    fs::File,
    io::{self, Read, Seek, SeekFrom},
    os::unix::fs::FileExt as _,
    sync::Arc,
};

/// A byte range of an open file.
#[derive(Debug, Clone)]
pub(super) struct Stretch {
    file: Arc<File>,
    start: u64,
    pub(super) length: u64,
    /// Where the next read begins, counted from `start`.
    position: u64,
}

impl Stretch {
    pub(super) const fn new(file: Arc<File>, start: u64, length: u64) -> Self {
        Self { file, start, length, position: 0 }
    }

    pub(super) fn whole(file: File) -> io::Result<Self> {
        let length = file.metadata()?.len();
        Ok(Self::new(Arc::new(file), 0, length))
    }

    /// `None` if the part does not lie within this stretch.
    pub(super) fn part(&self, at: u64, length: u64) -> Option<Self> {
        (at.checked_add(length)? <= self.length).then(|| Self::new(self.file.clone(), self.start + at, length))
    }

    pub(super) fn has_at(&self, at: u64, magic: &[u8]) -> bool {
        let mut bytes = vec![0; magic.len()];
        self.part(at, magic.len() as u64).is_some_and(|mut part| part.read_exact(&mut bytes).is_ok())
            && bytes == magic
    }
}

impl Read for Stretch {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let needed =
            usize::try_from(self.length.saturating_sub(self.position)).unwrap_or(usize::MAX).min(out.len());
        if needed == 0 {
            return Ok(0);
        }
        let read = self.file.read_at(&mut out[..needed], self.start + self.position)?;
        self.position += read as u64;
        if read == 0 { Err(io::ErrorKind::UnexpectedEof.into()) } else { Ok(read) }
    }
}

impl Seek for Stretch {
    fn seek(&mut self, to: SeekFrom) -> io::Result<u64> {
        let position = match to {
            SeekFrom::Start(at) => Some(at),
            SeekFrom::End(by) => self.length.checked_add_signed(by),
            SeekFrom::Current(by) => self.position.checked_add_signed(by),
        };
        self.position = position.ok_or(io::ErrorKind::InvalidInput)?;
        Ok(self.position)
    }
}

/// Concatenated byte ranges.
pub(super) struct Joined(pub(super) VecDeque<Stretch>);

impl Read for Joined {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.0.front().is_some_and(|first| first.position >= first.length) {
            self.0.pop_front();
        }
        self.0.front_mut().map_or(Ok(0), |first| first.read(out))
    }
}

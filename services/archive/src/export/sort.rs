//! Sorts any number of lines: runs are sorted in memory, written to a temporary file and merged from there.
//!
//! # Invariants
//!
//! * Memory is bounded by [`RUN_BYTES_MAX`] while lines are added, and by one buffer per run while they are read: a
//!   100 GB archive has 1,600 runs, and so 100 MiB of buffers.

use std::{
    cmp::Reverse,
    collections::BinaryHeap,
    fs::File,
    io::{self, BufRead, BufReader, Read, Write},
    os::unix::fs::FileExt,
    path::PathBuf,
    sync::Arc,
};

/// Bytes of lines sorted in memory at once.
pub const RUN_BYTES_MAX: usize = 64 * 1024 * 1024;
/// Memory overhead per line: its key and value are separate allocations.
const LINE_BYTES: usize = 64;
/// Buffer of a run that is being merged.
const BUFFER_BYTES: usize = 64 * 1024;

type KeyedLine = (Vec<u8>, Vec<u8>);

/// Sorts lines by key.
#[derive(Debug)]
pub struct Sorter {
    folder: PathBuf,
    run_bytes_max: usize,
    lines: Vec<KeyedLine>,
    bytes: usize,
    file: Option<Arc<File>>,
    written: u64,
    runs: Vec<(u64, u64)>,
}

impl Sorter {
    /// A sorter whose file, if one is needed, is in `folder`.
    #[must_use]
    pub fn new(folder: PathBuf, run_bytes_max: usize) -> Self {
        Self { folder, run_bytes_max, lines: Vec::new(), bytes: 0, file: None, written: 0, runs: Vec::new() }
    }

    /// Adds a line.
    ///
    /// # Errors
    /// When the file cannot be written.
    pub fn put(&mut self, key: Vec<u8>, line: Vec<u8>) -> io::Result<()> {
        self.bytes += key.len() + line.len() + LINE_BYTES;
        self.lines.push((key, line));
        if self.bytes >= self.run_bytes_max { self.spill() } else { Ok(()) }
    }

    fn spill(&mut self) -> io::Result<()> {
        let file = match &self.file {
            Some(file) => file.clone(),
            None => self.file.insert(Arc::new(tempfile::tempfile_in(&self.folder)?)).clone(),
        };
        self.lines.sort_unstable();
        let begin = self.written;
        let mut out = io::BufWriter::with_capacity(1 << 20, &*file);
        for (key, line) in self.lines.drain(..) {
            for part in [key, line] {
                let length = u32::try_from(part.len()).map_err(|_| io::ErrorKind::InvalidData)?;
                out.write_all(&length.to_le_bytes())?;
                out.write_all(&part)?;
                self.written += 4 + u64::from(length);
            }
        }
        out.flush()?;
        self.bytes = 0;
        self.runs.push((begin, self.written));
        Ok(())
    }

    /// Ends the input.
    ///
    /// # Errors
    /// When the file cannot be written or read.
    pub fn sorted(mut self) -> io::Result<OrderedLines> {
        let Some(file) = self.file.clone() else {
            self.lines.sort_unstable();
            return Ok(OrderedLines { memory: self.lines.into_iter(), runs: Vec::new(), next: BinaryHeap::new() });
        };
        if !self.lines.is_empty() {
            self.spill()?;
        }
        let open = |(at, end)| BufReader::with_capacity(BUFFER_BYTES, Run { file: file.clone(), at, end });
        let mut sorted = OrderedLines {
            memory: Vec::new().into_iter(),
            runs: self.runs.into_iter().map(open).collect(),
            next: BinaryHeap::new(),
        };
        for run in 0..sorted.runs.len() {
            sorted.refill(run)?;
        }
        Ok(sorted)
    }
}

/// A sorted part of the file.
#[derive(Debug)]
struct Run {
    file: Arc<File>,
    at: u64,
    end: u64,
}

impl Read for Run {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let left = usize::try_from(self.end - self.at).unwrap_or(usize::MAX);
        let count = left.min(out.len());
        let read = self.file.read_at(&mut out[..count], self.at)?;
        self.at += read as u64;
        Ok(read)
    }
}

/// The lines in order.
#[derive(Debug)]
pub struct OrderedLines {
    memory: std::vec::IntoIter<KeyedLine>,
    runs: Vec<BufReader<Run>>,
    next: BinaryHeap<Reverse<(KeyedLine, usize)>>,
}

impl OrderedLines {
    /// Reads the next line of a run, unless it has ended.
    fn refill(&mut self, run: usize) -> io::Result<()> {
        let from = &mut self.runs[run];
        if from.fill_buf()?.is_empty() {
            return Ok(());
        }
        let (key, line) = (read_part(from)?, read_part(from)?);
        self.next.push(Reverse(((key, line), run)));
        Ok(())
    }
}

impl Iterator for OrderedLines {
    type Item = io::Result<Vec<u8>>;

    fn next(&mut self) -> Option<io::Result<Vec<u8>>> {
        if let Some((_, line)) = self.memory.next() {
            return Some(Ok(line));
        }
        let Reverse(((_, line), run)) = self.next.pop()?;
        Some(self.refill(run).map(|()| line))
    }
}

fn read_part(from: &mut impl Read) -> io::Result<Vec<u8>> {
    let mut length = [0; 4];
    from.read_exact(&mut length)?;
    let mut bytes = vec![0; usize::try_from(u32::from_le_bytes(length)).unwrap_or(usize::MAX)];
    from.read_exact(&mut bytes)?;
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sorted(run_bytes_max: usize) -> Vec<Vec<u8>> {
        let mut sorter = Sorter::new(std::env::temp_dir(), run_bytes_max);
        for number in (0..1_000_u32).map(|number| number * 7_919 % 1_000) {
            let key = format!("{number:05}").into_bytes();
            sorter.put(key.clone(), key).expect("a temporary folder");
        }
        sorter.sorted().expect("a temporary folder").map(|line| line.expect("our own file")).collect()
    }

    #[test]
    fn lines_are_sorted_in_memory_and_on_disk() {
        let expected: Vec<_> = (0..1_000).map(|number| format!("{number:05}").into_bytes()).collect();
        assert_eq!(sorted(usize::MAX), expected);
        assert_eq!(sorted(5_000), expected);
        assert_eq!(sorted(1), expected);
    }
}

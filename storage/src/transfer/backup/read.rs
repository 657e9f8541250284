//! Reads a backup on its own thread and sends its parts to the task that writes them into a store.

use std::io::Read;

use tokio::sync::mpsc;

use super::{
    damage::Damage,
    error::Flaw,
    frame::{Frame, Kind, Splitter},
    header::Header,
    inspection::Inspection,
};
use crate::transfer::{cell::Cell, digest::Digests, packed::unpack, shape::Shape};

/// Bytes per read.
const READ_BYTES: usize = 256 * 1024;
/// Size of the table index and row count that precede the rows.
const PREFIX_BYTES: usize = 6;

/// A part of a backup, with the number of its table.
#[derive(Debug)]
pub(super) enum Part {
    Header(Box<Header>),
    Rows(usize, Vec<Vec<Cell>>),
    Digests(usize, Vec<Vec<Cell>>),
    /// The last one.
    End,
}

/// Sends all parts, or the error, to `to`; ends early if the receiver is gone.
pub(super) fn read(mut backup: impl Read, to: &mpsc::Sender<Result<Part, Flaw>>) {
    if let Err(flaw) = parts(&mut backup, |part| to.blocking_send(Ok(part)).is_ok()) {
        let _ = to.blocking_send(Err(flaw));
    }
}

fn parts(backup: &mut impl Read, mut give: impl FnMut(Part) -> bool) -> Result<(), Flaw> {
    let mut frames = Splitter::default();
    let mut buffer = vec![0; READ_BYTES];
    let mut tables: Option<Vec<Shape>> = None;
    let mut rows = 0;
    loop {
        while let Some(frame) = frames.next_frame()? {
            let part = match (frame.kind, &tables) {
                (Kind::Header, None) => {
                    let header = frame.header()?;
                    tables = Some(header.tables.clone());
                    Part::Header(Box::new(header))
                }
                (Kind::Rows, Some(tables)) => {
                    let (table, found) = unpacked(&frame, |table| tables.get(table).cloned())?;
                    rows += found.len() as u64;
                    Part::Rows(table, found)
                }
                (Kind::Digests, Some(tables)) => {
                    let (table, found) = unpacked(&frame, |table| tables.get(table).map(|_| Digests::shape()))?;
                    Part::Digests(table, found)
                }
                // File content is not restored into the store.
                (Kind::File | Kind::Bytes, Some(_)) => continue,
                (Kind::End, Some(_)) if frame.content == rows.to_le_bytes() => Part::End,
                _ => return Err(Flaw::Damaged("a part is not where it belongs")),
            };
            // The end is sent only once it is certain that nothing follows it.
            if !matches!(part, Part::End) && !give(part) {
                return Ok(());
            }
        }
        let read = backup.read(&mut buffer)?;
        if read == 0 {
            frames.end()?;
            give(Part::End);
            return Ok(());
        }
        frames.push(buffer.get(..read).unwrap_or_default());
    }
}

/// Finds the damage of a store in the frames of its backup.
#[derive(Debug, Default)]
pub struct FrameInspection(Inspection);

impl FrameInspection {
    /// Inspects a frame of the backup that has `header`.
    ///
    /// # Errors
    /// The frame's rows cannot be read.
    pub fn add(&mut self, header: &Header, frame: &Frame) -> Result<(), Flaw> {
        if frame.kind == Kind::Rows {
            let (table, rows) = unpacked(frame, |table| header.tables.get(table).cloned())?;
            self.0.add(&header.tables[table], &rows);
        }
        Ok(())
    }

    #[must_use]
    pub fn finish(self) -> Damage {
        self.0.finish()
    }
}

fn unpacked(frame: &Frame, shape: impl FnOnce(usize) -> Option<Shape>) -> Result<(usize, Vec<Vec<Cell>>), Flaw> {
    let wrong = || Flaw::Damaged("its rows cannot be read");
    let (prefix, rows) = frame.content.split_first_chunk::<PREFIX_BYTES>().ok_or_else(wrong)?;
    let [t0, t1, c0, c1, c2, c3] = *prefix;
    let table = usize::from(u16::from_le_bytes([t0, t1]));
    let count = usize::try_from(u32::from_le_bytes([c0, c1, c2, c3])).map_err(|_| wrong())?;
    let shape = shape(table).ok_or_else(wrong)?;
    Ok((table, unpack(&shape, count, rows).ok_or_else(wrong)?))
}

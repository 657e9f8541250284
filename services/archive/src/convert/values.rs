//! Ids, hashes and reactions in the form that lines have.

use std::io::{self, BufRead as _, BufReader};

use sha2::{Digest as _, Sha256};

use super::input::{ConvertError, ExportFiles};
use crate::{line::Reaction, names::hex};

/// A short, stable id for something that has none.
pub(super) fn digest(text: &str) -> String {
    hex(&Sha256::digest(text)[..10])
}

/// The SHA-256 and the size of a file of the export.
pub(super) fn hash_of(files: &dyn ExportFiles, name: &str) -> Result<(String, u64), ConvertError> {
    let damaged = |error: io::Error| ConvertError::damaged(name, &error);
    let (mut from, mut hash, mut size) =
        (BufReader::with_capacity(1 << 16, files.open(name).map_err(damaged)?), Sha256::new(), 0);
    loop {
        let bytes = from.fill_buf().map_err(damaged)?;
        let length = bytes.len();
        if length == 0 {
            return Ok((hex(&hash.finalize()), size));
        }
        hash.update(bytes);
        from.consume(length);
        size += length as u64;
    }
}

/// Reactions with one emoji: one per `named` user, plus anonymous ones up to `count` (default 1).
pub(super) fn reactions(emoji: &str, named: Vec<String>, count: Option<u64>) -> Vec<Reaction> {
    let unnamed =
        u32::try_from(count.unwrap_or(1).saturating_sub(named.len() as u64)).ok().filter(|count| *count > 0);
    let reaction = |user, count| Reaction { emoji: emoji.trim_matches(':').to_owned(), user, count };
    named
        .into_iter()
        .map(|user| reaction(Some(user), None))
        .chain(unnamed.map(|count| reaction(None, Some(count))))
        .collect()
}

//! Reads the files that `mongodump` writes: BSON documents, one after another.
//!
//! A document becomes a JSON value, with times as milliseconds, and ids and binary data as text. The `bson` crate
//! would add six dependencies for this.

use std::io::{self, BufRead as _, BufReader, Read as _};

use base64::{Engine as _, engine::general_purpose::STANDARD};
use serde_json::Value;

use super::{
    input::{ConvertError, ExportFiles},
    json::EachItem,
};
use crate::names::hex;

/// MongoDB's own limit.
const DOCUMENT_BYTES_MAX: usize = 16 * 1024 * 1024 + 16 * 1024;
const DEPTH_MAX: usize = 100;

fn take<'a>(bytes: &mut &'a [u8], count: usize) -> Option<&'a [u8]> {
    bytes.split_off(..count)
}

fn array<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    take(bytes, N)?.try_into().ok()
}

fn length(bytes: &mut &[u8]) -> Option<usize> {
    i32::from_le_bytes(array(bytes)?).try_into().ok()
}

fn name(bytes: &mut &[u8]) -> Option<String> {
    let name = take(bytes, bytes.iter().position(|byte| *byte == 0)? + 1)?;
    Some(String::from_utf8_lossy(&name[..name.len() - 1]).into_owned())
}

/// The fields of a document, given without its length.
fn fields(mut bytes: &[u8], depth: usize) -> Option<Vec<(String, Value)>> {
    let mut fields = Vec::new();
    loop {
        let [kind] = array(&mut bytes).filter(|_| depth < DEPTH_MAX)?;
        if kind == 0 {
            return Some(fields);
        }
        fields.push((name(&mut bytes)?, value(kind, &mut bytes, depth)?));
    }
}

fn value(kind: u8, bytes: &mut &[u8], depth: usize) -> Option<Value> {
    Some(match kind {
        0x01 => f64::from_le_bytes(array(bytes)?).into(),
        0x02 | 0x0d | 0x0e => {
            let length = length(bytes)?;
            String::from_utf8_lossy(take(bytes, length)?.split_last()?.1).into()
        }
        0x03 | 0x04 => {
            let length = length(bytes)?.checked_sub(4)?;
            let fields = fields(take(bytes, length)?, depth + 1)?.into_iter();
            if kind == 0x03 { fields.collect() } else { fields.map(|(_, item)| item).collect() }
        }
        0x05 => {
            let length = length(bytes)?;
            STANDARD.encode(&take(bytes, length + 1)?[1..]).into()
        }
        0x06 | 0x0a | 0x7f | 0xff => Value::Null,
        0x07 => hex(take(bytes, 12)?).into(),
        0x08 => (array(bytes)? != [0]).into(),
        0x09 | 0x11 | 0x12 => i64::from_le_bytes(array(bytes)?).into(),
        0x0b => name(bytes).zip(name(bytes))?.0.into(),
        0x10 => i32::from_le_bytes(array(bytes)?).into(),
        0x13 => take(bytes, 16).map(|_| Value::Null)?,
        _ => return None,
    })
}

/// Reads each document of a file. One that is invalid is given as `Null`; a missing file has none.
pub(super) fn documents(files: &dyn ExportFiles, file: &str, each: &mut EachItem<'_>) -> Result<(), ConvertError> {
    if files.size(file).is_none() {
        return Ok(());
    }
    let damaged = |error: io::Error| ConvertError::damaged(file, &error);
    let (mut from, mut bytes) = (BufReader::new(files.open(file).map_err(damaged)?), Vec::new());
    while !from.fill_buf().map_err(damaged)?.is_empty() {
        let mut head = [0; 4];
        from.read_exact(&mut head).map_err(damaged)?;
        let length = length(&mut &head[..]).filter(|length| (5..=DOCUMENT_BYTES_MAX).contains(length));
        bytes.resize(length.ok_or_else(|| ConvertError::damaged(file, &"it is not BSON"))? - 4, 0);
        from.read_exact(&mut bytes).map_err(damaged)?;
        each(fields(&bytes, 0).map(Value::from_iter).unwrap_or_default())?;
    }
    Ok(())
}

//! Opens archives, plain or gzipped according to their extension.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use anyhow::{Context, Result};
use flate2::read::MultiGzDecoder;

pub(crate) fn open(file: &Path) -> Result<Box<dyn Read>> {
    let opened = File::open(file).with_context(|| format!("cannot open {}", file.display()))?;
    Ok(match file.extension() {
        Some(extension) if extension == "gz" => Box::new(MultiGzDecoder::new(opened)),
        _ => Box::new(opened),
    })
}

/// The file name without its folder.
pub(crate) fn name(file: &Path) -> String {
    file.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

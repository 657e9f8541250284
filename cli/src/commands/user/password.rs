//! Reads a password from a file or the terminal.

use std::{
    io::{self, Read},
    path::PathBuf,
};

use hubbub::failure::Failure;
use hubbub_archive::textfile;

/// Largest password file, in bytes: 256 characters of four bytes, a mark and the ends of some lines fit.
const PASSWORD_FILE_BYTES_MAX: u64 = 2_048;

/// The password in a file, without the ends of its line.
pub(super) fn read_password(path: &PathBuf) -> Result<String, Failure> {
    let unread = |error: io::Error| Failure::unread(path, &error);
    let mut bytes = Vec::new();
    let source: Box<dyn Read> = if path.as_os_str() == "-" {
        Box::new(io::stdin())
    } else {
        Box::new(std::fs::File::open(path).map_err(unread)?)
    };
    source.take(PASSWORD_FILE_BYTES_MAX).read_to_end(&mut bytes).map_err(unread)?;
    password(&bytes).map_err(|why| Failure::Failed(format!("{}: {why}", path.display())))
}

/// Blanks belong to a password; other lines do not, and are a mistake when there is something in them.
pub(super) fn password(file: &[u8]) -> Result<String, String> {
    let text = textfile::decode(file).map_err(|error| error.to_string())?;
    let line = text.trim_matches('\n');
    match line.contains('\n') {
        true => Err("there are several lines, and a password is one: leave the others out".to_owned()),
        false => Ok(line.to_owned()),
    }
}

//! Reads a password from a file or the terminal.

use std::{
    io::{self, Read},
    path::PathBuf,
};

use hubbub_base::failure::Failure;
use hubbub_textfile as textfile;

/// Maximum size of a password file, in bytes: enough for 256 four-byte characters, a byte order mark and a few line
/// endings.
const PASSWORD_FILE_BYTES_MAX: u64 = 2_048;

/// Reads a password from a file, without line endings.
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

/// Spaces are part of the password. Empty lines around it are ignored; a second non-empty line is an error.
pub(super) fn password(file: &[u8]) -> Result<String, String> {
    let text = textfile::decode(file).map_err(|error| error.to_string())?;
    let line = text.trim_matches('\n');
    match line.contains('\n') {
        true => Err("the password must be a single line: remove the other lines".to_owned()),
        false => Ok(line.to_owned()),
    }
}

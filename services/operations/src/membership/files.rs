//! Helpers for membership files: error messages, PEM and hexadecimal.

use std::{fs, io, os::unix::fs::PermissionsExt as _, path::Path};

use hubbub_base::failure::Failure;
use hubbub_disk as disk;
use rustls::pki_types::pem::{self, SectionKind};

/// Characters on a line of PEM (RFC 7468).
const PEM_LINE: usize = 64;

pub(super) fn make_directory(path: &Path) -> Result<(), Failure> {
    disk::make_folder(path).map_err(|error| write_failure(path, &error))
}

pub(super) fn write_failure(path: &Path, error: &io::Error) -> Failure {
    Failure::Failed(format!("cannot write {}: make it writable for this user ({error})", path.display()))
}

pub(super) fn damaged(path: &Path) -> Failure {
    Failure::Damaged(format!(
        "{} is missing or damaged: restore it from a backup, or remove the node and join anew with an empty --data-dir",
        path.display()
    ))
}

/// The text of a file; `None` when there is none.
pub(super) fn read_text(path: &Path) -> Result<Option<String>, Failure> {
    match fs::read_to_string(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) if error.kind() == io::ErrorKind::InvalidData => Err(damaged(path)),
        Err(error) => Err(Failure::Failed(format!("cannot read {}: {error}", path.display()))),
    }
}

/// Replaces `path` atomically and durably.
pub(super) fn write_private(path: &Path, bytes: &[u8]) -> io::Result<()> {
    disk::replace(path, bytes).map(drop)
}

/// Revokes the access for other users that Kubernetes grants when it mounts a volume.
pub(super) fn keep_private(directory: &Path, names: &[&str]) {
    for path in names.iter().map(|name| directory.join(name)) {
        let is_open = fs::metadata(&path).is_ok_and(|file| file.permissions().mode() & 0o077 != 0);
        if is_open && let Err(error) = fs::set_permissions(&path, fs::Permissions::from_mode(0o600)) {
            tracing::warn!(%error, "other users can read {}: set its mode to 600", path.display());
        }
    }
}

/// The sections of `label` in a PEM file.
pub(super) fn read_pem(path: &Path, label: &str) -> Result<Vec<Vec<u8>>, Failure> {
    let text = read_text(path)?.ok_or_else(|| damaged(path))?;
    let kind = SectionKind::try_from(label.as_bytes()).map_err(|_| damaged(path))?;
    let mut sections = Vec::new();
    let mut rest = text.as_bytes();
    while let Some((found, der)) = pem::from_buf(&mut rest).map_err(|_| damaged(path))? {
        if found == kind {
            sections.push(der);
        }
    }
    if sections.is_empty() { Err(damaged(path)) } else { Ok(sections) }
}

/// `sections` as PEM.
pub(super) fn to_pem(label: &str, sections: &[impl AsRef<[u8]>]) -> String {
    use base64::Engine as _;
    let mut text = String::new();
    for section in sections {
        let body = base64::engine::general_purpose::STANDARD.encode(section);
        text += &format!("-----BEGIN {label}-----\n");
        for line in body.as_bytes().chunks(PEM_LINE) {
            text.push_str(&String::from_utf8_lossy(line));
            text.push('\n');
        }
        text += &format!("-----END {label}-----\n");
    }
    text
}

pub(super) fn to_hex(bytes: &[u8; 32]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

pub(super) fn from_hex(text: &str) -> Option<[u8; 32]> {
    let digits = text.as_bytes();
    if digits.len() != 64 {
        return None;
    }
    let mut bytes = [0; 32];
    for (byte, pair) in bytes.iter_mut().zip(digits.chunks(2)) {
        *byte = u8::from_str_radix(std::str::from_utf8(pair).ok()?, 16).ok()?;
    }
    Some(bytes)
}

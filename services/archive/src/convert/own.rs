//! Hubbub's own archives and exports. They need no conversion, so this only verifies and counts them.

use std::collections::{BTreeMap, HashSet};

use hubbub_protocol::time::Timestamp;
use serde::{Deserialize, Serialize};

use super::{
    input::{ConvertError, ExportFiles, text_of},
    jsonl::Objects,
    output::Output,
    preview::{Counter, Preview},
    values::hash_of,
};
use crate::line::Entry;

/// The name of an export's list of files.
pub const MANIFEST: &str = "manifest.json";
/// The name of the archive in an export.
pub const ARCHIVE: &str = "archive.jsonl";
/// The folder of an export's files, each named by its hash.
pub const FILES: &str = "files/";

/// What an export holds.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// `hubbub-export` for a community, `hubbub-personal-data` for an account.
    pub format: String,
    /// The format version, currently 1.
    pub version: u32,
    /// The name of the community or the account.
    pub name: String,
    pub created_at: Timestamp,
    /// Every other file.
    pub files: Vec<ManifestEntry>,
}

/// A file of an export.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ManifestEntry {
    /// Its path in the export.
    pub path: String,
    /// Its size in bytes.
    pub size: u64,
    pub sha256: String,
}

/// Verifies the export in the folder `root`, spools its files, and returns the name of its archive.
pub(super) fn verify(out: &mut Output<'_>, root: &str) -> Result<String, ConvertError> {
    let name = format!("{root}{MANIFEST}");
    let manifest: Manifest = serde_json::from_reader(text_of(out.files, &name)?)
        .map_err(|error| ConvertError::damaged(&name, &error))?;
    if manifest.version != 1 {
        return Err(ConvertError(
            "this export is from a later version of Hubbub: upgrade this node, and import again".to_owned(),
        ));
    }
    for entry in &manifest.files {
        let name = format!("{root}{}", entry.path);
        if entry.path != ARCHIVE && !entry.path.starts_with(FILES) {
            // Opening it keeps it from being listed again as unknown.
            if out.files.open(&name).is_ok() {
                out.preview.leave_out_file(
                    "the export's pages, `settings.json` and audit log, which are only for reading",
                    &name,
                );
            }
            continue;
        }
        if hash_of(out.files, &name)?.0 != entry.sha256 {
            return Err(ConvertError::damaged(&name, &"its hash is not that in the manifest"));
        }
        if entry.path != ARCHIVE {
            out.preview.file_bytes += entry.size;
            out.spool.content(Vec::new(), &entry.sha256, &name).map_err(|error| ConvertError::disk(&error))?;
        }
    }
    out.preview.name = manifest.name;
    Ok(format!("{root}{ARCHIVE}"))
}

/// Counts the content of archives for the preview.
pub(super) fn count(files: &dyn ExportFiles, names: &[String], preview: &mut Preview) -> Result<(), ConvertError> {
    let (mut counter, mut rooms, mut people, mut text) =
        (Counter::default(), BTreeMap::new(), HashSet::new(), Vec::new());
    for name in names {
        let mut objects = Objects::new(text_of(files, name)?);
        while let Some(number) = objects.next(&mut text).map_err(|error| ConvertError::damaged(name, &error))? {
            let wrong = |error| {
                ConvertError(format!(
                    "`{name}`, line {number}: {error}: correct or remove that line, then import again"
                ))
            };
            match Entry::read(&text).map_err(wrong)? {
                Entry::Message(line) => {
                    counter.add(&line, preview);
                    people.extend(line.people().map(str::to_owned));
                }
                Entry::Room(room) => _ = rooms.insert(room.room.clone(), *room),
                Entry::Person(person) => _ = people.insert(person.person),
                Entry::Emoji(_) => preview.emoji += 1,
                Entry::Content(piece) => preview.file_bytes += piece.data.len() as u64,
                Entry::Title(_) | Entry::Community(_) | Entry::Policy(_) => {}
            }
        }
    }
    preview.people = people.len() as u64;
    counter.finish(rooms.values(), preview);
    Ok(())
}

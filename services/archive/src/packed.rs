//! Opens an export: a folder, a zip or tar file, a gzipped file or a plain one.
//!
//! # Invariants
//!
//! * A name from an archive is never used as a path: members are read in place, or from unnamed temporary files.
//! * Links are not followed.
//! * An archive that unpacks to more than [`unpacked_max`] is refused.

mod code_pages;
mod stretch;

use std::{
    collections::{BTreeMap, HashMap, HashSet},
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Read},
    os::unix::{ffi::OsStrExt as _, fs::FileExt as _},
    path::{Path, PathBuf},
    sync::Arc,
};

use flate2::{
    CrcReader,
    read::{DeflateDecoder, MultiGzDecoder},
};
use zip::{CompressionMethod, ZipArchive, result::ZipError};

use self::{
    code_pages::CodePage,
    stretch::{Joined, Stretch},
};
use crate::convert::{
    input::{ConvertError, ExportFiles, decoded, is_media_of, split_name},
    rocket_chat::{GRID_COLLECTIONS, grid_files},
    slack::listed_names,
};

/// Files of one export, at some 300 bytes of memory each.
const FILES_MAX: usize = 500_000;
/// Maximum folder nesting depth.
const FOLDER_DEPTH_MAX: usize = 32;

/// The limit on unpacked bytes. Chat exports compress 10:1 to 30:1, a zip bomb about 1000:1.
const fn unpacked_max(packed: u64) -> u64 {
    packed.saturating_mul(200).saturating_add(256 << 20)
}

fn bomb(name: &str) -> ConvertError {
    ConvertError(format!(
        "`{name}` unpacks to far more than an export of its size could: if you trust it, unpack it yourself and import the folder"
    ))
}

/// A member of a zip file, which fails at its end unless it has the size and checksum of its header.
struct Checked {
    from: CrcReader<io::Take<Box<dyn Read>>>,
    crc32: u32,
}

impl Read for Checked {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        match self.from.read(out)? {
            0 if !out.is_empty() && (self.from.crc().sum() != self.crc32 || self.from.get_ref().limit() > 0) => {
                Err(io::Error::other("its checksum is wrong"))
            }
            read => Ok(read),
        }
    }
}

#[derive(Debug)]
enum Member {
    Path(PathBuf),
    /// Uncompressed byte ranges, read in order.
    Plain(Vec<Stretch>),
    Zipped {
        bytes: Stretch,
        is_deflated: bool,
        crc32: u32,
    },
}

/// The files of an export.
#[derive(Debug)]
pub(crate) struct Packed {
    /// Where temporary files go.
    scratch: PathBuf,
    /// A single temporary file for all unpacked data, so that many archives cannot exhaust file descriptors.
    spilled: Option<(Arc<File>, u64)>,
    names: Vec<String>,
    /// Files with non-UTF-8 names, held until the code page can be guessed from all of them.
    undecoded: Vec<(Vec<u8>, u64, Member)>,
    members: HashMap<String, (u64, Member)>,
    /// Bytes that may still be unpacked.
    budget: u64,
    /// Links, which were not followed.
    pub(crate) links: Vec<String>,
    /// The inner archives that have been tried, each with its error.
    pub(crate) tried: BTreeMap<String, Option<ConvertError>>,
}

impl ExportFiles for Packed {
    fn names(&self) -> &[String] {
        &self.names
    }

    fn size(&self, name: &str) -> Option<u64> {
        self.members.get(name).map(|(size, _)| *size)
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn Read>> {
        let (size, member) = self.members.get(name).ok_or_else(|| io::Error::other("it is missing"))?;
        Ok(match member {
            Member::Path(path) => Box::new(File::open(path)?),
            Member::Plain(stretches) => Box::new(Joined(stretches.iter().cloned().collect())),
            Member::Zipped { bytes, is_deflated, crc32 } => {
                let from: Box<dyn Read> = if *is_deflated {
                    Box::new(DeflateDecoder::new(bytes.clone()))
                } else {
                    Box::new(bytes.clone())
                };
                Box::new(Checked { from: CrcReader::new(from.take(*size)), crc32: *crc32 })
            }
        })
    }
}

impl Packed {
    /// Opens the export at `path`, whose original name is `name`.
    pub(crate) fn open(path: &Path, name: &str, scratch: &Path) -> Result<Self, ConvertError> {
        let unread = |error: io::Error| ConvertError(format!("cannot read `{name}`: {error}"));
        let mut packed = Self {
            scratch: scratch.to_owned(),
            spilled: None,
            names: Vec::new(),
            undecoded: Vec::new(),
            members: HashMap::new(),
            budget: 0,
            links: Vec::new(),
            tried: BTreeMap::new(),
        };
        if path.is_dir() {
            packed.add_folder(path, b"", 0)?;
            packed.settle()?;
            packed.budget = unpacked_max(packed.members.values().map(|(size, _)| size).sum());
        } else {
            let file = Stretch::whole(File::open(path).map_err(unread)?).map_err(unread)?;
            packed.budget = unpacked_max(file.length);
            if !packed.add_file(file, name, "")? {
                packed.add_media_beside(path, name)?;
            }
            packed.settle()?;
        }
        Ok(packed)
    }

    fn add(&mut self, name: &[u8], size: u64, member: Member) -> Result<(), ConvertError> {
        if self.members.len() + self.undecoded.len() >= FILES_MAX {
            return Err(ConvertError(format!("the export has more than {FILES_MAX} files: import it in parts")));
        }
        // Many programs write UTF-8 names without setting the zip flag.
        let Ok(name) = str::from_utf8(name) else {
            self.undecoded.push((name.to_vec(), size, member));
            return Ok(());
        };
        let name = name.replace('\\', "/").replace("/./", "/").trim_start_matches("./").to_owned();
        // macOS adds a file of attributes beside each real one.
        if !split_name(&name).1.starts_with("._") && self.members.insert(name.clone(), (size, member)).is_none() {
            self.names.push(name);
        }
        Ok(())
    }

    fn decode_names(&mut self) -> Result<(), ConvertError> {
        let undecoded = std::mem::take(&mut self.undecoded);
        let listed = if undecoded.is_empty() { HashSet::new() } else { listed_names(self) };
        let page = CodePage::of(undecoded.iter().map(|(name, ..)| &name[..]), &listed);
        undecoded
            .into_iter()
            .try_for_each(|(name, size, member)| self.add(page.decode(&name).as_bytes(), size, member))
    }

    /// Completes the list of names after files were added.
    fn settle(&mut self) -> Result<(), ConvertError> {
        self.decode_names()?;
        self.names.retain(|name| self.members.contains_key(name));
        self.add_grid_files()?;
        self.names.sort_unstable();
        self.names.dedup();
        Ok(())
    }

    fn add_folder(&mut self, folder: &Path, prefix: &[u8], depth: usize) -> Result<(), ConvertError> {
        let unread = |error: io::Error| ConvertError(format!("cannot read `{}`: {error}", folder.display()));
        for entry in fs::read_dir(folder).map_err(unread)? {
            let entry = entry.map_err(unread)?;
            let (name, about) =
                ([prefix, entry.file_name().as_bytes()].concat(), entry.metadata().map_err(unread)?);
            if about.is_file() {
                self.add(&name, about.len(), Member::Path(entry.path()))?;
            } else if about.is_dir() && depth < FOLDER_DEPTH_MAX {
                self.add_folder(&entry.path(), &[&name[..], b"/"].concat(), depth + 1)?;
            } else {
                self.links.push(decoded(&name).into_owned());
            }
        }
        Ok(())
    }

    /// Adds the exporter's media folders next to a single file. No other path on the machine is reachable.
    fn add_media_beside(&mut self, file: &Path, name: &str) -> Result<(), ConvertError> {
        let (names, parent) = (self.names.clone(), file.parent().filter(|parent| !parent.as_os_str().is_empty()));
        for entry in fs::read_dir(parent.unwrap_or(Path::new("."))).into_iter().flatten().flatten() {
            let folder = entry.file_name().to_string_lossy().into_owned();
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) && is_media_of(name, &folder) {
                // It may be a folder of that name that has nothing to do with the export.
                drop(self.add_folder(&entry.path(), format!("{folder}/").as_bytes(), 1));
            }
        }
        self.decode_names()?;
        self.names = names;
        self.links.clear();
        Ok(())
    }

    /// Copies unpacked bytes to the temporary file.
    fn spill(&mut self, name: &str, from: impl Read) -> Result<Stretch, ConvertError> {
        let disk = |error: io::Error| ConvertError::disk(&error);
        let (file, start) = match self.spilled.clone() {
            Some(spilled) => spilled,
            None => (Arc::new(tempfile::tempfile_in(&self.scratch).map_err(disk)?), 0),
        };
        let (mut from, mut end) = (BufReader::with_capacity(1 << 18, from), start);
        loop {
            let bytes = from.fill_buf().map_err(|error| ConvertError::damaged(name, &error))?;
            let length = bytes.len();
            if length == 0 {
                self.spilled = Some((file.clone(), end));
                return Ok(Stretch::new(file, start, end - start));
            }
            self.budget = self.budget.checked_sub(length as u64).ok_or_else(|| bomb(name))?;
            file.write_all_at(bytes, end).map_err(disk)?;
            from.consume(length);
            end += length as u64;
        }
    }

    /// Adds a whole file, or its members if it is an archive. Returns whether it is one.
    fn add_file(&mut self, mut file: Stretch, name: &str, prefix: &str) -> Result<bool, ConvertError> {
        let mut inner = name;
        if file.has_at(0, b"\x1f\x8b") {
            file = self.spill(name, MultiGzDecoder::new(file))?;
            // `a.log.gz` does not replace an `a.log` beside it.
            inner = name.strip_suffix(".gz").filter(|inner| !self.members.contains_key(*inner)).unwrap_or(name);
        }
        if file.has_at(0, b"PK\x03\x04") || file.has_at(0, b"PK\x05\x06") {
            self.add_zip(&file, name, prefix).map(|()| true)
        } else if file.has_at(257, b"ustar") {
            self.add_tar(&file, name, prefix).map(|()| true)
        } else if [&b"BZh"[..], b"\xfd7zXZ", b"\x28\xb5\x2f\xfd", b"7z\xbc\xaf", b"Rar!"]
            .iter()
            .any(|magic| file.has_at(0, magic))
        {
            Err(ConvertError(format!(
                "`{name}` is packed in a way that Hubbub does not read: unpack it, and import the folder"
            )))
        } else {
            self.add(inner.as_bytes(), file.length, Member::Plain(vec![file])).map(|()| false)
        }
    }

    fn add_zip(&mut self, file: &Stretch, name: &str, prefix: &str) -> Result<(), ConvertError> {
        let damaged = |error: ZipError| ConvertError::damaged(name, &error);
        let mut zip = ZipArchive::new(BufReader::new(file.clone())).map_err(damaged)?;
        for index in 0..zip.len() {
            let entry = zip.by_index_raw(index).map_err(damaged)?;
            let (inner, method) = ([prefix.as_bytes(), entry.name_raw()].concat(), entry.compression());
            if entry.is_symlink() {
                self.links.push(decoded(&inner).into_owned());
            } else if entry.encrypted()
                || ![CompressionMethod::Stored, CompressionMethod::Deflated].contains(&method)
            {
                return Err(ConvertError(format!(
                    "`{name}` is encrypted, or packed in an unusual way: unpack it, and import the folder"
                )));
            } else if !entry.is_dir() {
                self.budget = self.budget.checked_sub(entry.size()).ok_or_else(|| bomb(name))?;
                let bytes = file.part(entry.data_start().unwrap_or_default(), entry.compressed_size());
                let bytes = bytes.ok_or_else(|| ConvertError::damaged(name, &"it ends too early"))?;
                let is_deflated = method == CompressionMethod::Deflated;
                self.add(&inner, entry.size(), Member::Zipped { bytes, is_deflated, crc32: entry.crc32() })?;
            }
        }
        Ok(())
    }

    fn add_tar(&mut self, file: &Stretch, name: &str, prefix: &str) -> Result<(), ConvertError> {
        let damaged = |error: io::Error| ConvertError::damaged(name, &error);
        for entry in tar::Archive::new(file.clone()).entries_with_seek().map_err(damaged)? {
            let entry = entry.map_err(damaged)?;
            let (inner, kind) =
                ([prefix.as_bytes(), &entry.path_bytes()[..]].concat(), entry.header().entry_type());
            let bytes = file.part(entry.raw_file_position(), entry.size());
            let bytes = bytes.ok_or_else(|| ConvertError::damaged(name, &"it ends too early"))?;
            if kind.is_file() {
                self.add(&inner, bytes.length, Member::Plain(vec![bytes]))?;
            } else if kind.is_symlink() || kind.is_hard_link() {
                self.links.push(decoded(&inner).into_owned());
            }
        }
        Ok(())
    }

    /// Replaces the archives among `names` with their files, and returns whether any was replaced. One that cannot be
    /// unpacked stays as it is.
    pub(crate) fn unpack<'a>(&mut self, names: impl Iterator<Item = &'a String>) -> Result<bool, ConvertError> {
        const ENDINGS: [&str; 9] = [".zip", ".gz", ".tgz", ".tar", ".bz2", ".xz", ".zst", ".7z", ".rar"];
        let mut is_changed = false;
        for name in names.filter(|name| ENDINGS.iter().any(|end| name.to_ascii_lowercase().ends_with(end))) {
            if self.tried.contains_key(name) {
                continue;
            }
            let before = (self.names.len(), self.undecoded.len());
            let bytes = ExportFiles::open(self, name).map_err(|error| ConvertError::damaged(name, &error));
            let (file, member) = (bytes.and_then(|bytes| self.spill(name, bytes)), self.members.remove(name));
            let error = file.and_then(|file| self.add_file(file, name, &format!("{name}/"))).err();
            if error.is_some() {
                self.names.drain(before.0..).for_each(|added| _ = self.members.remove(&added));
                self.undecoded.truncate(before.1);
                self.members.extend(member.map(|member| (name.clone(), member)));
            }
            is_changed |= error.is_none();
            self.tried.insert(name.clone(), error);
        }
        self.settle().map(|()| is_changed)
    }

    /// Replaces the chunks in which a Rocket.Chat dump keeps uploads with files.
    fn add_grid_files(&mut self) -> Result<(), ConvertError> {
        let disk = |error: io::Error| ConvertError::disk(&error);
        let collections: Vec<String> =
            self.names.extract_if(.., |name| GRID_COLLECTIONS.contains(&split_name(name).1)).collect();
        for name in collections {
            let file = Arc::new(tempfile::tempfile_in(&self.scratch).map_err(disk)?);
            let (mut chunks, mut start) = (BTreeMap::<String, BTreeMap<u64, Stretch>>::new(), 0);
            grid_files(self, &name, |id, number, bytes| {
                file.write_all_at(bytes, start).map_err(disk)?;
                let chunk = Stretch::new(file.clone(), start, bytes.len() as u64);
                chunks.entry(id.to_owned()).or_default().insert(number, chunk);
                start += bytes.len() as u64;
                Ok(())
            })?;
            for (id, chunks) in chunks {
                let size = chunks.values().map(|chunk| chunk.length).sum();
                self.add(format!("{name}/{id}").as_bytes(), size, Member::Plain(chunks.into_values().collect()))?;
            }
        }
        Ok(())
    }
}

//! Opens an export: a folder, a zip or tar file, a gzipped file or a plain one.
//!
//! # Invariants
//!
//! * A name from an archive is never used as a path: members are read where they lie, or from unnamed temporary files.
//! * Links are not followed.
//! * An archive that unpacks to more than [`unpacked_max`] is refused.

use std::{
    collections::{BTreeMap, HashMap, VecDeque},
    fs::{self, File},
    io::{self, BufRead as _, BufReader, Read, Seek as _, Write as _},
    os::unix::fs::FileExt as _,
    path::{Path, PathBuf},
    sync::Arc,
};

use flate2::{
    CrcReader,
    read::{DeflateDecoder, MultiGzDecoder},
};
use zip::{CompressionMethod, ZipArchive, result::ZipError};

use crate::convert::{
    input::{ConvertError, ExportFiles, decoded, is_media, split_name},
    rocket_chat::{GRID_COLLECTIONS, grid_files},
};

/// Files of one export, at some 300 bytes of memory each.
const FILES_MAX: usize = 500_000;
/// Archives within one export, and folders within each other.
const NESTED_MAX: usize = 100;
const FOLDER_DEPTH_MAX: usize = 32;

/// Chat exports pack to a tenth or a thirtieth; a bomb to a thousandth.
const fn unpacked_max(packed: u64) -> u64 {
    packed.saturating_mul(200).saturating_add(256 << 20)
}

fn bomb(name: &str) -> ConvertError {
    ConvertError(format!(
        "`{name}` unpacks to far more than an export of its size could: if you trust it, unpack it yourself and import the folder"
    ))
}

/// A stretch of an open file.
#[derive(Debug, Clone)]
struct Stretch {
    file: Arc<File>,
    start: u64,
    length: u64,
}

impl Stretch {
    fn whole(file: File) -> io::Result<Self> {
        Ok(Self { length: file.metadata()?.len(), file: Arc::new(file), start: 0 })
    }

    fn starts_with(&self, at: u64, magic: &[u8]) -> bool {
        let mut bytes = vec![0; magic.len()];
        self.file.read_exact_at(&mut bytes, self.start + at).is_ok() && bytes == magic
    }
}

impl Read for Stretch {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        let wanted = usize::try_from(self.length).unwrap_or(usize::MAX).min(out.len());
        let read = self.file.read_at(&mut out[..wanted], self.start)?;
        if read == 0 && wanted > 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        (self.start, self.length) = (self.start + read as u64, self.length - read as u64);
        Ok(read)
    }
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
    /// Stretches that follow each other.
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
    names: Vec<String>,
    members: HashMap<String, (u64, Member)>,
    /// Bytes that may still be unpacked.
    budget: u64,
    /// Links, which were not followed.
    pub(crate) links: Vec<String>,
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

struct Joined(VecDeque<Stretch>);

impl Read for Joined {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        while self.0.front().is_some_and(|first| first.length == 0) {
            self.0.pop_front();
        }
        self.0.front_mut().map_or(Ok(0), |first| first.read(out))
    }
}

impl Packed {
    /// Opens the export at `path`, which its owner calls `name`.
    pub(crate) fn open(path: &Path, name: &str, scratch: &Path) -> Result<Self, ConvertError> {
        let unread = |error: io::Error| ConvertError(format!("cannot read `{name}`: {error}"));
        let mut packed = Self {
            scratch: scratch.to_owned(),
            names: Vec::new(),
            members: HashMap::new(),
            budget: 0,
            links: Vec::new(),
        };
        if path.is_dir() {
            packed.add_folder(path, "", 0)?;
            packed.budget = unpacked_max(packed.members.values().map(|(size, _)| size).sum());
        } else {
            let file = Stretch::whole(File::open(path).map_err(unread)?).map_err(unread)?;
            packed.budget = unpacked_max(file.length);
            if !packed.add_file(file, name, "")? {
                packed.add_media_beside(path)?;
            }
        }
        packed.names.sort_unstable();
        packed.add_grid_files()?;
        Ok(packed)
    }

    fn add(&mut self, name: &str, size: u64, member: Member) -> Result<(), ConvertError> {
        let name = name.replace('\\', "/").replace("/./", "/").trim_start_matches("./").to_owned();
        if self.members.len() >= FILES_MAX {
            return Err(ConvertError(format!("the export has more than {FILES_MAX} files: import it in parts")));
        }
        // macOS adds a file of attributes beside each real one.
        if !split_name(&name).1.starts_with("._") && self.members.insert(name.clone(), (size, member)).is_none() {
            self.names.push(name);
        }
        Ok(())
    }

    fn add_folder(&mut self, folder: &Path, prefix: &str, depth: usize) -> Result<(), ConvertError> {
        let unread = |error: io::Error| ConvertError(format!("cannot read `{}`: {error}", folder.display()));
        for entry in fs::read_dir(folder).map_err(unread)? {
            let entry = entry.map_err(unread)?;
            let (name, about) =
                (format!("{prefix}{}", entry.file_name().to_string_lossy()), entry.metadata().map_err(unread)?);
            if about.is_file() {
                self.add(&name, about.len(), Member::Path(entry.path()))?;
            } else if about.is_dir() && depth < FOLDER_DEPTH_MAX {
                self.add_folder(&entry.path(), &format!("{name}/"), depth + 1)?;
            } else {
                self.links.push(name);
            }
        }
        Ok(())
    }

    /// A single file may refer to what its exporter has put beside it, and to nothing else on the machine.
    fn add_media_beside(&mut self, file: &Path) -> Result<(), ConvertError> {
        let (names, parent) = (self.names.clone(), file.parent().filter(|parent| !parent.as_os_str().is_empty()));
        for entry in fs::read_dir(parent.unwrap_or(Path::new("."))).into_iter().flatten().flatten() {
            let folder = format!("{}/", entry.file_name().to_string_lossy());
            if entry.file_type().is_ok_and(|kind| kind.is_dir()) && (is_media(&folder) || folder == "data/") {
                // It may be a folder of that name that has nothing to do with the export.
                drop(self.add_folder(&entry.path(), &folder, 1));
            }
        }
        self.names = names;
        self.links.clear();
        Ok(())
    }

    /// Copies unpacked bytes to a temporary file.
    fn spill(&mut self, name: &str, from: impl Read) -> Result<Stretch, ConvertError> {
        let disk = |error: io::Error| ConvertError::disk(&error);
        let (mut file, mut from) =
            (tempfile::tempfile_in(&self.scratch).map_err(disk)?, BufReader::with_capacity(1 << 18, from));
        loop {
            let bytes = from.fill_buf().map_err(|error| ConvertError::damaged(name, &error))?;
            let length = bytes.len();
            if length == 0 {
                return Stretch::whole(file).map_err(disk);
            }
            self.budget = self.budget.checked_sub(length as u64).ok_or_else(|| bomb(name))?;
            file.write_all(bytes).map_err(disk)?;
            from.consume(length);
        }
    }

    /// Adds a whole file, or its members if it is an archive. Returns whether it is one.
    fn add_file(&mut self, mut file: Stretch, name: &str, prefix: &str) -> Result<bool, ConvertError> {
        let mut inner = name;
        if file.starts_with(0, b"\x1f\x8b") {
            (file, inner) = (self.spill(name, MultiGzDecoder::new(file))?, name.trim_end_matches(".gz"));
        }
        if file.starts_with(0, b"PK\x03\x04") || file.starts_with(0, b"PK\x05\x06") {
            self.add_zip(&file, name, prefix).map(|()| true)
        } else if file.starts_with(257, b"ustar") {
            self.add_tar(&file, name, prefix).map(|()| true)
        } else if [&b"BZh"[..], b"\xfd7zXZ", b"\x28\xb5\x2f\xfd", b"7z\xbc\xaf", b"Rar!"]
            .iter()
            .any(|magic| file.starts_with(0, magic))
        {
            Err(ConvertError(format!(
                "`{name}` is packed in a way that Hubbub does not read: unpack it, and import the folder"
            )))
        } else {
            self.add(inner, file.length, Member::Plain(vec![file])).map(|()| false)
        }
    }

    fn add_zip(&mut self, file: &Stretch, name: &str, prefix: &str) -> Result<(), ConvertError> {
        let damaged = |error: ZipError| ConvertError::damaged(name, &error);
        let mut zip = ZipArchive::new(BufReader::new(&*file.file)).map_err(damaged)?;
        for index in 0..zip.len() {
            let entry = zip.by_index_raw(index).map_err(damaged)?;
            // Many programs write names in UTF-8 without saying so.
            let (inner, method) = (format!("{prefix}{}", decoded(entry.name_raw())), entry.compression());
            if entry.is_symlink() {
                self.links.push(inner);
            } else if entry.encrypted()
                || ![CompressionMethod::Stored, CompressionMethod::Deflated].contains(&method)
            {
                return Err(ConvertError(format!(
                    "`{name}` is encrypted, or packed in an unusual way: unpack it, and import the folder"
                )));
            } else if !entry.is_dir() {
                self.budget = self.budget.checked_sub(entry.size()).ok_or_else(|| bomb(name))?;
                let bytes = Stretch {
                    start: entry.data_start().unwrap_or_default(),
                    length: entry.compressed_size(),
                    ..file.clone()
                };
                self.add(
                    &inner,
                    entry.size(),
                    Member::Zipped {
                        bytes,
                        is_deflated: method == CompressionMethod::Deflated,
                        crc32: entry.crc32(),
                    },
                )?;
            }
        }
        Ok(())
    }

    fn add_tar(&mut self, file: &Stretch, name: &str, prefix: &str) -> Result<(), ConvertError> {
        let damaged = |error: io::Error| ConvertError::damaged(name, &error);
        (&*file.file).rewind().map_err(damaged)?;
        for entry in tar::Archive::new(&*file.file).entries_with_seek().map_err(damaged)? {
            let entry = entry.map_err(damaged)?;
            let (inner, kind) = (format!("{prefix}{}", decoded(&entry.path_bytes())), entry.header().entry_type());
            let bytes = Stretch { start: entry.raw_file_position(), length: entry.size(), ..file.clone() };
            if bytes.start.saturating_add(bytes.length) > file.length {
                return Err(ConvertError::damaged(name, &"it ends too early"));
            } else if kind.is_file() {
                self.add(&inner, bytes.length, Member::Plain(vec![bytes]))?;
            } else if kind.is_symlink() || kind.is_hard_link() {
                self.links.push(inner);
            }
        }
        Ok(())
    }

    /// Unpacks the archives among the files. Returns whether there were any.
    pub(crate) fn unpack_nested(&mut self) -> Result<bool, ConvertError> {
        let is_archive = |name: &&String| {
            [".zip", ".gz", ".tgz", ".tar"].iter().any(|end| name.to_ascii_lowercase().ends_with(end))
        };
        let nested: Vec<String> = self.names.iter().filter(is_archive).cloned().collect();
        if nested.len() > NESTED_MAX {
            return Err(ConvertError(format!(
                "this holds more than {NESTED_MAX} archives: unpack them, and import the folder"
            )));
        }
        for name in &nested {
            let file = self
                .spill(name, ExportFiles::open(self, name).map_err(|error| ConvertError::damaged(name, &error))?)?;
            self.members.remove(name);
            self.names.retain(|other| other != name);
            self.add_file(file, name, &format!("{name}/"))?;
        }
        self.names.sort_unstable();
        self.add_grid_files()?;
        Ok(!nested.is_empty())
    }

    /// Makes files of the chunks in which a Rocket.Chat dump keeps uploads.
    fn add_grid_files(&mut self) -> Result<(), ConvertError> {
        let disk = |error: io::Error| ConvertError::disk(&error);
        let collections: Vec<String> =
            self.names.iter().filter(|name| GRID_COLLECTIONS.contains(&split_name(name).1)).cloned().collect();
        for name in collections {
            let file = Arc::new(tempfile::tempfile_in(&self.scratch).map_err(disk)?);
            let (mut chunks, mut start) = (BTreeMap::<String, BTreeMap<u64, Stretch>>::new(), 0);
            grid_files(self, &name, |id, number, bytes| {
                (&*file).write_all(bytes).map_err(disk)?;
                chunks
                    .entry(id.to_owned())
                    .or_default()
                    .insert(number, Stretch { file: file.clone(), start, length: bytes.len() as u64 });
                start += bytes.len() as u64;
                Ok(())
            })?;
            for (id, chunks) in chunks {
                let size = chunks.values().map(|chunk| chunk.length).sum();
                self.add(&format!("{name}/{id}"), size, Member::Plain(chunks.into_values().collect()))?;
            }
        }
        self.names.sort_unstable();
        Ok(())
    }
}

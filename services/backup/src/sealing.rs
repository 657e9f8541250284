//! Encrypts a backup with a passphrase in the `age` format (age-encryption.org/v1), so the `age` tool can decrypt
//! it too.
//!
//! A key derived from the passphrase with scrypt wraps the file key. The file key encrypts the content in 64 KiB
//! chunks with ChaCha20-Poly1305. Chunks are numbered and the last one is marked, so any modification, reordering
//! or truncation is detected.
//!
//! # Failure
//!
//! A file that cannot be opened yields an [`OpenError`], a modified chunk `InvalidData`, and a missing end
//! `UnexpectedEof`. A modified last chunk is indistinguishable from a truncated one: both yield `UnexpectedEof`
//! with [`UnfitEnd`] as the cause.

use std::{
    fmt,
    fs::File,
    io::{self, BufRead, ErrorKind, Read, Write},
    path::Path,
};

use base64::{Engine, engine::general_purpose::STANDARD_NO_PAD as BASE64};
use hubbub_base::failure::Failure;
use hubbub_storage::transfer::backup::UnfitEnd;
use hubbub_textfile as textfile;
use ring::{
    aead::{Aad, CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey},
    hkdf, hmac,
};

/// The first bytes of an encrypted file.
pub const MAGIC: &[u8] = b"age-encryption.org/v1\n";
/// Hashed with the salt, so that the key serves no other purpose.
const LABEL: &[u8] = b"age-encryption.org/v1/scrypt";
/// The scrypt work factor, as a power of two. Each guess costs 128 MiB of memory and a few tenths of a second.
const WORK: u8 = 17;
/// The highest work factor accepted from a file: 1 GiB.
const WORK_MAX: u8 = 20;
const CHUNK_BYTES: usize = 64 * 1024;
const TAG_BYTES: usize = 16;
/// Longest line of the header; ours have 64 characters at most.
const LINE_BYTES_MAX: u64 = 200;
/// Maximum size of a passphrase file.
const FILE_BYTES_MAX: u64 = 16 * 1024;

/// A passphrase, never shown.
#[derive(Clone)]
pub struct Passphrase(String);

impl fmt::Debug for Passphrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Passphrase")
    }
}

impl Passphrase {
    /// Wraps `text`; `None` if it is empty.
    #[must_use]
    pub fn new(text: &str) -> Option<Self> {
        (!text.is_empty()).then(|| Self(text.to_owned()))
    }

    /// The plain text, for passing to the node that will encrypt the backup.
    #[must_use]
    pub fn expose(&self) -> &str {
        &self.0
    }

    /// Reads the first line of `file`; `-` is standard input.
    ///
    /// # Errors
    /// The file is unreadable, not text, or empty.
    pub fn read(file: &Path) -> Result<Self, Failure> {
        let unread = |error: io::Error| Failure::unread(file, &error);
        let source: Box<dyn Read> = if file.as_os_str() == "-" {
            Box::new(io::stdin())
        } else {
            Box::new(File::open(file).map_err(unread)?)
        };
        let mut bytes = Vec::new();
        source.take(FILE_BYTES_MAX).read_to_end(&mut bytes).map_err(unread)?;
        let text = textfile::decode(&bytes).map_err(|error| unread(error.into()))?;
        let empty = || format!("the first line of {} is empty: write the passphrase there", file.display());
        Self::new(text.lines().next().unwrap_or_default()).ok_or_else(|| Failure::Usage(empty()))
    }

    /// Derives the key that wraps the file key.
    fn key(&self, salt: &[u8], work: u8) -> Option<LessSafeKey> {
        let params = scrypt::Params::new(work, 8, 1).ok()?;
        let mut key = [0; 32];
        scrypt::scrypt(self.0.as_bytes(), &[LABEL, salt].concat(), &params, &mut key).ok()?;
        Some(aead(&key))
    }
}

/// Why an encrypted file cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The passphrase is wrong.
    #[error("does not open with this passphrase; if it is the right one, the file is damaged: take another backup")]
    Passphrase,
    /// It is encrypted to keys or with more than one passphrase, or its header was modified.
    #[error("is sealed in a way that Hubbub does not know, or damaged: open it with `age`, or take another backup")]
    Unknown,
    /// Reading it failed.
    #[error("cannot be read: {0}")]
    Io(#[from] io::Error),
}

fn aead(key: &[u8; 32]) -> LessSafeKey {
    LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, key).expect("the key of this cipher has 32 bytes"))
}

/// Derives a key for one purpose from the file key.
fn derived(file_key: &[u8], salt: &[u8], purpose: &[u8]) -> [u8; 32] {
    let mut key = [0; 32];
    let made = hkdf::Salt::new(hkdf::HKDF_SHA256, salt).extract(file_key);
    let filled = made.expand(&[purpose], hkdf::HKDF_SHA256).and_then(|made| made.fill(&mut key));
    filled.expect("as many bytes as the hash has");
    key
}

fn mac_key(file_key: &[u8]) -> hmac::Key {
    hmac::Key::new(hmac::HMAC_SHA256, &derived(file_key, &[], b"header"))
}

/// The chunk counter.
#[derive(Debug, Default)]
struct Chunks(u64);

impl Chunks {
    /// The next chunk's nonce: an 11-byte counter, then a byte that is 1 for the last chunk.
    fn next(&mut self, last: bool) -> Nonce {
        let mut nonce = [0; 12];
        nonce[3..11].copy_from_slice(&self.0.to_be_bytes());
        nonce[11] = u8::from(last);
        self.0 += 1;
        Nonce::assume_unique_for_key(nonce)
    }
}

/// A writer that encrypts its input.
#[derive(Debug)]
pub struct Sealer<W> {
    out: W,
    key: LessSafeKey,
    chunks: Chunks,
    chunk: Vec<u8>,
}

impl<W: Write> Sealer<W> {
    /// Starts an encrypted file.
    ///
    /// # Errors
    /// Writing to `out` fails.
    pub fn new(mut out: W, passphrase: &Passphrase) -> io::Result<Self> {
        let (file_key, salt, nonce): ([u8; 16], [u8; 16], [u8; 16]) = rand::random();
        let mut sealed = file_key.to_vec();
        let key = passphrase.key(&salt, WORK).expect("the parameters are sound");
        key.seal_in_place_append_tag(Nonce::assume_unique_for_key([0; 12]), Aad::empty(), &mut sealed)
            .expect("sixteen bytes are within the cipher's bounds");
        let mut header = MAGIC.to_vec();
        let (salt, sealed) = (BASE64.encode(salt), BASE64.encode(sealed));
        header.extend(format!("-> scrypt {salt} {WORK}\n{sealed}\n---").as_bytes());
        let mac = hmac::sign(&mac_key(&file_key), &header);
        out.write_all(&header)?;
        out.write_all(format!(" {}\n", BASE64.encode(mac)).as_bytes())?;
        out.write_all(&nonce)?;
        let key = aead(&derived(&file_key, &nonce, b"payload"));
        Ok(Self { out, key, chunks: Chunks::default(), chunk: Vec::with_capacity(CHUNK_BYTES + TAG_BYTES) })
    }

    fn seal(&mut self, last: bool) -> io::Result<()> {
        let nonce = self.chunks.next(last);
        self.key
            .seal_in_place_append_tag(nonce, Aad::empty(), &mut self.chunk)
            .map_err(|_| io::Error::other("a chunk cannot be sealed"))?;
        self.out.write_all(&self.chunk)?;
        self.chunk.clear();
        Ok(())
    }

    /// Encrypts the last chunk and returns the underlying writer.
    ///
    /// # Errors
    /// Writing to `out` fails.
    pub fn finish(mut self) -> io::Result<W> {
        self.seal(true)?;
        Ok(self.out)
    }
}

impl<W: Write> Write for Sealer<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        // Hold a full chunk until another byte arrives, because it may be the last chunk.
        if self.chunk.len() == CHUNK_BYTES {
            self.seal(false)?;
        }
        let taken = bytes.len().min(CHUNK_BYTES - self.chunk.len());
        self.chunk.extend_from_slice(&bytes[..taken]);
        Ok(taken)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

/// A reader that decrypts its input.
#[derive(Debug)]
pub struct Opener<R> {
    sealed: R,
    key: LessSafeKey,
    chunks: Chunks,
    chunk: Vec<u8>,
    at: usize,
    ended: bool,
}

fn line(sealed: &mut impl BufRead) -> io::Result<String> {
    let mut line = String::new();
    sealed.take(LINE_BYTES_MAX).read_line(&mut line)?;
    Ok(line)
}

impl<R: BufRead> Opener<R> {
    /// Reads the header.
    ///
    /// # Errors
    /// [`OpenError`].
    pub fn new(mut sealed: R, passphrase: &Passphrase) -> Result<Self, OpenError> {
        let lines = [line(&mut sealed)?, line(&mut sealed)?, line(&mut sealed)?, line(&mut sealed)?];
        let [mark, stanza, body, end] = lines.each_ref().map(|line| line.trim_end_matches('\n'));
        let header = format!("{mark}\n{stanza}\n{body}\n---");
        let unknown = || OpenError::Unknown;
        let decoded = |text: &str| BASE64.decode(text).map_err(|_| OpenError::Unknown);
        let (salt, work) =
            stanza.strip_prefix("-> scrypt ").and_then(|rest| rest.split_once(' ')).ok_or_else(unknown)?;
        let work = work.parse().ok().filter(|work| *work <= WORK_MAX).ok_or_else(unknown)?;
        let mac = decoded(end.strip_prefix("--- ").ok_or_else(unknown)?)?;
        let key = passphrase.key(&decoded(salt)?, work).ok_or_else(unknown)?;
        let mut file_key = decoded(body)?;
        let opened = key.open_in_place(Nonce::assume_unique_for_key([0; 12]), Aad::empty(), &mut file_key);
        let file_key = opened.map_err(|_| OpenError::Passphrase)?;
        hmac::verify(&mac_key(file_key), header.as_bytes(), &mac).map_err(|_| OpenError::Unknown)?;
        let mut nonce = [0; 16];
        sealed.read_exact(&mut nonce)?;
        let key = aead(&derived(file_key, &nonce, b"payload"));
        Ok(Self { sealed, key, chunks: Chunks::default(), chunk: Vec::new(), at: 0, ended: false })
    }

    fn next_chunk(&mut self) -> io::Result<()> {
        self.chunk.clear();
        let whole = (CHUNK_BYTES + TAG_BYTES) as u64;
        let read = (&mut self.sealed).take(whole).read_to_end(&mut self.chunk)?;
        self.ended = self.sealed.fill_buf()?.is_empty();
        let nonce = self.chunks.next(self.ended);
        let opened = self.key.open_in_place(nonce, Aad::empty(), &mut self.chunk).map(|opened| opened.len());
        let length = opened.map_err(|_| match self.ended {
            true if read < TAG_BYTES => ErrorKind::UnexpectedEof.into(),
            true => io::Error::new(ErrorKind::UnexpectedEof, UnfitEnd),
            false => io::Error::new(ErrorKind::InvalidData, "a sealed part was changed"),
        })?;
        self.chunk.truncate(length);
        self.at = 0;
        Ok(())
    }
}

impl<R: BufRead> Read for Opener<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.at == self.chunk.len() && !self.ended {
            self.next_chunk()?;
        }
        let rest = self.chunk.get(self.at..).unwrap_or_default();
        let taken = rest.len().min(buffer.len());
        buffer[..taken].copy_from_slice(&rest[..taken]);
        self.at += taken;
        Ok(taken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Encrypted by `age` 1.1.1 with the passphrase `correct horse`.
    const BY_AGE: &str = "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IHNjcnlwdCBNK3lHYkh2SFhISzI3S01uN1B4cTZBIDE4Cm1SSzZxNDFZRjJs\
                          RnVZcmlEVFc1V3dQbnZ1akNyS3lRS1FPbFVwdDhHTEEKLS0tIHVBbWl0U3hPUlZ1Z0hROU5oVW9pc2dNM2ZCbXJUY0JC\
                          d1JSS1B6eHBuWjAKxt32lyKcEmkv2FuuPJHO3+0wAy57EkjagEeg4ZiM7+J3J1PYpy9E2khMHecp+dURHJ9GRZJMDqM2\
                          2S1b1g==";

    fn passphrase(text: &str) -> Passphrase {
        Passphrase::new(text).expect("it is not empty")
    }

    fn opened(sealed: &[u8], text: &str) -> Result<io::Result<Vec<u8>>, OpenError> {
        let mut opener = Opener::new(sealed, &passphrase(text))?;
        let mut plain = Vec::new();
        Ok(opener.read_to_end(&mut plain).map(|_| plain))
    }

    #[test]
    fn file_sealed_by_age_opens() {
        let sealed = base64::engine::general_purpose::STANDARD.decode(BY_AGE).expect("base64");
        let plain = opened(&sealed, "correct horse").expect("its passphrase").expect("whole");
        assert_eq!(plain, b"what the real program sealed\n");
        assert!(matches!(opened(&sealed, "wrong"), Err(OpenError::Passphrase)));
    }

    #[test]
    fn sealed_file_round_trips_or_reports_damage() {
        let text: Vec<u8> = (0..2 * CHUNK_BYTES).map(|at| (at % 251) as u8).collect();
        let mut sealer = Sealer::new(Vec::new(), &passphrase("secret")).expect("memory");
        sealer.write_all(&text).expect("memory");
        let sealed = sealer.finish().expect("memory");
        // Reuse one key throughout, because deriving it is the slow part.
        let mut first = Opener::new(&*sealed, &passphrase("secret")).expect("its passphrase");
        let begin = sealed.len() - first.sealed.len();
        let mut plain = Vec::new();
        first.read_to_end(&mut plain).expect("whole");
        assert_eq!(plain, text);
        let mut key = Some(first.key);
        let mut again = |sealed: &[u8]| {
            let key_now = key.take().expect("it is given back");
            let mut opener =
                Opener { sealed, key: key_now, chunks: Chunks::default(), chunk: Vec::new(), at: 0, ended: false };
            let read = opener.read_to_end(&mut Vec::new()).map_err(|error| error.kind());
            key = Some(opener.key);
            read
        };
        let content = &sealed[begin..];
        assert_eq!(again(content), Ok(text.len()));
        let one = CHUNK_BYTES + TAG_BYTES;
        for cut in [0, 1, one, one + 7, content.len() - 1] {
            assert_eq!(again(&content[..cut]), Err(ErrorKind::UnexpectedEof), "{cut}");
        }
        let mut changed = content.to_vec();
        changed[100] ^= 1;
        assert_eq!(again(&changed), Err(ErrorKind::InvalidData));
        assert!(again(&[content, &[0]].concat()).is_err());
    }
}

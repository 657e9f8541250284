//! Adds messages to an [`Output`], with their files and custom emoji.

use hubbub_markup::text::{link, outside_code, replace_after, stacked, until};
use hubbub_protocol::{attachment::Voice, emoji::by_name, limits::FILES_MAX};

use super::{Output, UNREADABLE};
use crate::{
    convert::{
        emoji::resolve,
        input::{ConvertError, split_name},
        stand_ins,
        values::hash_of,
    },
    line::{EmojiLine, Entry, LINE_BYTES_MAX, Line, LineFile, REACTIONS_MAX},
    names::title_of,
};

const NO_FILE: &str =
    "files that the export does not contain; their messages link to them where there is an address";
const NO_PICTURE: &str = "pictures of custom emoji that the export does not contain; add them under the same names";

impl Output<'_> {
    /// Describes a file of the export, whose content is then put before `place`; `None` if it is missing or damaged.
    fn file(&mut self, file: &str, name: &str, place: &str) -> Option<LineFile> {
        let size = self.files.size(file).filter(|size| *size > 0)?;
        if !self.hashes.contains_key(file) {
            self.hashes.insert(file.to_owned(), (hash_of(self.files, file).ok()?.0, vec![u8::MAX]));
            self.preview.file_bytes += size;
        }
        let (sha256, first) = self.hashes.get_mut(file)?;
        if place.as_bytes() < first.as_slice() {
            *first = place.as_bytes().to_vec();
        }
        Some(LineFile {
            name: name.to_owned(),
            media_type: String::new(),
            size,
            sha256: sha256.clone(),
            description: None,
            voice: None,
            stored: None,
        })
    }

    /// An avatar or the picture of an emoji.
    pub(in crate::convert) fn picture(&mut self, file: &str) -> Option<LineFile> {
        self.file(file, split_name(file).1, "0")
    }

    /// Adds a custom emoji unless it is known, under the nearest name that Hubbub allows.
    pub(in crate::convert) fn custom_emoji(&mut self, name: &str, file: &str) -> Result<(), ConvertError> {
        if self.emoji.contains_key(name) {
            return Ok(());
        }
        let image = self.picture(file);
        if image.is_none() {
            self.preview.leave_out(NO_PICTURE, name);
        }
        let plain = |char: char| if char.is_ascii_alphanumeric() { char.to_ascii_lowercase() } else { '_' };
        let mut here: String = name.chars().map(plain).take(28).collect();
        while here.len() < 2
            || by_name(&here).is_some()
            || self.emoji.values().flatten().any(|other| *other == here)
        {
            here.push('2');
        }
        self.preview.emoji += 1;
        self.emoji.insert(name.to_owned(), Some(here.clone()));
        self.put("2", &Entry::Emoji(Box::new(EmojiLine { emoji: here, image })))
    }

    pub(in crate::convert) fn is_custom_emoji(&self, name: &str) -> bool {
        self.emoji.get(name).is_some_and(Option::is_some)
    }

    /// Notes in a message that it had a file for which the export has neither content nor URL.
    pub(in crate::convert) fn note_missing(&mut self, line: &mut Line, what: &str) {
        self.preview.leave_out(NO_FILE, &format!("{what} in {}", line.room));
        line.text = stacked([std::mem::take(&mut line.text), stand_ins::note(what)]);
    }

    /// Adds a file to a message, or else a link to its `address`.
    pub(in crate::convert) fn attach(&mut self, line: &mut Line, file: Option<&str>, name: &str, address: &str) {
        // The timestamp is not validated yet, so `message` sets the content's sort key later.
        let found = file
            .filter(|_| line.files.len() < FILES_MAX)
            .and_then(|file| Some((file, self.file(file, name, "9")?)));
        if let Some((file, found)) = found {
            // Carry the export's file name in `media_type`, which the import recomputes anyway.
            return line.files.push(LineFile { media_type: file.to_owned(), ..found });
        }
        let why = if line.files.len() < FILES_MAX { NO_FILE } else { "files beyond the tenth of a message" };
        self.preview.leave_out(why, &format!("{name} in {}", line.room));
        let address = if address.starts_with("http") { address } else { "" };
        if address.is_empty() && line.text.is_empty() || !line.text.contains(address) {
            line.text = stacked([std::mem::take(&mut line.text), link(name, address)]);
        }
    }

    /// Like [`Self::attach`], as a voice message if it has a length in `voice_ms`.
    pub(in crate::convert) fn attach_voice(
        &mut self,
        line: &mut Line,
        file: Option<&str>,
        name: &str,
        address: &str,
        voice_ms: Option<u64>,
    ) {
        let at = line.files.len();
        self.attach(line, file, name, address);
        if let Some((file, ms)) = line.files.get_mut(at).zip(voice_ms) {
            // Exports round a short one down to no length at all.
            let duration_ms = if ms == 0 { 1_000 } else { u32::try_from(ms).unwrap_or(u32::MAX) };
            file.voice = Voice { duration_ms, waveform: Vec::new() }.checked().ok();
        }
    }

    fn with_custom_emoji(&mut self, line: &mut Line) {
        for reaction in &mut line.reactions {
            match self.emoji.get(&reaction.emoji) {
                Some(Some(here)) => reaction.emoji.clone_from(here),
                None if resolve(&reaction.emoji).as_str().starts_with(':') => {
                    self.emoji.insert(reaction.emoji.clone(), None);
                    self.preview.leave_out(NO_PICTURE, &reaction.emoji);
                }
                _ => {}
            }
        }
        if self.preview.emoji > 0 && line.text.contains(':') {
            let mut rename = |after: &str| {
                let name = until(after, ":")?;
                Some((name.len() + 1, format!(":{}:", self.emoji.get(name)?.as_ref()?)))
            };
            line.text = outside_code(&line.text, &mut |part| replace_after(part, ':', true, &mut rename));
        }
    }

    /// Adds a message. The first of a thread has its own id as `thread`, unless the thread has a title.
    pub(in crate::convert) fn message(&mut self, line: Line) -> Result<(), ConvertError> {
        self.message_with_members(line, &[])
    }

    /// Adds a message that may announce people as added to its room (`true`), or as gone from it.
    pub(in crate::convert) fn message_with_members(
        &mut self,
        mut line: Line,
        changes: &[(String, bool)],
    ) -> Result<(), ConvertError> {
        (line.id, line.text) = (line.id.replace('\0', ""), line.text.replace('\0', ""));
        if line.text.trim().is_empty() && line.files.is_empty() && !line.is_deleted() {
            (line.text, line.kind) = (stand_ins::NO_TEXT.to_owned(), Some("system".to_owned()));
        }
        if self.conversations.contains(&line.room) {
            line.reply_to = line.reply_to.take().or(line.thread.take().filter(|first| *first != line.id));
        }
        line.reactions.retain(|reaction| !reaction.emoji.is_empty());
        line.reactions.truncate(REACTIONS_MAX);
        self.with_custom_emoji(&mut line);
        let id = line.id.clone();
        let mut entry = Entry::Message(Box::new(line));
        let is_valid = entry.normalize().is_ok();
        let (Entry::Message(line), true) = (&mut entry, is_valid) else {
            self.preview.leave_out(UNREADABLE, &id);
            return Ok(());
        };
        if line.text.len() > LINE_BYTES_MAX / 8 {
            self.preview.leave_out("the ends of messages that are longer than 512 KiB", &id);
            line.text.truncate(line.text.floor_char_boundary(LINE_BYTES_MAX / 8));
        }
        let place = format!("4{}", line.sortable_time());
        for file in &mut line.files {
            self.file(&std::mem::take(&mut file.media_type), "", &place);
        }
        if let Some(authors) = self.authors.get_mut(&line.room) {
            authors.add(&place, &line.user, changes);
        }
        if !self.has_titles && line.thread.as_ref() == Some(&line.id) && !line.mentions.is_empty() {
            // A title is plain text, and takes the names as they are now.
            let named = |text: String, entry: &String| {
                let (sign, name) = entry.split_at(1);
                let shown = self.displays.get(name).filter(|_| sign == "@").map_or(name, String::as_str);
                text.replace(&format!("<{entry}>"), &format!("{sign}{shown}"))
            };
            let title = title_of(&line.mentions.iter().fold(line.text.clone(), named));
            self.title(&line.room, &id, &title)?;
        }
        self.counter.add(line, &mut self.preview);
        self.put(&place, &entry)
    }
}

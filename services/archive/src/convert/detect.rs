//! Detects an export's formats from the content of its files, and runs their converters.
//!
//! An attachment can look like an export, and must not become a room. So [`detect`] begins with one format, and
//! [`Detected::widen`] adds to it only files that its conversion has left unread.

use std::{collections::BTreeSet, io::Read as _};

use super::{
    discord, foreign, gitter,
    input::{ConvertError, ExportFiles, Tracked, decoded, is_media, split_name, text_of},
    irc,
    jsonl::Objects,
    matrix, mattermost,
    output::{Options, Output, Spool},
    own::{self, MANIFEST},
    preview::Preview,
    rocket_chat, slack, telegram, zulip,
};
use crate::line::Entry;

/// Bytes of a file that are inspected.
const SNIFF_BYTES: u64 = 8 * 1024;

/// The formats, in the order in which they are converted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Format {
    Export,
    Zulip,
    RocketChat,
    Slack,
    Mattermost,
    Discord,
    Matrix,
    Telegram,
    Gitter,
    Archive,
    Irc,
}

impl Format {
    const fn is_own(self) -> bool {
        matches!(self, Self::Export | Self::Archive)
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Export => "Hubbub export",
            Self::Zulip => "Zulip",
            Self::RocketChat => "Rocket.Chat",
            Self::Slack => "Slack",
            Self::Mattermost => "Mattermost",
            Self::Discord => "Discord",
            Self::Matrix => "Matrix",
            Self::Telegram => "Telegram",
            Self::Gitter => "Gitter",
            Self::Archive => "Hubbub archive",
            Self::Irc => "IRC",
        }
    }
}

/// The folders and files that are converted, each with its format.
#[derive(Debug)]
pub struct Detected(BTreeSet<(Format, String)>);

/// The result of a conversion, besides its spooled lines.
#[derive(Debug)]
pub struct Converted {
    pub preview: Preview,
    /// Native archives, appended unchanged after the spooled lines.
    pub archives: Vec<String>,
    /// The files that no converter has opened.
    pub unread: Vec<String>,
    /// Why it cannot be imported, unless further files bring what is missing.
    pub refusal: Option<ConvertError>,
}

fn beginning(files: &dyn ExportFiles, name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    // Read errors are ignored here; the converter reports them.
    drop(text_of(files, name).map(|text| text.take(SNIFF_BYTES).read_to_end(&mut bytes)));
    bytes
}

/// The format implied by a file's name, and that export's folder.
fn by_name<'a>(files: &dyn ExportFiles, name: &'a str) -> Option<(Format, &'a str)> {
    let (folder, file) = split_name(name);
    let has = |words: &str| decoded(&beginning(files, name)).contains(words);
    match file {
        MANIFEST if has("hubbub-export") => Some((Format::Export, folder)),
        "realm.json" if has("zerver_") => Some((Format::Zulip, folder)),
        "rocketchat_message.bson" => Some((Format::RocketChat, folder)),
        "channels.json" | "groups.json" if has("\"members\"") || has("\"is_archived\"") => {
            Some((Format::Slack, folder))
        }
        _ => None,
    }
}

fn by_content(files: &dyn ExportFiles, name: &str) -> Option<Format> {
    let bytes = beginning(files, name);
    let text = decoded(&bytes);
    let dense: String = text.split_whitespace().collect();
    let has = |words: &[&str]| {
        (dense.starts_with('{') || dense.starts_with("[{")) && words.iter().all(|word| dense.contains(word))
    };
    let mut first = Vec::new();
    let is_ours = Objects::new(&bytes[..]).next(&mut first).is_ok() && Entry::read(&first).is_ok();
    Some(match () {
        () if is_ours || has(&["\"sha256\":", "\"data\":"]) => Format::Archive,
        () if has(&["\"type\":\"version\""])
            || has(&["\"type\":\"post\"", "\"post\":{"])
            || has(&["\"type\":\"team\"", "\"team\":{"]) =>
        {
            Format::Mattermost
        }
        () if has(&["\"guild\":{", "\"channel\":{"]) => Format::Discord,
        () if has(&["\"room_name\":", "\"messages\":["]) => Format::Matrix,
        () if dense.starts_with('{') && telegram::is_export(&dense) => Format::Telegram,
        () if has(&["\"fromUser\":{", "\"sent\":"]) => Format::Gitter,
        () if has(&["\"ts\":", "\"type\":\"message\""]) && slack::is_day(name) && name.contains('/') => {
            Format::Slack
        }
        () if has(&["\"room\":", "\"text\":"]) => Format::Archive,
        () if irc::is_log(&bytes) => Format::Irc,
        () => return None,
    })
}

/// The format of a file, and the folder or file that its converter takes.
fn source_of(files: &dyn ExportFiles, name: &str) -> Option<(Format, String)> {
    let (format, place) = by_name(files, name).or_else(|| match by_content(files, name)? {
        Format::Slack => Some((Format::Slack, split_name(split_name(name).0.trim_end_matches('/')).0)),
        format => Some((format, name)),
    })?;
    Some((format, place.to_owned()))
}

/// Finds the first known format among the files.
#[must_use]
pub fn detect(files: &dyn ExportFiles) -> Option<Detected> {
    let among = |in_media: bool| {
        let names = files.names().iter().filter(|name| is_media(name) == in_media);
        let named = names.clone().filter_map(|name| by_name(files, name));
        let mut found: BTreeSet<_> = named.map(|(format, place)| (format, place.to_owned())).collect();
        if found.is_empty() {
            found.extend(names.filter_map(|name| source_of(files, name)));
        }
        let first = found.first()?.0;
        found.retain(|(format, _)| *format == first);
        Some(Detected(found))
    };
    among(false).or_else(|| among(true))
}

/// Why a file was left unread.
#[must_use]
pub fn why_unread(files: &dyn ExportFiles, name: &str) -> &'static str {
    if files.size(name) == Some(0) {
        "empty files"
    } else if source_of(files, name).is_some() {
        "files that look like another export or log; import them separately"
    } else if is_media(name) {
        "files that no imported message or person refers to"
    } else {
        "files in which Hubbub finds no messages"
    }
}

/// Why files in which [`detect`] has found nothing cannot be imported.
#[must_use]
pub fn unknown(files: &dyn ExportFiles) -> ConvertError {
    let bytes = files.names().first().map(|name| beginning(files, name)).unwrap_or_default();
    let has = |words: &str| files.names().iter().any(|name| name.contains(words));
    ConvertError(match foreign::product_of(&bytes) {
        _ if files.names().len() <= 1 && bytes.trim_ascii().is_empty() => "this is empty: download or make the export again".to_owned(),
        Some("Slack") => "this is one file of a Slack export: import the whole zip file or folder".to_owned(),
        product if product == Some("Discord") || has("messages/index.json") || decoded(&bytes).contains("DiscordChatExporter") => {
            "of Discord, Hubbub reads the JSON that DiscordChatExporter writes: export the server with `--format Json`".to_owned()
        }
        _ if has("messages.html") || has("export_results.html") => {
            "of Telegram, Hubbub reads JSON: export again, and choose the format `Machine-readable JSON`".to_owned()
        }
        _ if has(".bson") => "this is part of a database dump: import the folder that has `rocketchat_message.bson`".to_owned(),
        _ => "this is no export that Hubbub knows: it reads those of Slack, DiscordChatExporter (JSON), Mattermost, Zulip, \
              Rocket.Chat, Gitter, Element (JSON), Telegram Desktop (JSON) and Hubbub, and IRC logs"
            .to_owned(),
    })
}

impl Detected {
    /// Adds exports among the `unread` files, and returns whether there were any. It adds one format at a time, since
    /// the other files may be its attachments.
    pub fn widen(&mut self, files: &dyn ExportFiles, unread: &[String]) -> bool {
        let Some(&(first, _)) = self.0.first() else { return false };
        // Hubbub's own archives are passed on as they are, so their names cannot be kept apart from those of others.
        // A channel may be called `media`, but another format in such a folder is an upload.
        let fits =
            |name: &str, format: Format| format == first || !first.is_own() && !format.is_own() && !is_media(name);
        let found =
            unread.iter().filter_map(|name| source_of(files, name).filter(|(format, _)| fits(name, *format)));
        let found: Vec<_> = found.filter(|source| !self.0.contains(source)).collect();
        let next = found.iter().map(|(format, _)| *format).min();
        self.0.extend(found.into_iter().filter(|(format, _)| Some(*format) == next));
        next.is_some()
    }

    /// Converts the export into `spool`.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub fn convert(
        &self,
        files: &dyn ExportFiles,
        options: &Options,
        spool: &mut dyn Spool,
    ) -> Result<Converted, ConvertError> {
        let (files, formats): (_, BTreeSet<Format>) =
            (Tracked::new(files), self.0.iter().map(|(format, _)| *format).collect());
        let (mut out, mut archives) = (Output::new(&files, options, spool), Vec::new());
        out.preview.format = formats.iter().map(|format| format.name()).collect::<Vec<_>>().join(", ");
        for format in formats {
            let places = self.0.iter().filter(|(other, _)| *other == format);
            out.begin_format();
            archives.extend(run(format, &mut out, &places.map(|(_, place)| place.as_str()).collect::<Vec<_>>())?);
        }
        let (preview, refusal) = if archives.is_empty() { out.finish()? } else { (out.preview, None) };
        Ok(Converted { preview, archives, unread: files.unread(), refusal })
    }
}

/// Runs a converter. Returns the archives that need none.
fn run(format: Format, out: &mut Output<'_>, names: &[&str]) -> Result<Vec<String>, ConvertError> {
    let mut each = |convert: fn(&mut Output<'_>, &str) -> Result<(), ConvertError>| {
        names.iter().try_for_each(|name| convert(out, name))
    };
    match format {
        Format::Zulip => each(zulip::convert)?,
        Format::RocketChat => each(rocket_chat::convert)?,
        Format::Slack => each(slack::convert)?,
        Format::Mattermost => each(mattermost::convert)?,
        Format::Matrix => each(matrix::convert)?,
        Format::Telegram => each(telegram::convert)?,
        Format::Irc => irc::convert(out, names)?,
        Format::Discord => discord::convert(out, names)?,
        Format::Gitter => gitter::convert(out, names)?,
        Format::Export | Format::Archive if !out.options.private.is_empty() => {
            return Err(ConvertError(
                "a Hubbub archive says itself which rooms are private: import it without naming any".to_owned(),
            ));
        }
        Format::Export | Format::Archive => {
            let verified = |name: &&str| {
                if format == Format::Export { own::verify(out, name) } else { Ok((*name).to_owned()) }
            };
            let archives = names.iter().map(verified).collect::<Result<Vec<_>, _>>()?;
            return own::count(out.files, &archives, &mut out.preview).map(|()| archives);
        }
    }
    Ok(Vec::new())
}

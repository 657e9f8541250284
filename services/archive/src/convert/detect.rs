//! Tells what an export is by its content, and runs its converter.

use std::{collections::BTreeSet, io::Read as _};

use super::{
    discord, foreign, gitter,
    input::{ConvertError, ExportFiles, decoded, is_media, split_name, text_of},
    irc,
    jsonl::Objects,
    matrix, mattermost,
    output::Output,
    own::{self, MANIFEST},
    preview::Preview,
    rocket_chat,
    slack::{self},
    zulip,
};
use crate::line::Entry;

/// How much of a file is looked at.
const BEGINNING: u64 = 8 * 1024;
const EXTENSIONS: [&str; 7] = ["json", "jsonl", "ndjson", "log", "txt", "html", "weechatlog"];

/// The formats, in the order in which they win if an export has files of several.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Format {
    Export,
    Zulip,
    RocketChat,
    Slack,
    Mattermost,
    Discord,
    Matrix,
    Gitter,
    Archive,
    Irc,
}

impl Format {
    const fn name(self) -> &'static str {
        match self {
            Self::Export => "Hubbub export",
            Self::Zulip => "Zulip",
            Self::RocketChat => "Rocket.Chat",
            Self::Slack => "Slack",
            Self::Mattermost => "Mattermost",
            Self::Discord => "Discord",
            Self::Matrix => "Matrix",
            Self::Gitter => "Gitter",
            Self::Archive => "Hubbub archive",
            Self::Irc => "IRC",
        }
    }
}

/// The format of an export, and its folders or files.
#[derive(Debug)]
pub struct Detected(Format, Vec<String>);

fn beginning(files: &dyn ExportFiles, name: &str) -> Vec<u8> {
    let mut bytes = Vec::new();
    // What cannot be read is reported by the converter, if the rest tells the format.
    drop(text_of(files, name).map(|text| text.take(BEGINNING).read_to_end(&mut bytes)));
    bytes
}

/// The format that a file's name shows, and the folder of that export.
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
        () if has(&["\"fromUser\":{", "\"sent\":"]) => Format::Gitter,
        () if has(&["\"ts\":", "\"type\":\"message\""]) && slack::is_day(name) && name.contains('/') => {
            Format::Slack
        }
        () if has(&["\"room\":", "\"text\":"]) => Format::Archive,
        () if irc::is_log(&text) => Format::Irc,
        () => return None,
    })
}

/// Finds out what the files are; `None` if they are nothing known.
#[must_use]
pub fn detect(files: &dyn ExportFiles) -> Option<Detected> {
    let mut found: BTreeSet<(Format, &str)> =
        files.names().iter().filter_map(|name| by_name(files, name)).collect();
    if found.is_empty() {
        let may_be_text = |name: &str| {
            name.rsplit_once('.')
                .is_some_and(|(_, extension)| EXTENSIONS.contains(&extension.to_ascii_lowercase().as_str()))
        };
        for name in
            files.names().iter().filter(|name| files.names().len() == 1 || may_be_text(name) && !is_media(name))
        {
            let place = |format| {
                if format == Format::Slack {
                    split_name(split_name(name).0.trim_end_matches('/')).0
                } else {
                    name.as_str()
                }
            };
            found.extend(by_content(files, name).map(|format| (format, place(format))));
        }
    }
    let format = found.first()?.0;
    Some(Detected(
        format,
        found.into_iter().filter(|(other, _)| *other == format).map(|(_, place)| place.to_owned()).collect(),
    ))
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
        _ if has(".bson") => "this is part of a database dump: import the folder that has `rocketchat_message.bson`".to_owned(),
        _ => "this is no export that Hubbub knows: it reads those of Slack, DiscordChatExporter (JSON), Mattermost, Zulip, \
              Rocket.Chat, Gitter, Element (JSON) and Hubbub, and IRC logs"
            .to_owned(),
    })
}

impl Detected {
    /// Converts the export. Returns its preview, and the names of archives that follow the spooled lines as they are.
    ///
    /// # Errors
    /// A sentence with the remedy.
    pub fn convert(self, mut out: Output<'_>) -> Result<(Preview, Vec<String>), ConvertError> {
        let Self(format, places) = self;
        let (names, files): (Vec<&str>, _) = (places.iter().map(String::as_str).collect(), out.files);
        format.name().clone_into(&mut out.preview.format);
        let mut each = |convert: fn(&mut Output<'_>, &str) -> Result<(), ConvertError>| {
            names.iter().try_for_each(|name| convert(&mut out, name))
        };
        match format {
            Format::Zulip => each(zulip::convert)?,
            Format::RocketChat => each(rocket_chat::convert)?,
            Format::Slack => each(slack::convert)?,
            Format::Mattermost => each(mattermost::convert)?,
            Format::Matrix => each(matrix::convert)?,
            Format::Irc => each(irc::convert)?,
            Format::Discord => discord::convert(&mut out, &names)?,
            Format::Gitter => gitter::convert(&mut out, &names)?,
            Format::Export | Format::Archive if !out.options.private.is_empty() => {
                return Err(ConvertError(
                    "a Hubbub archive says itself which rooms are private: import it without naming any".to_owned(),
                ));
            }
            Format::Export | Format::Archive => {
                let verified = |name: &&str| {
                    if format == Format::Export { own::verify(&mut out, name) } else { Ok((*name).to_owned()) }
                };
                let archives = names.iter().map(verified).collect::<Result<Vec<_>, _>>()?;
                return own::count(files, &archives, &mut out.preview).map(|()| (out.preview, archives));
            }
        }
        Ok((out.finish()?, Vec::new()))
    }
}

//! Derives a log's channel or person from its file name.

use time::Date;

use super::line::date_at;

const EXTENSIONS: [&str; 10] = ["log", "txt", "html", "htm", "weechatlog", "raw", "gz", "tgz", "tar", "zip"];
/// mIRC puts the network behind the channel, usually with a capital letter.
const NETWORKS: [&str; 8] = ["libera", "freenode", "oftc", "efnet", "quakenet", "undernet", "dalnet", "rizon"];

/// The channel or person that a log belongs to.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Owner {
    /// A channel, without its first `#`.
    Channel(String),
    /// A channel or a person: a name, and the folders that lead to it.
    Unknown(String, String),
    /// A person, likewise.
    Query(String, String),
}

/// The last date in a name, and where it begins.
pub(super) fn date_in(name: &str) -> Option<(usize, Date)> {
    let starts = name.char_indices().rev().filter(|(at, char)| {
        char.is_ascii_digit() && !name[..*at].ends_with(|before: char| before.is_ascii_digit())
    });
    starts.filter_map(|(at, _)| Some((at, date_at(&name[at..])?))).next()
}

/// The name of a file or folder without its date, network and extensions.
fn word(name: &str) -> String {
    let mut parts = name[..date_in(name).map_or(name.len(), |(at, _)| at)].split('.');
    let mut word = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_version = part.len() <= 2 && word.ends_with(|last: char| last.is_ascii_digit());
        let is_date = part.starts_with(|first: char| first.is_ascii_digit()) && !is_version;
        if is_date || part.starts_with(char::is_uppercase) || EXTENSIONS.contains(&part) || NETWORKS.contains(&part)
        {
            break;
        }
        word.extend([".", part]);
    }
    // A log for each month, as in `tea-2024-03`.
    let month = word
        .len()
        .checked_sub(7)
        .filter(|at| word.get(*at..).is_some_and(|end| date_at(&format!("{end}-01")).is_some()));
    word[..month.unwrap_or(word.len())].trim_matches(['-', '_', ' ', '.']).to_owned()
}

/// `beginning` is the start of the log, where mIRC names the channel or person.
pub(super) fn owner_of(name: &str, beginning: &str) -> Owner {
    let name = name.replace("%23", "#");
    let parts: Vec<&str> = name.split('/').collect();
    let file = parts.last().copied().unwrap_or_default();
    let folders = |end: usize| {
        parts[..end].iter().filter(|part| part.contains(char::is_alphabetic)).copied().collect::<Vec<_>>().join("/")
    };
    let ident = beginning.lines().take(5).find_map(|line| line.strip_prefix("Session Ident: ")).map(str::trim);
    let buffer =
        file.strip_prefix("irc.").filter(|_| file.contains(".weechatlog")).and_then(|rest| rest.split_once('.'));
    if let Some(ident) = ident {
        let query = || Owner::Query(ident.to_owned(), folders(parts.len() - 1));
        return ident.strip_prefix('#').map_or_else(query, |channel| Owner::Channel(channel.to_owned()));
    }
    if let Some((network, nick)) = buffer.filter(|_| !file.contains('#')) {
        return Owner::Query(word(nick), format!("{}/{network}", folders(parts.len() - 1)));
    }
    if let Some(channel) =
        parts.iter().rev().find_map(|part| Some(word(part.split_once('#')?.1)).filter(|word| !word.is_empty()))
    {
        return Owner::Channel(channel);
    }
    let named =
        parts.iter().map(|part| word(part)).enumerate().rfind(|(_, word)| word.contains(char::is_alphabetic));
    let (at, name) = named.unwrap_or_else(|| (0, "irc".to_owned()));
    Owner::Unknown(name, folders(at))
}

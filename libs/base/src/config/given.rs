//! Keys and values of a file and of the environment, before they are checked.

use std::{
    fmt, fs,
    io::{ErrorKind, Read as _},
    path::{Path, PathBuf},
};

use figment::{
    Error, Profile, Provider as _,
    providers::{Format as _, Toml},
    value::{Dict, Value},
};
use hubbub_textfile as textfile;

use super::{keys::PREFIX, masking::masked};

/// The parser's marker for a date or time, which TOML writes without quotes.
const BARE_TIME: &str = "$__toml_private_datetime";
/// The largest file with a secret.
const SECRET_BYTES_MAX: u64 = 64 << 10;

/// Where a value comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Origin {
    /// Nobody set it.
    Default,
    File(PathBuf),
    /// An environment variable.
    Variable(String),
    /// A command-line flag.
    Flag(&'static str),
}

impl Origin {
    /// Whether it may be meant for something else: a variable without the double underscore.
    #[must_use]
    pub fn is_doubtful(&self) -> bool {
        matches!(self, Self::Variable(name) if !name.to_ascii_uppercase().starts_with(PREFIX))
    }

    /// Whether both have the same precedence.
    #[must_use]
    pub const fn has_same_precedence(&self, other: &Self) -> bool {
        matches!(
            (self, other),
            (Self::File(_), Self::File(_))
                | (Self::Variable(_), Self::Variable(_))
                | (Self::Flag(_), Self::Flag(_))
        )
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Default => f.write_str("default"),
            Self::File(path) => write!(f, "{}", path.display()),
            Self::Variable(name) => write!(f, "environment variable {name}"),
            Self::Flag(name) => f.write_str(name),
        }
    }
}

/// One value that was given.
#[derive(Debug, Clone)]
pub struct RawValue {
    /// The key as written, prefixed with its table.
    pub key: String,
    pub value: Value,
    /// Where it was set.
    pub origin: Origin,
}

/// Reads the values in a file.
///
/// # Errors
/// The file is missing or is not valid TOML.
pub fn of_file(path: &Path) -> Result<Vec<RawValue>, Problem> {
    let origin = Origin::File(path.to_owned());
    let trouble = |message: String| Problem { key: None, origin: origin.clone(), message };
    let bytes = fs::read(path).map_err(|error| {
        trouble(match error.kind() {
            ErrorKind::NotFound => "there is no configuration file of that name: check --config".to_owned(),
            ErrorKind::IsADirectory => "is a folder: name the file in it with --config".to_owned(),
            _ => format!("cannot be read: {error}"),
        })
    })?;
    let text = textfile::decode(&bytes)
        .map_err(|error| trouble(format!("{error}; `hubbub config reference` shows how it looks")))?;
    let data = Toml::string(&text).data().map_err(|error| {
        let why = typographic_character(&text).unwrap_or_else(|| one_line(&error));
        trouble(format!("is no TOML ({why}): `hubbub config reference` shows how it looks"))
    })?;
    let mut values = Vec::new();
    for dict in data.into_values() {
        flatten("", dict, &mut |key, value| values.push(RawValue { key, value, origin: origin.clone() }));
    }
    Ok(values)
}

/// The secret in a file, without the blanks around it.
///
/// # Errors
/// What is wrong with the file, with the remedy.
pub fn read_secret(path: &Path) -> Result<String, String> {
    // The secret itself may have been given in place of its file.
    let file = masked(&path.to_string_lossy());
    let mut bytes = Vec::new();
    let read = fs::File::open(path).and_then(|opened| opened.take(SECRET_BYTES_MAX + 1).read_to_end(&mut bytes));
    read.map_err(|error| format!("cannot read {file}: name a file that this user may read ({error})"))?;
    let text = textfile::decode(&bytes).ok().filter(|_| bytes.len() as u64 <= SECRET_BYTES_MAX);
    let secret = text.map(|text| text.trim().to_owned()).filter(|secret| !secret.is_empty());
    secret.ok_or_else(|| format!("{file} is empty, too long or no text: it must hold the value and nothing else"))
}

/// The value of the key `name`, from the file that `given` names; `None` if it names none.
pub(super) fn from_secret_file(name: &str, given: &RawValue) -> Result<Option<RawValue>, Problem> {
    let problem = |message| Problem { key: Some(given.key.clone()), origin: given.origin.clone(), message };
    match given.value.as_str() {
        Some("") => Ok(None),
        Some(path) => {
            let value = read_secret(Path::new(path)).map_err(problem)?.into();
            Ok(Some(RawValue { key: name.to_owned(), value, origin: given.origin.clone() }))
        }
        None => Err(problem(format!("`{}` must be the path of a file", given.key))),
    }
}

/// Flattens tables into dotted keys; an empty table is a value too.
pub(super) fn flatten(above: &str, dict: Dict, take: &mut impl FnMut(String, Value)) {
    for (name, value) in dict {
        let key = if above.is_empty() { name } else { format!("{above}.{name}") };
        match value {
            Value::Dict(_, mut inner) if inner.contains_key(BARE_TIME) => {
                inner.remove(BARE_TIME).into_iter().for_each(|time| take(key.clone(), time));
            }
            Value::Dict(_, inner) if !inner.is_empty() => flatten(&key, inner, take),
            value => take(key, value),
        }
    }
}

/// Finds the first typographic quote or space, such as word processors and web pages insert.
fn typographic_character(text: &str) -> Option<String> {
    let is_typeset = |letter: &char| matches!(letter, '\u{a0}' | '“' | '”' | '„' | '‘' | '’');
    let (line, letter) =
        (1..).zip(text.lines()).find_map(|(line, text)| Some((line, text.chars().find(is_typeset)?)))?;
    let meant =
        if letter == '\u{a0}' { "a no-break space: write a plain one" } else { "a typographic quote: write `\"`" };
    Some(format!("line {line} has {meant}"))
}

/// Reduces a parser's message to one line, dropping the source snippet.
fn one_line(error: &Error) -> String {
    let text = error.to_string();
    let lines =
        text.lines().filter(|line| !line.trim_start().starts_with(|c: char| c == '|' || c.is_ascii_digit()));
    let lines = lines.map(str::trim).filter(|line| !line.is_empty()).collect::<Vec<_>>().join(", ");
    let default = format!(" for key \"{}\"", Profile::Default);
    lines.replace(&default, "").replace("TOML parse error ", "")
}

/// A configuration problem.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// The key it concerns, if any.
    pub key: Option<String>,
    /// Where the value was set.
    pub origin: Origin,
    /// What is wrong, and what to do.
    pub message: String,
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.origin, self.message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(bytes: &[u8]) -> Result<Vec<RawValue>, String> {
        let folder = tempfile::TempDir::new().expect("a temporary folder");
        let path = folder.path().join("hubbub.toml");
        fs::write(&path, bytes).expect("a writable folder");
        of_file(&path).map_err(|problem| problem.to_string())
    }

    #[test]
    fn key_names_include_their_table() {
        let given = file(b"[edge]\nheartbeat = \"5s\"\n[store]\n").expect("TOML");
        let keys: Vec<&str> = given.iter().map(|given| given.key.as_str()).collect();
        assert_eq!(keys, ["edge.heartbeat", "store"]);
    }

    #[test]
    fn syntax_error_is_one_line_with_location() {
        for (bytes, place) in [
            (&b"[edge\nheartbeat = 5"[..], "line 1, column"),
            (b"[edge]\nheartbeat = = 5", "line 2, column"),
            (b"\x7fELF\x02\x01\x01\x00", "line 1, column"),
            (b"edge = \"\xff\xfe\"", "UTF-8"),
            (b"a = 1\na = 2\n", "duplicate key"),
            ("a = 1\nb = “5s”\n".as_bytes(), "line 2 has a typographic quote"),
            ("a\u{a0}= 1\n".as_bytes(), "line 1 has a no-break space"),
        ] {
            let sentence = file(bytes).expect_err("no TOML");
            assert!(sentence.contains(place), "{sentence}");
            assert!(sentence.contains("hubbub.toml") && sentence.contains("hubbub config reference"), "{sentence}");
            assert_eq!(sentence.lines().count(), 1, "{sentence}");
        }
    }
}

//! Hides the secrets in a text that an operator gave: a URL, a connection string or a command.
//!
//! The text may be malformed, since that is when it gets quoted. Every rule looks at the original text, and in doubt
//! hides too much.

use std::ops::Range;

pub(super) const PEM_START: &str = "-----BEGIN";
const REDIS: &str = "redis://";

/// How the names of secret parameters, variables and flags end.
const SECRET_ENDINGS: [&str; 12] = [
    "password",
    "passwd",
    "passphrase",
    "pass",
    "pwd",
    "secret",
    "token",
    "key",
    "sig",
    "signature",
    "credential",
    "bearer",
];

/// `text` with `***` for each secret.
#[must_use]
pub fn masked(text: &str) -> String {
    let mut hidden: Vec<Range<usize>> = in_urls(text).into_iter().chain(named(text)).collect();
    // A key may have been given in place of its file.
    hidden.extend(
        text.find(PEM_START).filter(|_| text.contains("PRIVATE")).map(|at| at + PEM_START.len()..text.len()),
    );
    // To redis-cli, a lone word before the @ is the password.
    let login =
        text.strip_prefix(REDIS).and_then(|rest| rest.rsplit_once('@')).filter(|(who, _)| !who.contains(':'));
    hidden.extend(login.map(|(who, _)| REDIS.len()..REDIS.len() + who.len()));
    hidden.retain(|range| !range.is_empty());
    hidden.sort_by_key(|range| range.start);
    let (mut shown, mut done) = (String::new(), 0);
    for range in hidden {
        if range.start > done {
            shown.push_str(&text[done..range.start]);
            shown.push_str("***");
        }
        done = done.max(range.end);
    }
    shown + &text[done..]
}

/// The passwords in `USER:PASSWORD@HOST`. A URL runs until the next one, since a password may contain a space.
fn in_urls(text: &str) -> Vec<Range<usize>> {
    let (mut starts, mut at) = (Vec::new(), 0);
    for word in text.split_inclusive(' ') {
        starts.extend(word.find("://").map(|scheme| at + scheme + "://".len()));
        at += word.len();
    }
    if starts.is_empty() && !text.contains(' ') && !text.starts_with("mailto:") {
        // The scheme may be missing or mistyped.
        return text.find(':').zip(text.rfind('@')).map(|(colon, at)| colon + 1..at).into_iter().collect();
    }
    let ends = starts.iter().copied().skip(1).chain([text.len()]);
    let found =
        |(start, end): (usize, usize)| password(&text[start..end]).map(|it| start + it.start..start + it.end);
    starts.iter().copied().zip(ends).filter_map(found).collect()
}

/// Where the password is in a URL without its scheme.
fn password(url: &str) -> Option<Range<usize>> {
    let authority = url.split(['/', ' ']).next()?;
    // A user's name may contain a space.
    let colon = url.split('/').next()?.find(':')?;
    let hosts = authority.rsplit('@').next()?.split('?').next()?;
    let has_ports = hosts.split(',').all(|host| {
        host.ends_with(']')
            || host.rsplit_once(':').is_none_or(|(_, port)| port.bytes().all(|byte| byte.is_ascii_digit()))
    });
    // After a plausible host and a path, an @ in a parameter's value is no separator.
    let path = &url[authority.len()..];
    let query = path.find('?').filter(|at| has_ports && starts_with_pair(&path[at + 1..]));
    match url[..authority.len() + query.unwrap_or(path.len())].rfind('@') {
        Some(at) => Some(colon + 1..at),
        None => (!has_ports).then_some(colon + 1..authority.len()),
    }
}

const fn is_of_name(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || matches!(letter, '_' | '-' | '%')
}

fn starts_with_pair(text: &str) -> bool {
    text.split_once('=').is_some_and(|(name, _)| !name.is_empty() && name.chars().all(is_of_name))
}

/// The values in `NAME=VALUE`, `--NAME VALUE` and `NAME: VALUE` whose name is that of a secret.
fn named(text: &str) -> impl Iterator<Item = Range<usize>> {
    text.match_indices(['=', ' ']).filter_map(move |(at, separator)| {
        let head = text[..at].trim_end_matches([' ', ':']);
        let before = head.trim_end_matches(is_of_name);
        let name = percent_encoding::percent_decode_str(&head[before.len()..]).decode_utf8_lossy().to_lowercase();
        let is_login = matches!(&*name, "-u" | "--user") && before.contains("curl") || head.ends_with("sshpass -p");
        // `sslkey` is a path, and `a::token=debug` a log filter.
        let is_secret = SECRET_ENDINGS.iter().any(|ending| name.ends_with(ending)) && name != "sslkey";
        let has_value = separator == "=" || name.starts_with("--") || name == "bearer" || text[..at].ends_with(':');
        let is_hidden = is_login || is_secret && has_value && !before.ends_with("::");
        is_hidden.then(|| {
            let value = text[at + 1..].trim_start();
            let start = text.len() - value.len();
            start..start + value_length(value, before.ends_with(['?', '&', ';']))
        })
    })
}

fn value_length(text: &str, is_in_query: bool) -> usize {
    if is_in_query {
        return text
            .match_indices('&')
            .map(|(at, _)| at)
            .find(|at| starts_with_pair(&text[at + 1..]))
            .unwrap_or(text.len());
    }
    let (mut quote, mut is_escaped) = (None, false);
    for (at, letter) in text.char_indices() {
        match (letter, quote) {
            _ if is_escaped => is_escaped = false,
            ('\\', _) => is_escaped = true,
            (' ', None) => return at,
            ('"' | '\'', None) => quote = Some(letter),
            _ if quote == Some(letter) => quote = None,
            _ => {}
        }
    }
    text.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn secrets_are_masked_whatever_they_contain() {
        for form in [
            "postgres://ada:***@db/chat?x=a@b",
            "postgres://db:5432/chat?password=***&sslmode=require",
            "postgres://ada:***@db/chat?sslkey=/k&sslpassword=***",
            "postgres://db/chat?pass%77ord=***",
            "smtp://ada@lab.example:***@mail:587",
            "redis://:***@cache",
        ] {
            for secret in ["s3cret", "p@ss:w", "s3c#ret", "s3c?ret", "12#34", "12/34", "a@b/c", "a&b", "é"] {
                assert_eq!(masked(&form.replace("***", secret)), form, "{secret}");
            }
        }
        for (text, shown) in [
            ("postgres://ada:s3c/r t@db/chat", "postgres://ada:***@db/chat"),
            ("postgres://ada:s3cret", "postgres://ada:***"),
            ("postgres:/ada:s3cret@db", "postgres:***@db"),
            (r"host=db password = 'a \' b' user=ada", "host=db password = *** user=ada"),
            ("RESTIC_PASSWORD=x restic --token y $1", "RESTIC_PASSWORD=*** restic --token *** $1"),
            ("curl -u a:x ftp://a:y@one/ ftp://b:z@two/", "curl -u *** ftp://a:***@one/ ftp://b:***@two/"),
        ] {
            assert_eq!(masked(text), shown);
        }
    }

    #[test]
    fn text_without_secret_is_unchanged() {
        for text in [
            "sqlite",
            "postgres://ada@one:5432,[::1]/chat?passfile=/p&require_auth=password",
            "postgres://[::1]:5432/chat?x=a@b",
            "Lab <chat@lab.example>",
            "scp $1 ada@far:backups/",
            "info,hubbub_cluster::join::token=debug",
        ] {
            assert_eq!(masked(text), text);
        }
    }
}

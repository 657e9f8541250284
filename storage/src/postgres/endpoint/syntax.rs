//! Splits a URL into libpq's parameters, by libpq's rules rather than those of the web.
//!
//! An unescaped character can move part of a password to any later place, so an error quotes no value.

use std::collections::BTreeMap;

use percent_encoding::percent_decode_str;

const FORM: &str = "write it as postgres://USER:PASSWORD@HOST:PORT/DATABASE?NAME=VALUE&NAME=VALUE, with %2F for a /, \
     %40 for an @ and %26 for an & in a password or `dbname`";

/// The text after the scheme, if that is PostgreSQL's.
pub(crate) fn without_scheme(url: &str) -> Option<&str> {
    url.strip_prefix("postgres://").or_else(|| url.strip_prefix("postgresql://"))
}

pub(super) fn unreadable() -> String {
    format!("the URL cannot be read: {FORM}")
}

/// The decoded parameters. `host` and `port` are lists with commas.
pub(super) fn split(url: &str, is_known: fn(&str) -> bool) -> Result<BTreeMap<String, String>, String> {
    let rest = without_scheme(url.trim()).ok_or_else(|| format!("the URL is none of PostgreSQL's: {FORM}"))?;
    let (credentials, rest) = split_credentials(rest, is_known);
    let (user, password) = credentials.split_once(':').unwrap_or((credentials, ""));
    let (place, query) = rest.split_once('?').unwrap_or((rest, ""));
    if place.contains('@') {
        return Err(unreadable());
    }
    let (servers, database) = place.split_once('/').unwrap_or((place, ""));
    let servers: Vec<_> = servers.split(',').map(split_port).collect::<Option<_>>().ok_or_else(unreadable)?;
    let (hosts, ports): (Vec<&str>, Vec<&str>) = servers.into_iter().unzip();
    let (host, port) = (hosts.join(","), ports.join(","));
    let mut all = BTreeMap::new();
    let parts = [("user", user), ("password", password), ("host", &*host), ("port", &*port), ("dbname", database)];
    for (name, value) in parts.into_iter().filter(|(_, value)| !value.is_empty()) {
        all.insert(name.to_owned(), decoded(value)?);
    }
    let mut options = Vec::new();
    for pair in query.split('&').filter(|pair| !pair.is_empty()) {
        let (name, raw) = pair.split_once('=').ok_or_else(unreadable)?;
        let (name, value) = (decoded(name)?, decoded(raw)?);
        // Earlier releases took `options[NAME]=VALUE`, and a + for a space.
        if let Some(setting) = name.strip_prefix("options[").and_then(|rest| rest.strip_suffix(']')) {
            let value = decoded(&raw.replace('+', " "))?.replace('\\', "\\\\").replace(' ', "\\ ");
            options.push(format!("-c {setting}={value}"));
            continue;
        }
        let (name, value) = match (name.as_str(), value.as_str()) {
            ("options", _) => {
                options.push(decoded(&raw.replace("-c+", "-c ").replace("+-", " -"))?);
                continue;
            }
            ("ssl", "true") | ("requiressl", "1") => ("sslmode", "require"),
            ("requiressl", "0") => ("sslmode", "prefer"),
            known if is_known(&name) => known,
            _ if raw.contains('@') || !name.chars().all(|c| c.is_ascii_alphabetic() || c == '_' || c == '-') => {
                return Err(unreadable());
            }
            _ => return Err(format!("the URL has the unknown parameter `{name}`: correct or remove it")),
        };
        all.insert(name.to_owned(), value.to_owned());
    }
    if !options.is_empty() {
        all.insert("options".to_owned(), options.join(" "));
    }
    Ok(all)
}

/// Splits at the `@` before the hosts. A password may contain `?`, `#` and `@`.
fn split_credentials(text: &str, is_known: fn(&str) -> bool) -> (&str, &str) {
    let authority = text.split('/').next().unwrap_or(text);
    let starts_query = |at: &usize| authority[at + 1..].split_once('=').is_some_and(|(name, _)| is_known(name));
    let end = authority.match_indices('?').map(|(at, _)| at).find(starts_query).unwrap_or(authority.len());
    authority[..end].rfind('@').map_or(("", text), |at| (&text[..at], &text[at + 1..]))
}

fn split_port(server: &str) -> Option<(&str, &str)> {
    let Some(bracketed) = server.strip_prefix('[') else {
        return Some(server.split_once(':').unwrap_or((server, "")));
    };
    match bracketed.split_once(']')? {
        ("", _) => None,
        (host, "") => Some((host, "")),
        (host, rest) => Some((host, rest.strip_prefix(':')?)),
    }
}

fn decoded(text: &str) -> Result<String, String> {
    let text = percent_decode_str(text).decode_utf8().ok().filter(|text| !text.contains('\0'));
    text.map(String::from).ok_or_else(unreadable)
}

//! An address and a port to listen on, as people write them.

use std::net::{Ipv4Addr, SocketAddr};

/// Reads `127.0.0.1:8080`, `localhost:8080` or `http://127.0.0.1:8080/`. Other names are not looked up: they may
/// stand for several addresses.
#[must_use]
pub fn read(text: &str) -> Option<SocketAddr> {
    let text = text.trim();
    let text = text.strip_prefix("http://").map_or(text, |rest| rest.trim_end_matches('/'));
    let local = || {
        let (name, port) = text.rsplit_once(':')?;
        name.eq_ignore_ascii_case("localhost").then(|| Some((Ipv4Addr::LOCALHOST, port.parse().ok()?).into()))?
    };
    text.parse().ok().or_else(local)
}

/// The same for a flag.
///
/// # Errors
/// A sentence with the right form.
pub fn of_flag(text: &str) -> Result<SocketAddr, String> {
    let wrong =
        "write an address and a port, such as 127.0.0.1:8080, or 0.0.0.0:8080 for all addresses of this machine";
    read(text).ok_or_else(|| wrong.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_address_forms_are_accepted() {
        let here = |port| SocketAddr::from((Ipv4Addr::LOCALHOST, port));
        for text in
            ["127.0.0.1:8099", "localhost:8099", "Localhost:8099", "http://127.0.0.1:8099/", " 127.0.0.1:8099 "]
        {
            assert_eq!(read(text), Some(here(8099)), "{text}");
        }
        for text in ["8099", "localhost", "chat.example:8099", "localhost:99999", ":8099", ""] {
            assert_eq!(read(text), None, "{text}");
        }
        assert!(of_flag("8099").is_err_and(|why| why.contains("127.0.0.1:8080")));
    }
}

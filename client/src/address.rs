//! Normalises a node's address as users type it (`http://chat.example:8080`, `chat.example:8080/`,
//! `localhost:8080`) or copy it from a browser or the API documentation.

/// The port of HTTPS, for an address without a scheme.
const HTTPS_PORT: &str = "443";
/// Path prefixes of the API.
const INTERFACE: [&str; 2] = ["/v1/ws", "/v1"];

/// A node's base URL without a trailing slash. The default scheme is HTTP, or HTTPS on port 443.
#[must_use]
pub fn url(text: &str) -> String {
    let text = text.trim().split(['?', '#']).next().unwrap_or_default().trim_end_matches('/');
    let text = INTERFACE.iter().find_map(|path| text.strip_suffix(path)).unwrap_or(text);
    let Some((scheme, rest)) = text.split_once("://") else {
        let host = text.split('/').next().unwrap_or(text);
        let scheme =
            if host.rsplit_once(':').is_some_and(|(_, port)| port == HTTPS_PORT) { "https" } else { "http" };
        return format!("{scheme}://{text}");
    };
    let scheme = match scheme.to_ascii_lowercase().as_str() {
        "ws" => "http".to_owned(),
        "wss" => "https".to_owned(),
        other => other.to_owned(),
    };
    format!("{scheme}://{rest}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_address_forms_are_accepted() {
        for (written, meant) in [
            ("http://127.0.0.1:8080", "http://127.0.0.1:8080"),
            ("127.0.0.1:8080", "http://127.0.0.1:8080"),
            ("localhost:8099/", "http://localhost:8099"),
            (" chat.example \n", "http://chat.example"),
            ("HTTPS://Chat.example/", "https://Chat.example"),
            ("chat.example:443", "https://chat.example:443"),
            ("[::1]:8080", "http://[::1]:8080"),
            ("wss://chat.example/hub", "https://chat.example/hub"),
            ("ws://localhost:8080", "http://localhost:8080"),
            ("wss://chat.example/v1/ws", "https://chat.example"),
            ("http://localhost:8080/v1/", "http://localhost:8080"),
            ("http://localhost:8080/#/rooms/7", "http://localhost:8080"),
            ("https://chat.example/?from=mail", "https://chat.example"),
        ] {
            assert_eq!(url(written), meant, "{written}");
        }
    }
}

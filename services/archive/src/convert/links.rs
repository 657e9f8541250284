//! Parses links to messages on other platforms.

/// The ids under which the message that `link` leads to may have been imported. The host is ignored where the rest
/// tells the platform, so that a path alone is enough.
#[must_use]
pub fn imported_ids(link: &str) -> Vec<String> {
    let link = link.replace("%24", "$").replace("%3A", ":");
    let rest = link.split_once("://").map_or(link.as_str(), |(_, rest)| rest);
    let parameter =
        |name: &str| rest.split(['?', '&']).skip(1).find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='));
    let parts: Vec<&str> = rest.split('?').next().unwrap_or_default().trim_end_matches('/').split('/').collect();
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    match parts[..] {
        [_, "archives", channel, message]
            if message.len() > 7 && message.strip_prefix('p').is_some_and(is_number) =>
        {
            let (seconds, fraction) = message[1..].split_at(message.len() - 7);
            vec![format!("slack:{channel}:{seconds}.{fraction}")]
        }
        [_, "channels", _, _, message] if is_number(message) => vec![format!("discord:{message}")],
        [host, "#narrow", .., "near" | "with", message] => {
            // The first organization of a server has no subdomain.
            [host.split('.').next().unwrap_or_default(), ""]
                .map(|realm| format!("zulip:{realm}:{message}"))
                .to_vec()
        }
        [_, "#", .., event] if event.starts_with('$') => vec![format!("matrix:{event}")],
        _ => [("msg", "rocketchat"), ("at", "gitter")]
            .iter()
            .filter_map(|(name, platform)| Some(format!("{platform}:{}", parameter(name)?)))
            .collect(),
    }
}

//! Recognises files that people mistake for archives: exports that need a converter, and tar files. Pure.
//!
//! Only a rejected first line is inspected, so a wrong guess affects nothing but the error message.

/// How much of the line is inspected.
const SNIFF_BYTES: usize = 4_096;
/// The position of the format identifier in a tar file.
const TAR: std::ops::Range<usize> = 257..262;

/// Products, each with strings that all occur in one of its files.
const EXPORTS: [(&str, &[&str]); 7] = [
    // One day of a channel's messages, `channels.json`, `users.json`.
    ("Slack", &["\"type\":\"message\"", "\"ts\":"]),
    ("Slack", &["\"creator\":", "\"is_archived\":"]),
    ("Slack", &["\"team_id\":", "\"profile\":"]),
    // A bulk export.
    ("Mattermost", &["\"type\":\"version\""]),
    // A channel as written by export tools, API messages, the personal data package.
    ("Discord", &["\"guild\":{", "\"channel\":{"]),
    ("Discord", &["\"channel_id\":", "\"author\":{"]),
    ("Discord", &["\"Timestamp\":", "\"Contents\":"]),
];

/// The product whose export begins with `line`.
pub(crate) fn product_of(line: &[u8]) -> Option<&'static str> {
    let beginning = String::from_utf8_lossy(&line[..line.len().min(SNIFF_BYTES)]);
    let dense: String = beginning.split_whitespace().collect();
    let is_its = |texts: &[&str]| texts.iter().all(|text| dense.contains(text));
    // A line with a room is in our format, but malformed.
    EXPORTS.iter().find(|(_, texts)| is_its(texts) && !dense.contains("\"room\":\"")).map(|(product, _)| *product)
}

/// Whether `line` is the start of a tar file.
pub(crate) fn is_tar(line: &[u8]) -> bool {
    line.get(TAR) == Some(b"ustar") && line.contains(&0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn foreign_exports_are_recognised_by_product() {
        for (line, product) in [
            ("{\n  \"user\": \"U1\",\n  \"type\": \"message\",\n  \"ts\": \"1.2\"\n}", Some("Slack")),
            (r#"{"type":"version","version":1}"#, Some("Mattermost")),
            (r#"{"guild": {"id": "1"}, "channel": {"id": "2"}, "messages": ["#, Some("Discord")),
            (r#"{"type":"message","ts":"1.2","room":"general"}"#, None),
            ("{}", None),
        ] {
            assert_eq!(product_of(line.as_bytes()), product, "{line}");
        }
        assert!(is_tar(&[&[0; 257][..], b"ustar"].concat()) && !is_tar(b"{}"));
    }
}

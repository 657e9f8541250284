//! Finds a key that a JSON object has twice, as `#[serde(flatten)]` can cause. `serde_json::Value` hides that, and
//! typed clients reject it.

use std::collections::HashSet;

/// Panics if an object in `json`, which is valid JSON or JSON lines, repeats a key.
pub(crate) fn assert_unique_keys(source: &str, json: &[u8]) {
    let (mut objects, mut string, mut at) = (Vec::<HashSet<&[u8]>>::new(), &json[..0], 0);
    while let Some(byte) = json.get(at) {
        at += 1;
        match byte {
            b'"' => {
                let start = at;
                while json[at] != b'"' {
                    at += if json[at] == b'\\' { 2 } else { 1 };
                }
                string = &json[start..at];
                at += 1;
            }
            b'{' => objects.push(HashSet::new()),
            b'}' => drop(objects.pop()),
            b':' => {
                let is_new = objects.last_mut().is_some_and(|keys| keys.insert(string));
                assert!(is_new, "{source} has the key `{}` twice", String::from_utf8_lossy(string));
            }
            _ => {}
        }
    }
}

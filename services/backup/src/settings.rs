//! A node's settings as stored in its backup: a configuration file with every non-default value.

use std::fmt::Write;

use hubbub_base::config::{
    NodeConfig,
    keys::{KEYS, TABLES},
};
use hubbub_protocol::time::Timestamp;
use hubbub_storage::transfer::backup::BackupInfo;

const HEAD: &str = "\
# How the node was set that this was restored from. Where a password stood there is ***: set it again.
# The store is left out, since the data may be in another one now. Use it with `hubbub serve --config`.
";

/// The settings of `config` that are not the defaults, without passwords.
#[must_use]
pub fn changed(config: &NodeConfig) -> String {
    let defaults = NodeConfig::default();
    let mut text = HEAD.to_owned();
    for (table, _) in TABLES {
        let of_table = KEYS.iter().filter_map(|key| Some((key.name.strip_prefix(table)?.strip_prefix('.')?, key)));
        let changed: Vec<_> = of_table.filter(|(_, key)| key.display(config) != key.display(&defaults)).collect();
        if !changed.is_empty() {
            let _ = writeln!(text, "\n[{table}]");
        }
        for (name, key) in changed {
            let off = if key.name == "store.url" { "# " } else { "" };
            let _ = writeln!(text, "{off}{name} = {}", key.display(config));
        }
    }
    text
}

/// The metadata that a backup records about a node configured with `config`.
#[must_use]
pub fn about(config: &NodeConfig, now: Timestamp) -> BackupInfo {
    BackupInfo {
        hubbub: env!("CARGO_PKG_VERSION").to_owned(),
        now,
        shard_bits: config.store.shard_bits,
        settings: changed(config),
        content: None,
    }
}

#[cfg(test)]
mod tests {
    use hubbub_base::config::PartialConfig;

    use super::*;

    #[test]
    fn saved_settings_parse_and_omit_passwords() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let file = folder.path().join("hubbub.toml");
        let text = "[store]\nurl = \"postgres://ada:s3cret@db/chat\"\nshard_bits = 8\n[edge]\nheartbeat = \"5s\"\n";
        std::fs::write(&file, text).expect("a writable folder");
        let config = PartialConfig::of(Some(&file), Vec::new()).finish().expect("it can be used");
        let kept = changed(&config);
        assert!(!kept.contains("s3cret") && kept.contains("postgres://ada:***@db/chat"), "{kept}");
        std::fs::write(&file, &kept).expect("a writable folder");
        let read = PartialConfig::of(Some(&file), Vec::new()).finish().expect("it can be used");
        assert_eq!((read.store.shard_bits, read.edge), (8, config.edge));
        assert_eq!(read.store.url, "sqlite");
    }
}

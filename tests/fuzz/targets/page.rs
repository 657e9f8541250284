//! A page that a link leads to. A finding is a panic, or a title that is not one short line.
#![no_main]

use hubbub_media::link_previews::page::summary;
use libfuzzer_sys::fuzz_target;

const SEED: &str =
    "<meta charset=latin1><script>a</script><title>b &amp; c</title><meta property='og:image' content=/d>";

fuzz_target!(init: hubbub_fuzz::plant([SEED.into()]), |bytes: &[u8]| {
    if let Some(found) = summary(bytes, "text/html") {
        assert!((1..=200).contains(&found.title.chars().count()) && !found.title.contains(char::is_control));
    }
});

//! Parsing the `Range` header.

use hubbub_api::files::downloads::byte_range;
use proptest::prelude::*;

#[test]
fn range_header_follows_rfc_9110() {
    for (header, expected) in [
        ("bytes=0-0", Some(0..1)),
        ("bytes=2-", Some(2..10)),
        ("bytes=-3", Some(7..10)),
        ("bytes=-30", Some(0..10)),
        ("bytes=5-18446744073709551615", Some(5..10)),
        ("bytes=10-", Some(10..10)),
        ("bytes=-0", Some(10..10)),
        ("bytes=5-4", None),
        ("bytes=0-1,3-4", None),
        ("lines=0-1", None),
    ] {
        assert_eq!(byte_range(header, 10), expected, "{header}");
    }
}

proptest! {
    #[test]
    fn range_stays_within_file_size(header in "bytes=[0-9]{0,21}-[0-9]{0,21}", size in 0..100_u64) {
        prop_assert!(byte_range(&header, size).is_none_or(|range| range.start <= range.end && range.end <= size));
    }
}

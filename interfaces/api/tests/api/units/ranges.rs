//! Parsing the `Range` header.

use hubbub_api::files::downloads::byte_range;
use proptest::prelude::*;

#[test]
fn ranges_are_read_as_the_standard_says() {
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
    fn a_range_never_leaves_the_file(header in "bytes=[0-9]{0,21}-[0-9]{0,21}", size in 0..100_u64) {
        prop_assert!(byte_range(&header, size).is_none_or(|range| range.start <= range.end && range.end <= size));
    }
}

//! Query parameters and pagination.

use hubbub_api::extract::query::{PageQuery, decode, page, paginate, paginate_by_arrival};
use hubbub_protocol::ids::{Seq, UserId};

#[test]
fn invalid_limit_error_names_field() {
    for good in ["", "limit=1", "limit=100&other=7"] {
        let query: PageQuery = decode(good).expect(good);
        assert!(query.limit().is_ok(), "{good}");
    }
    for bad in ["limit=0", "limit=101", "limit=-1"] {
        let query: PageQuery = decode(bad).expect(bad);
        let refused = query.limit().expect_err(bad);
        assert_eq!(refused.field.as_deref(), Some("limit"));
    }
    for bad in ["limit=x", "limit=", "limit=1.5", "limit=99999999999999999999"] {
        let refused = decode::<PageQuery>(bad).expect_err(bad);
        assert_eq!(refused.field.as_deref(), Some("limit"), "{bad}");
        assert_eq!(refused.message, "`limit` must be a whole number from 0", "{bad}");
    }
    let twice = decode::<PageQuery>("limit=1&limit=2").expect_err("one of them would be ignored");
    assert_eq!((twice.field.as_deref(), &*twice.message), (Some("limit"), "`limit` may be given once"));
}

#[test]
fn malformed_cursor_is_refused() {
    let query: PageQuery = decode("cursor=0000000000007").expect("a query");
    assert_eq!(query.after(), Ok(Some(UserId::from_raw(7))));
    let query: PageQuery = decode("cursor=elsewhere").expect("a query");
    let refused = query.after::<UserId>().expect_err("no id");
    assert_eq!(refused.field.as_deref(), Some("cursor"));
}

#[test]
fn in_memory_pagination_survives_removed_entries() {
    let query = |cursor: Option<String>| PageQuery { limit: Some(2), cursor };
    let by_arrival = |items: &[u64], cursor: Option<&str>| {
        let page = paginate_by_arrival(items.to_vec(), &query(cursor.map(str::to_owned)), |item| *item);
        page.map(|page| (page.items, page.next.unwrap_or_default()))
    };
    assert_eq!(by_arrival(&[7, 3, 9, 1, 4], None), Ok((vec![7, 3], "7.3".to_owned())));
    assert_eq!(by_arrival(&[7, 9, 1, 4], Some("7.3")), Ok((vec![9, 1], "7.3.9.1".to_owned())));
    assert_eq!(by_arrival(&[9, 1, 4], Some("7.3")), Ok((vec![9, 1], "7.3.9.1".to_owned())), "both have gone");
    assert_eq!(by_arrival(&[7, 9, 1, 3], Some("7.3")), Ok((vec![9, 1], "7.3.9.1".to_owned())), "one came back");
    assert!(by_arrival(&[7], Some("x")).is_err());
    let after_a_gone_one =
        paginate(vec![Seq(1), Seq(3)], &query(Some("2".to_owned())), |seq| seq.0).expect("a page");
    assert_eq!(after_a_gone_one.items, [Seq(3)]);
}

#[test]
fn only_last_page_lacks_next_cursor() {
    let full = page(vec![Seq(1), Seq(2), Seq(3)], 2, |seq| *seq);
    assert_eq!(full.items, [Seq(1), Seq(2)]);
    assert_eq!(full.next.as_deref(), Some("2"));
    let last = page(vec![Seq(1), Seq(2)], 2, |seq| *seq);
    assert_eq!(last.next, None);
}

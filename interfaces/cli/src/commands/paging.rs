//! Reads every page of a list.

use hubbub_base::failure::Failure;
use hubbub_protocol::rest::Page;
use serde::de::DeserializeOwned;

use crate::admin_link::AdminLink;

/// All items of a paged list.
pub(super) async fn all<T: DeserializeOwned>(link: &AdminLink, path: &str) -> Result<Vec<T>, Failure> {
    let first = format!("{path}{}limit=100", if path.contains('?') { '&' } else { '?' });
    let (mut items, mut next) = (Vec::new(), first.clone());
    loop {
        let page: Page<T> = link.get(&next).await?;
        items.extend(page.items);
        match page.next {
            Some(cursor) => next = format!("{first}&cursor={cursor}"),
            None => return Ok(items),
        }
    }
}

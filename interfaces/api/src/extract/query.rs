//! The query of a URL, and pages of lists.
//!
//! A cursor is opaque to clients: it is whatever the list needs to find its place again.

use std::{collections::BTreeSet, fmt, str::FromStr};

use axum::{extract::FromRequestParts, http::request::Parts};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{RoomId, Seq, UserId},
    limits::PAGE_MAX,
    rest::{Page, limit_of},
    time::Timestamp,
};
use serde::{Deserialize, de::DeserializeOwned};

use crate::error::ApiError;

/// The query parsed as `T`; unknown fields are ignored.
#[derive(Debug)]
pub struct ApiQuery<T>(pub T);

/// Parses a query string. A refusal names the invalid parameter.
pub fn decode<T: DeserializeOwned>(query: &str) -> Result<T, Refusal> {
    let pairs = serde_urlencoded::Deserializer::new(form_urlencoded::parse(query.as_bytes()));
    serde_path_to_error::deserialize(pairs).map_err(|error| {
        let (path, message) = (error.path().to_string(), error.inner().to_string());
        let named = |what: &str| message.strip_prefix(what)?.strip_suffix('`');
        if let Some(name) = named("duplicate field `") {
            return Refusal::field(name, format!("`{name}` may be given once"));
        }
        if let Some(name) = named("missing field `") {
            return Refusal::field(name, format!("`{name}` is missing"));
        }
        if path == "." {
            return Refusal::new(ErrorCode::BadRequest, message);
        }
        // The number and boolean parsers say what is wrong, but not what is expected.
        let explanation = if message.contains("`true` or `false`") {
            format!("`{path}` must be true or false")
        } else if ["digit", "integer", "number"].iter().any(|word| message.contains(word)) {
            format!("`{path}` must be a whole number from 0")
        } else {
            message
        };
        Refusal::field(path, explanation)
    })
}

impl<S: Send + Sync, T: DeserializeOwned> FromRequestParts<S> for ApiQuery<T> {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ApiError> {
        Ok(Self(decode(parts.uri.query().unwrap_or_default())?))
    }
}

/// The query of a list.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub struct PageQuery {
    /// How many items, 1 to 100; 50 when absent.
    pub limit: Option<i64>,
    /// Where to continue: `next` from the previous page.
    pub cursor: Option<String>,
}

impl PageQuery {
    /// The number of items asked for.
    ///
    /// # Errors
    /// `bad_request` for `limit`.
    pub fn limit(&self) -> Result<usize, Refusal> {
        limit_of(self.limit)
    }

    /// The position to continue from.
    ///
    /// # Errors
    /// `bad_request` for a `cursor` that did not come from a page.
    pub fn after<T: FromStr>(&self) -> Result<Option<T>, Refusal> {
        let cursor = self.cursor.as_deref();
        cursor.map(|cursor| cursor.parse().map_err(|_| invalid_cursor())).transpose()
    }
}

/// A cursor of a time, a room and, where the list needs one, a seq.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TimeCursor(pub Timestamp, pub RoomId, pub Seq);

impl fmt::Display for TimeCursor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}.{}", self.0.0, self.1, self.2)
    }
}

impl FromStr for TimeCursor {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let [ms, room, seq] = text.split('.').collect::<Vec<_>>()[..] else { return Err(()) };
        Ok(Self(Timestamp(ms.parse().map_err(drop)?), room.parse().map_err(drop)?, Seq(seq.parse().map_err(drop)?)))
    }
}

/// Builds a page from `items`, fetched with one item more than `limit`. `cursor` gives an item's position.
#[must_use]
pub fn page<T, C: ToString>(mut items: Vec<T>, limit: usize, cursor: impl Fn(&T) -> C) -> Page<T> {
    let more = items.len() > limit;
    items.truncate(limit);
    let next = items.last().filter(|_| more).map(|item| cursor(item).to_string());
    Page { items, next }
}

/// Paginates a list held entirely in memory, sorted by `place`.
///
/// # Errors
/// `bad_request` for `limit` or `cursor`.
pub fn paginate<T, C>(items: Vec<T>, query: &PageQuery, place: impl Fn(&T) -> C) -> Result<Page<T>, Refusal>
where
    C: Ord + FromStr + ToString,
{
    let (limit, after) = (query.limit()?, query.after::<C>()?);
    let beyond = |item: &T| after.as_ref().is_none_or(|after| place(item) > *after);
    let found: Vec<T> = items.into_iter().filter(|item| beyond(item)).take(limit + 1).collect();
    Ok(page(found, limit, place))
}

/// Paginates a list in order of arrival, which cannot be derived from the entries themselves. New entries come
/// last, so the cursor lists the entries already returned, up to the last [`PAGE_MAX`].
///
/// # Errors
/// `bad_request` for `limit` or `cursor`.
pub fn paginate_by_arrival<T, C>(
    mut items: Vec<T>,
    query: &PageQuery,
    name: impl Fn(&T) -> C,
) -> Result<Page<T>, Refusal>
where
    C: PartialEq + FromStr + ToString,
{
    let limit = query.limit()?;
    let parts = query.cursor.iter().flat_map(|cursor| cursor.split('.'));
    let shown: Result<Vec<C>, _> = parts.map(str::parse).collect();
    let mut shown = shown.map_err(|_| invalid_cursor())?;
    let was_seen = |item: &T| shown.contains(&name(item));
    let first = items.iter().position(was_seen).unwrap_or(0);
    let seen = first + items[first..].iter().take_while(|item| was_seen(item)).count();
    items.drain(..seen);
    let mut page = page(items, limit, |_| "");
    if page.next.is_some() {
        shown.extend(page.items.iter().map(&name));
        shown.drain(..shown.len().saturating_sub(PAGE_MAX));
        page.next = Some(shown.iter().map(ToString::to_string).collect::<Vec<_>>().join("."));
    }
    Ok(page)
}

/// Parses the parameter `ids`.
pub(crate) fn user_ids(text: &str) -> Result<BTreeSet<UserId>, Refusal> {
    let ids: Result<Vec<UserId>, _> = text.split(',').map(str::parse).collect();
    ids.ok().filter(|ids| ids.len() <= PAGE_MAX).map(BTreeSet::from_iter).ok_or_else(|| {
        Refusal::field("ids", format!("`ids` are ids of users with commas between them, at most {PAGE_MAX}"))
    })
}

fn invalid_cursor() -> Refusal {
    Refusal::field("cursor", "no page gave this cursor")
}

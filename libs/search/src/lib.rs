#![doc = include_str!("../README.md")]

mod analysis;
mod background;
mod conditions;
mod cursor;
mod document;
mod follow;
mod highlight;
mod hit;
mod index;
mod matching;
pub mod query;
mod ranking;
mod request;
mod searcher;
mod source;
mod tail;
mod titles;

pub use self::{
    analysis::people_in,
    cursor::Cursor,
    highlight::Highlighter,
    matching::{ALIASES_MAX, Sought},
    query::Query,
    request::{COUNTS_MAX, Correction, Counts, Found, Request, Scope, TOTAL_MAX, order},
    searcher::{SearchError, Searcher, Settings, State, Status, remove_index},
    source::{MessageSource, StoreSource},
    titles::TitleIndex,
};
pub use crate::hit::{HITS_MAX, Hit};

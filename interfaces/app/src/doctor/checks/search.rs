//! The search index.

use hubbub_search_service::{SearchState, SearchStatus};

use crate::doctor::finding::Finding;

const REMEDY: &str =
    "free up space if its disk is full; a damaged index is rebuilt automatically, or with `hubbub search rebuild`";

pub(super) fn check(status: &SearchStatus) -> Finding {
    match status.trouble() {
        Some(trouble) => Finding::warning("search", trouble, REMEDY),
        None if status.state == SearchState::Closed => Finding::ok("search", "the index is being opened"),
        None => Finding::ok("search", status.described()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::{State, checks::samples::only};

    #[test]
    fn stalled_index_warns_but_building_index_does_not() {
        let mut status = SearchStatus {
            state: SearchState::CatchingUp,
            documents: 250,
            bytes: 1 << 20,
            shards: 64,
            behind: 750,
            progress: 0.25,
            failure: None,
        };
        assert!(only(&[check(&status)], "search", State::Ok).contains("25 %"));
        status.failure = Some("no space left on device".to_owned());
        let message = only(&[check(&status)], "search", State::Warning);
        assert!(message.contains("no space left") && message.contains("free up space"), "{message}");
    }
}

//! Ranking quality, compared with plain BM25 and PostgreSQL on the same messages.
//!
//! By default this uses a small built-in set, without PostgreSQL. `tests/search_quality` runs it on a folder of
//! archives with judged queries instead, and prints the results.

mod archive;
mod baseline;
mod measures;
mod postgres;
mod report;
mod small;

use std::{
    collections::{HashMap, HashSet},
    env,
    path::Path,
    time::Duration,
};

use hubbub_protocol::{ids::RoomId, time::Timestamp};
use hubbub_search::{
    Found, Request, Searcher,
    query::{Names, Zone, parse},
};
use tempfile::TempDir;

use self::{
    archive::Archive,
    baseline::Baseline,
    postgres::Postgres,
    report::{Engine, Report, is_filtered},
};
use crate::talk::{Talk, indexed};

/// Names a folder with `search/queries.dev.jsonl`, `search/qrels.dev.tsv` and `chat/*.jsonl.gz`.
const DATA: &str = "HUBBUB_SEARCH_DATA";
/// Enables the comparison with PostgreSQL.
const POSTGRES: &str = "HUBBUB_SEARCH_POSTGRES";
/// The minimum ratio of our MRR@10 to plain BM25's on archives. The small set is too easy for that.
const MRR_RATIO_MIN: f64 = 1.2;

/// A query with its relevance judgements.
struct Question {
    /// The set that it belongs to.
    set: String,
    text: String,
    /// The grade of each relevant message: 1 or 2.
    grades: HashMap<String, u32>,
    /// Messages to drop from the results, such as the one that the query was derived from.
    excluded: HashSet<String>,
    filters: archive::Filters,
}

impl Question {
    /// Whether the whole query is quoted.
    fn is_phrase(&self) -> bool {
        let is_quoted = self.text.starts_with('"') && self.text.ends_with('"');
        is_quoted && self.text.matches('"').count() == 2
    }
}

/// Measures the answers to `questions` about one archive.
async fn measure(archive: &Archive, questions: &[Question], report: &mut Report) {
    let (folder, mut talk) = (TempDir::new().expect("a folder"), Talk::new().await);
    let local_ids = archive.post_to(&mut talk).await;
    let searcher = talk.searcher(folder.path(), Duration::from_secs(2)).await;
    indexed(&searcher).await;
    for question in questions {
        let mut found = ask(&searcher, &local_ids, question).await;
        if !found.complete {
            // Handle a timeout as a client would: this measures ranking, not speed.
            report.cut_off += 1;
            found = ask(&searcher, &local_ids, question).await;
        }
        let hits = found.hits.iter().filter_map(|hit| local_ids.ids.get(&(hit.room, hit.seq)).cloned());
        report.add(Engine::Hubbub, question, &hits.collect::<Vec<_>>());
    }
    searcher.close().await;
    // The baselines do not support filters.
    let ranked = || questions.iter().filter(|question| !is_filtered(&question.set));
    let plain = Baseline::of(archive);
    for question in ranked() {
        report.add(Engine::Plain, question, &plain.search(question));
    }
    if env::var_os(POSTGRES).is_some() {
        let mut postgres = Postgres::of(archive, questions).await;
        for question in ranked() {
            report.add(Engine::Postgres, question, &postgres.search(question).await);
        }
        postgres.close().await;
    }
}

/// The results for a user who may read all rooms.
async fn ask(searcher: &Searcher, local_ids: &archive::LocalIds, question: &Question) -> Found {
    // These judgements are for the exact word, so quote it.
    let text = if is_filtered(&question.set) { format!("\"{}\"", question.text) } else { question.text.clone() };
    let parsed = parse(&text, &Zone::utc(Timestamp(0))).expect("a search");
    let mut query = parsed.resolve(&Names::default()).expect("no names");
    query.filters.extend(local_ids.filters(&question.filters));
    let scope = local_ids.rooms.values().copied().collect::<Vec<RoomId>>().into_iter().collect();
    searcher.search(Request::new(query, scope, 1_000)).await.expect("an answer")
}

#[tokio::test(flavor = "multi_thread")]
async fn ranking_beats_plain_bm25() {
    let (mut report, mut least) = (Report::default(), 1.0);
    match env::var(DATA) {
        Ok(folder) => {
            least = MRR_RATIO_MIN;
            for corpus in archive::corpora(Path::new(&folder)) {
                let questions = archive::questions(Path::new(&folder), &corpus);
                let archive = Archive::read(&Path::new(&folder).join("chat").join(format!("{corpus}.jsonl.gz")));
                measure(&archive, &questions, &mut report).await;
            }
        }
        Err(_) => {
            let (archive, questions) = small::set();
            measure(&archive, &questions, &mut report).await;
        }
    }
    #[expect(clippy::print_stdout, reason = "the table is what a run on archives is for")]
    {
        println!("\n{}\n", report.table());
    }
    let faults = report.faults(least);
    assert!(faults.is_empty(), "{}", faults.join("\n"));
}

//! Runs the same messages and searches through PostgreSQL's full-text search, alternating with the index.
//!
//! PostgreSQL is set up as its manual advises: a generated column of words with a GIN index, built in one pass
//! after all texts are loaded. Its searches require all words and ours any one, so ours examine more messages.

use std::{fmt::Write, sync::Arc, time::Duration};

use anyhow::{Context, Result};
use hubbub_search::{Scope, Searcher, Settings};
use hubbub_tests::postgres::Server;
use rand::{SeedableRng, rngs::StdRng};
use sqlx::{Connection, PgConnection};
use tempfile::TempDir;
use tokio::time::Instant;

use super::{
    BITS, EndlessStore,
    setup::{HITS, MIB, SearchArgs, index, merged, request_for},
};
use crate::{
    import::bytes_under,
    output,
    processes::{Part, Role, Usage},
    procfs::own_cpu,
    recorder::summary,
    report::Pair,
    texts::Texts,
};

const MESSAGES: u64 = 1_000_000;
/// Messages sent to PostgreSQL at once.
const COPIED_AT_ONCE: u64 = 10_000;
/// Searches of one side before it is the other's turn.
const TURN: usize = 25;

const TABLE: &str = "CREATE TABLE messages (room bigint NOT NULL, seq bigint NOT NULL, text text NOT NULL)";
const INDEX: [&str; 2] = [
    "ALTER TABLE messages ADD COLUMN words tsvector GENERATED ALWAYS AS (to_tsvector('english', text)) STORED",
    "CREATE INDEX messages_words ON messages USING gin (words)",
];
/// Plans each search for its own words, as for an unprepared query.
const SETTLE: [&str; 2] = ["VACUUM ANALYZE messages", "SET plan_cache_mode = force_custom_plan"];
const SIZE: &str = "SELECT pg_total_relation_size('messages')";
const SEARCH: &str = "SELECT room, seq, ts_rank(words, websearch_to_tsquery('english', $1)) AS rank FROM messages \
                      WHERE words @@ websearch_to_tsquery('english', $1) AND room = ANY($2) \
                      ORDER BY rank DESC LIMIT $3";

/// Measurements for one side.
#[derive(Debug, Default)]
struct Side {
    indexing: Duration,
    cpu_of_indexing: Duration,
    bytes: f64,
    times: Vec<Duration>,
    cpu_of_searches: Duration,
}

pub(super) async fn compare(args: &SearchArgs, texts: &Arc<Texts>) -> Result<Vec<Pair>> {
    let messages = args.messages.unwrap_or(MESSAGES);
    let store = Arc::new(EndlessStore::new(texts.clone(), messages));
    let server = Server::start();
    let parts = [Part { role: Role::Database, pid: server.pid().context("PostgreSQL has no process")? }];
    let mut database = PgConnection::connect(server.url()).await.context("connecting to PostgreSQL")?;
    fill(&mut database, &store).await.context("filling PostgreSQL")?;
    let (mut ours, mut theirs) = (Side::default(), Side::default());

    let folder = TempDir::with_prefix("hubbub-bench-")?;
    let before = own_cpu()?;
    let searcher = Searcher::open(Settings::in_folder(folder.path().join("index")), store.clone(), BITS).await;
    ours.indexing = index(&searcher, &store).await?;
    merged(&searcher).await?;
    ours.cpu_of_indexing = own_cpu()?.saturating_sub(before);
    ours.bytes = bytes_under(folder.path())? as f64;

    output::note("PostgreSQL indexes");
    let texts_alone = size(&mut database).await?;
    let (begun, before) = (Instant::now(), Usage::of(&parts)?);
    run(&mut database, &INDEX).await?;
    theirs.indexing = begun.elapsed();
    theirs.cpu_of_indexing = Usage::of(&parts)?.cpu().saturating_sub(before.cpu());
    theirs.bytes = size(&mut database).await? - texts_alone;
    output::note(&format!("PostgreSQL has indexed them after {:.1?}", theirs.indexing));
    run(&mut database, &SETTLE).await?;

    let scope: Scope = EndlessStore::rooms_of_reader().collect();
    let rooms: Vec<i64> = scope.rooms().iter().map(|room| room.raw().cast_signed()).collect();
    let (mut dice, begun) = (StdRng::seed_from_u64(7), Instant::now());
    while begun.elapsed() < Duration::from_secs(args.queries_for.into()) {
        let queries: Vec<String> = (0..TURN).map(|_| texts.query(&mut dice)).collect();
        let before = own_cpu()?;
        for text in &queries {
            let (request, begun) = (request_for(text, &scope)?, Instant::now());
            searcher.search(request).await.with_context(|| format!("searching for `{text}`"))?;
            ours.times.push(begun.elapsed());
        }
        ours.cpu_of_searches += own_cpu()?.saturating_sub(before);
        let before = Usage::of(&parts)?;
        for text in &queries {
            let (search, begun) = (sqlx::query(SEARCH).bind(text).bind(&rooms).bind(HITS as i64), Instant::now());
            search.fetch_all(&mut database).await.with_context(|| format!("PostgreSQL searches for `{text}`"))?;
            theirs.times.push(begun.elapsed());
        }
        theirs.cpu_of_searches += Usage::of(&parts)?.cpu().saturating_sub(before.cpu());
        output::note(&format!("{} searches each", ours.times.len()));
    }
    searcher.close().await;
    database.close().await?;
    pairs(&ours, &theirs)
}

/// Puts the texts of all messages into a table.
async fn fill(database: &mut PgConnection, store: &EndlessStore) -> Result<()> {
    run(database, &[TABLE]).await?;
    let mut copy = database.copy_in_raw("COPY messages FROM STDIN").await?;
    let mut rows = String::new();
    for number in 0..store.count() {
        let (room, seq, text) = store.nth(number);
        write!(rows, "{}\t{}\t", room.raw(), seq.0)?;
        for letter in text.chars().filter(|letter| *letter != '\0') {
            match letter {
                '\\' => rows.push_str("\\\\"),
                '\n' => rows.push_str("\\n"),
                '\r' => rows.push_str("\\r"),
                '\t' => rows.push_str("\\t"),
                letter => rows.push(letter),
            }
        }
        rows.push('\n');
        if (number + 1).is_multiple_of(COPIED_AT_ONCE) {
            copy.send(rows.as_bytes()).await?;
            rows.clear();
        }
    }
    copy.send(rows.as_bytes()).await?;
    let rows = copy.finish().await?;
    output::note(&format!("PostgreSQL has the texts of {rows} messages"));
    Ok(())
}

async fn run(database: &mut PgConnection, statements: &[&'static str]) -> Result<()> {
    for statement in statements {
        sqlx::raw_sql(*statement).execute(&mut *database).await.with_context(|| (*statement).to_owned())?;
    }
    Ok(())
}

async fn size(database: &mut PgConnection) -> Result<f64> {
    let bytes: i64 = sqlx::query_scalar(SIZE).fetch_one(database).await?;
    Ok(bytes as f64)
}

fn pairs(ours: &Side, theirs: &Side) -> Result<Vec<Pair>> {
    let pair = |what, unit, of: fn(&Side) -> f64| Pair { what, unit, ours: of(ours), other: of(theirs) };
    let (our_answers, their_answers) = (summary(&ours.times)?, summary(&theirs.times)?);
    Ok(vec![
        pair("time to index", "s", |side| side.indexing.as_secs_f64()),
        pair("CPU time to index", "s", |side| side.cpu_of_indexing.as_secs_f64()),
        pair("size beside the texts", "MiB", |side| side.bytes / MIB),
        Pair { what: "p50 of searches", unit: "ms", ours: our_answers.p50_ms, other: their_answers.p50_ms },
        Pair { what: "p99 of searches", unit: "ms", ours: our_answers.p99_ms, other: their_answers.p99_ms },
        pair("CPU time of a search", "ms", |side| {
            side.cpu_of_searches.as_secs_f64() * 1e3 / side.times.len().max(1) as f64
        }),
    ])
}

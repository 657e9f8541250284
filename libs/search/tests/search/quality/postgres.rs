//! The PostgreSQL full-text baseline. As in our search, one matching word is enough.

use hubbub_tests::postgres::{database_of, shared, sql};
use sqlx::{Connection as _, Executor as _, PgConnection};

use super::{Question, archive::Archive};

/// Messages per insert.
const BATCH: usize = 10_000;

/// A database with the messages of one archive.
pub(super) struct Postgres {
    connection: PgConnection,
    name: String,
    configuration: &'static str,
}

impl Postgres {
    /// Stores `archive`, in the language that its sets of questions name.
    pub(super) async fn of(archive: &Archive, questions: &[Question]) -> Self {
        let name = format!("hubbub_search_quality_{}", std::process::id());
        // Without a locale, every non-ASCII character counts as a letter.
        sql(shared(), &format!("CREATE DATABASE {name} TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'"));
        let connection = PgConnection::connect(&database_of(shared(), &name)).await.expect("a new database");
        let mut postgres = Self { connection, name, configuration: configuration(questions) };
        postgres.run("CREATE UNLOGGED TABLE messages (id text NOT NULL, words tsvector NOT NULL)").await;
        for lines in archive.lines.chunks(BATCH) {
            let ids: Vec<String> = lines.iter().map(|line| line.id.clone()).collect();
            // PostgreSQL cannot store NUL.
            let texts: Vec<String> = lines.iter().map(|line| line.text.replace('\0', " ")).collect();
            let insert = sqlx::query(
                "INSERT INTO messages SELECT id, to_tsvector($1::text::regconfig, text) \
                 FROM unnest($2::text[], $3::text[]) AS told (id, text)",
            );
            let insert = insert.bind(postgres.configuration).bind(ids).bind(texts);
            insert.execute(&mut postgres.connection).await.expect("messages are stored");
        }
        postgres.run("CREATE INDEX ON messages USING gin (words)").await;
        postgres.run("ANALYZE messages").await;
        postgres
    }

    async fn run(&mut self, sql: &'static str) {
        self.connection.execute(sqlx::raw_sql(sql)).await.expect("the statement succeeds");
    }

    /// The top results, best first. Filters are not supported.
    pub(super) async fn search(&mut self, question: &Question) -> Vec<String> {
        // `ts_rank_cd` rewards proximity, which does not help OR queries.
        let found = sqlx::query_scalar(
            "SELECT id FROM messages, websearch_to_tsquery($1::text::regconfig, $2) AS wanted \
             WHERE words @@ wanted ORDER BY ts_rank(words, wanted) DESC, id LIMIT 1000",
        );
        let found = found.bind(self.configuration).bind(wanted(question));
        found.fetch_all(&mut self.connection).await.expect("an answer")
    }

    pub(super) async fn close(self) {
        self.connection.close().await.expect("the connection closes cleanly");
        sql(shared(), &format!("DROP DATABASE {}", self.name));
    }
}

/// The text search configuration. The name of a non-English set has its language, as in `thread-ja`.
fn configuration(questions: &[Question]) -> &'static str {
    let is_english = |question: &Question| !["-ja", "-ko", "-zh"].iter().any(|end| question.set.ends_with(end));
    if questions.iter().all(is_english) { "english" } else { "simple" }
}

/// The words of a question as alternatives; a phrase is left as it is.
fn wanted(question: &Question) -> String {
    if question.is_phrase() {
        return question.text.clone();
    }
    let text = question.text.replace('"', " ");
    let words = text.split_whitespace().map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
    words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" or ")
}

//! Executes the statements of [`sql`](crate::sql) on SQLite.

use async_trait::async_trait;
use sqlx::{
    AssertSqlSafe, Either, Sqlite, SqliteConnection,
    query::Query,
    sqlite::{SqliteArguments, SqliteRow},
};

use super::{AsyncWork, SqliteStore, WorkError, read_failed};
use crate::{
    effect::Effect,
    error::StoreError,
    sql::{
        Database, ListOf, WriteResult,
        statement::{Statement, Value},
    },
};

type Bound = Query<'static, Sqlite, SqliteArguments>;

fn bound(statement: Statement) -> Bound {
    let is_cached = statement.is_cached();
    let query = sqlx::query(AssertSqlSafe(statement.sql.into_owned())).persistent(is_cached);
    statement.values.into_iter().fold(query, bind)
}

/// Lists are bound as JSON, so that one statement serves lists of every length.
fn bind(query: Bound, value: Value) -> Bound {
    match value {
        Value::Number(number) => query.bind(number),
        Value::Text(text) => query.bind(text),
        Value::Bytes(bytes) => query.bind(bytes),
        Value::Flag(flag) => query.bind(flag),
        Value::Numbers(numbers) => query.bind(serde_json::to_string(&numbers).unwrap_or_default()),
        Value::Texts(texts) => query.bind(serde_json::to_string(&texts).unwrap_or_default()),
    }
}

/// Executes statements in order, inside the caller's transaction.
pub(super) async fn run(
    connection: &mut SqliteConnection,
    statements: Vec<Statement>,
) -> Result<WriteResult<SqliteRow>, WorkError> {
    let mut last = WriteResult { rows: Vec::new(), affected: 0 };
    for statement in statements {
        let taken = statement.taken;
        match one(connection, statement).await {
            Ok(written) => last = written,
            Err(error) => return Err(work_error(error, taken)),
        }
    }
    Ok(last)
}

async fn one(
    connection: &mut SqliteConnection,
    statement: Statement,
) -> Result<WriteResult<SqliteRow>, sqlx::Error> {
    use futures_util::TryStreamExt as _;
    use sqlx::Executor as _;
    let mut written = WriteResult { rows: Vec::new(), affected: 0 };
    let mut steps = connection.fetch_many(bound(statement));
    while let Some(step) = steps.try_next().await? {
        match step {
            Either::Left(done) => written.affected += done.rows_affected(),
            Either::Right(row) => written.rows.push(row),
        }
    }
    drop(steps);
    Ok(written)
}

fn work_error(error: sqlx::Error, taken: Option<&'static str>) -> WorkError {
    let violates = error.as_database_error().is_some_and(sqlx::error::DatabaseError::is_unique_violation);
    match taken {
        Some(what) if violates => WorkError::Refused(StoreError::Taken { what }),
        _ => WorkError::Failed(error),
    }
}

struct Statements(Vec<Statement>);

impl AsyncWork<WriteResult<SqliteRow>> for Statements {
    async fn run(self, connection: &mut SqliteConnection) -> Result<WriteResult<SqliteRow>, WorkError> {
        run(connection, self.0).await
    }
}

#[async_trait]
impl Database for SqliteStore {
    type Row = SqliteRow;

    const SIZE: &'static str = "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size";

    const WRITTEN_SINCE: &'static str = "room_author WHERE sender = $1 AND week >= $2 / 604800000";

    fn list(parameter: usize, _of: ListOf) -> String {
        format!("json_each(${parameter}) AS wanted")
    }

    fn by_index(index: &str) -> String {
        format!(" INDEXED BY {index}")
    }

    fn pairs(parameter: usize) -> String {
        format!("(SELECT value ->> 0 AS value, value ->> 1 AS other FROM json_each(${parameter})) AS wanted")
    }

    fn bind_pairs(statement: Statement, pairs: impl Iterator<Item = (i64, i64)>) -> Statement {
        let pairs = pairs.map(|(value, other)| format!("[{value},{other}]")).collect::<Vec<_>>().join(",");
        statement.bind(format!("[{pairs}]").as_str())
    }

    fn body_contains(row: &str, bytes: &str) -> String {
        format!("instr({row}.body, CAST('{bytes}' AS BLOB)) > 0")
    }

    fn effects(effects: &[Effect]) -> Vec<Statement> {
        super::effects::batched(effects)
    }

    async fn read(&self, what: &'static str, statement: Statement) -> Result<Vec<SqliteRow>, StoreError> {
        let _span = crate::sql::span("store.read", what);
        let failed = read_failed(what);
        let mut connection = self.reader().await.map_err(&failed)?;
        bound(statement).fetch_all(&mut *connection).await.map_err(&failed)
    }

    async fn write(
        &self,
        what: &'static str,
        statements: Vec<Statement>,
    ) -> Result<WriteResult<SqliteRow>, StoreError> {
        let _span = crate::sql::span("store.write", what);
        SqliteStore::write(self, what, Statements(statements)).await
    }
}

//! Executes the statements of [`sql`](crate::sql) on PostgreSQL.

use async_trait::async_trait;
use sqlx::{
    AssertSqlSafe, Either, Executor as _, PgConnection, Postgres,
    postgres::{PgArguments, PgRow},
    query::Query,
};

use super::{
    PostgresStore,
    effects::batched,
    failure::WorkError,
    pool::{Permit, Pool, RETRY_CONNECT, Work},
    read_failed,
    rows::stored_text,
    write_failed,
};
use crate::{
    effect::Effect,
    error::StoreError,
    sql::{
        Database, ListOf, WriteResult, span,
        statement::{Planning, Statement, Value},
    },
};

/// Maximum attempts for a write that hits a deadlock or serialisation failure.
pub(super) const TRIES_MAX: u32 = 4;
/// Maximum attempts for a read whose connection fails. After a server restart, every idle connection does.
const READS_MAX: u32 = 12;

type Bound = Query<'static, Postgres, PgArguments>;

fn bound(statement: &Statement) -> Bound {
    let query = sqlx::query(AssertSqlSafe(statement.sql.clone().into_owned())).persistent(statement.is_cached());
    statement.values.iter().cloned().fold(query, bind)
}

fn bind(query: Bound, value: Value) -> Bound {
    match value {
        Value::Number(number) => query.bind(number),
        Value::Text(text) => query.bind(text.map(|text| stored_text(&text).into_owned())),
        Value::Bytes(bytes) => query.bind(bytes),
        Value::Flag(flag) => query.bind(flag),
        Value::Numbers(numbers) => query.bind(numbers),
        Value::Texts(texts) => {
            query.bind(texts.iter().map(|text| stored_text(text).into_owned()).collect::<Vec<_>>())
        }
    }
}

fn array(parameter: usize, of: ListOf) -> String {
    match of {
        ListOf::Numbers => format!("${parameter}::bigint[]"),
        ListOf::Texts => format!("${parameter}::text[]"),
    }
}

/// Executes statements in order. More than one requires the caller's transaction.
pub(super) async fn run(
    connection: &mut PgConnection,
    statements: &[Statement],
) -> Result<WriteResult<PgRow>, WorkError> {
    let mut last = WriteResult { rows: Vec::new(), affected: 0 };
    for statement in statements {
        last = one(connection, statement).await.map_err(|error| work_error(error, statement.taken))?;
    }
    Ok(last)
}

async fn one(connection: &mut PgConnection, statement: &Statement) -> Result<WriteResult<PgRow>, sqlx::Error> {
    use futures_util::TryStreamExt as _;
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
        _ => error.into(),
    }
}

/// Work inside a transaction.
pub(super) trait TransactionWork<T>: Send + Sync + 'static {
    /// Runs it; on failure the transaction is rolled back.
    fn run(&self, connection: &mut PgConnection) -> impl Future<Output = Result<T, WorkError>> + Send;
}

/// Runs work in a transaction, retrying after a deadlock or serialisation failure.
pub(super) struct Transaction<W>(pub(super) W);

impl<T: Send, W: TransactionWork<T>> Work<T> for Transaction<W> {
    async fn run(self, connection: &mut PgConnection) -> Result<T, WorkError> {
        for _ in 1..TRIES_MAX {
            match transaction(connection, &self.0).await {
                Err(failure) if failure.wants_retry() => {}
                done => return done,
            }
        }
        transaction(connection, &self.0).await
    }
}

async fn transaction<T>(connection: &mut PgConnection, work: &impl TransactionWork<T>) -> Result<T, WorkError> {
    connection.execute("BEGIN").await?;
    let end = match work.run(connection).await {
        Ok(done) => connection.execute("COMMIT").await.map(|_| done).map_err(WorkError::from),
        Err(failure) => Err(failure),
    };
    if end.as_ref().is_err_and(|failure| !failure.breaks_connection()) {
        connection.execute("ROLLBACK").await?;
    }
    end
}

struct Statements(Vec<Statement>);

impl TransactionWork<WriteResult<PgRow>> for Statements {
    async fn run(&self, connection: &mut PgConnection) -> Result<WriteResult<PgRow>, WorkError> {
        run(connection, &self.0).await
    }
}

/// A single statement needs no transaction of its own.
impl Work<WriteResult<PgRow>> for Statements {
    fn plans_once(&self) -> bool {
        self.0.iter().any(|statement| statement.planning == Planning::Once)
    }

    async fn run(self, connection: &mut PgConnection) -> Result<WriteResult<PgRow>, WorkError> {
        for _ in 1..TRIES_MAX {
            match run(connection, &self.0).await {
                Err(failure) if failure.wants_retry() => {}
                done => return done,
            }
        }
        run(connection, &self.0).await
    }
}

/// Reads, retrying if the connection fails: reads are safe to repeat.
pub(super) async fn read_with<T, W>(pool: &Pool, work: impl Fn() -> W) -> Result<T, WorkError>
where
    T: Send + 'static,
    W: Work<T>,
{
    retry_read(pool, pool.acquire().await?, work).await
}

async fn retry_read<T, W>(pool: &Pool, mut permit: Permit, work: impl Fn() -> W) -> Result<T, WorkError>
where
    T: Send + 'static,
    W: Work<T>,
{
    let requested = permit.requested;
    for _ in 1..READS_MAX {
        match permit.run(work()).await {
            Err(failure) if failure.is_transient() && requested.elapsed() < RETRY_CONNECT => {}
            done => return done,
        }
        permit = pool.acquire_since(requested).await?;
    }
    permit.run(work()).await
}

/// Runs one read statement. The first attempt uses a permit that the caller has acquired.
pub(super) async fn read_with_permit(
    pool: &Pool,
    permit: Permit,
    statement: Statement,
) -> Result<Vec<PgRow>, WorkError> {
    let read = retry_read(pool, permit, || Statements(vec![statement.clone()])).await;
    Ok(read?.rows)
}

#[async_trait]
impl Database for PostgresStore {
    type Row = PgRow;

    const SIZE: &'static str = "SELECT pg_database_size(current_database())";

    const SKIP_LOCKED: &'static str = " FOR UPDATE SKIP LOCKED";

    const WRITTEN_SINCE: &'static str = "message WHERE sender = $1 AND ts >= $2 AND kind = 1";

    // A row takes 4.5 µs instead of 11 µs.
    const INSERT_MARKERS: Option<&'static str> = Some(
        "INSERT INTO user_room (user_id, room_id, read_seq) \
         SELECT * FROM unnest($1::bigint[], $2::bigint[], $3::bigint[]) ORDER BY 1, 2",
    );

    fn list(parameter: usize, of: ListOf) -> String {
        format!("unnest({}) AS wanted(value)", array(parameter, of))
    }

    // Unlike a subquery, this is no join, which stale statistics can turn into a loop over the list for each row.
    fn in_list(parameter: usize, of: ListOf) -> String {
        format!("= ANY({})", array(parameter, of))
    }

    fn pairs(parameter: usize) -> String {
        format!("unnest(${parameter}::bigint[], ${}::bigint[]) AS wanted(value, other)", parameter + 1)
    }

    fn bind_pairs(statement: Statement, pairs: impl Iterator<Item = (i64, i64)>) -> Statement {
        let (values, others): (Vec<i64>, Vec<i64>) = pairs.unzip();
        statement.bind(values).bind(others)
    }

    fn body_contains(row: &str, bytes: &str) -> String {
        format!("position('{bytes}'::bytea IN {row}.body) > 0")
    }

    fn effects(effects: &[Effect]) -> Vec<Statement> {
        batched(effects)
    }

    async fn read(&self, what: &'static str, statement: Statement) -> Result<Vec<PgRow>, StoreError> {
        let _span = span("store.read", what);
        let read = read_with(&self.readers, || Statements(vec![statement.clone()])).await;
        Ok(read.map_err(read_failed(what))?.rows)
    }

    async fn write(
        &self,
        what: &'static str,
        statements: Vec<Statement>,
    ) -> Result<WriteResult<PgRow>, StoreError> {
        let _span = span("store.write", what);
        let written = match statements.len() {
            1 => self.writers.run(Statements(statements)).await,
            _ => self.writers.run(Transaction(Statements(statements))).await,
        };
        written.map_err(write_failed(what))
    }
}

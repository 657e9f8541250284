//! Building blocks of the queries that the subjects share.

use hubbub_protocol::ids::UserId;

use super::{
    Database, ListOf,
    columns::Columns as _,
    rows,
    statement::{Statement, Value},
};
use crate::{
    error::StoreError,
    metadata::{Community, Room, Session, User},
};

pub(super) async fn communities<D: Database>(database: &D, from: Statement) -> Result<Vec<Community>, StoreError> {
    let found = database.read("communities", selecting(rows::COMMUNITY, from)).await?;
    Ok(found.iter().map(rows::community).collect())
}

pub(super) async fn rooms<D: Database>(database: &D, from: Statement) -> Result<Vec<Room>, StoreError> {
    let found = database.read("rooms", selecting(rows::ROOM, from)).await?;
    Ok(found.iter().map(rows::room).collect())
}

pub(super) async fn users<D: Database>(database: &D, from: Statement) -> Result<Vec<User>, StoreError> {
    let found = database.read("users", selecting(rows::USER, from)).await?;
    Ok(found.iter().map(|row| rows::user(row, 0)).collect())
}

pub(super) async fn sessions<D: Database>(database: &D, from: Statement) -> Result<Vec<Session>, StoreError> {
    let found = database.read("sessions", selecting(rows::SESSION, from)).await?;
    Ok(found.iter().map(rows::session).collect())
}

pub(super) async fn count<D: Database>(database: &D, statement: Statement) -> Result<u64, StoreError> {
    let found = database.read("a count", statement).await?;
    Ok(found.first().map_or(0, |row| row.count(0)))
}

/// Puts `SELECT columns FROM` before the statement `from`.
pub(super) fn selecting(columns: &str, from: Statement) -> Statement {
    let sql = format!("SELECT {columns} FROM {}", from.sql).into();
    Statement { sql, ..from }
}

pub(super) fn from(sql: &'static str) -> Statement {
    Statement::of(sql)
}

/// Restricts the column that `sql` ends with to `ids`.
pub(super) fn among<D: Database>(sql: &str, ids: impl Iterator<Item = i64>) -> Statement {
    Statement::of(format!("{sql} {}", D::in_list(1, ListOf::Numbers))).bind(numbers(ids))
}

pub(super) fn after_of(after: Option<UserId>) -> i64 {
    after.map_or(-1, UserId::to_sql)
}

/// A list of numbers as one parameter.
pub(super) fn numbers(numbers: impl Iterator<Item = i64>) -> Value {
    Value::Numbers(numbers.collect())
}

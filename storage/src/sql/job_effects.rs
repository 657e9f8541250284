//! Jobs as statements.

use std::borrow::Cow;

use hubbub_protocol::ids::UserId;

use super::statement::Statement;
use crate::jobs::Job;

pub(super) const COLUMNS: &str =
    "id, since, due_at, node, attempts, error, version, kind, job_key, payload, user_id, is_periodic";

/// Binds the id of a job, and then the columns that an attempt changes.
pub(super) fn with_state(sql: impl Into<Cow<'static, str>>, job: &Job) -> Statement {
    let statement = Statement::of(sql).bind(job.id.to_sql()).bind(job.since.0).bind(job.due_at.map(|at| at.0));
    let statement = statement.bind(job.node.map(|node| node.0.cast_signed())).bind(i64::from(job.attempts));
    statement.bind(&job.error).bind(job.version.cast_signed())
}

pub(super) fn add(job: &Job) -> Statement {
    let values = "$1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12";
    let add = with_state(format!("INSERT INTO job ({COLUMNS}) VALUES ({values}) ON CONFLICT DO NOTHING"), job);
    let add = add.bind(job.kind.as_str()).bind(job.key.as_str()).bind(job.payload.as_str());
    add.bind(job.user.map(UserId::to_sql)).bind(job.is_periodic)
}

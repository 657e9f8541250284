//! A statement as a value: its SQL and its parameters.
//!
//! Parameters are numbered (`$1`, `$2` …), which both databases support. External input is always bound, never
//! interpolated.

use std::borrow::Cow;

#[derive(Debug, Clone)]
pub(crate) struct Statement {
    pub(crate) sql: Cow<'static, str>,
    pub(crate) values: Vec<Value>,
    /// What to report as taken on a unique violation. With `None`, that is a database failure.
    pub(crate) taken: Option<&'static str>,
    pub(crate) planning: Planning,
}

/// How often a connection plans a statement.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Planning {
    /// It stays prepared, and the database decides.
    Automatic,
    EachTime,
    Once,
}

/// A parameter value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Value {
    Number(Option<i64>),
    Text(Option<String>),
    Bytes(Option<Vec<u8>>),
    Flag(bool),
    Numbers(Vec<i64>),
    Texts(Vec<String>),
}

impl Statement {
    pub(crate) fn of(sql: impl Into<Cow<'static, str>>) -> Self {
        Self { sql: sql.into(), values: Vec::new(), taken: None, planning: Planning::Automatic }
    }

    /// Binds the next parameter.
    pub(crate) fn bind(mut self, value: impl Into<Value>) -> Self {
        self.values.push(value.into());
        self
    }

    /// Appends more SQL.
    pub(crate) fn then(mut self, sql: &str) -> Self {
        self.sql.to_mut().push_str(sql);
        self
    }

    /// Prepares the statement on every use.
    pub(crate) fn uncached(mut self) -> Self {
        self.planning = Planning::EachTime;
        self
    }

    /// Uses one generic plan. PostgreSQL takes far longer to plan a statement over all log partitions than to run it.
    pub(crate) fn planned_once(mut self) -> Self {
        self.planning = Planning::Once;
        self
    }

    /// Whether the connection keeps it prepared for the next time.
    pub(crate) fn is_cached(&self) -> bool {
        self.planning != Planning::EachTime
    }

    pub(crate) fn or_taken(mut self, what: &'static str) -> Self {
        self.taken = Some(what);
        self
    }
}

impl From<i64> for Value {
    fn from(value: i64) -> Self {
        Self::Number(Some(value))
    }
}

impl From<Option<i64>> for Value {
    fn from(value: Option<i64>) -> Self {
        Self::Number(value)
    }
}

impl From<&str> for Value {
    fn from(value: &str) -> Self {
        Self::Text(Some(value.to_owned()))
    }
}

impl From<&Option<String>> for Value {
    fn from(value: &Option<String>) -> Self {
        Self::Text(value.clone())
    }
}

impl From<&[u8]> for Value {
    fn from(value: &[u8]) -> Self {
        Self::Bytes(Some(value.to_vec()))
    }
}

impl From<Option<&[u8]>> for Value {
    fn from(value: Option<&[u8]>) -> Self {
        Self::Bytes(value.map(<[u8]>::to_vec))
    }
}

impl From<bool> for Value {
    fn from(value: bool) -> Self {
        Self::Flag(value)
    }
}

impl From<Vec<i64>> for Value {
    fn from(value: Vec<i64>) -> Self {
        Self::Numbers(value)
    }
}

impl From<&[String]> for Value {
    fn from(value: &[String]) -> Self {
        Self::Texts(value.to_vec())
    }
}

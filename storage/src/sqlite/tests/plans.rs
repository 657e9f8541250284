//! SQLite's query plans: no statement that runs per message, page or sign-in may scan a whole table or room.

use hubbub_protocol::ids::NodeId;
use sqlx::{AssertSqlSafe, Row};

use super::{EPOCH, SHARD, messages, ours};
use crate::{
    log::LogStore,
    sql::testing::{Statements, run_all},
    sqlite::SqliteStore,
};

/// Sources that may be scanned: list parameters and intermediate results.
const READ_WHOLE: [&str; 7] = ["json_each", "wanted", "newest", "who", "found", "(subquery", "CONSTANT ROW"];
/// A plan step that scans a room from its first event.
const WHOLE_ROOM: &str = "SEARCH message USING PRIMARY KEY (room_id=?)";
/// Exempt statements: a count for operators, the newest seq (SQLite reads only the room's last row), and the pending
/// redactions at startup.
const EXEMPT: [&str; 3] = [
    "SELECT count(*) FROM user_account WHERE NOT imported AND NOT is_bot",
    "SELECT max(seq) FROM message WHERE room_id = ?",
    "SELECT seq, body, room_id FROM to_empty ORDER BY room_id, seq LIMIT $1",
];

/// The steps of the plan that read a table or a room whole.
async fn whole_reads(store: &SqliteStore, statement: &str) -> Vec<String> {
    let mut connection = store.reader().await.expect("a reader");
    let explain = AssertSqlSafe(format!("EXPLAIN QUERY PLAN {statement}"));
    let rows = sqlx::query(explain).fetch_all(&mut *connection).await.expect("a plan");
    let steps = rows.iter().map(|row| row.get::<String, _>("detail"));
    let whole = |step: &String| {
        let table = step.strip_prefix("SCAN ");
        table.is_some_and(|what| !READ_WHOLE.iter().any(|known| what.starts_with(known))) || step == WHOLE_ROOM
    };
    steps.filter(whole).collect()
}

#[tokio::test]
async fn hot_statements_avoid_full_scans() {
    let statements = Statements::listen();
    let (store, _folder) = ours(&[]).await;
    store.append(&messages(0, 40)).await.expect("the store appends");
    store.activate(&[(SHARD, EPOCH)], NodeId(1)).await.expect("a write");
    run_all(&store).await;
    let planned = statements.planned();
    let planned: Vec<&String> = planned.iter().filter(|sql| !sql.contains("sqlite_schema")).collect();
    assert!(planned.len() > 50, "only {} statements were seen", planned.len());
    for statement in planned {
        let whole = whole_reads(&store, statement).await;
        let allowed = EXEMPT.contains(&statement.as_str());
        assert_eq!(whole.is_empty(), !allowed, "{statement}\n{whole:#?}");
    }
}

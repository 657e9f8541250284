//! PostgreSQL's query plans for our statements: every statement that runs per message, page or sign-in must use an
//! index with an index condition, and touch only one partition of the log.
//!
//! Tables are filled first, because a full scan is the cheapest plan for a small one. Full scans are also disabled,
//! so a plan that still has one lacks a usable index. An index scan without a condition is a full scan in disguise.

use hubbub_protocol::ids::{CommunityId, NodeId, RoomId, Seq, ShardSeq};
use serde_json::Value;
use sqlx::{AssertSqlSafe, Executor as _, PgConnection, Row};

use super::{EPOCH, SHARD, messages};
use crate::{
    Effect, LogStore, ReadStateStore,
    effect::ImportKind,
    imports::ImportStore as _,
    postgres::{PostgresConfig, PostgresStore, testing::Database},
    sql::{
        Database as _, newest,
        statement::Statement,
        testing::{ADA, ROOM, Statements, run_all},
    },
};

/// The statements that may scan a whole table: a count for operators, and the list of events to empty when a store
/// opens.
const EXEMPT: [&str; 2] = [
    "SELECT count(*) FROM user_account WHERE NOT imported AND NOT is_bot",
    "SELECT seq, body, room_id FROM to_empty ORDER BY room_id, seq LIMIT $1",
];
/// The statements that touch every partition: a shard's feed, for consumers that follow all of its rooms, the
/// heads and newest messages of many rooms, where each iteration touches only one, and the rooms that a user wrote in.
const EVERY_PARTITION: [&str; 4] = [
    "WHERE sender = $1 AND ts >= $2",
    "WHERE shard_id = $1 AND shard_seq > $2",
    "WHERE room_id = wanted.value ORDER BY seq DESC",
    "WITH newest AS MATERIALIZED",
];
/// Marks statements that do not query our data, such as those a connection runs at startup.
const NOT_OURS: [&str; 5] = ["set_config", "pg_", "current_setting", "schema_version", "to_regclass"];

/// Enough rows in every table and every log partition to make an index worthwhile.
const FILL: &str = "
    INSERT INTO user_account SELECT g, 'u' || g, 'U' || g, NULL, NULL, false, false, g % 2 = 0, g
        FROM generate_series(1000, 9000) g;
    INSERT INTO user_password SELECT g, 'hash' FROM generate_series(1000, 9000) g;
    INSERT INTO session SELECT g, g % 3000, 'd', '\\x01', NULL, NULL, g, g, g, CASE WHEN g % 2 = 0 THEN g END
        FROM generate_series(1000, 9000) g;
    INSERT INTO credential SELECT 'k' || g % 9, 'n' || g, g % 3000, '', g FROM generate_series(1000, 20000) g;
    INSERT INTO security_log SELECT g, '', '' FROM generate_series(1, 9000) g;
    INSERT INTO secret SELECT 's' || g, '\\x01' FROM generate_series(1, 3000) g;
    INSERT INTO integration SELECT g, g % 400, false, '{}' FROM generate_series(1000, 3000) g;
    INSERT INTO webhook_delivery SELECT g, 1000 + g % 2000, g, 1, 'e', g, 1 FROM generate_series(1000, 20000) g;
    INSERT INTO community SELECT g, 'c' || g, '', g, true, 0, g FROM generate_series(1000, 5000) g;
    INSERT INTO member SELECT g % 400, g, 0, g FROM generate_series(1000, 20000) g;
    INSERT INTO room SELECT g, g % 400, 'text', 'r', '', false, NULL, NULL, NULL, g, 0, false, g
        FROM generate_series(10000, 30000) g;
    INSERT INTO room_member SELECT g % 4000, g FROM generate_series(1000, 20000) g;
    INSERT INTO invite SELECT 'i' || g, g % 400, g, NULL, 0, NULL, g FROM generate_series(1, 8000) g;
    INSERT INTO user_room SELECT g % 900, g, 1 FROM generate_series(1000, 20000) g;
    INSERT INTO mention SELECT g % 900, g % 700, g FROM generate_series(1000, 20000) g;
    INSERT INTO member_total SELECT g, g FROM generate_series(1000, 9000) g;
    INSERT INTO everyone_room SELECT 1 + g % 4000, g FROM generate_series(10000, 30000) g;
    INSERT INTO resume_state SELECT g, g, '\\x01', g FROM generate_series(1000, 9000) g;
    INSERT INTO imported SELECT g % 9, 2, 'e' || g, g, 0 FROM generate_series(1, 20000) g;
    INSERT INTO room_tally SELECT g, 1, 1, 1 FROM generate_series(10000, 30000) g;
    INSERT INTO notification_level SELECT g % 900, g, 'all' FROM generate_series(10000, 30000) g;
    INSERT INTO policy SELECT g, '{}' FROM generate_series(1000, 5000) g;
    INSERT INTO member_role SELECT g % 400, g, g % 900 FROM generate_series(1000, 20000) g;
    INSERT INTO sanction SELECT g % 400, 1 + g % 2, g, NULL, NULL, g, NULL FROM generate_series(1000, 20000) g;
    INSERT INTO audit_entry SELECT g % 400, g, g, g, 'a', NULL, NULL, NULL, '{}' FROM generate_series(1000, 20000) g;
    INSERT INTO report SELECT g % 400, g, g, g, 0, 0, 'r', NULL, g FROM generate_series(1000, 20000) g;
    INSERT INTO member_note SELECT g % 400, g, g, true, g, 'n', g, NULL FROM generate_series(1000, 20000) g;
    INSERT INTO self_assignable_role SELECT g % 4000, g FROM generate_series(1000, 20000) g;
    INSERT INTO draft SELECT g % 900, g, 't', g FROM generate_series(1000, 20000) g;
    INSERT INTO user_block SELECT g % 4000, g FROM generate_series(1000, 20000) g;
    INSERT INTO thread_follow SELECT g % 4000, g, true, 1 FROM generate_series(1000, 20000) g;
    INSERT INTO room_preference SELECT g % 900, g, true, NULL FROM generate_series(1000, 20000) g;
    INSERT INTO saved_message SELECT g % 900, g, 1, g, g, g FROM generate_series(1000, 20000) g;
    INSERT INTO scheduled_message SELECT g % 900, 'k' || g, g, 't', g, g, NULL FROM generate_series(1000, 20000) g;
    INSERT INTO notification_settings SELECT g, '{}', -g FROM generate_series(1000, 20000) g;
    INSERT INTO notification SELECT g % 700, g, g % 900, 1, g, g, g, g FROM generate_series(1000, 20000) g;
    INSERT INTO push_subscription SELECT g, g, 'e' || g, '\\x01', '\\x01', NULL FROM generate_series(1000, 20000) g;
    INSERT INTO file_total (community_id, bytes) SELECT g, g FROM generate_series(1000, 9000) g;
    INSERT INTO shard_fence SELECT g, 1, 1, 0 FROM generate_series(100, 4000) g;
    INSERT INTO message SELECT 6000 + g / 100, g % 100, g, 101, g, CASE WHEN g % 5 = 0 THEN g % 100 - 1 END,
        100 + g % 50, 1 + g % 9, NULL, '\\x01' FROM generate_series(0, 59999) g;
    ANALYZE;
    SET enable_seqscan = off;
";

/// A literal for a parameter of this type.
fn literal(kind: &str) -> &'static str {
    match kind {
        "boolean" => "true",
        "bytea" => "'\\x01'",
        "text" => "'11111111-1111-1111-1111-111111111111'",
        "uuid" => "'11111111-1111-1111-1111-111111111111'",
        "text[]" => "'{a}'",
        "bytea[]" => "'{\"\\\\x01\"}'",
        "uuid[]" => "'{11111111-1111-1111-1111-111111111111}'",
        array if array.ends_with("[]") => "'{5000}'",
        _ => "20",
    }
}

/// The plan of a statement, as a tree.
async fn plan(connection: &mut PgConnection, statement: &str) -> Value {
    let prepare = format!("PREPARE asked AS {statement}");
    connection.execute(sqlx::raw_sql(AssertSqlSafe(prepare))).await.expect("a statement of ours");
    let kinds = "SELECT unnest(parameter_types)::text FROM pg_prepared_statements WHERE name = 'asked'";
    let kinds = sqlx::query(kinds).fetch_all(&mut *connection).await.expect("its parameters");
    let values = kinds.iter().map(|row| literal(row.get(0))).collect::<Vec<_>>().join(", ");
    let values = if values.is_empty() { values } else { format!("({values})") };
    let explain = format!("EXPLAIN (FORMAT JSON) EXECUTE asked{values}");
    let rows = connection.fetch_all(sqlx::raw_sql(AssertSqlSafe(explain))).await.expect("a plan");
    connection.execute("DEALLOCATE asked").await.expect("it was prepared");
    // The column has type JSON, which this build of the driver cannot decode.
    let text: String = rows.first().expect("a row").get_unchecked(0);
    serde_json::from_str::<Value>(&text).expect("JSON")[0]["Plan"].clone()
}

/// Collects a plan's violations and the partitions it touches.
fn look(node: &Value, bad: &mut Vec<String>, partitions: &mut Vec<String>) {
    let text = |key: &str| node[key].as_str().unwrap_or_default().to_owned();
    let kind = text("Node Type");
    let table = text("Relation Name");
    if kind == "Seq Scan" {
        bad.push(format!("reads all of {table}"));
    }
    if kind.contains("Index") && kind.contains("Scan") && text("Index Cond").is_empty() {
        bad.push(format!("reads all of the index {}", text("Index Name")));
    }
    let part = if table.is_empty() { text("Index Name") } else { table };
    if let Some(number) = part.strip_prefix("message_").and_then(|rest| rest.get(..2))
        && number.parse::<u8>().is_ok()
        && text("Parent Relationship") != "Member"
        && !partitions.contains(&number.to_owned())
    {
        partitions.push(number.to_owned());
    }
    for child in node["Plans"].as_array().into_iter().flatten() {
        look(child, bad, partitions);
    }
}

#[tokio::test]
async fn hot_statements_use_indexes_and_one_partition() {
    let statements = Statements::listen();
    let database = Database::fresh().await;
    // The URL's options log statements; those of a normally opened store do not.
    let options = database.url.options().clone();
    let store = PostgresStore::open_with(&database.url, PostgresConfig::default(), options);
    let store = store.await.expect("a fresh store opens");
    store.activate(&[(SHARD, EPOCH)], NodeId(1)).await.expect("a write");
    store.append(&messages(0, 40)).await.expect("the store appends");
    let mut mentioning = messages(40, 1);
    let seq = mentioning.shards[0].events[0].seq;
    mentioning.shards[0].effects.push(Effect::AddMention { user: Some(ADA), room: ROOM, seq });
    store.append(&mentioning).await.expect("the store appends");
    run_all(&store).await;
    store.check_writes().await.expect("a write");

    let mut connection = database.connect().await;
    connection.execute(FILL).await.expect("rows for every table");
    let planned = statements.planned();
    let planned: Vec<&String> =
        planned.iter().filter(|sql| !NOT_OURS.iter().any(|word| sql.contains(word))).collect();
    assert!(planned.len() > 50, "only {} statements were seen", planned.len());
    assert!(planned.iter().any(|sql| sql.contains("INSERT INTO message")), "the append was seen");
    assert!(planned.iter().any(|sql| sql.contains("INSERT INTO mention")), "the one with mentions, too");
    for statement in planned {
        let plan = plan(&mut connection, statement).await;
        let (mut bad, mut partitions) = (Vec::new(), Vec::new());
        look(&plan, &mut bad, &mut partitions);
        let allowed = EXEMPT.contains(&statement.as_str());
        assert_eq!(bad.is_empty(), !allowed, "{statement}\n{bad:#?}\n{plan:#}");
        let most = if EVERY_PARTITION.iter().any(|part| statement.contains(part)) { 64 } else { 1 };
        assert!(partitions.len() <= most, "{statement}\nlooks at {} partitions", partitions.len());
    }
    ReadStateStore::markers(&store, ADA).await.expect("the store still serves");
}

/// Planning these used to dominate the database's CPU after a node restart, and constantly for the feed.
#[tokio::test]
async fn reads_of_all_partitions_are_planned_once() {
    let database = Database::fresh().await;
    let config = PostgresConfig { readers: 1, ..PostgresConfig::default() };
    let store = PostgresStore::open(&database.url, config).await.expect("a fresh store opens");
    let rooms = [ROOM, RoomId::from_raw(99)];
    store.feed(SHARD, ShardSeq(0), 10).await.expect("a read");
    store.read_heads(&rooms).await.expect("a read");
    newest::read(&store, &rooms).await.expect("a read");
    store.events(ROOM, Seq(0), 10).await.expect("a read");

    let plans = "SELECT sum(generic_plans)::bigint, sum(custom_plans)::bigint FROM pg_prepared_statements \
                 WHERE statement ~ 'FROM mess[a]ge '";
    let plans = store.read("plans", Statement::of(plans)).await.expect("a read").remove(0);
    assert_eq!(
        (plans.get::<i64, _>(0), plans.get::<i64, _>(1)),
        (3, 1),
        "the read of one room is planned as usual"
    );
}

/// An import of 30,000 lines into a new database ran into the statement timeout.
#[tokio::test]
async fn imported_name_lookup_uses_full_key_without_statistics() {
    let statements = Statements::listen();
    let database = Database::fresh().await;
    let options = database.url.options().clone();
    let store = PostgresStore::open_with(&database.url, PostgresConfig::default(), options);
    let (store, community) = (store.await.expect("a fresh store opens"), CommunityId::from_raw(1));
    store.imported(community, ImportKind::User, &["ada".to_owned()]).await.expect("a read");
    store.imported_names(community, ImportKind::User, &[1]).await.expect("a read");

    let mut connection = database.connect().await;
    let lookups: Vec<String> =
        statements.planned().into_iter().filter(|sql| sql.contains("FROM imported WHERE")).collect();
    assert_eq!(lookups.len(), 2);
    for statement in lookups {
        let plan = format!("{:#}", plan(&mut connection, &statement).await);
        let conditions: Vec<&str> = plan.lines().filter(|line| line.contains("Index Cond")).collect();
        assert!(!conditions.is_empty() && conditions.iter().all(|line| line.contains("wanted.value")), "{plan}");
    }
}

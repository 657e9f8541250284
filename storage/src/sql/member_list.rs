//! Sorted and filtered pages of members, without sorting a large community.
//!
//! If the index of one filter yields few people, only they are read and sorted. Otherwise every filter is common, and
//! the index of the order is followed until the page is full. Only filters that are each common but match few
//! members near the cursor make that walk long.

use hubbub_protocol::{ids::CommunityId, rest::MemberSort};

use super::{
    Database, ListOf,
    columns::Columns as _,
    limit_of, rows,
    statement::{Statement, Value},
};
use crate::{
    error::StoreError,
    members::{MemberCursor, MemberFilter},
    metadata::{Member, User},
};

/// Maximum candidates to read and sort directly, which takes a few milliseconds.
const FEW: usize = 2_000;

/// Appends `sql`, in which every `?` stands for `value`.
fn with(statement: Statement, sql: &str, value: impl Into<Value>) -> Statement {
    let parameter = format!("${}", statement.values.len() + 1);
    statement.then(&sql.replace('?', &parameter)).bind(value)
}

/// Queries that each read an index for the `id`s of a superset of the wanted members.
fn supersets(community: CommunityId, filter: &MemberFilter) -> Vec<Statement> {
    let members =
        || Statement::of("SELECT user_id AS id FROM member WHERE community_id = $1").bind(community.to_sql());
    let holders = "SELECT user_id AS id FROM member_role WHERE role_id = $1";
    let accounts = "SELECT id FROM user_account WHERE CAST(imported AS integer) = $1";
    let all = [
        filter.timed_out_at.map(|now| with(members(), " AND timed_out_until > ?", now.0)),
        filter.role.map(|role| Statement::of(holders).bind(role.to_sql())),
        filter.joined_after.map(|time| with(members(), " AND joined_at > ?", time.0)),
        filter.imported.map(|imported| Statement::of(accounts).bind(i64::from(imported))),
        // The index of display names covers all accounts, so a small community is better sorted.
        (filter.sort == Some(MemberSort::Name)).then(members),
    ];
    all.into_iter().flatten().collect()
}

/// The ids of the first superset that is small.
async fn few<D: Database>(
    database: &D,
    community: CommunityId,
    filter: &MemberFilter,
) -> Result<Option<Vec<i64>>, StoreError> {
    for superset in supersets(community, filter) {
        let sql = format!("SELECT string_agg(CAST(id AS text), ',') FROM ({} LIMIT {FEW}) found", superset.sql);
        let found = database.read("members", Statement { sql: sql.into(), ..superset }.uncached()).await?;
        let mut ids: Vec<i64> = rows::listed(&found.first().map(|row| row.text(0)).unwrap_or_default()).collect();
        if ids.len() < FEW {
            ids.sort_unstable();
            ids.dedup();
            return Ok(Some(ids));
        }
    }
    Ok(None)
}

fn filtered(mut page: Statement, filter: &MemberFilter) -> Statement {
    if let Some(role) = filter.role {
        let holds = " AND EXISTS (SELECT 1 FROM member_role own WHERE own.community_id = m.community_id \
                     AND own.user_id = m.user_id AND own.role_id = ?)";
        page = with(page, holds, role.to_sql());
    }
    if let Some(time) = filter.joined_after {
        page = with(page, " AND m.joined_at > ?", time.0);
    }
    if let Some(now) = filter.timed_out_at {
        page = with(page, " AND m.timed_out_until > ?", now.0);
    }
    if let Some(imported) = filter.imported {
        page = with(page, " AND u.imported = ?", imported);
    }
    page
}

/// Adds the cursor and the order. `name` and `id` are the expressions by which the source is indexed.
fn ordered(
    mut page: Statement,
    sort: Option<MemberSort>,
    after: Option<&MemberCursor>,
    [name, id]: [&str; 2],
) -> Statement {
    let Some(sort) = sort else {
        return with(page, " AND m.user_id > ? ORDER BY m.user_id", after.map_or(-1, |after| after.user.to_sql()));
    };
    let key = if sort == MemberSort::Name { name } else { "m.joined_at" };
    let (beyond, direction) = if sort == MemberSort::Newest { ('<', "DESC") } else { ('>', "ASC") };
    if let Some(after) = after {
        let value: Value =
            if sort == MemberSort::Name { after.name.as_str().into() } else { after.joined_at.0.into() };
        // SQLite seeks in an index of an expression only by the first of these conditions.
        page = with(page, &format!(" AND {key} {beyond}= ? AND ({key}, {id}) {beyond} (?, "), value);
        page = with(page, "?)", after.user.to_sql());
    }
    page.then(&format!(" ORDER BY {key} {direction}, {id} {direction}"))
}

pub(super) async fn page<D: Database>(
    database: &D,
    community: CommunityId,
    filter: &MemberFilter,
    after: Option<&MemberCursor>,
    limit: usize,
) -> Result<Vec<(Member, User)>, StoreError> {
    // SQLite keeps the order of a `CROSS JOIN`. The best plan of PostgreSQL depends on the values.
    let from = |tables: &str| {
        let (member, user) = (rows::MEMBER, rows::USER);
        let sql = format!("SELECT {member}, {user} FROM {tables} WHERE m.community_id = $1 AND u.id = m.user_id");
        Statement::of(sql).bind(community.to_sql()).uncached()
    };
    let members = "member m CROSS JOIN user_account u";
    let shown = ["lower(coalesce(m.nickname, u.display))", "m.user_id"];
    let ids = match &filter.users {
        Some(users) => Some(users.iter().map(|user| user.to_sql()).collect()),
        None => few(database, community, filter).await?,
    };
    let sources = match ids {
        Some(ids) => {
            let listed = from(&format!("{} CROSS JOIN {members}", D::list(2, ListOf::Numbers))).bind(ids);
            vec![(listed.then(" AND m.user_id = wanted.value"), shown)]
        }
        None if filter.sort == Some(MemberSort::Name) => {
            let nicknamed = from(members).then(" AND m.nickname IS NOT NULL");
            let others = from("user_account u CROSS JOIN member m").then(" AND m.nickname IS NULL");
            vec![(nicknamed, ["lower(m.nickname)", "m.user_id"]), (others, ["lower(u.display)", "u.id"])]
        }
        None => vec![(from(members), shown)],
    };
    let mut found = Vec::new();
    for (source, key) in sources {
        let page = with(ordered(filtered(source, filter), filter.sort, after, key), " LIMIT ?", limit_of(limit));
        let page = database.read("members", page).await?;
        found.extend(page.iter().map(|row| (rows::member(row), rows::user(row, rows::MEMBER_COLUMNS))));
    }
    found.sort_by(|one, other| MemberCursor::of(one).compare(&MemberCursor::of(other), filter.sort));
    found.truncate(limit);
    Ok(found)
}

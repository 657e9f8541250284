//! Splits a migration into the indexes that it creates and everything else.
//!
//! Released migrations cannot be edited, and a plain `CREATE INDEX` blocks writes until it finishes. An upgrade
//! therefore extracts these statements and builds the indexes concurrently. Each must be on its own line.

/// A migration, split.
#[derive(Debug)]
pub(super) struct Step {
    /// Everything but the indexes; it runs in one transaction.
    pub(super) changes: String,
    /// The tables that these statements lock exclusively.
    pub(super) altered: Vec<String>,
    pub(super) indexes: Vec<Index>,
}

/// `CREATE INDEX {name} ON {table} {definition}`.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Index {
    pub(super) name: &'static str,
    pub(super) table: &'static str,
    /// The columns in parentheses, and the predicate.
    pub(super) definition: &'static str,
}

impl Step {
    pub(super) fn parse(sql: &'static str) -> Self {
        let mut step = Self { changes: String::new(), altered: Vec::new(), indexes: Vec::new() };
        for line in sql.lines() {
            if let Some(index) = Index::parse(line) {
                step.indexes.push(index);
                continue;
            }
            if let Some((table, _)) = line.strip_prefix("ALTER TABLE ").and_then(|rest| rest.split_once(' ')) {
                step.altered.push(table.to_owned());
            }
            step.changes.push_str(line);
            step.changes.push('\n');
        }
        step
    }
}

impl Index {
    fn parse(line: &'static str) -> Option<Self> {
        let (name, rest) = line.strip_prefix("CREATE INDEX ")?.strip_suffix(';')?.split_once(" ON ")?;
        let (table, definition) = rest.split_once(' ')?;
        Some(Self { name, table, definition })
    }

    /// The name that PostgreSQL gives this index on `partition`, so that upgraded and new databases are alike.
    pub(super) fn name_on(&self, partition: &str) -> String {
        let columns = self.definition.trim_start_matches('(').split(')').next().unwrap_or_default();
        format!("{partition}_{}_idx", columns.replace(", ", "_"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::postgres::version::MIGRATIONS;

    #[test]
    fn no_upgrade_builds_an_index_inside_its_transaction() {
        for sql in &MIGRATIONS[1..] {
            let changes = Step::parse(sql).changes;
            assert!(!changes.contains(" INDEX "), "only `CREATE INDEX …;` on one line is understood: {changes}");
        }
    }

    #[test]
    fn migration_is_parsed_into_tables_and_indexes() {
        let step =
            Step::parse("ALTER TABLE room ADD COLUMN a bigint;\nCREATE INDEX room_a ON room (a, id) WHERE a > 0;");
        assert_eq!(step.changes, "ALTER TABLE room ADD COLUMN a bigint;\n");
        assert_eq!(step.altered, ["room"]);
        assert_eq!(step.indexes, [Index { name: "room_a", table: "room", definition: "(a, id) WHERE a > 0" }]);
        assert_eq!(step.indexes[0].name_on("room_07"), "room_07_a_id_idx");
    }
}

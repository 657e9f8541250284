//! Entries of a community's audit log: who did what, why, and what changed.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    ids::{EntryId, UserId},
    time::Timestamp,
};

/// One action.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct AuditEntry {
    /// Its id.
    pub id: EntryId,
    /// When it happened.
    pub ts: Timestamp,
    /// Who acted; null for automod.
    pub by: Option<UserId>,
    /// What was done, such as `member.banned`.
    pub action: String,
    /// The id of the user, role, room, rule or community that it was done to, or the code of an invite.
    pub target: Option<String>,
    /// The target's name at the time; null for a user.
    pub name: Option<String>,
    /// The reason that was given.
    pub reason: Option<String>,
    /// The fields that changed, each as `{"old", "new"}`.
    #[cfg_attr(feature = "openapi", schema(value_type = Object))]
    pub changes: BTreeMap<String, FieldChange>,
}

/// A field before and after an action; null where it had no value.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FieldChange {
    /// The value before.
    pub old: Value,
    /// The value after.
    pub new: Value,
}

impl AuditEntry {
    /// An entry without a target, a reason or changes.
    #[must_use]
    pub fn new(id: EntryId, ts: Timestamp, by: Option<UserId>, action: &str) -> Self {
        let (action, changes) = (action.to_owned(), BTreeMap::new());
        Self { id, ts, by, action, target: None, name: None, reason: None, changes }
    }

    /// Sets the target to a user.
    #[must_use]
    pub fn about_user(self, user: UserId) -> Self {
        Self { target: Some(user.to_string()), ..self }
    }

    /// Sets the target to something that has a name.
    #[must_use]
    pub fn about(self, target: &dyn ToString, name: &str) -> Self {
        Self { target: Some(target.to_string()), name: Some(name.to_owned()), ..self }
    }

    /// Adds the fields in which two JSON objects differ, except `id`. Null stands for an object without fields.
    #[must_use]
    pub fn with_changes(mut self, before: &Value, after: &Value) -> Self {
        let fields = [before, after].into_iter().filter_map(Value::as_object).flat_map(serde_json::Map::keys);
        for field in fields.filter(|field| *field != "id" && before[field] != after[field]) {
            let change = FieldChange { old: before[field].clone(), new: after[field].clone() };
            self.changes.insert(field.clone(), change);
        }
        self
    }

    /// Adds the fields of a JSON object as new values.
    #[must_use]
    pub fn with_values(self, values: &Value) -> Self {
        self.with_changes(&Value::Null, values)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_fields_that_differ_are_changes() {
        let entry = AuditEntry::new(EntryId::from_raw(1), Timestamp(0), None, "role.updated");
        let (before, after) =
            (json!({"id": 1, "same": 1, "name": "a", "gone": 2}), json!({"same": 1, "name": "b"}));
        assert_eq!(
            json!(entry.with_changes(&before, &after).changes),
            json!({"name": {"old": "a", "new": "b"}, "gone": {"old": 2, "new": null}})
        );
    }
}

//! Bios and pronouns, which Zulip keeps in profile fields that each organisation defines for itself.

use std::collections::HashMap;

use hubbub_markup::fields::Fields as _;
use serde_json::Value;

/// Values of `field_type`.
const SHORT_TEXT: u64 = 1;
const LONG_TEXT: u64 = 2;
const PRONOUNS: u64 = 8;

/// The two fields by id, and all values by field and user. The tables may come in any order.
#[derive(Debug, Default)]
pub(super) struct ProfileFields {
    bio: Option<u64>,
    pronouns: Option<u64>,
    values: HashMap<(u64, u64), String>,
}

impl ProfileFields {
    pub(super) fn add_field(&mut self, row: &Value) {
        let field = match (row.count("field_type"), row.text("name").to_lowercase().as_str()) {
            (Some(PRONOUNS), _) | (Some(SHORT_TEXT), "pronouns") => &mut self.pronouns,
            (Some(SHORT_TEXT | LONG_TEXT), "bio" | "biography" | "about" | "about me") => &mut self.bio,
            _ => return,
        };
        *field = field.or(row.count("id"));
    }

    pub(super) fn add_value(&mut self, row: &Value) {
        let key = row.count("field").zip(row.count("user_profile"));
        self.values.extend(key.map(|key| (key, row.text("value").to_owned())));
    }

    pub(super) fn bio(&self, user: &Value) -> Option<String> {
        self.values.get(&(self.bio?, user.count("id")?)).cloned()
    }

    pub(super) fn pronouns(&self, user: &Value) -> Option<String> {
        self.values.get(&(self.pronouns?, user.count("id")?)).cloned()
    }
}

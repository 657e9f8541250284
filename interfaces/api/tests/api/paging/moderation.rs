//! Adds entries to the lists that moderators keep.

use serde_json::{Value, json};

use super::{ListUnderTest, PagedList};
use crate::rooms::id_of;

impl ListUnderTest<'_> {
    pub(super) async fn add_as_moderator(&self, at: usize) -> Value {
        let (ada, user, name) = (&self.cast.ada, id_of(&self.cast.people[at]), format!("entry{at}"));
        let body = match self.path.rsplit('/').next().unwrap_or_default() {
            "automod" => json!({"name": name, "links": true}),
            "overwrites" => json!({"deny": "2"}),
            "timeouts" => json!({"for_s": 60}),
            "bans" | "blocks" => json!({}),
            "reports" => json!({"user": user, "reason": name}),
            _ => json!({"name": name}),
        };
        if self.listed == PagedList::Users {
            self.send_request("PUT", &format!("{}/{user}", self.path), ada, Some(body)).await;
            return json!(user);
        }
        let added = self.send_request("POST", &self.path.replace("audit-log", "roles"), ada, Some(body)).await;
        if let PagedList::Posted(key) = self.listed {
            return added[key].clone();
        }
        let page = self.send_request("GET", &self.path, ada, None).await;
        let ids = page["items"].as_array().into_iter().flatten().filter_map(|item| item["id"].as_str());
        json!(ids.max())
    }
}

//! `hubbub chat search`: messages that match.

use std::{collections::HashMap, fs};

use clap::Args;
use hubbub_base::{failure::Failure, output};
use hubbub_client::rest::Rest;
use hubbub_protocol::{ids::RoomId, rest::SearchQuestion};

use super::{failures::failed, printable::with_files, rooms::all_rooms};

/// Options of `chat search`.
#[derive(Debug, Args)]
pub struct Search {
    /// Words, quoted "phrases" and filters: from:ana in:#general has:link after:monday. To exclude a word, quote the
    /// whole query: 'boats -ferry'.
    #[arg(required = true, num_args = 1.., value_name = "TEXT")]
    pub text: Vec<String>,
    /// Sort by newest first instead of by relevance.
    #[arg(long)]
    pub newest: bool,
    /// How many, 1 to 100.
    #[arg(long, default_value_t = 20)]
    pub limit: i64,
}

impl Search {
    /// Searches, and prints what was found.
    pub(super) async fn run(&self, rest: &Rest, json: bool) -> Result<(), Failure> {
        let question = SearchQuestion {
            q: Some(self.text.join(" ")),
            sort: self.newest.then(|| "newest".to_owned()),
            limit: Some(self.limit),
            zone: zone_of_this_machine(),
            ..SearchQuestion::default()
        };
        let answer = rest.search(&question).await.map_err(|error| failed(&error))?;
        if json {
            return output::json(&answer);
        }
        for correction in &answer.corrections {
            let instead = correction.instead.join(", ");
            output::to_stderr(&format!("(no message contains `{}`; searched for {instead})", correction.word));
        }
        for hint in &answer.hints {
            output::to_stderr(&format!("({})", hint.message));
        }
        if !answer.complete {
            output::to_stderr("(messages are still being indexed: results may be incomplete)");
        }
        let mut places: HashMap<RoomId, String> = all_rooms(rest)
            .await?
            .into_iter()
            .map(|(lab, room)| (room.id, format!("{lab}/{}", room.name)))
            .collect();
        places.extend(answer.threads.iter().map(|thread| (thread.room, thread.title.clone())));
        let names: HashMap<_, _> = answer.users.iter().map(|user| (user.id, &user.name)).collect();
        for hit in &answer.items {
            let place = places.get(&hit.room).cloned().unwrap_or_else(|| hit.room.to_string());
            let by = names.get(&hit.by).map_or_else(|| hit.by.to_string(), ToString::to_string);
            output::line(&format!("{place} {} {} {by}: {}", hit.seq, hit.ts, with_files(&hit.text, &hit.files)));
        }
        if answer.items.is_empty() {
            output::to_stderr("(nothing was found)");
        }
        Ok(())
    }
}

/// The name of this machine's time zone, if it can be determined.
fn zone_of_this_machine() -> Option<String> {
    let named = std::env::var("TZ").ok().filter(|name| name.contains('/') && !name.starts_with(['/', ':']));
    named.or_else(|| {
        let file = fs::read_link("/etc/localtime").ok()?;
        Some(file.to_str()?.split_once("zoneinfo/")?.1.to_owned())
    })
}

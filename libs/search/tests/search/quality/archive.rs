//! Archives of real conversations, with judged queries.

use std::{
    collections::{BTreeSet, HashMap},
    fs::{self, File},
    io::{BufRead, BufReader},
    path::Path,
};

use flate2::read::GzDecoder;
use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq, UserId},
    names,
    room::Parent,
    time::Timestamp,
};
use hubbub_search::query::{Filter, FilterKind};
use serde::Deserialize;

use super::Question;
use crate::talk::{Happening, Talk, message_body};

/// Events per append.
const BATCH: usize = 2_000;

/// A message of an archive.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Line {
    pub(super) id: String,
    pub(super) room: String,
    pub(super) user: String,
    pub(super) ts: String,
    pub(super) text: String,
    pub(super) thread: Option<String>,
    pub(super) kind: Option<String>,
}

/// The messages of an archive that people wrote.
pub(crate) struct Archive {
    pub(super) lines: Vec<Line>,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub(crate) struct Filters {
    room: Option<String>,
    user: Option<String>,
    after: Option<Timestamp>,
    before: Option<Timestamp>,
}

/// Maps an archive's names to local ids.
#[derive(Debug, Default)]
pub(crate) struct LocalIds {
    pub(super) rooms: HashMap<String, RoomId>,
    pub(super) ids: HashMap<(RoomId, Seq), String>,
    users: HashMap<String, UserId>,
}

impl LocalIds {
    pub(super) fn filters(&self, filters: &Filters) -> Vec<Filter> {
        let kinds = [
            filters.room.as_ref().map(|room| FilterKind::In(self.rooms[room])),
            filters.user.as_ref().map(|user| FilterKind::From(self.users[user])),
            filters.after.map(FilterKind::After),
            filters.before.map(FilterKind::Before),
        ];
        kinds.into_iter().flatten().map(|kind| Filter { excluded: false, kind }).collect()
    }
}

impl Archive {
    pub(super) fn read(path: &Path) -> Self {
        let file = BufReader::new(GzDecoder::new(File::open(path).expect("an archive")));
        let lines = file.lines().map(|line| serde_json::from_str(&line.expect("text")).expect("a line"));
        let is_written = |line: &Line| !matches!(line.kind.as_deref(), Some("join" | "system" | "deleted"));
        Self { lines: lines.filter(is_written).collect() }
    }

    /// Replays the archive like an import: a thread's first message goes to the room, and its replies to the thread.
    pub(super) async fn post_to(&self, talk: &mut Talk) -> LocalIds {
        let (mut local_ids, mut threads) = (LocalIds::default(), HashMap::new());
        let (mut seqs, mut next): (HashMap<RoomId, Seq>, u64) = (HashMap::new(), 0);
        let mut happenings: Vec<Happening> = Vec::new();
        for line in &self.lines {
            let home = match local_ids.rooms.get(&line.room) {
                Some(room) => *room,
                None => {
                    next += 1;
                    let room = talk.room(next, &line.room, None).await;
                    *local_ids.rooms.entry(line.room.clone()).or_insert(room)
                }
            };
            let users = local_ids.users.len() as u64 + 1;
            let by = *local_ids.users.entry(line.user.clone()).or_insert(UserId::from_raw(users));
            let thread = line.thread.as_ref().map(|thread| (home, thread.clone()));
            let known = thread.as_ref().and_then(|thread| threads.get(thread).copied());
            let room = known.unwrap_or(home);
            let ts = Timestamp::parse(&line.ts).expect("a time");
            let mut happen = |room: RoomId, body| {
                let seq = seqs.entry(room).or_default();
                *seq = seq.next();
                happenings.push((room, by, Some(ts), body));
                *seq
            };
            let seq = happen(room, message_body(&line.text, None));
            local_ids.ids.insert((room, seq), line.id.clone());
            if let Some(thread) = thread.filter(|_| known.is_none()) {
                next += 1;
                let title = names::beginning_of(&line.text, "thread");
                let room = talk.room(next, &title, Some(Parent { room: home, seq })).await;
                threads.insert(thread, room);
                happen(home, EventBody::ThreadCreated { target: seq, room, title });
            }
            if happenings.len() >= BATCH {
                talk.happen_all(std::mem::take(&mut happenings)).await;
            }
        }
        talk.happen_all(happenings).await;
        local_ids
    }
}

#[derive(Deserialize)]
struct QuestionRecord {
    qid: String,
    r#type: String,
    corpus: String,
    query: String,
    #[serde(default)]
    exclude: Vec<String>,
    #[serde(default)]
    filters: Filters,
}

fn asked(folder: &Path) -> Vec<QuestionRecord> {
    let text = fs::read_to_string(folder.join("search/queries.dev.jsonl")).expect("queries");
    text.lines().map(|line| serde_json::from_str(line).expect("a query")).collect()
}

/// The archives that have queries.
pub(super) fn corpora(folder: &Path) -> BTreeSet<String> {
    asked(folder).into_iter().map(|asked| asked.corpus).collect()
}

/// The queries about one archive.
pub(super) fn questions(folder: &Path, corpus: &str) -> Vec<Question> {
    let mut grades: HashMap<String, HashMap<String, u32>> = HashMap::new();
    let judged = fs::read_to_string(folder.join("search/qrels.dev.tsv")).expect("judgements");
    for line in judged.lines().skip(1) {
        let mut fields = line.split('\t');
        let (query, id, grade) = (fields.next(), fields.next(), fields.next().and_then(|grade| grade.parse().ok()));
        let (query, id) = (query.expect("a query").to_owned(), id.expect("a message").to_owned());
        grades.entry(query).or_default().insert(id, grade.expect("a grade"));
    }
    let asked = asked(folder).into_iter().filter(|asked| asked.corpus == corpus);
    let question = |asked: QuestionRecord| Question {
        set: format!("{corpus}.{}", asked.r#type),
        grades: grades.remove(&asked.qid).expect("a judged query"),
        text: asked.query,
        excluded: asked.exclude.into_iter().collect(),
        filters: asked.filters,
    };
    asked.map(question).collect()
}

//! Sends a line as its author, starts its thread, and then adds its reactions.

use std::{collections::HashMap, future::Future, sync::Arc, time::Duration};

use hubbub_client::{Draft, RequestError};
use hubbub_markup::parts::parts;
use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, MessageKey, RoomId, Seq, UserId},
    rest::{Changed, Sent},
};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{
    author_clients::AuthorClients,
    files::ReplayedFiles,
    node::ReplayError,
    recent::{RECENT_MAX, Recent},
    requests,
    tally::Tally,
};
use crate::{
    import::{matching::in_room, replay_lines as archived, replay_lines::NewLine},
    line::{Line, Title},
    names::{thread_name, title_of},
};

/// How long a request is retried: longer than a node takes to restart.
const RETRY_TIMEOUT: Duration = Duration::from_secs(120);
/// Delay before a retry when the node does not specify one.
const PAUSE: Duration = Duration::from_millis(200);
/// Maximum number of threads and titles remembered: 150 MB at about 150 bytes each.
const THREADS_MAX: usize = 1_000_000;

/// What all workers share.
#[derive(Debug)]
pub struct LineSender {
    community: CommunityId,
    authors: Arc<AuthorClients>,
    /// Counts so far.
    pub tally: Mutex<Tally>,
    pub(super) files: ReplayedFiles,
    recent: Mutex<Recent>,
    threads: Mutex<HashMap<String, RoomId>>,
    titles: Mutex<HashMap<String, String>>,
    /// Sent lines that are not reported to the node yet.
    sent: Mutex<Vec<archived::SentLine>>,
}

/// A line, with its names looked up.
#[derive(Debug)]
pub struct ReplayedLine {
    pub resolved: NewLine,
    pub line: Line,
}

/// The result of sending a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SendOutcome {
    /// Whether it was sent for the first time.
    pub is_new: bool,
    /// Where its message is; none for a line that was left out.
    pub position: Option<(RoomId, Seq)>,
}

/// How a request ended.
enum Answer<T> {
    Done(T),
    /// Refused permanently.
    Refused(Refusal),
}

impl LineSender {
    /// Creates a sender that has sent nothing yet.
    #[must_use]
    pub fn new(community: CommunityId, authors: Arc<AuthorClients>) -> Self {
        Self {
            community,
            authors,
            tally: Mutex::default(),
            files: ReplayedFiles::default(),
            recent: Mutex::new(Recent::new(RECENT_MAX)),
            threads: Mutex::default(),
            titles: Mutex::default(),
            sent: Mutex::default(),
        }
    }

    /// The lines that were sent since the last call.
    pub fn take_sent(&self) -> Vec<archived::SentLine> {
        std::mem::take(&mut self.sent.lock())
    }

    /// Stores a title until its thread starts; returns whether it already has.
    ///
    /// # Errors
    /// [`ReplayError::Failed`] when there are too many to remember.
    pub fn store_title(&self, title: &Title) -> Result<bool, ReplayError> {
        let ext = thread_name(&title.room, &title.thread);
        if self.threads.lock().contains_key(&ext) {
            return Ok(true);
        }
        insert(&mut self.titles.lock(), ext, title.title.clone()).map(|()| false)
    }

    /// Sends a line, without its reactions.
    ///
    /// # Errors
    /// Errors that end the replay: the node is gone, or no longer accepts the authors.
    pub async fn play(&self, part: &ReplayedLine) -> Result<SendOutcome, ReplayError> {
        let ReplayedLine { resolved, line } = part;
        let ext = line.thread.as_deref().map(|thread| thread_name(&line.room, thread));
        let begun = ext.as_ref().and_then(|ext| self.threads.lock().get(ext).copied());
        let mut thread = resolved.thread.or(begun);
        let room = thread.unwrap_or(resolved.room);
        let Some(sent) = self.send(part, room).await? else {
            return Ok(SendOutcome { is_new: true, position: None });
        };
        if let Some(ext) = ext.filter(|_| thread.is_none()) {
            thread = self.begin_thread(line, ext, room, sent.seq, resolved.by).await?;
        }
        let place = (room, sent.seq);
        let (line, name, home) = (line.clone(), resolved.name.clone(), resolved.room);
        self.sent.lock().push(archived::SentLine { line, name, home, place, thread });
        Ok(SendOutcome { is_new: !sent.repeat, position: Some(place) })
    }

    /// Sends a line's text; none when nothing was sent.
    async fn send(&self, part: &ReplayedLine, room: RoomId) -> Result<Option<Sent>, ReplayError> {
        let ReplayedLine { resolved, line } = part;
        let (mut parts, mut files) = (parts(&line.spelled_out()), Vec::new());
        if !line.files.is_empty() && !line.is_deleted() {
            files = self.files.upload(&self.authors.lease(resolved.by).await?, &line.files).await?;
            self.tally.lock().files_left_out += (line.files.len() - files.len()) as u64;
        }
        if parts.is_empty() && !files.is_empty() {
            parts.push(String::new());
        }
        if parts.is_empty() {
            self.tally.lock().empty += 1;
            return Ok(None);
        }
        let stored = resolved.answers.filter(|(there, _)| *there == room).map(|(_, seq)| seq);
        let recent = line
            .reply_to
            .as_deref()
            .and_then(|id| self.recent.lock().in_room(self.message_key(id, resolved), room));
        let reply_to = stored.or(recent);
        let mut first = None;
        for (number, text) in parts.iter().enumerate() {
            let key = requests::key(self.community, &resolved.name, number);
            let draft = Draft {
                key,
                reply_to: reply_to.filter(|_| number == 0),
                files: std::mem::take(&mut files),
                ..Draft::new(room, text)
            };
            match self.send_one(resolved.by, &draft).await? {
                Answer::Done(sent) => _ = first.get_or_insert(sent),
                Answer::Refused(refusal) => {
                    let mut tally = self.tally.lock();
                    tally.refused += 1;
                    tally.note_refusal(|| format!("{}: {}", line.id, refusal.message));
                    return Ok(first);
                }
            }
        }
        let Some(sent) = first else { return Ok(None) };
        self.recent.lock().insert(self.message_key(&line.id, resolved), room, sent.seq);
        self.count(&sent, parts.len(), reply_to.is_none() && line.reply_to.is_some());
        Ok(Some(sent))
    }

    /// The key under which replies find a message. It includes the room, since ids may restart in each room.
    fn message_key(&self, id: &str, new: &NewLine) -> MessageKey {
        requests::key(self.community, &in_room(id, new.room), 0)
    }

    fn count(&self, sent: &Sent, parts: usize, answer_left_out: bool) {
        let mut tally = self.tally.lock();
        if sent.repeat {
            tally.repeated += 1;
            return;
        }
        tally.messages += 1;
        tally.split += u64::from(parts > 1);
        tally.answers_left_out += u64::from(answer_left_out);
    }

    async fn send_one(&self, by: UserId, draft: &Draft) -> Result<Answer<Sent>, ReplayError> {
        let lease = self.authors.lease(by).await?;
        let sent = lease.client().send_draft(draft, RETRY_TIMEOUT).await;
        self.check_response(by, sent)
    }

    async fn begin_thread(
        &self,
        line: &Line,
        ext: String,
        room: RoomId,
        seq: Seq,
        by: UserId,
    ) -> Result<Option<RoomId>, ReplayError> {
        let title = self.titles.lock().remove(&ext).unwrap_or_else(|| title_of(&line.text));
        let title: String = title.chars().take(hubbub_protocol::limits::NAME_CHARS_MAX).collect();
        let title = Some(title.as_str()).filter(|title| !title.trim().is_empty());
        let lease = self.authors.lease(by).await?;
        let begun = retry_until_final(|| lease.client().thread(room, seq, title)).await;
        match self.check_response(by, begun)? {
            Answer::Done(thread) => {
                self.tally.lock().threads += u64::from(thread.created);
                insert(&mut self.threads.lock(), ext, thread.room)?;
                Ok(Some(thread.room))
            }
            Answer::Refused(refusal) => {
                self.tally.lock().note_refusal(|| format!("{}: {}", line.id, refusal.message));
                Ok(None)
            }
        }
    }

    /// Adds a line's reactions, in order.
    ///
    /// # Errors
    /// As [`LineSender::play`].
    pub async fn react(&self, part: &ReplayedLine, room: RoomId, seq: Seq) -> Result<(), ReplayError> {
        for (reaction, by) in part.line.reactions.iter().zip(&part.resolved.reacted) {
            let emoji = requests::emoji(&reaction.emoji);
            let (Some(by), Some(emoji)) = (*by, emoji) else {
                self.tally.lock().reactions_left_out += u64::from(reaction.count.unwrap_or(1));
                continue;
            };
            let lease = self.authors.lease(by).await?;
            let reacted = retry_until_final(|| lease.client().react(room, seq, emoji.clone())).await;
            let mut tally = self.tally.lock();
            match self.check_response(by, reacted)? {
                Answer::Done(Changed::Event { .. }) => tally.reactions += 1,
                Answer::Done(_) => {}
                Answer::Refused(refusal) => {
                    tally.reactions_left_out += 1;
                    tally.note_refusal(|| format!("a reaction to {}: {}", part.line.id, refusal.message));
                }
            }
        }
        Ok(())
    }

    /// Separates permanent refusals from errors that end the replay.
    fn check_response<T>(&self, by: UserId, answer: Result<T, RequestError>) -> Result<Answer<T>, ReplayError> {
        match answer {
            Ok(done) => Ok(Answer::Done(done)),
            Err(RequestError::Refused(refusal)) if !refusal.retryable => Ok(Answer::Refused(refusal)),
            Err(error @ RequestError::Ended(_)) => {
                self.authors.forget(by);
                Err(ReplayError::SignedOut(format!("the author {by}: {error}: replay again to go on")))
            }
            Err(error @ (RequestError::Disconnected | RequestError::Late)) => {
                Err(ReplayError::Unreachable(format!("the node is gone: {error}: replay again to go on")))
            }
            Err(error) => Err(ReplayError::Failed(format!("{error}: replay again to go on"))),
        }
    }
}

fn insert<T>(map: &mut HashMap<String, T>, name: String, value: T) -> Result<(), ReplayError> {
    if map.len() >= THREADS_MAX {
        let sentence = format!("the archive has more than {THREADS_MAX} threads: import it with --direct");
        return Err(ReplayError::Failed(sentence));
    }
    map.insert(name, value);
    Ok(())
}

/// Retries an idempotent request until it gets a final response.
async fn retry_until_final<T, F>(attempt: impl Fn() -> F) -> Result<T, RequestError>
where
    F: Future<Output = Result<T, RequestError>>,
{
    let until = Instant::now() + RETRY_TIMEOUT;
    loop {
        let error = match attempt().await {
            Ok(answer) => return Ok(answer),
            Err(error) => error,
        };
        let pause = match &error {
            RequestError::Refused(refusal) if refusal.retryable => {
                refusal.retry_after_ms.map_or(PAUSE, Duration::from_millis)
            }
            RequestError::Disconnected | RequestError::Late => PAUSE,
            RequestError::Refused(_)
            | RequestError::Ended(_)
            | RequestError::NoToken(_)
            | RequestError::Unreadable => return Err(error),
        };
        if Instant::now() + pause >= until {
            return Err(error);
        }
        tokio::time::sleep(pause).await;
    }
}

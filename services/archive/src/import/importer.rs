//! Imports an archive one batch at a time: look up names, create what is missing, plan, commit, report.
//!
//! # Order of effects
//!
//! Within a batch: accounts and rooms → changes to stored messages, and threads started from them → new messages in
//! rooms, each with its import record, and the threads they start → messages in threads → titles. Each arrow is an
//! awaited commit, so anything recorded as stored has all its dependencies, and a repeated import finds it.
//!
//! # Failure
//!
//! A refusal ends the import, and committed data stays. Importing the same archive again resumes from that point
//! and produces the same logs as an uninterrupted import.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use futures_util::future::BoxFuture;
use hubbub_actors::{Hub, answer::unavailable};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, Seq, UserId},
    names::shows_nothing,
    room::{Parent, RoomKind},
};
use hubbub_storage::{claims::Claim, metadata::Community, refusal::store_unavailable};
use tokio::{runtime::Handle, sync::mpsc};

use super::{
    community,
    files::ImportedFiles,
    finding,
    matching::{self, Incoming, Verdict},
    name_cache::{self, NameCache, UnknownNames},
    pace::Pace,
    plan,
    records::new_room,
    room_change,
    storing::store_groups,
};
use crate::{
    files::ArchiveFiles,
    left_out::{LeftOut, SkipReason, SkipReasons},
    line::{Entry, Title},
    progress::Progress,
    source::{ArchiveLine, Batch, SourceError},
};

/// The lines of a batch that have no stored message yet.
#[derive(Debug, Default)]
pub(super) struct ClassifiedLines {
    /// New messages, each with whether another message has its id.
    pub(super) new: Vec<(Incoming, bool)>,
    /// Later states of other lines in the batch.
    pub(super) updates: Vec<Incoming>,
    /// Positions of the messages that lines reply to.
    pub(super) positions: HashMap<String, name_cache::LogPosition>,
}

type RoomsAndUsers = (Vec<RoomId>, Vec<UserId>);

/// An import into one community.
#[derive(Debug)]
pub struct Importer {
    pub(super) hub: Hub,
    pub(super) communities: Communities,
    pub(super) community: Community,
    pub(super) known: NameCache,
    pub(super) progress: Progress,
    pace: Pace,
    pub(super) left_out: SkipReasons,
    pub(super) deferred_changes: Vec<room_change::Change>,
    pub(super) files: ImportedFiles,
    /// Maps archive names to local names, where they differ.
    pub(super) aliases: HashMap<String, String>,
    /// Aliases for names that were removed here, keyed by hash.
    pub(super) removed_names: HashMap<String, String>,
    /// People whose messages were removed here.
    pub(super) removed_authors: HashSet<UserId>,
    /// Members of this community whom its own export names.
    pub(super) local_people: HashMap<String, UserId>,
    /// The names in the current batch whose accounts are bots.
    pub(super) bots: HashSet<String>,
    pub(super) claims: Vec<Claim>,
    /// The archive's names of conversations.
    pub(super) conversations: HashSet<String>,
    /// Whether anybody but the owner can sign in, once that is known.
    pub(super) has_members: Option<bool>,
    /// Whether the nodes were found to run one release.
    pub(super) is_one_release: bool,
}

/// Rewords a store failure for the operator; the usual message is meant for chat clients.
fn for_operator(refusal: Refusal) -> Refusal {
    if refusal != unavailable() && refusal != store_unavailable() {
        return refusal;
    }
    let message =
        "the store has failed: free up space if its disk is full, and the same import continues where it stopped";
    Refusal { message: message.to_owned(), ..refusal }
}

impl Importer {
    /// Starts an import into the community with that name, creating it if necessary.
    ///
    /// # Errors
    /// `bad_request` for an invalid name, `unavailable`.
    pub fn begin(hub: Hub, communities: Communities, community: &str) -> BoxFuture<'_, Result<Self, Refusal>> {
        Box::pin(async move {
            let community = community::find_or_make(&hub, &communities, community).await?;
            let known = NameCache::of(&**hub.store(), community.id).await?;
            let (progress, left_out) = (Progress::default(), SkipReasons::default());
            let mut importer = Self {
                hub,
                communities,
                community,
                known,
                progress,
                left_out,
                pace: Pace::new(),
                deferred_changes: Vec::new(),
                files: ImportedFiles::default(),
                aliases: HashMap::new(),
                removed_names: HashMap::new(),
                removed_authors: HashSet::new(),
                local_people: HashMap::new(),
                bots: HashSet::new(),
                claims: Vec::new(),
                conversations: HashSet::new(),
                has_members: None,
                is_one_release: false,
            };
            importer.load_people().await.map(|()| importer)
        })
    }

    #[must_use]
    pub const fn community(&self) -> CommunityId {
        self.community.id
    }

    /// What has been left out so far.
    #[must_use]
    pub fn left_out(&self) -> Vec<LeftOut> {
        self.left_out.all()
    }

    /// The rooms and accounts of these names, in their order; missing ones are created.
    ///
    /// # Errors
    /// `unavailable`.
    pub fn names<'a>(
        &'a mut self,
        rooms: &'a [String],
        users: &'a [String],
    ) -> BoxFuture<'a, Result<RoomsAndUsers, Refusal>> {
        Box::pin(async move {
            let store = self.hub.store().clone();
            let new_rooms = self.known.look_up_rooms(&*store, rooms.iter().map(String::as_str)).await?;
            let once = name_cache::distinct(users.iter().map(String::as_str));
            let new_users = self.known.look_up_users(&*store, once).await?;
            self.make(UnknownNames { rooms: new_rooms, users: new_users }).await?;
            self.change_rooms().await?;
            let room = |name: &String| self.known.room(name).ok_or_else(|| Refusal::not_found("room"));
            let user = |name: &String| self.known.user(name).ok_or_else(|| Refusal::not_found("user"));
            Ok((
                rooms.iter().map(room).collect::<Result<_, _>>()?,
                users.iter().map(user).collect::<Result<_, _>>()?,
            ))
        })
    }

    /// Imports an archive into the community with that name, calling `report` after each batch. A missing community
    /// is created, unless the start of the archive is unreadable.
    ///
    /// # Errors
    /// The same as [`Importer::begin`]; `bad_request` naming the line that cannot be read; `busy`.
    pub async fn import(
        hub: Hub,
        communities: Communities,
        community: &str,
        batches: mpsc::Receiver<Result<Batch, SourceError>>,
        mut report: impl FnMut(Progress) + Send,
    ) -> Result<Progress, Refusal> {
        Self::import_batches(hub, communities, None, community, batches, &mut report).await
    }

    /// Like [`Importer::import`], but also imports the archive's files.
    ///
    /// # Errors
    /// As [`Importer::import`].
    pub async fn import_with_files(
        hub: Hub,
        communities: Communities,
        files: Arc<dyn ArchiveFiles>,
        community: &str,
        batches: mpsc::Receiver<Result<Batch, SourceError>>,
        mut report: impl FnMut(Progress) + Send,
    ) -> Result<Progress, Refusal> {
        Self::import_batches(hub, communities, Some(files), community, batches, &mut report).await
    }

    async fn import_batches(
        hub: Hub,
        communities: Communities,
        files: Option<Arc<dyn ArchiveFiles>>,
        community: &str,
        batches: mpsc::Receiver<Result<Batch, SourceError>>,
        report: &mut (dyn FnMut(Progress) + Send),
    ) -> Result<Progress, Refusal> {
        let ((reports, mut reported), community) = (mpsc::channel(1), community.to_owned());
        // Use a blocking thread: planning a batch takes 20 ms, which would delay live messages.
        let import = tokio::task::spawn_blocking(move || {
            Handle::current().block_on(async {
                tokio::select! {
                    biased;
                    () = reports.closed() => Err(unavailable()),
                    done = Self::run(hub, communities, files, &community, batches, &reports) => done,
                }
            })
        });
        while let Some(progress) = reported.recv().await {
            report(progress);
        }
        let broke = |_| Refusal::new(ErrorCode::Internal, "something broke in the import");
        import.await.map_err(broke)?.map_err(for_operator)
    }

    fn run<'a>(
        hub: Hub,
        communities: Communities,
        files: Option<Arc<dyn ArchiveFiles>>,
        community: &'a str,
        mut batches: mpsc::Receiver<Result<Batch, SourceError>>,
        reports: &'a mpsc::Sender<Progress>,
    ) -> BoxFuture<'a, Result<Progress, Refusal>> {
        Box::pin(async move {
            let unread = |error: SourceError| Refusal::new(ErrorCode::BadRequest, error.to_string());
            let mut next = batches.recv().await.transpose().map_err(unread)?;
            let mut importer =
                Self { files: ImportedFiles::new(files), ..Self::begin(hub, communities, community).await? };
            while let Some(batch) = next {
                importer.import_batch(batch).await?;
                reports.send(importer.progress.clone()).await.map_err(|_| unavailable())?;
                next = batches.recv().await.transpose().map_err(unread)?;
            }
            importer.change_rooms().await?;
            Ok(Progress { left_out: importer.left_out.all(), ..importer.progress })
        })
    }

    async fn import_batch(&mut self, batch: Batch) -> Result<(), Refusal> {
        self.progress.bytes = batch.bytes;
        self.progress.lines += batch.entries.len() as u64;
        let mut people = Vec::new();
        for entry in &batch.entries {
            match &entry.content {
                Entry::Content(piece) => self.files.add_content(piece).await?,
                Entry::Person(person) => people.push((**person).clone()),
                _ => {}
            }
        }
        self.describe_people(people).await?;
        // A private room has to be private before messages go into it.
        let rooms = batch.entries.iter().filter_map(|entry| match &entry.content {
            Entry::Room(room) => Some((entry.number, (**room).clone())),
            _ => None,
        });
        self.describe_rooms(rooms.collect()).await?;
        let (mut lines, mut titles, mut policy) = (Vec::new(), Vec::new(), Vec::new());
        for ArchiveLine { number, id_seen, content } in batch.entries {
            match content {
                Entry::Message(line) => {
                    // A thread may start with a title that comes before its first message, and is renamed by a later
                    // one.
                    if !titles.is_empty() {
                        self.import_run(std::mem::take(&mut lines), std::mem::take(&mut titles)).await?;
                    }
                    lines.push(Incoming { number, id_seen, line: *line });
                }
                // The thread is named after its first message instead.
                Entry::Title(title) if !title.title.is_empty() && shows_nothing(&title.title) => {
                    self.left_out.add(SkipReason::Title, number);
                }
                Entry::Title(title) if self.conversations.contains(&title.room) => {}
                Entry::Title(title) => titles.push(title),
                Entry::Emoji(emoji) => self.add_emoji(number, &emoji).await?,
                Entry::Community(line) => self.describe_community(*line).await?,
                Entry::Policy(line) => policy.push((number, *line)),
                Entry::Room(_) | Entry::Content(_) | Entry::Person(_) => {}
            }
        }
        self.import_run(lines, titles).await?;
        Box::pin(self.apply_policy(policy)).await
    }

    /// Imports messages, then the titles that follow them.
    async fn import_run(&mut self, mut lines: Vec<Incoming>, titles: Vec<Title>) -> Result<(), Refusal> {
        self.resolve_references(&mut lines).await?;
        while !lines.is_empty() {
            lines = self.import_messages(lines).await?;
        }
        if !titles.is_empty() {
            self.make_names(std::iter::empty(), &titles).await?;
            self.set_titles(titles).await?;
        }
        Ok(())
    }

    /// Imports each message once; returns the lines that are later states of other lines.
    async fn import_messages(&mut self, lines: Vec<Incoming>) -> Result<Vec<Incoming>, Refusal> {
        let ClassifiedLines { new, updates, positions } = self.classify(lines).await?;
        self.store_messages(new, positions).await?;
        Ok(updates)
    }

    /// Separates new messages from stored ones, and applies changes to the latter.
    pub(super) async fn classify(&mut self, lines: Vec<Incoming>) -> Result<ClassifiedLines, Refusal> {
        let (store, id) = (self.hub.store().clone(), self.community.id);
        let rooms = lines.iter().map(|incoming| incoming.line.room.as_str());
        let unknown = self.known.look_up_rooms(&*store, rooms).await?;
        let known = &self.known;
        let mut messages = finding::find(&*store, id, &lines, |room| known.room(room)).await?;
        if !unknown.is_empty() && !messages.known.messages.is_empty() {
            self.match_rooms(unknown, &lines, &messages).await?;
        }
        self.known.note_used(lines.iter().map(|incoming| &incoming.line));
        let verdicts = matching::match_lines(&lines, &messages.known, |room| self.known.room(room));
        let mut sorted =
            ClassifiedLines { positions: std::mem::take(&mut messages.positions), ..ClassifiedLines::default() };
        let (mut existing, mut matched) = (Vec::new(), HashSet::new());
        for (incoming, verdict) in lines.into_iter().zip(verdicts) {
            match verdict {
                Verdict::New => sorted.new.push((incoming, false)),
                Verdict::NewUnderUsedId => sorted.new.push((incoming, true)),
                Verdict::Existing(at) if matched.insert(at) => existing.push((incoming, at)),
                Verdict::Repeated => self.progress.skipped += 1,
                Verdict::Expired => {
                    self.progress.skipped += 1;
                    self.left_out.add(SkipReason::Deleted, incoming.number);
                }
                Verdict::Existing(_) | Verdict::LaterState => sorted.updates.push(incoming),
            }
        }
        self.apply_changes(existing, &messages).await?;
        Ok(sorted)
    }

    async fn store_messages(
        &mut self,
        mut lines: Vec<(Incoming, bool)>,
        positions: HashMap<String, name_cache::LogPosition>,
    ) -> Result<(), Refusal> {
        if lines.is_empty() {
            return Ok(());
        }
        let (hub, community) = (self.hub.clone(), self.community.clone());
        let count = lines.len() as u64;
        let new_lines = || lines.iter().map(|(incoming, _)| &incoming.line);
        self.make_names(new_lines(), &[]).await?;
        let positions = self.known.add_reply_targets(&**hub.store(), new_lines(), positions).await?;
        let mut names = self.known.names(&**hub.store(), new_lines(), positions).await?;
        self.drop_removed_authors(&mut lines, &mut names);
        for (Incoming { number, line, .. }, _) in
            lines.iter_mut().filter(|(incoming, _)| !incoming.line.files.is_empty())
        {
            let owner = names.users.get(&line.user).copied().unwrap_or(community.owner);
            if !self.files.store(line, owner).await? {
                self.left_out.add(SkipReason::File, *number);
            }
        }
        let new_thread =
            |room, title| new_room(&hub, &community, RoomKind::Thread, title, Some(Parent { room, seq: Seq(0) }));
        let plan = plan::plan(community.id, lines, &mut names, community.owner, new_thread);
        self.known.restore(names);
        self.progress.threads += store_groups(&hub, &mut self.pace, plan.rooms).await?;
        store_groups(&hub, &mut self.pace, plan.threads).await?;
        self.progress.messages += count;
        Ok(())
    }
}

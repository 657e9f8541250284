//! An event's side effects: metadata stored with it, and actions after its commit.

use hubbub_protocol::{
    attachment::Attachment,
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    markdown::Named,
    message::MessageState,
    room::{Parent, THREAD_NAME},
    thread_title,
};
use hubbub_storage::Effect;
use hubbub_storage::files::{FileEffect, FileUse};

use super::mentions::MentionChange;

#[derive(Debug, Default)]
pub struct SideEffects {
    /// How mentions change.
    pub mention_change: Option<MentionChange>,
    /// The thread whose title changes with its message.
    pub renamed_thread: Option<RenamedThread>,
    /// The thread that no longer has an accepted answer.
    pub unanswered_thread: Option<RoomId>,
    /// The user who joined and needs initial read markers.
    pub joined: Option<UserId>,
}

/// A thread whose title came from a message that is edited or deleted.
#[derive(Debug)]
pub struct RenamedThread {
    /// The thread's room.
    pub thread: RoomId,
    /// Its title from now on.
    pub title: String,
    effects: Vec<Effect>,
}

impl SideEffects {
    /// The side effects of `event`. `message` is the prior state of its target, and `name` resolves names for a title.
    #[must_use]
    pub fn of(event: &Event, message: Option<&MessageState>, name: impl Fn(Named) -> Option<String>) -> Self {
        let joined = if let EventBody::MemberJoined { user } = event.body { Some(user) } else { None };
        Self {
            mention_change: MentionChange::of(event, message),
            renamed_thread: message.and_then(|message| RenamedThread::of(event, message, &name)),
            unanswered_thread: (answer_set_by(&event.body) == Some(None)).then_some(event.room),
            joined,
        }
    }

    /// The metadata that is stored with the event.
    pub fn to_store(&self) -> impl Iterator<Item = Effect> {
        let renamed = self.renamed_thread.iter().flat_map(|renamed| renamed.effects.iter().cloned());
        let unanswered = self.unanswered_thread.map(Effect::ClearAnswer);
        self.mention_change.iter().flat_map(MentionChange::effects).chain(renamed).chain(unanswered)
    }

    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.mention_change.is_none()
            && self.renamed_thread.is_none()
            && self.unanswered_thread.is_none()
            && self.joined.is_none()
    }
}

impl RenamedThread {
    fn of(event: &Event, message: &MessageState, name: &impl Fn(Named) -> Option<String>) -> Option<Self> {
        let edited = match &event.body {
            EventBody::MessageEdited { text, .. } => Some(text),
            body if body.kind().deletes() => None,
            _ => return None,
        };
        let (thread, title) = message.thread.clone().filter(|_| message.has_named_thread())?;
        // The title of an earlier release may have been corrected in the store since the message was read.
        let mut old = vec![title, thread_title::title_of(&message.text, name)];
        old.dedup();
        let Some(text) = edited else {
            let effects = old.into_iter().map(|name| Effect::ForgetName { room: thread, name }).collect();
            return Some(Self { thread, title: THREAD_NAME.to_owned(), effects });
        };
        let new = |old: &str| thread_title::updated(old, &[&message.text], text, name);
        let title = new(&old[0]).unwrap_or_else(|| old[0].clone());
        let parent = Parent { room: message.room, seq: message.seq };
        let retitle = |from: String| Some(Effect::RetitleThread { thread, parent, to: new(&from)?, from });
        let effects: Vec<Effect> = old.into_iter().filter_map(retitle).collect();
        (!effects.is_empty()).then_some(Self { thread, title, effects })
    }
}

/// A thread's accepted answer from this event on, if the event changes it.
pub(super) fn answer_set_by(body: &EventBody) -> Option<Option<Seq>> {
    let EventBody::RoomUpdated { changed } = body else { return None };
    changed.get("answer").map(|answer| answer.as_u64().map(Seq))
}

/// How an event changes which files are in which messages.
pub(super) fn file_effects(event: &Event) -> Vec<Effect> {
    let (room, seq, by, ts) = (event.room, event.seq, event.by, event.ts);
    let attach = |seq: Seq, files: &[Attachment]| -> Vec<Effect> {
        let used =
            |file: &Attachment| FileUse { file: file.id, room, seq, by, ts, size: file.size, state: file.state };
        files.iter().map(|file| Effect::File(FileEffect::Attach(used(file)))).collect()
    };
    let effect = match event.body {
        EventBody::MessageCreated(ref created) => return attach(seq, &created.files),
        EventBody::MessageCompleted { target, ref files, .. } => return attach(target, files),
        EventBody::FileUpdated { target, file, state, .. } => FileEffect::Update { file, room, seq: target, state },
        EventBody::FileRemoved { target, file, .. } => FileEffect::Detach { file, room, seq: target },
        EventBody::MessageDeleted { target, .. } => {
            FileEffect::DetachAll { room, by: None, from: target, to: target }
        }
        // The uses of its files are deleted with its events.
        _ if event.body.cut().is_some() => return Vec::new(),
        EventBody::MessagesPurged { user, from, to } => {
            FileEffect::DetachAll { room, by: user, from, to: to.min(seq) }
        }
        _ => return Vec::new(),
    };
    vec![Effect::File(effect)]
}

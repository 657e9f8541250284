//! The state of a user: devices and watchers here, and what they are sent.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use hubbub_protocol::{
    emoji::Emoji,
    frame::Frame,
    ids::{NodeId, SessionId, UserId},
    push::{Presence, Push, Status},
    time::Timestamp,
};
use ractor::{ActorCell, ActorRef};
use smallvec::SmallVec;
use tokio::sync::oneshot;

use super::{
    dependencies::Dependencies,
    message::{UserMessage, UserRegistry, UserStatus},
    presence::{ChosenStatus, NodePresence, UserPresence},
    remote_node::RemoteNode,
};
use crate::{
    answer::Answer,
    connection::Connection,
    registry::{
        Pushes, Queued,
        actor::{ActorState, StateActor},
    },
    session::SessionMessage,
};

/// Presence changes within this interval are batched.
const PUBLISH_INTERVAL: Duration = Duration::from_secs(2);

pub type UserActor = StateActor<UserState>;

#[derive(Debug)]
pub struct UserState {
    pub(super) deps: Arc<Dependencies>,
    pub(super) user: UserId,
    /// None while the state rests.
    actor: Option<ActorRef<Queued<UserMessage>>>,
    /// Sessions that are about to have a connection.
    expected: BTreeSet<SessionId>,
    /// By session. Most users have one.
    devices: SmallVec<[(SessionId, Arc<dyn Connection>); 1]>,
    pub(super) watchers: BTreeMap<SessionId, Arc<dyn Connection>>,
    /// The newest status that the user chose, on any node.
    pub(super) chosen: Option<ChosenStatus>,
    /// Identifies the running grace period after the last device disconnected.
    absence: Option<u64>,
    /// Numbers the grace periods, for local devices and lost nodes.
    absences: u64,
    /// The presence last published to local watchers.
    published: Option<Presence>,
    /// Whether a new watcher has been answered with something else since.
    has_diverged: bool,
    /// Whether the batching timer is running.
    publish_timer: bool,
    /// At home: the other nodes' reports.
    pub(super) nodes: BTreeMap<NodeId, RemoteNode>,
    /// Remote: the presence received from the home. A new home keeps using it while it settles.
    pub(super) from_home: Option<UserPresence>,
    /// Remote: the last report and its receiver.
    pub(super) reported: Option<(NodeId, NodePresence)>,
    /// Remote: the home that currently sends presence updates.
    pub(super) informed_by: Option<NodeId>,
    /// Remote: watchers that wait for the home.
    pub(super) waiting: Vec<Answer<Presence>>,
}

impl ActorState for UserState {
    type Message = UserMessage;

    fn key(&self) -> UserId {
        self.user
    }

    fn registry(&self) -> &Arc<UserRegistry> {
        &self.deps.registry
    }

    fn supervisor(&self) -> ActorCell {
        self.deps.supervisors.people()
    }

    fn set_actor(&mut self, actor: Option<ActorRef<Queued<UserMessage>>>) {
        self.actor = actor;
    }

    async fn handle(&mut self, message: UserMessage) {
        match message {
            UserMessage::Expect { session, known } => self.expect(session, known),
            UserMessage::Attach { session, connection, .. } => self.attach(session, connection),
            UserMessage::Detach { session } => self.detach(session),
            UserMessage::SetStatus { status, text, emoji } => self.set_status(status, text, emoji),
            UserMessage::Watch { session, connection, answer } => self.watch(session, connection, answer),
            UserMessage::Unwatch { session } => self.unwatch(session),
            UserMessage::RecheckWatchers { done } => self.recheck_watchers(done),
            UserMessage::NicknameChanged { community } => self.push_nickname(community),
            UserMessage::RemoveWatchers { sessions, done } => {
                sessions.into_iter().for_each(|session| self.unwatch(session));
                drop(done);
            }
            UserMessage::Push { frame, except } => {
                self.devices_except(except).for_each(|device| device.ephemeral(&frame));
            }
            UserMessage::PublishChanges => {
                self.publish_timer = false;
                self.publish();
            }
            UserMessage::AbsenceTimeout { node, absence } => self.absence_lasted(node, absence),
            UserMessage::HomeTimeout => self.answer_waiting(),
            UserMessage::ReportAgain => self.report_again(),
            UserMessage::NodeReport { node, presence, epoch } => self.node_reported(node, presence, epoch),
            UserMessage::HomeReport { home, presence } => self.home_reported(home, presence),
            UserMessage::NodeLost { node } => self.node_lost(node),
            UserMessage::HomeSettled => self.home_settled(),
            UserMessage::Observe(reply) => drop(reply.send(self.status())),
        }
    }

    fn handle_resting(&self, message: &UserMessage) -> Option<Pushes> {
        match message {
            UserMessage::Push { frame, except } => {
                Some(self.devices_except(*except).map(|device| (device.clone(), frame.clone())).collect())
            }
            UserMessage::NodeLost { node } if !self.nodes.contains_key(node) => Some(Pushes::new()),
            // A user with local devices is present regardless of other nodes.
            UserMessage::HomeSettled if self.nodes.is_empty() && !self.devices.is_empty() => Some(Pushes::new()),
            _ => None,
        }
    }

    fn status(&self) -> UserStatus {
        UserStatus {
            status: self.chosen.as_ref().map_or(Status::Online, |chosen| chosen.status),
            devices: self.devices.len(),
            watchers: self.watchers.len(),
            away: self.absence.is_some(),
        }
    }

    /// A timer targets the actor that set it, so the state cannot rest while one is running.
    fn may_rest(&self) -> bool {
        let timers =
            self.publish_timer || self.absence.is_some() || self.nodes.values().any(RemoteNode::is_leaving);
        !timers && self.expected.is_empty() && self.waiting.is_empty()
    }

    /// Whether somebody is here or watches.
    fn is_needed(&self) -> bool {
        let here = !self.devices.is_empty() || !self.expected.is_empty() || self.absence.is_some();
        let watched = !self.watchers.is_empty() || !self.nodes.is_empty();
        // A remote actor must stay to withdraw its report when the session ends.
        here || watched || !self.is_home() && self.deps.markers.has_session(self.user)
    }
}

impl UserState {
    pub(super) fn new(deps: Arc<Dependencies>, user: UserId) -> Box<Self> {
        Box::new(Self {
            deps,
            user,
            actor: None,
            expected: BTreeSet::new(),
            devices: SmallVec::new(),
            watchers: BTreeMap::new(),
            chosen: None,
            absence: None,
            absences: 0,
            published: None,
            has_diverged: false,
            publish_timer: false,
            nodes: BTreeMap::new(),
            from_home: None,
            reported: None,
            informed_by: None,
            waiting: Vec::new(),
        })
    }

    /// Sends a delayed message to this actor.
    pub(super) fn send_later(&self, after: Duration, message: impl FnOnce() -> UserMessage + Send + 'static) {
        if let Some(actor) = &self.actor {
            actor.send_after(after, move || Queued::uncounted(message()));
        }
    }

    fn devices_except(&self, except: Option<SessionId>) -> impl Iterator<Item = &Arc<dyn Connection>> {
        self.devices.iter().filter(move |(session, _)| Some(*session) != except).map(|(_, device)| device)
    }

    pub(super) fn node_presence(&self) -> NodePresence {
        NodePresence {
            sessions: self.deps.markers.has_session(self.user),
            devices: !self.devices.is_empty() || !self.expected.is_empty(),
            leaving: self.absence.is_some(),
            watched: !self.watchers.is_empty(),
            chosen: self.chosen.clone(),
        }
    }

    fn expect(&mut self, session: SessionId, known: oneshot::Sender<()>) {
        self.expected.insert(session);
        self.stay_invisible();
        self.absence = None;
        self.report();
        self.notify_when_registered(known);
        self.publish();
    }

    fn attach(&mut self, session: SessionId, connection: Arc<dyn Connection>) {
        self.expected.remove(&session);
        self.devices.retain(|(other, _)| *other != session);
        self.devices.push((session, connection));
        self.stay_invisible();
        self.absence = None;
        self.report();
        self.publish();
    }

    /// Restores the stored choice to be invisible, as older than any other choice.
    fn stay_invisible(&mut self) {
        if self.chosen.is_none() && self.deps.metadata_cache.is_known_to_be_invisible(self.user) {
            let at = (Timestamp(0), self.deps.env.this_node());
            self.chosen = Some(ChosenStatus { status: Status::Invisible, text: None, emoji: None, at });
        }
    }

    fn detach(&mut self, session: SessionId) {
        let (devices, expected) = (self.devices.len(), self.expected.remove(&session));
        self.devices.retain(|(other, _)| *other != session);
        let was_here = self.devices.len() < devices || expected;
        if was_here && self.devices.is_empty() && self.expected.is_empty() {
            self.absence = Some(self.begin_absence(None));
        }
        self.report();
    }

    /// Starts a grace period for this node or a lost one.
    pub(super) fn begin_absence(&mut self, node: Option<NodeId>) -> u64 {
        self.absences += 1;
        let absence = self.absences;
        let offline_after = self.deps.env.config.offline_after;
        self.send_later(offline_after, move || UserMessage::AbsenceTimeout { node, absence });
        absence
    }

    fn absence_lasted(&mut self, node: Option<NodeId>, absence: u64) {
        match node {
            Some(node) => self.forget_lost_node(node, absence),
            None if self.absence == Some(absence) => self.absence = None,
            None => {}
        }
        self.report();
        self.publish();
    }

    fn set_status(&mut self, status: Status, text: Option<String>, emoji: Option<Emoji>) {
        let env = &self.deps.env;
        let at = ChosenStatus::after(self.chosen.as_ref(), env.now(), env.this_node());
        self.chosen = Some(ChosenStatus { status, text, emoji, at });
        self.report();
        self.publish();
    }

    fn watch(&mut self, session: SessionId, connection: Arc<dyn Connection>, answer: Answer<Presence>) {
        self.watchers.insert(session, connection);
        if self.knows_presence() {
            self.answer(answer);
            self.report();
        } else {
            self.request_presence(answer);
        }
    }

    fn unwatch(&mut self, session: SessionId) {
        self.watchers.remove(&session);
        self.report();
    }

    /// Removes the watchers who share no community with the user any more, or of whom that cannot be read.
    fn recheck_watchers(&self, done: oneshot::Sender<()>) {
        let (deps, user) = (self.deps.clone(), self.user);
        let caller = |session: &SessionId| Some((*session, deps.sessions.caller(*session)?.user));
        let others = self.watchers.keys().filter_map(caller).filter(|(_, watcher)| *watcher != user);
        let watchers: Vec<(SessionId, UserId)> = others.collect();
        tokio::spawn(async move {
            let people: Vec<UserId> = watchers.iter().map(|(_, watcher)| *watcher).collect();
            deps.metadata_cache.read_ahead(&people).await;
            let mut sessions = Vec::new();
            for (session, watcher) in watchers {
                let message = match deps.metadata_cache.share_a_community(watcher, user).await {
                    Ok(true) => continue,
                    Ok(false) => SessionMessage::StopWatching { user },
                    Err(_) => SessionMessage::WatchFailed,
                };
                sessions.push(session);
                // The session may have ended.
                let _ = deps.sessions.send(session, message);
            }
            // A busy session must not delay the removal. A user who has left memory has no watchers.
            let _ = deps.registry.send(user, UserMessage::RemoveWatchers { sessions, done });
        });
    }

    /// Answers a watcher, who is told changes from here on.
    pub(super) fn answer(&mut self, answer: Answer<Presence>) {
        let presence = self.shown();
        self.has_diverged |= *self.published.get_or_insert_with(|| presence.clone()) != presence;
        answer.give(Ok(presence));
    }

    fn shown(&self) -> Presence {
        self.presence().shown(self.user)
    }

    /// Publishes a change to local and remote watchers, or defers it while the batching timer runs.
    pub(super) fn publish(&mut self) {
        let is_invisible = self.chosen.as_ref().is_some_and(|chosen| chosen.status == Status::Invisible);
        self.deps.env.invisible.set(self.user, is_invisible);
        if self.publish_timer {
            return;
        }
        let presence = self.shown();
        let changed = std::mem::take(&mut self.has_diverged) || self.published.as_ref() != Some(&presence);
        if changed {
            let frame = Arc::new(Frame::of(&Push::Presence { users: vec![presence.clone()] }));
            self.watchers.values().for_each(|watcher| watcher.ephemeral(&frame));
            self.published = Some(presence);
        }
        let told_here = changed && !self.watchers.is_empty();
        if self.notify_nodes() || told_here {
            self.publish_timer = true;
            self.send_later(PUBLISH_INTERVAL, || UserMessage::PublishChanges);
        }
    }
}

impl Drop for UserState {
    fn drop(&mut self) {
        self.deps.env.invisible.set(self.user, false);
    }
}

//! Handles a member's pushes: checks them, times them, and makes the requests that the client would.

use std::{rc::Rc, time::Duration};

use serde_json::json;
use tokio::time::sleep;

use super::{
    frames::{self, Incoming},
    member::Member,
    plan::is_for_role,
    script::{self, Request, Script},
    view::Seen,
};
use crate::scan::{find, string_after};

/// The SDK sends a read marker at most once in this time.
const MARK_INTERVAL: Duration = Duration::from_secs(1);
/// The web client watches this many of the last authors, and changes them at most once in this time.
const WATCHED: usize = 20;
const WATCH_INTERVAL: Duration = Duration::from_secs(5);

impl Member {
    pub(crate) fn hear(self: &Rc<Self>, push: Incoming<'_>) {
        self.state.borrow_mut().pushes += 1;
        match push {
            Incoming::Event { room, seq, number, json } => self.event(room, seq, number, json),
            Incoming::Unread { room } => self.badge(room, true),
            Incoming::Sync(json) => self.synced(json),
            Incoming::Community { permissions: false } => {
                self.shared.tally.borrow_mut().traffic.list_pushes += 1;
                self.after_rename(self.page().room_renamed());
            }
            Incoming::Community { permissions: true } => {
                let rooms = self.shared.community.rooms.iter().enumerate();
                let gained = rooms.filter(|(room, _)| is_for_role(*room) && self.sees(*room));
                let script = self.page().permissions_changed(gained.map(|(_, id)| id.as_str()));
                let member = Rc::clone(self);
                self.shared.spawn(async move { member.run(script).await.map(drop) });
            }
            _ => {}
        }
    }

    /// The number of a room that a push names, unless it is unknown or the member may not see it.
    fn visible(&self, id: &[u8]) -> Option<usize> {
        let room = self.shared.community.room_number(id)?;
        self.shared.tally.borrow_mut().faults.leaked += u64::from(!self.sees(room));
        self.sees(room).then_some(room)
    }

    fn event(self: &Rc<Self>, room: &[u8], seq: u64, number: Option<u32>, json: &[u8]) {
        let room = self.visible(room);
        {
            let (mut state, tally) = (self.state.borrow_mut(), &mut *self.shared.tally.borrow_mut());
            // Events of a room that was just left may still arrive.
            let Some(view) = state.view.as_mut().filter(|view| Some(view.room) == room) else { return };
            match view.event(seq) {
                Seen::New { lost } => tally.faults.lost += lost,
                Seen::Replayed => return,
                Seen::Doubled => {
                    tally.faults.doubled += 1;
                    return;
                }
            }
            if let Some(sent) = number.and_then(|number| tally.sent.get_mut(number as usize)) {
                tally.faults.doubled += u64::from(*sent.seq.get_or_insert(seq) != seq);
                if view.live_since.is_some_and(|since| since <= sent.due) {
                    tally.delays.record("delivery", sent.due);
                }
            }
        }
        if number.is_none() && find(json, br#""room.updated""#).is_some() {
            self.after_rename(self.page().open_room_updated());
        }
        if self.shared.follows_authors
            && let Some(author) = string_after(json, br#""by":""#)
        {
            self.follow_author(String::from_utf8_lossy(author).into_owned());
        }
        self.mark_read();
    }

    fn synced(&self, json: &[u8]) {
        if frames::has_lists(json) {
            let mut tally = self.shared.tally.borrow_mut();
            tally.traffic.list_pushes += 1;
            match frames::cursors(json) {
                Ok(cursors) => self.state.borrow_mut().lists.extend(cursors),
                Err(error) => tally.faults.explain(&error),
            }
        }
        for (room, [head, read, _]) in frames::badges(json) {
            self.badge(room, head > read);
        }
    }

    fn badge(&self, room: &[u8], is_unread: bool) {
        let Some(room) = self.visible(room) else { return };
        let (mut state, tally) = (self.state.borrow_mut(), &mut *self.shared.tally.borrow_mut());
        let Some(known) = state.unread.get_mut(room) else { return };
        if let Some(due) = tally.written[room].first_due.filter(|_| is_unread && !*known) {
            tally.delays.record("badge", due);
        }
        *known = is_unread;
    }

    fn after_rename(self: &Rc<Self>, script: Script) {
        if script.is_empty() {
            return;
        }
        let member = Rc::clone(self);
        self.shared.spawn(async move {
            let cost = member.run(script).await?;
            let traffic = &mut member.shared.tally.borrow_mut().traffic;
            traffic.rename_requests += cost.requests;
            traffic.rename_bytes += cost.bytes;
            Ok(())
        });
    }

    /// Moves the marker to the end of the open room: at once, and then once a second while events come.
    pub(crate) fn mark_read(self: &Rc<Self>) {
        if std::mem::replace(&mut self.state.borrow_mut().is_marking, true) {
            return;
        }
        let member = Rc::clone(self);
        self.shared.spawn(async move {
            let mut marked = Ok(());
            while marked.is_ok()
                && let Some(request) = member.next_marker()
            {
                marked = tokio::join!(member.request(request), sleep(MARK_INTERVAL)).0.map(drop);
            }
            member.state.borrow_mut().is_marking = false;
            marked
        });
    }

    fn next_marker(&self) -> Option<Request> {
        let (room, cursor) = self.page().open?;
        let mut state = self.state.borrow_mut();
        state.read = cursor.filter(|seq| *seq > state.read)?;
        Some(script::mark_read(room, state.read))
    }

    fn follow_author(self: &Rc<Self>, author: String) {
        let mut state = self.state.borrow_mut();
        if state.known_authors.insert(author.clone()) {
            let (member, request) = (Rc::clone(self), Request::Get(format!("/users?ids={author}")));
            self.shared.spawn(async move { member.request(request).await.map(drop) });
        }
        if state.last_authors.contains(&author) {
            return;
        }
        state.last_authors.push_front(author);
        state.last_authors.truncate(WATCHED);
        if !std::mem::replace(&mut state.is_watching_soon, true) {
            let member = Rc::clone(self);
            self.shared.spawn(async move {
                let fields = json!({"users": member.state.borrow().last_authors});
                let (watched, ()) = tokio::join!(member.request_op("watch", fields), sleep(WATCH_INTERVAL));
                member.state.borrow_mut().is_watching_soon = false;
                watched.map(drop)
            });
        }
    }
}

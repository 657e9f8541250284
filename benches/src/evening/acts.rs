//! A member's actions: joining, opening the page, changing rooms, writing, leaving and resuming.

use std::{
    rc::Rc,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use serde_json::json;
use tokio::{
    task::spawn_local,
    time::{sleep, sleep_until},
};
use uuid::Uuid;

use super::{
    connection::Connection,
    http::{TRIES_MAX, back_off},
    member::{Member, Online},
    plan::TEXT_BYTES,
    script::{self, Client, Script},
    tally::Sent,
    view::View,
};
use crate::scan::text_of;

/// The SDK sends a heartbeat after nine tenths of the default interval.
const HEARTBEAT: Duration = Duration::from_secs(27);
/// The SDK's minimum interval between typing notifications.
const TYPING_INTERVAL: Duration = Duration::from_secs(3);
/// How long a member is away from the tab, or from the page.
const AWAY: Duration = Duration::from_secs(2);

impl Member {
    fn record(&self, kind: &'static str, began: Instant) {
        self.shared.tally.borrow_mut().delays.record(kind, began);
    }

    pub(crate) async fn join(&self) -> Result<()> {
        self.renew_token().await?;
        let began = Instant::now();
        self.call("PUT", &format!("/communities/{}/members/@me", self.shared.community.id)).await?;
        self.record("join", began);
        Ok(())
    }

    /// Opens the page at `room`, or in the background.
    pub(crate) async fn open(self: &Rc<Self>, room: Option<usize>) -> Result<()> {
        let script = || {
            self.look_at(room);
            let rooms = self.shared.community.rooms.iter().enumerate().filter(|(room, _)| self.sees(*room));
            self.page().open(&self.token(), rooms.map(|(_, id)| id.as_str()))
        };
        self.connect("open", script).await
    }

    pub(crate) async fn resume(self: &Rc<Self>) -> Result<()> {
        let script = || {
            let state = self.state.borrow();
            self.page().resume(&self.token(), &state.session, &state.lists)
        };
        self.connect("resume", script).await
    }

    /// Connects and runs a script. Retries like the SDK, since an overloaded server may refuse connections.
    async fn connect(self: &Rc<Self>, kind: &'static str, script: impl Fn() -> Script) -> Result<()> {
        self.renew_token().await?;
        let (began, mut tried) = (Instant::now(), 0);
        while let Err(error) = self.try_to_connect(&script).await {
            self.disconnect();
            tried += 1;
            if tried == TRIES_MAX {
                return Err(anyhow::anyhow!("a member could not {kind}: {error:#}"));
            }
            self.shared.tally.borrow_mut().traffic.retries += 1;
            back_off(tried).await;
        }
        self.state.borrow_mut().is_ready = true;
        self.record(kind, began);
        self.mark_read();
        Ok(())
    }

    async fn try_to_connect(self: &Rc<Self>, script: &impl Fn() -> Script) -> Result<()> {
        let is_socketio = self.shared.client == Client::SocketIo;
        let connection = Rc::new(Connection::open(self.node().address, is_socketio, &self.shared.tally).await?);
        let reading = spawn_local(Rc::clone(self).read(Rc::clone(&connection)));
        let beating = spawn_local(Rc::clone(self).beat());
        self.state.borrow_mut().online =
            Some(Online { connection, tasks: [reading.abort_handle(), beating.abort_handle()] });
        match self.run(script()).await {
            // The reader knows the close code.
            Err(error) if reading.is_finished() => Err(error).context(reading.await?),
            done => done.map(drop),
        }
    }

    /// Reads until the server ends the connection, and returns why it did.
    async fn read(self: Rc<Self>, connection: Rc<Connection>) -> String {
        let error = connection.read(&self.shared.tally, |push| self.hear(push)).await;
        if std::mem::take(&mut self.state.borrow_mut().is_ready) {
            let faults = &mut self.shared.tally.borrow_mut().faults;
            faults.closed += 1;
            faults.explain(&error);
        }
        error.to_string()
    }

    /// Sends heartbeats, and a new token when it is time. Socket.IO's server sends pings instead.
    async fn beat(self: Rc<Self>) {
        if self.shared.client == Client::SocketIo {
            return;
        }
        let mut wait = HEARTBEAT.mul_f64(rand::random());
        loop {
            sleep(std::mem::replace(&mut wait, HEARTBEAT)).await;
            let member = Rc::clone(&self);
            self.shared.spawn(async move {
                member.request_op("heartbeat", json!({})).await?;
                if member.renew_token().await? {
                    member.request_op("reauth", json!({"token": member.token()})).await?;
                }
                Ok(())
            });
        }
    }

    /// Drops the connection without a close frame, like a network failure.
    pub(crate) fn disconnect(&self) {
        let mut state = self.state.borrow_mut();
        (state.online, state.is_ready) = (None, false);
    }

    fn look_at(&self, room: Option<usize>) {
        let mut state = self.state.borrow_mut();
        (state.view, state.read) = (room.map(|room| View::new(room, None)), 0);
    }

    pub(crate) async fn go_and_come(self: &Rc<Self>) -> Result<()> {
        let (online, room) = {
            let mut state = self.state.borrow_mut();
            // A new page learns its badges from responses, which are not checked.
            (state.is_ready, state.unread) = (false, Vec::new());
            (state.online.take(), state.view.take().map(|view| view.room))
        };
        if let Some(online) = online {
            online.connection.send_close().await;
        }
        sleep(AWAY).await;
        self.open(room).await
    }

    pub(crate) async fn change_room(self: &Rc<Self>, room: usize) -> Result<()> {
        let Some((left, _)) = self.page().open.filter(|(open, _)| *open != self.shared.community.rooms[room])
        else {
            return Ok(());
        };
        let began = Instant::now();
        self.look_at(Some(room));
        self.run(self.page().change_room(left)).await?;
        self.record("change of room", began);
        self.mark_read();
        Ok(())
    }

    pub(crate) async fn look_away(self: &Rc<Self>) -> Result<()> {
        // The client from before `sync` ignores tab visibility.
        if self.shared.client == Client::Unread {
            return Ok(());
        }
        let hide = self.page().hide();
        let left = self.state.borrow_mut().view.take();
        self.run(hide).await?;
        sleep(AWAY).await;
        self.state.borrow_mut().view = left.map(|view| View::new(view.room, view.cursor));
        self.run(self.page().show()).await.map(drop)
    }

    /// Types now, and sends the message when it is due. Its delays count from then, however late it goes out.
    pub(crate) async fn write(&self, room: usize, mentioned: Option<String>, due: Instant) -> Result<()> {
        let number = {
            let mut tally = self.shared.tally.borrow_mut();
            tally.written[room].first_due.get_or_insert(due);
            tally.sent.push(Sent { due, seq: None });
            u32::try_from(tally.sent.len() - 1)?
        };
        let text = text_of(number, TEXT_BYTES) + &mentioned.map(|user| format!(" <@{user}>")).unwrap_or_default();
        let [typing, send] = script::write(&self.shared.community.rooms[room], &Uuid::now_v7().to_string(), &text);
        let typed = async {
            let may_type = self.state.borrow().typed_at.is_none_or(|at| at.elapsed() >= TYPING_INTERVAL);
            if may_type && due > Instant::now() {
                self.state.borrow_mut().typed_at = Some(Instant::now());
                self.request(typing).await?;
            }
            anyhow::Ok(())
        };
        let sent = async {
            sleep_until(due.into()).await;
            self.request(send).await?;
            self.record("ack", due);
            Ok(())
        };
        tokio::try_join!(typed, sent).map(drop)
    }
}

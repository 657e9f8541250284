//! The task behind a client: connects, resumes the session or starts a new one, and reconnects until it has to
//! stop.
//!
//! # Failure
//!
//! When a connection is lost, unanswered requests fail with [`RequestError::Disconnected`]. The task reconnects
//! after a jittered wait, or after the delay given in the node's `reconnect`.
//!
//! # Supervision
//!
//! The task ends when the last [`crate::Client`] is dropped, or when the node refuses permanently. Its fetches end
//! with the connection that needed them.

use hubbub_protocol::error::CloseCode;
use tokio::{
    sync::{mpsc, watch},
    time::Instant,
};

use crate::{
    after_close::{AfterClose, after_close},
    config::Config,
    connection::{Connection, ConnectionEnd},
    core::Core,
    error::RequestError,
    task_state::{Command, Shared, Task},
    update::Update,
    update_queue::UpdateQueue,
};

impl Task {
    pub(crate) fn new(
        config: Config,
        commands: mpsc::Receiver<Command>,
        updates: mpsc::Sender<Update>,
        shared: watch::Sender<Shared>,
    ) -> Self {
        let core = Core::new(config.intents);
        Self { config, core, updates: UpdateQueue::new(updates), commands, shared, reconnect_after: None }
    }

    /// Runs until all handles are dropped or the node refuses permanently.
    pub(crate) async fn run(mut self) {
        let mut failures = 0_u32;
        while !self.commands.is_closed() || !self.commands.is_empty() {
            let started = Instant::now();
            match self.connection().await {
                ConnectionEnd::Dropped => return,
                ConnectionEnd::Ended(code) => return self.end(code).await,
                ConnectionEnd::Lost => {}
            }
            self.core.disconnected();
            failures = self.config.backoff.failures(failures, started.elapsed());
            let wait = self.config.backoff.wait(failures.saturating_sub(1), rand::random());
            tokio::time::sleep(self.reconnect_after.take().unwrap_or(wait)).await;
        }
    }

    /// Runs one connection, from getting the token until it closes.
    async fn connection(&mut self) -> ConnectionEnd {
        let token = match self.config.token.token().await {
            Ok(token) => token,
            Err(RequestError::Ended(code)) => return ConnectionEnd::Ended(code),
            Err(error) => {
                tracing::warn!(%error, "no access token");
                return ConnectionEnd::Lost;
            }
        };
        let (begun, error) = match Connection::begin(self, token.clone()).await {
            Ok(connection) => match connection.serve().await {
                Some(error) => {
                    self.updates.push(Update::Disconnected);
                    (true, error)
                }
                None => return ConnectionEnd::Dropped,
            },
            Err(error) => (false, error),
        };
        tracing::debug!(%error, "connection closed");
        match after_close(&error) {
            AfterClose::Resume => {}
            AfterClose::Identify => self.core.forget_session(),
            // The token cannot be renewed, so every retry would be refused.
            AfterClose::RenewToken if !begun && !self.config.token.renews() => {
                return ConnectionEnd::Ended(CloseCode::TokenExpired.code());
            }
            AfterClose::RenewToken => self.config.token.expired(&token).await,
            AfterClose::End(code) => return ConnectionEnd::Ended(code),
        }
        self.updates.deliver_all().await;
        ConnectionEnd::Lost
    }

    async fn end(mut self, code: u16) {
        self.shared.send_modify(|shared| shared.ended = Some(code));
        self.commands.close();
        self.updates.push(Update::Ended(code));
        self.updates.deliver_all().await;
    }
}

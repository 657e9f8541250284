//! A client that follows rooms and records every event it receives.
//!
//! # Invariants
//!
//! * It keeps reading while it subscribes to the next thread, so it never stalls its own connection.

use std::{
    collections::VecDeque,
    future::{Future, pending},
    pin::Pin,
    sync::{Arc, Mutex, PoisonError},
};

use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq},
    op::Mode,
    push::Subscribed,
};
use tokio::task::JoinHandle;

use super::record::Ledger;
use crate::{Client, Config, RequestError, Update, Updates};

type PendingSubscribe = Pin<Box<dyn Future<Output = (RoomId, Result<Subscribed, RequestError>)> + Send>>;

/// A client with a ledger.
#[derive(Debug)]
pub struct RecordingClient {
    client: Client,
    ledger: Arc<Mutex<Ledger>>,
    reading: JoinHandle<Result<(), RequestError>>,
}

impl RecordingClient {
    /// Connects and follows `rooms` from their beginning; with `threads`, also every thread that begins in them.
    ///
    /// # Errors
    /// [`RequestError`].
    pub async fn follow(config: Config, rooms: &[RoomId], threads: bool) -> Result<Self, RequestError> {
        let (client, updates) = Client::connect(config).await?;
        let ledger = Arc::new(Mutex::new(Ledger::default()));
        let reader = Reader {
            client: client.clone(),
            ledger: Arc::clone(&ledger),
            threads,
            waiting: VecDeque::new(),
            subscribing: None,
        };
        let reading = tokio::spawn(reader.run(updates));
        let recorder = Self { client, ledger, reading };
        for room in rooms {
            recorder.lock().begin(*room, Seq(0));
            recorder.client.subscribe(*room, Some(Seq(0)), Mode::Live).await?;
        }
        Ok(recorder)
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Ledger> {
        lock(&self.ledger)
    }

    /// Whether it has received every event that `log` has for its rooms.
    #[must_use]
    pub fn has_all_of(&self, log: &Ledger) -> bool {
        let seen = self.lock();
        seen.lines().all(|(room, line)| line.last >= log.line(room).last)
    }

    /// Stops the client and returns its ledger.
    ///
    /// # Errors
    /// The error that stopped it earlier, if any.
    pub async fn end(self) -> Result<Ledger, RequestError> {
        if self.reading.is_finished() {
            self.reading.await.unwrap_or(Err(RequestError::Disconnected))?;
        } else {
            self.reading.abort();
        }
        let ledger = self.ledger.lock().unwrap_or_else(PoisonError::into_inner).clone();
        Ok(ledger)
    }
}

fn lock(ledger: &Mutex<Ledger>) -> std::sync::MutexGuard<'_, Ledger> {
    ledger.lock().unwrap_or_else(PoisonError::into_inner)
}

struct Reader {
    client: Client,
    ledger: Arc<Mutex<Ledger>>,
    threads: bool,
    /// Threads still to be followed; bounded by the number of threads.
    waiting: VecDeque<RoomId>,
    subscribing: Option<PendingSubscribe>,
}

impl Reader {
    async fn run(mut self, mut updates: Updates) -> Result<(), RequestError> {
        loop {
            self.ask_on();
            let subscribing = async {
                match &mut self.subscribing {
                    Some(subscribing) => subscribing.await,
                    None => pending().await,
                }
            };
            tokio::select! {
                (room, answer) = subscribing => {
                    answer.inspect_err(|error| tracing::warn!(room.id = %room, %error, "a thread is not followed"))?;
                    self.subscribing = None;
                }
                update = updates.next() => match update {
                    Some(update) => self.note(update)?,
                    None => return Ok(()),
                },
            }
        }
    }

    fn ask_on(&mut self) {
        if self.subscribing.is_some() {
            return;
        }
        self.subscribing = self.waiting.pop_front().map(|room| {
            let client = self.client.clone();
            Box::pin(async move { (room, client.subscribe(room, Some(Seq(0)), Mode::Live).await) })
                as PendingSubscribe
        });
    }

    fn note(&mut self, update: Update) -> Result<(), RequestError> {
        match update {
            Update::Event(event, push) => {
                if let EventBody::ThreadCreated { room, .. } = &event.body
                    && self.threads
                {
                    lock(&self.ledger).begin(*room, Seq(0));
                    self.waiting.push_back(*room);
                }
                lock(&self.ledger).note(event.room, event.seq, &push);
            }
            Update::LaterEvent { room, seq, json } => lock(&self.ledger).note(room, seq, &json),
            Update::Unfollowed { refusal, .. } => return Err(RequestError::Refused(refusal)),
            Update::Ended(code) => return Err(RequestError::Ended(code)),
            // Losses and rewinds show up in the ledger as gaps or as out-of-order events.
            Update::Lost { .. }
            | Update::Rewound { .. }
            | Update::Push(_)
            | Update::Connected
            | Update::Disconnected => {}
        }
        Ok(())
    }
}

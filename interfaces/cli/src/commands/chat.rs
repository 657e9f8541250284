//! `hubbub chat`: lists rooms, and reads, sends and follows messages from a terminal, as a token's user.
//!
//! It is an ordinary client, with that user's permissions.

mod failures;
mod files;
mod names;
mod printable;
mod rooms;
mod search;

use std::{
    io::{BufRead, IsTerminal},
    path::{Path, PathBuf},
    pin::pin,
};

use clap::{Args, Subcommand};
use hubbub_base::{config::PartialConfig, failure::Failure, output};
use hubbub_client::{Client, Config, Draft, RequestError, Update, Updates, rest::Rest};
use hubbub_protocol::{
    event::{Event, EventBody},
    message::Message,
    op::Mode,
};
use serde_json::json;
use tokio::sync::mpsc;

use self::{
    failures::{failed, refused},
    names::Names,
    printable::{printable, with_files},
    rooms::find,
};
use super::target::NodeTarget;
use crate::admin_link::{explain_expiry, with_notice};

/// Typed lines that wait to be sent.
const TYPED_MAX: usize = 32;

/// Talk from a terminal.
#[derive(Debug, Args)]
pub struct Chat {
    /// Which node, as whom.
    #[command(flatten)]
    pub reach: NodeTarget,
    /// Print JSON: `messages` and `live` print one value on each line, the others one indented value.
    #[arg(long, global = true)]
    pub json: bool,
    /// What to do.
    #[command(subcommand)]
    pub command: ChatCommand,
}

/// What to do.
#[derive(Debug, Subcommand)]
pub enum ChatCommand {
    /// List the rooms in your communities.
    Rooms,
    /// Show the newest messages of a room.
    Messages {
        /// A room: `general`, its id, or `Lab/general` if the name is ambiguous.
        room: String,
        /// How many, 1 to 100.
        #[arg(long, default_value_t = 20)]
        limit: usize,
    },
    /// Search messages.
    Search(search::Search),
    /// Send a message.
    Send {
        /// A room: `general`, its id, or `Lab/general` if the name is ambiguous.
        room: String,
        /// The text; optional if a file is attached.
        #[arg(required_unless_present = "files")]
        text: Option<String>,
        /// A file to attach; may be given up to 10 times.
        #[arg(long = "file", value_name = "FILE")]
        files: Vec<PathBuf>,
        /// Alt text for a file; repeat it in the same order as the files.
        #[arg(long = "description", value_name = "TEXT", requires = "files")]
        descriptions: Vec<String>,
    },
    /// Follow a room, and send each line you type.
    Live {
        /// A room: `general`, its id, or `Lab/general` if the name is ambiguous.
        room: String,
    },
}

fn at(url: &str) -> String {
    format!("the node at {url}")
}

impl Chat {
    /// Runs the command against the given node, or the one found through `data_dir` or the configuration.
    ///
    /// # Errors
    /// The documented failures.
    pub async fn run(self, data_dir: &Path, config: impl FnOnce() -> PartialConfig) -> Result<(), Failure> {
        let token = self.reach.token()?;
        let url = self.reach.address(data_dir, config).await?;
        let talk = self.talk(&url, &token);
        // No waiting notice when following a room or uploading, where waiting is normal.
        let takes_time = match &self.command {
            ChatCommand::Send { files, .. } => !files.is_empty(),
            other => matches!(other, ChatCommand::Live { .. }),
        };
        let talked = if takes_time { talk.await } else { with_notice(at(&url), talk).await };
        talked.map_err(|failure| explain_expiry(failure, &token))
    }

    async fn talk(&self, url: &str, token: &str) -> Result<(), Failure> {
        let rest = Rest::new(url).with_token(token);
        match &self.command {
            ChatCommand::Rooms => self.rooms(&rest).await,
            ChatCommand::Messages { room, limit } => {
                let room = find(&rest, room).await?;
                let history =
                    rest.history(room, &format!("limit={limit}")).await.map_err(|error| failed(&error))?;
                let mut names = Names::default();
                for message in &history.messages {
                    self.print_message(&rest, &mut names, message).await;
                }
                Ok(())
            }
            ChatCommand::Search(search) => search.run(&rest, self.json).await,
            ChatCommand::Send { room, text, files, descriptions } => {
                let room = find(&rest, room).await?;
                let files = files::upload_all(&rest, room, files, descriptions).await?;
                let draft = Draft { files, ..Draft::new(room, text.as_deref().unwrap_or_default()) };
                let (client, _updates) = connect(&rest, url, token).await?;
                let sent = client
                    .send_draft(&draft, Config::new(url, token).send_within)
                    .await
                    .map_err(|error| refused(&error))?;
                if self.json {
                    output::json(&sent)
                } else {
                    print_line(&format!("sent as message {} of {room}", sent.seq))
                }
            }
            ChatCommand::Live { room } => self.live(url, token, room).await,
        }
    }

    async fn rooms(&self, rest: &Rest) -> Result<(), Failure> {
        let rooms = rooms::all_rooms(rest).await?;
        if self.json {
            return output::json(&rooms.iter().map(|(_, room)| room).collect::<Vec<_>>());
        }
        if rooms.is_empty() {
            output::to_stderr("(you are not in any community yet: join one or accept an invite in the web client)");
        }
        let rows: Vec<Vec<String>> = rooms
            .iter()
            .map(|(community, room)| {
                vec![room.id.to_string(), community.clone(), room.name.clone(), room.head.to_string()]
            })
            .collect();
        print_line(&output::table(&["ROOM", "COMMUNITY", "NAME", "HEAD"], &rows))
    }

    async fn print_message(&self, rest: &Rest, names: &mut Names, message: &Message) {
        if self.json {
            return output::line(&json!(message).to_string());
        }
        let text = if message.deleted { "(deleted)".to_owned() } else { with_files(&message.text, &message.files) };
        output::line(&format!(
            "{} {} {}: {text}",
            message.seq,
            message.written_at(),
            names.of(rest, message.by).await
        ));
    }

    /// Follows the room until the input ends, or the reader is gone.
    async fn live(&self, url: &str, token: &str, room: &str) -> Result<(), Failure> {
        let rest = &Rest::new(url).with_token(token);
        let begun = async {
            let room = find(rest, room).await?;
            let (client, updates) = connect(rest, url, token).await?;
            client.subscribe(room, None, Mode::Live).await.map_err(|error| refused(&error))?;
            Ok::<_, Failure>((room, client, updates))
        };
        let (room, client, mut updates) = with_notice(at(url), begun).await?;
        let (mut typed, mut names) = (type_lines(), Names::default());
        let mut unread = pin!(output::until_unread());
        loop {
            tokio::select! {
                update = updates.next() => match update {
                    Some(Update::Event(_, bytes)) if self.json => output::line(&String::from_utf8_lossy(&bytes)),
                    Some(Update::Event(event, _)) => {
                        let by = names.of(rest, event.by).await;
                        output::line(&describe(&event, &by));
                    }
                    Some(Update::LaterEvent { json, .. }) if self.json => {
                        output::line(&String::from_utf8_lossy(&json));
                    }
                    Some(Update::Unfollowed { refusal, .. }) => return Err(Failure::from(refusal)),
                    Some(Update::Ended(code)) => return Err(refused(&RequestError::Ended(code))),
                    Some(other) => report_update(&other),
                    None => return Ok(()),
                },
                line = typed.recv() => match line {
                    Some(line) => {
                        client.send(room, &line, None).await.map_err(|error| refused(&error))?;
                    }
                    // The input has ended, and everything sent was seen.
                    None => return Ok(()),
                },
                () = &mut unread => return Ok(()),
            }
        }
    }
}

/// Reports other updates on standard error.
fn report_update(update: &Update) {
    match update {
        Update::Disconnected => output::to_stderr("(the connection was lost; reconnecting)"),
        Update::Lost { from, to, .. } => output::to_stderr(&format!("(events {from} to {to} are no longer kept)")),
        Update::Rewound { head, .. } => output::to_stderr(&format!("(the room was rolled back to event {head})")),
        _ => {}
    }
}

fn print_line(text: &str) -> Result<(), Failure> {
    output::line(text);
    Ok(())
}

async fn connect(rest: &Rest, url: &str, token: &str) -> Result<(Client, Updates), Failure> {
    let connected = Client::connect(Config::new(url, token)).await;
    if let Err(RequestError::Late) = connected {
        // The client reconnects forever, so make one request to find out why it cannot connect.
        let _me: serde_json::Value = rest.get("/v1/users/@me").await.map_err(|error| failed(&error))?;
    }
    connected.map_err(|error| refused(&error))
}

fn describe(event: &Event, by: &str) -> String {
    let (seq, ts) = (event.seq, event.ts);
    match &event.body {
        EventBody::MessageCreated(created) => {
            let ts = created.moved.map_or(ts, |moved| moved.ts);
            let ts = created.imported.as_ref().and_then(|imported| imported.time()).unwrap_or(ts);
            format!("{seq} {ts} {by}: {}", with_files(&created.text, &created.files))
        }
        EventBody::MessageEdited { target, text, .. } => {
            format!("{seq} {ts} {by} edited {target}: {}", printable(text))
        }
        other => {
            let target = other.target().map_or_else(String::new, |target| format!(" {target}"));
            format!("{seq} {ts} {by} {}{target}", other.kind().as_str())
        }
    }
}

/// The lines typed, or piped in.
fn type_lines() -> mpsc::Receiver<String> {
    let (sender, typed) = mpsc::channel(TYPED_MAX);
    std::thread::spawn(move || {
        if std::io::stdin().is_terminal() {
            output::to_stderr("type a line to send it; end with ctrl-d");
        }
        for line in std::io::stdin().lock().lines().map_while(Result::ok) {
            if !line.trim().is_empty() && sender.blocking_send(line).is_err() {
                return;
            }
        }
    });
    typed
}

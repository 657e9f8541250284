//! A mock SMTP server on loopback that records mail and returns scripted errors.

use std::{collections::VecDeque, io, sync::Arc};

use hubbub_api::testing::World;
use hubbub_base::config::NodeConfig;
use hubbub_tests::{authority::Authority, free_port};
use parking_lot::Mutex;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite, AsyncWriteExt as _, BufReader},
    net::{TcpListener, TcpStream},
};
use tokio_rustls::TlsAcceptor;

#[derive(Default)]
pub(super) struct Mailbox {
    /// Its replies to the next recipients.
    pub(super) refusals: Mutex<VecDeque<&'static str>>,
    /// If set, it requires STARTTLS.
    tls: Option<TlsAcceptor>,
    mails: Mutex<Vec<String>>,
}

impl Mailbox {
    /// One that requires STARTTLS, with a certificate that no node trusts.
    pub(super) fn with_tls() -> Self {
        let authority = Authority::new();
        authority.sign(1);
        Self { tls: Some(authority.server().into()), ..Self::default() }
    }

    /// Starts the server and points `config` at it.
    pub(super) async fn start(self, config: &mut NodeConfig) -> Arc<Self> {
        let (port, mailbox) = (free_port(), Arc::new(self));
        let (listener, shared) = (TcpListener::bind(("127.0.0.1", port)).await.expect("a port"), mailbox.clone());
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(shared.clone().serve(stream));
            }
        });
        config.mail.url = format!("smtp://chat:secret@127.0.0.1:{port}");
        "https://chat.example".clone_into(&mut config.listen.url);
        mailbox
    }

    /// Runs the node's due jobs, and takes the mails that have arrived.
    pub(super) async fn take(&self, world: &World) -> Vec<String> {
        world.app.runner().run_due().await.expect("the store answers");
        std::mem::take(&mut self.mails.lock())
    }

    async fn serve(self: Arc<Self>, mut stream: TcpStream) -> io::Result<()> {
        stream.write_all(b"220 ready\r\n").await?;
        self.talk(&mut stream, self.tls.is_some()).await?;
        match &self.tls {
            Some(tls) => self.talk(tls.accept(stream).await?, false).await,
            None => Ok(()),
        }
    }

    /// Returns at the end of the connection, or after STARTTLS.
    async fn talk(&self, stream: impl AsyncRead + AsyncWrite + Unpin, needs_tls: bool) -> io::Result<()> {
        let (mut lines, mut mail) = (BufReader::new(stream).lines(), None::<String>);
        while let Some(line) = lines.next_line().await? {
            if let Some(text) = mail.as_mut().filter(|_| line != ".") {
                text.push_str(line.strip_suffix('=').unwrap_or(&format!("{line}\n")));
                continue;
            }
            self.mails.lock().extend(mail.take());
            let reply = match line.split(' ').next().unwrap_or_default() {
                "EHLO" => "250-mock\r\n250-STARTTLS\r\n250 AUTH PLAIN",
                "STARTTLS" => "220 go on",
                _ if needs_tls => "530 Must issue a STARTTLS command first",
                "AUTH" => "235 ok",
                "RCPT" => self.refusals.lock().pop_front().unwrap_or("250 ok"),
                "DATA" => "354 go on",
                _ => "250 ok",
            };
            mail = (line == "DATA").then(String::new);
            lines.get_mut().write_all(format!("{reply}\r\n").as_bytes()).await?;
            lines.get_mut().flush().await?;
            if line == "STARTTLS" {
                break;
            }
        }
        Ok(())
    }
}

/// The token of a mail's link of this kind.
pub(super) fn token_in<'a>(mail: &'a str, kind: &str) -> &'a str {
    mail.split(&format!("/mail#{kind}.")).nth(1).and_then(|rest| rest.lines().next()).expect("a link")
}

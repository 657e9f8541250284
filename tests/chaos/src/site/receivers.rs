//! Where webhooks, pushes and mail arrive.

use std::{
    net::{Ipv4Addr, SocketAddr},
    sync::Arc,
};

use anyhow::{Result, ensure};
use hubbub_tests::free_port;
use parking_lot::Mutex;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader},
    net::{TcpListener, TcpStream},
};

pub(crate) struct Receivers {
    pub(crate) http: SocketAddr,
    pub(crate) smtp: SocketAddr,
    /// Each complete request, and the recipient of each complete mail.
    received: Mutex<String>,
}

impl Receivers {
    pub(crate) async fn start(at: Ipv4Addr) -> Result<Arc<Self>> {
        let (http, smtp) =
            (TcpListener::bind((at, free_port())).await?, TcpListener::bind((at, free_port())).await?);
        let receivers =
            Arc::new(Self { http: http.local_addr()?, smtp: smtp.local_addr()?, received: Mutex::default() });
        let serving = receivers.clone();
        tokio::spawn(async move {
            loop {
                tokio::select! {
                    Ok((stream, _)) = http.accept() => tokio::spawn(serving.clone().take_request(stream)),
                    Ok((stream, _)) = smtp.accept() => tokio::spawn(serving.clone().take_mail(stream)),
                };
            }
        });
        Ok(receivers)
    }

    pub(crate) fn has(&self, text: &str) -> bool {
        self.received.lock().contains(text)
    }

    async fn take_request(self: Arc<Self>, stream: TcpStream) -> Result<()> {
        let (mut stream, mut head) = (BufReader::new(stream), String::new());
        while !head.ends_with("\r\n\r\n") {
            ensure!(stream.read_line(&mut head).await? > 0);
        }
        let length =
            head.lines().find_map(|line| line.to_lowercase().strip_prefix("content-length: ")?.parse().ok());
        let mut body = vec![0; length.unwrap_or(0)];
        stream.read_exact(&mut body).await?;
        self.received.lock().push_str(&(head + &String::from_utf8_lossy(&body)));
        Ok(stream.write_all(b"HTTP/1.1 201 Created\r\ncontent-length: 0\r\nconnection: close\r\n\r\n").await?)
    }

    async fn take_mail(self: Arc<Self>, mut stream: TcpStream) -> Result<()> {
        let (commands, mut replies) = stream.split();
        let (mut lines, mut recipient) = (BufReader::new(commands).lines(), String::new());
        replies.write_all(b"220 lab\r\n").await?;
        while let Some(line) = lines.next_line().await? {
            if line.starts_with("RCPT") {
                recipient = line;
            } else if line == "DATA" {
                replies.write_all(b"354 go on\r\n").await?;
                loop {
                    match lines.next_line().await?.as_deref() {
                        Some(".") => break,
                        Some(_) => {}
                        None => return Ok(()),
                    }
                }
                self.received.lock().push_str(&recipient);
            }
            replies.write_all(b"250 ok\r\n").await?;
        }
        Ok(())
    }
}

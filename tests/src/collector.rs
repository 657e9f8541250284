//! A real OpenTelemetry collector, which passes the spans that it accepts on to the test.

use std::{
    process::{Child, Command, Stdio},
    sync::{Arc, Mutex},
    time::Duration,
};

use opentelemetry_proto::tonic::{collector::trace::v1::ExportTraceServiceRequest, trace::v1::Span};
use prost::Message as _;
use tokio::{
    io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _, BufReader},
    net::{TcpListener, TcpStream},
    time::{Instant, sleep},
};

use crate::{free_port, script};

const SPAN_TIMEOUT: Duration = Duration::from_secs(60);

/// A span, with the node that it comes from.
#[derive(Debug, Clone)]
pub struct Collected {
    /// The resource's `service.instance.id`.
    pub instance: String,
    pub span: Span,
}

impl Collected {
    /// The id of its trace, in hexadecimal.
    #[must_use]
    pub fn trace_id(&self) -> String {
        self.span.trace_id.iter().map(|byte| format!("{byte:02x}")).collect()
    }
}

type Spans = Arc<Mutex<Vec<Collected>>>;

/// A running collector; it ends when it is dropped.
#[derive(Debug)]
pub struct Collector {
    child: Child,
    spans: Spans,
}

impl Collector {
    /// Starts a collector that accepts OTLP/HTTP on `port`.
    ///
    /// # Panics
    /// When it does not start.
    pub async fn start(port: u16) -> Self {
        let sink = TcpListener::bind(("127.0.0.1", free_port())).await.expect("a free port");
        let child = Command::new(script::run("collector", &["path"], None))
            .args(["start", "--otlp-http-endpoint", &format!("127.0.0.1:{port}")])
            .args(["--otlp-grpc-endpoint", &format!("127.0.0.1:{}", free_port())])
            .args(["--otlp-exporter-endpoint", &format!("http://{}", sink.local_addr().expect("an address"))])
            .args(["--otlp-exporter-protocol", "http", "--otlp-exporter-compression", "gzip"])
            .stdout(Stdio::null())
            .spawn();
        let collector = Self { child: child.expect("it is installed"), spans: Spans::default() };
        let spans = collector.spans.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = sink.accept().await {
                tokio::spawn(receive(stream, spans.clone()));
            }
        });
        let deadline = Instant::now() + SPAN_TIMEOUT;
        while TcpStream::connect(("127.0.0.1", port)).await.is_err() {
            assert!(Instant::now() < deadline, "the collector does not listen");
            sleep(Duration::from_millis(50)).await;
        }
        collector
    }

    /// All spans so far.
    ///
    /// # Panics
    /// When one could not be read.
    #[must_use]
    pub fn spans(&self) -> Vec<Collected> {
        self.spans.lock().expect("every request was readable").clone()
    }

    /// Waits for a trace that has spans of all these `names`, and returns its spans.
    ///
    /// # Panics
    /// When none arrives.
    pub async fn trace_with(&self, names: &[&str]) -> Vec<Collected> {
        let deadline = Instant::now() + SPAN_TIMEOUT;
        loop {
            let spans = self.spans();
            let trace_of = |first: &Collected| -> Vec<Collected> {
                spans.iter().filter(|other| other.span.trace_id == first.span.trace_id).cloned().collect()
            };
            let has_all =
                |trace: &Vec<Collected>| names.iter().all(|name| trace.iter().any(|one| one.span.name == *name));
            if let Some(trace) = spans.iter().map(trace_of).find(has_all) {
                return trace;
            }
            let seen: Vec<&str> = spans.iter().map(|one| &*one.span.name).collect();
            assert!(Instant::now() < deadline, "no trace has {names:?}: {seen:?}");
            sleep(Duration::from_millis(100)).await;
        }
    }
}

impl Drop for Collector {
    fn drop(&mut self) {
        // It may have ended already.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Answers the collector's requests on one connection.
async fn receive(stream: TcpStream, spans: Spans) -> std::io::Result<()> {
    let mut stream = BufReader::new(stream);
    loop {
        let (mut line, mut length) = (String::new(), 0);
        while line != "\r\n" {
            line.clear();
            if stream.read_line(&mut line).await? == 0 {
                return Ok(());
            }
            length =
                line.strip_prefix("content-length:").and_then(|value| value.trim().parse().ok()).unwrap_or(length);
        }
        let mut body = vec![0; length];
        stream.read_exact(&mut body).await?;
        let mut unpacked = Vec::new();
        std::io::copy(&mut flate2::read::GzDecoder::new(&*body), &mut unpacked)?;
        keep(&unpacked, &spans);
        stream
            .write_all(b"HTTP/1.1 200 OK\r\ncontent-type: application/x-protobuf\r\ncontent-length: 0\r\n\r\n")
            .await?;
    }
}

fn keep(body: &[u8], spans: &Spans) {
    let mut spans = spans.lock().expect("every request was readable");
    for of_node in ExportTraceServiceRequest::decode(body).expect("OTLP").resource_spans {
        let attributes = of_node.resource.unwrap_or_default().attributes;
        let instance =
            attributes.iter().find(|one| one.key == "service.instance.id").map(|one| format!("{:?}", one.value));
        let all = of_node.scope_spans.into_iter().flat_map(|scope| scope.spans);
        spans.extend(all.map(|span| Collected { instance: instance.clone().unwrap_or_default(), span }));
    }
}

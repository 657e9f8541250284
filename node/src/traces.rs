//! Exports spans over OTLP/HTTP, as the standard `OTEL_*` variables say. Without an endpoint, traces are off.
//!
//! # Failure
//!
//! A dedicated thread exports spans from a bounded queue. While the collector is unreachable, spans are dropped and one
//! warning is logged for each cause.

mod client;

use std::{env, time::Duration};

use hubbub_base::config::NodeConfig;
use opentelemetry::{
    Key, KeyValue,
    global::{self, BoxedTracer},
    trace::TracerProvider as _,
};
use opentelemetry_otlp::{SpanExporter, WithHttpConfig as _};
use opentelemetry_sdk::{
    Resource,
    error::OTelSdkResult,
    propagation::TraceContextPropagator,
    resource::EnvResourceDetector,
    trace::{self, SdkTracerProvider, SpanData},
};
use parking_lot::Mutex;

/// How long a stopping node waits for the collector to take its last spans.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The export of this process's spans.
#[derive(Debug)]
pub struct Traces(Option<SdkTracerProvider>);

/// Whether the variables enable traces, or why they are invalid.
fn is_enabled(variable: impl Fn(&str) -> Option<String>) -> Result<bool, String> {
    let value =
        |name: &str| variable(name).map(|value| value.trim().to_lowercase()).filter(|value| !value.is_empty());
    let of_traces = |name: &str| {
        value(&format!("OTEL_EXPORTER_OTLP_TRACES_{name}")).or_else(|| value(&format!("OTEL_EXPORTER_OTLP_{name}")))
    };
    let is_chosen = value("OTEL_TRACES_EXPORTER").map(|all| all.split(',').any(|name| name.trim() == "otlp"));
    if value("OTEL_SDK_DISABLED").as_deref() == Some("true")
        || !is_chosen.unwrap_or(of_traces("ENDPOINT").is_some())
    {
        return Ok(false);
    }
    match of_traces("PROTOCOL").filter(|protocol| protocol != "http/protobuf") {
        Some(protocol) => Err(format!(
            "`{protocol}` is not supported: set OTEL_EXPORTER_OTLP_PROTOCOL to http/protobuf, with the collector's HTTP \
             port, usually 4318"
        )),
        None => Ok(true),
    }
}

/// The resource attributes that identify this node. The variables override them.
fn resource(config: &NodeConfig) -> Resource {
    let name = Key::from_static_str("service.name");
    let given = Resource::builder_empty().with_detector(Box::new(EnvResourceDetector::new())).build();
    let service = env::var("OTEL_SERVICE_NAME").ok().filter(|service| !service.is_empty());
    let service = service.or_else(|| given.get(&name).map(|service| service.to_string()));
    let instance = Some(config.cluster.name.clone()).filter(|name| !name.is_empty());
    let ours = [
        KeyValue::new("service.version", env!("CARGO_PKG_VERSION")),
        KeyValue::new("service.instance.id", instance.unwrap_or_else(|| format!("{:016x}", rand::random::<u64>()))),
    ];
    let resource = Resource::builder().with_attributes(ours).with_detector(Box::new(EnvResourceDetector::new()));
    resource.with_service_name(service.unwrap_or_else(|| "hubbub".to_owned())).build()
}

impl Traces {
    /// Starts the exporter if it is enabled. Invalid variables are logged, and do not stop the node.
    #[must_use]
    pub fn start(config: &NodeConfig) -> Self {
        let build = || -> Result<SpanExporter, String> {
            SpanExporter::builder()
                .with_http()
                .with_http_client(client::build()?)
                .build()
                .map_err(|error| error.to_string())
        };
        let exporter = is_enabled(|name| env::var(name).ok()).and_then(|is_on| is_on.then(build).transpose());
        let exporter = exporter.inspect_err(|why| tracing::error!("traces are off: {why}")).ok().flatten();
        Self(exporter.map(|exporter| {
            let exporter = Reporting { exporter, problem: Mutex::default() };
            let provider =
                SdkTracerProvider::builder().with_resource(resource(config)).with_batch_exporter(exporter).build();
            global::set_text_map_propagator(TraceContextPropagator::new());
            hubbub_trace::install(BoxedTracer::new(Box::new(provider.tracer("hubbub"))));
            tracing::info!("traces are exported over OTLP/HTTP");
            provider
        }))
    }

    /// Exports the queued spans.
    pub async fn flush(self) {
        if let Some(provider) = self.0 {
            // An unreachable collector has already been logged.
            drop(tokio::task::spawn_blocking(move || provider.shutdown_with_timeout(FLUSH_TIMEOUT)).await);
        }
    }
}

/// The cause and remedy of a failed export. Takes only the status from `error`, which may quote an endpoint with a key.
fn problem_of(error: &str) -> String {
    let status = error.split_once("status code: ").and_then(|(_, rest)| rest.get(..3)?.parse::<u16>().ok());
    let Some(status) = status else {
        return "start the collector, or correct OTEL_EXPORTER_OTLP_ENDPOINT; if its certificate is from a private \
                authority, name that in OTEL_EXPORTER_OTLP_CERTIFICATE".to_owned();
    };
    let remedy = match status {
        401 | 403 => "correct the credentials in OTEL_EXPORTER_OTLP_HEADERS",
        404 | 405 | 415 => "correct OTEL_EXPORTER_OTLP_ENDPOINT",
        413 => "lower OTEL_BSP_MAX_EXPORT_BATCH_SIZE",
        429 => "sample fewer with OTEL_TRACES_SAMPLER",
        _ => "see its log",
    };
    format!("the collector answers {status}: {remedy}")
}

/// Logs when exports start failing and when they recover.
#[derive(Debug)]
struct Reporting {
    exporter: SpanExporter,
    problem: Mutex<Option<String>>,
}

impl trace::SpanExporter for Reporting {
    async fn export(&self, batch: Vec<SpanData>) -> OTelSdkResult {
        let exported = self.exporter.export(batch).await;
        let problem = exported.err().map(|error| problem_of(&error.to_string()));
        let mut logged = self.problem.lock();
        if *logged != problem {
            match &problem {
                Some(problem) => tracing::warn!("spans are dropped: {problem}"),
                None => tracing::info!("span export has recovered"),
            }
            *logged = problem;
        }
        // The library would only log the error again, for every batch.
        Ok(())
    }

    fn set_resource(&mut self, resource: &Resource) {
        self.exporter.set_resource(resource);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(variables: &[(&str, &str)]) -> Result<bool, String> {
        is_enabled(|name| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned()))
    }

    #[test]
    fn traces_need_endpoint_or_explicit_exporter() {
        let endpoint = ("OTEL_EXPORTER_OTLP_ENDPOINT", "http://collector:4318");
        assert_eq!(with(&[]), Ok(false));
        assert_eq!(with(&[("OTEL_SERVICE_NAME", "chat"), ("OTEL_EXPORTER_OTLP_ENDPOINT", " ")]), Ok(false));
        assert_eq!(with(&[endpoint]), Ok(true));
        assert_eq!(with(&[("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://collector/v1/traces")]), Ok(true));
        assert_eq!(with(&[("OTEL_TRACES_EXPORTER", "console, otlp")]), Ok(true));
        assert_eq!(with(&[endpoint, ("OTEL_SDK_DISABLED", "TRUE")]), Ok(false));
        assert_eq!(with(&[endpoint, ("OTEL_TRACES_EXPORTER", "none")]), Ok(false));
        assert!(with(&[endpoint, ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc")]).is_err_and(|why| why.contains("4318")));
    }
}

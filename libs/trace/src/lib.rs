//! Spans of OpenTelemetry, as values that can travel with a message from actor to actor.
//!
//! A [`Span`] ends when its last clone is dropped. Within a task, [`Span::current`] is that of the enclosing
//! [`Span::scope`].
//!
//! # Invariants
//!
//! * Until [`install`] is called, every span is empty: nothing is allocated, and no clock is read.
//! * Attributes are numbers, ids and static strings. Nothing that a user wrote can be passed as one.

use std::{
    borrow::Cow,
    collections::HashMap,
    fmt,
    pin::Pin,
    sync::{Arc, Mutex, OnceLock, PoisonError},
};

pub use opentelemetry::trace::SpanKind;
use opentelemetry::{
    Context, KeyValue, SpanId, TraceFlags, TraceId, Value,
    global::{BoxedSpan, BoxedTracer, get_text_map_propagator},
    trace::{Span as _, SpanContext, Status, TraceContextExt as _, TraceState, Tracer as _},
};
use serde::{Deserialize, Serialize};
use tracing::Instrument as _;

static TRACER: OnceLock<BoxedTracer> = OnceLock::new();

tokio::task_local! {
    static CURRENT: Span;
}

/// Turns traces on for this process. Only the first call counts.
pub fn install(tracer: BoxedTracer) {
    drop(TRACER.set(tracer));
}

/// A sampled span, as one node names it to another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Parent {
    /// The id of the trace.
    pub trace: [u8; 16],
    /// The id of the span.
    pub span: [u8; 8],
}

struct Live {
    context: SpanContext,
    span: Mutex<BoxedSpan>,
}

/// A span, or none. Clones share it.
#[derive(Clone, Default)]
pub struct Span(Option<Arc<Live>>);

impl fmt::Debug for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Span({})", self.trace_id().unwrap_or_default())
    }
}

impl Span {
    fn start(name: impl FnOnce() -> Cow<'static, str>, kind: SpanKind, parent: impl FnOnce() -> Context) -> Self {
        Self(TRACER.get().map(|tracer| {
            let span = tracer.span_builder(name()).with_kind(kind).start_with_context(tracer, &parent());
            Arc::new(Live { context: span.span_context().clone(), span: Mutex::new(span) })
        }))
    }

    /// The first span of a trace, if the sampler chooses it.
    #[must_use]
    pub fn root(name: &'static str, kind: SpanKind) -> Self {
        Self::start(|| name.into(), kind, Context::new).if_sampled()
    }

    /// The span of an HTTP request, which continues the trace in the caller's headers. It has a trace id for logs and errors
    /// even if it is not sampled.
    #[must_use]
    pub fn of_request<'a>(method: &str, route: &str, header: impl Fn(&str) -> Option<&'a str>) -> Self {
        let caller = || {
            let value = |name: &str| Some((name.to_owned(), header(name)?.to_owned()));
            let headers: HashMap<String, String> =
                ["traceparent", "tracestate"].into_iter().filter_map(value).collect();
            get_text_map_propagator(|propagator| propagator.extract_with_context(&Context::new(), &headers))
        };
        let span = Self::start(|| format!("{method} {route}").into(), SpanKind::Server, caller);
        span.set("http.request.method", || method.to_owned().into());
        span.set("http.route", || route.to_owned().into());
        span
    }

    /// The span for what another node asks for within `parent`.
    #[must_use]
    pub fn of_peer(name: &'static str, Parent { trace, span }: Parent) -> Self {
        let (trace, span) = (TraceId::from_bytes(trace), SpanId::from_bytes(span));
        let context = SpanContext::new(trace, span, TraceFlags::SAMPLED, true, TraceState::NONE);
        Self::start(|| name.into(), SpanKind::Server, || Context::new().with_remote_span_context(context))
    }

    /// The span of the enclosing [`Span::scope`].
    #[must_use]
    pub fn current() -> Self {
        TRACER.get().and_then(|_| CURRENT.try_with(Clone::clone).ok()).unwrap_or_default()
    }

    /// A span within this one, if this one is sampled.
    #[must_use]
    pub fn child(&self, name: &'static str, kind: SpanKind) -> Self {
        let Some(live) = self.sampled() else { return Self::default() };
        Self::start(|| name.into(), kind, || Context::new().with_remote_span_context(live.context.clone()))
    }

    fn sampled(&self) -> Option<&Live> {
        self.0.as_deref().filter(|live| live.context.is_sampled())
    }

    fn if_sampled(self) -> Self {
        Self(self.0.filter(|live| live.context.is_sampled()))
    }

    /// How to name it to another node, if it is sampled.
    #[must_use]
    pub fn as_parent(&self) -> Option<Parent> {
        let context = &self.sampled()?.context;
        Some(Parent { trace: context.trace_id().to_bytes(), span: context.span_id().to_bytes() })
    }

    /// Whether there is no span.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// The id of its trace, in hexadecimal.
    #[must_use]
    pub fn trace_id(&self) -> Option<String> {
        self.0.as_ref().map(|live| live.context.trace_id().to_string())
    }

    fn change(&self, change: impl FnOnce(&mut BoxedSpan)) {
        if let Some(live) = self.sampled() {
            change(&mut live.span.lock().unwrap_or_else(PoisonError::into_inner));
        }
    }

    fn set(&self, key: &'static str, value: impl FnOnce() -> Value) {
        self.change(|span| span.set_attribute(KeyValue::new(key, value())));
    }

    /// Adds a number.
    pub fn set_number(&self, key: &'static str, number: u64) {
        self.set(key, || number.cast_signed().into());
    }

    /// Adds a static string.
    pub fn set_label(&self, key: &'static str, label: &'static str) {
        self.set(key, || label.into());
    }

    /// Adds the id of a room, a node or the like.
    pub fn set_id(&self, key: &'static str, id: impl fmt::Display + Copy + Ord + 'static) {
        self.set(key, || id.to_string().into());
    }

    /// Marks it as failed, with an error code.
    pub fn fail(&self, code: &'static str) {
        self.set_label("error.type", code);
        self.change(|span| span.set_status(Status::error(code)));
    }

    /// Runs `work` with this as the current span. What it logs carries the trace id.
    ///
    /// `work` is pinned by the caller, so that this future does not hold a second copy of it.
    pub async fn scope<F: Future>(&self, work: Pin<&mut F>) -> F::Output {
        let Some(trace_id) = self.trace_id() else { return work.await };
        // At this level, so that every log filter keeps the field.
        CURRENT.scope(self.clone(), work.instrument(tracing::error_span!("trace", %trace_id))).await
    }
}

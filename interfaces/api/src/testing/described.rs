//! Compares each response in a test with the OpenAPI document.

use std::sync::LazyLock;

use axum::http::{Method, header, response::Parts};
use serde_json::Value;

use crate::accounts::well_known::DESCRIPTION;

static API: LazyLock<Value> = LazyLock::new(|| serde_json::from_str(DESCRIPTION).expect("plain data"));

fn matches(template: &str, path: &str) -> bool {
    let fits =
        |(expected, given): (&str, &str)| expected == given || expected.starts_with('{') && !given.is_empty();
    template.split('/').count() == path.split('/').count() && template.split('/').zip(path.split('/')).all(fits)
}

/// Panics if the path has this method, and its description lacks the response's status or media type.
pub(super) fn assert_described(method: &Method, path: &str, response: &Parts) {
    let templates = API["paths"].as_object().expect("paths").keys().filter(|template| matches(template, path));
    let Some(template) = templates.min_by_key(|template| template.matches('{').count()) else { return };
    let Some(operation) = API["paths"][template].get(method.as_str().to_lowercase()) else { return };
    let described = &operation["responses"][response.status.as_str()];
    let kind = response.headers.get(header::CONTENT_TYPE).and_then(|kind| kind.to_str().ok()?.split(';').next());
    let has_kind = |(kinds, kind): (&Value, &str)| kinds.get(kind).or(kinds.get("*/*")).is_some();
    let is_described = !described.is_null() && described.get("content").zip(kind).is_none_or(has_kind);
    assert!(
        is_described,
        "{method} {template} answers {} as {kind:?}: describe that at its route",
        response.status
    );
}

//! The web client's types are generated from the node's, so that the two cannot drift apart.

use std::{collections::BTreeSet, fmt::Write as _};

use hubbub_api::openapi;
use hubbub_protocol::{
    event::{EventBody, EventKind},
    push::{Push, Resumed, RoomState, Subscribed},
    rest::Sent,
    sync::SyncedPreferences,
};
use serde_json::{Map, Value};
use utoipa::OpenApi;

use crate::generated::assert_current;

/// The WebSocket's types, other than those it shares with REST.
#[derive(OpenApi)]
#[openapi(components(schemas(EventBody, Push, Resumed, RoomState, Sent, Subscribed, SyncedPreferences)))]
struct Socket;

#[test]
fn generated_sdk_types_are_current() {
    assert_current("web/packages/sdk/src/gen/server.ts", &written());
}

/// The whole file.
fn written() -> String {
    let rest = serde_json::to_value(openapi()).expect("plain data");
    let socket = serde_json::to_value(Socket::openapi()).expect("plain data");
    let mut schemas = schemas_of(&socket);
    schemas.extend(schemas_of(&rest));
    let bodies = schemas.remove("EventBody").expect("it is named above");
    let asked = asked(&rest);
    let mut file =
        "/** What the node says and takes. Written by a test of the node from its own types: do not edit. */\n\n\
                    export type Page<T> = { items: T[]; next: string | null };\n"
            .to_owned();
    for (name, schema) in schemas.iter().filter(|(name, _)| !name.starts_with("Page_")) {
        let written = Writer { asked: asked.contains(name) }.written(schema, "");
        let _ = write!(file, "\n{}export type {} = {written};\n", doc(schema, ""), name_of(name));
    }
    file + &events(&bodies)
}

fn schemas_of(api: &Value) -> Map<String, Value> {
    api["components"]["schemas"].as_object().expect("schemas").clone()
}

/// The `data` of a room's event, by its `type`.
fn events(bodies: &Value) -> String {
    let mut file =
        "\n/** The fields of `data`, by the `type` of a room's event. */\nexport type EventData = {\n".to_owned();
    let bodies = bodies["oneOf"].as_array().expect("an enum");
    assert_eq!(bodies.len(), EventKind::ALL.len(), "each kind has its fields");
    for (kind, body) in EventKind::ALL.iter().zip(bodies) {
        // As in a request, fields without a value are omitted.
        let data = Writer { asked: true }.written(body, "    ");
        let _ = writeln!(file, "{}    {:?}: {data};", doc(body, "    "), kind.as_str());
    }
    file + "};\n"
}

/// The bodies of requests.
fn asked(api: &Value) -> BTreeSet<String> {
    let methods = api["paths"].as_object().expect("paths").values().filter_map(Value::as_object);
    let bodies = methods.flat_map(Map::values).filter_map(|call| call["requestBody"]["content"].as_object());
    let references = bodies.flat_map(Map::values).filter_map(|body| body["schema"]["$ref"].as_str());
    references.map(|reference| last_part(reference).to_owned()).collect()
}

fn last_part(reference: &str) -> &str {
    reference.rsplit('/').next().unwrap_or(reference)
}

/// `Page_Room` is `Page<Room>`.
fn name_of(schema: &str) -> String {
    match schema.strip_prefix("Page_") {
        Some(item) => format!("Page<{}>", name_of(item)),
        None => schema.replace('_', ""),
    }
}

/// The description as a comment, if there is one.
fn doc(schema: &Value, indent: &str) -> String {
    let own = schema["description"].as_str();
    let inner = || schema["oneOf"].as_array()?.iter().find_map(|one| one["description"].as_str());
    match own.or_else(inner) {
        Some(text) => format!("{indent}/** {} */\n", text.split_whitespace().collect::<Vec<_>>().join(" ")),
        None => String::new(),
    }
}

/// Writes schemas as types.
struct Writer {
    /// Whether this is a request body, where nullable fields are omitted instead. A response has all its fields,
    /// with `null` for those without a value.
    asked: bool,
}

impl Writer {
    fn written(&self, schema: &Value, indent: &str) -> String {
        if let Some(reference) = schema["$ref"].as_str() {
            return name_of(last_part(reference));
        }
        for (several, between) in [("allOf", " & "), ("oneOf", " | ")] {
            if let Some(parts) = schema[several].as_array() {
                let parts = parts.iter().filter(|part| !self.asked || part["type"] != "null");
                return parts.map(|part| self.written(part, indent)).collect::<Vec<_>>().join(between);
            }
        }
        if let Some(words) = schema["enum"].as_array() {
            return words.iter().map(Value::to_string).collect::<Vec<_>>().join(" | ");
        }
        match &schema["type"] {
            Value::String(kind) => self.of_kind(kind, schema, indent),
            Value::Array(kinds) => {
                // In a request, only where the field's description gives it a meaning.
                let has_null =
                    !self.asked || schema["description"].as_str().is_some_and(|text| text.contains("`null`"));
                let kinds = kinds.iter().filter_map(Value::as_str).filter(|kind| has_null || *kind != "null");
                kinds.map(|kind| self.of_kind(kind, schema, indent)).collect::<Vec<_>>().join(" | ")
            }
            _ => "unknown".to_owned(),
        }
    }

    fn of_kind(&self, kind: &str, schema: &Value, indent: &str) -> String {
        match kind {
            "integer" | "number" => "number".to_owned(),
            "array" => {
                let item = self.written(&schema["items"], indent);
                if item.contains([' ', '{']) { format!("({item})[]") } else { format!("{item}[]") }
            }
            "object" => self.object(schema, indent),
            same => same.to_owned(),
        }
    }

    fn object(&self, schema: &Value, indent: &str) -> String {
        let Some(fields) = schema["properties"].as_object() else {
            let values = self.written(&schema["additionalProperties"], indent);
            return format!("Record<string, {values}>");
        };
        let required = schema["required"].as_array().map_or(&[][..], Vec::as_slice);
        // A type with no required field has a default for each, so that it can read what older nodes send.
        let all = !self.asked && required.is_empty();
        let inner = format!("{indent}    ");
        let mut lines = "{\n".to_owned();
        for (name, field) in fields {
            let written = self.written(field, &inner);
            let is_there = all || required.contains(&Value::from(name.as_str()));
            let (mark, or) = match (is_there, self.asked) {
                (true, _) => ("", ""),
                (false, true) => ("?", " | undefined"),
                (false, false) if written.ends_with(" | null") => ("", ""),
                (false, false) => ("?", ""),
            };
            let _ = writeln!(lines, "{}{inner}{name}{mark}: {written}{or};", doc(field, &inner));
        }
        lines + indent + "}"
    }
}

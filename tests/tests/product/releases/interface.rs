//! Reduces the OpenAPI document to what clients depend on: routes and field names.

use serde_json::{Map, Value, json};

/// Each route's parameters, and the fields of its request and responses.
pub(super) fn of(api: &Value) -> Value {
    let mut routes = Map::new();
    for (path, methods) in api["paths"].as_object().expect("it has paths") {
        for (method, route) in methods.as_object().expect("methods") {
            let parameters = route["parameters"].as_array().into_iter().flatten();
            let parameters: Vec<&Value> = parameters.map(|parameter| &parameter["name"]).collect();
            let (needed, further) = fields(api, &route["requestBody"]);
            let answers = route["responses"].as_object().into_iter().flatten();
            let answers: Map<String, Value> = answers
                .map(|(status, response)| {
                    let (needed, further) = fields(api, response);
                    (status.clone(), [needed, further].concat().into())
                })
                .collect();
            routes.insert(
                format!("{} {path}", method.to_uppercase()),
                json!({"parameters": parameters, "needed": needed, "further": further, "answers": answers}),
            );
        }
    }
    routes.into()
}

/// Sorts the response fields, so that neither their order nor whether they are required is compared.
pub(super) fn ordered(mut described: Value) -> Value {
    let routes = described.get_mut("body").and_then(Value::as_object_mut).into_iter().flat_map(Map::values_mut);
    let answers = routes.filter_map(|route| route.get_mut("answers")?.as_object_mut()).flat_map(Map::values_mut);
    for fields in answers.filter_map(Value::as_array_mut) {
        fields.sort_unstable_by(|one, other| one.as_str().cmp(&other.as_str()));
    }
    described
}

/// The required and the optional fields of a body.
fn fields(api: &Value, body: &Value) -> (Vec<String>, Vec<String>) {
    fields_of(api, &body["content"]["application/json"]["schema"])
}

fn fields_of(api: &Value, schema: &Value) -> (Vec<String>, Vec<String>) {
    let named = schema["$ref"].as_str().and_then(|name| api.pointer(name.trim_start_matches('#')));
    let schema = named.unwrap_or(schema);
    let required: Vec<&str> =
        schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str).collect();
    let names = schema["properties"].as_object().into_iter().flatten().map(|(name, _)| name.clone());
    let (mut needed, mut further): (Vec<_>, Vec<_>) = names.partition(|name| required.contains(&name.as_str()));
    for (more_needed, more_further) in
        schema["allOf"].as_array().into_iter().flatten().map(|part| fields_of(api, part))
    {
        needed.extend(more_needed);
        further.extend(more_further);
    }
    (needed, further)
}

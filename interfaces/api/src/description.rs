//! Generates the OpenAPI description. Nodes serve `openapi.json`, which a test compares with the result.

use utoipa::{
    Modify, OpenApi as _,
    openapi::{
        Content, OpenApi, Ref, RefOr,
        security::{ApiKey, ApiKeyValue, HttpAuthScheme, HttpBuilder, SecurityScheme},
    },
};

use crate::{error, extract::cookies, routing::Routes};

/// Ways to authenticate a request.
struct Security;

impl Modify for Security {
    fn modify(&self, api: &mut OpenApi) {
        let bearer = HttpBuilder::new().scheme(HttpAuthScheme::Bearer).bearer_format("JWT").build();
        let cookie = ApiKeyValue::with_description(
            cookies::ACCESS_COOKIE,
            "Set by signing in with the header X-CSRF; requests that change something carry it too.",
        );
        let components = api.components.get_or_insert_default();
        components.add_security_scheme("bearer", SecurityScheme::Http(bearer));
        components.add_security_scheme("cookie", SecurityScheme::ApiKey(ApiKey::Cookie(cookie)));
    }
}

#[derive(utoipa::OpenApi)]
#[openapi(
    info(
        title = "Hubbub",
        description = "The REST interface of a Hubbub node. Errors are `{\"error\": {code, message, retryable, field?, retry_after_ms?}}`; lists are `{\"items\", \"next\"}`, paged by `?limit=&cursor=`.",
    ),
    components(schemas(error::ErrorBody)),
    modifiers(&Security),
    security(("bearer" = []), ("cookie" = [])),
)]
struct Api;

pub(crate) fn describe(routes: &Routes) -> OpenApi {
    let mut api = Api::openapi();
    for description in &routes.descriptions {
        api.merge(description());
    }
    describe_error_bodies(&mut api);
    api
}

/// Adds the errors that follow from an operation's shape, and gives all errors the schema of `ErrorBody`, so that no
/// route has to repeat either.
fn describe_error_bodies(api: &mut OpenApi) {
    let body = Content::new(Some(Ref::from_schema_name("ErrorBody")));
    let operations = api
        .paths
        .paths
        .values_mut()
        .flat_map(|path| [&mut path.get, &mut path.put, &mut path.post, &mut path.patch, &mut path.delete]);
    for operation in operations.flatten() {
        let (has_body, needs_token) = (operation.request_body.is_some(), operation.security.is_none());
        let has_parameters = operation.parameters.as_ref().is_some_and(|all| !all.is_empty());
        let implied = [
            (has_body || has_parameters, "400", "`bad_request`"),
            (needs_token, "401", "`unauthorized`"),
            (needs_token, "403", "`forbidden`"),
            (has_parameters, "404", "`not_found`"),
            (has_body, "413", "`too_large`"),
            (true, "429", "`rate_limited`"),
            (true, "503", "`busy`, `moving`, `unavailable`"),
        ];
        let responses = &mut operation.responses.responses;
        for (_, status, codes) in implied.into_iter().filter(|(applies, ..)| *applies) {
            responses.entry(status.to_owned()).or_insert_with(|| utoipa::openapi::Response::new(codes).into());
        }
        for (status, response) in responses {
            if let RefOr::T(response) = response
                && status.starts_with(['4', '5'])
            {
                response.content.insert("application/json".to_owned(), body.clone().into());
            }
        }
    }
}

//! The routes behind `hubbub drill`. Besides operators, they admit `auth.drill_secret` and a drill's own key.

use axum::{
    Json,
    extract::{FromRequestParts, State},
    http::{StatusCode, request::Parts},
};
use hubbub_app::{
    drill::{
        self,
        shapes::{BeginDrill, Drill, DrillCluster, DrillStep},
    },
    state::App,
};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::CommunityId,
};

use crate::{
    error::{ApiError, ApiResult},
    extract::{
        body::ApiJson,
        path::ApiPath,
        signed_in::{Operator, bearer},
    },
    routing::{Routes, route, routes},
};

pub(super) fn routes() -> Routes {
    routes![begin_drill, drill_step]
}

/// How the caller is authorised.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Admitted {
    Operator,
    Secret,
    Key,
}

impl FromRequestParts<App> for Admitted {
    type Rejection = ApiError;

    async fn from_request_parts(parts: &mut Parts, app: &App) -> Result<Self, ApiError> {
        if let Some(token) = bearer(&parts.headers) {
            if app.drills.is_secret(token) {
                return Ok(Self::Secret);
            }
            if drill::has_key(app, token).await? {
                return Ok(Self::Key);
            }
        }
        Operator::from_request_parts(parts, app).await.map(|_| Self::Operator)
    }
}

fn needs_operator() -> ApiError {
    let message = "this token is not enough for that: use an owner's token, or run the drill on a node's machine";
    Refusal::new(ErrorCode::Forbidden, message).into()
}

/// Makes a hidden community with accounts of its own. It is removed after 30 s without a step.
#[route(
    post, path = "/v1/admin/drills", tag = "admin", request_body = BeginDrill,
    responses(
        (status = 201, description = "The drill; its tokens are not told again", body = Drill),
        (status = 409, description = "`conflict`: another drill is running"),
    )
)]
async fn begin_drill(
    State(app): State<App>,
    admitted: Admitted,
    ApiJson(body): ApiJson<BeginDrill>,
) -> ApiResult<(StatusCode, Json<Drill>)> {
    if admitted == Admitted::Key || admitted == Admitted::Secret && body.disrupt {
        return Err(needs_operator());
    }
    Ok((StatusCode::CREATED, Json(Box::pin(drill::begin(&app, body.disrupt)).await?)))
}

/// Carries out a step of a drill.
#[route(
    post, path = "/v1/admin/drills/{id}/steps", tag = "admin", params(("id" = CommunityId, Path)),
    request_body = DrillStep,
    responses(
        (status = 200, description = "Done", body = DrillCluster),
        (status = 404, description = "`not_found`: the drill has ended"),
        (status = 409, description = "`conflict`"),
        (status = 503, description = "`unavailable`: not done yet; repeat the request"),
    )
)]
async fn drill_step(
    State(app): State<App>,
    admitted: Admitted,
    ApiPath(id): ApiPath<CommunityId>,
    ApiJson(step): ApiJson<DrillStep>,
) -> ApiResult<Json<DrillCluster>> {
    if admitted == Admitted::Secret && !matches!(step, DrillStep::End { passed: false }) {
        return Err(needs_operator());
    }
    Ok(Json(Box::pin(drill::step(&app, id, step)).await?))
}

//! The export of everything that a community owns: its archive, files, settings and pages.

use axum::{extract::State, response::Response};
use hubbub_app::{archive_files, state::App};
use hubbub_archive::{bundle::Bundle, export::Exporter, import::community};
use hubbub_base::scratch;
use hubbub_pages::offline;
use hubbub_protocol::{error::Refusal, ids::CommunityId, permissions::Permissions, time::Timestamp};
use hubbub_storage::{
    AuditFilter, Store, StoreError,
    integrations::{Integration, IntegrationKind},
    metadata::{Community, Room, SanctionKind},
    refusal::store_refusal,
};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{
    error::ApiResult,
    extract::{query::ApiQuery, signed_in::Operator},
    routing::{Routes, route, routes},
    zipped,
};

pub(super) fn routes() -> Routes {
    routes![export_whole]
}

/// Entries of the audit log that are read at once.
const PAGE: usize = 1_000;

/// What to export.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
struct WholeExportQuery {
    /// The community's name or id.
    community: String,
    /// Whether to leave out private rooms.
    #[serde(default)]
    open_only: bool,
    /// Whether to include the direct and group conversations that were imported with it.
    #[serde(default)]
    conversations: bool,
}

/// The settings with their ids, for reading only. Secrets and invites are left out.
async fn settings(
    store: &dyn Store,
    community: &Community,
    rooms: &[Room],
    now: Timestamp,
) -> Result<Value, StoreError> {
    let (id, mut members, mut after) = (community.id, Vec::new(), None);
    while let page = store.members(id, after, PAGE).await?
        && let Some((last, _)) = page.last()
    {
        after = Some(last.user);
        let with_permissions = page
            .iter()
            .filter(|(member, _)| !member.roles.is_empty() || member.extra_permissions != Permissions::NONE);
        members.extend(with_permissions.map(|(member, user)| json!({"id": user.id, "name": user.name, "roles": member.roles, "permissions": member.extra_permissions})));
    }
    let integration = |one: &Integration| match &one.kind {
        IntegrationKind::Incoming { room, .. } => json!({"name": one.name, "room": room}),
        IntegrationKind::Outgoing(outgoing) => json!({"name": one.name, "filter": outgoing.filter}),
        IntegrationKind::Bot { commands, .. } => {
            json!({"name": one.name, "commands": commands.keys().collect::<Vec<_>>()})
        }
    };
    Ok(json!({
        "community": community,
        "policy": store.policy(id).await?,
        "members": members,
        "rooms": rooms,
        "bans": store.sanctions(id, SanctionKind::Ban, now, None, usize::MAX).await?,
        "integrations": store.integrations(id).await?.iter().map(integration).collect::<Value>(),
    }))
}

async fn write_audit_log(store: &dyn Store, id: CommunityId, bundle: &Bundle) -> Result<(), Refusal> {
    bundle.file("audit-log.jsonl", Vec::new()).await?;
    let mut before = None;
    loop {
        let page = store
            .audit_entries(id, &AuditFilter::default(), before, PAGE)
            .await
            .map_err(|error| store_refusal(&error))?;
        let Some(last) = page.last() else { return Ok(()) };
        before = Some(last.id);
        bundle.write(page.iter().map(|entry| format!("{}\n", json!(entry))).collect::<String>().into()).await?;
    }
}

async fn write_export(
    app: App,
    community: Community,
    exporter: Exporter,
    open_only: bool,
    bundle: Bundle,
) -> Result<(), Refusal> {
    let rooms: Vec<Room> = exporter.rooms().cloned().collect();
    exporter
        .run_into(&bundle, &*archive_files::of(&app.files), scratch::folder(&[&app.doctor_settings.data_dir]))
        .await?;
    // Both reveal private rooms and moderation.
    if !open_only {
        let settings =
            settings(app.store(), &community, &rooms, app.now()).await.map_err(|error| store_refusal(&error))?;
        bundle.file("settings.json", zipped::pretty(&settings)).await?;
        write_audit_log(app.store(), community.id, &bundle).await?;
    }
    offline::write(&app.hub, &community.name, rooms, &bundle).await?;
    bundle.finish().await
}

/// Exports everything that a community owns, with a manifest of hashes and pages for a browser.
#[route(
    get, path = "/v1/admin/export/zip", tag = "admin",
    params(WholeExportQuery),
    responses(
        (status = 200, description = "A zip file; cut off when the node cannot go on", body = String, content_type = "application/zip"),
    )
)]
async fn export_whole(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<WholeExportQuery>,
) -> ApiResult<Response> {
    let community = community::named(app.store(), &query.community).await?;
    let mut exporter = Exporter::begin(app.store.clone(), community.id, !query.open_only).await?;
    if query.conversations {
        exporter = exporter.with_conversations().await?;
    }
    let name = community.name.clone();
    Ok(zipped::export(&app, "hubbub-export", &name, None, |bundle| {
        Box::pin(write_export(app.clone(), community, exporter, query.open_only, bundle))
    }))
}

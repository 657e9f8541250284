//! One person's own data: its export and its erasure, by that person or by an operator.

use std::{
    collections::{BTreeMap, HashMap},
    time::Duration,
};

use axum::{Json, extract::State, http::request::Parts, response::Response};
use hubbub_actors::{Caller, answer::unless_refused};
use hubbub_app::{archive_files, state::App};
use hubbub_archive::bundle::{Bundle, file_path};
use hubbub_protocol::{
    attachment::{Attachment, FileState},
    error::{ErrorCode, Refusal},
    event::EventBody,
    ids::{CommunityId, UserId},
    message::MessageState,
    permissions::Permissions,
    rest,
    thread_title::is_beginning_of,
};
use hubbub_storage::{
    NoteFilter, StoreError, StoredEvent,
    files::FileFilter,
    metadata::{Member, Note, Profile, Session, User},
    refusal::store_refusal,
    saved::Saved,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::sync::OwnedSemaphorePermit;

use crate::{
    admin::users::account,
    error::ApiResult,
    extract::{
        body::{ApiJson, MaybeJson},
        path::ApiPath,
        peer::Peer,
        signed_in::{Operator, SignedIn},
    },
    guard::record_limit,
    routing::{Routes, route, routes},
    zipped,
};

pub(super) fn routes() -> Routes {
    routes![export_my_data, erase_my_account, admin_export_user, admin_erase_user]
}

/// A slow download loses its permit after this time.
const EXPORT_TIME_MAX: Duration = Duration::from_secs(3_600);
/// Exceeds the size of any list that is read without paging.
const LIST_MAX: usize = 100_000;

/// Acquires a permit to scan all logs for one person.
pub(crate) fn turn(app: &App) -> Result<OwnedSemaphorePermit, Refusal> {
    let busy =
        |_| Refusal::new(ErrorCode::Busy, "others are fetching or erasing their data: try again in a few minutes");
    app.personal_data.clone().try_acquire_owned().map_err(busy)
}

async fn account_json(app: &App, user: &User, claimed: &[UserId]) -> Result<Value, StoreError> {
    let (store, id) = (app.store(), user.id);
    let names: HashMap<CommunityId, String> =
        store.communities_of(id).await?.into_iter().map(|one| (one.id, one.name)).collect();
    let member = |one: &Member| {
        let Member { community: id, joined_at, roles, nickname, .. } = one;
        json!({"id": id, "name": names.get(id), "joined_at": joined_at, "roles": roles, "nickname": nickname})
    };
    let session = |one: &Session| json!({"device": one.device, "address": one.address, "created_at": one.created_at, "used_at": one.used_at});
    let saved = |one: &Saved| json!({"room": one.room, "seq": one.seq, "saved_at": one.saved_at, "remind_at": one.remind_at});
    let profile = |one: &User| {
        let Profile { bio, pronouns, time_zone } = &one.profile;
        json!({
            "id": one.id, "name": one.name, "display": one.display, "email": one.email, "created_at": one.created_at,
            "bio": bio, "pronouns": pronouns, "time_zone": time_zone,
        })
    };
    let note = |one: &Note| {
        let Note { community, user, text, created_at, .. } = one;
        json!({"community": community, "user": user, "text": text, "created_at": created_at})
    };
    Ok(json!({
        "account": profile(user),
        "claimed": store.users(claimed).await?.iter().map(profile).collect::<Value>(),
        "communities": store.memberships(&[id]).await?.iter().map(member).collect::<Value>(),
        "sessions": store.sessions_of(id, app.now()).await?.iter().map(session).collect::<Value>(),
        "saved": store.saved_messages(id).await?.iter().map(saved).collect::<Value>(),
        "drafts": Vec::from_iter(store.drafts(id).await?.into_iter().filter(|draft| !draft.text.is_empty())),
        "scheduled": store.scheduled_messages(id).await?.iter().map(|one| json!(one.message)).collect::<Value>(),
        "warnings": store.notes(NoteFilter::WarningsTo(id), None, LIST_MAX).await?.iter().map(note).collect::<Value>(),
        "notes_written": store.notes(NoteFilter::By(id), None, LIST_MAX).await?.iter().map(note).collect::<Value>(),
        "blocked": store.blocked_by(id, None, LIST_MAX).await?,
        "room_preferences": store.room_preferences(id, None, LIST_MAX).await?,
        "notification_settings": store.notification_settings(&[id]).await?.remove(&id),
    }))
}

/// The export line for an event; `None` if it has no remaining content from this person.
async fn activity(app: &App, reader: UserId, stored: &StoredEvent) -> Result<Option<Value>, Refusal> {
    let event = stored.decode().map_err(|error| store_refusal(&error))?;
    let seq = event.target().unwrap_or(event.seq);
    let found = app.store().message(event.room, seq).await.map_err(|error| store_refusal(&error))?;
    let cache = app.hub.metadata_cache();
    // Without it, the titles that others have given are not for this person to see.
    let access = unless_refused(cache.access(reader, event.room).await)?;
    let can_read = access.is_some_and(|access| access.permissions.has(Permissions::HISTORY));
    let mut line = match (event.body, found.filter(|message| !message.deleted)) {
        (EventBody::MessageCreated(_), Some(message)) => message_line(app, message, can_read).await?,
        (EventBody::ReactionAdded { emoji, .. }, Some(message)) if message.has_reacted(&emoji, event.by) => {
            json!({"type": "reaction", "ts": event.ts, "emoji": emoji})
        }
        (EventBody::PollVoted { answers, .. }, Some(MessageState { poll: Some(poll), .. }))
            if !answers.is_empty() && poll.vote_of(event.by) == answers =>
        {
            let chosen = (0..).zip(&poll.poll.answers).filter(|(at, _)| answers.contains(at));
            json!({"type": "vote", "ts": event.ts, "answers": chosen.map(|(_, answer)| answer).collect::<Vec<_>>()})
        }
        (EventBody::ThreadCreated { title, .. }, Some(message)) if message.by != event.by => {
            let title = Some(title).filter(|title| can_read || !is_beginning_of(title, &message.text));
            json!({"type": "thread", "ts": event.ts, "title": title})
        }
        // The community's log repeats a room's change, and names the room.
        (EventBody::RoomUpdated { changed }, _) if !changed.contains_key("room") => {
            json!({"type": "settings", "ts": event.ts, "changed": changed})
        }
        _ => return Ok(None),
    };
    let room = cache.room(event.room).await?.filter(|room| can_read || room.parent.is_none());
    (line["room"], line["seq"], line["room_name"]) =
        (json!(event.room), json!(seq), json!(room.map(|room| room.name.clone())));
    Ok(Some(line))
}

async fn message_line(app: &App, message: MessageState, can_read: bool) -> Result<Value, Refusal> {
    let mut line =
        json!({"type": "message", "ts": message.written_at(), "text": message.text, "files": message.files});
    if let Some(poll) = message.poll {
        line["poll"] = json!(poll.poll);
    }
    if let Some(from) = message.forwarded {
        line["forwarded"] = json!(from);
    }
    if let Some((thread, _)) = message.thread
        && let Some(thread) = app.hub.metadata_cache().room(thread).await?
        && (can_read || Box::pin(app.hub.rooms().origin_of(&thread)).await?.named_by == Some(message.by))
    {
        (line["title"], line["tags"]) = (json!(thread.name), json!(thread.tags));
    }
    Ok(line)
}

async fn write_data(app: &App, user: &User, bundle: Bundle) -> Result<(), Refusal> {
    let lost = |error: StoreError| store_refusal(&error);
    let claimed: Vec<UserId> =
        app.store().claims_of(user.id).await.map_err(lost)?.iter().map(|claim| claim.person.user).collect();
    let mut account = account_json(app, user, &claimed).await.map_err(lost)?;
    (account["linked_accounts"], account["passkeys"]) =
        (json!(app.oidc.identities(user.id).await?), json!(app.auth.passkeys(user.id).await?));
    bundle.file("account.json", zipped::pretty(&account)).await?;
    bundle.file("activity.jsonl", Vec::new()).await?;
    let (mut content, mut files) = (BTreeMap::new(), Vec::new());
    for person in claimed.into_iter().chain([user.id]) {
        let mut written = app.communities.personal_data().written_by(person).await?;
        while let Some(events) = written.next().await? {
            for event in &events {
                let Some(line) = activity(app, user.id, event).await? else { continue };
                bundle.write(format!("{line}\n").into()).await?;
            }
        }
        let uploaded = FileFilter { owner: Some(person), state: Some(FileState::Ready), ..FileFilter::default() };
        for file in app.store().list_files(&uploaded, None, LIST_MAX).await.map_err(lost)? {
            let (Some(sha256), Attachment { id, name, media_type, .. }) = (file.sha256, file.attachment) else {
                continue;
            };
            files.push(json!({"id": id, "name": name, "path": file_path(&sha256, &media_type)}));
            content.insert(sha256, media_type);
        }
    }
    bundle.file("files.json", zipped::pretty(&files.into())).await?;
    bundle.add_content(&*archive_files::of(&app.files), &content).await?;
    bundle.finish().await
}

fn export(app: &App, user: User) -> ApiResult<Response> {
    let (turn, name, shared) = (turn(app)?, user.name.clone(), app.clone());
    Ok(zipped::export(app, "hubbub-personal-data", &name, Some(EXPORT_TIME_MAX), move |bundle| {
        Box::pin(async move {
            let _turn = turn;
            write_data(&shared, &user, bundle).await
        })
    }))
}

async fn erase(app: &App, user: &User, messages: bool) -> ApiResult<Json<rest::Erased>> {
    Ok(Json(app.erasure().erase(user, messages, turn(app)?).await?))
}

async fn own_account(app: &App, caller: Caller) -> ApiResult<User> {
    Ok(app.store().user(caller.user).await?.ok_or_else(|| Refusal::not_found("user"))?)
}

/// Everything that the caller has written, uploaded and chosen, as a zip file.
#[route(
    get, path = "/v1/users/@me/export", tag = "users",
    responses(
        (status = 200, description = "A zip file; cut off when the node cannot go on", body = String, content_type = "application/zip"),
    )
)]
async fn export_my_data(State(app): State<App>, SignedIn(caller): SignedIn) -> ApiResult<Response> {
    export(&app, own_account(&app, caller).await?)
}

/// Erases the caller's account, and its messages if asked to. This cannot be undone.
#[route(
    post, path = "/v1/users/@me/erase", tag = "users",
    request_body = rest::EraseAccount,
    responses(
        (status = 200, description = "It is erased", body = rest::Erased),
        (status = 409, description = "`conflict`"),
    )
)]
async fn erase_my_account(
    State(app): State<App>,
    SignedIn(caller): SignedIn,
    peer: Peer,
    parts: Parts,
    ApiJson(request): ApiJson<rest::EraseAccount>,
) -> ApiResult<Json<rest::Erased>> {
    let user = own_account(&app, caller).await?;
    record_limit(&parts, app.limits.anonymous(peer.0, Some(&user.name), app.now()))?;
    if app.auth.has_password(user.id).await? {
        app.auth.confirm_password(caller, &request.password).await?;
    } else {
        app.auth.require_recent(caller).await?;
    }
    erase(&app, &user, request.messages).await
}

/// Everything that an account has written, uploaded and chosen, as a zip file.
#[route(
    get, path = "/v1/admin/users/{id}/export", tag = "admin",
    params(("id" = String, Path)),
    responses(
        (status = 200, description = "A zip file; cut off when the node cannot go on", body = String, content_type = "application/zip"),
    )
)]
async fn admin_export_user(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
) -> ApiResult<Response> {
    export(&app, account(&app, &id).await?)
}

/// `POST /v1/admin/users/{id}/erase`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EraseUser {
    /// Whether to delete its messages too. Otherwise they stay, without a name.
    #[serde(default)]
    pub messages: bool,
}

/// Erases an account. This cannot be undone.
#[route(
    post, path = "/v1/admin/users/{id}/erase", tag = "admin",
    params(("id" = String, Path)),
    request_body = EraseUser,
    responses(
        (status = 200, description = "It is erased", body = rest::Erased),
        (status = 409, description = "`conflict`"),
    )
)]
async fn admin_erase_user(
    State(app): State<App>,
    _: Operator,
    ApiPath(id): ApiPath<String>,
    MaybeJson(request): MaybeJson<EraseUser>,
) -> ApiResult<Json<rest::Erased>> {
    erase(&app, &account(&app, &id).await?, request.messages).await
}

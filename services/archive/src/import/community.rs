//! The community that an archive is imported into.

use hubbub_actors::{Caller, Hub};
use hubbub_communities::Communities;
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{DeviceId, UserId},
    names::{checked, folded},
    rest::CreateCommunity,
};
use hubbub_storage::{Effect, Store, metadata, placeholder_owner, refusal::store_refusal};

use crate::names;

/// Display name of the placeholder account that owns communities until the installation has an owner.
const OPERATOR: &str = "operator";
/// Communities that are read at once.
const READ_AT_ONCE: usize = 1_000;

/// Finds the community with that name, or creates it for the installation's first owner.
///
/// # Errors
/// `bad_request` for an invalid name, `unavailable`.
pub async fn find_or_make(
    hub: &Hub,
    communities: &Communities,
    name: &str,
) -> Result<metadata::Community, Refusal> {
    if let Some(there) = find(&**hub.store(), name).await? {
        return Ok(there);
    }
    let owner = owner(hub).await?;
    let caller = Caller { user: owner, device: DeviceId::from_raw(0) };
    let request = CreateCommunity { name: name.to_owned(), description: String::new(), public: false };
    let made = communities.create(caller, request).await?;
    let read = hub.store().community(made.id).await.map_err(|error| store_refusal(&error))?;
    read.ok_or_else(|| Refusal::not_found("community"))
}

/// Checks that a community with that name exists or can be created.
///
/// # Errors
/// The same as [`find_or_make`].
pub async fn check(store: &dyn Store, name: &str) -> Result<(), Refusal> {
    if find(store, name).await?.is_none() {
        checked("name", name.to_owned())?;
    }
    Ok(())
}

/// The oldest community with exactly that name, or else the one with that id.
///
/// # Errors
/// `unavailable`.
pub async fn find(store: &dyn Store, text: &str) -> Result<Option<metadata::Community>, Refusal> {
    let lost = |error| store_refusal(&error);
    match (store.community_by_name(text).await.map_err(lost)?, text.parse()) {
        (None, Ok(id)) => store.community(id).await.map_err(lost),
        (found, _) => Ok(found),
    }
}

/// Looks up a community by exact name, then by id, then by case-insensitive name.
///
/// # Errors
/// `not_found`, `bad_request` for an ambiguous name, `unavailable`.
pub async fn named(store: &dyn Store, text: &str) -> Result<metadata::Community, Refusal> {
    let lost = |error| store_refusal(&error);
    if let Some(found) = find(store, text).await? {
        return Ok(found);
    }
    let (name, mut alike, mut after) = (folded(text), Vec::new(), None);
    loop {
        let read = store.list_communities(None, after, READ_AT_ONCE).await.map_err(lost)?;
        after = read.last().map(|last| last.id);
        alike.extend(read.into_iter().filter(|community| folded(&community.name) == name));
        if after.is_none() {
            break;
        }
    }
    match alike.len() {
        0 => Err(Refusal::new(ErrorCode::NotFound, format!("there is no community `{text}`"))),
        1 => Ok(alike.remove(0)),
        _ => {
            let names = alike.iter().map(|one| format!("`{}` ({})", one.name, one.id)).collect::<Vec<_>>();
            let several =
                format!("several communities are called `{text}`: name one as it is written, or by its id");
            Err(Refusal::field("community", format!("{several}: {}", names.join(", "))))
        }
    }
}

/// The first owner of the installation; when there is none, an account nobody can sign in to.
async fn owner(hub: &Hub) -> Result<UserId, Refusal> {
    let store = hub.store();
    if let Some(owner) = store.owners(None, 1).await.map_err(|error| store_refusal(&error))?.first() {
        return Ok(owner.id);
    }
    let fresh = hub.next_id();
    // Imports on several nodes share one account.
    let kept = store
        .secret_or(placeholder_owner::KEY, &fresh.to_be_bytes())
        .await
        .map_err(|error| store_refusal(&error))?;
    let id = placeholder_owner::decode(&kept).map_err(|error| store_refusal(&error))?;
    if store.user(id).await.map_err(|error| store_refusal(&error))?.is_some() {
        return Ok(id);
    }
    let user = metadata::User {
        display: OPERATOR.to_owned(),
        imported: true,
        ..metadata::User::new(id, names::account_name(OPERATOR, id), hub.now())
    };
    store.apply(&[Effect::PutUser(Box::new(user))]).await.map_err(|error| store_refusal(&error))?;
    Ok(id)
}

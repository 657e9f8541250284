//! Finds rooms by name across all communities. The operator need not be a member.

use std::collections::BTreeSet;

use axum::{Json, extract::State};
use hubbub_app::state::App;
use hubbub_protocol::{
    ids::{CommunityId, RoomId, UserId},
    names::folded,
    rest::Page,
};
use hubbub_storage::Store;
use serde::{Deserialize, Serialize};

use crate::{
    error::ApiResult,
    extract::{query::ApiQuery, signed_in::Operator},
    routing::route,
};

/// The maximum number of matches returned.
const ROOMS_MAX: usize = 100;
/// Accounts whose communities are read at once.
const ACCOUNTS: usize = 1_000;

/// A room and its community.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema))]
pub struct NamedRoom {
    /// The room.
    pub room: RoomId,
    /// Its name.
    pub name: String,
    /// Its community.
    pub community: CommunityId,
    /// The community's name.
    pub community_name: String,
}

/// Which rooms.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::IntoParams), into_params(parameter_in = Query))]
pub(super) struct NameQuery {
    /// The room name, ignoring case.
    name: String,
}

/// Every community that has a member. Scans all accounts in batches, so it suits only occasional requests.
async fn communities(store: &dyn Store) -> ApiResult<BTreeSet<CommunityId>> {
    let (mut found, mut after) = (BTreeSet::new(), None);
    loop {
        let accounts: Vec<UserId> =
            store.list_users(after, ACCOUNTS).await?.into_iter().map(|account| account.id).collect();
        let Some(last) = accounts.last() else { return Ok(found) };
        after = Some(*last);
        found.extend(store.memberships(&accounts).await?.into_iter().map(|member| member.community));
    }
}

/// The first 100 rooms with this name in any community, excluding threads and conversations.
#[route(
    get, path = "/v1/admin/rooms", tag = "admin", params(NameQuery),
    responses((status = 200, description = "Rooms by community; all at once", body = Page<NamedRoom>))
)]
pub(super) async fn rooms(
    State(app): State<App>,
    _: Operator,
    ApiQuery(query): ApiQuery<NameQuery>,
) -> ApiResult<Json<Page<NamedRoom>>> {
    let (store, name) = (app.store(), folded(&query.name));
    let ids: Vec<CommunityId> = communities(store).await?.into_iter().collect();
    let mut communities = store.communities(&ids).await?;
    communities.sort_by_key(|community| community.id);
    let mut items = Vec::new();
    for community in communities {
        let rooms = store.rooms_of(community.id, false).await?;
        items.extend(rooms.into_iter().filter(|room| folded(&room.name) == name).map(|room| NamedRoom {
            room: room.id,
            name: room.name,
            community: community.id,
            community_name: community.name.clone(),
        }));
        if items.len() >= ROOMS_MAX {
            items.truncate(ROOMS_MAX);
            break;
        }
    }
    Ok(Json(Page { items, next: None }))
}

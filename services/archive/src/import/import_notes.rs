//! Records of the changes that archives have made to a message or room since its creation, so that a repeated or
//! older archive is recognised and changes nothing.
//!
//! They share a table with the message records. Their names begin with a line break, which no id does.

use std::collections::HashSet;

use hubbub_protocol::{
    error::Refusal,
    ids::{CommunityId, RoomId, Seq},
};
use hubbub_storage::{Effect, Store, effect::ImportKind, refusal::store_refusal};
use sha2::{Digest, Sha256};

use crate::names::hex;

/// Records that an archive pinned or unpinned a message. Archives do not undo pins that were made here.
#[must_use]
pub fn pin(community: CommunityId, room: RoomId, seq: Seq, pinned: bool) -> Effect {
    message_record(community, pin_name(room, seq), room, Seq(u64::from(pinned)))
}

fn pin_name(room: RoomId, seq: Seq) -> String {
    format!("pin\n{room}\n{seq}")
}

/// Records a state by its hash.
#[must_use]
pub fn state(community: CommunityId, name: String, room: RoomId) -> Effect {
    message_record(community, name, room, Seq(1))
}

fn message_record(community: CommunityId, ext: String, room: RoomId, seq: Seq) -> Effect {
    Effect::PutImported { community, kind: ImportKind::Message, ext: format!("\n{ext}"), id: room.raw(), seq }
}

/// A hash that identifies `text`.
#[must_use]
pub fn content_hash(text: &str) -> String {
    hex(&Sha256::digest(text)[..16])
}

/// The subset of `names` that is recorded as applied.
///
/// # Errors
/// `unavailable`.
pub async fn recorded(
    store: &dyn Store,
    community: CommunityId,
    names: &[String],
) -> Result<HashSet<String>, Refusal> {
    if names.is_empty() {
        return Ok(HashSet::new());
    }
    let noted: Vec<String> = names.iter().map(|name| format!("\n{name}")).collect();
    let found =
        store.imported(community, ImportKind::Message, &noted).await.map_err(|error| store_refusal(&error))?;
    let stand = found.iter().filter(|(_, (_, stands))| *stands == Seq(1));
    Ok(stand.filter_map(|(name, _)| name.strip_prefix('\n')).map(str::to_owned).collect())
}

/// The subset of the messages that archives have pinned.
///
/// # Errors
/// `unavailable`.
pub async fn pinned(
    store: &dyn Store,
    community: CommunityId,
    places: impl Iterator<Item = (RoomId, Seq)> + Clone,
) -> Result<HashSet<(RoomId, Seq)>, Refusal> {
    let names: Vec<String> = places.clone().map(|(room, seq)| pin_name(room, seq)).collect();
    let pinned = recorded(store, community, &names).await?;
    Ok(places.zip(names).filter(|(_, name)| pinned.contains(name)).map(|(place, _)| place).collect())
}

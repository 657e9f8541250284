//! Creates the rooms and accounts that an archive names and the community lacks. Nobody can sign in to these
//! accounts.

use hubbub_actors::{peers::MetadataChange, room::ImportedEvent};
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::UserId,
    names::{self, beginning_of},
    room::RoomKind,
};
use hubbub_storage::{Effect, effect::ImportKind, metadata};

use super::{
    importer::Importer,
    name_cache::{UnknownNames, distinct},
    records::{import_record, imported_account, new_room},
    storing::archive_all,
};
use crate::{
    line::{Line, Title},
    names::room_name,
};

impl Importer {
    /// Creates any missing rooms and accounts that the lines and titles refer to.
    pub(super) async fn make_names<'a>(
        &mut self,
        lines: impl Iterator<Item = &'a Line> + Clone,
        titles: &[Title],
    ) -> Result<(), Refusal> {
        let store = self.hub.store().clone();
        let of_titles = titles.iter().map(|title| title.room.as_str());
        let rooms = lines.clone().map(|line| line.room.as_str()).chain(of_titles);
        let rooms = self.known.look_up_rooms(&*store, rooms).await?;
        let users = self.known.look_up_users(&*store, distinct(lines.flat_map(Line::people))).await?;
        self.make(UnknownNames { rooms, users }).await
    }

    /// Creates rooms and accounts: in the community's log and as facts, in one commit.
    pub(super) async fn make(&mut self, unknown: UnknownNames) -> Result<(), Refusal> {
        let mut rooms = Vec::new();
        for name in unknown.rooms {
            if !self.adopt_first_room(&name).await? {
                let here = self.name_for_new_room(&name);
                rooms.push((name, new_room(&self.hub, &self.community, RoomKind::Text, here, None)));
            }
        }
        self.make_rooms(rooms, unknown.users).await
    }

    /// `name`, truncated to the limit for room names. Truncation is reported to the operator.
    pub(super) fn allowed_name(&mut self, name: &str) -> String {
        names::checked("name", name.to_owned()).unwrap_or_else(|refusal| {
            let here = beginning_of(name, "room");
            self.left_out.add_renamed(format!(
                "the name of the room `{here}` was shortened or cleaned: {}",
                refusal.message
            ));
            here
        })
    }

    /// The local name for a new room that the archive calls `name`. A different name is reported to the operator.
    pub(super) fn name_for_new_room(&mut self, name: &str) -> String {
        let name = &self.allowed_name(name);
        let here = self.known.take_name(name);
        if here != *name {
            let why =
                format!("the room `{name}` is called `{here}` here, since another room's name reads the same");
            self.left_out.add_renamed(why);
        }
        here
    }

    /// Creates rooms, each with its name in the archive, and accounts.
    pub(super) async fn make_rooms(
        &mut self,
        rooms: Vec<(String, metadata::Room)>,
        users: Vec<String>,
    ) -> Result<(), Refusal> {
        if rooms.is_empty() && users.is_empty() {
            return Ok(());
        }
        let (hub, community, now) = (self.hub.clone(), self.community.clone(), self.hub.now());
        let event = |by, body| ImportedEvent { by, ts: now, key: None, body };
        let (mut events, mut effects) = (Vec::new(), Vec::new());
        for (name, room) in &rooms {
            let made = EventBody::RoomCreated { room: room.id, name: room.name.clone(), kind: room.kind };
            events.push(event(community.owner, made));
            effects.push(Effect::PutRoom(Box::new(room.clone())));
            effects.push(import_record(&community, ImportKind::Thread, room_name(name), room.id.raw()));
        }
        let mut made = Vec::with_capacity(users.len());
        for name in users {
            let user = UserId::from_raw(hub.next_id());
            events.push(event(user, EventBody::MemberJoined { user }));
            effects.extend(imported_account(&community, user, &name, self.bots.contains(&name), now));
            made.push((name, user));
        }
        archive_all(&hub, community.id.log(), events, effects).await?;
        let new = rooms.iter().map(|(_, room)| room.id).chain([community.id.log()]);
        let new = new.map(|room| MetadataChange::Room { room, community: Some(community.id) });
        let came = made.iter().map(|(_, user)| MetadataChange::Member { community: community.id, user: *user });
        self.communities.changed(new.chain(came).collect()).await;
        self.progress.rooms += rooms.len() as u64;
        self.progress.users += made.len() as u64;
        self.known.learn(rooms, made);
        Ok(())
    }
}

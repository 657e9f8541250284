//! The metadata in memory, and how effects change it.
//!
//! All effects are checked before the first is applied, and applying cannot fail, so either all apply or none do.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound::{Excluded, Included},
};

use hubbub_protocol::{
    ids::{CommunityId, DeviceId, EntryId, MessageKey, RoomId, Seq, SessionId, ShardSeq, UserId},
    notification::Cause,
    rest::{Draft, NotificationSettings, RoomPreference},
    room::THREAD_NAME,
    shard::ShardId,
    time::Timestamp,
};

use super::{
    file_metadata::FileMetadata,
    moderation_metadata::{ModerationMetadata, change_member},
};
use crate::{
    claims::{Claim, ClaimLink, ClaimRequest},
    credentials::Credential,
    effect::{Effect, but_for},
    error::StoreError,
    inbox::{Deferred, Notification},
    integrations::{Delivery, Integration},
    jobs::Job,
    mail::MailAddress,
    metadata::{Community, Invite, Member, Profile, ResumeState, Room, Session, User},
    moderation::ModerationEffect,
    moves::{Place, ThreadOrigin},
    notifications::ChosenLevel,
    push::PushSubscription,
    read_state::UnreadMentions,
    saved::Saved,
    scheduled::Scheduled,
    security_log::SecurityEntry,
    threads::Follow,
};

pub(super) const USER_MIN: UserId = UserId::from_raw(0);
pub(super) const USER_MAX: UserId = UserId::from_raw(u64::MAX);

/// The distinct values in `of`, sorted.
pub(super) fn distinct<T: Ord>(of: &[T]) -> impl Iterator<Item = &T> {
    of.iter().collect::<BTreeSet<_>>().into_iter()
}

/// A name from an imported archive: its community, its kind as a number, and the name itself.
pub(super) type ImportedName = (CommunityId, u8, String);

/// All metadata.
#[derive(Debug, Default)]
pub(super) struct Metadata {
    pub(super) users: BTreeMap<UserId, User>,
    pub(super) names: BTreeMap<String, UserId>,
    pub(super) password_hashes: BTreeMap<UserId, String>,
    pub(super) sessions: BTreeMap<DeviceId, Session>,
    pub(super) secrets: BTreeMap<String, Vec<u8>>,
    pub(super) communities: BTreeMap<CommunityId, Community>,
    pub(super) members: BTreeMap<(CommunityId, UserId), Member>,
    pub(super) rooms: BTreeMap<RoomId, Room>,
    pub(super) room_members: BTreeSet<(RoomId, UserId)>,
    pub(super) invites: BTreeMap<String, Invite>,
    pub(super) mentions: BTreeSet<(RoomId, Seq, Option<UserId>)>,
    pub(super) markers: BTreeMap<(UserId, RoomId), Seq>,
    pub(super) notification_levels: BTreeMap<(UserId, RoomId), ChosenLevel>,
    pub(super) notification_settings: BTreeMap<UserId, (NotificationSettings, Timestamp)>,
    pub(super) notifications: BTreeMap<(RoomId, Seq, UserId, Cause), Notification>,
    pub(super) deferred_events: BTreeSet<Deferred>,
    pub(super) notification_positions: BTreeMap<ShardId, ShardSeq>,
    pub(super) push_subscriptions: BTreeMap<DeviceId, PushSubscription>,
    pub(super) room_preferences: BTreeMap<(UserId, RoomId), RoomPreference>,
    pub(super) follows: BTreeMap<(RoomId, UserId), Follow>,
    pub(super) moves: BTreeMap<(RoomId, Seq), Place>,
    pub(super) reply_copies: BTreeMap<(RoomId, Seq), Place>,
    pub(super) thread_origins: BTreeMap<RoomId, ThreadOrigin>,
    pub(super) activity: BTreeMap<RoomId, Timestamp>,
    /// Each with the time of its pending reminder.
    pub(super) saved: BTreeMap<(UserId, RoomId, Seq), (Saved, Option<Timestamp>)>,
    pub(super) scheduled: BTreeMap<(UserId, MessageKey), Scheduled>,
    pub(super) drafts: BTreeMap<(UserId, RoomId), Draft>,
    pub(super) resume_states: BTreeMap<SessionId, ResumeState>,
    pub(super) imported: BTreeMap<ImportedName, (u64, Seq)>,
    pub(super) moderation: BTreeMap<CommunityId, ModerationMetadata>,
    pub(super) blocks: BTreeSet<(UserId, UserId)>,
    pub(super) files: FileMetadata,
    pub(super) claims: BTreeMap<UserId, Claim>,
    pub(super) claim_links: BTreeMap<UserId, ClaimLink>,
    pub(super) claim_requests: BTreeMap<EntryId, ClaimRequest>,
    pub(super) integrations: BTreeMap<EntryId, Integration>,
    pub(super) deliveries: BTreeMap<EntryId, Delivery>,
    pub(super) webhook_positions: BTreeMap<ShardId, ShardSeq>,
    pub(super) credentials: BTreeMap<(String, String), Credential>,
    pub(super) jobs: BTreeMap<EntryId, Job>,
    pub(super) locks: BTreeMap<String, Timestamp>,
    pub(super) rate_limits: BTreeMap<String, Timestamp>,
    pub(super) mail_addresses: BTreeMap<UserId, MailAddress>,
    pub(super) security_log: BTreeMap<u64, SecurityEntry>,
}

impl Metadata {
    /// Applies `effects` in order, or none of them.
    pub(super) fn apply_all(&mut self, effects: &[Effect]) -> Result<(), StoreError> {
        self.check_names(effects)?;
        for effect in effects {
            self.apply(effect);
        }
        Ok(())
    }

    /// Checks account names by simulating `effects` in order.
    fn check_names(&self, effects: &[Effect]) -> Result<(), StoreError> {
        let mut holders: BTreeMap<&str, Option<UserId>> = BTreeMap::new();
        let mut names: BTreeMap<UserId, &str> = BTreeMap::new();
        for effect in effects {
            let Effect::PutUser(user) = effect else {
                continue;
            };
            let stored = self.names.get(&user.name).copied();
            let holder = holders.get(user.name.as_str()).copied().unwrap_or(stored);
            if holder.is_some_and(|holder| holder != user.id) {
                return Err(StoreError::Taken { what: "the name" });
            }
            let known = self.users.get(&user.id).map(|known| known.name.as_str());
            if let Some(old) = names.get(&user.id).copied().or(known) {
                holders.insert(old, None);
            }
            holders.insert(&user.name, Some(user.id));
            names.insert(user.id, &user.name);
        }
        Ok(())
    }

    fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::PutUser(user) => self.put_user(user),
            Effect::UpdateProfile(user, change) => self.update_profile(*user, change),
            Effect::PutCommunity(community) => {
                self.communities.insert(community.id, (**community).clone());
            }
            Effect::DeleteCommunity(id) => self.delete_community(*id),
            Effect::PutRoom(room) => {
                let Room { overwrites, requests, .. } = self.rooms.get(&room.id).unwrap_or(room).clone();
                self.rooms.insert(room.id, Room { overwrites, requests, ..(**room).clone() });
            }
            Effect::DeleteRoom(room) => self.delete_room(*room),
            Effect::PutMember(member) => {
                let place = (member.community, member.user);
                let held = self.members.get(&place).into_iter().flat_map(|known| &known.roles);
                let roles: BTreeSet<_> = held.chain(&member.roles).copied().collect();
                let nickname = member.nickname.clone().or_else(|| self.members.get(&place)?.nickname.clone());
                let has_second_factor = self.has_second_factor(member.user);
                self.members.insert(
                    place,
                    Member { roles: roles.into_iter().collect(), nickname, has_second_factor, ..member.clone() },
                );
            }
            Effect::Moderation(community, effect) => self.moderate(*community, effect),
            Effect::RemoveMember { community, user } => self.remove_member(*community, *user),
            Effect::PutRoomMember { room, user } => {
                self.room_members.insert((*room, *user));
            }
            Effect::RemoveRoomMember { room, user } => {
                self.room_members.remove(&(*room, *user));
            }
            Effect::PutInvite(invite) => {
                self.invites.insert(invite.code.clone(), (**invite).clone());
            }
            Effect::File(effect) => self.files.apply(*effect),
            Effect::PutClaim(claim) => self.set_claim(claim.person.user, Some(claim)),
            Effect::DeleteClaim(person) => self.set_claim(*person, None),
            Effect::AddJob(job) => self.add_job(job),
            Effect::EraseUser(user) => self.erase_user(*user),
            Effect::DeleteUser(user) => {
                self.erase_user(*user);
                self.users.remove(user);
                self.names.retain(|_, holder| holder != user);
            }
            Effect::PutIntegration(integration) => {
                _ = self.integrations.insert(integration.id, (**integration).clone())
            }
            Effect::DeleteIntegration(id) => {
                self.integrations.remove(id);
                self.deliveries.retain(|_, delivery| delivery.webhook != *id);
            }
            Effect::DeleteImported { community, kind, ext } => {
                _ = self.imported.remove(&(*community, *kind as u8, ext.clone()))
            }
            Effect::DeleteInvite(code) => {
                self.invites.remove(code);
            }
            Effect::AddMention { user, room, seq } => {
                self.mentions.insert((*room, *seq, *user));
            }
            Effect::RemoveMention { user, room, seq } => {
                self.mentions.remove(&(*room, *seq, *user));
            }
            Effect::ClearAnswer(room) => {
                self.rooms.entry(*room).and_modify(|room| (room.answer, room.solved) = (None, false));
            }
            Effect::ForgetName { room, name } => self.rename(*room, name, THREAD_NAME),
            Effect::RetitleThread { thread, from, to, .. } => self.rename(*thread, from, to),
            Effect::PutMarker { user, room, seq } => {
                let marker = self.markers.entry((*user, *room)).or_default();
                *marker = (*marker).max(*seq);
            }
            Effect::StartMarkers { community, room, seq } => {
                let members = self.members.range((*community, USER_MIN)..=(*community, USER_MAX));
                for (_, user) in members.map(|(key, _)| *key) {
                    if !self.room_members.contains(&(*room, user)) {
                        self.markers.entry((user, *room)).or_insert(*seq);
                    }
                }
            }
            Effect::PutImported { community, kind, ext, id, seq } => {
                let name = (*community, *kind as u8, ext.clone());
                self.imported.insert(name, (*id, *seq));
            }
        }
    }

    fn moderate(&mut self, community: CommunityId, effect: &ModerationEffect) {
        self.moderation.entry(community).or_default().apply(effect);
        let members = self.members.range_mut((community, USER_MIN)..=(community, USER_MAX));
        members.for_each(|(_, member)| change_member(member, effect));
        match effect {
            ModerationEffect::PutOverwrites(rooms, overwrites) => {
                let own = self.rooms.values_mut().filter(|room| room.community == Some(community));
                own.filter(|room| rooms.contains(&room.id)).for_each(|room| room.overwrites.clone_from(overwrites));
            }
            ModerationEffect::DeleteInvitesBy(user) => {
                self.invites.retain(|_, invite| (invite.community, invite.by) != (community, *user));
            }
            _ => {}
        }
    }

    pub(super) fn put_user(&mut self, user: &User) {
        let invisible = self.users.get(&user.id).is_some_and(|known| known.invisible);
        let profile = self.users.get(&user.id).map(|known| known.profile.clone()).unwrap_or_default();
        let claimed_by = self.claims.get(&user.id).map(|claim| claim.user);
        if let Some(old) = self.users.insert(user.id, User { invisible, claimed_by, profile, ..user.clone() }) {
            self.names.remove(&old.name);
        }
        self.names.insert(user.name.clone(), user.id);
    }

    fn update_profile(&mut self, user: UserId, change: &Profile) {
        let Some(account) = self.users.get_mut(&user).filter(|account| !account.is_erased()) else { return };
        let Profile { bio, pronouns, time_zone } = &mut account.profile;
        for (field, new) in [(bio, &change.bio), (pronouns, &change.pronouns), (time_zone, &change.time_zone)] {
            *field = new.clone().or_else(|| field.take()).filter(|text| !text.is_empty());
        }
    }

    fn set_claim(&mut self, person: UserId, claim: Option<&Claim>) {
        self.claim_links.remove(&person);
        self.claim_requests.retain(|_, request| request.person != person);
        self.claims.remove(&person);
        self.claims.extend(claim.map(|claim| (person, claim.clone())));
        self.users.entry(person).and_modify(|user| user.claimed_by = claim.map(|claim| claim.user));
    }

    pub(super) fn add_job(&mut self, job: &Job) {
        if self.job_by_key(&job.kind, &job.key).is_none() {
            self.jobs.entry(job.id).or_insert_with(|| job.clone());
        }
    }

    pub(super) fn job_by_key(&self, kind: &str, key: &str) -> Option<&Job> {
        self.jobs.values().find(|job| job.kind == kind && job.key == key)
    }

    fn erase_user(&mut self, user: UserId) {
        self.credentials.retain(|_, one| one.user != Some(user));
        self.password_hashes.remove(&user);
        self.mail_addresses.remove(&user);
        self.jobs.retain(|_, job| job.user != Some(user));
        self.push_subscriptions
            .retain(|device, _| self.sessions.get(device).is_none_or(|session| session.user != user));
        self.sessions.retain(|_, session| session.user != user);
        self.resume_states.retain(|_, state| state.user != user);
        self.markers.retain(|(of, _), _| *of != user);
        self.mentions.retain(|(.., of)| *of != Some(user));
        self.notification_levels.retain(|(of, _), _| *of != user);
        self.notification_settings.remove(&user);
        self.room_preferences.retain(|(of, _), _| *of != user);
        self.follows.retain(|(_, of), _| *of != user);
        self.saved.retain(|(of, ..), _| *of != user);
        self.scheduled.retain(|(of, _), _| *of != user);
        self.drafts.retain(|(of, _), _| *of != user);
        self.blocks.retain(|(of, _)| *of != user);
        self.claim_requests.retain(|_, request| request.user != user);
    }

    fn rename(&mut self, room: RoomId, from: &str, to: &str) {
        if let Some(room) = self.rooms.get_mut(&room).filter(|room| room.name == from) {
            to.clone_into(&mut room.name);
        }
    }

    fn delete_community(&mut self, id: CommunityId) {
        self.communities.remove(&id);
        self.moderation.remove(&id);
        self.members.retain(|&(community, _), _| community != id);
        self.invites.retain(|_, invite| invite.community != id);
        self.claim_links.retain(|_, link| link.community != id);
        self.claim_requests.retain(|_, request| request.community != id);
        self.integrations.retain(|_, integration| integration.community != id);
        self.deliveries.retain(|_, delivery| self.integrations.contains_key(&delivery.webhook));
        for room in self.rooms_in(id) {
            self.delete_room(room);
        }
    }

    fn delete_room(&mut self, room: RoomId) {
        self.rooms.remove(&room);
        self.room_members.retain(|&(of, _)| of != room);
        self.notification_levels.retain(|&(_, of), _| of != room);
        self.room_preferences.retain(|&(_, of), _| of != room);
        self.follows.retain(|&(of, _), _| of != room);
        self.drafts.retain(|&(_, of), _| of != room);
        self.notifications.retain(|&(of, ..), _| of != room);
        self.files.uses.retain(|&(_, of, _), _| of != room);
    }

    fn remove_member(&mut self, community: CommunityId, user: UserId) {
        self.members.remove(&(community, user));
        for room in self.rooms_in(community) {
            self.room_members.remove(&(room, user));
        }
    }

    fn rooms_in(&self, community: CommunityId) -> Vec<RoomId> {
        let rooms = self.rooms.values();
        let here = rooms.filter(|room| room.community == Some(community));
        here.map(|room| room.id).collect()
    }
}

impl Metadata {
    /// Members of `room` with an account, after `after`.
    pub(super) fn room_users(&self, room: RoomId, after: Option<UserId>) -> impl Iterator<Item = &User> {
        let from = after.map_or(Included((room, USER_MIN)), |user| Excluded((room, user)));
        let rows = self.room_members.range((from, Included((room, USER_MAX))));
        rows.filter_map(|(_, user)| self.users.get(user))
    }

    pub(super) fn is_member(&self, community: CommunityId, user: UserId) -> bool {
        self.members.contains_key(&(community, user))
    }

    pub(super) fn is_room_member(&self, room: RoomId, user: UserId) -> bool {
        self.room_members.contains(&(room, user))
    }

    pub(super) fn unread_mentions_of(&self, pairs: &[(UserId, RoomId)]) -> UnreadMentions {
        let all = pairs.iter().map(|&(user, room)| ((user, room), self.unread_mentions(user, room)));
        all.filter(|(_, seqs)| !seqs.is_empty()).collect()
    }

    pub(super) fn unread_mentions(&self, user: UserId, room: RoomId) -> Vec<Seq> {
        let read = self.markers.get(&(user, room)).copied().unwrap_or_default();
        let from = (room, Seq(read.0.saturating_add(1)), None);
        let until = (room, Seq(u64::MAX), Some(USER_MAX));
        let rows = self.mentions.range((Included(from), Included(until)));
        let is_own = |seq: Seq| self.mentions.contains(&(room, seq, Some(but_for(user))));
        let mine = rows.filter(|(_, seq, whom)| whom.map_or_else(|| !is_own(*seq), |whom| whom == user));
        let seqs: BTreeSet<Seq> = mine.map(|&(_, seq, _)| seq).collect();
        seqs.into_iter().collect()
    }
}

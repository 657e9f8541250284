//! Applies the roles and rules of a whole export, as the community's owner would by hand.
//!
//! # Invariants
//!
//! * They are applied only while nobody but the owner can sign in, so an import changes no member's access.
//! * A restricted room arrives as a private one, and stops being private only once its overwrites restrict it.

use hubbub_actors::{Caller, peers::MetadataChange, permissions::is_open};
use hubbub_communities::Action;
use hubbub_protocol::{
    automod::AutomodSettings,
    error::Refusal,
    ids::{EntryId, RoleId, RoomId, Seq, SubjectId, UserId},
    limits::{NOTE_CHARS_MAX, NOTES_MAX},
    permissions::Permissions,
    rest::{CreateRole, SetOverwrite, UpdateRole, UpdateRoom, Welcome},
    text::optional_line,
};
use hubbub_storage::{
    Effect, ModerationEffect, NoteFilter,
    effect::ImportKind,
    metadata::{Note, Policy, Room},
};

use super::{import_notes, importer::Importer, matching, name_cache};
use crate::{
    left_out::SkipReason,
    line::{EVERYONE, LineNote, LineOverwrite, LineSubject, PolicyLine},
    refusals::or_unavailable,
};

/// Members read at once.
const PAGE: usize = 1_000;

fn note(line: &PolicyLine) -> String {
    import_notes::content_hash(&format!("setting\n{}", serde_json::json!(line)))
}

impl Importer {
    /// Applies numbered lines, unless they were applied before.
    pub(super) async fn apply_policy(&mut self, mut lines: Vec<(u64, PolicyLine)>) -> Result<(), Refusal> {
        let (store, id) = (self.hub.store().clone(), self.community.id);
        let notes: Vec<String> = lines.iter().map(|(_, line)| note(line)).collect();
        let applied = import_notes::recorded(&*store, id, &notes).await?;
        lines.retain(|(_, line)| !applied.contains(&note(line)));
        if lines.is_empty() {
            return Ok(());
        }
        if self.has_members().await? {
            lines.iter().for_each(|(number, _)| self.left_out.add(SkipReason::SettingInUse, *number));
            return Ok(());
        }
        self.change_rooms().await?;
        // Members are written together: there may be a hundred thousand.
        let (mut effects, mut members) = (Vec::new(), Vec::new());
        for (number, line) in lines {
            let note = import_notes::state(id, note(&line), id.log());
            let done = match line {
                PolicyLine::Member { name, roles, permissions } => {
                    self.grants(name, &roles, permissions).await.map(|(user, grants)| {
                        members.push(MetadataChange::Member { community: id, user });
                        effects.extend(grants);
                    })
                }
                line => self.apply_setting(line).await,
            };
            match done {
                Ok(()) => effects.push(note),
                Err(refusal) if refusal.retryable => return Err(refusal),
                Err(_) => self.left_out.add(SkipReason::Setting, number),
            }
        }
        or_unavailable(store.apply(&effects).await)?;
        self.communities.changed(members).await;
        Ok(())
    }

    /// Whether anybody but the owner could sign in when the first setting came.
    async fn has_members(&mut self) -> Result<bool, Refusal> {
        let mut after = None;
        while self.has_members.is_none() {
            let page = or_unavailable(self.hub.store().members(self.community.id, after, PAGE).await)?;
            if page.iter().any(|(_, user)| !user.imported && !user.bot && user.id != self.community.owner) {
                self.has_members = Some(true);
            } else if page.len() < PAGE {
                self.has_members = Some(false);
            }
            after = page.last().map(|(member, _)| member.user);
        }
        Ok(self.has_members == Some(true))
    }

    fn action(&self) -> Action {
        Action { by: self.community.owner, community: self.community.id, reason: Some("imported".to_owned()) }
    }

    async fn policy(&self) -> Result<Policy, Refusal> {
        or_unavailable(self.hub.store().policy(self.community.id).await)
    }

    async fn role_named(&self, name: &str) -> Result<RoleId, Refusal> {
        if name == EVERYONE {
            return Ok(self.community.id.everyone());
        }
        let cached = self.hub.metadata_cache().policy(self.community.id).await?;
        let role = cached.policy.roles.iter().find(|role| role.name == name);
        role.map(|role| role.id).ok_or_else(|| Refusal::not_found("role"))
    }

    async fn person_named(&mut self, mut name: String) -> Result<UserId, Refusal> {
        self.unalias(&mut name);
        self.known.look_up_users(&**self.hub.store(), vec![name.clone()]).await?;
        self.known.user(&name).ok_or_else(|| Refusal::not_found("member"))
    }

    async fn room_named(&mut self, name: &str) -> Result<RoomId, Refusal> {
        self.known.look_up_rooms(&**self.hub.store(), std::iter::once(name)).await?;
        self.known.room(name).ok_or_else(|| Refusal::not_found("room"))
    }

    async fn rooms_named(&mut self, names: &[String]) -> Result<Vec<RoomId>, Refusal> {
        self.known.look_up_rooms(&**self.hub.store(), names.iter().map(String::as_str)).await?;
        Ok(names.iter().filter_map(|name| self.known.room(name)).collect())
    }

    async fn subject(&mut self, of: LineSubject) -> Result<SubjectId, Refusal> {
        Ok(match of {
            LineSubject::Role(name) => self.role_named(&name).await?.into(),
            LineSubject::Member(name) => self.person_named(name).await?.into(),
        })
    }

    /// The effects that give an imported person their roles and personal permissions.
    async fn grants(
        &mut self,
        name: String,
        roles: &[String],
        personal: Permissions,
    ) -> Result<(UserId, Vec<Effect>), Refusal> {
        let (user, id) = (self.person_named(name).await?, self.community.id);
        or_unavailable(self.hub.store().member(id, user).await)?.ok_or_else(|| Refusal::not_found("member"))?;
        let mut changes = vec![ModerationEffect::PutPersonalPermissions(user, personal.within(Permissions::ALL))];
        for role in roles.iter().filter(|role| *role != EVERYONE) {
            changes.push(ModerationEffect::AddRole(user, self.role_named(role).await?));
        }
        Ok((user, changes.into_iter().map(|change| change.of(id)).collect()))
    }

    /// Each step is idempotent, because it is recorded as applied only afterwards.
    async fn apply_setting(&mut self, line: PolicyLine) -> Result<(), Refusal> {
        let (communities, action) = (self.communities.clone(), self.action());
        let owner = Caller::without_device(action.by);
        match line {
            PolicyLine::Member { .. } => Ok(()),
            PolicyLine::Everyone { permissions } => {
                let change = UpdateRole { permissions: Some(permissions), ..UpdateRole::default() };
                communities.roles().update_role(&action, action.community.everyone(), change).await.map(drop)
            }
            PolicyLine::Role {
                name,
                permissions,
                colour,
                position,
                listed_separately,
                mentionable,
                needs_second_factor,
                self_assignable,
            } => {
                let change = UpdateRole {
                    name: None,
                    permissions: Some(permissions),
                    colour,
                    position: Some(position),
                    listed_separately: Some(listed_separately),
                    mentionable: Some(mentionable),
                    needs_second_factor: Some(needs_second_factor),
                    self_assignable: Some(self_assignable),
                };
                self.put_role(name, change).await
            }
            PolicyLine::Category { name, overwrites } => self.put_category(&name, overwrites).await,
            PolicyLine::Room { name, private, overwrites, tags, require_tag, link_previews, auto_archive_s } => {
                let room = self.room_named(&name).await?;
                let may_open = self.put_overwrites(room, overwrites).await? && !private;
                let change = UpdateRoom {
                    private: may_open.then_some(false),
                    tags: Some(tags).filter(|tags| !tags.is_empty()),
                    require_tag: require_tag.then_some(true),
                    link_previews: Some(link_previews),
                    auto_archive_s,
                    ..UpdateRoom::default()
                };
                communities.room_manager().update_room(owner, room, change).await.map(drop)
            }
            PolicyLine::Thread { room, thread, tags, locked, solved, answer } => {
                let thread = self.thread_named(&room, &thread).await?;
                let answer = match answer {
                    Some(id) => self.reply_named(&room, thread, id).await?.map(Some),
                    None => None,
                };
                let tags = Some(tags).filter(|tags| !tags.is_empty());
                let change = UpdateRoom {
                    tags,
                    locked: Some(locked),
                    solved: Some(solved),
                    answer,
                    ..UpdateRoom::default()
                };
                communities.room_manager().update_room(owner, thread, change).await.map(drop)
            }
            PolicyLine::Automod { rule, exempt_roles: roles, exempt_rooms: rooms } => {
                let mut exempt_roles = Vec::new();
                for role in roles {
                    exempt_roles.push(self.role_named(&role).await?);
                }
                let rule = AutomodSettings { exempt_roles, exempt_rooms: self.rooms_named(&rooms).await?, ..rule };
                if self.policy().await?.automod.iter().any(|known| known.settings == rule) {
                    return Ok(());
                }
                communities.moderation().put_automod_rule(&action, None, rule).await.map(drop)
            }
            PolicyLine::Welcome { text, rules, rooms } => {
                let welcome = Welcome { text, rules, rooms: self.rooms_named(&rooms).await? };
                communities.set_welcome(&action, &welcome).await
            }
            PolicyLine::Note { note } => self.add_note(note).await,
            PolicyLine::Files { rules } => communities.set_file_rules(&action, &rules).await.map(drop),
        }
    }

    async fn put_role(&self, name: String, change: UpdateRole) -> Result<(), Refusal> {
        let (roles, action) = (self.communities.roles(), self.action());
        let id = if let Some(known) = self.policy().await?.roles.iter().find(|role| role.name == name) {
            known.id
        } else {
            roles
                .create_role(&action, CreateRole { name, position: change.position, ..CreateRole::default() })
                .await?
                .id
        };
        roles.update_role(&action, id, change).await.map(drop)
    }

    async fn put_category(&mut self, name: &str, overwrites: Vec<LineOverwrite>) -> Result<(), Refusal> {
        let (communities, action) = (self.communities.clone(), self.action());
        // It is refused if rooms are in it already.
        if let Err(refusal) = communities.room_manager().create_category(&action, name.to_owned(), None).await
            && refusal.retryable
        {
            return Err(refusal);
        }
        for LineOverwrite { of, allow, deny } in overwrites {
            let subject = self.subject(of).await?;
            communities
                .room_manager()
                .set_category_overwrite(&action, name, subject, SetOverwrite { allow, deny })
                .await?;
        }
        Ok(())
    }

    /// Gives a room exactly these overwrites; returns whether they restrict it without its being private.
    async fn put_overwrites(&mut self, room: RoomId, overwrites: Vec<LineOverwrite>) -> Result<bool, Refusal> {
        let (hub, action) = (self.hub.clone(), self.action());
        let communities = self.communities.clone();
        let mut wanted = Vec::new();
        for LineOverwrite { of, allow, deny } in overwrites {
            wanted.push((self.subject(of).await?, SetOverwrite { allow, deny }));
        }
        let mut others = name_cache::room(&**hub.store(), room).await?.overwrites;
        others.retain(|other| wanted.iter().all(|(subject, _)| *subject != other.id));
        for (subject, set) in others.iter().map(|other| (other.id, SetOverwrite::default())).chain(wanted) {
            communities
                .roles()
                .set_overwrite(Caller::without_device(action.by), room, subject, set, action.reason.clone())
                .await?;
        }
        let community = or_unavailable(hub.store().community(action.community).await)?;
        let room = Room { private: false, ..name_cache::room(&**hub.store(), room).await? };
        Ok(community.is_some_and(|community| !is_open(&room, &community, Permissions::HISTORY)))
    }

    /// Adds a note, unless the person has it already or their name was removed here.
    async fn add_note(&mut self, line: LineNote) -> Result<(), Refusal> {
        let LineNote { mut about, by, warning: is_warning, text, created_at, acknowledged_at } = line;
        let (store, community) = (self.hub.store().clone(), self.community.id);
        let (user, text) = (self.person_named(about.clone()).await?, optional_line("text", text, NOTE_CHARS_MAX)?);
        self.unalias(&mut about);
        let known = or_unavailable(store.notes(NoteFilter::About(community, user), None, NOTES_MAX).await)?;
        if self.removed_names.values().any(|name| *name == about)
            || known
                .iter()
                .any(|note| (note.created_at, note.is_warning, &note.text) == (created_at, is_warning, &text))
        {
            return Ok(());
        }
        if known.len() >= NOTES_MAX {
            return Err(Refusal::field("note", format!("a person has at most {NOTES_MAX} notes")));
        }
        let by = match by {
            Some(name) => Some(self.person_named(name).await?),
            None => None,
        };
        let id = EntryId::from_raw(self.hub.next_id());
        let note = Note { is_warning, by, acknowledged_at, ..Note::new(community, id, user, text, created_at) };
        or_unavailable(store.apply(&[ModerationEffect::AddNote(note).of(community)]).await)
    }

    /// The seq of the imported message `id`, if it is in this thread of `room` and not deleted.
    async fn reply_named(&mut self, room: &str, thread: RoomId, id: String) -> Result<Option<Seq>, Refusal> {
        let names = [matching::in_room(&id, self.room_named(room).await?), id];
        let store = self.hub.store();
        let found = or_unavailable(store.imported(self.community.id, ImportKind::Message, &names).await)?;
        let Some((_, seq)) = found.into_values().filter(|(room, _)| *room == thread.raw()).min() else {
            return Ok(None);
        };
        Ok(or_unavailable(store.message(thread, seq).await)?.filter(|reply| !reply.deleted).map(|reply| reply.seq))
    }

    async fn thread_named(&mut self, room: &str, thread: &str) -> Result<RoomId, Refusal> {
        self.room_named(room).await?;
        for kind in [ImportKind::Thread, ImportKind::Title] {
            let found = self.known.find_threads(&**self.hub.store(), kind, std::iter::once((room, thread))).await?;
            if let Some(thread) = found.into_values().next() {
                return Ok(thread);
            }
        }
        Err(Refusal::not_found("thread"))
    }
}

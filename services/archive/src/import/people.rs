//! Imports people's details, and matches people across archives.
//!
//! A person keeps the name under which they first came. If a later archive has another name for the same id, or the same
//! name for another id, its lines are read with an alias.

use std::collections::{HashMap, HashSet};

use hubbub_actors::peers::MetadataChange;
use hubbub_communities::secrets;
use hubbub_protocol::{
    error::Refusal,
    ids::{Seq, UserId},
    names::beginning_of,
};
use hubbub_storage::{
    Effect, ModerationEffect,
    effect::ImportKind,
    metadata::{Profile, User},
};

use super::{
    import_notes,
    importer::Importer,
    name_cache::distinct,
    profiles::{nickname_of, profile_of},
    records::import_record,
};
use crate::{export_names, line::PersonLine, refusals::or_unavailable};

impl Importer {
    /// The local name for the archive's `name`.
    pub(super) fn alias_of(&self, name: &str) -> Option<&String> {
        self.aliases.get(name).or_else(|| {
            if self.removed_names.is_empty() { None } else { self.removed_names.get(&secrets::hash(name)) }
        })
    }

    /// Loads local decisions about people: removed names, removed messages and claims.
    pub(super) async fn load_people(&mut self) -> Result<(), Refusal> {
        let (store, id) = (self.hub.store().clone(), self.community.id);
        let removed = or_unavailable(store.all_imported(id, ImportKind::RemovedName).await)?;
        let ids: Vec<u64> = removed.iter().map(|(_, user)| *user).collect();
        let names = or_unavailable(store.imported_names(id, ImportKind::User, &ids).await)?;
        self.removed_names =
            removed.into_iter().filter_map(|(hash, user)| Some((hash, names.get(&user)?.clone()))).collect();
        let authors = or_unavailable(store.all_imported(id, ImportKind::RemovedMessages).await)?;
        self.removed_authors = authors.into_iter().map(|(_, user)| UserId::from_raw(user)).collect();
        loop {
            let page =
                or_unavailable(store.claims(id, self.claims.last().map(|claim| claim.person.user), 1_000).await)?;
            if page.is_empty() {
                return Ok(());
            }
            self.claims.extend(page);
        }
    }

    /// Whether the line describes a local account, as in this community's own export.
    async fn is_local(&mut self, line: &PersonLine) -> Result<bool, Refusal> {
        let Some(user) = line.source_id.as_deref().and_then(export_names::parse_source) else { return Ok(false) };
        let user = UserId::from_raw(user);
        let is_member = or_unavailable(self.hub.store().member(self.community.id, user).await)?.is_some();
        self.local_people.extend(is_member.then(|| (line.person.clone(), user)));
        Ok(is_member)
    }

    /// Decides under which name each person is known here, and makes the others aliases.
    async fn identify(&mut self, lines: &mut [PersonLine]) -> Result<(), Refusal> {
        let (store, id) = (self.hub.store().clone(), self.community.id);
        let sources: Vec<String> = lines.iter().filter_map(|line| line.source_id.clone()).collect();
        let by_source = or_unavailable(store.imported(id, ImportKind::PersonId, &sources).await)?;
        let names: Vec<String> = lines.iter().map(|line| line.person.clone()).collect();
        let by_name = or_unavailable(store.imported(id, ImportKind::User, &names).await)?;
        let raw = |found: &HashMap<String, (u64, Seq)>| found.values().map(|(user, _)| *user).collect::<Vec<_>>();
        let first_names = or_unavailable(store.imported_names(id, ImportKind::User, &raw(&by_source)).await)?;
        let other_sources = or_unavailable(store.imported_names(id, ImportKind::PersonId, &raw(&by_name)).await)?;
        for line in lines {
            let known = line.source_id.as_ref().and_then(|source| first_names.get(&by_source.get(source)?.0));
            let is_taken = by_name.get(&line.person).is_some_and(|(user, _)| other_sources.contains_key(user));
            let here = match (known, &line.source_id) {
                (Some(first), _) => first.clone(),
                (None, Some(source)) if is_taken => {
                    format!("{} ({})", line.person, &import_notes::content_hash(source)[..6])
                }
                (None, _) => self.alias_of(&line.person).unwrap_or(&line.person).clone(),
            };
            if here != line.person {
                line.display.get_or_insert_with(|| line.person.clone());
                self.aliases.insert(std::mem::replace(&mut line.person, here.clone()), here);
            }
        }
        Ok(())
    }

    /// Whether an earlier archive gave the display name as the nickname too, which would then hide a new display name.
    async fn is_shown_by_nickname(&self, user: &User, line: &PersonLine) -> Result<bool, Refusal> {
        if user.display == line.person {
            return Ok(false);
        }
        let member = or_unavailable(self.hub.store().member(self.community.id, user.id).await)?;
        Ok(member.is_some_and(|member| member.nickname.as_ref() == Some(&user.display)))
    }

    /// Creates or updates the accounts of these people, unless their lines were applied before.
    pub(super) async fn describe_people(&mut self, all: Vec<PersonLine>) -> Result<(), Refusal> {
        let mut lines = Vec::new();
        for line in all {
            lines.extend((!self.is_local(&line).await?).then_some(line));
        }
        if lines.is_empty() {
            return Ok(());
        }
        self.identify(&mut lines).await?;
        let (store, community) = (self.hub.store().clone(), self.community.clone());
        let note = |line: &PersonLine| import_notes::content_hash(&format!("person\n{}", serde_json::json!(line)));
        let applied =
            import_notes::recorded(&*store, community.id, &lines.iter().map(note).collect::<Vec<_>>()).await?;
        let removed: HashSet<&String> = self.removed_names.values().collect();
        lines.retain(|line| !applied.contains(&note(line)) && !removed.contains(&line.person));
        let new =
            self.known.look_up_users(&*store, distinct(lines.iter().map(|line| line.person.as_str()))).await?;
        self.bots = lines.iter().filter(|line| line.bot).map(|line| line.person.clone()).collect();
        self.make_rooms(Vec::new(), new).await?;
        let ids: Vec<UserId> = lines.iter().filter_map(|line| self.known.user(&line.person)).collect();
        let accounts: HashMap<UserId, User> =
            or_unavailable(store.users(&ids).await)?.into_iter().map(|user| (user.id, user)).collect();
        let mut effects = Vec::new();
        let mut changes: Vec<_> = ids.into_iter().map(MetadataChange::User).collect();
        for line in &lines {
            let Some(user) =
                self.known.user(&line.person).and_then(|id| accounts.get(&id)).filter(|user| user.imported)
            else {
                continue;
            };
            let avatar = match &user.avatar {
                None => self.files.picture(line.avatar.as_ref(), user.id, user.id.raw(), &*store).await?,
                known => known.clone(),
            };
            let display = beginning_of(line.display.as_ref().unwrap_or(&line.person), &user.display);
            let (nickname, profile) = (nickname_of(line), profile_of(line));
            if nickname.is_some() || display != user.display && self.is_shown_by_nickname(user, line).await? {
                effects.push(ModerationEffect::PutNickname(user.id, nickname).of(community.id));
                changes.push(MetadataChange::nickname(community.id, user.id));
            }
            if profile != Profile::default() {
                effects.push(Effect::UpdateProfile(user.id, Box::new(profile)));
            }
            let email = line.email.clone().or_else(|| user.email.clone());
            effects.push(Effect::PutUser(Box::new(User {
                display,
                email,
                avatar,
                disabled: line.disabled,
                ..user.clone()
            })));
            effects.extend(
                line.source_id
                    .clone()
                    .map(|source| import_record(&community, ImportKind::PersonId, source, user.id.raw())),
            );
            effects.push(import_notes::state(community.id, note(line), community.id.log()));
        }
        if !effects.is_empty() {
            or_unavailable(store.apply(&effects).await)?;
            self.communities.changed(changes).await;
        }
        Ok(())
    }
}

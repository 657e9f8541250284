//! People in an export: their names, their mentions and their details; and the community's emoji and picture.
//!
//! In a whole export, a claimed person and their claimant are one person.

use std::collections::{HashMap, HashSet};

use bytes::Bytes;
use hubbub_protocol::{
    error::Refusal,
    ids::{Seq, UserId},
    markdown::{Named, named_in},
    message::MessageState,
    names::shows_nothing,
};
use hubbub_storage::effect::ImportKind;
use tokio::sync::mpsc;

use super::exporter::Exporter;
use crate::{
    export_names,
    line::{CommunityLine, EmojiLine, Entry, Line, LineFile, PersonLine},
    refusals::or_unavailable,
};

/// Cached names of users, some 100 bytes each; the cache is cleared beyond that.
const REMEMBERED_MAX: usize = 100_000;
/// Accounts read at once.
const PAGE: usize = 1_000;

impl Exporter {
    fn has_named_mentions(&self, message: &MessageState) -> bool {
        message.text.contains('<') && (self.is_whole || message.imported.as_ref().is_some_and(|from| from.mentions))
    }

    /// Loads the names of authors, of those who reacted, and of those who are mentioned.
    pub(super) async fn load_names(&mut self, messages: &[MessageState]) -> Result<(), Refusal> {
        let reacted = messages.iter().flat_map(|message| &message.reactions).flat_map(|reacted| &reacted.users);
        let named = messages
            .iter()
            .filter(|message| self.has_named_mentions(message))
            .flat_map(|message| named_in(&message.text));
        let mentioned: Vec<UserId> =
            named.filter_map(|named| if let Named::User(user) = named { Some(user) } else { None }).collect();
        let polls = messages.iter().filter_map(|message| message.poll.as_deref());
        let mut others: Vec<UserId> = polls.flat_map(|poll| poll.votes()).map(|(user, _)| user).collect();
        others.extend(messages.iter().filter_map(|message| Some(message.forwarded?.by)).chain(mentioned));
        self.load_user_names(messages.iter().map(|message| &message.by).chain(reacted).chain(&others).copied())
            .await
    }

    pub(super) async fn load_user_names(&mut self, people: impl Iterator<Item = UserId>) -> Result<(), Refusal> {
        if self.users.len() > REMEMBERED_MAX {
            self.users.clear();
        }
        let unmet: HashSet<UserId> = people.filter(|user| !self.users.contains_key(user)).collect();
        if unmet.is_empty() {
            return Ok(());
        }
        let mut accounts = or_unavailable(self.store.users(&unmet.into_iter().collect::<Vec<_>>()).await)?;
        let claims: Vec<(UserId, UserId)> = accounts
            .iter()
            .filter_map(|user| Some((user.id, user.claimed_by.filter(|_| self.is_whole)?)))
            .collect();
        if !claims.is_empty() {
            accounts.retain(|user| user.claimed_by.is_none());
            accounts.extend(or_unavailable(
                self.store.users(&claims.iter().map(|(_, user)| *user).collect::<Vec<_>>()).await,
            )?);
        }
        let raw: Vec<u64> = accounts.iter().map(|user| user.id.raw()).collect();
        let imported = or_unavailable(self.store.imported_names(self.community, ImportKind::User, &raw).await)?;
        let own = accounts.iter().filter(|user| self.is_whole && !imported.contains_key(&user.id.raw()));
        let own: Vec<String> = own.map(|user| user.name.clone()).collect();
        let taken = or_unavailable(self.store.imported(self.community, ImportKind::User, &own).await)?;
        let namesakes: Vec<UserId> = taken.values().map(|(user, _)| UserId::from_raw(*user)).collect();
        let namesakes = or_unavailable(self.store.users(&namesakes).await)?;
        for user in accounts {
            let is_taken = |(other, _): &(u64, Seq)| {
                namesakes.iter().any(|one| one.id.raw() == *other && one.claimed_by.is_none())
            };
            let name = match imported.get(&user.id.raw()) {
                Some(name) => name.clone(),
                None if taken.get(&user.name).is_some_and(is_taken) => format!("{} ({})", user.name, user.id),
                None => user.name,
            };
            self.people.insert(user.id);
            self.users.insert(user.id, name);
        }
        let claimed: Vec<(UserId, String)> =
            claims.into_iter().map(|(person, user)| (person, self.user(user))).collect();
        self.users.extend(claimed);
        Ok(())
    }

    pub(super) fn user(&self, id: UserId) -> String {
        // A deleted account's id is used as its name, so that its messages keep a common author.
        self.users.get(&id).cloned().unwrap_or_else(|| id.to_string())
    }

    /// Replaces the ids of mentioned people and rooms with their names in the archive.
    pub(super) fn name_mentions(&self, message: &MessageState, line: &mut Line) {
        for named in if self.has_named_mentions(message) { named_in(&message.text) } else { Vec::new() } {
            let (sign, id, name) = match named {
                Named::User(user) => ('@', user.to_string(), self.users.get(&user)),
                Named::Room(room) => ('#', room.to_string(), self.labels.get(&room)),
            };
            let Some(entry) = name.map(|name| format!("{sign}{name}")) else { continue };
            line.text = line.text.replace(&format!("<{sign}{id}>"), &format!("<{entry}>"));
            line.mentions.push(entry);
        }
        line.mentions.sort();
        line.mentions.dedup();
    }

    async fn picture(&mut self, id: Option<&str>, out: &mpsc::Sender<Bytes>) -> Result<Option<LineFile>, Refusal> {
        let Some(id) = id.and_then(|id| id.parse().ok()) else { return Ok(None) };
        // The picture's original file name was never meant to be public.
        Ok(self.write_file(id, out).await?.map(|file| LineFile {
            name: "picture".to_owned(),
            description: None,
            ..file
        }))
    }

    /// Notes the members, and those imported people who have details, as people of the export.
    async fn load_members(&mut self) -> Result<(), Refusal> {
        let described = or_unavailable(self.store.all_imported(self.community, ImportKind::PersonId).await)?;
        let mut people: Vec<UserId> = described.into_iter().map(|(_, user)| UserId::from_raw(user)).collect();
        let mut after = None;
        while self.is_whole
            && let page = or_unavailable(self.store.member_grants(self.community, after, PAGE).await)?
            && let Some((last, _)) = page.last()
        {
            after = Some(*last);
            people.extend(page.iter().map(|(user, _)| *user));
        }
        for some in people.chunks(PAGE) {
            self.load_user_names(some.iter().copied()).await?;
        }
        Ok(())
    }

    async fn nicknames(&self) -> Result<HashMap<UserId, String>, Refusal> {
        let (mut nicknames, mut after) = (HashMap::new(), None);
        while let page = or_unavailable(self.store.members(self.community, after, PAGE).await)?
            && let Some((last, _)) = page.last()
        {
            after = Some(last.user);
            nicknames.extend(page.into_iter().filter_map(|(member, _)| Some((member.user, member.nickname?))));
        }
        Ok(nicknames)
    }

    async fn person_lines(
        &mut self,
        except: Option<UserId>,
        out: &mpsc::Sender<Bytes>,
    ) -> Result<Vec<PersonLine>, Refusal> {
        self.load_members().await?;
        let mut nicknames = self.nicknames().await?;
        let mut lines = Vec::new();
        for some in
            self.people.iter().copied().filter(|user| Some(*user) != except).collect::<Vec<_>>().chunks(PAGE)
        {
            self.load_user_names(some.iter().copied()).await?;
            let raw: Vec<u64> = some.iter().map(|user| user.raw()).collect();
            let mut sources =
                or_unavailable(self.store.imported_names(self.community, ImportKind::PersonId, &raw).await)?;
            for user in or_unavailable(self.store.users(some).await)?
                .into_iter()
                .filter(|user| self.is_whole || user.imported)
                .collect::<Vec<_>>()
            {
                let person = self.user(user.id);
                // A removed name is replaced with the account's.
                let has_name = person != user.name;
                let line = PersonLine {
                    display: Some(user.display).filter(|display| *display != person && !shows_nothing(&person)),
                    nickname: nicknames.remove(&user.id),
                    bio: user.profile.bio,
                    pronouns: user.profile.pronouns,
                    time_zone: user.profile.time_zone,
                    // A member gave their address to the installation, not to the community.
                    email: user.email.filter(|_| self.private && user.imported),
                    bot: user.bot,
                    disabled: user.disabled,
                    avatar: self.picture(user.avatar.as_deref(), out).await?,
                    source_id: if user.imported {
                        sources.remove(&user.id.raw()).filter(|_| has_name)
                    } else {
                        Some(export_names::source(&user.id))
                    },
                    person,
                };
                let is_plain = line == PersonLine { person: line.person.clone(), ..PersonLine::default() };
                lines.extend((self.is_whole || !is_plain).then_some(line));
            }
        }
        lines.sort_by(|one, other| one.person.cmp(&other.person));
        Ok(lines)
    }

    /// The lines before those of rooms: the community, its people and its emoji.
    pub(super) async fn head_lines(&mut self, out: &mpsc::Sender<Bytes>) -> Result<Vec<Entry>, Refusal> {
        let community = or_unavailable(self.store.community(self.community).await)?
            .ok_or_else(|| Refusal::not_found("community"))?;
        // Omit an inactive owner, or each round trip would add one more person.
        let silent_owner = Some(community.owner).filter(|owner| !self.people.contains(owner));
        let mut lines: Vec<Entry> = self
            .person_lines(silent_owner, out)
            .await?
            .into_iter()
            .map(|line| Entry::Person(Box::new(line)))
            .collect();
        if !self.is_whole {
            return Ok(lines);
        }
        let avatar = self.picture(community.avatar.as_deref(), out).await?;
        lines.insert(0, Entry::Community(Box::new(CommunityLine { description: community.description, avatar })));
        for emoji in or_unavailable(self.store.policy(self.community).await)?.emoji {
            let image = self.picture(emoji.image.as_deref(), out).await?;
            lines.push(Entry::Emoji(Box::new(EmojiLine { emoji: emoji.name, image })));
        }
        Ok(lines)
    }
}

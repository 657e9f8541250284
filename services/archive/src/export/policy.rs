//! A community's roles and rules for a whole export, in an order that does not depend on ids.

use std::collections::{HashMap, HashSet};

use hubbub_protocol::{
    automod::AutomodSettings,
    error::Refusal,
    ids::{RoleId, RoomId, UserId},
    permissions::Permissions,
    rest::{FileRules, Welcome},
    roles::{Overwrite, Role, SubjectKind},
};
use hubbub_storage::{
    NoteFilter,
    integrations::IntegrationKind,
    metadata::{Note, Policy, Room},
};

use super::exporter::Exporter;
use crate::{
    line::{EVERYONE, LineNote, LineOverwrite, LineSubject, PolicyLine},
    refusals::or_unavailable,
};

/// Members or notes read at once.
const PAGE: usize = 1_000;

/// The roles and members that policy lines can refer to.
struct Subjects {
    roles: HashMap<RoleId, String>,
    /// Incoming webhooks, and the owner unless exported as a person.
    left_out: HashSet<UserId>,
}

impl Subjects {
    fn role_names(&self, ids: &[RoleId]) -> Vec<String> {
        let mut names: Vec<String> = ids.iter().filter_map(|id| self.roles.get(id)).cloned().collect();
        names.sort();
        names
    }
}

fn role_line(role: &Role) -> PolicyLine {
    let Role {
        id: _,
        name,
        permissions,
        colour,
        position,
        listed_separately,
        mentionable,
        needs_second_factor,
        self_assignable,
    } = role.clone();
    PolicyLine::Role {
        name,
        permissions,
        colour,
        position,
        listed_separately,
        mentionable,
        needs_second_factor,
        self_assignable,
    }
}

impl Exporter {
    /// The lines that end a whole export. Call it once the messages are read, and before the people are listed.
    pub(super) async fn policy_lines(&mut self) -> Result<Vec<PolicyLine>, Refusal> {
        let (store, id) = (self.store.clone(), self.community);
        let community =
            or_unavailable(store.community(id).await)?.ok_or_else(|| Refusal::not_found("community"))?;
        let policy = or_unavailable(store.policy(id).await)?;
        let integrations = or_unavailable(store.integrations(id).await)?;
        let webhooks = integrations.iter().filter(|one| matches!(one.kind, IntegrationKind::Incoming { .. }));
        // First, since an owner who has written a note is a person of the export.
        let notes = self.note_lines().await?;
        let silent_owner = Some(community.owner).filter(|owner| !self.people.contains(owner));
        let roles = policy.roles.iter().map(|role| (role.id, role.name.clone()));
        let subjects = Subjects {
            roles: roles.chain([(id.everyone(), EVERYONE.to_owned())]).collect(),
            left_out: webhooks.map(|one| one.user()).chain(silent_owner).collect(),
        };

        let mut lines = Vec::new();
        if community.member_permissions != Permissions::MEMBER {
            lines.push(PolicyLine::Everyone { permissions: community.member_permissions });
        }
        lines.extend(policy.roles.iter().map(role_line));
        lines.extend(self.member_lines(&subjects).await?);
        let mut categories: Vec<_> = policy.categories.iter().collect();
        categories.sort_by_key(|category| &category.name);
        for category in categories {
            let overwrites = self.overwrites(&category.overwrites, &subjects).await?;
            lines.push(PolicyLine::Category { name: category.name.clone(), overwrites });
        }
        lines.extend(self.room_policy_lines(&policy, &subjects).await?);
        lines.extend(self.thread_lines().await?);
        lines.extend(self.rule_lines(policy, &subjects));
        lines.extend(notes);
        Ok(lines)
    }

    async fn member_lines(&mut self, subjects: &Subjects) -> Result<Vec<PolicyLine>, Refusal> {
        let (mut members, mut after) = (Vec::new(), None);
        while let mut page = or_unavailable(self.store.member_grants(self.community, after, PAGE).await)?
            && let Some((last, _)) = page.last()
        {
            after = Some(*last);
            page.retain(|(user, grants)| {
                (!grants.roles.is_empty() || grants.personal != Permissions::NONE)
                    && !subjects.left_out.contains(user)
            });
            self.load_user_names(page.iter().map(|(user, _)| *user)).await?;
            members.extend(page.into_iter().map(|(user, grants)| (self.user(user), grants)));
        }
        members.sort_by(|one, other| one.0.cmp(&other.0));
        let lines = members.into_iter().map(|(name, grants)| PolicyLine::Member {
            name,
            roles: subjects.role_names(&grants.roles),
            permissions: grants.personal,
        });
        Ok(lines.collect())
    }

    async fn overwrites(&mut self, all: &[Overwrite], subjects: &Subjects) -> Result<Vec<LineOverwrite>, Refusal> {
        let mut lines = Vec::new();
        for &Overwrite { id, kind, allow, deny } in all {
            let user = UserId::from_raw(id.raw());
            let of = match kind {
                SubjectKind::Role => {
                    subjects.roles.get(&RoleId::from_raw(id.raw())).cloned().map(LineSubject::Role)
                }
                SubjectKind::Member if subjects.left_out.contains(&user) => None,
                SubjectKind::Member if or_unavailable(self.store.member(self.community, user).await)?.is_none() => {
                    None
                }
                SubjectKind::Member => {
                    self.load_user_names(std::iter::once(user)).await?;
                    Some(LineSubject::Member(self.user(user)))
                }
            };
            lines.extend(of.map(|of| LineOverwrite { of, allow, deny }));
        }
        lines.sort_by(|one, other| one.of.cmp(&other.of));
        Ok(lines)
    }

    async fn room_policy_lines(
        &mut self,
        policy: &Policy,
        subjects: &Subjects,
    ) -> Result<Vec<PolicyLine>, Refusal> {
        // Read again, since `self.rooms` shows every restricted room as private.
        let mut rooms = or_unavailable(self.store.rooms_of(self.community, false).await)?;
        rooms.retain(|room| self.labels.contains_key(&room.id));
        rooms.sort_by_key(|room| self.label(room.id));
        let mut lines = Vec::new();
        for Room { id, private, category, overwrites, tags, require_tag, link_previews, auto_archive_s, .. } in
            rooms
        {
            let overwrites = self.overwrites(&overwrites, subjects).await?;
            let category = category.and_then(|name| policy.category(&name));
            let has_access_rules = !overwrites.is_empty()
                || category.is_some_and(|category| !category.overwrites.is_empty())
                || self.rooms.get(&id).is_some_and(|exported| exported.private != private);
            if has_access_rules || !tags.is_empty() || require_tag || link_previews || auto_archive_s.is_some() {
                let name = self.label(id);
                lines.push(PolicyLine::Room {
                    name,
                    private,
                    overwrites,
                    tags,
                    require_tag,
                    link_previews,
                    auto_archive_s,
                });
            }
        }
        Ok(lines)
    }

    async fn thread_lines(&self) -> Result<Vec<PolicyLine>, Refusal> {
        let marked = self.rooms.values().filter(|room| !room.tags.is_empty() || room.locked || room.solved);
        let mut threads: Vec<_> =
            marked.filter_map(|room| Some(((self.label(room.parent?.room), self.thread(room.id)), room))).collect();
        threads.sort_by(|one, other| one.0.cmp(&other.0));
        let mut lines = Vec::with_capacity(threads.len());
        for ((room, thread), &Room { id, ref tags, locked, solved, answer, .. }) in threads {
            let answer = match answer {
                Some(seq) => Some(self.id_at(id, seq).await?),
                None => None,
            };
            lines.push(PolicyLine::Thread { room, thread, tags: tags.clone(), locked, solved, answer });
        }
        Ok(lines)
    }

    /// Notes and warnings, the oldest first.
    async fn note_lines(&mut self) -> Result<Vec<PolicyLine>, Refusal> {
        let (mut lines, mut after) = (Vec::new(), None);
        while let page = or_unavailable(self.store.notes(NoteFilter::In(self.community), after, PAGE).await)?
            && let Some(last) = page.last()
        {
            after = Some(last.id);
            let people: Vec<UserId> = page.iter().flat_map(|note| note.by.into_iter().chain([note.user])).collect();
            self.load_user_names(people.into_iter()).await?;
            for Note { user, is_warning: warning, by, text, created_at, acknowledged_at, .. } in page {
                let (about, by) = (self.user(user), by.map(|by| self.user(by)));
                lines.push(PolicyLine::Note {
                    note: LineNote { about, by, warning, text, created_at, acknowledged_at },
                });
            }
        }
        Ok(lines)
    }

    fn rule_lines(&self, policy: Policy, subjects: &Subjects) -> Vec<PolicyLine> {
        let labels = |rooms: &[RoomId]| -> Vec<String> {
            rooms.iter().filter_map(|room| self.labels.get(room)).cloned().collect()
        };
        let mut lines = Vec::new();
        for rule in policy.automod.into_iter().map(|rule| rule.settings) {
            let (exempt_roles, mut exempt_rooms) =
                (subjects.role_names(&rule.exempt_roles), labels(&rule.exempt_rooms));
            exempt_rooms.sort();
            let rule = AutomodSettings { exempt_roles: Vec::new(), exempt_rooms: Vec::new(), ..rule };
            lines.push(PolicyLine::Automod { rule, exempt_roles, exempt_rooms });
        }
        if policy.welcome != Welcome::default() {
            let Welcome { text, rules, rooms } = policy.welcome;
            lines.push(PolicyLine::Welcome { text, rules, rooms: labels(&rooms) });
        }
        if policy.file_rules != FileRules::default() {
            lines.push(PolicyLine::Files { rules: policy.file_rules });
        }
        lines
    }
}

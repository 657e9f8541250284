//! All members of a community in 16 bytes each, with their roles, to list those who can see a room without a query.
//!
//! Members with the same grants form a class, so permissions are computed once for each class and not for each member.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet, HashMap},
    ops::Range,
    sync::Arc,
};

use hubbub_protocol::{
    ids::{RoleId, UserId},
    rest::MemberGroup,
    roles::Role,
};
use hubbub_storage::{
    members::Grants,
    metadata::{Member, Room},
};

use crate::permissions::MemberContext;

/// The members of one community.
#[derive(Debug, Default)]
pub struct Roster {
    /// Sorted by user, each with an index into `classes`.
    members: Vec<(UserId, usize)>,
    classes: Vec<Grants>,
    class_of: HashMap<Grants, usize>,
}

/// A part of a member list.
#[derive(Debug, PartialEq, Eq)]
pub struct RosterWindow {
    pub groups: Vec<MemberGroup>,
    pub users: Vec<UserId>,
}

impl Roster {
    pub fn count(&self) -> usize {
        self.members.len()
    }

    /// Adds, changes or, without grants, removes a member.
    pub(super) fn set(&mut self, user: UserId, grants: Option<Grants>) {
        let class = grants.map(|grants| {
            *self.class_of.entry(grants).or_insert_with_key(|grants| {
                self.classes.push(grants.clone());
                self.classes.len() - 1
            })
        });
        let is_last = self.members.last().is_none_or(|(last, _)| *last < user);
        let place = if is_last { Err(self.members.len()) } else { self.place_of(user) };
        match (place, class) {
            (Ok(at), Some(class)) => self.members[at].1 = class,
            (Ok(at), None) => _ = self.members.remove(at),
            (Err(at), Some(class)) => self.members.insert(at, (user, class)),
            (Err(_), None) => {}
        }
    }

    fn place_of(&self, user: UserId) -> Result<usize, usize> {
        self.members.binary_search_by_key(&user, |(member, _)| *member)
    }

    /// How many members each role has, without that of everyone.
    pub fn role_counts(&self) -> HashMap<RoleId, u64> {
        let mut sizes = vec![0; self.classes.len()];
        self.members.iter().for_each(|(_, class)| sizes[*class] += 1);
        let mut counts = HashMap::new();
        for (class, size) in self.classes.iter().zip(sizes) {
            class.roles.iter().for_each(|role| *counts.entry(*role).or_default() += size);
        }
        counts
    }

    /// The grants of the members among `named`, and once each of the grants that any other member has.
    pub fn samples(&self, named: &BTreeSet<UserId>) -> Vec<(UserId, Grants)> {
        let mut seen = vec![false; self.classes.len()];
        let members = self.members.iter();
        let samples =
            members.filter(|(user, class)| named.contains(user) || !std::mem::replace(&mut seen[*class], true));
        samples.map(|(user, class)| (*user, self.classes[*class].clone())).collect()
    }

    /// The members who have one of `roles`.
    pub fn holders(&self, roles: &[RoleId]) -> Vec<UserId> {
        let holds: Vec<bool> =
            self.classes.iter().map(|class| class.roles.iter().any(|role| roles.contains(role))).collect();
        self.members.iter().filter(|(_, class)| holds[*class]).map(|(user, _)| *user).collect()
    }

    /// The positions `range` of the list of those who can see `room`, which is not a thread. A member stands under the
    /// highest role that is listed separately. `context` is that of any user, and `listed` is the room's own member
    /// list.
    pub fn window(
        &self,
        context: &MemberContext,
        room: &Room,
        listed: &BTreeSet<UserId>,
        range: Range<u64>,
    ) -> RosterWindow {
        let mut roles: Vec<&Role> = context.policy.roles.iter().filter(|role| role.listed_separately).collect();
        roles.sort_by_key(|role| (Reverse(role.position), role.id));
        let group_of = |user: UserId, grants: &Grants| {
            let member = Member {
                roles: grants.roles.clone(),
                extra_permissions: grants.personal,
                ..Member::new(context.community.id, user, context.now)
            };
            let sees = MemberContext { user, member: Some(Arc::new(member)), ..context.clone() }
                .sees(room, listed.contains(&user));
            sees.then(|| roles.iter().position(|role| grants.roles.contains(&role.id)).unwrap_or(roles.len()))
        };
        // No account has the id 0, so nothing that names a user applies to it.
        let of_class: Vec<Option<usize>> =
            self.classes.iter().map(|grants| group_of(UserId::from_raw(0), grants)).collect();
        let named = room.overwrites.iter().map(|overwrite| UserId::from_raw(overwrite.id.raw()));
        let named = named.chain(listed.iter().copied()).chain([context.community.owner]);
        let places = named.filter_map(|user| self.place_of(user).ok());
        let exceptions: BTreeMap<usize, Option<usize>> =
            places.map(|at| (at, group_of(self.members[at].0, &self.classes[self.members[at].1]))).collect();
        let viewers = || {
            let mut exceptions = exceptions.iter().peekable();
            let of_class = &of_class;
            self.members.iter().enumerate().filter_map(move |(at, (user, class))| {
                let group =
                    exceptions.next_if(|(place, _)| **place == at).map_or(of_class[*class], |(_, group)| *group);
                Some((*user, group?))
            })
        };

        let mut counts = vec![0; roles.len() + 1];
        viewers().for_each(|(_, group)| counts[group] += 1);
        let mut next: Vec<u64> =
            counts.iter().scan(0, |start, count| Some(std::mem::replace(start, *start + count))).collect();
        let mut found = BTreeMap::new();
        for (user, group) in viewers() {
            if range.contains(&next[group]) {
                found.insert(next[group], user);
            }
            next[group] += 1;
        }
        let headings = roles.iter().map(|role| Some(role.id)).chain([None]);
        let groups =
            headings.zip(counts).filter(|(_, count)| *count > 0).map(|(role, count)| MemberGroup { role, count });
        RosterWindow { groups: groups.collect(), users: found.into_values().collect() }
    }
}

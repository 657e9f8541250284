//! Conditions other than text: the reader's access, and the query's filters.
//!
//! The same code checks indexed and in-memory messages, through [`Facts`].

use std::{
    collections::HashSet,
    hash::{BuildHasherDefault, Hasher},
    ops::Range,
};

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    shard::ShardBits,
    time::Timestamp,
};

use crate::{
    document::{Document, EVERYONE},
    query::FilterKind,
    request::Request,
};

/// A message's metadata. Each field is read on demand.
pub(crate) trait Facts {
    fn room(&self) -> RoomId;
    fn seq(&self) -> Seq;
    /// The room that governs access to it.
    fn scope(&self) -> RoomId;
    fn ts(&self) -> Timestamp;
    fn by(&self) -> UserId;
    /// A bit for each attribute.
    fn attributes(&self) -> u64;
    /// Whether it mentions that user, or [`EVERYONE`].
    fn mentions(&self, whom: u64) -> bool;
}

impl Facts for Document {
    fn room(&self) -> RoomId {
        self.key.0
    }
    fn seq(&self) -> Seq {
        self.key.1
    }
    fn scope(&self) -> RoomId {
        self.scope
    }
    fn ts(&self) -> Timestamp {
        self.ts
    }
    fn by(&self) -> UserId {
        self.by
    }
    fn attributes(&self) -> u64 {
        self.attributes
    }
    fn mentions(&self, whom: u64) -> bool {
        self.mentions.contains(&whom)
    }
}

/// A fast hasher: one multiplication mixes an id well enough.
#[derive(Debug, Default, Clone)]
pub(crate) struct IdHasher(u64);

impl Hasher for IdHasher {
    fn write(&mut self, bytes: &[u8]) {
        for byte in bytes {
            self.write_u64(u64::from(*byte));
        }
    }
    fn write_u64(&mut self, id: u64) {
        let mixed = (self.0 ^ id).wrapping_mul(0x9E37_79B9_7F4A_7C15);
        self.0 = mixed ^ (mixed >> 32);
    }
    fn finish(&self) -> u64 {
        self.0
    }
}

/// A set of ids or keys that is probed for each message.
pub(crate) type IdSet<T> = HashSet<T, BuildHasherDefault<IdHasher>>;

#[derive(Debug)]
pub(crate) struct Conditions {
    readable: IdSet<RoomId>,
    shards: Option<(ShardBits, Vec<Range<u32>>)>,
    /// Groups of alternatives: one match in each group is enough.
    pub(crate) any_of: [Vec<FilterKind>; 3],
    all_of: Vec<FilterKind>,
    none_of: Vec<FilterKind>,
}

impl Conditions {
    /// The conditions of `request`.
    pub(crate) fn of(request: &Request, bits: ShardBits) -> Self {
        let mut conditions = Self {
            readable: request.scope.rooms().iter().copied().collect(),
            shards: (!request.shards.is_empty()).then(|| (bits, request.shards.clone())),
            any_of: Default::default(),
            all_of: Vec::new(),
            none_of: Vec::new(),
        };
        for filter in &request.query.filters {
            let filters = match filter.kind {
                _ if filter.excluded => &mut conditions.none_of,
                FilterKind::From(_) => &mut conditions.any_of[0],
                FilterKind::In(_) => &mut conditions.any_of[1],
                FilterKind::During(..) => &mut conditions.any_of[2],
                _ => &mut conditions.all_of,
            };
            filters.push(filter.kind);
        }
        conditions
    }

    /// The rooms that may be read.
    pub(crate) const fn readable(&self) -> &IdSet<RoomId> {
        &self.readable
    }

    /// Whether the message is readable and passes the filters.
    pub(crate) fn accept(&self, facts: &impl Facts) -> bool {
        self.readable.contains(&facts.scope())
            && self.any_of.iter().all(|any| any.is_empty() || any.iter().any(|filter| holds(filter, facts)))
            && self.all_of.iter().all(|filter| holds(filter, facts))
            && !self.none_of.iter().any(|filter| holds(filter, facts))
            && self.shards.as_ref().is_none_or(|(bits, ranges)| {
                let shard = bits.shard_of(facts.room()).0;
                ranges.iter().any(|range| range.contains(&shard))
            })
    }
}

fn holds(filter: &FilterKind, facts: &impl Facts) -> bool {
    match filter {
        FilterKind::From(user) => facts.by() == *user,
        FilterKind::In(room) => facts.room() == *room || facts.scope() == *room,
        FilterKind::During(from, until) => (*from..*until).contains(&facts.ts()),
        FilterKind::Before(time) => facts.ts() < *time,
        FilterKind::After(time) => facts.ts() >= *time,
        FilterKind::Mentions(user) => facts.mentions(user.raw()),
        FilterKind::MentionsAny(users) => users.iter().any(|user| facts.mentions(user.raw())),
        FilterKind::MentionsEveryone => facts.mentions(EVERYONE),
        FilterKind::Has(attribute) => facts.attributes() & attribute.bit() != 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::query::{Attribute, Filter, Query};

    fn document(room: u64, scope: u64, by: u64, ts: i64) -> Document {
        Document {
            key: (RoomId::from_raw(room), Seq(1)),
            scope: RoomId::from_raw(scope),
            conversation: RoomId::from_raw(room),
            has_title: false,
            ts: Timestamp(ts),
            by: UserId::from_raw(by),
            attributes: Attribute::Link.bit(),
            mentions: vec![7, EVERYONE],
            tokens: Vec::new(),
        }
    }

    #[test]
    fn author_filters_are_ored_and_others_anded() {
        let accepts = |filters: &[(bool, FilterKind)]| {
            let filters =
                filters.iter().map(|(excluded, kind)| Filter { excluded: *excluded, kind: *kind }).collect();
            let scope = [RoomId::from_raw(2)].into_iter().collect();
            let request = Request::new(Query { filters, ..Query::default() }, scope, 10);
            Conditions::of(&request, ShardBits::new(4)).accept(&document(1, 2, 3, 1_000))
        };
        let from = |user| (false, FilterKind::From(UserId::from_raw(user)));
        let mentions = |user| (false, FilterKind::Mentions(UserId::from_raw(user)));
        assert!(accepts(&[from(3), from(4)]) && !accepts(&[from(4)]));
        assert!(accepts(&[mentions(7)]) && !accepts(&[mentions(7), mentions(8)]));
        assert!(accepts(&[(false, FilterKind::In(RoomId::from_raw(2)))]), "a thread belongs to its room");
        assert!(!accepts(&[(true, FilterKind::Has(Attribute::Link))]));
        let (early, late) = (Timestamp(1_000), Timestamp(1_001));
        assert!(accepts(&[(false, FilterKind::After(early)), (false, FilterKind::Before(late))]));
        assert!(!accepts(&[(false, FilterKind::Before(early))]));
        assert!(accepts(&[(false, FilterKind::During(late, late)), (false, FilterKind::During(early, late))]));
    }

    #[test]
    fn unreadable_messages_are_rejected() {
        let request = Request::new(Query::default(), [RoomId::from_raw(1)].into_iter().collect(), 10);
        let conditions = Conditions::of(&request, ShardBits::new(4));
        assert!(conditions.accept(&document(1, 1, 3, 0)) && !conditions.accept(&document(1, 2, 3, 0)));
        let elsewhere = Request { shards: vec![0..0], ..request };
        assert!(!Conditions::of(&elsewhere, ShardBits::new(4)).accept(&document(1, 1, 3, 0)));
    }
}

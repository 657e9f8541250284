//! The members' roles in an evening, and the schedule of their actions.
//!
//! The plan depends on nothing but its arguments, so every server gets the same evening.

use std::time::Duration;

/// The size of a text in bytes, without a mention.
pub(crate) const TEXT_BYTES: usize = 120;
/// The room that is renamed: the first quiet one.
pub(crate) const RENAMED_ROOM: usize = 4;

/// The size of the community. Members and rooms are numbered from 0.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Size {
    pub(crate) members: usize,
    pub(crate) rooms: usize,
    pub(crate) threads: usize,
}

impl Size {
    /// How many members look at a room. They have the lowest numbers, which spreads them evenly over the nodes.
    pub(crate) fn viewers(self) -> usize {
        self.members.div_ceil(10)
    }
}

/// Every tenth room is only for members with the role.
pub(crate) fn is_for_role(room: usize) -> bool {
    room % 10 == 9
}

/// Every fiftieth member has the role from the start.
pub(crate) fn has_role(member: usize) -> bool {
    member % 50 == 1
}

/// A reproducible source of random numbers (splitmix64).
#[derive(Debug)]
pub(crate) struct SplitMix(pub(crate) u64);

impl SplitMix {
    pub(crate) fn below(&mut self, bound: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
        ((mixed ^ (mixed >> 31)) % bound.max(1) as u64) as usize
    }

    /// A room to look at: half choose the first, 30 % one of the next three, and the rest any that they may see.
    pub(crate) fn room(&mut self, rooms: usize, has_role: bool) -> usize {
        let room = match self.below(10) {
            0..5 => 0,
            5..8 => 1 + self.below(3),
            _ => self.below(rooms),
        };
        if is_for_role(room) && !has_role { room - 1 } else { room }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Act {
    /// A viewer types, and then writes in the room on screen.
    Write {
        viewer: usize,
        mentions: Option<usize>,
    },
    ChangeRoom {
        viewer: usize,
    },
    /// A viewer switches to another tab, and back a little later.
    LookAway {
        viewer: usize,
    },
    /// A member closes the page, and opens it again a little later.
    GoAndCome {
        member: usize,
    },
    Rename,
    GiveRole,
}

/// How long the talk lasts, and how much happens in it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Pace {
    pub(crate) seconds: u64,
    pub(crate) messages_per_s: u64,
    /// Mean time for which a viewer stays in a room.
    pub(crate) room_s: u64,
    /// Mean time for which a member stays online.
    pub(crate) visit_s: u64,
    pub(crate) renames: u64,
}

/// Everything that happens in a talk, in order of time.
pub(crate) fn acts(size: Size, pace: Pace, rng: &mut SplitMix) -> Vec<(Duration, Act)> {
    let length = Duration::from_secs(pace.seconds);
    let mut acts = Vec::new();
    // Each action falls at a random moment of its own slot: the count is exact, and the times are uneven.
    let mut spread = |count: u64, act: &dyn Fn(&mut SplitMix) -> Act| {
        for slot in 0..count {
            let share = (slot as f64 + rng.below(1_000) as f64 / 1_000.0) / count as f64;
            acts.push((length.mul_f64(share), act(rng)));
        }
    };
    let turns = |people: usize, every_s: u64| (people as u64 * pace.seconds).div_ceil(every_s);
    spread(pace.seconds * pace.messages_per_s, &|rng| Act::Write {
        viewer: rng.below(size.viewers()),
        mentions: (rng.below(10) == 0).then(|| rng.below(size.members)),
    });
    spread(turns(size.viewers(), pace.room_s), &|rng| Act::ChangeRoom { viewer: rng.below(size.viewers()) });
    spread(turns(size.viewers(), pace.room_s * 5), &|rng| Act::LookAway { viewer: rng.below(size.viewers()) });
    // Member 0 stays, so that somebody can always write.
    spread(turns(size.members, pace.visit_s), &|rng| Act::GoAndCome { member: 1 + rng.below(size.members - 1) });
    spread(pace.renames, &|_| Act::Rename);
    spread(1, &|_| Act::GiveRole);
    acts.sort_by_key(|(at, _)| *at);
    acts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn plan_is_reproducible_with_exact_message_count() {
        let size = Size { members: 5_000, rooms: 100, threads: 0 };
        let pace = Pace { seconds: 20, messages_per_s: 20, room_s: 60, visit_s: 1_800, renames: 1 };
        let planned = acts(size, pace, &mut SplitMix(1));
        assert_eq!(planned, acts(size, pace, &mut SplitMix(1)));
        assert_eq!(planned.iter().filter(|(_, act)| matches!(act, Act::Write { .. })).count(), 400);
        assert!(planned.iter().all(|(at, _)| *at < Duration::from_secs(20)));
    }

    #[test]
    fn room_choice_is_skewed_and_respects_roles() {
        let mut rng = SplitMix(1);
        let rooms: Vec<usize> = (0..1_000).map(|_| rng.room(100, false)).collect();
        assert!((750..850).contains(&rooms.iter().filter(|room| **room < 4).count()));
        assert!(!rooms.into_iter().any(is_for_role));
    }
}

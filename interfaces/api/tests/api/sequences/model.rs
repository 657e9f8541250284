//! What exists, and who may see it. Pure.

use std::collections::{BTreeMap, BTreeSet};

use rand::{RngExt as _, rngs::StdRng, seq::IndexedRandom as _};

use super::step::{Action, Id, Mention, PEOPLE, Place, ROOMS, Who};

/// The marker in one text. `day` counts the `Wait` steps before it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Word {
    pub(super) marker: Id,
    pub(super) by: Who,
    pub(super) day: u32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Message {
    pub(super) by: Who,
    pub(super) place: Place,
    pub(super) seq: u64,
    pub(super) written: u32,
    /// The day on which it came to its place.
    pub(super) arrived: u32,
    /// Empty once it is gone.
    pub(super) words: Vec<Word>,
    /// Earlier versions, which only the log may show.
    pub(super) earlier: Vec<Word>,
    pub(super) mention: Mention,
    /// Whether it has moved since it last mentioned anybody.
    pub(super) is_quiet: bool,
    pub(super) is_forward: bool,
    pub(super) copy_of: Option<Id>,
    pub(super) in_inbox_of: BTreeSet<Who>,
    pub(super) saved_by: BTreeSet<Who>,
    pub(super) read_by: BTreeSet<Who>,
    pub(super) reported_by: BTreeSet<Who>,
}

impl Message {
    pub(super) fn exists(&self) -> bool {
        !self.words.is_empty()
    }
}

/// A room or a thread.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Log {
    pub(super) id: String,
    /// A title that somebody chose, and those before it.
    pub(super) title: Option<Word>,
    pub(super) earlier: Vec<Word>,
    /// The last day on which a message came.
    pub(super) active: Option<u32>,
    pub(super) is_private: bool,
    pub(super) is_published: bool,
    pub(super) is_limited: bool,
    pub(super) guests: BTreeSet<Who>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reader {
    Person(Who),
    /// A member without roles.
    Newcomer,
    Web,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Model {
    pub(super) day: u32,
    pub(super) logs: BTreeMap<Place, Log>,
    /// The ids of deleted rooms, and the former ids of moved threads.
    pub(super) abandoned: Vec<String>,
    pub(super) messages: BTreeMap<Id, Message>,
    pub(super) reasons: Vec<Word>,
    /// What deleted rooms held. It stays in the store, so its authors still get it with their data.
    pub(super) buried: Vec<(Who, Word)>,
    pub(super) banned: BTreeSet<Who>,
    pub(super) erased: BTreeSet<Who>,
    pub(super) nicknamed: BTreeSet<Who>,
}

impl Model {
    pub(super) fn message(&mut self, id: Id) -> &mut Message {
        self.messages.get_mut(&id).expect("the step is allowed")
    }

    pub(super) fn log(&mut self, place: Place) -> &mut Log {
        self.logs.get_mut(&place).expect("the step is allowed")
    }

    pub(super) fn existing(&self) -> impl Iterator<Item = &Message> {
        self.messages.values().filter(|message| message.exists())
    }

    pub(super) fn messages_in(&self, place: Place) -> impl Iterator<Item = &Message> {
        self.existing().filter(move |message| message.place == place)
    }

    pub(super) fn room_of(&self, place: Place) -> Place {
        if let Place::Thread(first) = place { self.messages[&first].place } else { place }
    }

    /// A thread without any message may or may not be kept, so no step relies on it.
    pub(super) fn is_in_use(&self, place: Place) -> bool {
        let is_empty = |first| !self.messages[&first].exists() && self.messages_in(place).next().is_none();
        self.logs.contains_key(&place) && !matches!(place, Place::Thread(first) if is_empty(first))
    }

    pub(super) fn is_member(&self, who: Who) -> bool {
        who != Who::Eve && !self.banned.contains(&who) && !self.erased.contains(&who)
    }

    pub(super) fn sees(&self, reader: Reader, place: Place) -> bool {
        if !self.logs.contains_key(&place) {
            return false;
        }
        let room = self.room_of(place);
        let log = &self.logs[&room];
        let is_open = !log.is_private && room != Place::Club;
        match reader {
            Reader::Person(who) => self.is_member(who) && (who == Who::Ada || is_open || log.guests.contains(&who)),
            Reader::Newcomer => is_open,
            Reader::Web => log.is_published,
        }
    }

    /// Whether anybody can get to read `to` who cannot get to read `from`.
    pub(super) fn is_wider(&self, from: Place, to: Place) -> bool {
        let [from, to] = [from, to].map(|place| &self.logs[&self.room_of(place)]);
        to.is_published && !from.is_published
            || from.is_private && (!to.is_private || !to.guests.is_subset(&from.guests))
    }

    /// Every marker that exists, with its place and whether it is current.
    pub(super) fn markers(&self) -> Vec<(Word, Place, bool)> {
        let mut all = Vec::new();
        let texts = self.existing().map(|message| (message.place, message.words.as_slice(), &message.earlier));
        let titles = self.logs.iter().map(|(place, log)| (*place, log.title.as_slice(), &log.earlier));
        for (place, current, earlier) in texts.chain(titles) {
            all.extend(current.iter().map(|word| (*word, place, true)));
            all.extend(earlier.iter().map(|word| (*word, place, false)));
        }
        all
    }

    /// The markers that a reader may be shown.
    pub(super) fn visible(&self, reader: Reader, with_earlier: bool) -> BTreeSet<Id> {
        let all = self.markers().into_iter();
        let seen = all.filter(|(_, place, is_current)| (*is_current || with_earlier) && self.sees(reader, *place));
        seen.map(|(word, ..)| word.marker).collect()
    }

    pub(super) fn add(&mut self, id: Id, by: Who, place: Place, seq: u64) -> &mut Message {
        let day = self.day;
        self.log(place).active = Some(day);
        self.messages.entry(id).or_insert(Message {
            by,
            place,
            seq,
            written: day,
            arrived: day,
            words: vec![Word { marker: id, by, day }],
            earlier: Vec::new(),
            mention: Mention::Nobody,
            is_quiet: false,
            is_forward: false,
            copy_of: None,
            in_inbox_of: BTreeSet::new(),
            saved_by: BTreeSet::new(),
            read_by: BTreeSet::new(),
            reported_by: BTreeSet::new(),
        })
    }

    /// Puts a message into somebody's inbox, if it can notify them.
    pub(super) fn notify(&mut self, id: Id, who: Who) {
        if self.messages[&id].by != who && self.sees(Reader::Person(who), self.messages[&id].place) {
            self.message(id).in_inbox_of.insert(who);
        }
    }

    pub(super) fn remove_messages(&mut self, goes: impl Fn(&Message) -> bool) {
        let existing = self.messages.values_mut().filter(|message| message.exists());
        existing.filter(|message| goes(message)).for_each(|message| message.words.clear());
    }

    pub(super) fn remove_titles(&mut self, goes: impl Fn(&Word) -> bool) {
        for log in self.logs.values_mut() {
            log.title.take_if(|title| goes(title));
            log.earlier.retain(|title| !goes(title));
        }
    }

    pub(super) fn abandon(&mut self, place: Place) -> Log {
        let log = self.logs.remove(&place).expect("the step is allowed");
        self.abandoned.push(log.id.clone());
        log
    }

    /// Whether the node has to carry this out. Other steps are skipped.
    pub(super) fn allows(&self, action: Action) -> bool {
        let may_write = |who, place| self.is_in_use(place) && self.sees(Reader::Person(who), place);
        let found = |id| self.messages.get(&id).filter(|message| message.exists());
        let may_read = |who, id| found(id).is_some_and(|message| may_write(who, message.place));
        let may_mention = |by, mention| match mention {
            Mention::Nobody => true,
            Mention::Named(who) => who != by && self.is_member(who),
            Mention::Everyone => by == Who::Ada,
        };
        let is_private = |room| self.logs.get(&room).map(|log| log.is_private);
        let has_thread = |id| self.is_in_use(Place::Thread(id));
        match action {
            Action::Send(who, place, mention) => may_write(who, place) && may_mention(who, mention),
            Action::SendAlso(who, id) => {
                may_write(who, Place::Thread(id)) && self.messages[&id].place != Place::Forum
            }
            Action::Reply(who, id) | Action::Save(who, id) => may_read(who, id),
            Action::Post(who) => may_write(who, Place::Forum),
            Action::Edit(id, mention) => found(id).is_some_and(|message| {
                !message.is_forward && may_read(message.by, id) && may_mention(message.by, mention)
            }),
            Action::Delete(id) => found(id).is_some(),
            Action::Forward(who, id, to) => may_read(who, id) && may_write(who, to),
            Action::Thread(who, id, _) => {
                may_read(who, id) && ROOMS.contains(&self.messages[&id].place) && !has_thread(id)
            }
            Action::Move(id, to) => {
                (found(id).is_some() || has_thread(id))
                    && self.is_in_use(to)
                    && ![self.messages[&id].place, Place::Thread(id)].contains(&to)
            }
            Action::Rename(id) => has_thread(id),
            Action::Solve(id) => has_thread(id) && may_write(self.messages[&id].by, Place::Thread(id)),
            Action::Report(who, id) => may_read(who, id) && self.messages[&id].by != who,
            Action::Read(who, place) => may_write(who, place),
            Action::Nickname(who) => self.is_member(who) && !self.nicknamed.contains(&who),
            Action::TogglePrivate(room) => room != Place::Club && self.is_in_use(room),
            Action::TogglePublished(room) | Action::Import(room) => {
                room != Place::Club && is_private(room) == Some(false)
            }
            Action::ToggleGuest(who, room) => {
                who != Who::Ada && self.is_member(who) && is_private(room) == Some(room != Place::Club)
            }
            Action::DeleteRoom(room) | Action::Retention(room) => self.is_in_use(room),
            Action::Ban(who) => who != Who::Ada && self.is_member(who),
            Action::Return(who) => self.banned.contains(&who) && !self.erased.contains(&who),
            Action::Erase(who, _) => who != Who::Ada && !self.erased.contains(&who),
            Action::Wait | Action::Export => true,
        }
    }

    /// A step that is allowed. Features meet only on the same message, so there are few, and removals come late.
    pub(super) fn choose(&self, dice: &mut StdRng, number: Id) -> Action {
        let (ids, places) =
            (Vec::from_iter(self.messages.keys().copied()), Vec::from_iter(self.logs.keys().copied()));
        let writing = if self.existing().count() < 3 { 3 } else { 1 };
        let late = number / 4;
        loop {
            let who = PEOPLE[[0, 1, 1, 1, 2][dice.random_range(0..5)]];
            let [id, first] = [(); 2].map(|()| ids.choose(dice).copied().unwrap_or_default());
            let place = places.choose(dice).copied().unwrap_or(Place::General);
            let home = self.messages.get(&id).map(|message| message.place).filter(|home| ROOMS.contains(home));
            let any = ROOMS[dice.random_range(0..ROOMS.len())];
            let room = home.filter(|_| dice.random()).unwrap_or(any);
            let named = Mention::Named(PEOPLE[dice.random_range(0..PEOPLE.len())]);
            let mention = [Mention::Nobody, named, named, Mention::Everyone][dice.random_range(0..4)];
            let choices = [
                (8 * writing, Action::Send(who, place, mention)),
                (24, Action::Send(who, Place::Thread(first), mention)),
                (24, Action::SendAlso(who, id)),
                (3, Action::Reply(who, id)),
                (2 * writing, Action::Post(who)),
                (16, Action::Edit(id, mention)),
                (6, Action::Delete(id)),
                (6, Action::Forward(who, id, place)),
                (30, Action::Thread(who, id, dice.random())),
                (16, Action::Move(id, place)),
                (12, Action::Move(id, Place::Thread(first))),
                (8, Action::Rename(id)),
                (4, Action::Solve(id)),
                (6, Action::Save(who, id)),
                (10, Action::Report(who, id)),
                (2, Action::Read(who, place)),
                (2, Action::Nickname(who)),
                (2, Action::TogglePrivate(room)),
                (1, Action::TogglePublished(room)),
                (8, Action::ToggleGuest(who, any)),
                (late, Action::DeleteRoom(any)),
                (2 * late, Action::Ban(who)),
                (8, Action::Return(who)),
                (2 * late, Action::Erase(who, dice.random_ratio(3, 4))),
                (if self.day == 0 && number > 2 { 10 } else { 2 }, Action::Wait),
                (if self.day == 0 { 1 } else { 8 }, Action::Retention(room)),
                (2, Action::Import(room)),
                (late / 4, Action::Export),
            ];
            let (_, action) = *choices.choose_weighted(dice, |(weight, _)| *weight).expect("some have a weight");
            if self.allows(action) {
                return action;
            }
        }
    }
}

//! Prepares messages for display: their threads, what they reply to, and the names in them.

use std::{collections::HashMap, sync::Arc};

use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, Seq, UserId},
    markdown::{Inline, visit},
    message::MessageState,
};
use hubbub_storage::metadata::User;

use super::{
    facts::read,
    markup::Names,
    message::{ShownMessage, is_shown},
    people::named,
    source::{Place, Source},
};

/// People and rooms that one page names.
const NAMES_MAX: usize = 200;

impl Source<'_> {
    /// Prepares messages for display, from a log whose page is at `path`.
    pub(super) async fn shown_messages(
        &mut self,
        states: Vec<MessageState>,
        length_max: usize,
        path: &str,
    ) -> Result<Vec<ShownMessage>, Refusal> {
        let states: Vec<MessageState> = states.into_iter().filter(is_shown).collect();
        let gone = self.answered_and_gone(&states).await?;
        let threads: Vec<RoomId> = states.iter().filter_map(|state| Some(state.thread.as_ref()?.0)).collect();
        let mut replies = self.replies(&threads).await?.into_iter();
        let mut messages = Vec::with_capacity(states.len());
        for state in states {
            let mut thread = None;
            if let Some((id, _)) = &state.thread
                && let Some(replies) = replies.next().filter(|replies| *replies > 0)
                && let Some(room) = self.facts.room(self.metadata_cache(), *id).await?
            {
                thread = Some((self.thread_link(path, &room, Some(&state)).await?, replies));
            }
            messages.push(ShownMessage::new(state, length_max, path, thread, &gone));
        }
        Ok(messages)
    }

    /// The messages that `states` reply to and that have no page.
    async fn answered_and_gone(&mut self, states: &[MessageState]) -> Result<Vec<Seq>, Refusal> {
        let answered = states.iter().filter_map(|state| state.reply_to);
        let elsewhere = distinct(answered.filter(|seq| states.iter().all(|state| state.seq != *seq)).collect());
        let Some(log) = states.first().map(|state| state.room).filter(|_| !elsewhere.is_empty()) else {
            return Ok(Vec::new());
        };
        let seen = self.head(log).await?;
        self.depends_on(log, seen, &elsewhere);
        let mut gone = Vec::new();
        for seq in elsewhere {
            let state = read(self.app.store().message(log, seq).await)?;
            if !state.as_ref().is_some_and(is_shown) && self.path_after_moves(log, seq).await?.is_none() {
                gone.push(seq);
            }
        }
        Ok(gone)
    }

    /// The reply count of each thread.
    pub(super) async fn replies(&self, threads: &[RoomId]) -> Result<Vec<u64>, Refusal> {
        if threads.is_empty() {
            return Ok(Vec::new());
        }
        let counts = read(self.app.store().counts(threads).await)?;
        Ok(counts.into_iter().map(|(replies, _)| replies).collect())
    }

    /// The names of the people and rooms that messages refer to, authors first.
    pub(super) async fn names(&mut self, place: &Place, messages: &[ShownMessage]) -> Result<Names, Refusal> {
        let (mut people, mut rooms): (Vec<UserId>, Vec<RoomId>) =
            (messages.iter().map(|one| one.by).collect(), Vec::new());
        for one in messages {
            visit(&one.blocks, &mut |node: &Inline| match node {
                Inline::User(id) => people.push(*id),
                Inline::Room(id) => rooms.push(*id),
                _ => {}
            });
        }
        let people = distinct(people);
        let written = self.facts.users(self.metadata_cache(), &people).await?;
        let shown_as = |(id, account): (&UserId, &Option<Arc<User>>)| {
            (*id, account.as_ref().and_then(|user| user.claimed_by).unwrap_or(*id))
        };
        let shown_as: Vec<(UserId, UserId)> = people.iter().zip(&written).map(shown_as).collect();
        let people = distinct(shown_as.iter().map(|(_, shown)| *shown).collect());
        let mut published = self.facts.people(self.metadata_cache(), place.community.id, &people).await?;
        for person in &mut published {
            person.take_if(|person| {
                let mut own = messages.iter().filter(|one| one.by == person.appearance.user && !one.is_imported);
                own.any(|one| Some(one.ts) < person.since)
            });
        }
        let shown = named(&people, &published);
        let people =
            shown_as.into_iter().filter_map(|(id, shown_as)| Some((id, shown.get(&shown_as)?.clone()))).collect();
        let mut names = Names { people, rooms: HashMap::new() };
        for id in distinct(rooms) {
            if let Some(Place { room, path, .. }) = self.published(id).await? {
                names.rooms.insert(id, (room.name.clone(), path));
            }
        }
        Ok(names)
    }
}

fn distinct<T: PartialEq + Copy>(all: Vec<T>) -> Vec<T> {
    let mut found = Vec::new();
    for one in all {
        if found.len() < NAMES_MAX && !found.contains(&one) {
            found.push(one);
        }
    }
    found
}

//! Resolves aliases and mentions in messages to local names and ids.

use hubbub_protocol::error::Refusal;

use super::{importer::Importer, matching::Incoming, name_cache::distinct};

impl Importer {
    /// Replaces a name of the archive with the person's name here.
    pub(super) fn unalias(&self, name: &mut String) {
        if let Some(here) = self.alias_of(name) {
            name.clone_from(here);
        }
    }

    /// Replaces aliases, and turns the names that lines list as mentioned into ids. Mentioned people are created.
    pub(super) async fn resolve_references(&mut self, lines: &mut [Incoming]) -> Result<(), Refusal> {
        for Incoming { line, .. } in lines.iter_mut() {
            let reacted = line.reactions.iter_mut().filter_map(|reaction| reaction.user.as_mut());
            let voters = line.poll.iter_mut().flat_map(|poll| &mut poll.votes).map(|vote| &mut vote.user);
            let forwarded = line.forwarded.iter_mut().map(|from| &mut from.user);
            reacted.chain(voters).chain(forwarded).chain([&mut line.user]).for_each(|name| self.unalias(name));
            // A conversation has no threads.
            line.thread.take_if(|_| self.conversations.contains(&line.room));
        }
        let entries = || lines.iter().flat_map(|incoming| &incoming.line.mentions);
        if entries().next().is_none() {
            return Ok(());
        }
        let store = self.hub.store().clone();
        let people = entries()
            .filter_map(|entry| entry.strip_prefix('@'))
            .filter(|name| !name.is_empty() && !self.local_people.contains_key(*name));
        let people = distinct(people.map(|name| self.alias_of(name).map_or(name, String::as_str)));
        let users = self.known.look_up_users(&*store, people).await?;
        self.make_rooms(Vec::new(), users).await?;
        self.known.look_up_rooms(&*store, entries().filter_map(|entry| entry.strip_prefix('#'))).await?;
        for Incoming { line, .. } in lines {
            for entry in &line.mentions {
                let id = match entry.split_at_checked(1) {
                    Some(("@", name)) => {
                        let user = self
                            .local_people
                            .get(name)
                            .copied()
                            .or_else(|| self.known.user(self.alias_of(name).map_or(name, String::as_str)));
                        user.map(|user| format!("<@{user}>"))
                    }
                    Some(("#", name)) => self.known.room(name).map(|room| format!("<#{room}>")),
                    _ => None,
                };
                line.text = line.text.replace(&format!("<{entry}>"), id.as_ref().unwrap_or(entry));
            }
        }
        Ok(())
    }
}

//! Moves and merges, on the node and in the model.

use serde_json::{Value, json};

use super::{
    model::{Log, Message, Word},
    step::{Id, Place, Who},
    trial::{Checked, Trial},
};

impl Trial<'_> {
    pub(super) async fn move_message(&mut self, number: Id, id: Id, to: Place) -> Checked {
        let (thread, is_merge) = (Place::Thread(id), matches!(to, Place::Thread(_)));
        let moved = self.request_move(id, to).await?;
        let from = self.model.messages[&id].place;
        if matches!(from, Place::Thread(_)) {
            self.withdraw_copy(id, self.model.room_of(from), to);
        }
        self.put(id, to, moved["moved"][0]["seq"].as_u64().unwrap_or_default());
        if !self.model.logs.contains_key(&thread) {
            return if to == Place::Forum { self.find_thread(id, Log::default()).await } else { Ok(()) };
        }
        let old = self.model.abandon(thread);
        if is_merge {
            self.doing = "merge".into();
            if let Some(title) = old.title {
                self.keep_title(number, id, title).await?;
            }
        } else {
            self.find_thread(id, old.clone()).await?;
        }
        let new = if is_merge { to } else { thread };
        let copies = self.history(new).await?;
        for (id, reply) in self.model.messages.clone() {
            if reply.exists() && reply.place == thread {
                self.withdraw_copy(id, from, new);
                let is_it = |copy: &&Value| copy["moved"]["room"] == old.id && copy["moved"]["seq"] == reply.seq;
                let seq = copies.iter().find(is_it).and_then(|copy| copy["seq"].as_u64());
                self.put(id, new, seq.ok_or_else(|| self.fault("leaves a reply behind", json!(copies)))?);
            }
        }
        Ok(())
    }

    /// The title of a merged thread joins its first message if that has the same author, or is a message of its own.
    async fn keep_title(&mut self, number: Id, first: Id, title: Word) -> Checked {
        let Message { by, place, seq, .. } = self.model.messages[&first];
        let found = self.seq_of(title.marker, place).await?;
        if found == seq && by == title.by {
            self.model.message(first).words.push(title);
        } else {
            let apart = self.model.add(number, title.by, place, found);
            (apart.words, apart.written) = (vec![title], title.day);
        }
        Ok(())
    }

    /// The copy of a reply does not stay in a room whose threads the reply leaves.
    fn withdraw_copy(&mut self, reply: Id, room: Place, to: Place) {
        if to == room || self.model.room_of(to) != room {
            self.model.remove_messages(|message| message.copy_of == Some(reply) && message.place == room);
        }
    }

    fn put(&mut self, id: Id, place: Place, seq: u64) {
        let day = self.model.day;
        self.model.log(place).active = Some(day);
        let message = self.model.message(id);
        (message.place, message.seq, message.arrived, message.is_quiet) = (place, seq, day, true);
        // A read marker cannot pass it while an earlier message of its new place is unread.
        message.read_by.clear();
    }

    /// Asks without `confirm` first, which must not be enough to disclose or to lose anything.
    async fn request_move(&self, id: Id, to: Place) -> Checked<Value> {
        let (model, first) = (&self.model, &self.model.messages[&id]);
        let call = format!("POST {}/moves", self.path(first.place));
        let mut body = json!({"seqs": [first.seq], "to": model.logs[&to].id});
        let answer = self.ask(Who::Ada, &call, body.clone()).await;
        if ["wider_audience", "would_expire"].iter().any(|code| answer.text().contains(code)) {
            body["confirm"] = true.into();
            return self.manage(&call, body).await;
        }
        let moved = self.accepted(&call, &answer)?;
        if model.is_wider(first.place, to) {
            return Err(self.fault("to a wider audience needs no confirmation", moved));
        }
        let is_limited = |place| model.logs[&model.room_of(place)].is_limited;
        let mut all = model.messages_in(Place::Thread(id)).chain(Some(first).filter(|first| first.exists()));
        if is_limited(to) && !is_limited(first.place) && all.any(|message| message.written < model.day) {
            return Err(self.fault("that expires a message needs no confirmation", moved));
        }
        Ok(moved)
    }
}

//! Carries a step out, on the node and in the model.

use std::time::Duration;

use serde_json::{Value, Value::Null, json};

use super::{
    model::{Log, Reader, Word},
    node::By,
    step::{Action, Id, Mention, Place, SECOND, Step, Who, name_of},
    trial::{Checked, Trial, nickname, string},
};

impl Trial<'_> {
    pub(super) async fn act(&mut self, Step(number, action): Step) -> Checked {
        let day = self.model.day;
        let title = format!("tide subject marker{}x", number + SECOND);
        let title_by = |by| Word { marker: number + SECOND, by, day };
        match action {
            Action::Send(who, place, mention) => {
                self.send(number, who, place, "messages", json!({"text": self.text(number, mention)})).await?;
                self.model.message(number).mention = mention;
                if let Mention::Named(whom) = mention {
                    self.model.notify(number, whom);
                }
            }
            Action::SendAlso(who, first) => {
                let body = json!({"text": self.text(number, Mention::Nobody), "also_to_room": true});
                self.send(number, who, Place::Thread(first), "messages", body).await?;
                self.node.settle().await;
                let (room, words) = (self.model.messages[&first].place, self.model.messages[&number].words.clone());
                let seq = self.seq_of(number, room).await?;
                let copy = self.model.add(number + SECOND, who, room, seq);
                (copy.words, copy.is_forward, copy.copy_of) = (words, true, Some(number));
            }
            Action::Reply(who, id) => {
                let quoted = self.model.messages[&id].clone();
                let body = json!({"text": self.text(number, Mention::Nobody), "reply_to": quoted.seq});
                self.send(number, who, quoted.place, "messages", body).await?;
                self.model.notify(number, quoted.by);
            }
            Action::Post(who) => {
                let body = json!({"title": title, "text": self.text(number, Mention::Nobody)});
                self.send(number, who, Place::Forum, "posts", body).await?;
                self.model.log(Place::Thread(number)).title = Some(title_by(who));
            }
            Action::Edit(id, mention) => {
                let (by, body) = (self.model.messages[&id].by, json!({"text": self.text(number, mention)}));
                self.call(by, &format!("PATCH {}", self.message_path(id)), body).await?;
                for (other, message) in &mut self.model.messages {
                    if message.exists() && (*other == id || message.copy_of == Some(id)) {
                        message.earlier.append(&mut message.words);
                        message.words.push(Word { marker: number, by, day });
                    }
                }
                let message = self.model.message(id);
                (message.mention, message.in_inbox_of, message.read_by) = (mention, [].into(), [].into());
                message.is_quiet = false;
            }
            Action::Delete(id) => {
                let message = &self.model.messages[&id];
                let who =
                    if self.model.sees(Reader::Person(message.by), message.place) { message.by } else { Who::Ada };
                self.call(who, &format!("DELETE {}", self.message_path(id)), Null).await?;
                self.model.message(id).words.clear();
                self.model.remove_messages(|message| message.copy_of == Some(id));
            }
            Action::Forward(who, id, to) => {
                self.send(number, who, to, "forwards", self.address(id)).await?;
                let words = self.model.messages[&id].words.clone();
                let forward = self.model.message(number);
                (forward.words, forward.is_forward) = (words, true);
            }
            Action::Thread(who, id, is_titled) => {
                let body = if is_titled { json!({"title": title}) } else { json!({}) };
                self.call(who, &format!("POST {}/thread", self.message_path(id)), body).await?;
                self.find_thread(id, Log { title: is_titled.then(|| title_by(who)), ..Log::default() }).await?;
            }
            Action::Move(id, to) => self.move_message(number, id, to).await?,
            Action::Rename(first) => {
                self.patch(Place::Thread(first), json!({"name": title})).await?;
                let log = self.model.log(Place::Thread(first));
                log.earlier.extend(log.title.replace(title_by(Who::Ada)));
            }
            Action::Solve(first) => {
                let answer = self.model.messages_in(Place::Thread(first)).last().map(|reply| reply.seq);
                let body = answer.map_or(json!({"solved": true}), |seq| json!({"answer": seq}));
                let call = format!("PATCH {}", self.path(Place::Thread(first)));
                self.call(self.model.messages[&first].by, &call, body).await?;
            }
            Action::Save(who, id) => {
                let message = &self.model.messages[&id];
                let call =
                    format!("PUT /v1/users/@me/saved/{}/{}", self.model.logs[&message.place].id, message.seq);
                self.call(who, &call, json!({})).await?;
                self.model.message(id).saved_by.insert(who);
            }
            Action::Report(who, id) => {
                let mut body = self.address(id);
                body["reason"] = format!("marker{number}x").into();
                self.call(who, "POST ~/reports", body).await?;
                self.model.message(id).reported_by.insert(who);
                self.model.reasons.push(Word { marker: number, by: who, day });
            }
            Action::Read(who, place) => {
                self.people[&who]
                    .socket
                    .send(json!({"op": "read", "room": self.model.logs[&place].id, "seq": 9_999}));
                for message in self.model.messages.values_mut().filter(|message| message.place == place) {
                    message.read_by.insert(who);
                }
            }
            Action::Nickname(who) => {
                let call = format!("PATCH ~/members/{}", self.people[&who].id);
                self.manage(&call, json!({"nickname": nickname(who)})).await?;
                self.model.nicknamed.insert(who);
            }
            Action::TogglePrivate(room) => {
                for guest in self.model.logs[&room].guests.clone() {
                    self.toggle_guest(guest, room).await?;
                }
                let log = self.model.log(room);
                (log.is_private, log.is_published) = (!log.is_private, false);
                self.patch(room, json!({"private": self.model.logs[&room].is_private})).await?;
            }
            Action::TogglePublished(room) => {
                self.model.log(room).is_published ^= true;
                self.patch(room, json!({"published": self.model.logs[&room].is_published})).await?;
            }
            Action::ToggleGuest(who, room) => self.toggle_guest(who, room).await?,
            Action::DeleteRoom(room) => self.delete_room(room).await?,
            Action::Ban(who) => {
                self.manage(&format!("PUT ~/bans/{}", self.people[&who].id), json!({"purge_s": 3_600})).await?;
                self.model.banned.insert(who);
                self.model.logs.values_mut().for_each(|log| _ = log.guests.remove(&who));
                self.model.remove_messages(|message| message.by == who && message.written == day);
                self.model.remove_titles(|title| title.by == who && title.day == day);
            }
            Action::Return(who) => {
                self.manage(&format!("DELETE ~/bans/{}", self.people[&who].id), Null).await?;
                self.call(who, "PUT ~/members/@me", Null).await?;
                self.model.banned.remove(&who);
                self.model.nicknamed.remove(&who);
            }
            Action::Erase(who, messages) => {
                let call = format!("POST /v1/admin/users/{}/erase", self.people[&who].id);
                self.operate(&call, json!({"messages": messages})).await?;
                self.people.remove(&who);
                self.model.erased.insert(who);
                self.model.logs.values_mut().for_each(|log| _ = log.guests.remove(&who));
                if messages {
                    self.model.remove_messages(|message| message.by == who || message.words[0].by == who);
                    self.model.remove_titles(|title| title.by == who);
                    self.model.reasons.retain(|reason| reason.by != who);
                    self.model.buried.retain(|(_, word)| word.by != who);
                }
            }
            Action::Wait => {
                self.node.world.clock.advance(Duration::from_hours(10 * 24));
                self.model.day += 1;
            }
            Action::Retention(room) => self.apply_retention(room).await?,
            Action::Import(room) => {
                let (ts, text) = (self.node.world.app.now(), self.text(number, Mention::Nobody));
                let line =
                    json!({"id": number.to_string(), "room": name_of(room), "user": "eve", "ts": ts, "text": text});
                self.archive.push((room, line));
                let lines = self.archive.iter().filter(|(room, _)| self.model.is_in_use(*room));
                self.import(&self.community, lines.map(|(_, line)| format!("{line}\n")).collect()).await?;
                self.arrived(number, Who::Eve, room, self.seq_of(number, room).await?).await?;
            }
            Action::Export => self.export_and_import().await?,
        }
        Ok(())
    }

    fn text(&self, marker: Id, mention: Mention) -> String {
        match mention {
            Mention::Nobody => format!("tide marker{marker}x"),
            Mention::Named(who) => format!("tide marker{marker}x <@{}>", self.people[&who].id),
            Mention::Everyone => format!("tide marker{marker}x @everyone"),
        }
    }

    fn address(&self, id: Id) -> Value {
        let message = &self.model.messages[&id];
        json!({"room": self.model.logs[&message.place].id, "seq": message.seq})
    }

    fn message_path(&self, id: Id) -> String {
        let message = &self.model.messages[&id];
        format!("{}/messages/{}", self.path(message.place), message.seq)
    }

    async fn send(&mut self, id: Id, who: Who, place: Place, door: &str, body: Value) -> Checked {
        let seq = match self.call(who, &format!("POST {}/{door}", self.path(place)), body).await?["seq"].as_u64() {
            Some(seq) => seq,
            None => self.seq_of(id, place).await?,
        };
        self.arrived(id, who, place, seq).await
    }

    async fn arrived(&mut self, id: Id, who: Who, place: Place, seq: u64) -> Checked {
        self.model.add(id, who, place, seq);
        if place == Place::Forum { self.find_thread(id, Log::default()).await } else { Ok(()) }
    }

    pub(super) async fn seq_of(&self, marker: Id, place: Place) -> Checked<u64> {
        let (history, word) = (self.history(place).await?, format!("marker{marker}x"));
        let seq = history
            .iter()
            .rfind(|message| string(&message["text"]).contains(&word))
            .and_then(|message| message["seq"].as_u64());
        seq.ok_or_else(|| self.fault("loses a text", json!(history)))
    }

    async fn toggle_guest(&mut self, who: Who, room: Place) -> Checked {
        let guests = &mut self.model.log(room).guests;
        let method = if guests.insert(who) || !guests.remove(&who) { "PUT" } else { "DELETE" };
        let id = &self.people[&who].id;
        if room == Place::Club {
            return self.call(who, &format!("{method} ~/members/{id}/roles/{}", self.role), Null).await.map(drop);
        }
        self.manage(&format!("{method} {}/members/{id}", self.path(room)), Null).await.map(drop)
    }

    async fn delete_room(&mut self, room: Place) -> Checked {
        self.manage(&format!("DELETE {}", self.path(room)), Null).await?;
        let model = &mut self.model;
        for place in Vec::from_iter(model.logs.keys().copied().filter(|place| model.room_of(*place) == room)) {
            let log = model.abandon(place);
            model.buried.extend(log.title.into_iter().chain(log.earlier).map(|title| (title.by, title)));
            for message in model.messages.values_mut().filter(|message| message.place == place) {
                model.buried.extend(message.words.drain(..).map(|word| (message.by, word)));
            }
        }
        Ok(())
    }

    async fn apply_retention(&mut self, room: Place) -> Checked {
        if std::mem::replace(&mut self.model.log(room).is_limited, true) {
            self.patch(room, json!({"retention_days": null})).await?;
        }
        self.patch(room, json!({"retention_days": 5})).await?;
        self.node.settle().await;
        let (before, today) = (self.model.clone(), self.model.day);
        let is_limited = |place| before.logs[&before.room_of(place)].is_limited;
        for (id, message) in &before.messages {
            if !message.exists() || message.written == today || !is_limited(message.place) {
                continue;
            }
            // A moved message waits for those above it, deleted ones too, which the model does not keep.
            let call = format!("GET {}", self.message_path(*id));
            if message.arrived < today || self.ask(Who::Ada, &call, Null).await.json()["deleted"] != false {
                self.model.message(*id).words.clear();
            }
        }
        for (place, log) in &before.logs {
            if log.active < Some(today) && is_limited(*place) && !self.model.is_in_use(*place) {
                self.model.abandon(*place);
            }
        }
        Ok(())
    }

    async fn import(&self, community: &str, archive: String) -> Checked {
        let call = format!("POST /v1/admin/import?community={community}");
        let answer = self.node.transfer(By::Operator, &call, archive).await;
        if answer.text().contains(r#""done""#) { Ok(()) } else { Err(self.fault("fails", answer.text())) }
    }

    async fn export_and_import(&self) -> Checked {
        let owner = Reader::Person(Who::Ada);
        let call = format!("GET /v1/admin/export/zip?community={}&private=true", self.community);
        let whole = self.node.transfer(By::Operator, &call, String::new()).await;
        self.accepted(&call, &whole)?;
        self.compare_export("the whole export", owner, &whole.unzipped())?;
        if self.model.existing().next().is_none() {
            return Ok(());
        }
        let copy = string(&self.manage("POST /v1/communities", json!({"name": "Copy"})).await?["id"]);
        self.import(&copy, self.export(&self.community, true).await?).await?;
        self.compare_export("an imported export", owner, &self.export(&copy, true).await?)?;
        self.manage(&format!("DELETE /v1/communities/{copy}"), Null).await.map(drop)
    }
}

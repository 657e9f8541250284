//! Compares what readers get with the model. Whole responses are searched for markers, whatever their fields.

use std::{collections::BTreeSet, time::Duration};

use serde_json::{Value, Value::Null, json};

use super::{
    model::{Message, Model, Reader},
    node::By,
    step::{Id, Mention, Place, ROOMS, Who},
    trial::{Checked, Trial, Violation, display_name, list, nickname, string},
};

#[derive(Debug, Clone, Copy)]
pub(super) enum View {
    History(Who),
    Events(Who),
    Threads(Who),
    Search(Who),
    Inbox(Who),
    Reports(Who),
    OwnData(Who),
    NewConnection(Who),
    Pages,
    Exports,
}

/// Badges are pushed at most four times a second. This is paused time.
pub(super) const BADGE_DELAY: Duration = Duration::from_millis(300);

type Markers = BTreeSet<Id>;

fn markers_in(text: &str) -> Markers {
    text.split("marker").skip(1).filter_map(|rest| rest.split_once('x')?.0.parse().ok()).collect()
}

fn markers_of<'a>(messages: impl Iterator<Item = &'a Message>) -> Markers {
    messages.flat_map(|message| &message.words).map(|word| word.marker).collect()
}

/// The part of a response around `word`, or else its beginning.
fn excerpt<'a>(text: &'a str, word: &str) -> &'a str {
    let from = text.find(word).unwrap_or_default().saturating_sub(200);
    &text[text.floor_char_boundary(from)..text.floor_char_boundary(from + 400)]
}

impl Trial<'_> {
    pub(super) fn views(&self) -> Vec<View> {
        use View::{Events, History, Inbox, NewConnection, OwnData, Reports, Search, Threads};
        let personal = [History, Events, Threads, Search, Inbox, Reports, OwnData, NewConnection];
        let personal = personal.into_iter().flat_map(|view| self.people.keys().copied().map(view));
        // Exports are slow, so only members who have written get theirs.
        let has_acted = |who| who != Who::Ada && self.model.messages.values().any(|message| message.by == who);
        let personal = personal.filter(|view| !matches!(view, OwnData(who) if !has_acted(*who)));
        personal.chain([View::Pages, View::Exports]).collect()
    }

    pub(super) async fn look(&self, view: View) -> Checked {
        let looked = match view {
            View::History(who) => self.look_at_logs(who, "messages").await,
            View::Events(who) => self.look_at_logs(who, "events").await,
            View::Threads(who) => self.look_at_threads(who).await,
            View::Search(who) => self.look_at_search(who).await,
            View::Inbox(who) => self.look_at_inbox(who).await,
            View::Reports(who) => self.look_at_reports(who).await,
            View::OwnData(who) => self.look_at_own_data(who).await,
            View::NewConnection(who) => self.look_at_new_connection(who).await,
            View::Pages => self.look_at_pages().await,
            View::Exports => self.look_at_exports().await,
        };
        looked.map_err(|Violation { kind, detail }| Violation { kind, detail: format!("{view:?}: {detail}") })
    }

    /// `text` has all markers of `must`, none but those of `may`, and not the name of anybody who was erased.
    fn compare(&self, view: &str, text: &str, must: &Markers, may: &Markers) -> Checked {
        let found = markers_in(text);
        let leaked = found.difference(may).map(|marker| ("shown in", marker));
        if let Some((how, marker)) = leaked.chain(must.difference(&found).map(|one| ("missing from", one))).next() {
            let ((what, last), word) =
                (self.fates.get(marker).cloned().unwrap_or_default(), format!("marker{marker}x"));
            let detail = format!("{word}: {}", excerpt(text, &word));
            return Err(Violation { kind: format!("a {what} is {how} {view} after {last}"), detail });
        }
        Self::lacks_names(&format!("an erased name is shown in {view}"), text, &self.model.erased)
    }

    fn lacks_names(kind: &str, text: &str, people: &BTreeSet<Who>) -> Checked {
        let shown = people.iter().map(|who| display_name(*who)).find(|name| text.contains(name));
        shown.map_or(Ok(()), |name| Err(Violation { kind: kind.into(), detail: excerpt(text, &name).into() }))
    }

    fn seen_by(&self, reader: Reader) -> impl Iterator<Item = &Message> {
        self.model.existing().filter(move |message| self.model.sees(reader, message.place))
    }

    fn titles(&self, reader: Reader) -> impl Iterator<Item = (Place, Id)> {
        let all = self.model.logs.iter().filter_map(|(place, log)| Some((*place, log.title?.marker)));
        all.filter(move |(place, _)| self.model.is_in_use(*place) && self.model.sees(reader, *place))
    }

    /// Reads something that may be refused, but must not fail.
    async fn read(&self, who: Who, path: &str) -> Checked<String> {
        let answer = self.ask(who, &format!("GET {path}"), Null).await;
        if ![200, 403, 404].contains(&answer.status) {
            let detail = format!("{path}: {}", answer.text());
            return Err(Violation { kind: format!("a read fails with {}", answer.status), detail });
        }
        Ok(answer.text().to_owned())
    }

    /// The ids of all logs that have had a message or a title, with their places unless they are abandoned.
    fn logs(&self) -> impl Iterator<Item = (&String, Option<Place>)> {
        let used = self.model.logs.iter().filter(|(_, log)| log.active.is_some());
        used.map(|(place, log)| (&log.id, Some(*place))).chain(self.model.abandoned.iter().map(|id| (id, None)))
    }

    async fn look_at_logs(&self, who: Who, route: &str) -> Checked {
        let reader = Reader::Person(who);
        let may = self.model.visible(reader, route == "events");
        for (id, place) in self.logs() {
            let must = markers_of(self.seen_by(reader).filter(|message| Some(message.place) == place));
            self.compare(route, &self.read(who, &format!("/v1/rooms/{id}/{route}?limit=100")).await?, &must, &may)?;
        }
        Ok(())
    }

    async fn look_at_threads(&self, who: Who) -> Checked {
        let (reader, mut all) = (Reader::Person(who), String::new());
        let rooms = self.logs().filter(|(_, place)| place.is_some_and(|place| ROOMS.contains(&place)));
        for path in rooms.map(|(id, _)| format!("/v1/rooms/{id}/threads")).chain(["/v1/users/@me/threads".into()]) {
            let text = self.read(who, &path).await?;
            if text.contains(r#""unread":true"#) {
                let page: Value = serde_json::from_str(&text).expect("JSON");
                for thread in list(&page["items"]).iter().filter(|thread| thread["unread"] == true) {
                    self.check_badge(who, &string(&thread["room"]["id"]), true, 0)?;
                }
            }
            all += &text;
        }
        for (place, log) in self.model.logs.iter().filter(|(place, _)| !ROOMS.contains(place)) {
            if self.model.is_in_use(*place) && self.model.sees(reader, *place) && !all.contains(&log.id) {
                return Err(Violation { kind: "a thread is not listed".into(), detail: format!("{place:?}") });
            }
        }
        let must = self.titles(reader).map(|(_, marker)| marker).collect();
        self.compare("the lists of threads", &all, &must, &self.model.visible(reader, false))
    }

    async fn look_at_search(&self, who: Who) -> Checked {
        let (reader, model) = (Reader::Person(who), &self.model);
        let first = |(place, _)| if let Place::Thread(id) = place { model.messages.get(&id) } else { None };
        let mut searches = vec![("search", "tide", markers_of(self.seen_by(reader)))];
        if who == Who::Ada {
            searches.push(("a search by title", "subject", markers_of(self.titles(reader).filter_map(first))));
            for whom in model.nicknamed.iter().filter(|whom| model.is_member(**whom)) {
                let naming = self.seen_by(reader).filter(|message| message.mention == Mention::Named(*whom));
                searches.push(("a search by nickname", nickname(*whom), markers_of(naming)));
            }
        }
        for (view, word, mut must) in searches {
            let text = self.read(who, &format!("/v1/search?q={word}&limit=50")).await?;
            // A search has a deadline in real time, and says when it has missed it.
            must.retain(|_| !text.contains(r#""complete":false"#));
            self.compare(view, &text, &must, &model.visible(reader, false))?;
        }
        Ok(())
    }

    async fn look_at_inbox(&self, who: Who) -> Checked {
        let reader = Reader::Person(who);
        let may = self.model.visible(reader, false);
        let must = markers_of(self.seen_by(reader).filter(|message| message.in_inbox_of.contains(&who)));
        self.compare("the inbox", &self.read(who, "/v1/users/@me/mentions").await?, &must, &may)?;
        let must = markers_of(self.seen_by(reader).filter(|message| message.saved_by.contains(&who)));
        self.compare("saved messages", &self.read(who, "/v1/users/@me/saved").await?, &must, &may)
    }

    async fn look_at_reports(&self, who: Who) -> Checked {
        let (text, none) = (self.read(who, "~/reports").await?, Markers::new());
        if who != Who::Ada {
            return self.compare("reports", &text, &none, &none);
        }
        let mut may = self.model.visible(Reader::Person(who), false);
        may.extend(self.model.reasons.iter().map(|reason| reason.marker));
        let reported =
            || self.model.existing().filter(|message| !message.reported_by.is_subset(&self.model.erased));
        self.compare("reports", &text, &markers_of(reported()), &may)?;
        let page: Value = serde_json::from_str(&text).expect("JSON");
        for Message { place, seq, .. } in reported() {
            if !list(&page["items"])
                .iter()
                .any(|one| one["room"] == self.model.logs[place].id && one["seq"] == *seq)
            {
                return Err(Violation { kind: "a report does not lead to its message".into(), detail: text });
            }
        }
        Ok(())
    }

    async fn look_at_own_data(&self, who: Who) -> Checked {
        let (model, call) = (&self.model, format!("GET /v1/admin/users/{}/export", self.people[&who].id));
        let answer = self.node.transfer(By::Operator, &call, String::new()).await;
        self.accepted(&call, &answer)?;
        let must = markers_of(model.existing().filter(|message| message.by == who));
        let mut may = &model.visible(Reader::Person(who), true) | &must;
        let own = model.markers().into_iter().map(|(word, ..)| (word.by, word)).chain(model.buried.iter().copied());
        may.extend(own.filter(|(by, _)| *by == who).map(|(_, word)| word.marker));
        self.compare("a person's export", &answer.unzipped(), &must, &may)
    }

    async fn look_at_pages(&self) -> Checked {
        let (model, may) = (&self.model, self.model.visible(Reader::Web, false));
        for (id, place) in self.logs() {
            let mut must = markers_of(self.seen_by(Reader::Web).filter(|message| Some(message.place) == place));
            must.extend(self.titles(Reader::Web).filter(|(of, _)| Some(*of) == place).map(|(_, marker)| marker));
            let paths = match place {
                Some(thread @ Place::Thread(_)) => vec![format!("{}/{id}", model.logs[&model.room_of(thread)].id)],
                Some(_) => vec![id.clone(), format!("{id}/feed.xml")],
                None => model
                    .logs
                    .values()
                    .filter(|log| log.is_published)
                    .map(|log| format!("{}/{id}", log.id))
                    .collect(),
            };
            let mut text = String::new();
            for path in paths {
                let call = format!("GET /c/{}/{path}", self.community);
                text += self.node.request(By::Visitor, &call, String::new()).await.text();
            }
            self.compare("published pages", &text, &must, &may)?;
            Self::lacks_names("published pages show the name behind a nickname", &text, &model.nicknamed)?;
        }
        Ok(())
    }

    pub(super) async fn export(&self, community: &str, private: bool) -> Checked<String> {
        let call = format!("GET /v1/admin/export?community={community}&private={private}");
        let answer = self.node.transfer(By::Operator, &call, String::new()).await;
        self.accepted(&call, &answer).map(|_| answer.text().to_owned())
    }

    pub(super) fn compare_export(&self, view: &str, reader: Reader, text: &str) -> Checked {
        let mut must = markers_of(self.seen_by(reader));
        must.extend(self.titles(reader).map(|(_, marker)| marker));
        self.compare(view, text, &must, &self.model.visible(reader, false))
    }

    async fn look_at_exports(&self) -> Checked {
        self.compare_export("the export", Reader::Person(Who::Ada), &self.export(&self.community, true).await?)?;
        self.compare_export("the open export", Reader::Newcomer, &self.export(&self.community, false).await?)
    }

    /// A client that has just connected gets all badges, and replays the rooms that others have open.
    async fn look_at_new_connection(&self, who: Who) -> Checked {
        let mut socket = self.node.connect(&self.people[&who].id).await;
        socket.send(json!({"op": "sync"}));
        for log in [Place::General, Place::Forum].iter().filter_map(|room| self.model.logs.get(room)) {
            socket.send(json!({"op": "subscribe", "room": log.id, "after": 0}));
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
        let text = socket.receive();
        assert!(text.contains(r#""lists""#), "`sync` is not answered: {text}");
        self.compare("a replay", &text, &Markers::new(), &self.model.visible(Reader::Person(who), true))?;
        let mut badges = socket.badges.iter();
        badges.try_for_each(|(room, [head, read, mentions])| self.check_badge(who, room, head > read, *mentions))
    }

    /// Checks what everybody was pushed during a step, and the badges that they show now.
    pub(super) async fn look_at_pushes(&mut self, before: &Model) -> Checked {
        let mut outcome = Ok(());
        for delay in [Duration::from_millis(1), BADGE_DELAY] {
            tokio::time::sleep(delay).await;
            let pushed =
                Vec::from_iter(self.people.iter_mut().map(|(who, person)| (*who, person.socket.receive())));
            for (who, text) in pushed.into_iter().filter(|(_, text)| text.contains("marker")) {
                let [earlier, now] = [before, &self.model].map(|model| model.visible(Reader::Person(who), true));
                self.compare("pushes", &text, &Markers::new(), &(&earlier | &now))?;
            }
            self.forget_hidden_badges(before);
            outcome = self.people.iter().try_for_each(|(who, person)| {
                person.socket.badges.iter().try_for_each(|(room, [head, read, mentions])| {
                    // The badge of a thread, or of a room that is open, is pushed only when its mentions change.
                    let is_room = self.place_of(room).is_some_and(|place| ROOMS.contains(&place));
                    self.check_badge(*who, room, head > read && is_room && *who != Who::Cyd, *mentions)
                })
            });
            if outcome.is_ok() {
                break;
            }
        }
        outcome
    }

    /// A client drops a room that it no longer sees, with the badges of its threads.
    fn forget_hidden_badges(&mut self, before: &Model) {
        for (who, person) in &mut self.people {
            for (place, log) in &before.logs {
                if !self.model.sees(Reader::Person(*who), before.room_of(*place)) {
                    person.socket.badges.remove(&log.id);
                }
            }
        }
    }

    fn place_of(&self, id: &str) -> Option<Place> {
        self.model.logs.iter().find(|(_, log)| log.id == id).map(|(place, _)| *place)
    }

    fn check_badge(&self, who: Who, room: &str, is_unread: bool, mentions: u64) -> Checked {
        let place = self.place_of(room);
        let is_new = |one: &&Message| Some(one.place) == place && one.by != who && !one.read_by.contains(&who);
        let unread = Vec::from_iter(self.seen_by(Reader::Person(who)).filter(is_new));
        let naming = unread.iter().filter(|one| [Mention::Named(who), Mention::Everyone].contains(&one.mention));
        if is_unread && unread.is_empty() || mentions > naming.filter(|one| !one.is_quiet).count() as u64 {
            return Err(self.fault("leaves an empty badge", format!("{who:?} in {place:?}, {mentions} mentions")));
        }
        Ok(())
    }
}

//! Computes the mentions that an event adds to or withdraws from a message.

use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{RoomId, Seq, UserId},
    message::MessageState,
};
use hubbub_storage::{Effect, effect::but_for};
use serde::{Deserialize, Serialize};

/// A mentioned user (`None` for everyone) and the event that added the mention. A [`but_for`] id exempts a user.
pub type Mention = (Option<UserId>, Seq);

/// How the mentions of one message change.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct MentionChange {
    pub room: RoomId,
    /// The message's author, whose self-mentions do not count.
    pub by: UserId,
    /// Whom it mentioned.
    pub before: Vec<Mention>,
    /// Whom it mentions now.
    pub after: Vec<Mention>,
}

impl MentionChange {
    /// The change made by `event`, if any. `message` is the prior state of its target.
    #[must_use]
    pub fn of(event: &Event, message: Option<&MessageState>) -> Option<Self> {
        let (by, before, after) = match (&event.body, message) {
            // Users mentioned in an imported or moved message have already been notified.
            (EventBody::MessageCreated(created), _) if !created.is_backdated() => {
                let users = created.mentions.users.iter().map(|user| Some(*user));
                let all = users.chain(created.mentions.has_all_members().then_some(None));
                (event.by, Vec::new(), all.map(|whom| (whom, event.seq)).collect())
            }
            (EventBody::MessageEdited { mentions, .. }, Some(message)) if message.mentions != *mentions => {
                let mut edited = message.clone();
                edited.apply(event);
                (message.by, message.mentioned.clone(), edited.mentioned)
            }
            (EventBody::MessageDeleted { .. }, Some(message)) => {
                (message.by, message.mentioned.clone(), Vec::new())
            }
            (body, _) => return body.cut().map(|to| Self::cut_at(event.room, to)),
        };
        let mut mention_change = Self { room: event.room, by, before, after };
        mention_change.before.retain(|(whom, _)| *whom != Some(by));
        mention_change.after.retain(|(whom, _)| *whom != Some(by));
        (mention_change.before != mention_change.after).then_some(mention_change)
    }

    /// Withdraws whichever mentions the event `seq` has added. No account has the id 0, so nobody is exempt.
    #[must_use]
    pub fn clearing(room: RoomId, seq: Seq) -> Self {
        Self { room, by: UserId::from_raw(0), before: vec![(None, seq)], after: Vec::new() }
    }

    /// Withdraws all mentions up to `to`. As in the event, seq 0 marks a cut; earlier releases withdraw those at `to`.
    #[must_use]
    pub fn cut_at(room: RoomId, to: Seq) -> Self {
        Self { before: vec![(None, to), (None, Seq(0))], ..Self::clearing(room, to) }
    }

    /// The last event whose mentions go, if this is [`Self::cut_at`].
    #[must_use]
    pub fn cut(&self) -> Option<Seq> {
        if let [(None, to), (None, Seq(0))] = self.before[..] { Some(to) } else { None }
    }

    /// Mentions are metadata beside the log, so that unread counts need not read texts.
    pub fn effects(&self) -> impl Iterator<Item = Effect> {
        let room = self.room;
        let gone = self.before.iter().filter(|mention| !self.after.contains(mention));
        let new = self.after.iter().filter(|mention| !self.before.contains(mention));
        let (gone, new) =
            (gone.flat_map(|mention| self.noted(*mention)), new.flat_map(|mention| self.noted(*mention)));
        gone.map(move |(user, seq)| Effect::RemoveMention { user, room, seq })
            .chain(new.map(move |(user, seq)| Effect::AddMention { user, room, seq }))
    }

    /// The stored rows for a mention. A mention of everyone has a second row for its author.
    fn noted(&self, (whom, seq): Mention) -> impl Iterator<Item = Mention> {
        let author = whom.is_none().then_some((Some(but_for(self.by)), seq));
        std::iter::once((whom, seq)).chain(author)
    }

    /// Who is exempted from its mention of everyone.
    pub fn exempted(&self) -> impl Iterator<Item = (UserId, Seq)> {
        // Of an id and its placeholder, the id is the smaller.
        self.after
            .iter()
            .filter_map(|(whom, seq)| whom.filter(|id| but_for(*id) < *id).map(|id| (but_for(id), *seq)))
    }

    /// Who is mentioned by name and was not before.
    #[must_use]
    pub fn newly_named(&self) -> Vec<UserId> {
        let named = |mentions: &[Mention], user| mentions.iter().any(|(whom, _)| *whom == Some(user));
        let now = self.after.iter().filter_map(|(whom, _)| *whom);
        now.filter(|user| !named(&self.before, *user)).collect()
    }

    /// Whether the change affects unnamed users or withdraws mentions.
    #[must_use]
    pub fn concerns_all(&self) -> bool {
        !self.before.is_empty() || self.after.iter().any(|(whom, _)| whom.is_none())
    }

    /// The distinct events that mention `user`, before and after the change.
    #[must_use]
    pub fn of_user(&self, user: UserId) -> [Vec<Seq>; 2] {
        [&self.before, &self.after].map(|mentions| {
            let mine = mentions.iter().filter(|(whom, _)| whom.map_or(user != self.by, |whom| whom == user));
            let mut seqs: Vec<Seq> = mine.map(|(_, seq)| *seq).collect();
            seqs.sort_unstable();
            seqs.dedup();
            seqs
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use hubbub_protocol::{event::MessageContent, text::Mentions, time::Timestamp};

    const ADA: UserId = UserId::from_raw(1);
    const BOB: UserId = UserId::from_raw(2);
    const EVE: UserId = UserId::from_raw(3);

    fn event(seq: u64, by: UserId, body: EventBody) -> Event {
        Event { room: RoomId::from_raw(5), seq: Seq(seq), ts: Timestamp(0), by, key: None, body }
    }

    fn created(text: &str) -> Event {
        let (text, mentions) = (text.to_owned(), Mentions::of(text));
        event(
            1,
            ADA,
            EventBody::MessageCreated(Box::new(MessageContent { text, mentions, ..MessageContent::default() })),
        )
    }

    fn edited(seq: u64, text: &str) -> Event {
        event(
            seq,
            ADA,
            EventBody::MessageEdited { target: Seq(1), text: text.into(), mentions: Mentions::of(text) },
        )
    }

    #[test]
    fn edit_adds_and_withdraws_mentions() {
        let first = created(&format!("<@{BOB}> <@{ADA}>"));
        let mention_change = MentionChange::of(&first, None).expect("bob is mentioned");
        assert_eq!(
            (mention_change.after.as_slice(), mention_change.concerns_all()),
            (&[(Some(BOB), Seq(1))][..], false)
        );
        let message = MessageState::begin(&first).expect("a message");
        assert_eq!(MentionChange::of(&edited(2, &format!("<@{BOB}>, <@{ADA}>!")), Some(&message)), None);
        let other = MentionChange::of(&edited(3, &format!("<@{EVE}>")), Some(&message)).expect("a change");
        assert_eq!((other.newly_named(), other.concerns_all()), (vec![EVE], true));
        assert_eq!(other.of_user(BOB), [vec![Seq(1)], vec![]]);
        assert_eq!(other.effects().count(), 2);
        let gone = event(4, EVE, EventBody::MessageDeleted { target: Seq(1), reason: None, moved_to: None });
        assert_eq!(
            MentionChange::of(&gone, Some(&message)).expect("a change").of_user(BOB),
            [vec![Seq(1)], vec![]]
        );
    }

    #[test]
    fn everyone_mention_excludes_author() {
        let call = MentionChange::of(&created(&format!("@everyone <@{BOB}>")), None).expect("a call");
        assert!(call.concerns_all());
        assert_eq!(call.of_user(ADA), [vec![], vec![]]);
        assert_eq!(call.of_user(BOB), [vec![], vec![Seq(1)]], "once");
        assert_eq!(call.of_user(EVE), [vec![], vec![Seq(1)]]);
        assert_eq!(MentionChange::of(&created("nobody"), None), None);
    }
}

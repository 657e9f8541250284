//! Digests: the unread mentions, replies and direct messages of those who have been away.
//!
//! Somebody is away while none of their devices has renewed its token, which an open page does every few minutes. The
//! time of a digest is stored before it is queued, so no message is in two.

use std::{ops::Range, time::Duration};

use hubbub_actors::Caller;
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    markdown::{self, Named},
    notification::NotificationLevel,
    rest::InboxItem,
    time::Timestamp,
};
use hubbub_storage::Window;

use super::{
    Mailer,
    addresses::{Address, STOP},
    letter::{Letter, Quote},
    smtp::Smtp,
};
use crate::{
    clock::millis,
    credentials::{Stored, stored},
};

const QUOTES_MAX: usize = 20;
/// Quotes from all conversations, and from each.
const CONVERSATIONS_MAX: usize = 10;
const OF_CONVERSATION_MAX: usize = 3;
const STOP_LIFE: Duration = Duration::from_secs(5 * 365 * 24 * 3_600);

impl Mailer {
    pub(super) async fn send_digests(&self, smtp: &Smtp) {
        let every = (self.digest_after / 4).clamp(Duration::from_millis(500), Duration::from_secs(900));
        loop {
            tokio::time::sleep(every).await;
            if let Err(refusal) = self.round(smtp, every).await {
                tracing::debug!(%refusal, "digests are delayed");
            }
        }
    }

    async fn round(&self, smtp: &Smtp, every: Duration) -> Result<(), Refusal> {
        // One node of a cluster is enough.
        if !self.auth.credentials().claim_once("digests", every / 2).await? {
            return Ok(());
        }
        let mut after = String::new();
        loop {
            let page = self.auth.credentials().page::<Address>(&after).await?;
            let Some(last) = page.last() else { return Ok(()) };
            after.clone_from(&last.row.name);
            for found in
                page.iter().filter(|found| found.value.digests && self.is_long_ago(found.value.digested_at))
            {
                self.check_space(1)?;
                Box::pin(self.send_digest(smtp, found)).await?;
            }
        }
    }

    fn is_long_ago(&self, time: Timestamp) -> bool {
        self.hub.now().ms_since(time) >= millis(self.digest_after)
    }

    async fn send_digest(&self, smtp: &Smtp, found: &Stored<Address>) -> Result<(), Refusal> {
        let Some(user) = stored(self.hub.store().users(found.row.user.as_slice()).await)?
            .pop()
            .filter(|user| found.value.is_of(user))
        else {
            return Ok(());
        };
        let (Address { address, language, digested_at, .. }, now) = (&found.value, self.hub.now());
        let seen = self.auth.sessions(user.id).await?.iter().filter(|one| !one.token).map(|one| one.used_at).max();
        if let Some(seen) = seen.filter(|seen| !self.is_long_ago(*seen)) {
            // Not looked at again before they can have been away for long enough.
            return self
                .auth
                .credentials()
                .replace(found, &Address { digested_at: seen, ..found.value.clone() })
                .await
                .map(drop);
        }
        let quotes = self.missed(user.id, *digested_at..now, &smtp.origin).await?;
        if !self.auth.credentials().replace(found, &Address { digested_at: now, ..found.value.clone() }).await?
            || quotes.is_empty()
        {
            return Ok(());
        }
        let (ticket, origin) = (self.auth.issue(STOP, &user.id, STOP_LIFE), &smtp.origin);
        let stop = [format!("{origin}/mail#stop.{ticket}"), format!("{origin}/v1/mail/stop/{ticket}")];
        let letter = Letter { quotes, ..language.digest(&smtp.site, &user.name, format!("{origin}/inbox"), stop) };
        // An address that is unfit must not end the round.
        drop(self.enqueue(smtp, address, &letter));
        Ok(())
    }

    /// What the user has not read of that time, and can still read.
    async fn missed(&self, user: UserId, time: Range<Timestamp>, origin: &str) -> Result<Vec<Quote>, Refusal> {
        let (store, mut quotes) = (self.hub.store(), Vec::new());
        let (markers, own) = (stored(store.markers(user).await)?, self.hub.directory().own_rooms(user).await?);
        let conversations: Vec<RoomId> =
            own.iter().filter(|room| room.community.is_none()).map(|room| room.id).collect();
        let levels = stored(store.levels_of(&[user], &conversations).await)?;
        let is_muted = |room| {
            levels
                .iter()
                .any(|one| one.room == room && one.level == NotificationLevel::None && one.is_active(time.end))
        };
        let read = |room: RoomId| markers.get(&room).copied().unwrap_or_default();
        let heads = conversations.iter().copied().zip(stored(store.heads(&conversations).await)?);
        for (room, _) in heads.filter(|(room, head)| *head > read(*room) && !is_muted(*room)) {
            if quotes.len() >= CONVERSATIONS_MAX {
                break;
            }
            for message in stored(store.messages(room, Window::Newest, OF_CONVERSATION_MAX).await)?.messages {
                let is_missed = message.seq > read(room)
                    && message.by != user
                    && !message.deleted
                    && time.contains(&message.ts);
                if is_missed && stored(store.blockers(&[user], message.by).await)?.is_empty() {
                    quotes.push(
                        self.quote(
                            message.by,
                            None,
                            &message.text,
                            format!("{origin}/rooms/{room}/{}", message.seq),
                        )
                        .await?,
                    );
                }
            }
        }
        let (inbox, _) = self.hub.notifications().inbox(Caller::without_device(user), None, 50).await?;
        for InboxItem { room_name, message, .. } in
            inbox.into_iter().filter(|item| item.unread && time.contains(&item.ts))
        {
            if quotes.len() < QUOTES_MAX && !conversations.contains(&message.room) {
                let url = format!("{origin}/rooms/{}/{}", message.room, message.seq);
                quotes.push(self.quote(message.by, Some(&room_name), &message.text, url).await?);
            }
        }
        Ok(quotes)
    }

    async fn quote(&self, by: UserId, room: Option<&str>, text: &str, url: String) -> Result<Quote, Refusal> {
        let named = markdown::named_in(text)
            .into_iter()
            .filter_map(|named| if let Named::User(user) = named { Some(user) } else { None });
        let people = stored(self.hub.store().users(&named.take(20).chain([by]).collect::<Vec<_>>()).await)?;
        let display =
            |id: UserId| people.iter().find(|person| person.id == id).map(|person| person.display.clone());
        let plain =
            markdown::plain_text(text, |named| if let Named::User(user) = named { display(user) } else { None });
        let mut text: String = plain.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some((end, _)) = text.char_indices().nth(300) {
            text.replace_range(end.., "…");
        }
        let heading =
            display(by).into_iter().chain(room.map(|room| format!("#{room}"))).collect::<Vec<_>>().join(" · ");
        Ok(Quote { heading, text, url })
    }
}

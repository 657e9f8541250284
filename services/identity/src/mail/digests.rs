//! Digests: the unread mentions, replies and direct messages of those who have been absent.
//!
//! Somebody is absent while none of their devices has renewed its token, which an open page does every few minutes. A
//! message counts as mailed once the server has accepted its digest; until then each digest may quote it.

use std::{ops::Range, sync::Arc, time::Duration};

use hubbub_actors::{Caller, answer::unless_refused};
use hubbub_base::clock::millis;
use hubbub_jobs::JobError;
use hubbub_protocol::{
    error::Refusal,
    ids::{RoomId, UserId},
    markdown::{self, Named},
    notification::NotificationLevel,
    rest::InboxItem,
    time::Timestamp,
};
use hubbub_storage::{OrUnavailable as _, Window, jobs::Job, mail::MailAddress};

use super::{
    Mailer,
    addresses::STOP,
    failure::{Cause, NotSent},
    letter::{Letter, Quote},
    mailed::{Mailed, Quoted},
    payloads::Digest,
    smtp::Smtp,
    texts::Language,
};

const QUOTES_MAX: usize = 20;
/// Limits on quotes, overall and per conversation.
const CONVERSATIONS_MAX: usize = 10;
const PER_CONVERSATION_MAX: usize = 3;
const UNSUBSCRIBE_TTL: Duration = Duration::from_secs(5 * 365 * 24 * 3_600);

/// Addresses that are read at a time.
const PAGE: usize = 100;

impl Mailer {
    /// Adds a job for each member who has been absent for long enough, and has missed something.
    pub async fn find_digests(self: Arc<Self>) -> Result<Option<Duration>, JobError> {
        let long_ago = self.hub.now().plus_ms(-millis(self.digest_after).cast_signed());
        // Members who do not fit in the queue remain due.
        while self.has_space::<Digest>(PAGE).await? {
            let due = self.hub.store().due_digests(long_ago, PAGE).await?;
            for address in &due {
                Box::pin(self.find_digest(address, long_ago)).await?;
            }
            if due.len() < PAGE {
                break;
            }
        }
        Ok(None)
    }

    async fn find_digest(&self, address: &MailAddress, long_ago: Timestamp) -> Result<(), Refusal> {
        let (store, user, now) = (self.hub.store(), address.user, self.hub.now());
        let seen = self.auth.sessions(user).await?.iter().filter(|one| !one.token).map(|one| one.used_at).max();
        if let Some(seen) = seen.filter(|seen| *seen > long_ago) {
            self.change_mailed(user, |mailed| mailed.since = mailed.since.max(seen)).await?;
            // Skip the member until they could have been absent for long enough.
            return store.set_digested(user, seen, None).await.or_unavailable();
        }
        self.begin_mailed(user, address.digested_at).await?;
        let digest = Digest { user, time: address.digested_at..now };
        let key = format!("{user} {}", address.digested_at.0);
        let job = unless_refused(self.write_digest(&digest).await)?.map(|_| Job {
            key,
            user: Some(user),
            ..self.hub.jobs().job(&digest)
        });
        store.set_digested(user, now, job.as_ref()).await.or_unavailable()
    }

    pub(super) async fn send_digest(self: Arc<Self>, digest: Digest) -> Result<(), JobError> {
        let smtp = self.smtp()?;
        smtp.pace.wait().await;
        let send = async {
            self.begin_mailed(digest.user, digest.time.start).await?;
            let Some((to, letter, quoted)) = unless_refused(self.write_digest(&digest).await)? else {
                return Ok(Ok(()));
            };
            let sent = smtp.send(&to, &letter).await;
            // Also record a rejected recipient, or the same digest would be retried every day.
            if matches!(sent, Ok(()) | Err(NotSent { cause: Cause::Recipient, .. })) {
                self.change_mailed(digest.user, |mailed| mailed.add(quoted.iter().copied())).await?;
            }
            Ok(sent)
        };
        // After an outage several digests of one member may wait, which two nodes would fill with the same messages.
        Ok(self.auth.locks().with(&format!("digest of {}", digest.user), Box::pin(send)).await??)
    }

    /// Gives a member a record that begins at `since`, unless they have one.
    async fn begin_mailed(&self, user: UserId, since: Timestamp) -> Result<(), Refusal> {
        Mailed::since(since).create(&**self.hub.store(), user).await
    }

    async fn change_mailed(&self, user: UserId, change: impl Fn(&mut Mailed) + Send + Sync) -> Result<(), Refusal> {
        Mailed::update(&**self.hub.store(), user, change).await
    }

    async fn write_digest(&self, digest: &Digest) -> Result<(String, Letter, Vec<Quoted>), Refusal> {
        let (Smtp { site, origin, .. }, user) = (self.smtp()?, self.account(digest.user).await?);
        let none = || Refusal::not_found("digest");
        let to = self.confirmed(&user).await?.filter(|to| to.digests).ok_or_else(none)?;
        let language = Language::of(&to.language);
        let (quoted, quotes): (Vec<_>, Vec<_>) =
            self.missed(user.id, digest.time.clone(), origin, language).await?.into_iter().unzip();
        if quotes.is_empty() {
            return Err(none());
        }
        let ticket = self.auth.issue(STOP, &user.id, UNSUBSCRIBE_TTL);
        let stop = [format!("{origin}/mail#stop.{ticket}"), format!("{origin}/v1/mail/stop/{ticket}")];
        let letter = language.digest(site, &user.name, format!("{origin}/inbox"), stop);
        Ok((to.address, Letter { quotes, ..letter }, quoted))
    }

    /// Messages up to the end of `time` that the user can access, and has neither read nor been mailed.
    async fn missed(
        &self,
        user: UserId,
        time: Range<Timestamp>,
        origin: &str,
        language: Language,
    ) -> Result<Vec<(Quoted, Quote)>, Refusal> {
        let mailed = Mailed::load(&**self.hub.store(), user).await?;
        let mut mailed = mailed.unwrap_or(Mailed::since(time.start));
        mailed.since = mailed.since.min(time.start);
        let is_due = |quoted: Quoted| quoted.0 < time.end && mailed.is_due(quoted);
        let (store, mut quotes) = (self.hub.store(), Vec::new());
        let (markers, own) =
            (store.markers(user).await.or_unavailable()?, self.hub.metadata_cache().own_rooms(user).await?);
        let conversations: Vec<RoomId> = own
            .iter()
            .filter(|room| room.community.is_none() && !room.is_request_to(user))
            .map(|room| room.id)
            .collect();
        let levels = store.levels_of(&[user], &conversations).await.or_unavailable()?;
        let is_muted = |room| {
            levels
                .iter()
                .any(|one| one.room == room && one.level == NotificationLevel::None && one.is_active(time.end))
        };
        let read = |room: RoomId| markers.get(&room).copied().unwrap_or_default();
        let heads = conversations.iter().copied().zip(store.heads(&conversations).await.or_unavailable()?);
        for (room, _) in heads.filter(|(room, head)| *head > read(*room) && !is_muted(*room)) {
            if quotes.len() >= CONVERSATIONS_MAX {
                break;
            }
            for message in
                store.messages(room, Window::Newest, PER_CONVERSATION_MAX).await.or_unavailable()?.messages
            {
                let quoted = (message.ts, room, message.seq);
                let is_missed =
                    message.seq > read(room) && message.by != user && !message.deleted && is_due(quoted);
                if is_missed && self.hub.metadata_cache().shielded_from(&[user], message.by, room).await?.is_empty()
                {
                    let url = format!("{origin}/rooms/{room}/{}", message.seq);
                    let quote = self.quote(message.by, room, None, &message.text, url).await?;
                    quotes.push((quoted, language.with_files(quote, &message.files)));
                }
            }
        }
        let (inbox, _) = self.notifications.inbox(Caller::without_device(user), None, 50).await?;
        for InboxItem { room_name, message, ts, unread, .. } in inbox {
            let quoted = (ts, message.room, message.seq);
            if unread && is_due(quoted) && quotes.len() < QUOTES_MAX && !conversations.contains(&message.room) {
                let url = format!("{origin}/rooms/{}/{}", message.room, message.seq);
                let quote = self.quote(message.by, message.room, Some(&room_name), &message.text, url).await?;
                quotes.push((quoted, language.with_files(quote, &message.files)));
            }
        }
        Ok(quotes)
    }

    async fn quote(
        &self,
        by: UserId,
        place: RoomId,
        room: Option<&str>,
        text: &str,
        url: String,
    ) -> Result<Quote, Refusal> {
        let named = markdown::named_in(text)
            .into_iter()
            .filter_map(|named| if let Named::User(user) = named { Some(user) } else { None });
        let (metadata_cache, people) = (self.hub.metadata_cache(), named.take(20).chain([by]).collect::<Vec<_>>());
        let community = metadata_cache.room(place).await?.and_then(|room| room.community);
        let people = metadata_cache.appearances(community, &people).await?;
        let display = |id: UserId| people.iter().find(|person| person.user == id).map(|person| person.name());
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

//! Tries an automod rule on the newest messages of a community, without any effect.

use std::{cmp::Reverse, collections::HashMap};

use hubbub_actors::{
    Caller,
    answer::{OrUnavailable as _, unavailable},
    automod::{Candidate, CompiledRule, EXEMPTING_PERMISSION, Repeats, excerpt, is_exempt},
};
use hubbub_protocol::{
    automod::AutomodSettings,
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, UserId},
    limits::PAGE_MAX,
    message::MessageState,
    permissions::Permissions,
    rest::{AutomodSample, AutomodTrial},
};
use hubbub_storage::Window;

use super::{
    Moderation,
    automod::{PERMISSION, PERMISSION_TEXT},
};

/// Messages checked by a dry run.
const MESSAGES: usize = 1_000;
/// Matches shown by a dry run.
const SAMPLES_MAX: usize = 50;
/// How many of the newest threads a dry run reads.
const THREADS_MAX: usize = 200;

/// A message, with its room or, in a thread, the parent room.
type Placed = (MessageState, RoomId);

impl Moderation {
    /// What a rule would have matched among the newest messages that the caller may read.
    ///
    /// # Errors
    /// `bad_request`, `forbidden`, `not_found`, `unavailable`.
    pub async fn try_automod_rule(
        &self,
        caller: Caller,
        id: CommunityId,
        settings: AutomodSettings,
    ) -> Result<AutomodTrial, Refusal> {
        self.shared.require(caller, id, PERMISSION, PERMISSION_TEXT).await?;
        let rule = CompiledRule::new(&settings)?;
        let newest = self.newest_messages(caller.user, id).await?;
        self.shared
            .metadata_cache
            .read_ahead(&newest.iter().map(|(message, _)| message.by).collect::<Vec<_>>())
            .await;
        let (checked, mut screened) = (newest.len(), Vec::new());
        for (message, above) in newest.into_iter().rev() {
            let Some(author) = self.shared.metadata_cache.context(message.by, id).await? else { continue };
            let is_left_out = match &author.member {
                Some(member) => author.granted().has(EXEMPTING_PERMISSION) || is_exempt(&settings, member, above),
                None => settings.exempt_rooms.contains(&above),
            };
            screened.extend((!is_left_out).then_some(message));
        }
        let matching =
            tokio::task::spawn_blocking(move || matches(&rule, screened)).await.map_err(|_| unavailable())?;
        Ok(AutomodTrial {
            checked,
            matched: matching.len(),
            samples: matching.into_iter().rev().take(SAMPLES_MAX).collect(),
        })
    }

    /// The newest messages that a user may read, newest first.
    async fn newest_messages(&self, user: UserId, id: CommunityId) -> Result<Vec<Placed>, Refusal> {
        let store = &self.shared.env.store;
        let rooms = store.rooms_of(id, true).await.or_unavailable()?;
        let (mut threads, rooms): (Vec<_>, Vec<_>) = rooms.into_iter().partition(|room| room.parent.is_some());
        threads.sort_by_key(|thread| Reverse(thread.id));
        let mut newest: Vec<Placed> = Vec::new();
        for room in rooms.iter().chain(threads.iter().take(THREADS_MAX)).filter(|room| room.id != id.log()) {
            match self.shared.metadata_cache.access(user, room.id).await {
                Ok(access) if access.permissions.has(Permissions::HISTORY) => {}
                Err(refusal) if refusal.code == ErrorCode::Unavailable => return Err(refusal),
                _ => continue,
            }
            let (above, mut window) = (room.parent.map_or(room.id, |parent| parent.room), Window::Newest);
            for _ in 0..MESSAGES / PAGE_MAX {
                let page = store.messages(room.id, window, PAGE_MAX).await.or_unavailable()?;
                let Some((seq, ts)) = page.messages.first().map(|oldest| (oldest.seq, oldest.ts)) else { break };
                newest.extend(
                    page.messages.into_iter().filter(|message| !message.deleted).map(|message| (message, above)),
                );
                newest.sort_by_key(|(message, _)| Reverse((message.ts, message.seq)));
                newest.truncate(MESSAGES);
                if !page.more_before || newest.get(MESSAGES - 1).is_some_and(|(last, _)| last.ts > ts) {
                    break;
                }
                window = Window::Before(seq);
            }
        }
        Ok(newest)
    }
}

/// The matches among `messages`, which are in the order in which they were sent.
fn matches(rule: &CompiledRule, messages: Vec<MessageState>) -> Vec<AutomodSample> {
    let mut repeats: HashMap<RoomId, Repeats> = HashMap::new();
    let check = |MessageState { room, seq, by, ts, text, .. }| {
        let count = repeats.entry(room).or_default().count(by, &text, ts);
        let condition = rule.check(&Candidate::new(&text, count))?;
        Some(AutomodSample { room, seq, by, text: excerpt(&text), condition })
    };
    messages.into_iter().filter_map(check).collect()
}

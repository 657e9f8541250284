//! Automod: checks the texts of messages against a community's rules.
//!
//! The room's actor checks a message after its rules have accepted it, so a retry of a stored message is never
//! refused. Reports and timeouts follow as [`Enforcement`] jobs, outside the actor.
//!
//! # Invariants
//!
//! * Checking takes time linear in the length of the text, and rules are limited in size.
//! * Case, compatibility forms, invisible characters and formatting do not hide a word.

mod patterns;
mod repeats;
mod rule;
#[cfg(test)]
mod tests;
mod words;

use std::sync::{Arc, OnceLock};

use hubbub_jobs::{Payload, Queue};
use hubbub_protocol::{
    automod::{AutomodAction, AutomodSettings},
    error::{ErrorCode, Refusal},
    ids::{CommunityId, EntryId, RoomId, Seq, UserId},
    permissions::Permissions,
    time::Timestamp,
};
use hubbub_storage::{
    jobs::Job,
    metadata::{Member, Policy},
};
use serde::{Deserialize, Serialize};

pub use self::{
    repeats::Repeats,
    rule::{Candidate, CompiledRule, check_pattern_total},
};
use crate::env::Env;

/// Members with this permission could switch the rules off, so the rules do not apply to them.
pub const EXEMPTING_PERMISSION: Permissions = Permissions::MANAGE_COMMUNITY;
/// Length of the excerpt in a report or dry run, in characters.
const EXCERPT_CHARS: usize = 300;

/// A community's policy, with its automod rules compiled on first use.
#[derive(Debug, Default)]
pub struct CompiledPolicy {
    pub policy: Arc<Policy>,
    /// One entry per rule; `None` if it is switched off.
    rules: OnceLock<Vec<Option<CompiledRule>>>,
}

impl From<Policy> for CompiledPolicy {
    fn from(policy: Policy) -> Self {
        Self { policy: Arc::new(policy), rules: OnceLock::new() }
    }
}

impl CompiledPolicy {
    /// Whether any automod rule is switched on.
    #[must_use]
    pub fn has_rules(&self) -> bool {
        self.policy.automod.iter().any(|rule| rule.settings.enabled)
    }

    /// Whether a rule hides a name or another text that is in no room. `member` is its author, unless they have left.
    #[must_use]
    pub fn blocks(&self, member: Option<&Member>, text: &str) -> bool {
        let candidate = Candidate::new(text, 1);
        self.rules().any(|(settings, rule)| {
            settings.action != AutomodAction::Alert
                && member.is_none_or(|member| !is_exempt(settings, member, member.community.log()))
                && rule.check(&candidate).is_some()
        })
    }

    fn rules(&self) -> impl Iterator<Item = (&AutomodSettings, &CompiledRule)> {
        let settings = self.policy.automod.iter().map(|rule| &rule.settings);
        let compile = |settings: &AutomodSettings| {
            let compiled = settings.enabled.then(|| CompiledRule::new(settings))?;
            compiled
                .inspect_err(|refusal| tracing::error!(%refusal, "ignoring an invalid stored automod rule"))
                .ok()
        };
        let compiled = self.rules.get_or_init(|| settings.clone().map(compile).collect());
        settings.zip(compiled).filter_map(|(settings, compiled)| Some((settings, compiled.as_ref()?)))
    }
}

/// The rules that apply to one member in one room.
#[derive(Debug)]
pub struct Screening {
    /// The community's rules.
    pub policy: Arc<CompiledPolicy>,
    /// The author.
    pub member: Arc<Member>,
    /// The room or, for a thread, its parent.
    pub room: RoomId,
}

impl Screening {
    /// The violation of the strictest rule that a text in `room` matches. `repeats` counts how often in a row the
    /// author has now sent it.
    #[must_use]
    pub fn check(&self, room: RoomId, text: &str, repeats: u32) -> Option<Violation> {
        let candidate = Candidate::new(text, repeats);
        let rules = self.policy.rules().filter(|(settings, _)| !is_exempt(settings, &self.member, self.room));
        let matching = rules.filter(|(_, rule)| rule.check(&candidate).is_some());
        let (settings, _) = matching.max_by_key(|(settings, _)| (settings.action, settings.timeout_s))?;
        Some(Violation {
            community: self.member.community,
            user: self.member.user,
            room,
            seq: None,
            excerpt: (settings.action != AutomodAction::Alert).then(|| excerpt(text)),
            rule: settings.name.clone(),
            action: settings.action,
            timeout_s: settings.timeout_s,
        })
    }
}

/// Whether a rule exempts this member or room.
#[must_use]
pub fn is_exempt(settings: &AutomodSettings, member: &Member, room: RoomId) -> bool {
    settings.exempt_rooms.contains(&room) || settings.exempt_roles.iter().any(|role| member.roles.contains(role))
}

/// The start of a text.
#[must_use]
pub fn excerpt(text: &str) -> String {
    text.chars().take(EXCERPT_CHARS).collect()
}

/// A message that matched a rule.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    pub community: CommunityId,
    /// The author.
    pub user: UserId,
    /// The room; the community's log for a nickname or a profile.
    pub room: RoomId,
    /// The message, if it is stored.
    pub seq: Option<Seq>,
    /// The start of its text, if it is refused.
    pub excerpt: Option<String>,
    /// The name of the rule.
    pub rule: String,
    pub action: AutomodAction,
    /// The length of the timeout, in seconds.
    pub timeout_s: Option<u64>,
}

impl Violation {
    /// The job for its report and timeout, unless the rule only blocks.
    pub fn into_job(self, env: &Env) -> Option<Job> {
        let Self { room, user, seq, action, .. } = self;
        // A flood from one member makes one job for each room.
        let key = format!("{room} {user} {} {action:?}", seq.unwrap_or_default());
        (action != AutomodAction::Block).then(|| {
            let enforcement =
                Enforcement { violation: self, report: EntryId::from_raw(env.next_id()), at: env.now() };
            Job { key, user: Some(user), ..env.jobs.job(&enforcement) }
        })
    }

    /// The refusal for the author, if the message is blocked.
    #[must_use]
    pub fn refusal(&self) -> Option<Refusal> {
        let message = format!("this community's rule “{}” does not allow this text", self.rule);
        (self.action != AutomodAction::Alert).then(|| Refusal::new(ErrorCode::BlockedByAutomod, message))
    }
}

/// The job that files the report and imposes the timeout for a violation.
#[derive(Debug, Serialize, Deserialize)]
pub struct Enforcement {
    pub violation: Violation,
    /// The id for the report.
    pub report: EntryId,
    /// When it happened. The timeout counts from then.
    pub at: Timestamp,
}

impl Payload for Enforcement {
    const QUEUE: Queue = Queue::new("automod", 4);
}

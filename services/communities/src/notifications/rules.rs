//! Pure rules that decide how a user is notified of a message.

use hubbub_protocol::{
    error::Refusal,
    notification::{Cause, NotificationLevel},
    rest::{NotificationSettings, QuietHours},
    time::Timestamp,
};
use jiff::{civil::Time, tz::TimeZone};

/// The settings and state of a candidate recipient.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Recipient {
    /// The level that the user has chosen for the message's own room or thread.
    pub(super) own_level: Option<NotificationLevel>,
    /// The one for the thread's room, or else for the community.
    pub(super) inherited_level: Option<NotificationLevel>,
    pub(super) has_blocked_author: bool,
    /// Whether the user has a push subscription and is outside quiet hours.
    pub(super) takes_pushes: bool,
}

/// What to do for one user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    Ignore,
    /// Show it in the inbox and in badges, as far as its cause belongs there.
    Show,
    ShowAndPush,
}

/// A muted room still shows what is addressed to the user, but pushes nothing and matches no keywords.
pub(super) fn decide(cause: Cause, recipient: Recipient) -> Verdict {
    let level = recipient.own_level.or(recipient.inherited_level).unwrap_or_default();
    let is_wanted = match (cause, level) {
        (_, NotificationLevel::None) => false,
        (Cause::Message, level) => level == NotificationLevel::All,
        // Following a thread means all its messages, unless the thread itself is set to mentions.
        (Cause::Thread, _) => recipient.own_level != Some(NotificationLevel::Mentions),
        _ => true,
    };
    if recipient.has_blocked_author || !is_wanted && matches!(cause, Cause::Keyword | Cause::Message) {
        Verdict::Ignore
    } else if is_wanted && recipient.takes_pushes {
        Verdict::ShowAndPush
    } else {
        Verdict::Show
    }
}

/// The start, the end and the zone of quiet hours.
///
/// # Errors
/// `bad_request`.
pub(super) fn parse_quiet_hours(hours: &QuietHours) -> Result<(Time, Time, TimeZone), Refusal> {
    let time = |field: &str, text: &str| {
        let wrong =
            |_| Refusal::field(format!("quiet_hours.{field}"), format!("`{field}` is a time such as `22:00`"));
        Time::strptime("%H:%M", text).map_err(wrong)
    };
    let wrong = |_| Refusal::field("quiet_hours.zone", "`zone` is a time zone such as `Europe/Berlin`");
    Ok((time("from", &hours.from)?, time("to", &hours.to)?, TimeZone::get(&hours.zone).map_err(wrong)?))
}

/// Whether `now` lies within the quiet hours.
pub(super) fn is_quiet(settings: &NotificationSettings, now: Timestamp) -> bool {
    let hours = settings.quiet_hours.as_ref().and_then(|hours| parse_quiet_hours(hours).ok());
    let (Some((from, to, zone)), Ok(now)) = (hours, jiff::Timestamp::from_millisecond(now.0)) else { return false };
    let time = zone.to_datetime(now).time();
    if from <= to { (from..to).contains(&time) } else { time >= from || time < to }
}

#[cfg(test)]
mod tests {
    use NotificationLevel::{All, Mentions, None as Muted};
    use Verdict::{Ignore, Show, ShowAndPush};

    use super::*;

    #[test]
    fn most_specific_level_wins() {
        for (cause, own_level, inherited_level, expected) in [
            (Cause::Mention, None, None, ShowAndPush),
            (Cause::Mention, None, Some(Muted), Show),
            (Cause::Mention, Some(Mentions), Some(Muted), ShowAndPush),
            (Cause::Keyword, None, None, ShowAndPush),
            (Cause::Keyword, Some(Muted), Some(All), Ignore),
            (Cause::Dm, None, None, ShowAndPush),
            (Cause::Dm, Some(Muted), None, Show),
            (Cause::Message, None, Some(All), ShowAndPush),
            (Cause::Message, Some(Mentions), Some(All), Ignore),
            (Cause::Thread, None, Some(Mentions), ShowAndPush),
            (Cause::Thread, Some(Mentions), Some(All), Show),
            (Cause::Thread, None, Some(Muted), Show),
        ] {
            let recipient = Recipient { own_level, inherited_level, has_blocked_author: false, takes_pushes: true };
            assert_eq!(decide(cause, recipient), expected, "{cause:?} {recipient:?}");
            assert_eq!(decide(cause, Recipient { has_blocked_author: true, ..recipient }), Ignore);
            assert_ne!(decide(cause, Recipient { takes_pushes: false, ..recipient }), ShowAndPush);
        }
    }

    #[test]
    fn quiet_hours_handle_midnight_and_dst() {
        let hours = QuietHours { from: "22:00".into(), to: "7:30".into(), zone: "Europe/Berlin".into() };
        let settings = NotificationSettings { quiet_hours: Some(hours), keywords: Vec::new() };
        for (utc, expected) in [
            ("01-10T20:59", false),
            ("01-10T21:00", true),
            ("01-11T06:29", true),
            ("01-11T06:30", false),
            ("07-10T20:00", true),
            ("07-11T05:30", false),
        ] {
            let now = Timestamp::parse(&format!("2026-{utc}:00Z")).expect("a time");
            assert_eq!(is_quiet(&settings, now), expected, "{utc}");
        }
    }
}

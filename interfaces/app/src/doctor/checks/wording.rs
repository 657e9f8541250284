//! How findings write times, sizes and the names of members.

use std::time::Duration;

use crate::doctor::facts::MemberFacts;

/// Formats a duration in words, to one or two significant figures.
pub(super) fn about(time: Duration) -> String {
    let seconds = time.as_secs();
    match seconds {
        172_800.. => format!("{} days", seconds / 86_400),
        7_200.. => format!("{} h", seconds / 3_600),
        120.. => format!("{} min", seconds / 60),
        2.. => format!("{seconds} s"),
        _ if time.as_millis() == 0 => "less than 1 ms".to_owned(),
        _ => format!("{} ms", time.as_millis()),
    }
}

/// A size in words.
pub(super) fn sized(bytes: u64) -> String {
    match bytes {
        0x2_8000_0000.. => format!("{} GiB", bytes >> 30),
        0x10_0000.. => format!("{} MiB", bytes >> 20),
        _ => format!("{} KiB", bytes >> 10),
    }
}

/// Maximum number of members listed in one finding.
const NAMED_MAX: usize = 5;

/// Lists members, formatting each with `tell`.
pub(super) fn named<'a>(
    members: impl IntoIterator<Item = &'a MemberFacts>,
    describe: impl Fn(&MemberFacts) -> String,
) -> String {
    let mut names: Vec<String> = members.into_iter().map(describe).collect();
    let more = names.len().saturating_sub(NAMED_MAX);
    names.truncate(NAMED_MAX);
    if more > 0 {
        names.push(format!("{more} more"));
    }
    names.join(", ")
}

pub(super) fn name(member: &MemberFacts) -> String {
    format!("node {} `{}`", member.node, member.name)
}

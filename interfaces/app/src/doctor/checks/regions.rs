//! Checks every database server of both regions.

use hubbub_operations::regions::{Database, Survey};

use crate::doctor::finding::Finding;

pub(super) fn check(survey: &Survey) -> Vec<Finding> {
    [replication(survey)].into_iter().chain(log_retention(survey)).collect()
}

fn replication(survey: &Survey) -> Finding {
    let cost = match (survey.lag.events, survey.lag.seconds) {
        (Some(events), Some(seconds)) => format!("a disaster would lose {events} events, of the last {seconds} s"),
        _ => "what a disaster would lose is unknown".to_owned(),
    };
    let state = |database: &Database| {
        let well = if database.seen().is_some_and(|seen| seen.is_standby) { "follows" } else { "is the primary" };
        survey.trouble(database).unwrap_or_else(|| format!("{database} {well}"))
    };
    let found = format!("{cost}; {}", survey.all().map(state).collect::<Vec<_>>().join("; "));
    let remedy = "start each server that does not follow, or run `hubbub region rejoin` for it; `hubbub region status` \
                  shows them all";
    if survey.primary().is_some() && !survey.lag.is_standby {
        Finding::warning("region", format!("no standby answers in the waiting region: {found}"), remedy)
    } else if survey.all().any(|database| survey.trouble(database).is_some()) {
        Finding::warning("region", found, remedy)
    } else {
        Finding::ok("region", found)
    }
}

/// Only servers that others follow need to keep their log.
fn log_retention(survey: &Survey) -> Option<Finding> {
    let discarding = survey.all().filter(|database| {
        database
            .seen()
            .is_some_and(|seen| seen.progress.discards_log && (!seen.is_read_only || seen.progress.followers > 0))
    });
    let servers = discarding.map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let found =
        format!("no log is kept for standbys on {servers}: one that is away for two checkpoints cannot catch up");
    let remedy = "set `wal_keep_size` on every server, as docs/regions.md describes";
    (!servers.is_empty()).then(|| Finding::warning("wal", found, remedy))
}

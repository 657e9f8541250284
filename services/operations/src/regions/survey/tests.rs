//! Which server is ahead, and which follow, on plain values.

use hubbub_storage::postgres::Progress;

use super::*;
use crate::regions::{active::Active, database::most_advanced};

/// A streaming standby in generation 3, after `change`.
fn server(host: &str, events: u64, position: u64, change: impl FnOnce(&mut Observation)) -> Database {
    let mut seen = Observation {
        is_standby: true,
        is_read_only: true,
        events,
        active: Some(Active { region: "east".to_owned(), generation: 3, events: 0 }),
        current_to: None,
        progress: Progress { applied: position, received: position, ..Progress::default() },
    };
    change(&mut seen);
    Database { url: format!("postgres://ada@{host}/chat").parse().expect("a URL"), answer: Ok(seen) }
}

fn promote(seen: &mut Observation) {
    (seen.is_standby, seen.is_read_only) = (false, false);
}

#[test]
fn most_advanced_server_is_chosen_in_either_order() {
    let current = server("current", 50, 500, |_| {});
    let fenced = server("fenced", 90, 900, |seen| (seen.is_standby, seen.progress.is_fenced) = (false, true));
    for (better, worse) in [
        (&current, &server("stale", 10, 100, |_| {})),
        (&current, &server("without-a-revocation", 50, 499, |_| {})),
        (&current, &server("forked", 40, 900, |_| {})),
        (&current, &server("earlier", 90, 900, |seen| seen.active = None)),
        (&current, &fenced),
        (&server("paused", 10, 100, |seen| seen.progress.received = 600), &current),
        (&server("followed", 50, 500, |seen| seen.progress.followers = 1), &current),
    ] {
        for listed in [[better.clone(), worse.clone()], [worse.clone(), better.clone()]] {
            assert_eq!(most_advanced(&listed).expect("both answer").0.to_string(), better.to_string(), "{worse}");
        }
    }
}

#[test]
fn server_that_does_not_follow_is_named_and_adds_no_lag() {
    for unwell in [
        server("unwell", 10, 100, |_| {}),
        server("unwell", 50, 500, |seen| seen.progress.is_detached = true),
        server("unwell", 50, 500, |seen| seen.progress.is_paused = true),
        server("unwell", 90, 900, |seen| seen.progress.is_fenced = true),
        Database { answer: Err(NoAnswer::Away("it is off".to_owned())), ..server("unwell", 0, 0, |_| {}) },
    ] {
        let survey =
            Survey::of(vec![unwell, server("well", 50, 500, |_| {})], vec![server("main", 50, 500, promote)]);
        let troubles: Vec<String> = survey.all().filter_map(|database| survey.trouble(database)).collect();
        assert!(troubles.len() == 1 && troubles[0].contains("unwell"), "{troubles:?}");
        assert_eq!(survey.lag.events, Some(0));
    }
}

#[test]
fn standby_of_the_fenced_primary_is_no_standby_of_the_active_one() {
    let left = server("left", 90, 900, |seen| seen.progress.is_fenced = true);
    assert_eq!(Survey::of(vec![left], vec![server("main", 50, 500, promote)]).lag, Lag::default());
}

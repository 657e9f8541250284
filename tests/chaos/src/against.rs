//! Runs clients against a URL while a script injects faults behind it.
//!
//! The script names each of its steps by a line on standard input, and ends the run by closing that.

use std::{
    collections::{BTreeMap, HashMap},
    path::Path,
    sync::Arc,
    time::Duration,
};

use hubbub_tests::{
    cluster::community::TestCommunity,
    history::{Op, Record},
};
use tokio::{
    io::{AsyncBufReadExt as _, BufReader, stdin},
    sync::watch,
};

use crate::{
    ending,
    people::{Habits, Person},
    recorder::{Recorder, now_ms},
    shared::Shared,
    verdict::{Outcome, Verdict},
};

/// Sends per second of each client.
const RATE: f64 = 5.0;
const PEOPLE: u64 = 6;
const ROOMS: usize = 12;

/// One step of the script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Step {
    pub(crate) name: String,
    /// The sends that began in it and were acknowledged.
    pub(crate) sends: u64,
    /// The longest time from the first try of one of them to its acknowledgement.
    pub(crate) longest_wait: Duration,
}

/// Runs against `url`, with the history in `folder`. Prints `talking` once everybody does.
pub(crate) async fn run(url: &str, folder: &Path) -> anyhow::Result<Verdict> {
    let mut test_community = TestCommunity::set(url, ROOMS).await?;
    let shared = Arc::new(Shared::new(Recorder::create(&folder.join("history.jsonl"))?));
    let (end, over) = watch::channel(false);
    let mut people = Vec::new();
    for number in 0..PEOPLE {
        let signed = test_community.person(url, &format!("person-{number}")).await?;
        people.push(
            Person::at(
                (url, None),
                signed,
                &test_community,
                &shared,
                Habits { seed: number, rate: RATE },
                over.clone(),
            )
            .await?,
        );
    }
    println!("talking");
    let (began_ms, mut steps, mut lines) = (now_ms(), BTreeMap::new(), BufReader::new(stdin()).lines());
    while let Some(name) = lines.next_line().await? {
        shared.fault_begins(&name, true);
        steps.insert(now_ms(), Step { name, sends: 0, longest_wait: Duration::ZERO });
    }
    let seconds = (now_ms() - began_ms) / 1_000;
    end.send_replace(true);
    for person in &mut people {
        person.finish_sends().await;
    }
    test_community.renew_owner_token(url).await?;
    let heads = ending::read_logs(&[url.to_owned()], &test_community, &shared).await?;
    ending::settle(&people, &heads).await;
    people.into_iter().for_each(|person| person.leaves(&shared, &test_community.rooms));

    let mut outcome = Outcome { seconds, ..Outcome::default() };
    add_waits(&shared.check(&mut outcome)?, &mut steps);
    outcome.count("steps", steps.len() as u64);
    if outcome.checked[Outcome::SENDS] < seconds * 3 {
        outcome.doubts.push("fewer than 3 sends a second were acknowledged".to_owned());
    }
    for Step { name, sends, longest_wait } in steps.into_values() {
        println!("{name}: {sends} sends, longest wait {} ms", longest_wait.as_millis());
    }
    println!("{outcome}");
    Ok(outcome.verdict())
}

/// Counts each acknowledged send in the step in which it was first tried.
fn add_waits(records: &[Record], steps: &mut BTreeMap<u64, Step>) {
    let mut first_tries = HashMap::new();
    for record in records {
        let (Some(key), Some(at)) = (&record.key, record.ts) else { continue };
        if record.op == Op::Send {
            first_tries.entry(key).or_insert(at);
        } else if record.op == Op::Ack
            && let Some(tried) = first_tries.remove(key)
            && let Some((_, step)) = steps.range_mut(..=tried).next_back()
        {
            step.sends += 1;
            step.longest_wait = step.longest_wait.max(Duration::from_millis(at.saturating_sub(tried)));
        }
    }
}

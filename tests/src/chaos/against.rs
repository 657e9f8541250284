//! People who talk at an address while a script breaks what is behind it.
//!
//! The script names each of its steps by a line on standard input, and ends the run by closing that.

use std::{
    collections::{BTreeMap, HashMap},
    path::Path,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use tokio::{
    io::{AsyncBufReadExt as _, BufReader, stdin},
    sync::watch,
};

use super::{
    community::TestCommunity,
    ending,
    people::Person,
    recorder::{Recorder, now_ms},
    shared::Shared,
    verdict::{Counts, Verdict, weigh},
};
use crate::history::{self, Op, Record};

const PEOPLE: u64 = 6;
const ROOMS: usize = 12;

/// One step of the script.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// Its name.
    pub name: String,
    /// The sends that began in it and were acknowledged.
    pub sends: u64,
    /// The longest time from the first try of one of them to its acknowledgement.
    pub longest_wait: Duration,
}

/// Runs against `url`, with the history in `folder`. `begun` is called once everybody talks.
///
/// # Errors
/// When the people could not come in.
pub async fn run(
    url: &str,
    seed: u64,
    folder: &Path,
    begun: impl Fn(),
) -> anyhow::Result<(Counts, Vec<Step>, Verdict)> {
    std::fs::create_dir_all(folder)?;
    let mut test_community = TestCommunity::set(url, ROOMS).await?;
    let shared = Arc::new(Shared::new(Recorder::create(&folder.join("history.jsonl"))?));
    let (end, over) = watch::channel(false);
    let mut people = Vec::new();
    for number in 0..PEOPLE {
        let signed = test_community.person(url, &format!("person-{number}")).await?;
        people.push(Person::at((url, None), signed, &test_community, &shared, seed ^ number, over.clone()).await?);
    }
    begun();
    let (began_ms, mut steps, mut lines) = (now_ms(), BTreeMap::new(), BufReader::new(stdin()).lines());
    while let Some(name) = lines.next_line().await? {
        shared.breaks(&name);
        steps.insert(now_ms(), Step { name, sends: 0, longest_wait: Duration::ZERO });
    }
    let seconds = (now_ms() - began_ms) / 1_000;
    end.send_replace(true);
    for person in &mut people {
        person.falls_silent().await;
    }
    test_community.owner_anew(url).await?;
    let heads = ending::read_logs(&[url.to_owned()], &test_community, &shared).await?;
    ending::settle(&people, &heads).await;
    people.into_iter().for_each(|person| person.leaves(&shared, &test_community.rooms));

    let records = shared.recorder.read()?;
    add_waits(&records, &mut steps);
    let (tally, faults) = (&shared.tally, steps.len() as u64);
    let [acks, failed, events, resumes, reads, again] =
        [&tally.acks, &tally.failed, &tally.events, &tally.resumes, &tally.reads, &tally.again]
            .map(|count| count.load(Ordering::Relaxed));
    let counts = Counts { seconds, planned: faults, faults, acks, failed, events, resumes, reads, again, kicks: 0 };
    let troubles = std::mem::take(&mut *shared.troubles.lock().expect("nobody panics with the list in hand"));
    let verdict = weigh(&counts, &history::check(&records), troubles);
    Ok((counts, steps.into_values().collect(), verdict))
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

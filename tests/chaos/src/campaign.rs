//! Rounds on every setup in turn, until the aims are reached. Each leaves its result in a folder, so a campaign that
//! was stopped continues with the rounds that have none.

use std::{
    fs::{self, File},
    path::Path,
    process::Command,
};

use anyhow::{Context as _, Result, ensure};
use futures_util::{StreamExt as _, stream::FuturesUnordered};

use crate::{
    faults::{KINDS, POWER_LOSS},
    isolation,
    setup::Setup,
    site::Programs,
    verdict::{Outcome, Verdict},
};

/// The file in a round's folder.
pub(crate) const RESULT: &str = "result.json";

const FAULTS: usize = 1_000;
const OF_EACH_KIND: usize = 20;
const POWER_LOSSES: usize = 200;
const SENDS: u64 = 1_000_000;
/// Twice what the aims need.
const ROUNDS_MAX: u64 = 60;

#[derive(Debug, clap::Args)]
pub(crate) struct Options {
    /// The first round's seed; each further round takes the next.
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Run this many rounds, all of which must pass, instead of as many as the aims need.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..))]
    rounds: Option<u64>,
    /// Rounds at once; each needs about two cores.
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    jobs: u8,
}

fn of_kind(total: &Outcome, kind: u8) -> usize {
    total.faults.iter().filter(|fault| fault.kind == kind).count()
}

fn has_reached_aims(total: &Outcome) -> bool {
    total.faults.len() >= FAULTS
        && KINDS.into_iter().all(|kind| of_kind(total, kind) >= OF_EACH_KIND)
        && of_kind(total, POWER_LOSS) >= POWER_LOSSES
        && total.checked.get(Outcome::SENDS).is_some_and(|sends| *sends >= SENDS)
}

/// Only rounds that have passed count towards the aims, and a violation in any fails the campaign.
pub(crate) async fn run(options: &Options, programs: &Programs, folder: &Path) -> Result<Verdict> {
    let _lock = claim(folder, programs)?;
    let mut seeds = options.seed..options.seed + options.rounds.unwrap_or(ROUNDS_MAX);
    let (mut total, mut running, mut unknown) = (Outcome::default(), FuturesUnordered::new(), Vec::new());
    loop {
        let goes_on = options.rounds.is_some() || total.violations.is_empty() && !has_reached_aims(&total);
        let free = if goes_on { usize::from(options.jobs) - running.len() } else { 0 };
        running.extend(seeds.by_ref().take(free).map(|seed| round(seed, programs, folder)));
        let Some((seed, outcome)) = running.next().await.transpose()? else { break };
        println!("round {seed}: {} faults; {outcome}", outcome.faults.len());
        match outcome.verdict() {
            Verdict::Broken => {
                total.violations.extend(outcome.violations.iter().map(|story| format!("round {seed}: {story}")))
            }
            Verdict::Unknown => unknown.push(seed),
            Verdict::Passed => {
                total.seconds += outcome.seconds;
                total.faults.extend(outcome.faults);
                outcome
                    .checked
                    .into_iter()
                    .for_each(|(what, count)| *total.checked.entry(what).or_default() += count);
            }
        }
    }
    if !unknown.is_empty() {
        total.doubts.push(format!("the rounds {unknown:?} have no verdict: delete their folders to repeat them"));
    }
    if options.rounds.is_none() && !has_reached_aims(&total) {
        total.doubts.push("the aims are not reached".to_owned());
    }
    let kinds: Vec<_> = KINDS.map(|kind| format!("F{kind} {}", of_kind(&total, kind))).collect();
    println!("\n{} faults in the rounds that passed: {}\n{total}", total.faults.len(), kinds.join(", "));
    Ok(total.verdict())
}

/// Locks the folder, which holds the results of one build only.
fn claim(folder: &Path, programs: &Programs) -> Result<File> {
    let sum = Command::new("sha256sum").stdin(File::open(&programs.current)?).output()?.stdout;
    let path = folder.join("program");
    ensure!(
        fs::read(&path).ok().is_none_or(|known| known == sum),
        "{} holds the campaign of another build: delete it, or name another --folder",
        folder.display()
    );
    fs::write(&path, sum)?;
    let file = File::open(path)?;
    file.try_lock().with_context(|| format!("another campaign runs in {}", folder.display()))?;
    Ok(file)
}

async fn round(seed: u64, programs: &Programs, folder: &Path) -> Result<(u64, Outcome)> {
    let setup = format!("{:?}", Setup::CYCLE[seed as usize % Setup::CYCLE.len()]).to_lowercase();
    let (own, log) = (folder.join(seed.to_string()), folder.join(format!("{seed}.log")));
    if !own.join(RESULT).exists() {
        if own.exists() {
            fs::remove_dir_all(&own)?;
        }
        println!("round {seed} begins on the setup `{setup}`: {}", log.display());
        let mut command = isolation::command(["round", "--setup", &setup, "--seed", &seed.to_string()])?;
        command.arg("--folder").arg(&own).arg("--hubbub").arg(&programs.current);
        command.args(programs.previous.iter().flat_map(|previous| [Path::new("--previous"), previous]));
        let output = File::create(&log)?;
        isolation::run(command.stdout(output.try_clone()?).stderr(output)).await?;
    }
    let Ok(result) = fs::read(own.join(RESULT)) else {
        return Ok((
            seed,
            Outcome { doubts: vec![format!("it has not ended: see {}", log.display())], ..Outcome::default() },
        ));
    };
    Ok((seed, serde_json::from_slice(&result)?))
}

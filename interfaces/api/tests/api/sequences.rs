//! Random sequences of requests, compared with a small model of what exists and who may see it.
//!
//! Every text carries a marker. What should exist must be reachable, what should not must be nowhere, and no badge
//! may be empty. Each kind of violation is reported once, with a sequence from which no step can be taken out.
//!
//! * `HUBBUB_SEEDS=100..200` chooses the sequences.
//! * `HUBBUB_STEPS='[…]'` replays a reported one. Once it passes, it belongs in `sequences/found.jsonl`.
//! * `HUBBUB_THOROUGH=1` makes all sequences [`Depth::Thorough`].

mod act;
mod look;
mod model;
mod moving;
mod node;
mod step;
mod trial;

use std::{collections::BTreeSet, env, ops::Range};

use parking_lot::Mutex;
use rand::{SeedableRng as _, rngs::StdRng};
use serde_json::json;
use tokio::runtime::{Builder, Runtime};

use self::{
    node::Node,
    step::{Action, Id, SECOND, Step, name_of},
    trial::{Checked, Trial, Violation},
};

const STEPS: Id = 16;
/// The short run. These seeds, and each hundredth, are thorough.
const SEEDS: Range<u64> = 0..8;
/// An erasure or a person's export reads all logs of a node, so a node is replaced after this many sequences.
const SEQUENCES_PER_NODE: usize = 10;

/// What is read after each step, besides everybody's pushes and badges. After the last step, all views are.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Depth {
    /// Every view of every reader.
    Thorough,
    /// One of them after every fourth step, chosen by this number. It also fills caches, which may then go stale.
    Glance(u64),
}

impl Trial<'_> {
    async fn step(&mut self, step: Step, depth: Depth) -> Checked {
        let before = self.model.clone();
        self.doing = name_of(step.1);
        Box::pin(self.act(step)).await?;
        self.node.settle().await;
        let [old, new] = [&before, &self.model].map(|model| {
            let all = model.markers().into_iter();
            BTreeSet::from_iter(
                all.map(|(word, place, is_current)| (word.marker, &model.logs[&place].id, is_current)),
            )
        });
        for (marker, ..) in old.symmetric_difference(&new) {
            let what = if *marker >= SECOND { "title" } else { "text" };
            let is_new = !self.fates.contains_key(marker) && !matches!(step.1, Action::Import(_));
            self.fates.insert(*marker, (what.into(), if is_new { "writing".into() } else { self.doing.clone() }));
        }
        self.look_at_pushes(&before).await?;
        let Depth::Glance(offset) = depth else { return self.look_at_all().await };
        let (views, turn) = (self.views(), offset as usize + step.0 as usize);
        if turn.is_multiple_of(4) { self.look(views[turn / 4 * 7 % views.len()]).await } else { Ok(()) }
    }

    async fn look_at_all(&mut self) -> Checked {
        // Late badges come first, since a new connection has the node count mentions again.
        tokio::time::sleep(look::BADGE_DELAY).await;
        self.look_at_pushes(&self.model.clone()).await?;
        for view in self.views() {
            self.look(view).await?;
        }
        Ok(())
    }
}

/// Plays `steps`, which `dice` extend if given. A violation leaves only those that led to it.
async fn play(node: &Node, steps: &mut Vec<Step>, dice: Option<StdRng>, depth: Depth) -> Checked {
    let mut trial = Trial::begin(node).await?;
    for step in std::mem::take(steps) {
        if trial.model.allows(step.1) {
            steps.push(step);
            trial.step(step, depth).await?;
        }
    }
    if let Some(mut dice) = dice {
        for number in 1..=STEPS {
            let step = Step(number, trial.model.choose(&mut dice, number));
            steps.push(step);
            trial.step(step, depth).await?;
        }
    }
    trial.look_at_all().await
}

/// Plays one sequence after another.
struct Player {
    node: Node,
    runtime: Runtime,
    played: usize,
}

impl Player {
    fn new() -> Self {
        let runtime = Builder::new_current_thread().enable_all().start_paused(true).build().expect("a runtime");
        Self { node: runtime.block_on(Node::start()), runtime, played: 0 }
    }

    fn play(&mut self, steps: &mut Vec<Step>, dice: Option<StdRng>, depth: Depth) -> Checked {
        if self.played == SEQUENCES_PER_NODE {
            *self = Self::new();
        }
        self.played += 1;
        self.runtime.block_on(play(&self.node, steps, dice, depth))
    }

    /// Takes out ever smaller runs of steps, as long as a violation remains whose kind is wanted.
    fn shrink(
        &mut self,
        steps: &mut Vec<Step>,
        violation: &mut Violation,
        depth: Depth,
        is_wanted: impl Fn(&str) -> bool,
    ) {
        let mut length = 4;
        loop {
            let (before, mut end) = (steps.len(), steps.len());
            while end > 0 {
                let (mut fewer, start) = (steps.clone(), end.saturating_sub(length));
                fewer.drain(start..end);
                if let Some(same) = self.play(&mut fewer, None, depth).err().filter(|new| is_wanted(&new.kind)) {
                    (*steps, *violation) = (fewer, same);
                }
                end = start.min(steps.len());
            }
            if length == 1 && steps.len() == before {
                return;
            }
            length = 1;
        }
    }
}

fn report(steps: &[Step], Violation { kind, detail }: &Violation) -> String {
    format!("{kind}\n    {}\n    HUBBUB_STEPS='{}'\n", detail.replace('\n', " "), json!(steps))
}

fn replay(lines: &str, depth: Depth) {
    let (mut player, mut reports) = (Player::new(), String::new());
    for line in lines.lines() {
        let mut steps: Vec<Step> = serde_json::from_str(line).expect("a list of steps");
        let count = steps.len();
        match player.play(&mut steps, None, depth) {
            Ok(()) => assert_eq!(steps.len(), count, "the model does not allow all of {line}"),
            Err(violation) => reports += &report(&steps, &violation),
        }
    }
    assert!(reports.is_empty(), "{reports}");
}

#[test]
fn sequences_that_once_failed_agree_with_model() {
    replay(include_str!("sequences/found.jsonl"), Depth::Glance(0));
}

#[test]
#[expect(clippy::print_stderr, reason = "a long run shows what it finds at once")]
fn random_sequences_agree_with_model() {
    if let Ok(steps) = env::var("HUBBUB_STEPS") {
        // Reading after each step gives the node time, which hides a race.
        (0..4).for_each(|offset| replay(&steps, Depth::Glance(offset)));
        return replay(&steps, Depth::Thorough);
    }
    let range =
        |text: String| text.split_once("..").and_then(|(from, to)| Some(from.parse().ok()?..to.parse().ok()?));
    let seeds = env::var("HUBBUB_SEEDS").map_or(SEEDS, |text| range(text).expect("HUBBUB_SEEDS is like 0..5000"));
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let threads = if seeds == SEEDS { 1 } else { cores };
    let (seeds, kinds) = (Mutex::new(seeds), Mutex::new(BTreeSet::new()));
    let work = || {
        let mut player = Player::new();
        for seed in std::iter::from_fn(|| seeds.lock().next()) {
            let is_thorough = SEEDS.contains(&seed) || seed % 100 == 0 || env::var_os("HUBBUB_THOROUGH").is_some();
            let (mut steps, depth) = (Vec::new(), if is_thorough { Depth::Thorough } else { Depth::Glance(seed) });
            let Err(mut violation) = player.play(&mut steps, Some(StdRng::seed_from_u64(seed)), depth) else {
                continue;
            };
            let known = kinds.lock().clone();
            if kinds.lock().insert(violation.kind.clone()) {
                let (mut whole, mut first) = (steps.clone(), violation.clone());
                player.shrink(&mut steps, &mut violation, Depth::Glance(seed), |new| !known.contains(new));
                if is_thorough {
                    player.shrink(&mut steps, &mut violation, depth, |new| !known.contains(new));
                }
                // Shrinking has led to another kind, which may be another fault.
                if kinds.lock().insert(violation.kind.clone()) {
                    let kind = first.kind.clone();
                    player.shrink(&mut whole, &mut first, depth, |new| new == kind);
                    eprintln!("seed {seed}: {}", report(&whole, &first));
                }
                eprintln!("seed {seed}: {}", report(&steps, &violation));
            }
        }
    };
    std::thread::scope(|scope| (0..threads).for_each(|_| drop(scope.spawn(work))));
    let kinds = kinds.into_inner();
    assert!(kinds.is_empty(), "the node and the model disagree, as shown above: {kinds:#?}");
}

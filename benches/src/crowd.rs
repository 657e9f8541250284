//! Measures the real actors with more members online than this machine has sockets for.
//!
//! The actors run in this process, on SQLite, with stub connections. The load is the talk phase of `evening` without
//! room changes or reconnects, and continues during the rename and the `@everyone`.

mod people;
mod probe;

use std::{
    collections::HashMap,
    mem::take,
    sync::{Arc, atomic::Ordering::Relaxed},
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use clap::{Args, value_parser};
use hubbub_actors::room::NewPost;
use hubbub_protocol::{
    ids::{MessageKey, RoomId},
    op::Op,
    rest::{CreateRoom, UpdateRoom},
};
use tokio::{
    task::JoinSet,
    time::{sleep, sleep_until},
};
use uuid::Uuid;

use self::{
    people::Person,
    probe::{News, Totals},
};
use crate::{
    community::world::World,
    evening::plan::{RENAMED_ROOM, SplitMix, TEXT_BYTES},
    output,
    procfs::{own_cpu, status_kib},
    report::{self, Figure},
    scan::text_of,
};

/// How long an author types before sending.
const TYPING: Duration = Duration::from_secs(1);
/// Longest wait for a change to reach all members.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(120);

#[derive(Debug, Args)]
pub(crate) struct CrowdArgs {
    /// Members, all of them online as far as memory goes
    #[arg(long, default_value_t = 100_000, value_parser = value_parser!(u32).range(1..))]
    members: u32,
    #[arg(long, default_value_t = 100, value_parser = value_parser!(u32).range(10..))]
    rooms: u32,
    /// Seconds of talk before the rename
    #[arg(long, default_value_t = 20)]
    talk: u64,
    /// Messages a second
    #[arg(long, default_value_t = 20, value_parser = value_parser!(u32).range(1..))]
    rate: u32,
    /// Print JSON lines instead of tables
    #[arg(long)]
    json: bool,
}

struct Crowd {
    world: World,
    people: Vec<Person>,
    totals: Arc<Totals>,
    args: CrowdArgs,
}

fn rss_kib() -> Result<f64> {
    Ok(status_kib(std::process::id(), "VmRSS")?.context("this process has memory")? as f64)
}

/// Prints each step when it is over, so that a run that hits a limit shows how far it got.
pub(crate) async fn measure(args: CrowdArgs) -> Result<()> {
    let world = World::with(args.members as usize).await?;
    let (room_manager, mut rooms) = (world.communities.room_manager(), vec![world.room]);
    for room in 1..args.rooms {
        let request: CreateRoom = serde_json::from_value(serde_json::json!({"name": format!("room-{room}")}))?;
        rooms.push(room_manager.create_room(world.owner, world.community, request).await?.id);
    }
    output::note("the community is filled");

    let totals = Arc::<Totals>::default();
    let (empty_kib, cpu, began) = (rss_kib()?, own_cpu()?, Instant::now());
    let people = people::open(&world, &rooms, args.members as usize, &totals).await?;
    let online = people.len() as f64;
    let crowd = Crowd { world, people, totals, args };
    let memory = || anyhow::Ok(Figure::new("memory of a member online", (rss_kib()? - empty_kib) / online, "KiB"));
    let opened = vec![
        Figure::new("members online", online, ""),
        Figure::new("time until all are", began.elapsed().as_secs_f64(), "s"),
        Figure::new("CPU time for each", (own_cpu()? - cpu).as_secs_f64() * 1e6 / online, "us"),
        memory()?,
    ];
    crowd.print("open", opened)?;

    let length = Duration::from_secs(crowd.args.talk);
    let mut talked = crowd.talk(async { sleep(length).await }).await?;
    talked.push(memory()?);
    crowd.print("talk", talked)?;

    let owner = crowd.world.owner;
    let change = UpdateRoom { name: Some("renamed".to_owned()), ..UpdateRoom::default() };
    let rename = async { Ok(room_manager.update_room(owner, rooms[RENAMED_ROOM], change).await.map(drop)?) };
    crowd.broadcast("rename", &crowd.totals.rename, rename).await?;
    let post = NewPost::of(MessageKey(Uuid::now_v7()), "@everyone high tide".to_owned());
    let mention = async { Ok(crowd.world.hub.rooms().post(owner, rooms[0], post).await.map(drop)?) };
    crowd.broadcast("@everyone", &crowd.totals.everyone, mention).await?;

    let faults = crowd.totals.faults.load(Relaxed);
    ensure!(faults == 0, "refusals, closed connections, and lost or doubled events: {faults}");
    Ok(())
}

impl Crowd {
    /// Prints the figures of a step, with the delays since the last one.
    fn print(&self, step: &str, mut figures: Vec<Figure>) -> Result<()> {
        for (kind, delay) in take(&mut self.totals.times().delays).percentiles() {
            figures.push(Figure::new(format!("{kind}, p50"), delay.p50_ms, "ms"));
            figures.push(Figure::new(format!("{kind}, p99"), delay.p99_ms, "ms"));
        }
        if !self.args.json {
            output::say(&format!("\n## {step}\n\n"))?;
        }
        report::figures(step, &figures, self.args.json)
    }

    /// Runs `act`, and keeps sending messages until all members have been notified of it.
    async fn broadcast(&self, step: &str, news: &News, act: impl Future<Output = Result<()>>) -> Result<()> {
        let remaining = || self.people.len() as u64 - news.notified.load(Relaxed);
        let (mut acted, mut answered, mut notified) = (Ok(()), Duration::ZERO, Duration::ZERO);
        let telling = async {
            let began = *news.since.get_or_init(Instant::now);
            acted = act.await;
            answered = began.elapsed();
            while acted.is_ok() && remaining() > 0 && began.elapsed() < NOTIFY_TIMEOUT {
                sleep(Duration::from_millis(5)).await;
            }
            notified = began.elapsed();
        };
        let mut figures = self.talk(Box::pin(telling)).await?;
        acted?;
        ensure!(remaining() == 0, "{step}: {} members were not notified within {NOTIFY_TIMEOUT:?}", remaining());
        figures.push(Figure::new("time until it is answered", answered.as_secs_f64() * 1e3, "ms"));
        figures.push(Figure::new("time until all are notified", notified.as_secs_f64() * 1e3, "ms"));
        self.print(step, figures)
    }

    /// Viewers write, as an open loop, until `meanwhile` is done; then every viewer must get all of it.
    async fn talk(&self, meanwhile: impl Future<Output = ()>) -> Result<Vec<Figure>> {
        let frames = || self.people.iter().map(|person| person.probe.frames.load(Relaxed)).sum::<u64>();
        let viewers: Vec<_> = self.people.iter().filter_map(|person| Some((person, person.room?))).collect();
        let (frames_before, cpu, began) = (frames(), own_cpu()?, Instant::now());
        let (mut sends, mut rng) = (JoinSet::new(), SplitMix(self.totals.times().due.len() as u64));
        let writing = async {
            for number in 0.. {
                let at = began + Duration::from_secs(1) * number / self.args.rate;
                sleep_until(at.into()).await;
                let (author, room) = viewers[rng.below(viewers.len())];
                author.session.request(3, Op::Typing { room });
                sends.spawn(self.write(author, room, at + TYPING));
            }
        };
        // `meanwhile` starts before the first message is due.
        let meanwhile = async {
            sleep(TYPING).await;
            meanwhile.await;
        };
        tokio::select! { () = writing => {}, () = meanwhile => {} }
        let mut heads = HashMap::new();
        for sent in sends.join_all().await {
            let (room, seq) = sent?;
            heads.entry(room).and_modify(|head: &mut u64| *head = seq.max(*head)).or_insert(seq);
        }
        let is_behind =
            |(person, room): &(&Person, RoomId)| heads.get(room) > Some(&person.probe.cursor.load(Relaxed));
        let sent = Instant::now();
        while viewers.iter().any(is_behind) {
            ensure!(sent.elapsed() < NOTIFY_TIMEOUT, "a viewer has missed messages");
            sleep(Duration::from_millis(50)).await;
        }
        let (wall, cpu) = (began.elapsed().as_secs_f64(), (own_cpu()? - cpu).as_secs_f64());
        Ok(vec![
            Figure::new("wall time", wall, "s"),
            Figure::new("CPU time", cpu, "s"),
            Figure::new("frames", (frames() - frames_before) as f64, ""),
        ])
    }

    /// Sends a message when it is due; returns its room and seq.
    fn write(
        &self,
        author: &Person,
        room: RoomId,
        due: Instant,
    ) -> impl Future<Output = Result<(RoomId, u64)>> + use<> {
        let mut times = self.totals.times();
        let text = text_of(times.due.len() as u32, TEXT_BYTES);
        times.due.push(due);
        times.first_due.entry(room.to_string().into_bytes()).or_insert(due);
        let (rooms, caller, totals) = (self.world.hub.rooms(), author.caller, Arc::clone(&self.totals));
        async move {
            sleep_until(due.into()).await;
            let sent = rooms.post(caller, room, NewPost::of(MessageKey(Uuid::now_v7()), text)).await?;
            totals.times().delays.record("ack", due);
            Ok((room, sent.seq.0))
        }
    }
}

//! What members do besides talking. Each workload has a community of its own, and checks one promise.
//!
//! A call that fails during a fault may or may not have had its effect, even later, so nothing is concluded from it.
//! A workload returns how many operations it has checked, or its finding as an error.

use anyhow::Result;
use futures_util::{FutureExt as _, future::BoxFuture};

pub(crate) use self::context::{Context, Phase};

mod access;
mod badges;
mod context;
mod deliveries;
mod edits;
mod files;
mod presence;
mod resumes;

type Workload = fn(Context) -> BoxFuture<'static, Result<usize>>;

pub(crate) const ALL: [(&str, Workload); 9] = [
    ("revocations", |context| access::run(context).boxed()),
    ("badges", |context| badges::run(context).boxed()),
    ("edits and searches", |context| edits::run(context).boxed()),
    ("files", |context| files::run(context).boxed()),
    ("presence", |context| presence::run(context).boxed()),
    ("replays", |context| resumes::run(context).boxed()),
    ("scheduled messages", |context| deliveries::scheduled(context).boxed()),
    ("webhooks", |context| deliveries::webhooks(context).boxed()),
    ("pushes and mails", |context| deliveries::pushes_and_mails(context).boxed()),
];

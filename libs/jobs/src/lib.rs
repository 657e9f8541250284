#![doc = include_str!("../README.md")]

mod admin;
mod attempt;
mod commits;
mod error;
mod follower;
mod handle;
mod kind;
mod meter;
mod runner;
mod status;
mod worker;

pub use self::{
    error::JobError,
    follower::{Feed, Follower, Positions},
    handle::Jobs,
    kind::{Backoff, Payload, Periodic, Queue, Shape},
    meter::{Meter, ReceiverMeter},
    runner::Runner,
    status::{JobInfo, JobState, KindStatus},
};

#![doc = include_str!("../README.md")]

mod author_scan;
mod communities;
pub mod look_alike;
pub mod message_key;
pub mod notifications;
mod personal;
pub mod profiles;
pub mod secrets;

pub use self::{
    communities::{
        Action, Communities, Conversations, ImportedPeople, Integrations, Members, MessageMoves, Moderation,
        PersonalData, Retention, Roles, RoomManager, SignOutBot, rooms,
    },
    notifications::Notifications,
    personal::Personal,
};

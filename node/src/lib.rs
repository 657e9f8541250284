//! A node of Hubbub: the edge, REST, sign-in and the command line around the actors.

pub mod archive;
pub mod auth;
pub mod backup;
pub mod cache;
pub mod cli;
pub mod clock;
pub mod config;
pub mod datadir;
pub mod disk;
pub mod doctor;
pub mod edge;
pub mod failure;
pub mod health;
pub mod http;
pub mod logs;
pub mod member;
pub mod membership;
pub mod metrics;
pub mod net;
pub mod node;
pub mod node_status;
pub mod pages;
pub mod program;
pub mod replay;
pub mod scratch;
pub mod search;
pub mod serve;
pub mod startup;
pub mod state;
pub mod store;
pub mod store_cluster;
pub mod textfile;
pub mod web;

#[cfg(test)]
mod testing;

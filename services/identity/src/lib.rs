#![doc = include_str!("../README.md")]

pub mod auth;
pub mod credentials;
pub mod locks;
pub mod mail;
pub mod oidc;
pub mod security_log;

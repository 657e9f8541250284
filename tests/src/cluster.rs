//! A cluster of real processes, for tests, benchmarks and the fault campaign in `tests/chaos`.

pub mod community;
pub mod lab;
pub mod load_balancer;
pub mod members;

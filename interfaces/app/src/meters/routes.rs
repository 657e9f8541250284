//! REST requests, counted and timed by route.
//!
//! # Invariants
//!
//! * There is one row per route in the API description and one for everything else, so no path, method or status
//!   can add one.

use std::{
    collections::HashMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use axum::http::{Method, StatusCode};
use hubbub_actors::meter::{Histogram, Meters, Stamp};

/// The maximum number of routes; there are about 320.
pub const ROUTES_MAX: usize = 336;
/// The label for a request that matches no route.
pub const OTHER: &str = "other";
/// The label for all pages of published rooms.
pub const PAGES: &str = "/c";
/// HTTP status classes.
pub const CLASSES: [&str; 5] = ["1xx", "2xx", "3xx", "4xx", "5xx"];

/// Requests of one route.
#[derive(Debug)]
pub struct RouteMeter {
    /// Its path template.
    pub path: String,
    pub method: String,
    /// Response times.
    pub duration: Histogram,
    /// Responses, in the order of [`CLASSES`].
    pub answers: [AtomicU64; CLASSES.len()],
}

impl RouteMeter {
    fn new(path: &str, method: &str) -> Self {
        let (duration, answers) = (Histogram::default(), Default::default());
        Self { path: path.to_owned(), method: method.to_owned(), duration, answers }
    }
}

/// A request's route and arrival time.
#[derive(Debug, Clone, Copy)]
pub struct RouteTimer {
    row: usize,
    since: Stamp,
}

/// All routes.
#[derive(Debug)]
pub struct Routes {
    times: Arc<Meters>,
    /// One row per route, then one for unmatched requests.
    rows: Vec<RouteMeter>,
    by_path: HashMap<String, Vec<(Method, usize)>>,
}

impl Routes {
    /// Meters for these routes, using the clock of `times`.
    #[must_use]
    pub fn of(operations: &[(String, Method)], times: Arc<Meters>) -> Self {
        let (mut rows, mut by_path) = (Vec::new(), HashMap::<String, Vec<(Method, usize)>>::new());
        for (path, method) in operations {
            rows.push(RouteMeter::new(path, method.as_str()));
            by_path.entry(path.clone()).or_default().push((method.clone(), rows.len() - 1));
        }
        rows.push(RouteMeter::new(PAGES, Method::GET.as_str()));
        by_path.insert(PAGES.to_owned(), vec![(Method::GET, rows.len() - 1)]);
        rows.push(RouteMeter::new(OTHER, OTHER));
        Self { times, rows, by_path }
    }

    #[must_use]
    pub fn rows(&self) -> &[RouteMeter] {
        &self.rows
    }

    /// Starts timing a request. `path` is that of the matched route, if any.
    #[must_use]
    pub fn start_timer(&self, path: Option<&str>, method: &Method) -> RouteTimer {
        let of_path = path.and_then(|path| self.by_path.get(path)).into_iter().flatten();
        let row =
            of_path.into_iter().find(|(known, _)| known == method).map_or(self.rows.len() - 1, |(_, row)| *row);
        RouteTimer { row, since: self.times.stamp() }
    }

    /// Records the response.
    pub fn answered(&self, timer: RouteTimer, status: StatusCode) {
        if timer.since.is_none() {
            return;
        }
        let (row, class) = (&self.rows[timer.row], usize::from(status.as_u16() / 100).clamp(1, CLASSES.len()) - 1);
        row.answers[class].fetch_add(1, Ordering::Relaxed);
        row.duration.observe(timer.since, self.times.stamp());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn routes() -> Routes {
        Routes::of(hubbub_api::operations(), Arc::new(Meters::new(true)))
    }

    #[test]
    fn all_routes_fit_within_limit() {
        let routes = routes();
        assert!(routes.rows.len() > 60 && routes.rows.len() <= ROUTES_MAX + 1, "{}", routes.rows.len());
    }

    #[test]
    fn no_path_method_or_status_adds_a_row() {
        let routes = routes();
        let before = routes.rows.len();
        let bad = Method::from_bytes(b"BREW").expect("a token");
        for (path, method) in
            [(Some("/v1/nowhere"), &Method::GET), (None, &Method::GET), (Some("/v1/users/me"), &bad)]
        {
            for status in [100, 200, 404, 599, 999] {
                let timer = routes.start_timer(path, method);
                assert_eq!(timer.row, before - 1);
                routes.answered(timer, StatusCode::from_u16(status).expect("a status"));
            }
        }
        assert_eq!(routes.rows.len(), before);
        let told = |class: usize| routes.rows[before - 1].answers[class].load(Ordering::Relaxed);
        assert_eq!([told(0), told(1), told(2), told(3), told(4)], [3, 3, 0, 3, 6]);
    }

    #[test]
    fn route_is_identified_by_path_and_method() {
        let routes = routes();
        let timer = routes.start_timer(Some("/v1/auth/login"), &Method::POST);
        assert_eq!(
            (routes.rows[timer.row].path.as_str(), routes.rows[timer.row].method.as_str()),
            ("/v1/auth/login", "POST")
        );
    }
}

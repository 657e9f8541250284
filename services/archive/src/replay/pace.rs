//! Decides when a line is sent: immediately, or at its original offset from the first line. Pure.

use std::{str::FromStr, time::Duration};

use hubbub_protocol::time::Timestamp;

/// Largest multiple of the recorded speed; anything faster should be `max`.
const FACTOR_MAX: f64 = 1_000_000.0;

/// Replay speed.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Speed {
    /// As fast as the node answers.
    Max,
    /// A multiple of the original speed.
    Recorded(f64),
}

impl FromStr for Speed {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text == "max" {
            return Ok(Self::Max);
        }
        let factor = text.strip_suffix('x').and_then(|factor| factor.parse::<f64>().ok());
        match factor {
            Some(factor) if factor > 0.0 && factor <= FACTOR_MAX => Ok(Self::Recorded(factor)),
            _ => Err("write `max`, or how many times as fast as recorded, such as `1x` or `10x`".to_owned()),
        }
    }
}

/// The clock of a replay, started by a line.
#[derive(Debug, Clone, Copy)]
pub struct Pace {
    speed: Speed,
    started_at: Option<Timestamp>,
}

impl Pace {
    /// A clock that has not started.
    #[must_use]
    pub const fn new(speed: Speed) -> Self {
        Self { speed, started_at: None }
    }

    /// Whether the clock has not started yet.
    #[must_use]
    pub const fn is_stopped(&self) -> bool {
        matches!((self.speed, self.started_at), (Speed::Recorded(_), None))
    }

    /// Starts the clock: a line with timestamp `ts` is being sent now.
    pub const fn begin(&mut self, ts: Timestamp) {
        self.started_at = Some(ts);
    }

    /// How long after the start a line with timestamp `ts` is due.
    #[must_use]
    pub fn due(&self, ts: Timestamp) -> Duration {
        match (self.speed, self.started_at) {
            (Speed::Recorded(factor), Some(begun)) => Duration::from_millis(ts.ms_since(begun)).div_f64(factor),
            _ => Duration::ZERO,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_valid_speeds_parse() {
        assert_eq!("max".parse(), Ok(Speed::Max));
        assert_eq!("1x".parse(), Ok(Speed::Recorded(1.0)));
        assert_eq!("2.5x".parse(), Ok(Speed::Recorded(2.5)));
        for wrong in ["", "x", "0x", "-1x", "10", "NaNx", "infx", "fast"] {
            assert!(wrong.parse::<Speed>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn speed_factor_scales_delays() {
        let mut pace = Pace::new(Speed::Recorded(10.0));
        assert!(pace.is_stopped());
        pace.begin(Timestamp(1_000));
        assert!(!pace.is_stopped());
        assert_eq!(pace.due(Timestamp(61_000)), Duration::from_secs(6));
        assert_eq!(pace.due(Timestamp(0)), Duration::ZERO, "an out-of-order line is due immediately");
    }

    #[test]
    fn max_speed_has_no_delay() {
        let pace = Pace::new(Speed::Max);
        assert!(!pace.is_stopped());
        assert_eq!(pace.due(Timestamp(1 << 40)), Duration::ZERO);
    }
}

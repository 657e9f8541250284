//! Tables of figures, each next to its target.

use anyhow::Result;
use serde::Serialize;

use crate::{
    compare::Summary,
    output::{head, json, row, say},
};

/// The setting that turns search off, and how much extra CPU sending may use with search on, in percent.
const SEARCH_OFF: (&str, f64) = ("@search.enabled=false", 5.0);

/// A figure and its target.
#[derive(Debug, Clone, Serialize)]
pub(crate) struct Figure {
    what: String,
    measured: f64,
    unit: &'static str,
    at_least: Option<f64>,
    at_most: Option<f64>,
}

impl Figure {
    pub(crate) fn new(what: impl Into<String>, measured: f64, unit: &'static str) -> Self {
        Self { what: what.into(), measured, unit, at_least: None, at_most: None }
    }

    pub(crate) fn at_least(self, aim: f64) -> Self {
        Self { at_least: Some(aim), ..self }
    }

    pub(crate) fn at_most(self, aim: f64) -> Self {
        Self { at_most: Some(aim), ..self }
    }

    fn cells(&self) -> [String; 4] {
        let aim = self.at_least.map(|aim| format!("at least {}", number(aim)));
        let aim = aim.or_else(|| self.at_most.map(|aim| format!("at most {}", number(aim))));
        let is_kept = self.at_least.is_none_or(|aim| self.measured >= aim)
            && self.at_most.is_none_or(|aim| self.measured <= aim);
        let kept = if is_kept { "yes" } else { "NO" };
        let kept = aim.as_ref().map_or("", |_| kept).to_owned();
        [self.what.clone(), format!("{} {}", number(self.measured), self.unit), aim.unwrap_or_default(), kept]
    }
}

pub(crate) fn figures(kind: &str, figures: &[Figure], as_json: bool) -> Result<()> {
    if as_json {
        return figures.iter().try_for_each(|figure| json(kind, figure));
    }
    let rows: String = figures.iter().map(|figure| row(&figure.cells())).collect();
    say(&format!("{}{rows}", head(&["what", "measured", "aim", "kept"])))
}

/// Shows what settings save, by comparing each server with the same server plus extra settings.
pub(crate) fn settings(summaries: &[Summary]) -> Result<()> {
    for plain in summaries {
        for set in summaries.iter().filter(|set| set.case == plain.case) {
            let further = set.peer.strip_prefix(&plain.peer).filter(|rest| rest.starts_with('@'));
            let Some(further) = further else { continue };
            let more = (plain.cpu_us_median / set.cpu_us_median - 1.0) * 100.0;
            let aim = match further == SEARCH_OFF.0 {
                true => format!(" (aim: at most {:+} %)", SEARCH_OFF.1),
                false => String::new(),
            };
            say(&format!(
                "\n{}: {} takes {more:+.1} % CPU time a delivery against {}{aim}\n",
                plain.case, plain.peer, set.peer
            ))?;
        }
    }
    Ok(())
}

/// Formats a number: from 100 up as an integer with commas, otherwise with up to two decimals.
fn number(value: f64) -> String {
    if value.abs() < 100.0 {
        let text = format!("{value:.2}");
        return text.trim_end_matches('0').trim_end_matches('.').to_owned();
    }
    let digits = format!("{:.0}", value.abs());
    let mut text = if value < 0.0 { "-".to_owned() } else { String::new() };
    for (at, digit) in digits.chars().enumerate() {
        if at > 0 && (digits.len() - at).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn figure_shows_whether_aim_is_met() {
        let figure = Figure::new("searches", 1_234_567.4, "ms").at_most(60.0);
        assert_eq!(figure.cells(), ["searches", "1,234,567 ms", "at most 60", "NO"]);
        assert_eq!(
            Figure::new("pages", 7.25, "a second").at_least(7.0).cells()[1..],
            ["7.25 a second", "at least 7", "yes"]
        );
        assert_eq!(Figure::new("size", 100.0, "MiB").cells()[1..], ["100 MiB", "", ""]);
    }
}

//! The BM25 baseline: lower-case words without stemming, and bigrams for scripts without spaces.

use std::collections::HashMap;

use super::{Question, archive::Archive};

const K1: f64 = 1.2;
const B: f64 = 0.75;

/// An inverted index in memory.
pub(super) struct Baseline {
    /// Each message with its words, each surrounded by spaces.
    messages: Vec<(String, String, f64)>,
    found: HashMap<String, Vec<(usize, f64)>>,
    average: f64,
}

fn words(text: &str) -> Vec<String> {
    let is_unspaced =
        |c: char| matches!(c, '\u{3040}'..='\u{30ff}' | '\u{3400}'..='\u{9fff}' | '\u{ac00}'..='\u{d7a3}');
    let (mut words, mut word, mut before) = (Vec::new(), String::new(), None);
    for c in text.to_lowercase().chars().chain([' ']) {
        if c.is_alphanumeric() && !is_unspaced(c) {
            word.push(c);
        } else if !word.is_empty() {
            words.push(std::mem::take(&mut word));
        }
        if is_unspaced(c) {
            words.extend(before.map(|before| String::from_iter([before, c])));
        }
        before = is_unspaced(c).then_some(c);
    }
    words
}

impl Baseline {
    pub(super) fn of(archive: &Archive) -> Self {
        let mut messages = Vec::new();
        let mut found: HashMap<String, Vec<(usize, f64)>> = HashMap::new();
        for line in &archive.lines {
            let words = words(&line.text);
            let mut counts: HashMap<&str, f64> = HashMap::new();
            for word in &words {
                *counts.entry(word).or_default() += 1.0;
            }
            for (word, count) in counts {
                found.entry(word.to_owned()).or_default().push((messages.len(), count));
            }
            messages.push((line.id.clone(), format!(" {} ", words.join(" ")), words.len() as f64));
        }
        let average = messages.iter().map(|(_, _, length)| length).sum::<f64>() / messages.len().max(1) as f64;
        Self { messages, found, average }
    }

    /// The top results, best first. Filters are not supported.
    pub(super) fn search(&self, question: &Question) -> Vec<String> {
        let (words, mut scores): (_, HashMap<usize, f64>) = (words(&question.text), HashMap::new());
        for found in words.iter().filter_map(|word| self.found.get(word)) {
            let rarity =
                (1.0 + (self.messages.len() as f64 - found.len() as f64 + 0.5) / (found.len() as f64 + 0.5)).ln();
            for (message, count) in found {
                let length = 1.0 - B + B * self.messages[*message].2 / self.average;
                *scores.entry(*message).or_default() += rarity * count * (K1 + 1.0) / (count + K1 * length);
            }
        }
        let phrase = question.is_phrase().then(|| format!(" {} ", words.join(" ")));
        let has_phrase =
            |message: &usize| phrase.as_ref().is_none_or(|phrase| self.messages[*message].1.contains(phrase));
        let mut best: Vec<(usize, f64)> = scores.into_iter().filter(|(message, _)| has_phrase(message)).collect();
        best.sort_by(|one, other| other.1.total_cmp(&one.1).then(other.0.cmp(&one.0)));
        best.truncate(1_000);
        best.into_iter().map(|(message, _)| self.messages[message].0.clone()).collect()
    }
}

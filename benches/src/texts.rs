//! An unlimited supply of message texts: the lines of archives, then the same lines with their words shuffled.

use std::{
    collections::HashMap,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, ensure};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};
use serde::Deserialize;

use crate::{archives, output};

/// Lines taken from each archive: enough to cover its vocabulary, and few enough to keep in memory.
const LINES_MAX: usize = 50_000;
const LINE_CHARS_MAX: usize = 4_000;
/// The most frequent words, such as "the": nobody searches for one of them alone.
const COMMON_WORDS: usize = 100;
/// How many lines and words to generate when there are no archives.
const MADE_UP: (usize, usize) = (100_000, 60_000);

#[derive(Debug)]
pub(crate) struct Texts {
    lines: Vec<Box<str>>,
    /// Words that can be searched for, the most frequent first.
    words: Vec<Box<str>>,
}

/// A line of an archive.
#[derive(Deserialize)]
struct Line {
    text: Option<String>,
    kind: Option<String>,
}

impl Texts {
    /// Reads the archives in `folder` or `$HUBBUB_CORPORA`; generates texts if there are none.
    pub(crate) fn read(folder: Option<&Path>) -> Result<Self> {
        let folder = folder.map(Path::to_owned).or_else(|| std::env::var_os("HUBBUB_CORPORA").map(PathBuf::from));
        let mut lines = Vec::new();
        for file in folder.as_deref().map(archives_in).transpose()?.unwrap_or_default() {
            lines.extend(lines_of(&file).with_context(|| format!("reading {}", file.display()))?);
        }
        let are_real = !lines.is_empty();
        let texts = Self::of(if are_real { lines } else { made_up(MADE_UP.0) })?;
        let (lines, words) = (texts.lines.len(), texts.words.len());
        output::note(&format!("{lines} {} lines with {words} words", if are_real { "real" } else { "made-up" }));
        Ok(texts)
    }

    pub(crate) fn of(lines: Vec<Box<str>>) -> Result<Self> {
        let mut counts: HashMap<String, u32> = HashMap::new();
        for word in lines.iter().flat_map(|line| line.split_whitespace()).filter_map(plain) {
            *counts.entry(word.to_lowercase()).or_default() += 1;
        }
        let mut counted: Vec<(String, u32)> = counts.into_iter().collect();
        counted.sort_unstable_by(|(one, often), (other, seldom)| seldom.cmp(often).then_with(|| one.cmp(other)));
        let words: Vec<Box<str>> = counted.into_iter().map(|(word, _)| word.into()).collect();
        ensure!(!words.is_empty(), "the archives have no words");
        Ok(Self { lines, words })
    }

    /// The text of message `number`, the same each time.
    pub(crate) fn text(&self, number: u64) -> String {
        let count = self.lines.len() as u64;
        let line = &self.lines[(number % count) as usize];
        if number < count {
            return line.as_ref().to_owned();
        }
        let mut words: Vec<&str> = line.split_whitespace().collect();
        words.shuffle(&mut StdRng::seed_from_u64(number));
        words.join(" ")
    }

    /// A random query: one to three words, or occasionally a two-word phrase.
    pub(crate) fn query(&self, rng: &mut StdRng) -> String {
        if rng.random_range(0..10) == 0
            && let Some(phrase) = self.phrase(rng)
        {
            return phrase;
        }
        let mut words = vec![self.word(COMMON_WORDS, rng)];
        for _ in 0..rng.random_range(0..3) {
            words.push(self.word(0, rng));
        }
        words.join(" ")
    }

    /// A random word, excluding the `skipped` most frequent. Each order of magnitude of frequency rank is equally
    /// likely.
    fn word(&self, skipped: usize, rng: &mut StdRng) -> &str {
        let place = spread(skipped + 1, self.words.len(), rng);
        &self.words[place - 1]
    }

    fn phrase(&self, rng: &mut StdRng) -> Option<String> {
        let line = &self.lines[rng.random_range(0..self.lines.len())];
        let words: Vec<&str> = line.split_whitespace().collect();
        let at = rng.random_range(0..words.len().max(2) - 1);
        Some(format!("\"{} {}\"", plain(words.get(at)?)?, plain(words.get(at + 1)?)?))
    }
}

/// A log-uniform random number from `from` to `to`.
fn spread(from: usize, to: usize, rng: &mut StdRng) -> usize {
    let (from, most) = (from as f64, to as f64);
    let place = from * (most / from).powf(rng.random::<f64>());
    (place as usize).clamp(1, to)
}

/// A word without surrounding punctuation, if it is a plausible search term.
fn plain(word: &str) -> Option<&str> {
    let word = word.trim_matches(|letter: char| !letter.is_alphanumeric());
    let is_word = (2..=20).contains(&word.chars().count()) && word.chars().all(char::is_alphanumeric);
    is_word.then_some(word)
}

/// The archives in `folder`, sorted by name.
fn archives_in(folder: &Path) -> Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(folder).with_context(|| format!("cannot read {}", folder.display()))?;
    let mut files: Vec<PathBuf> = entries.map(|entry| Ok(entry?.path())).collect::<Result<_>>()?;
    files.retain(|file| file.to_string_lossy().ends_with(".jsonl.gz"));
    files.sort();
    Ok(files)
}

fn lines_of(file: &Path) -> Result<Vec<Box<str>>> {
    let mut lines = Vec::new();
    for line in BufReader::new(archives::open(file)?).lines() {
        let Line { text, kind } = serde_json::from_str(&line?)?;
        let is_said = kind.is_none_or(|kind| kind == "action");
        let text = text.filter(|text| is_said && text.contains(char::is_alphanumeric));
        lines.extend(text.map(|text| text.trim().chars().take(LINE_CHARS_MAX).collect::<String>().into()));
        if lines.len() == LINES_MAX {
            break;
        }
    }
    Ok(lines)
}

/// Generates lines with natural word frequencies: the second word is half as common as the first, and so on.
fn made_up(count: usize) -> Vec<Box<str>> {
    let mut rng = StdRng::seed_from_u64(1);
    let line = |_| -> Box<str> {
        let length = rng.random_range(3..20);
        let words: Vec<String> = (0..length).map(|_| made_up_word(spread(1, MADE_UP.1, &mut rng))).collect();
        words.join(" ").into()
    };
    (0..count).map(line).collect()
}

/// Syllables for the digits of `number`: frequent words are short.
fn made_up_word(mut number: usize) -> String {
    const CONSONANTS: &[u8; 12] = b"bdfgklmnprst";
    const VOWELS: &[u8; 5] = b"aeiou";
    let mut word = String::new();
    while number > 0 {
        word.push(char::from(CONSONANTS[number % 12]));
        word.push(char::from(VOWELS[number / 12 % 5]));
        number /= 60;
    }
    word
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_lines_are_shuffled_reproducibly() {
        let lines = ["one two three four five six seven eight", "High tides, at noon!"].map(Box::from);
        let texts = Texts::of(lines.to_vec()).expect("words");
        assert_eq!(texts.text(1), "High tides, at noon!");
        let (again, once_more) = (texts.text(4), texts.text(4));
        assert_eq!(again, once_more);
        let sorted = |text: &str| {
            let mut words: Vec<String> = text.split(' ').map(str::to_owned).collect();
            words.sort_unstable();
            words
        };
        assert!(again != texts.text(0) && sorted(&again) == sorted(&texts.text(0)), "{again}");
    }

    #[test]
    fn queries_mix_short_word_lists_and_phrases() {
        let texts = Texts::of(made_up(5_000)).expect("words");
        let mut rng = StdRng::seed_from_u64(3);
        let queries: Vec<String> = (0..1_000).map(|_| texts.query(&mut rng)).collect();
        let phrases = queries.iter().filter(|query| query.starts_with('"')).count();
        assert!((50..150).contains(&phrases), "{phrases}");
        assert!(queries.iter().all(|query| (1..=3).contains(&query.split(' ').count())));
    }
}

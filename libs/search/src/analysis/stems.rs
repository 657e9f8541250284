//! A stem cache: a few thousand words make up most text.

use std::{
    collections::HashMap,
    sync::{Arc, LazyLock},
};

use parking_lot::{Mutex, MutexGuard};

use super::{
    Language,
    units::{Source, Unit},
};

/// Maximum words cached, about 5 MB.
const WORDS_MAX: usize = 50_000;
/// Parts of identifiers have stems of their own, whatever the language.
const PARTS: usize = Language::ALL.len();

static KNOWN: LazyLock<Mutex<Stems>> = LazyLock::new(Mutex::default);

/// The stems of words, by language.
#[derive(Debug, Default)]
pub(super) struct Stems {
    known: [HashMap<Box<str>, Arc<str>>; PARTS + 1],
    count: usize,
}

impl Stems {
    /// The shared cache, unless it is in use. Never blocks, because its holder may have the lowest priority.
    pub(super) fn shared() -> Option<MutexGuard<'static, Self>> {
        KNOWN.try_lock()
    }

    /// The stem of `unit` in a text in `language`.
    pub(super) fn of(&mut self, unit: &Unit, language: Language) -> Arc<str> {
        let kind = match unit.source {
            Source::Word | Source::Compound => language as usize,
            Source::Part => PARTS,
            Source::Pair | Source::Last | Source::Sign => return unit.stem(language).into(),
        };
        if let Some(stem) = self.known[kind].get(unit.lower()) {
            return stem.clone();
        }
        if self.count == WORDS_MAX {
            *self = Self::default();
        }
        let stem: Arc<str> = unit.stem(language).into();
        self.known[kind].insert(unit.lower().into(), stem.clone());
        self.count += 1;
        stem
    }
}

#[cfg(test)]
mod tests {
    use super::{super::units::units, *};

    #[test]
    fn stem_cache_distinguishes_languages() {
        let mut stems = Stems::default();
        for text in ["number readNumber Häuser café 東京 🎉", "numbers NUMBER number cafe haus"] {
            for language in [Language::English, Language::German, Language::English] {
                for unit in units(text) {
                    assert_eq!(*stems.of(&unit, language), *unit.stem(language), "{unit:?}");
                }
            }
        }
    }

    #[test]
    fn stem_cache_is_bounded() {
        let mut stems = Stems::default();
        for number in 0..WORDS_MAX + 10 {
            stems.of(&units(&format!("w{number}"))[0], Language::English);
        }
        assert_eq!(stems.count, 10);
    }
}

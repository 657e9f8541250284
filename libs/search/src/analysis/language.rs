//! Language detection and stemming.
//!
//! The language is detected from function words. A text without any, or a tie with English, counts as English.

use std::{collections::HashMap, sync::LazyLock};

use frostem::{Algorithm, Stemmer};

/// A language written in Latin letters. For other words, the script determines the language.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub(crate) enum Language {
    /// Also the fallback.
    #[default]
    English,
    German,
    French,
    Spanish,
    Italian,
    Portuguese,
    Dutch,
    Swedish,
}

/// The function words of each language, without accents, except those that are also common English words.
const FUNCTION_WORDS: [(Language, &str); 8] = [
    (
        Language::English,
        "a about all am an and any are as at be been but by can could did do does doing dont for from get had has have \
         he her here him his how i if im in into is it its just me more my no not of on one or our out she should so \
         some than that the their them then there these they this those to too up us was we were what when where which \
         who why will with would yes you your",
    ),
    (
        Language::German,
        "aber als auch auf aus bei bin bist dann das dass dem den der des die dir doch du ein eine einem einen einer er \
         es euch fur hab habe haben hat ich ihr im ist ja kann kein keine man mehr mich mir mit nach nicht noch nur \
         oder schon sein sich sie sind uber um und uns vom von vor weil wenn werden wie wir wird wo zu zum zur",
    ),
    (
        Language::French,
        "au aux avec ca ce ces cest cette comme dans de des du elle en est et etre eu il ils je la le les leur lui mais \
         moi mon ne nous ont ou par pas plus pour quand que qui quoi sa se ses son sont sur tout tres tu un une vos \
         votre vous",
    ),
    (
        Language::Spanish,
        "al algo alguien aqui como con cual de del desde donde el ella en entonces era eres es esta estan estar este \
         esto estoy fue gracias hay la las le les lo los mas mi muy nada ni nos para pero por porque que quien se ser \
         si sin sobre solo son su sus tambien te tengo tiene todo un una yo ya",
    ),
    (
        Language::Italian,
        "al alla anche avere che chi ci come con cosa cosi da dal dei del della delle di dove e ed era fare gli ha hai \
         hanno ho il io la le lo loro ma mi molto nel nella non o per perche piu poi quando quello questa questo se sei \
         si solo sono stato su sul tu tutti tutto un una uno",
    ),
    (
        Language::Portuguese,
        "ao aos aqui com como da das de dela dele depois dos e ela ele em entao era essa esse esta estou eu foi isso \
         ja la mais mas me mesmo meu minha muito na nao nas nem nos o obrigado os ou para pela pelo por porque pra \
         quando que quem se sem ser seu sim sua tambem tem tenho tudo um uma voce voces",
    ),
    (
        Language::Dutch,
        "aan al als bij daar dan dat de deze die dit dus een en er geen gewoon haar heb hebben heeft het hij hoe iets ik \
         ja je kan kunnen maar me meer met mij mijn naar niet nog nu om ook op over te toch uit van veel voor wat we \
         wel weer wij wordt zal ze zich zijn zo",
    ),
    (
        Language::Swedish,
        "alla att av blir da de dem det dig du efter eller en ett fran ha hade han har hur i inte jag kan med mig min \
         mycket nar nu och om pa sa sig ska skulle som till upp ut vad var vi vill vara ar",
    ),
];

/// Letters that point to a language.
const LETTERS: [(&[char], Language); 6] = [
    (&['ß', 'ä', 'ö', 'ü'], Language::German),
    (&['å'], Language::Swedish),
    (&['ñ', 'ó', 'í'], Language::Spanish),
    (&['ã', 'õ'], Language::Portuguese),
    (&['ç', 'è', 'ê', 'œ'], Language::French),
    (&['ò', 'ì'], Language::Italian),
];

/// Maps each function word to a bit set of its languages.
static LANGUAGES_OF: LazyLock<HashMap<&str, u8>> = LazyLock::new(|| {
    let mut languages = HashMap::new();
    for (language, words) in FUNCTION_WORDS {
        for word in words.split_whitespace() {
            *languages.entry(word).or_default() |= language.bit();
        }
    }
    languages
});

/// Whether the folded `word` is a function word of `language`.
pub(crate) fn is_function_word(word: &str, language: Language) -> bool {
    LANGUAGES_OF.get(word).is_some_and(|languages| languages & language.bit() != 0)
}

impl Language {
    pub(crate) const ALL: [Self; 8] = [
        Self::English,
        Self::German,
        Self::French,
        Self::Spanish,
        Self::Italian,
        Self::Portuguese,
        Self::Dutch,
        Self::Swedish,
    ];

    const fn bit(self) -> u8 {
        1 << self as u8
    }

    /// Detects the language of these words, each given folded and, if that differs, with its accents.
    pub(super) fn of<'a>(words: impl Iterator<Item = (&'a str, Option<&'a str>)>) -> Self {
        let mut votes = [0_u32; 8];
        for (folded, accented) in words {
            if let Some(languages) = LANGUAGES_OF.get(folded) {
                for language in Self::ALL {
                    votes[language as usize] += u32::from(languages & language.bit() != 0);
                }
            }
            if let Some(accented) = accented {
                for (_, language) in LETTERS.iter().filter(|(letters, _)| accented.contains(*letters)) {
                    votes[*language as usize] += 1;
                }
            }
        }
        let mut best = Self::English;
        for language in Self::ALL {
            if votes[language as usize] > votes[best as usize] {
                best = language;
            }
        }
        best
    }

    const fn algorithm(self) -> (char, Algorithm) {
        match self {
            Self::English => ('e', Algorithm::English),
            Self::German => ('d', Algorithm::German),
            Self::French => ('f', Algorithm::French),
            Self::Spanish => ('s', Algorithm::Spanish),
            Self::Italian => ('i', Algorithm::Italian),
            Self::Portuguese => ('p', Algorithm::Portuguese),
            Self::Dutch => ('n', Algorithm::Dutch),
            Self::Swedish => ('v', Algorithm::Swedish),
        }
    }

    /// The stem of `word`, prefixed with the language's letter because stems of different languages may collide: in
    /// German, `number` stems to `numb`.
    pub(super) fn stem(self, word: &str, lower: &str) -> String {
        let (letter, algorithm) = match lower.chars().next() {
            _ if !lower.chars().all(char::is_alphabetic) => return unstemmed(word),
            Some('a'..='z' | '\u{df}'..='\u{24f}') => self.algorithm(),
            Some('\u{370}'..='\u{3ff}' | '\u{1f00}'..='\u{1fff}') => ('g', Algorithm::Greek),
            Some('\u{400}'..='\u{4ff}') => ('r', Algorithm::Russian),
            Some('\u{600}'..='\u{6ff}') => ('a', Algorithm::Arabic),
            _ => return unstemmed(word),
        };
        behind(letter, algorithm, lower)
    }
}

/// The stem of a part of an identifier. Most are English.
pub(super) fn part(word: &str) -> String {
    if word.chars().all(|c| c.is_ascii_lowercase()) {
        behind('c', Algorithm::English, word)
    } else {
        format!("c{word}")
    }
}

/// The stem of a token that has no inflections.
pub(super) fn unstemmed(word: &str) -> String {
    format!("x{word}")
}

fn behind(letter: char, algorithm: Algorithm, lower: &str) -> String {
    let mut stem = super::fold::folded(&Stemmer::new(algorithm).stem(lower));
    stem.insert(0, letter);
    stem
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn language(text: &str) -> Language {
        let words: Vec<_> =
            text.split(' ').map(|word| (super::super::fold::folded(word), word.to_lowercase())).collect();
        Language::of(words.iter().map(|(folded, lower)| (&**folded, Some(&**lower))))
    }

    #[test]
    fn language_is_detected_from_text() {
        for (text, expected) in [
            ("The server is down and I do not know why", Language::English),
            ("docker compose", Language::English),
            ("MIT license for all of it", Language::English),
            ("Das ist nicht der Fehler", Language::German),
            ("Je ne sais pas pourquoi", Language::French),
            ("No funciona con la nueva versión", Language::Spanish),
            ("Non so perché il server è lento", Language::Italian),
            ("Não consigo fazer isso com o servidor", Language::Portuguese),
            ("Ik weet niet wat het is", Language::Dutch),
            ("Jag vet inte vad det är", Language::Swedish),
        ] {
            assert_eq!(language(text), expected, "{text}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(2_000) })]

        #[test]
        fn any_word_has_a_stem(word in "[a-zàáâãäåæçèéêëìíîïñòóôõöøùúûüýßœ]{1,14}|[α-ωάέήίόύώϊϋΐΰς]{1,14}|[а-яё]{1,14}|[ء-ي]{1,14}") {
            for language in Language::ALL {
                prop_assert!(language.stem(&super::super::fold::folded(&word), &word).chars().count() >= 1);
            }
        }
    }
}

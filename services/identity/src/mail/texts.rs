//! The words of each mail, in the languages of the web client.

use hubbub_protocol::attachment::Attachment;
use serde::{Deserialize, Serialize};

use super::letter::{Letter, Quote};

/// A language that mails are written in.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub enum Language {
    #[default]
    #[serde(rename = "en")]
    English,
    #[serde(rename = "de")]
    German,
}

impl Language {
    /// The first of these comma-separated language tags that mails exist in, or else English.
    #[must_use]
    pub fn of(tags: &str) -> Self {
        let known = |tag: &str| match tag.trim().split(['-', '_', ';']).next()?.to_ascii_lowercase().as_str() {
            "en" => Some(Self::English),
            "de" => Some(Self::German),
            _ => None,
        };
        tags.split(',').find_map(known).unwrap_or_default()
    }

    pub(super) fn tag(self) -> &'static str {
        self.pick("en", "de")
    }

    fn pick<T>(self, english: T, german: T) -> T {
        if self == Self::German { german } else { english }
    }

    /// A file of a quoted message, in words.
    fn file(self, file: &Attachment) -> String {
        let Some(voice) = &file.voice else { return format!("({}: {})", self.pick("File", "Datei"), file.name) };
        let seconds = (voice.duration_ms / 1_000).max(1);
        format!("({}, {}:{:02})", self.pick("Voice message", "Sprachnachricht"), seconds / 60, seconds % 60)
    }

    /// A quoted message with its files.
    pub(super) fn with_files(self, quote: Quote, files: &[Attachment]) -> Quote {
        let words = Some(quote.text).filter(|text| !text.is_empty());
        let parts: Vec<String> = words.into_iter().chain(files.iter().map(|file| self.file(file))).collect();
        let text =
            if parts.is_empty() { self.pick("(No text)", "(Kein Text)").to_owned() } else { parts.join(" ") };
        Quote { text, ..quote }
    }

    fn letter(self, [subject, lead, label, footer]: [&str; 4], url: String) -> Letter {
        let [subject, lead, label, footer] = [subject, lead, label, footer].map(str::to_owned);
        Letter { language: self.pick("en", "de"), subject, lead, action: (label, url), footer, ..Letter::default() }
    }

    pub(super) fn confirmation(self, site: &str, name: &str, url: String) -> Letter {
        let english = [
            &*format!("Confirm your address for {site}"),
            &format!(
                "The account @{name} on {site} wants to use this address, for resetting its password and for digests."
            ),
            "Confirm the address",
            "The link is valid for a day. If this is not your account, do nothing.",
        ];
        let german = [
            &*format!("Bestätige deine Adresse für {site}"),
            &format!(
                "Das Konto @{name} auf {site} möchte diese Adresse verwenden, für neue Passwörter und für Zusammenfassungen."
            ),
            "Adresse bestätigen",
            "Der Link gilt einen Tag lang. Wenn das nicht dein Konto ist, musst du nichts tun.",
        ];
        self.letter(self.pick(english, german), url)
    }

    pub(super) fn reset(self, site: &str, name: &str, url: String) -> Letter {
        let english = [
            &*format!("Reset your password for {site}"),
            &format!("Somebody has asked for a new password for the account @{name} on {site}."),
            "Choose a new password",
            "The link works once, within an hour. If that was not you, do nothing: your password stays as it is.",
        ];
        let german = [
            &*format!("Neues Passwort für {site}"),
            &format!("Jemand hat für das Konto @{name} auf {site} ein neues Passwort angefordert."),
            "Neues Passwort wählen",
            "Der Link gilt einmal, eine Stunde lang. Wenn du das nicht warst, musst du nichts tun: Dein Passwort bleibt, wie es ist.",
        ];
        self.letter(self.pick(english, german), url)
    }

    pub(super) fn invite(self, site: &str, name: &str, community: &str, url: String) -> Letter {
        let english = [
            &*format!("You are invited to {community}"),
            &format!("@{name} invites you to the community “{community}” on {site}."),
            "Open the invite",
            "If you do not want to join, do nothing.",
        ];
        let german = [
            &*format!("Einladung zu {community}"),
            &format!("@{name} lädt dich in die Community „{community}“ auf {site} ein."),
            "Einladung öffnen",
            "Wenn du nicht beitreten möchtest, musst du nichts tun.",
        ];
        self.letter(self.pick(english, german), url)
    }

    pub(super) fn claim(self, site: &str, name: &str, community: &str, url: String) -> Letter {
        let english = [
            &*format!("{community} has moved"),
            &format!("“{community}” is now on {site}, with everything that you wrote as {name}."),
            "Claim your messages",
            "This link is personal: whoever opens it gets these messages. Do not pass it on.",
        ];
        let german = [
            &*format!("{community} ist umgezogen"),
            &format!("„{community}“ ist jetzt auf {site}, mit allem, was du als {name} geschrieben hast."),
            "Nachrichten übernehmen",
            "Dieser Link ist persönlich: Wer ihn öffnet, bekommt diese Nachrichten. Gib ihn nicht weiter.",
        ];
        self.letter(self.pick(english, german), url)
    }

    pub(super) fn digest(self, site: &str, name: &str, url: String, [page, one_click]: [String; 2]) -> Letter {
        let english = [
            &*format!("What you missed on {site}"),
            "These messages came for you while you were away.",
            "Open Hubbub",
            &format!("You get this for your account @{name}."),
        ];
        let german = [
            &*format!("Was du auf {site} verpasst hast"),
            "Diese Nachrichten sind für dich gekommen, während du weg warst.",
            "Hubbub öffnen",
            &format!("Du bekommst das für dein Konto @{name}."),
        ];
        let stop = Some([self.pick("Stop these mails", "Diese Mails abbestellen").to_owned(), page, one_click]);
        Letter { stop, ..self.letter(self.pick(english, german), url) }
    }
}

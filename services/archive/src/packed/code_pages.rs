//! Finds the code page of file names that are not UTF-8. Pure.
//!
//! Windows writes the names in a zip file in the code page of its language, and does not say which that is.

use std::collections::HashSet;

use encoding_rs::Encoding;
use hubbub_protocol::names::folded;

/// The upper halves of the code pages of DOS that `encoding_rs` lacks.
const CP437: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
    └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";
const CP850: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐\
    └┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\u{ad}±‗¾¶§÷¸°¨·¹³²■\u{a0}";
const CP852: &str = "ÇüéâäůćçłëŐőîŹÄĆÉĹĺôöĽľŚśÖÜŤťŁ×čáíóúĄąŽžĘę¬źČş«»░▒▓│┤ÁÂĚŞ╣║╗╝Żż┐\
    └┴┬├─┼Ăă╚╔╩╦╠═╬¤đĐĎËďŇÍÎě┘┌█▄ŢŮ▀ÓßÔŃńňŠšŔÚŕŰýÝţ´\u{ad}˝˛ˇ˘§÷¸°¨˙űŘř■\u{a0}";
/// Names that are examined.
const SAMPLE_MAX: usize = 2_000;

#[derive(Debug, Clone, Copy)]
pub(super) enum CodePage {
    Dos(&'static str),
    Other(&'static Encoding),
}

/// Whether a name is a likely result of decoding with the right code page.
type IsLikely = fn(&str) -> bool;

fn is_latin(name: &str) -> bool {
    let mut runs = name.split(|char: char| char.is_ascii());
    runs.all(|run| run.chars().count() < 3 && run.chars().all(|char| char.is_alphabetic() && char < '\u{250}'))
}

/// One kana proves nothing: `ât` in CP437 has the bytes of one.
fn has_kana(name: &str) -> bool {
    is_whole(name) && name.chars().filter(|char| ('ぁ'..='ヶ').contains(char)).count() > 1
}

fn is_russian(name: &str) -> bool {
    name.chars().all(|char| char.is_ascii() || ('А'..='ё').contains(&char))
}

/// Nothing was replaced, and there is no half-width katakana, which is what other scripts look like in Shift JIS.
fn is_whole(name: &str) -> bool {
    !name.contains(|char: char| char >= '\u{ff61}')
}

impl CodePage {
    /// Picks the code page that matches the most `names` with the case-folded `listed` ones, or else yields the
    /// most plausible names.
    pub(super) fn of<'a>(names: impl Iterator<Item = &'a [u8]>, listed: &HashSet<String>) -> Self {
        let candidates: [(Self, IsLikely); 12] = [
            (Self::Other(encoding_rs::SHIFT_JIS), has_kana),
            (Self::Dos(CP437), is_latin),
            (Self::Other(encoding_rs::WINDOWS_1252), is_latin),
            (Self::Dos(CP850), is_latin),
            (Self::Dos(CP852), is_latin),
            (Self::Other(encoding_rs::IBM866), is_russian),
            (Self::Other(encoding_rs::WINDOWS_1251), is_russian),
            (Self::Other(encoding_rs::SHIFT_JIS), is_whole),
            (Self::Other(encoding_rs::GBK), is_whole),
            (Self::Other(encoding_rs::BIG5), is_whole),
            (Self::Other(encoding_rs::EUC_KR), is_whole),
            (Self::Other(encoding_rs::WINDOWS_874), is_whole),
        ];
        let parts = names.flat_map(|name| name.split(|byte| *byte == b'/'));
        let mut sample = HashSet::new();
        for part in parts.filter(|part| str::from_utf8(part).is_err()) {
            sample.extend((sample.len() < SAMPLE_MAX).then_some(part));
        }
        let score = |(page, is_likely): &(Self, IsLikely)| {
            let names: Vec<String> = sample.iter().map(|part| page.decode(part)).collect();
            let is_listed =
                |name: &&String| name.split('\\').any(|part| !part.is_ascii() && listed.contains(&folded(part)));
            (names.iter().filter(is_listed).count(), names.iter().filter(|name| is_likely(name)).count())
        };
        candidates.into_iter().rev().max_by_key(score).map_or(Self::Dos(CP437), |(page, _)| page)
    }

    /// Decodes the parts of a path that are not UTF-8.
    pub(super) fn decode(self, name: &[u8]) -> String {
        let part = |bytes: &[u8]| match (str::from_utf8(bytes), self) {
            (Ok(text), _) => text.to_owned(),
            (_, Self::Other(encoding)) => encoding.decode_without_bom_handling(bytes).0.into_owned(),
            (_, Self::Dos(upper)) => {
                let of_upper = |byte: u8| upper.chars().nth(usize::from(byte.checked_sub(128)?));
                bytes.iter().map(|byte| of_upper(*byte).unwrap_or(char::from(*byte))).collect()
            }
        };
        name.split(|byte| *byte == b'/').map(part).collect::<Vec<_>>().join("/")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_name_code_page_is_detected() {
        assert_eq!([CP437, CP850, CP852].map(|upper| upper.chars().count()), [128; 3]);
        for (bytes, name, is_listed) in [
            (&b"caf\x82/a"[..], "café/a", false),
            (b"caf\xe9", "café", false),
            (b"s\xc6o", "são", true),
            (b"\xae\xa1\xe9\xa8\xa9", "общий", false),
            (b"\x83\x5c\x83\x74\x83\x67", "ソフト", false),
            (b"\xc0\xe2\xb4\xe3", "잡담", true),
        ] {
            let listed = is_listed.then(|| folded(name)).into_iter().collect();
            assert_eq!(CodePage::of([bytes].into_iter(), &listed).decode(bytes), name);
        }
    }
}

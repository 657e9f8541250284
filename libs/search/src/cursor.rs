//! Where a page of hits ended, so that the next page neither skips nor repeats a message.
//!
//! When sorting by time, the cursor is the last message. When sorting by relevance, new messages can change the
//! order between pages, so the cursor lists the hits already shown (four bytes each) and the next page has the best
//! of the rest. Any node can continue the search.

use base64::{Engine as _, engine::general_purpose::URL_SAFE_NO_PAD};
use hubbub_protocol::{
    ids::{RoomId, Seq},
    time::Timestamp,
};
use serde::{Deserialize, Serialize};

use crate::{
    hit::{HITS_MAX, Hit},
    query::Sort,
};

/// Where a page ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Cursor {
    /// At this message; the next page has older ones.
    Time(Timestamp, RoomId, Seq),
    /// The messages already shown, each as its [`mark`].
    Shown(Vec<u32>),
}

/// A four-byte hash of a message. With 1,000 messages shown, one in four million others collides with one of them.
fn mark(room: RoomId, seq: Seq) -> u32 {
    let mixed = (room.raw() ^ seq.0.rotate_left(32)).wrapping_mul(0x9E37_79B9_7F4A_7C15);
    let mixed = (mixed ^ (mixed >> 29)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    u32::try_from(mixed >> 32).unwrap_or_default()
}

impl Cursor {
    /// The cursor after `page`, which was fetched with the cursor `before`; `None` when nothing can follow.
    #[must_use]
    pub fn behind(before: Option<Self>, page: &[Hit], order: Sort) -> Option<Self> {
        match order {
            Sort::Newest => page.last().map(|last| Self::Time(last.ts, last.room, last.seq)),
            Sort::Relevance => {
                let mut shown = match before {
                    Some(Self::Shown(shown)) => shown,
                    _ => Vec::new(),
                };
                shown.extend(page.iter().map(|hit| mark(hit.room, hit.seq)));
                (!page.is_empty() && shown.len() < HITS_MAX).then_some(Self::Shown(shown))
            }
        }
    }

    /// Whether a later page may include the given message.
    pub(crate) fn admits(&self, room: RoomId, seq: Seq, ts: Timestamp) -> bool {
        match self {
            Self::Time(last_ts, last_room, last_seq) => (ts, room, seq) < (*last_ts, *last_room, *last_seq),
            Self::Shown(shown) => !shown.contains(&mark(room, seq)),
        }
    }

    /// Encodes the cursor for a client. `search` is the client's whole query, verbatim: the cursor is valid only
    /// for that search.
    #[must_use]
    pub fn encode(&self, search: &str) -> String {
        let mut bytes = vec![0; 4];
        match self {
            Self::Time(ts, room, seq) => {
                bytes.push(0);
                bytes.extend(ts.0.to_le_bytes());
                bytes.extend(room.raw().to_le_bytes());
                bytes.extend(seq.0.to_le_bytes());
            }
            Self::Shown(shown) => {
                bytes.push(1);
                bytes.extend(shown.iter().flat_map(|mark| mark.to_le_bytes()));
            }
        }
        let sum = sum(&bytes[4..], search).to_le_bytes();
        bytes[..4].copy_from_slice(&sum);
        URL_SAFE_NO_PAD.encode(bytes)
    }

    /// Decodes a cursor issued for the same `search`; `None` for any other text.
    #[must_use]
    pub fn decode(text: &str, search: &str) -> Option<Self> {
        // The checksum, the kind and the hits shown, in base64.
        if text.len() > (5 + 4 * HITS_MAX) * 4 / 3 + 4 {
            return None;
        }
        let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
        let (found, content) = bytes.split_first_chunk::<4>()?;
        if u32::from_le_bytes(*found) != sum(content, search) {
            return None;
        }
        let (kind, content) = content.split_first()?;
        match kind {
            0 => {
                let (ts, content) = content.split_first_chunk::<8>()?;
                let (room, content) = content.split_first_chunk::<8>()?;
                let seq = <[u8; 8]>::try_from(content).ok()?;
                let room = RoomId::from_raw(u64::from_le_bytes(*room));
                Some(Self::Time(Timestamp(i64::from_le_bytes(*ts)), room, Seq(u64::from_le_bytes(seq))))
            }
            1 => {
                let (marks, rest) = content.as_chunks::<4>();
                rest.is_empty().then(|| Self::Shown(marks.iter().map(|mark| u32::from_le_bytes(*mark)).collect()))
            }
            _ => None,
        }
    }
}

/// A checksum that detects damaged cursors and cursors from other searches. It is not a security measure: access is
/// checked again for each page.
fn sum(content: &[u8], search: &str) -> u32 {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(search.as_bytes());
    hasher.update(content);
    hasher.finalize()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn hit(seq: u64) -> Hit {
        let (room, ts) = (RoomId::from_raw(7), Timestamp(1_000 + i64::try_from(seq).expect("small")));
        Hit { room, seq: Seq(seq), scope: room, ts, by: hubbub_protocol::ids::UserId::from_raw(1), score: 1.0 }
    }

    #[test]
    fn cursor_decodes_only_for_its_own_search() {
        let page: Vec<Hit> = (1..=100).map(hit).collect();
        for order in [Sort::Newest, Sort::Relevance] {
            let cursor = Cursor::behind(None, &page, order).expect("more may follow");
            let text = cursor.encode("tides from:ana");
            assert_eq!(Cursor::decode(&text, "tides from:ana").as_ref(), Some(&cursor));
            assert_eq!(Cursor::decode(&text, "tides"), None);
            let mut damaged = text.clone().into_bytes();
            damaged[8] = if damaged[8] == b'A' { b'B' } else { b'A' };
            assert_eq!(Cursor::decode(std::str::from_utf8(&damaged).expect("ASCII"), "tides from:ana"), None);
        }
        for text in ["", "A", "AAAAAA", "é", &"A".repeat(100_000)] {
            assert_eq!(Cursor::decode(text, ""), None);
        }
    }

    #[test]
    fn next_page_excludes_shown_hits() {
        let shown: Vec<Hit> = (5..=6).map(hit).collect();
        let by_relevance = Cursor::behind(None, &shown, Sort::Relevance).expect("more may follow");
        let by_time = Cursor::behind(None, &[hit(6), hit(5)], Sort::Newest).expect("more may follow");
        let admitted = |cursor: &Cursor| -> Vec<u64> {
            (1..=8).filter(|seq| cursor.admits(hit(*seq).room, Seq(*seq), hit(*seq).ts)).collect()
        };
        assert_eq!(admitted(&by_relevance), [1, 2, 3, 4, 7, 8]);
        assert_eq!(admitted(&by_time), [1, 2, 3, 4]);
        let next = Cursor::behind(Some(by_relevance), &[hit(8)], Sort::Relevance).expect("more may follow");
        assert_eq!(admitted(&next), [1, 2, 3, 4, 7]);
    }
}

//! The second ranking: reorders the index's best candidates.
//!
//! A chat message is short and says little by itself. So word repetition and message length count less than in the
//! index's scoring, and nearby messages count too: an answer to "how do I mount a disk" may mention only the disk.

use hubbub_protocol::ids::RoomId;
use tantivy::fieldnorm::FieldNormReader;

use crate::{
    document::Document,
    hit::{HITS_MAX, Hit},
    matching::Plan,
    query::Sort,
    request::order,
};

/// BM25's saturation of repeated words; 1.2 is usual for long texts.
const K1: f32 = 0.3;
/// BM25's length normalisation; 0.75 is usual for long texts.
const B: f32 = 0.5;
/// How strongly matching all words is favoured over repeating some of them.
const COVERAGE: f32 = 0.25;
/// The weight of a word in nearby messages, relative to one in the message itself.
const AROUND: f32 = 0.5;
/// The maximum distance, in seqs, between related messages in a thread.
const THREAD_REACH: u64 = 30;
/// The same for a room; smaller, because one conversation there follows another.
const ROOM_REACH: u64 = 10;
/// The maximum time between related messages in a room.
const ROOM_REACH_MS: u64 = 30 * 60 * 1_000;

/// A message that matches.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Candidate {
    pub(crate) hit: Hit,
    /// The room where its conversation continues.
    pub(crate) conversation: RoomId,
    /// The frequency of each query word in it.
    pub(crate) frequencies: Vec<f32>,
    /// How many tokens it has.
    pub(crate) length: f32,
}

impl Candidate {
    /// A candidate for a message that is not indexed yet, with the values that the index would give it.
    pub(crate) fn of(document: &Document, plan: &Plan) -> Self {
        let ((room, seq), ts, by) = (document.key, document.ts, document.by);
        let length = FieldNormReader::fieldnorm_to_id(document.length());
        Self {
            hit: Hit { room, seq, scope: document.scope, ts, by, score: 0.0 },
            conversation: document.conversation,
            frequencies: plan.frequencies(&document.tokens),
            length: FieldNormReader::id_to_fieldnorm(length) as f32,
        }
    }
}

/// Statistics over all messages that affect the ranking.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Weights {
    /// The weight of each query word: the rarer, the higher.
    pub(crate) words: Vec<f32>,
    /// How many tokens a message has on average.
    pub(crate) average_length: f32,
}

/// The best of `candidates`, best first.
pub(crate) fn rank(mut candidates: Vec<Candidate>, weights: &Weights) -> Vec<Hit> {
    for candidate in &mut candidates {
        candidate.hit.score = score(candidate, weights);
    }
    if candidates.len() > HITS_MAX {
        candidates.sort_unstable_by(|one, other| order(Sort::Relevance, &one.hit, &other.hit));
        candidates.truncate(HITS_MAX);
    }
    let around = words_around(&candidates);
    let mut hits: Vec<Hit> = candidates.iter().map(|candidate| candidate.hit).collect();
    for (hit, around) in hits.iter_mut().zip(&around) {
        let more: f32 =
            around.iter().zip(&weights.words).map(|(count, weight)| weight * count / (count + 1.0)).sum();
        hit.score += AROUND * more;
    }
    hits.sort_unstable_by(|one, other| order(Sort::Relevance, one, other));
    hits
}

/// A message's BM25 score, scaled by how much of the query it covers.
fn score(candidate: &Candidate, weights: &Weights) -> f32 {
    let length = 1.0 - B + B * candidate.length / weights.average_length.max(1.0);
    let (mut score, mut found, mut all) = (0.0, 0.0, f32::MIN_POSITIVE);
    for (count, weight) in candidate.frequencies.iter().zip(&weights.words) {
        score += weight * count * (K1 + 1.0) / (count + K1 * length);
        found += if *count > 0.0 { *weight } else { 0.0 };
        all += weight;
    }
    score * (found / all).powf(COVERAGE)
}

/// For each candidate and word, how many nearby messages contain the word, with closer ones counting more.
fn words_around(candidates: &[Candidate]) -> Vec<Vec<f32>> {
    let mut places: Vec<(RoomId, u64, usize)> = Vec::with_capacity(candidates.len());
    for (index, candidate) in candidates.iter().enumerate() {
        let Hit { room, seq, .. } = candidate.hit;
        places.push((room, seq.0, index));
        // A thread's parent message is placed before the thread's first message.
        if candidate.conversation != room {
            places.push((candidate.conversation, 0, index));
        }
    }
    places.sort_unstable();
    let mut around: Vec<Vec<f32>> =
        candidates.iter().map(|candidate| vec![0.0; candidate.frequencies.len()]).collect();
    for (at, &(room, seq, one)) in places.iter().enumerate() {
        let nearby = places[at + 1..].iter().take_while(|place| place.0 == room && place.1 - seq <= THREAD_REACH);
        for &(_, other_seq, other) in nearby {
            let Some(nearness) = nearness(&candidates[one].hit, &candidates[other].hit, other_seq - seq) else {
                continue;
            };
            for (from, to) in [(one, other), (other, one)] {
                for (count, found) in around[to].iter_mut().zip(&candidates[from].frequencies) {
                    *count += nearness * found.min(1.0);
                }
            }
        }
    }
    around
}

/// The weight of one message's words for another that is `apart` positions later; `None` if the two are unrelated.
fn nearness(one: &Hit, later: &Hit, apart: u64) -> Option<f32> {
    let places = apart.max(1) as f32;
    if later.scope != later.room {
        return Some(1.0 / places.sqrt());
    }
    let ms = later.ts.ms_since(one.ts).max(one.ts.ms_since(later.ts));
    (apart <= ROOM_REACH && ms <= ROOM_REACH_MS).then_some(1.0 / places)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::{
        ids::{Seq, UserId},
        time::Timestamp,
    };

    use super::*;

    fn candidate(room: u64, seq: u64, frequencies: &[f32]) -> Candidate {
        let room = RoomId::from_raw(room);
        let hit = Hit { room, seq: Seq(seq), scope: room, ts: Timestamp(0), by: UserId::from_raw(1), score: 0.0 };
        Candidate { hit, conversation: room, frequencies: frequencies.to_vec(), length: 10.0 }
    }

    fn ranked(candidates: Vec<Candidate>) -> Vec<(u64, u64)> {
        let weights = Weights { words: vec![3.0, 1.0], average_length: 10.0 };
        rank(candidates, &weights).into_iter().map(|hit| (hit.room.raw(), hit.seq.0)).collect()
    }

    #[test]
    fn rarer_and_more_words_rank_higher() {
        let order = ranked(vec![
            candidate(1, 1, &[0.0, 3.0]),
            candidate(1, 100, &[1.0, 0.0]),
            candidate(1, 200, &[1.0, 1.0]),
        ]);
        assert_eq!(order, [(1, 200), (1, 100), (1, 1)]);
    }

    #[test]
    fn matching_neighbours_raise_rank() {
        let alone = candidate(2, 50, &[1.0, 0.0]);
        let among = [candidate(1, 10, &[0.0, 1.0]), candidate(1, 12, &[1.0, 0.0])];
        assert_eq!(ranked([&among[..], &[alone]].concat()), [(1, 12), (2, 50), (1, 10)]);
        let mut began = candidate(1, 900, &[1.0, 0.0]);
        began.conversation = RoomId::from_raw(7);
        let order = ranked(vec![candidate(3, 1, &[1.0, 0.0]), candidate(7, 1, &[0.0, 1.0]), began]);
        assert_eq!(order[0], (1, 900), "a thread goes on in its own room");
    }
}

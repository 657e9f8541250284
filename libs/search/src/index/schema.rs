//! The index schema. Message text is not stored here; it is read from the log.

use std::ops::Bound;

use hubbub_protocol::ids::Seq;
use hubbub_protocol::{ids::RoomId, shard::ShardId};
use tantivy::query::{BooleanQuery, Query, RangeQuery, TermQuery};
use tantivy::{
    TantivyDocument, Term,
    schema::{BytesOptions, Field, IndexRecordOption, NumericOptions, Schema, TextFieldIndexing, TextOptions},
    tokenizer::{Token as IndexToken, TokenStream, Tokenizer},
};

use crate::{
    analysis::Token,
    document::{Document, Key, TITLE_GAP},
};

/// The index format version. An index in another format is rebuilt.
pub(super) const FORMAT: u32 = 4;
/// The registered name of the [`Prepared`] tokenizer.
pub(super) const TOKENIZER: &str = "prepared";

/// Token prefixes: same position as the previous token, next position, and after the gap before a title.
const SAME: char = '\t';
const NEXT: char = '\n';
const GAP: char = '\u{b}';

#[derive(Debug, Clone, Copy)]
pub(crate) struct Fields {
    /// Unstemmed words with positions, for phrase and prefix queries.
    pub(super) words: Field,
    /// Stems with frequencies and field length, for word queries.
    pub(super) stems: Field,
    /// Room and seq: for replacing a message.
    key: Field,
    /// For taking a shard out of the index.
    shard: Field,
    pub(super) room: Field,
    pub(super) scope: Field,
    pub(super) by: Field,
    /// The thread whose title is indexed here, so that the title can be removed with the thread.
    pub(super) titled: Field,
    conversation: Field,
    seq: Field,
    ts: Field,
    attributes: Field,
    mentions: Field,
}

impl Fields {
    pub(super) fn schema() -> (Schema, Self) {
        let mut schema = Schema::builder();
        let text = |option, has_lengths| {
            let indexing = TextFieldIndexing::default().set_tokenizer(TOKENIZER);
            let indexing = indexing.set_index_option(option).set_fieldnorms(has_lengths);
            TextOptions::default().set_indexing_options(indexing)
        };
        let read = || NumericOptions::default().set_fast();
        let found = || NumericOptions::default().set_indexed();
        let fields = Self {
            words: schema.add_text_field("words", text(IndexRecordOption::WithFreqsAndPositions, false)),
            stems: schema.add_text_field("stems", text(IndexRecordOption::WithFreqs, true)),
            key: schema.add_bytes_field("key", BytesOptions::default().set_indexed()),
            shard: schema.add_u64_field("shard", found()),
            room: schema.add_u64_field("room", found().set_fast()),
            scope: schema.add_u64_field("scope", found().set_fast()),
            by: schema.add_u64_field("by", found().set_fast()),
            titled: schema.add_u64_field("titled", found()),
            conversation: schema.add_u64_field("conversation", read()),
            seq: schema.add_u64_field("seq", read()),
            ts: schema.add_i64_field("ts", read()),
            attributes: schema.add_u64_field("attributes", read()),
            mentions: schema.add_u64_field("mentions", read()),
        };
        (schema.build(), fields)
    }

    /// Selects the message `key`.
    pub(super) fn key(&self, (room, seq): Key) -> Term {
        let mut key = [0; 16];
        key[..8].copy_from_slice(&room.raw().to_be_bytes());
        key[8..].copy_from_slice(&seq.0.to_be_bytes());
        Term::from_field_bytes(self.key, &key)
    }

    /// Selects all messages of `shard`.
    pub(super) fn shard(&self, shard: ShardId) -> Term {
        Term::from_field_u64(self.shard, u64::from(shard.0))
    }

    /// Selects all messages of `room` and its threads.
    pub(super) fn of_room(&self, room: RoomId) -> [Term; 2] {
        [self.room, self.scope].map(|field| Term::from_field_u64(field, room.raw()))
    }

    /// Selects the messages of `room` up to `to`.
    pub(super) fn up_to(&self, room: RoomId, to: Seq) -> Box<dyn Query> {
        let room = TermQuery::new(Term::from_field_u64(self.room, room.raw()), IndexRecordOption::Basic);
        let seqs = RangeQuery::new(Bound::Unbounded, Bound::Included(Term::from_field_u64(self.seq, to.0)));
        Box::new(BooleanQuery::intersection(vec![Box::new(room), Box::new(seqs)]))
    }

    /// Converts `document` for Tantivy.
    pub(super) fn document(&self, document: &Document, shard: ShardId) -> TantivyDocument {
        let (words, stems) = prepared(&document.tokens);
        let mut added = TantivyDocument::with_capacity(words.len() + stems.len() + 160);
        added.add_text(self.words, words);
        added.add_text(self.stems, stems);
        added.add_bytes(self.key, self.key(document.key).serialized_value_bytes());
        added.add_u64(self.shard, u64::from(shard.0));
        added.add_u64(self.room, document.key.0.raw());
        added.add_u64(self.scope, document.scope.raw());
        added.add_u64(self.by, document.by.raw());
        added.add_u64(self.conversation, document.conversation.raw());
        added.add_u64(self.seq, document.key.1.0);
        added.add_i64(self.ts, document.ts.0);
        added.add_u64(self.attributes, document.attributes);
        if document.has_title {
            added.add_u64(self.titled, document.conversation.raw());
        }
        for whom in &document.mentions {
            added.add_u64(self.mentions, *whom);
        }
        added
    }
}

/// Encodes words and stems, each after a position prefix, so that a text is analysed only once, outside Tantivy.
fn prepared(tokens: &[Token]) -> (String, String) {
    let (mut words, mut stems, mut position) = (String::new(), String::new(), 0);
    for token in tokens {
        let sign = match token.position - position {
            0 => SAME,
            TITLE_GAP => GAP,
            places => {
                words.extend((1..places).map(|_| NEXT));
                NEXT
            }
        };
        words.push(sign);
        words.push_str(&token.word);
        position = token.position;
        if !token.stem.is_empty() {
            stems.push(NEXT);
            stems.push_str(&token.stem);
        }
    }
    (words, stems)
}

/// Reads tokens as [`prepared`] wrote them.
#[derive(Debug, Clone, Default)]
pub(super) struct Prepared;

/// The tokens that are still to be read, and the current one.
pub(super) struct PreparedTokens<'a> {
    rest: &'a str,
    token: IndexToken,
}

impl Tokenizer for Prepared {
    type TokenStream<'a> = PreparedTokens<'a>;

    fn token_stream<'a>(&'a mut self, text: &'a str) -> PreparedTokens<'a> {
        PreparedTokens { rest: text, token: IndexToken { position: 0, ..IndexToken::default() } }
    }
}

impl TokenStream for PreparedTokens<'_> {
    fn advance(&mut self) -> bool {
        loop {
            let mut chars = self.rest.chars();
            let Some(sign) = chars.next() else { return false };
            let rest = chars.as_str();
            let (text, rest) = rest.split_at(rest.find([SAME, NEXT, GAP]).unwrap_or(rest.len()));
            self.rest = rest;
            self.token.position += match sign {
                SAME => 0,
                GAP => TITLE_GAP as usize,
                _ => 1,
            };
            // Skip positions without a word.
            if !text.is_empty() {
                self.token.text.clear();
                self.token.text.push_str(text);
                return true;
            }
        }
    }

    fn token(&self) -> &IndexToken {
        &self.token
    }

    fn token_mut(&mut self) -> &mut IndexToken {
        &mut self.token
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::analysis::tokens;

    #[test]
    fn prepared_tokens_round_trip() {
        let mut tokens = tokens("call read_file, it's 東京都 🎉!");
        let last = tokens.last().expect("a token").position;
        let title = |position| Token { word: "title".into(), stem: "etitl".into(), position, at: 0..0 };
        tokens.extend([title(last + TITLE_GAP), title(last + TITLE_GAP + 3)]);
        let (words, stems) = prepared(&tokens);
        let mut read = Vec::new();
        Prepared.token_stream(&words).process(&mut |token| read.push((token.text.clone(), token.position)));
        let expected: Vec<_> =
            tokens.iter().map(|token| (token.word.to_string(), token.position as usize)).collect();
        assert_eq!(read, expected);
        let mut count = 0;
        Prepared.token_stream(&stems).process(&mut |_| count += 1);
        assert_eq!(count, tokens.iter().filter(|token| !token.stem.is_empty()).count());
    }
}

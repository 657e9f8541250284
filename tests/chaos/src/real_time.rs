//! Checks that need the lines of all clients in the order in which they happened, as one recorder writes them.

use std::collections::HashMap;

use hubbub_tests::history::{Op, Record};

/// A send or a read comes after everything that was acknowledged or read before it began, and the log holds only
/// what was sent.
pub(crate) fn check(records: &[Record]) -> Vec<String> {
    let (mut newest, mut at_send, mut at_read) = (HashMap::new(), HashMap::new(), HashMap::new());
    let mut violations = Vec::new();
    for Record { client, op, room, key, seq, to, .. } in records {
        let newest: &mut u64 = newest.entry(room).or_default();
        match (op, key, seq.or(*to)) {
            (Op::Send, Some(key), _) => drop(at_send.entry(key).or_insert(*newest)),
            (Op::Read, ..) => drop(at_read.insert((client, room), *newest)),
            (Op::Ack, _, Some(seq)) => *newest = seq.max(*newest),
            (Op::History, _, Some(head)) => {
                if let Some(before) = at_read.get(&(client, room)).filter(|before| head < **before) {
                    violations
                        .push(format!("promise 7: {client} read {room} up to {head}, when {before} was known"));
                }
                *newest = head.max(*newest);
            }
            (Op::Log, Some(key), Some(seq)) => match at_send.get(key) {
                None => violations.push(format!("promise 8: nobody has sent {seq} of {room}")),
                Some(before) if seq <= *before => {
                    violations.push(format!("promise 8: {seq} of {room} was sent when {before} was known"))
                }
                Some(_) => {}
            },
            _ => {}
        }
    }
    violations
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::recorder::record;

    fn violations(lines: &[(Op, &str, u64)]) -> usize {
        let line = |(op, key, seq): &(Op, &str, u64)| Record {
            key: Some((*key).to_owned()),
            seq: Some(*seq),
            ..record("ada", *op, "r")
        };
        check(&lines.iter().map(line).collect::<Vec<_>>()).len()
    }

    #[test]
    fn only_concurrent_operations_may_reorder() {
        assert_eq!(violations(&[(Op::Send, "b", 0), (Op::Ack, "a", 2), (Op::Log, "b", 1)]), 0);
        assert_eq!(violations(&[(Op::Ack, "a", 2), (Op::Send, "b", 0), (Op::Log, "b", 1)]), 1);
        assert_eq!(violations(&[(Op::Read, "", 0), (Op::Ack, "a", 2), (Op::History, "", 1)]), 0);
        assert_eq!(violations(&[(Op::Ack, "a", 2), (Op::Read, "", 0), (Op::History, "", 1)]), 1);
    }

    #[test]
    fn unsent_message_in_log_is_found() {
        assert_eq!(violations(&[(Op::Log, "a", 1)]), 1);
    }
}

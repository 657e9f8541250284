//! Checks the chain of the security log.

use hubbub_protocol::rest::SecurityLogCheck;
use hubbub_storage::StoreError;

use super::{OVERFLOWED, PAGE, PRUNED, REPLACED, SecurityLog, body_of, hash, head_of};

impl SecurityLog {
    /// Reads the whole log. It must also contain `head`, which was noted earlier, and what this node wrote last.
    ///
    /// # Errors
    /// The store fails.
    pub async fn verify(&self, head: Option<String>) -> Result<SecurityLogCheck, StoreError> {
        let mut check = SecurityLogCheck { entries: 0, head: None, fault: None, notices: Vec::new() };
        let (mut after, mut unexplained_start) = (0, None);
        loop {
            let page = self.0.store.security_entries(after, PAGE).await?;
            for entry in &page {
                let Some(body) =
                    body_of(entry).filter(|body| body.seq == entry.seq && hash(&entry.body) == entry.hash)
                else {
                    return Ok(SecurityLogCheck {
                        fault: Some(format!("entry {} was changed", entry.seq)),
                        ..check
                    });
                };
                let before = format!("{}:{}", entry.seq - 1, body.previous);
                match &check.head {
                    Some(head) if *head != before => {
                        let fault = Some(format!("what came before entry {} was changed or removed", entry.seq));
                        return Ok(SecurityLogCheck { fault, ..check });
                    }
                    None if entry.seq > 1 => unexplained_start = Some(before),
                    _ => {}
                }
                match &*body.event.action {
                    PRUNED => drop(unexplained_start.take_if(|start| *start == body.event.detail)),
                    REPLACED | OVERFLOWED if check.notices.len() < 100 => {
                        check
                            .notices
                            .push(format!("entry {}, {}: {}", entry.seq, body.event.ts, body.event.detail));
                    }
                    _ => {}
                }
                (after, check.entries, check.head) = (entry.seq, check.entries + 1, Some(head_of(entry)));
            }
            if page.len() < PAGE {
                break;
            }
        }
        check.fault = unexplained_start.map(|start| format!("the entries up to {start} were removed"));
        let own_head = self.own_head().await.unwrap_or_else(|damage| {
            check.fault.get_or_insert(damage);
            None
        });
        for head in head.into_iter().chain(own_head) {
            if check.fault.is_none() && !self.contains(&head).await? {
                check.fault =
                    Some(format!("entry {head} is gone: the log was cut or rewritten, or restored from a backup"));
            }
        }
        Ok(check)
    }
}

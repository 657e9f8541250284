//! Requires an erasure policy for every text column.
//!
//! `tests/tests/product/erasure.rs` plants a marker in each user-writable field, and checks that it is erased.

use std::collections::BTreeSet;

use super::tables::{Kind, TABLES};

/// Erasure clears these, or deletes their rows.
const ERASED: &str = "\
    message.body user_account.name user_account.display user_account.email user_account.avatar user_password.hash \
    session.device session.refresh_hash session.previous_hash session.address resume_state.state sanction.reason \
    audit_entry.reason report.reason report.excerpt scheduled_message.message_key scheduled_message.body \
    scheduled_message.failure notification_settings.body notification_level.level push_subscription.endpoint \
    push_subscription.public_key push_subscription.secret push_subscription.origin file.name file.description \
    file.placeholder claim_request.note credential.name credential.body job.payload mail_address.address \
    mail_address.language imported.ext draft.body room.name room.topic room.category user_account.bio \
    user_account.pronouns user_account.time_zone member.nickname member_note.body";

/// These are kept and listed in an erasure's result, as are the names and topics of a community's rooms.
const LISTED: &str = "\
    community.name community.description community.avatar room.tags policy.body integration.body audit_entry.name \
    audit_entry.changes security_log.body claim.body";

/// Nobody writes free text into these.
const NOT_WRITTEN: &str = "\
    to_empty.body secret.name secret.bytes member.invite room.kind room.overwrites invite.code invite.roles \
    audit_entry.action audit_entry.target file.media_type file.state file.reason file.upload_sha256 file.sha256 \
    file_use.state file_removal.sha256 claim_link.hash webhook_delivery.event webhook_delivery.error credential.kind \
    security_log.hash job.kind job.job_key job.error named_lock.name room.requests file.voice rate_limit.name";

#[test]
fn every_text_column_has_an_erasure_policy() {
    let columns = TABLES.iter().flat_map(|table| table.columns.iter().map(move |column| (table.name, column)));
    let with_text = columns.filter(|(_, (_, kind))| matches!(kind, Kind::Text | Kind::Bytes));
    let with_text: BTreeSet<String> = with_text.map(|(table, (name, _))| format!("{table}.{name}")).collect();
    let decided =
        [ERASED, LISTED, NOT_WRITTEN].into_iter().flat_map(str::split_whitespace).map(str::to_owned).collect();
    assert_eq!(with_text.symmetric_difference(&decided).collect::<Vec<_>>(), Vec::<&String>::new());
}

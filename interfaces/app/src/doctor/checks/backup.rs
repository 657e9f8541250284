//! Backups: whether one is missing.

use hubbub_backup::status::BackupStatus;

use super::Finding;

const CHECK: &str = "backups";
const REMEDY: &str = "see the node's log for the cause; `backup.folder` must be writable and have space for \
                      another backup; or create one with `hubbub backup create`";
const MAKE_ONE: &str = "create one now with `hubbub backup create`";
const SCHEDULE_THEM: &str = "set `backup.folder` for daily backups, or create one with `hubbub backup create`";

pub(super) fn check(backups: &BackupStatus) -> Finding {
    let last = match &backups.last {
        Some(last) => format!("the last backup was taken at {}", last.cut),
        None => "there is no backup yet".to_owned(),
    };
    match (&backups.failure, backups.due) {
        (Some(failure), _) => {
            Finding::warning(CHECK, format!("{last}; the last attempt failed: {failure}"), REMEDY)
        }
        (None, Some(due)) if backups.missed => {
            Finding::warning(CHECK, format!("{last}, and another was due at {due}"), REMEDY)
        }
        (None, Some(due)) if backups.last.is_none() => {
            Finding::warning(CHECK, format!("{last}, and the first is due at {due}"), MAKE_ONE)
        }
        (None, None) if backups.last.is_none() => {
            Finding::warning(CHECK, format!("{last}, and none are scheduled"), SCHEDULE_THEM)
        }
        (None, Some(due)) => Finding::ok(CHECK, format!("{last}, and the next is due at {due}")),
        (None, None) => Finding::ok(CHECK, format!("{last}, and none are scheduled (`backup.folder`)")),
    }
}

#[cfg(test)]
mod tests {
    use hubbub_backup::status::LastBackup;
    use hubbub_protocol::{ids::NodeId, time::Timestamp};

    use super::*;
    use crate::doctor::State;

    #[test]
    fn missing_or_failed_backup_is_reported() {
        let last = Some(LastBackup { cut: Timestamp(0), file: String::new(), bytes: 1, node: NodeId(1) });
        let well = BackupStatus { scheduled: true, last, due: Some(Timestamp(0)), ..BackupStatus::default() };
        assert_eq!(check(&well).state, State::Ok);
        let missed = check(&BackupStatus { missed: true, ..well.clone() });
        assert!(missed.state == State::Warning && missed.found.contains("was due at 1970"), "{missed:?}");
        let failed = check(&BackupStatus { failure: Some("the disk is full".to_owned()), ..well.clone() });
        assert!(failed.state == State::Warning && failed.found.contains("the disk is full"), "{failed:?}");
        for due in [None, well.due] {
            let none = check(&BackupStatus { last: None, due, ..well.clone() });
            assert!(none.state == State::Warning && none.found.contains("no backup yet"), "{none:?}");
        }
        assert_eq!(check(&BackupStatus { scheduled: false, due: None, ..well }).state, State::Ok);
    }
}

//! Prevents later imports from adding messages by authors whose messages were removed here.

use hubbub_protocol::thread_title::is_beginning_of;

use super::{importer::Importer, matching::Incoming, plan::Names};
use crate::{
    left_out::SkipReason,
    names::{thread_name, title_of},
};

impl Importer {
    /// Turns their new messages into deleted ones, so that replies and threads keep their places.
    pub(super) fn drop_removed_authors(&mut self, lines: &mut [(Incoming, bool)], names: &mut Names) {
        if self.removed_authors.is_empty() {
            return;
        }
        for (Incoming { number, line, .. }, _) in lines {
            let is_removed = names.users.get(&line.user).is_some_and(|user| self.removed_authors.contains(user));
            if !is_removed || line.is_deleted() {
                continue;
            }
            let thread = names.rooms.get(&line.room).zip(line.thread.as_ref());
            if let Some(thread) =
                thread.and_then(|(home, name)| names.titled_threads.get_mut(&thread_name(home, name)))
                && is_beginning_of(&thread.name, &line.text)
            {
                thread.name = title_of("");
            }
            line.kind = Some("deleted".to_owned());
            (line.text, line.files, line.mentions, line.reactions, line.poll, line.forwarded) = Default::default();
            self.left_out.add(SkipReason::AuthorRemoved, *number);
        }
    }
}

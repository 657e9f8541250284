//! Files: their states, leases, uses and removals.

use std::sync::Arc;

use hubbub_protocol::{
    attachment::{Attachment, FileState, Voice},
    ids::{FileId, Seq, UserId},
    room::RoomKind,
    time::Timestamp,
};

use super::{
    fixtures::{OWLS, apply, community, puts, room},
    world::{ADA, BOB, ROOM},
};
use crate::{
    Effect, Store,
    files::{File, FileEffect, FileFilter, FileUse},
};

async fn added(store: &Arc<dyn Store>, id: u64, state: FileState) -> File {
    let named = Attachment::new(FileId::from_raw(id), "é.png", "image/png", 100);
    let voice = Some(Voice { duration_ms: 900, waveform: vec![0, 255] });
    let file = File {
        sha256: Some("ab".repeat(32)),
        ..File::new(Attachment { state, voice, ..named }, ADA, Timestamp(1))
    };
    store.add_file(&file).await.expect("a write");
    file
}

const fn used(file: &File, seq: u64, by: UserId) -> FileUse {
    FileUse { file: file.id(), room: ROOM, seq: Seq(seq), by, ts: Timestamp(2), size: 100, state: file.state() }
}

async fn in_no_message(store: &Arc<dyn Store>) -> Vec<FileId> {
    let filter = FileFilter { in_no_message: true, ..FileFilter::default() };
    store.list_files(&filter, None, 9).await.expect("a read").iter().map(File::id).collect()
}

pub async fn file_transitions_and_leases_have_one_winner(store: Arc<dyn Store>) {
    let mut file = added(&store, 5, FileState::Uploading).await;
    (file.attachment.state, file.attachment.width, file.due_at) =
        (FileState::Checking, Some(7), Some(Timestamp(50)));
    assert!(store.advance_file(&file, FileState::Uploading).await.expect("a write"));
    assert!(!store.advance_file(&file, FileState::Uploading).await.expect("a write"));
    assert_eq!(store.due_files(Timestamp(49), 9).await.expect("a read"), []);
    assert_eq!(store.due_files(Timestamp(50), 9).await.expect("a read"), [file.clone()]);
    for is_first in [true, false] {
        assert_eq!(store.lease_file(file.id(), Timestamp(50), Timestamp(60)).await.expect("a write"), is_first);
    }
    for (holder, is_held) in [(1, true), (1, true), (2, false)] {
        assert_eq!(store.hold_file(file.id(), holder).await.expect("a write"), is_held);
    }
    assert_eq!(store.file_bytes_of_user(ADA).await.expect("a read"), (100, 0));
    store.reject_file(file.id(), "no").await.expect("a write");
    assert!(!store.advance_file(&file, FileState::Checking).await.expect("a write"));
    assert_eq!(store.due_files(Timestamp(99), 9).await.expect("a read"), []);
    assert_eq!(store.file_bytes_of_user(ADA).await.expect("a read"), (0, 0));
    assert_eq!(store.file_removals("", 9).await.expect("a read"), ["ab".repeat(32)]);
    store.note_file_removal(&"ab".repeat(32), true).await.expect("a write");
    assert_eq!(store.file_removals("", 9).await.expect("a read"), [""; 0]);
}

pub async fn attached_file_is_kept_and_counted(store: Arc<dyn Store>) {
    let place = Effect::PutRoom(Box::new(room(ROOM, Some(OWLS), RoomKind::Text)));
    apply(&store, &[puts(community(OWLS, "Owls", 1)), place]).await;
    let (file, other) = (added(&store, 5, FileState::Ready).await, added(&store, 6, FileState::Ready).await);
    let uses = [used(&file, 1, ADA), used(&file, 2, BOB)];
    apply(&store, &uses.map(|used| Effect::File(FileEffect::Attach(used)))).await;
    assert_eq!(store.file_uses(file.id(), 9).await.expect("a read"), uses);
    assert_eq!(in_no_message(&store).await, [other.id()]);
    assert!(!store.delete_file(file.id()).await.expect("a write"));

    let purge = FileEffect::DetachAll { room: ROOM, by: Some(BOB), from: Seq(1), to: Seq(9) };
    apply(&store, &[Effect::File(purge)]).await;
    assert_eq!(store.file_uses(file.id(), 9).await.expect("a read"), uses[..1]);
    assert_eq!(store.file_bytes_of_community(OWLS).await.expect("a read"), 100);
    apply(&store, &[Effect::DeleteRoom(ROOM)]).await;
    assert_eq!(store.file_bytes_of_community(OWLS).await.expect("a read"), 0);
    assert_eq!(in_no_message(&store).await, [file.id(), other.id()]);
    assert!(store.delete_file(file.id()).await.expect("a write"));
    assert_eq!(store.file_removals("", 9).await.expect("a read").len(), 1);
}

pub async fn file_use_is_stale_until_state_is_logged(store: Arc<dyn Store>) {
    let mut file = added(&store, 5, FileState::Scanning).await;
    let (first, late) = (used(&file, 1, ADA), used(&file, 2, ADA));
    let stale = async || store.stale_file_uses(None, 9).await.expect("a read");
    apply(&store, &[Effect::File(FileEffect::Attach(first))]).await;
    assert_eq!(stale().await, []);
    file.attachment.state = FileState::Ready;
    store.advance_file(&file, FileState::Scanning).await.expect("a write");
    apply(&store, &[Effect::File(FileEffect::Attach(late))]).await;
    assert_eq!(stale().await, [first, late]);
    let effect = |seq| {
        Effect::File(FileEffect::Update { file: file.id(), room: ROOM, seq: Seq(seq), state: FileState::Ready })
    };
    apply(&store, &[effect(1), effect(2)]).await;
    assert_eq!(stale().await, []);
    store.reject_file(file.id(), "no").await.expect("a write");
    apply(&store, &[Effect::File(FileEffect::Detach { file: file.id(), room: ROOM, seq: Seq(1) })]).await;
    assert_eq!(stale().await.iter().map(|used| used.seq).collect::<Vec<_>>(), [Seq(2)]);
}

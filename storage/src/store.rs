//! All subjects combined: everything a node needs from its database.

use crate::{
    ClaimStore, CredentialStore, DraftStore, InboxStore, IntegrationStore, JobStore, LockStore, MailStore,
    NoteStore, PreferenceStore, PushStore, SavedStore, ScheduledStore, SecurityLogStore, ThreadStore,
    accounts::AccountStore, blocks::BlockStore, communities::CommunityStore, effect::EffectStore, files::FileStore,
    imports::ImportStore, invites::InviteStore, log::LogStore, members::MemberStore, moderation::ModerationStore,
    moves::MoveStore, notifications::NotificationStore, read_state::ReadStateStore, resume::ResumeStore,
    retention::RetentionStore, rooms::RoomStore, secrets::SecretStore, sessions::SessionStore,
    transfer::backup::BackupSource,
};

/// A store that keeps both the log and the metadata, in one database.
///
/// Reads fail with [`StoreError::Read`](crate::StoreError::Read) and writes with
/// [`StoreError::Write`](crate::StoreError::Write), unless a method says otherwise. Code that needs only some subjects
/// names their traits instead.
pub trait Store:
    AccountStore
    + BackupSource
    + BlockStore
    + CommunityStore
    + EffectStore
    + FileStore
    + ClaimStore
    + ImportStore
    + IntegrationStore
    + InviteStore
    + JobStore
    + LockStore
    + LogStore
    + MailStore
    + MemberStore
    + ModerationStore
    + MoveStore
    + NoteStore
    + NotificationStore
    + PreferenceStore
    + ThreadStore
    + SavedStore
    + ScheduledStore
    + DraftStore
    + PushStore
    + InboxStore
    + ReadStateStore
    + ResumeStore
    + RetentionStore
    + RoomStore
    + SecretStore
    + CredentialStore
    + SecurityLogStore
    + SessionStore
{
}

impl<T> Store for T where
    T: AccountStore
        + BackupSource
        + BlockStore
        + CommunityStore
        + EffectStore
        + FileStore
        + ClaimStore
        + ImportStore
        + IntegrationStore
        + InviteStore
        + JobStore
        + LockStore
        + LogStore
        + MailStore
        + MemberStore
        + ModerationStore
        + MoveStore
        + NoteStore
        + NotificationStore
        + PreferenceStore
        + ThreadStore
        + SavedStore
        + ScheduledStore
        + DraftStore
        + PushStore
        + InboxStore
        + ReadStateStore
        + ResumeStore
        + RetentionStore
        + RoomStore
        + SecretStore
        + CredentialStore
        + SecurityLogStore
        + SessionStore
{
}

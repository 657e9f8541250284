//! `hubbub backup create`.
//!
//! | folder | node | who writes the file |
//! |---|---|---|
//! | not given | running, with `[backup]` settings | the node, as for a scheduled backup |
//! | not given | any other | this command, using `[backup]` from its own configuration |
//! | given | any | this command, with the caller's permissions; `[backup]` does not apply |

use std::path::{Path, PathBuf};

use axum::{
    body::{Body, Bytes},
    http::Method,
};
use futures_util::StreamExt;
use hubbub_api::admin::archive::{backup::NewBackup, create_backup::CreatedBackup};
use hubbub_backup::{
    routine,
    sealing::Passphrase,
    status::{BackupStatus, Backups, Kind},
    writing::{self, CHUNKS_AHEAD, FinishedBackup},
};
use hubbub_base::{
    clock::SystemClock,
    config::NodeConfig,
    datadir::{admin_socket, owner::Handover},
    disk::Disk,
    failure::Failure,
    output,
};
use hubbub_protocol::ports::Clock;
use indicatif::HumanBytes;
use tokio::sync::mpsc;

use super::{Create, by_node, options::on_thread, stopped::StoppedStore};
use crate::{admin_link::AdminLink, commands::bar::Bar};

impl Create {
    pub(super) async fn run(self, data_dir: &Path, config: &NodeConfig) -> Result<(), Failure> {
        let passphrase = self.sealing.passphrase()?;
        let link = AdminLink::to_running(&admin_socket(data_dir)).await?;
        let made = match (self.folder, link) {
            (Some(folder), link) => {
                let source = Source::open(link, data_dir, config).await?;
                (&source.write(folder, passphrase, Kind::Manual, data_dir, config).await?).into()
            }
            (None, Some(link)) if link.get::<BackupStatus>("/v1/admin/backups").await?.configured => {
                by_node::create(&link, passphrase.as_ref()).await?
            }
            (None, link) => (&as_configured(link, passphrase, data_dir, config).await?).into(),
        };
        if self.json {
            return output::json(&made);
        }
        let CreatedBackup { file, bytes, rows, events, files_listed, .. } = made;
        output::line(&format!("{file}: {rows} rows, including {events} events, {}", HumanBytes(bytes)));
        if files_listed > 0 {
            output::to_stderr(&format!(
                "note: {files_listed} uploaded files are only listed: back up the file storage too, or set \
                 `backup.files = \"include\"`"
            ));
        }
        Ok(())
    }
}

/// Creates a backup like a scheduled one of a node with `config`.
async fn as_configured(
    link: Option<AdminLink>,
    passphrase: Option<Passphrase>,
    data_dir: &Path,
    config: &NodeConfig,
) -> Result<FinishedBackup, Failure> {
    let settings = &config.backup;
    let passphrase = if passphrase.is_some() { passphrase } else { routine::passphrase(settings)? };
    let folder = Backups::of(config, data_dir, SystemClock.now()).folder().to_owned();
    let new_folders: Vec<&Path> = folder.ancestors().take_while(|folder| !folder.exists()).collect();
    let handover = Handover::begin(data_dir);
    let source = Source::open(link, data_dir, config).await?;
    let made = source.write(folder.clone(), passphrase, Kind::Routine, data_dir, config).await;
    // The node writes its own backups there, and removes old ones.
    if let Some(handover) = handover {
        let file = made.as_ref().ok().map(|made| made.file.as_path());
        for path in file.into_iter().chain(new_folders).filter(|path| path.exists()) {
            if let Err(failure) = handover.give(path) {
                output::to_stderr(&failure.to_string());
            }
        }
    }
    let made = made?;
    routine::follow_up(settings, &made.file, routine::keep(settings)).await?;
    Ok(made)
}

/// Where the backup comes from.
enum Source {
    Running(AdminLink),
    Stopped(Box<StoppedStore>),
}

impl Source {
    async fn open(link: Option<AdminLink>, data_dir: &Path, config: &NodeConfig) -> Result<Self, Failure> {
        Ok(match link {
            Some(link) => Self::Running(link),
            None => Self::Stopped(Box::new(StoppedStore::open(data_dir, config).await?)),
        })
    }

    /// Writes the backup into `folder`, and has the store record it.
    async fn write(
        self,
        folder: PathBuf,
        passphrase: Option<Passphrase>,
        kind: Kind,
        data_dir: &Path,
        config: &NodeConfig,
    ) -> Result<FinishedBackup, Failure> {
        let disk = Disk::of(data_dir, &config.store);
        let (to, chunks) = mpsc::channel(CHUNKS_AHEAD);
        let writing = on_thread(move || {
            let mut bar = Bar::counting("rows");
            let mut show = |done, total| bar.show_count(done, total);
            let made = writing::write(&folder, &disk, passphrase.as_ref(), chunks, &mut show);
            bar.clear();
            made
        });
        let (made, recorded) = match self {
            Self::Running(link) => {
                let body = link.stream(Method::GET, "/v1/admin/backup", Body::empty()).await?;
                let made = tokio::join!(writing, pass_on(body, to)).0?;
                let new =
                    NewBackup { cut: made.header.cut, file: made.file.display().to_string(), bytes: made.bytes };
                (made, link.post::<BackupStatus>("/v1/admin/backups", &new).await.map(drop))
            }
            Self::Stopped(store) => {
                let (made, sent) = tokio::join!(writing, store.send(to));
                // Report the store's error first: a failed read is why the writer's input ended early.
                let (store, made) = (sent?, made?);
                let recorded = store.record(&made, kind, data_dir, config).await;
                (made, recorded)
            }
        };
        if let Err(failure) = recorded {
            output::to_stderr(&format!(
                "the backup was created, but could not be recorded in the node's store: {failure}"
            ));
        }
        Ok(made)
    }
}

async fn pass_on(body: Body, to: mpsc::Sender<Bytes>) {
    let mut chunks = body.into_data_stream();
    // The writer reports a backup that ends early.
    while let Some(Ok(chunk)) = chunks.next().await {
        if to.send(chunk).await.is_err() {
            break;
        }
    }
}

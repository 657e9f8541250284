//! An ext4 file system of one machine's own, which can lose its power or fill up.

use std::fs;

use anyhow::{Result, ensure};

use crate::{
    shell::{Undo, sh},
    wait::within,
};

/// It is unmounted with the round's mount namespace.
pub(crate) struct Disk {
    image: String,
    pub(crate) path: String,
}

impl Disk {
    pub(crate) fn mount(path: String) -> Result<Self> {
        let image = sh("mktemp")?;
        sh(&format!("truncate -s 1G {image}; mkfs.ext4 -q -m 0 -E lazy_journal_init {image}; mkdir -p {path}"))?;
        let disk = Self { image, path };
        disk.attach()?;
        sh(&format!("rmdir {0}/lost+found; chmod 700 {0}", disk.path))?;
        Ok(disk)
    }

    /// The journal's timer would save what a program has failed to sync, and so would ext4's help with renames.
    fn attach(&self) -> Result<()> {
        sh(&format!("mount -o loop,commit=600,noauto_da_alloc,noinit_itable {} {}", self.image, self.path))
            .map(drop)
    }

    /// Stops all writes at once, without flushing anything.
    pub(crate) fn shut_down(&self) -> Result<()> {
        fs::write(self.canary(), "not synced")?;
        sh(&format!("xfs_io -x -c shutdown {}", self.path)).map(drop)
    }

    /// Mounts it again after [`Disk::shut_down`], once no process uses it.
    pub(crate) async fn boot(&self) -> Result<()> {
        within(20, || async { sh(&format!("umount {}", self.path)) }).await?;
        self.attach()?;
        ensure!(fs::read(self.canary()).unwrap_or_default().is_empty(), "a write that was not synced has survived");
        sh(&format!("rm -f {}", self.canary())).map(drop)
    }

    /// Leaves no free block until the result is dropped.
    pub(crate) fn fill(&self) -> Result<Undo> {
        let ballast = format!("{}/ballast", self.path);
        let undo = Undo(format!("rm -f {ballast} {ballast}-rest"));
        let output =
            sh(&format!("fallocate -l 1G {ballast} || true; LC_ALL=C cat /dev/zero 2>&1 >{ballast}-rest || true"))?;
        ensure!(output.contains("No space"), "the disk is not full");
        Ok(undo)
    }

    fn canary(&self) -> String {
        format!("{}/canary", self.path)
    }
}

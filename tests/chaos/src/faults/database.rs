//! PostgreSQL crashes, stalls, fills up or fails over.

use anyhow::{Context as _, Result, ensure};

use super::injection::Injection;
use crate::{
    shell::{Background, Undo, sh},
    wait::within,
};

const SESSIONS: &str = "FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()";

async fn wait_for(at: &Injection<'_>, condition: &str) -> Result<()> {
    within(60, || async {
        ensure!(at.site.sql(&format!("SELECT {condition}"))? == "t", "not true: {condition}");
        Ok(())
    })
    .await
}

pub(crate) async fn crash(at: &Injection<'_>) -> Result<String> {
    at.site.database()?.crash();
    tokio::join!(at.expect_no_acknowledgement(), at.hold());
    let was_down = at.site.sql("SELECT").is_err();
    at.site.database()?.start_again();
    ensure!(was_down);
    Ok("connections were refused".to_owned())
}

pub(crate) async fn pause(at: &Injection<'_>) -> Result<String> {
    let pid = at.site.database()?.pid().context("the database does not run")?;
    let _undo = Undo(format!("kill -CONT {pid}; pkill -CONT -P {pid}"));
    let stopped = sh(&format!("kill -STOP {pid}; pkill -STOP --count -P {pid}"))?;
    at.expect_no_acknowledgement().await;
    tokio::time::sleep(at.held * 2).await;
    Ok(format!("{stopped} processes were stopped"))
}

pub(crate) async fn lock(at: &Injection<'_>) -> Result<String> {
    let url = at.site.database()?.url();
    let _holder =
        Background::sh(&format!("exec psql {url} -c 'LOCK message IN EXCLUSIVE MODE; SELECT pg_sleep(10)'"))?;
    let sleeps = format!("EXISTS (SELECT {SESSIONS} AND wait_event = 'PgSleep')");
    wait_for(at, &format!("{sleeps} AND EXISTS (SELECT {SESSIONS} AND wait_event_type = 'Lock')")).await?;
    at.expect_no_acknowledgement().await;
    wait_for(at, &format!("NOT {sleeps}")).await?;
    Ok("appends waited for the lock".to_owned())
}

/// The nodes' sessions end, and the server refuses new ones.
pub(crate) async fn no_connections(at: &Injection<'_>) -> Result<String> {
    let other = hubbub_tests::postgres::database_of(at.site.database()?.url(), "template1");
    let allow = |allows| format!("psql {other} -qc 'ALTER DATABASE postgres ALLOW_CONNECTIONS {allows}'");
    let _undo = Undo(allow(true));
    let ended =
        sh(&format!("{}; psql {other} -Atc \"SELECT count(pg_terminate_backend(pid)) {SESSIONS}\"", allow(false)))?;
    ensure!(at.site.sql("SELECT").is_err(), "a connection was accepted");
    at.hold().await;
    Ok(format!("{ended} sessions were ended"))
}

pub(crate) async fn full_disk(at: &Injection<'_>) -> Result<String> {
    let ballast = at.site.disks[at.members.len()].fill()?;
    tokio::time::sleep(at.held * 2).await;
    drop(ballast);
    // The server stops if its own log finds no room.
    if within(15, || async { at.site.sql("SELECT") }).await.is_err() {
        at.site.database()?.start_again();
    }
    Ok("a write found no space".to_owned())
}

/// The primary dies, and its synchronous standby takes over its address.
pub(crate) async fn failover(at: &Injection<'_>) -> Result<String> {
    let primary = at.site.database()?;
    let standby = primary.standby();
    primary.set("synchronous_standby_names", "*");
    wait_for(at, "EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming')")
        .await?;
    // Nodes check once a second whether their commits are replicated.
    crate::wait::sleep_ms(2_000).await;
    at.hold().await;
    primary.crash();
    standby.stop();
    let (old, new) = (primary.place().display(), standby.place().display());
    sh(&format!(
        "rm -r {old}/data/*; cp -a {new}/data/. {old}/data; : >{old}/data/postgresql.auto.conf; sync -f {old}/data"
    ))?;
    primary.start_again();
    wait_for(at, "pg_promote()").await?;
    Ok(format!("timeline {}", at.site.sql("SELECT ltrim(left(pg_walfile_name(pg_current_wal_lsn()), 8), '0')")?))
}

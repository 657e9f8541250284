//! Startup announcements: the listen address, and the set-up link if there is no owner yet.

use std::{
    net::{Ipv4Addr, SocketAddr},
    time::Duration,
};

use hubbub_app::state::App;
use hubbub_base::failure::Failure;
use hubbub_storage::{Aftermath, ErrorChain};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// The delay between attempts to look up the owner.
const RETRY_DELAY: Duration = Duration::from_secs(2);

/// Prints both through `say`. A store outage only delays the link, and does not stop the node.
///
/// # Errors
/// When the store has to be repaired.
pub(super) async fn announce(
    app: &App,
    address: SocketAddr,
    stopping: &CancellationToken,
    say: impl Fn(&str) + Send + Sync + 'static,
) -> Result<(), Failure> {
    let scheme = if app.settings.tls { "https" } else { "http" };
    // A browser cannot open a wildcard address.
    let here = SocketAddr::new(Ipv4Addr::LOCALHOST.into(), address.port());
    let reached = if address.ip().is_unspecified() { here } else { address };
    let origin = app.url.clone().unwrap_or_else(|| format!("{scheme}://{reached}"));
    let link = move |token| format!("make the owner account at {origin}/setup#{token}");
    let listening = format!("listening on {scheme}://{address}");

    match app.auth.setup_token().await {
        Ok(token) => {
            token.into_iter().for_each(|token| say(&link(token)));
            say(&listening);
        }
        Err(error) if error.aftermath() == Aftermath::NeedsRepair => return Err(error.into()),
        Err(error) => {
            tracing::warn!(error = %ErrorChain(&error), "cannot read whether there is an owner; it is tried again");
            say(&listening);
            let app = app.clone();
            tokio::spawn(stopping.clone().run_until_cancelled_owned(async move {
                let token = loop {
                    sleep(RETRY_DELAY).await;
                    if let Ok(token) = app.auth.setup_token().await {
                        break token;
                    }
                };
                token.into_iter().for_each(|token| say(&link(token)));
            }));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use hubbub_api::testing::World;
    use parking_lot::Mutex;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn setup_link_is_announced_after_store_recovers() {
        let world = World::new().await;
        let (notifications, stopping) = (Arc::<Mutex<Vec<String>>>::default(), CancellationToken::new());
        let received = notifications.clone();
        let say = move |line: &str| received.lock().push(line.to_owned());
        world.store.faults().fail_reads(true);
        let address = SocketAddr::from(([0, 0, 0, 0], 21_040));
        announce(&world.app, address, &stopping, say).await.expect("it serves");
        assert_eq!(*notifications.lock(), ["listening on http://0.0.0.0:21040"]);
        sleep(RETRY_DELAY * 3).await;
        assert_eq!(notifications.lock().len(), 1, "nothing is known yet");
        world.store.faults().fail_reads(false);
        sleep(RETRY_DELAY * 2).await;
        let notifications = notifications.lock();
        assert!(
            notifications[1].starts_with("make the owner account at http://127.0.0.1:21040/setup#"),
            "{notifications:?}"
        );
        assert_eq!(notifications.len(), 2);
    }
}

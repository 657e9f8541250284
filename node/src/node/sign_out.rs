//! Connects sign-in, which starts first, with the actors that hold the sockets.

use std::sync::OnceLock;

use hubbub_actors::Hub;
use hubbub_identity::auth::{Auth, SignOut};
use hubbub_protocol::{ids::DeviceId, peer::BoxFuture};

/// Closes the sockets of devices that signed out, once the actors run.
#[derive(Debug, Default)]
pub(super) struct HubSignOut(OnceLock<Hub>);

impl HubSignOut {
    /// From now on `hub` closes sockets, and `auth` learns of devices that signed out through other nodes.
    pub(super) fn connect(&self, hub: &Hub, auth: &Auth) {
        // A node starts once.
        let _ = self.0.set(hub.clone());
        let auth = auth.clone();
        hub.on_sign_out(Box::new(move |device| auth.ended_elsewhere(device)));
    }
}

impl SignOut for HubSignOut {
    fn sign_out(&self, device: DeviceId) {
        if let Some(hub) = self.0.get() {
            hub.sessions().sign_out(device);
        }
    }

    fn delivered(&self) -> BoxFuture<()> {
        let hub = self.0.get().cloned();
        Box::pin(async move {
            // This request follows the sign-outs on the same stream, so a response confirms their delivery.
            if let Some(hub) = hub {
                hub.changed(Vec::new()).await;
            }
        })
    }
}

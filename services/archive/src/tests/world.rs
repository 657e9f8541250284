//! One node's actors on an in-memory store.

use std::sync::Arc;

use hubbub_actors::{
    Caller, Hub, HubConfig,
    testing::{ManualClock, ports},
};
use hubbub_communities::Communities;
use hubbub_protocol::ids::{DeviceId, UserId};
use hubbub_storage::{MemStore, Store, metadata::User};

pub(super) struct World {
    pub(super) hub: Hub,
    pub(super) communities: Communities,
    pub(super) store: Arc<dyn Store>,
    pub(super) memory: Arc<MemStore>,
    pub(super) clock: Arc<ManualClock>,
}

impl World {
    pub(super) async fn new() -> Self {
        let (memory, clock) = (Arc::new(MemStore::new()), Arc::<ManualClock>::default());
        let hub = Hub::start(memory.clone(), ports(clock.clone()), HubConfig::default()).await;
        let hub = hub.expect("actors start over a store in memory");
        Self { communities: Communities::new(hub.handles()), hub, store: memory.clone(), memory, clock }
    }

    /// Creates an ordinary account.
    pub(super) async fn user(&self, name: &str) -> Caller {
        self.account(name, false).await
    }

    /// Creates an owner of the installation.
    pub(super) async fn owner(&self, name: &str) -> Caller {
        self.account(name, true).await
    }

    async fn account(&self, name: &str, owner: bool) -> Caller {
        let user = User { owner, ..User::new(UserId::from_raw(self.hub.next_id()), name, self.hub.now()) };
        self.store.create_user(&user, None).await.expect("a free name");
        Caller { user: user.id, device: DeviceId::from_raw(1) }
    }
}

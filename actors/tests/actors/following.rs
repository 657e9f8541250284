//! How many rooms a session may follow.

use std::sync::Arc;

use hubbub_actors::Connection;
use hubbub_protocol::{
    error::{CloseCode, ErrorCode},
    frame::{Frame, RequestOutcome},
    ids::{RoomId, Seq},
    limits::SUBSCRIPTIONS_MAX,
    op::{Intents, Mode, Op},
};
use hubbub_storage::{Effect, EffectStore as _, RoomStore as _, metadata};
use tokio::sync::mpsc;

use crate::support::World;

/// Requests that a client has in flight at once.
const AT_ONCE: usize = 32;

/// Forwards the outcome of each request.
#[derive(Debug)]
struct Answered(mpsc::Sender<RequestOutcome>);

impl Connection for Answered {
    fn reply(&self, frame: Frame) {
        let answers = frame.answers().expect("a reply has an outcome");
        self.0.try_send(answers).expect("a client reads its answers");
    }
    fn control(&self, _: Frame) {}
    fn event(&self, _: RoomId, _: Seq, _: &Arc<Frame>) {}
    fn ephemeral(&self, _: &Arc<Frame>) {}
    fn close(&self, _: CloseCode) {}
}

/// The rooms are written directly to the store: creating each with a request would take minutes.
#[tokio::test]
async fn subscription_limit_is_enforced_exactly() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, general) = world.community(ada, &[]).await;
    let like = world.store.room(general).await.expect("a read").expect("it is there");
    let rooms: Vec<RoomId> = (0..SUBSCRIPTIONS_MAX + 2).map(|_| RoomId::from_raw(world.hub.next_id())).collect();
    let put = |room: &RoomId| {
        let room = metadata::Room { id: *room, name: room.to_string(), ..like.clone() };
        Effect::PutRoom(Box::new(room))
    };
    world.store.apply(&rooms.iter().map(put).collect::<Vec<_>>()).await.expect("a write");
    let (sender, mut receiver) = mpsc::channel(AT_ONCE);
    let connection: Arc<dyn Connection> = Arc::new(Answered(sender));
    let begun = world.hub.sessions().identify(connection, 1, ada, "test".into(), Intents::ALL).await;
    let session = begun.expect("a session");
    assert_eq!(receiver.recv().await.expect("an answer").refused, None);
    let mut refused = Vec::new();
    for (at, some) in rooms.chunks(AT_ONCE).enumerate() {
        for (beside, room) in some.iter().enumerate() {
            let id = u32::try_from(at * AT_ONCE + beside + 2).expect("small");
            session.request(id, Op::Subscribe { room: *room, after: None, mode: Mode::Live });
        }
        for _ in some {
            refused.extend(receiver.recv().await.expect("an answer").refused);
        }
    }
    assert_eq!(refused, [ErrorCode::TooLarge; 2]);
}

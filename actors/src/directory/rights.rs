//! Computes a member's permissions from facts alone.

use hubbub_protocol::{ids::UserId, permissions::Permissions, room::RoomKind, time::Timestamp};
use hubbub_storage::facts::{Community, Member, Room};

/// The rights of a user in a community as a whole, at the time `now`.
#[must_use]
pub fn community_rights(
    community: &Community,
    user: UserId,
    member: Option<&Member>,
    now: Timestamp,
) -> Permissions {
    match member {
        _ if community.owner == user => Permissions::ALL,
        Some(member) => {
            let rights = community.member_permissions | member.extra_permissions;
            let is_restricted = rights_change_at(member, now).is_some() && !rights.has(Permissions::ADMINISTRATOR);
            if is_restricted { rights.within(Permissions::TIMED_OUT) } else { rights }
        }
        None => Permissions::NONE,
    }
}

/// The next time after `now` at which a member's rights change although no fact does: the end of a timeout.
pub(super) fn rights_change_at(member: &Member, now: Timestamp) -> Option<Timestamp> {
    member.timed_out_until.filter(|until| *until > now)
}

/// The room permissions of a user who has `rights` in the community. `in_room` says whether the user is on the
/// member list of the room (for a thread, its parent), if it has one.
#[must_use]
pub fn room_rights(room: &Room, rights: Permissions, in_room: bool) -> Permissions {
    if !in_room && !rights.has(Permissions::ADMINISTRATOR) {
        return Permissions::NONE;
    }
    match room.kind {
        RoomKind::Community if rights.has(Permissions::VIEW_AUDIT) => Permissions::VIEW | Permissions::HISTORY,
        RoomKind::Community => Permissions::NONE,
        RoomKind::Announcement if !rights.has(Permissions::PUBLISH) => rights.without(Permissions::SEND),
        RoomKind::Thread if rights.has(Permissions::SEND_IN_THREADS) => rights | Permissions::SEND,
        RoomKind::Thread => rights.without(Permissions::SEND),
        RoomKind::Announcement | RoomKind::Text | RoomKind::Forum | RoomKind::Dm | RoomKind::Group => rights,
    }
}

/// The room permissions of a user with these `rights` in the community, or of a participant in a conversation.
pub(super) fn permissions_in(room: &Room, rights: Option<Permissions>, in_room: bool) -> Permissions {
    match rights {
        Some(rights) => room_rights(room, rights, in_room),
        None if in_room => Permissions::CONVERSATION,
        None => Permissions::NONE,
    }
}

/// Whether a user with `rights` in the community sees a room without being an explicit member.
#[must_use]
pub fn is_listed(room: &Room, rights: Permissions) -> bool {
    room.kind != RoomKind::Community && room_rights(room, rights, !room.own_membership()).has(Permissions::VIEW)
}

/// Whether a room is publicly readable on the web. A setting that hides it from any user also hides it there.
#[must_use]
pub fn is_published(room: &Room, community: &Community) -> bool {
    let is_open = community.public && !room.private && !room.archived;
    let can_be_listed = matches!(room.kind, RoomKind::Text | RoomKind::Announcement | RoomKind::Forum);
    room.published && is_open && can_be_listed && room.community == Some(community.id)
}

#[cfg(test)]
mod tests {
    use hubbub_protocol::ids::{CommunityId, RoomId};

    use super::*;

    fn room(kind: RoomKind, private: bool) -> Room {
        Room { private, ..Room::new(RoomId::from_raw(1), Some(CommunityId::from_raw(2)), kind, "n", Timestamp(0)) }
    }

    #[test]
    fn announcements_are_sent_by_publishers_only() {
        let rights = Permissions::MEMBER;
        assert!(!room_rights(&room(RoomKind::Announcement, false), rights, true).has(Permissions::SEND));
        let publisher = rights | Permissions::PUBLISH;
        assert!(room_rights(&room(RoomKind::Announcement, false), publisher, true).has(Permissions::SEND));
    }

    #[test]
    fn a_timeout_leaves_only_reading_until_it_ends_and_spares_administrators() {
        let community = Community::new(CommunityId::from_raw(2), "n", UserId::from_raw(1), Timestamp(0));
        let user = UserId::from_raw(3);
        let member =
            Member { timed_out_until: Some(Timestamp(10)), ..Member::new(community.id, user, Timestamp(0)) };
        let rights = |member, now| community_rights(&community, user, Some(member), Timestamp(now));
        assert_eq!([rights(&member, 9), rights(&member, 10)], [Permissions::TIMED_OUT, Permissions::MEMBER]);
        let administrator = Member { extra_permissions: Permissions::ADMINISTRATOR, ..member.clone() };
        assert!(rights(&administrator, 9).has(Permissions::SEND));
    }

    #[test]
    fn the_web_may_read_what_is_published_and_open_to_everybody() {
        let open = Community {
            public: true,
            ..Community::new(CommunityId::from_raw(2), "n", UserId::from_raw(1), Timestamp(0))
        };
        let published = Room { published: true, ..room(RoomKind::Text, false) };
        assert!(is_published(&published, &open));
        let closed = Community { public: false, ..open.clone() };
        let other = Community { id: CommunityId::from_raw(3), ..open.clone() };
        assert!(!is_published(&published, &closed) && !is_published(&published, &other));
        for hidden in [
            Room { published: false, ..published.clone() },
            Room { private: true, ..published.clone() },
            Room { archived: true, ..published.clone() },
            Room { kind: RoomKind::Thread, ..published.clone() },
            Room { kind: RoomKind::Dm, community: None, ..published.clone() },
            Room { kind: RoomKind::Community, ..published },
        ] {
            assert!(!is_published(&hidden, &open), "{hidden:?}");
        }
    }

    #[test]
    fn a_private_room_is_nothing_to_those_outside_but_administrators() {
        let private = room(RoomKind::Text, true);
        assert_eq!(room_rights(&private, Permissions::MEMBER, false), Permissions::NONE);
        assert!(room_rights(&private, Permissions::ALL, false).has(Permissions::VIEW));
        assert_eq!(
            [Permissions::MEMBER, Permissions::ALL].map(|rights| is_listed(&private, rights)),
            [false, true]
        );
    }
}

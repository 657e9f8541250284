/** What the server sends and takes, in the words of the contract (docs/protocol.md). Nearly all of it is generated. */

import type * as server from "./gen/server.ts";
import type { Community, Me, Room, RoomId, RoomState, Seq, Timestamp, User, UserId } from "./gen/server.ts";

export type {
    Account,
    BackupFile,
    BackupFiles,
    BackupStanding,
    ClusterView,
    Community,
    CommunityId,
    Correction,
    CreateCommunity,
    CreateInvite,
    CreateJoinToken,
    CreateRoom,
    CreateUser,
    DoctorReport,
    Edit,
    ErrorCode,
    Explained,
    Finding,
    History,
    HotBy,
    HotRates,
    HotRoom,
    HotRooms,
    Imported,
    Invite,
    InvitePreview,
    Joined,
    JoinTokenFacts as JoinToken,
    LogLevel,
    MadeJoinToken,
    MadeToken,
    Me,
    Member,
    MemberView,
    Mentions,
    Message,
    NamedRoom,
    NewToken,
    Node as NodeStanding,
    NodeId,
    Nodes,
    NotifyReason,
    OwnedCommunity,
    Page,
    Place,
    Presence,
    ReactionSummary as Reaction,
    Registration,
    Room,
    RoomActors,
    RoomId,
    RoomKind,
    RoomState,
    SearchAnswer,
    SearchCounts,
    SearchedThread,
    SearchHit,
    Seq,
    Session as Device,
    Settings as ServerSettings,
    Shard,
    SignedIn,
    State as Health,
    Status,
    Suggestion,
    SuggestionKind,
    Suggestions,
    Supervisors,
    ThreadSummary,
    Timestamp,
    Token,
    UpdateCommunity,
    UpdateMe,
    UpdateRoom,
    User,
    UserId,
    WishView,
} from "./gen/server.ts";

/** An account whose password was reset; with a password that is good once, unless one was given. */
export type PasswordReset = server.Account & Partial<Omit<server.PasswordReset, keyof server.Account>>;

// ── The WebSocket ────────────────────────────────────────────────────────────────────────────────

export type Hello = Extract<server.Push, { ev: "hello" }>;
export type Limits = Hello["limits"];

/** The answer to `identify`. */
export interface Identified {
    session: string;
    user: User;
    communities: Community[];
    rooms: RoomState[];
    /** Those with unread mentions. Older servers tell of none. */
    threads?: ThreadState[];
}

export type ThreadState = RoomState & { parent?: Room["parent"] };
export type Resumed = Omit<server.Resumed, "threads" | "markers"> &
    Pick<Identified, "threads"> & { markers?: Record<RoomId, { read: Seq; mentions: number }> };
export type Subscribed = Omit<server.Subscribed, "mentions"> & { mentions?: number };

/** The fields of `data`, by the `type` of a room's event. */
export type EventData = Omit<server.EventData, "room.updated" | "community.updated"> & {
    "room.updated": Partial<Room>;
    "community.updated": Partial<Community>;
};

export type EventType = keyof EventData;

/** A durable change of a room, with the room's next seq. */
export type RoomEvent = {
    [T in EventType]: {
        ev: "room";
        room: RoomId;
        seq: Seq;
        ts: Timestamp;
        type: T;
        by: UserId;
        key?: string;
        data: EventData[T];
    };
}[EventType];

/** Two pushes carry whatever fields have changed. */
type Changed =
    | ({ ev: "user" } & Partial<Me>)
    | (Extract<server.Push, { ev: "community" }> & { room?: RoomId; rooms?: RoomId[]; deleted?: boolean });

export type Push = RoomEvent | Changed | Exclude<server.Push, { ev: "user" | "community" }>;

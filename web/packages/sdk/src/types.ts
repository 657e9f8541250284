/** The types of the contract (docs/protocol.md). Nearly all of them are generated. */

import type { Requests } from "./gen/requests.ts";
import type * as server from "./gen/server.ts";
import type { Community, Me, Room, RoomId, RoomState, Seq, Timestamp, UserId } from "./gen/server.ts";

export type {
    AcceptedAnswer,
    Account,
    Attachment,
    BackupFile,
    BackupFiles,
    BackupStanding,
    Bot,
    ClaimLink,
    ClaimOffer,
    ClaimPath,
    ClaimRequest,
    ClusterView,
    Command,
    Community,
    CommunityId,
    Correction,
    CreateCommunity,
    CreateInvite,
    CreateJoinToken,
    CreatePost,
    CreateRoom,
    CreateUser,
    CreateWebhook,
    CustomEmoji,
    DoctorReport,
    Draft,
    Edit,
    Erased,
    ErrorCode,
    Explained,
    File as StoredFile,
    FileLink,
    FileRules,
    FileState,
    FileUsage,
    Finding,
    Forwarded,
    History,
    HotBy,
    HotRates,
    HotRoom,
    HotRooms,
    Imported,
    ImportedPerson,
    ImportUpload,
    InboxItem,
    Invite,
    InvitePreview,
    Job,
    JobKind,
    Joined,
    JoinTokenFacts as JoinToken,
    LinkPreview,
    ListChange,
    ListedRoom,
    ListedThread,
    LogLevel,
    MadeBot,
    MadeJoinToken,
    MadeToken,
    MadeWebhook,
    MailSettings,
    Me,
    Member,
    MemberActionResults,
    MemberActions,
    MemberGroup,
    MemberRecord,
    MemberView,
    MemberWindow,
    MentionSuggestions,
    Mentions,
    Message,
    Moved,
    MovedMessage,
    MoveMessages,
    Moves,
    NamedRoom,
    NamedUsage,
    NewPasskey,
    NewPoll,
    NewToken,
    Node as NodeStanding,
    NodeId,
    Nodes,
    NotificationLevel,
    NotificationSettings,
    NotifyReason,
    OwnedCommunity,
    Page,
    PasskeyAssertion,
    PasskeyChallenge,
    Place,
    PollResults,
    Presence,
    Preview as ImportPreview,
    ProviderLink,
    PushStatus,
    PushTest,
    ReactionSummary as Reaction,
    ReadImport,
    RecoveryCodes,
    Registration,
    ResetByMail,
    RetentionPreview,
    RoleCount,
    Room,
    RoomActors,
    RoomId,
    RoomKind,
    RoomNotificationLevel,
    RoomPreference,
    RoomState,
    SavedMessage,
    ScheduledMessage,
    SearchAnswer,
    SearchCounts,
    SearchedThread,
    SearchHit,
    SendMail,
    Seq,
    Session as Device,
    Settings as ServerSettings,
    Shard,
    SignedIn,
    SignInMethods,
    SignInOptions,
    SignInProvider,
    State as Health,
    Status,
    StorageReport,
    Suggestion,
    SuggestionKind,
    Suggestions,
    Supervisors,
    ThreadSummary,
    Timestamp,
    Token,
    TotpEnrollment,
    UpdateCommunity,
    UpdateMailSettings,
    UpdateMe,
    UpdateMember,
    UpdateRoom,
    UploadPart,
    UploadSlot,
    User,
    UserId,
    Voice,
    Warning,
    Webhook,
    WebhookDelivery,
    Welcome,
    WelcomePage,
    WishView,
} from "./gen/server.ts";

/** An account after a password reset. It includes a one-time password unless the caller chose the password. */
export type PasswordReset = server.Account & Partial<Omit<server.PasswordReset, keyof server.Account>>;

// ── The WebSocket ────────────────────────────────────────────────────────────────────────────────

/** The name of a request. */
export type Op = keyof Requests;
export type FieldsOf<O extends Op> = Requests[O]["fields"];
export type AnswerOf<O extends Op> = Requests[O]["answer"];

export type Hello = Extract<server.Push, { ev: "hello" }>;
export type Limits = Hello["limits"];

/** The answer to `identify`. */
export type Identified = AnswerOf<"identify">;

export type ThreadState = RoomState & { parent?: Room["parent"] };
export type Resumed = AnswerOf<"resume">;
/** The generated type has every field, but the server leaves out those that are empty. */
export type Synced = Partial<server.Synced & server.SyncedPreferences>;
export type Preferences = server.Preferences;
export type Subscribed = AnswerOf<"subscribe">;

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

/** What a `user` push can tell a client to read again. */
export type UserList =
    "blocks" | "notification_settings" | "room_preferences" | "saved" | "scheduled" | "threads" | "warnings";

/** Two pushes carry whatever fields have changed. */
type Changed =
    | ({ ev: "user"; conversation?: RoomId } & {
          [L in UserList as `${L}_changed`]?: boolean;
      } & Partial<Me>)
    | (Extract<server.Push, { ev: "community" }> & {
          room?: RoomId;
          rooms?: RoomId[];
          deleted?: boolean;
          permissions_changed?: boolean;
          roles_changed?: boolean;
          reports?: boolean;
          raid_mode_changed?: boolean;
          emoji_changed?: boolean;
          claim_requested?: boolean;
          created_at?: Timestamp;
      });

export type Push =
    RoomEvent | Changed | ({ ev: "sync" } & Synced) | Exclude<server.Push, { ev: "user" | "community" | "sync" }>;

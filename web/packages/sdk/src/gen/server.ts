/** What the node says and takes. Written by a test of the node from its own types: do not edit. */

export type Page<T> = { items: T[]; next: string | null };

/** An account, as an operator sees it. */
export type Account = User & {
    /** Whether it may no longer sign in. */
    disabled: boolean;
    /** Its mail address. */
    email: string | null;
    /** Whether it stands for an author of an archive. */
    imported: boolean;
    /** Whether it owns this installation. */
    owner: boolean;
};

/** What became of the lines that were asked about. */
export type Answered = {
    /** How many messages and rooms are as the archive has them now. */
    changed: number;
    /** The community. */
    community: CommunityId;
    /** Numbers of those that tell later states of these: to be asked about again once they are sent. */
    later: number[];
    /** What was not taken over. */
    left_out: LeftOut[];
    /** Those that are to be sent, in order. */
    new: New[];
    /** How many are here already. */
    skipped: number;
};

/** What those names stand for. */
export type ArchiveIds = {
    /** The community. */
    community: CommunityId;
    /** Rooms that got another name, since theirs reads like that of another room. */
    left_out?: LeftOut[];
    /** Rooms, in the order of their names. */
    rooms: RoomId[];
    /** Accounts, in the order of their names. */
    users: UserId[];
};

/** `POST /v1/admin/import/names`: names that an archive uses. */
export type ArchiveNames = {
    /** Names of rooms, at most 1,000. */
    rooms?: string[] | undefined;
    /** Names of people, at most 1,000. */
    users?: string[] | undefined;
};

/** An actor that was asked. */
export type AskedRelayActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** The newest seq handed on. */
    head: Seq;
    /** Sessions that are sent events. */
    live: number;
    /** Sessions that are sent counts. */
    unread: number;
} & {
    state: "here";
};

/** An actor that was asked. */
export type AskedRoomActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** The newest seq on disk. */
    head: Seq;
    /** Requests that wait for something to be read. */
    held: number;
    /** Events on their way to the disk. */
    in_flight: number;
} & {
    state: "here";
};

/** An actor that was asked. */
export type AskedSessionActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** Whether its client is connected, rather than waited for. */
    connected: boolean;
    /** Connections it has had. */
    connections: number;
    /** The signed-in device it belongs to. */
    device: SessionId;
    /** Rooms it follows. */
    rooms: number;
    /** People whose presence it watches. */
    watched: number;
} & {
    state: "here";
};

/** An actor that was asked. */
export type AskedUserActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** Whether the last device has gone, and not for long enough to say so. */
    away: boolean;
    /** Devices that are connected. */
    devices: number;
    /** What the user said last. */
    status: Status;
    /** Sessions that are told of the user's presence. */
    watchers: number;
} & {
    state: "here";
};

/** A file that is attached to a message. */
export type Attachment = {
    /** The height of an image or video, in pixels. */
    height?: number;
    /** The file. */
    id: FileId;
    /** The name that its sender gave it. It is for display, and never a path. */
    name: string;
    /** Its size in bytes. */
    size: number;
    /** Its media type, such as `image/png`. */
    type: string;
    /** The width of an image or video, in pixels. */
    width?: number;
};

/** How many messages of a person match. */
export type AuthorCount = {
    /** How many. */
    count: number;
    /** The author. */
    user: UserId;
};

/** A backup in a folder. */
export type BackupFile = {
    /** Its size. */
    bytes: number;
    /** The moment that it holds, as its name says. */
    cut: Timestamp;
    /** Messages and other events in it. */
    events: number | null;
    /** The file. */
    file: string;
    /** Version of Hubbub that made it. */
    hubbub: string | null;
    /** What is wrong with it at first sight. */
    state: BackupState;
    /** Store that it is of. */
    store: string | null;
};

/** The backups that the node that answers can reach. */
export type BackupFiles = {
    /** The folder on its machine. */
    folder: string;
    /** The newest 100, the newest first. */
    items: BackupFile[];
    /** The node. */
    node: NodeId;
};

/** One line of the answer. */
export type BackupReport = {
    /** It is being made. */
    progress: {
        /** Rows that are in it. */
        rows: number;
        /** Rows that will be. */
        rows_total: number;
    };
} | {
    /** It is made, and `backup.command` has run. */
    done: CreatedBackup;
} | {
    /** What has failed, and the remedy. */
    error: string;
};

/** How the backups of an installation stand. */
export type BackupStanding = {
    /** Whether it has a `folder`, `passphrase_file` or `command` for them, scheduled or not. */
    configured?: boolean;
    /** When the next one is due. */
    due: Timestamp | null;
    /** Why the last try of this node failed, or the command after it. */
    failure: string | null;
    /** The last one, by whichever node. */
    last: LastBackup | null;
    /** Whether it should have been made by now. */
    missed: boolean;
    /** The one that the node that answers is making. */
    running: RunningBackup | null;
    /** Whether the node that answers is set to make them. */
    scheduled: boolean;
};

/** What one look at a file tells. */
export type BackupState = "complete" | "sealed" | "cut_short" | "newer" | "damaged" | "unreadable";

/** The cluster, as the node that answers knows it. */
export type ClusterView = {
    /** The cluster's name, as in certificates. */
    cluster: string;
    /** Whether the node goes on without word from a leader. */
    coasting: boolean;
    /** Who leads, if that is known. */
    leader: NodeId | null;
    /** The version of the map of shards. */
    map_version: number;
    /** The members by number. */
    members: MemberView[];
    /** How many of them are being handed over. */
    moving: number;
    /** The node that answers. */
    node: NodeId;
    /** How many shards there are. */
    shards: number;
    /** Whether the node was removed, or another process runs under its number. */
    superseded: boolean;
    /** The format that every node may use. */
    version: number;
    /** The newest format that every member speaks: `upgrade finalize` can go there. */
    version_possible: number;
    /** Who votes. */
    voters: NodeId[];
    /** What keeps the cluster from deciding anything, and which nodes would help; null while somebody leads. */
    waits_for: string | null;
};

/** A community. */
export type Community = {
    /** When it was made. */
    created_at: Timestamp;
    /** A line about it. */
    description: string;
    /** Its id. */
    id: CommunityId;
    /** How many members it has. */
    member_count: number;
    /** Its name. */
    name: string;
    /** Its owner. */
    owner: UserId;
    /** The caller's rights in it. Absent where there is no caller, and in the directory of open communities. */
    permissions?: string;
    /** Whether anyone may join. */
    public: boolean;
};

/** An opaque id: 13 characters of Crockford base32. */
export type CommunityId = string;

/** A word that no message has. */
export type Correction = {
    /** What was searched for instead. */
    instead: string[];
    /** As it was typed. */
    word: string;
};

/** How a backup is to differ from a scheduled one. */
export type CreateBackup = {
    /** Seals it in place of `backup.passphrase_file`. */
    passphrase?: string | undefined;
};

/** `POST /v1/communities`. */
export type CreateCommunity = {
    /** A line about it. */
    description?: string | undefined;
    /** Its name, 1–100 characters. */
    name: string;
    /** Whether anyone may join. */
    public?: boolean | undefined;
};

/** `POST /v1/dms`. */
export type CreateDm = {
    /** Whom to talk with: one for a direct conversation, more for a group. */
    users: UserId[];
};

/** `POST /v1/communities/{c}/invites`. */
export type CreateInvite = {
    /** Seconds it is good for; for ever when absent. */
    expires_in_s?: number | undefined;
    /** How often it may be used; no limit when absent. */
    max_uses?: number | undefined;
    /** Roles given to who joins by it. */
    roles?: string[] | undefined;
};

/** `POST /v1/admin/join-tokens`. */
export type CreateJoinToken = {
    /** What its holders may become. */
    role: TokenRole;
    /** Milliseconds it is good for, up to a year. */
    ttl_ms: number;
    /** How many nodes it admits, 1 to 1,000. */
    uses: number;
};

/** `POST /v1/communities/{c}/rooms`. */
export type CreateRoom = {
    /** The category it is listed under. */
    category?: string | undefined;
    /** `text`, `announcement` or `forum`. */
    kind?: RoomKind | undefined;
    /** Its name, 1–100 characters. */
    name: string;
    /** Whether only its own members see it. */
    private?: boolean | undefined;
    /** A line about it. */
    topic?: string | undefined;
};

/** `POST /v1/rooms/{r}/messages/{seq}/thread`. */
export type CreateThread = {
    /** Its title; the beginning of the message when absent. */
    title?: string | undefined;
};

/** `POST /v1/admin/users/{id}/token`. */
export type CreateToken = {
    /** What the token is called in the lists, 1–100 characters; `api` when absent. */
    device?: string | undefined;
    /** When the token ends, instead of `ttl_ms`. */
    expires_at?: Timestamp | undefined;
    /** How long the access token is good for, in milliseconds: from a second to 365 days; as usual when absent. */
    ttl_ms?: number | undefined;
};

/** `POST /v1/admin/users`. */
export type CreateUser = {
    /** The name that is shown; `name` when absent. */
    display?: string | undefined;
    /** A mail address. */
    email?: string | undefined;
    /** 3–32 of `a-z 0-9 _ . -`. */
    name: string;
    /** Whether it owns this installation. */
    owner?: boolean | undefined;
    /** At least 10 characters; without one nobody can sign in by password. */
    password?: string | undefined;
};

/** A backup that was made. */
export type CreatedBackup = {
    /** Its size. */
    bytes: number;
    /** The moment that it holds. */
    cut: Timestamp;
    /** Messages and other events among them. */
    events: number;
    /** Its file. */
    file: string;
    /** Rows of all tables. */
    rows: number;
};

/** What a look at a node found. */
export type DoctorReport = {
    /** The findings. */
    findings: Finding[];
    /** Whether the node runs; of one that does not, less can be known. */
    running: boolean;
    /** The worst of the findings. */
    state: State;
};

/** One text a message had. */
export type Edit = {
    /** The event that brought it. */
    seq: Seq;
    /** The text. */
    text: string;
    /** When. */
    ts: Timestamp;
};

/** `PATCH /v1/rooms/{r}/messages/{seq}`. */
export type EditMessage = {
    /** The new text. */
    text: string;
};

/** An emoji in the form that is stored and compared. */
export type Emoji = string;

/** Counts the activations of a shard; an append is accepted only under the newest. */
export type Epoch = number;

/** The body of an error. */
export type ErrorBody = {
    /** What was wrong. */
    error: Refusal;
};

/** Why a request was not carried out, in a word a program can act on. */
export type ErrorCode = "bad_request" | "unauthorized" | "forbidden" | "not_found" | "not_member" | "conflict" | "rate_limited" | "too_large" | "moving" | "busy" | "unavailable" | "internal" | "slow_mode" | "archived" | "too_long" | "empty" | "blocked_by_automod" | "not_author" | "too_many_reactions" | "too_many_pins" | "password_change_required" | "registration_closed" | "unknown";

/** A page of a log. */
export type EventPage = {
    /** Events in the form of their pushes. */
    items: unknown[];
    /** `after` of the next page; null on the last. */
    next: string | null;
};

/** Whether a member may do something, and what says so. */
export type Explained = {
    /** Where they come from. */
    because: string[];
    /** Their names. */
    names: string[];
    /** The rights. */
    permissions: string;
};

/** A room that failed within the last minute. */
export type FailingRoom = {
    /** How often it failed. */
    failures: number;
    /** The room. */
    room: RoomId;
    /** Its shard. */
    shard: number;
};

/** An opaque id: 13 characters of Crockford base32. */
export type FileId = string;

/** Which format shall be used. */
export type Finalize = {
    /** The format. */
    version: number;
};

/** What one check found. */
export type Finding = {
    /** What was looked at, such as `disk`; docs/trouble.md lists them. */
    check: string;
    /** What was found, as a sentence. */
    found: string;
    /** What to do; nothing when all is well. */
    remedy: string | null;
    /** How it stands. */
    state: State;
};

/** `PUT /v1/communities/{c}/owner`. */
export type HandOver = {
    /** The member who owns it from now on. */
    user: UserId;
};

/** A page of history. */
export type History = {
    /** The room's newest seq. */
    head: Seq;
    /** Messages in seq order. */
    messages: Message[];
    /** Whether there are messages after. */
    more_after: boolean;
    /** Whether there are messages before. */
    more_before: boolean;
    /** Who wrote the messages, and who is mentioned in them by name; at most 100. */
    users: User[];
};

/** By what rooms are compared. */
export type HotBy = "cpu" | "deliveries" | "bytes";

/** What was done in a second. */
export type HotRates = {
    /** Bytes handed to connections, as JSON. */
    bytes_per_s: number;
    /** Milliseconds at work, of one core: 10 are 1 %. Measured, by the clock on the wall: the room's actor and its relays with their writes to sockets, and its share, by deliveries, of what connections wrote later. */
    cpu_ms_per_s: number;
    /** Events times the connections they were handed to. */
    deliveries_per_s: number;
    /** Events committed. */
    events_per_s: number;
};

/** A room, and what it cost. */
export type HotRoom = HotRates & {
    /** The community it belongs to. */
    community: CommunityId | null;
    /** Its name; null for conversations, and for the log of a community. */
    name: string | null;
    /** The nodes that told of it. */
    nodes: NodeId[];
    /** The node that orders it. */
    owner: NodeId;
    /** The room, or the log of a community. */
    room: RoomId;
    /** How much more it may have been, by what rooms are compared by. */
    unsure_per_s: number;
};

/** The rooms that cost most. */
export type HotRooms = {
    /** By what they are compared. */
    by: HotBy;
    /** The time that the figures are of, in milliseconds. */
    period_ms: number;
    /** The dearest first. */
    rooms: HotRoom[];
    /** Nodes that were asked and did not answer within 1.5 s: their part is missing. A member that is down is not asked. */
    silent: NodeId[];
    /** What all rooms of all nodes cost together. */
    total: HotRates;
};

/** Where a message of an archive came from: what an export needs to write it back unchanged. */
export type Imported = {
    /** Whether a bot wrote it. */
    bot?: boolean;
    /** Whether it had been edited. */
    edited?: boolean;
    /** What the emoji of the reactions that came with it were called there, in their order; none when all were written as they are. */
    emoji?: string[];
    /** The id it had. */
    id: string;
    /** `join`, `system`, `action` or `deleted`; none for a plain message. */
    kind?: string;
    /** The id there of the message it answers. */
    reply_to?: string;
    /** Its thread there. */
    thread?: string;
    /** Its time, to the digit. */
    ts: string;
    /** Name of its author there, when an account could not carry it. */
    user?: string;
};

/** An invite, as who may make invites sees it. */
export type Invite = {
    /** Who made it. */
    by: UserId;
    /** What is passed around. */
    code: string;
    /** Where it leads. */
    community: CommunityId;
    /** When it was made. */
    created_at: Timestamp;
    /** When it ends. */
    expires_at: Timestamp | null;
    /** How often it may be used. */
    max_uses: number | null;
    /** How often it was. */
    uses: number;
};

/** An invite, as anyone who has its code sees it. */
export type InvitePreview = {
    /** The code. */
    code: string;
    /** Where it leads. */
    community: Community;
};

/** A token, without its secret. */
export type JoinTokenFacts = {
    /** Whether it still admits anybody. */
    admits: boolean;
    /** When it ends. */
    expires_at: Timestamp;
    /** Its public half. */
    id: string;
    /** What its holders may become. */
    role: TokenRole;
    /** How many nodes it may still admit. */
    uses_left: number;
};

/** What accepting an invite, or joining, gives. */
export type Joined = {
    /** The community. */
    community: Community;
    /** Its rooms. */
    rooms: Room[];
};

/** The last backup that was made. */
export type LastBackup = {
    /** Its size. */
    bytes: number;
    /** The moment that it holds. */
    cut: Timestamp;
    /** Its file, on the machine of the node that made it. */
    file: string;
    /** The node. */
    node: NodeId;
};

/** `POST /v1/admin/users/{id}/disable` and `…/demote`. */
export type Leave = {
    /** Who is next, by id or name: the owner of the account's communities, and of the installation if nobody else is. */
    successor?: string | undefined;
};

/** One reason, with the lines it is about. */
export type LeftOut = {
    /** How many lines. */
    count: number;
    /** The numbers of the first of them; none where it is about the name of a room. */
    lines: number[];
    /** Why. */
    why: string;
};

/** The limits announced by `hello`. */
export type Limits = {
    /** Largest frame of a client, in bytes. */
    frame_bytes: number;
    /** Requests awaiting an answer. */
    in_flight: number;
    /** Rooms a session may follow. */
    subscriptions: number;
    /** Longest text, in characters. */
    text_chars: number;
};

/** The levels of a node's log. */
export type LogLevel = {
    /** Those that the node started with, and has again after a restart. */
    configured: string;
    /** The levels by module that hold now. */
    filter: string;
};

/** `POST /v1/auth/login`. */
export type Login = {
    /** The account's name. */
    name: string;
    /** Its password. */
    password: string;
    /** A one-time code, where the account asks for one. */
    totp?: string | undefined;
};

/** A token, told once. */
export type MadeJoinToken = {
    /** Its public half. */
    id: string;
    /** The whole of it, for `hubbub join --token`. */
    token: string;
};

/** A token that was made just now. */
export type MadeToken = Token & {
    /** For `Authorization: Bearer` and `identify`; it is told once. */
    access_token: string;
};

/** One's own account. */
export type Me = User & {
    /** One's mail address. */
    email: string | null;
    /** Whether one owns this installation. */
    owner: boolean;
    /** Whether pages of published rooms call one "a member". */
    unnamed_on_web: boolean;
};

/** A member of a community or room. */
export type Member = {
    /** True for an author of an imported archive, who cannot sign in; absent otherwise. */
    imported?: boolean;
    /** Since when, in a community. */
    joined_at?: Timestamp;
    /** Roles held. */
    roles: string[];
    /** Who. */
    user: User;
};

/** A member. */
export type MemberView = {
    /** Where other nodes reach it. */
    addresses: string[];
    /** Why there is no link to it. */
    fault: string | null;
    /** Its name. */
    name: string;
    /** Its number. */
    node: NodeId;
    /** What it may become. */
    role: TokenRole;
    /** How many shards it orders. */
    shards: number;
    /** How long the node that answers has not heard it, in milliseconds. */
    silence_ms: number | null;
    /** Whether it stands by: it follows what the voters agree on, to take the place of one that is lost. */
    stands_by: boolean;
    /** `joining`, `up`, `draining` or `down`. */
    state: string;
    /** Whether its store took writes, as it said last; only the leader knows. */
    storage_ok: boolean | null;
    /** The newest format it speaks. */
    version_max: number;
    /** The oldest format it speaks. */
    version_min: number;
    /** Whether it votes. */
    votes: boolean;
    /** Its failure zone. */
    zone: string;
};

/** Whom a text mentions, as the server read it. */
export type Mentions = {
    /** `@everyone` or `@here`. */
    everyone: boolean;
    /** `<@&ID>`, likewise. */
    roles: string[];
    /** `<@ID>`, in order of first appearance, at most 50. */
    users: UserId[];
};

/** A message as history answers it. */
export type Message = {
    /** Its author. */
    by: UserId;
    /** Whether it was deleted. */
    deleted: boolean;
    /** When it was last edited. */
    edited_at: Timestamp | null;
    /** Its files. */
    files: Attachment[];
    /** Where it came from, for a message of an archive. */
    imported?: Imported;
    /** The author's key. */
    key: string | null;
    /** Whom it mentions. */
    mentions: Mentions;
    /** Whether it is pinned. */
    pinned: boolean;
    /** Reactions, in order of first use. */
    reactions: ReactionSummary[];
    /** The message it answers. */
    reply_to: Seq | null;
    /** The room. */
    room: RoomId;
    /** Its place there. */
    seq: Seq;
    /** The text now; empty when deleted. */
    text: string;
    /** The thread that grew out of it. */
    thread: ThreadSummary | null;
    /** When it was sent. */
    ts: Timestamp;
};

/** The content of `message.created`. */
export type MessageContent = {
    /** Its files. */
    files: Attachment[];
    /** Where it came from, for a message of an archive. */
    imported?: Imported;
    /** Whom it mentions. */
    mentions: Mentions;
    /** The message it answers, in the same room. */
    reply_to?: Seq;
    /** The text as it was sent. */
    text: string;
};

/** Where a shard shall go. */
export type MoveShard = {
    /** The node. */
    to: NodeId;
};

/** A room, and where people find it. */
export type NamedRoom = {
    /** Its community. */
    community: CommunityId;
    /** The name of that. */
    community_name: string;
    /** Its name. */
    name: string;
    /** The room. */
    room: RoomId;
};

/** A line that is to be sent, with what its names stand for. */
export type New = {
    /** What it answers, if that is here. */
    answers: unknown[] | null;
    /** Its author. */
    by: UserId;
    /** The name that its keys are made of. */
    name: string;
    /** Its number. */
    number: number;
    /** Who reacted, one for each of its reactions; none where nobody is named. */
    reacted: (UserId | null)[];
    /** Its room. */
    room: RoomId;
    /** Its thread, if that has begun. */
    thread: RoomId | null;
};

/** A backup that was made with [`backup`]. */
export type NewBackup = {
    /** Its size. */
    bytes: number;
    /** The moment that it holds. */
    cut: Timestamp;
    /** Its file. */
    file: string;
};

/** `POST /v1/auth/tokens`. */
export type NewToken = {
    /** When it ends, at most 365 days from now; 90 days from now when absent. */
    expires_at?: Timestamp | undefined;
    /** What it is called, 1–100 characters. */
    name: string;
};

/** `PUT /v1/admin/communities/{c}/owner`. */
export type NextOwner = {
    /** Who owns it from now on, by id or name; becomes a member if need be. */
    user: string;
};

/** A node of the installation. */
export type Node = Standing & {
    /** Its number. */
    node: NodeId;
    /** Whether it is the one that answers. */
    this: boolean;
};

/** A node of the cluster; the single node of an embedded store is 1. */
export type NodeId = number;

/** The nodes. */
export type Nodes = {
    /** Those that answered, by number. */
    items: Node[];
    /** Always null: all nodes are told at once. */
    next: string | null;
    /** Those that were asked and did not answer within 1.5 s. A member that is down is not asked. */
    silent: NodeId[];
};

/** Which messages of a room notify a user. */
export type NotificationLevel = "all" | "mentions" | "none";

/** Why a user is notified. */
export type NotifyReason = "mention" | "reply" | "dm" | "keyword";

/** An item of `GET /v1/directory`. */
export type OpenCommunity = Community & {
    /** Whether the caller is a member. */
    joined: boolean;
};

/** A community and whose it is. */
export type OwnedCommunity = {
    /** Its id. */
    id: CommunityId;
    /** Its name. */
    name: string;
    /** Who owns it. */
    owner: User;
};

/** The message a thread grew out of. */
export type Parent = {
    /** The room of the message. */
    room: RoomId;
    /** Its place there. */
    seq: Seq;
};

/** An account whose password was reset. */
export type PasswordReset = Account & {
    /** Until when it is good. */
    expires_at: Timestamp;
    /** The password that is good once, unless one was given. It is told once. */
    one_time_password: string;
    /** The page where its person chooses the next password, as a path of any node. */
    path: string;
};

/** Where a room is. */
export type Place = {
    /** The node that orders it. */
    owner: NodeId;
    /** The room. */
    room: RoomId;
    /** Its shard. */
    shard: number;
};

/** `POST /v1/rooms/{r}/messages`; the key comes in the header `Idempotency-Key`. */
export type PostMessage = {
    /** Ids of files. */
    files?: string[] | undefined;
    /** The message it answers. */
    reply_to?: Seq | undefined;
    /** The text. */
    text: string;
};

/** The presence of one user, as others see it. */
export type Presence = {
    /** An emoji beside it. */
    emoji?: Emoji;
    /** `online`, `idle`, `dnd` or `offline`. */
    status: Status;
    /** A line of the user's own. */
    text?: string;
    /** Who. */
    user: UserId;
};

/** Counts of an import. */
export type Progress = {
    /** Bytes of the archive read, as they came. */
    bytes: number;
    /** Messages and rooms that were there in an earlier state, and are as the archive has them now. */
    changed?: number;
    /** What was not taken over; told at the end. */
    left_out?: LeftOut[];
    /** Lines dealt with. */
    lines: number;
    /** Messages stored. */
    messages: number;
    /** Rooms made. */
    rooms: number;
    /** Messages that were there already. */
    skipped: number;
    /** Threads begun. */
    threads: number;
    /** Titles of threads set. */
    titles: number;
    /** Accounts made. */
    users: number;
};

/** Every push but that of a room's event. */
export type Push = {
    ev: "hello";
    heartbeat_ms: number;
    limits: Limits;
    node: string;
    protocol: number;
    /** When the store was last restored from a backup. A client that knew another time drops what it remembers. */
    restored_at?: Timestamp;
    time: Timestamp;
    version: string;
} | {
    ev: "typing";
    more: number;
    room: RoomId;
    users: UserId[];
} | {
    ev: "presence";
    users: Presence[];
} | {
    ev: "members";
    joined: UserId[];
    left: UserId[];
    room: RoomId;
} | {
    ev: "unread";
    head: Seq;
    mentions: number;
    room: RoomId;
} | {
    ev: "read";
    room: RoomId;
    seq: Seq;
} | {
    ev: "user";
} | {
    community: CommunityId;
    ev: "community";
    removed?: boolean;
} | {
    ev: "notify";
    reason: NotifyReason;
    room: RoomId;
    seq: Seq;
} | {
    ev: "notification_level";
    level: NotificationLevel | null;
    room: RoomId;
} | {
    ev: "gap";
    from: Seq;
    room: RoomId;
    to: Seq;
} | {
    after_ms: number;
    ev: "reconnect";
} | {
    ev: "resumed";
};

/** One emoji on a message, as `me` sees it. */
export type ReactionSummary = {
    /** How many people. */
    count: number;
    /** The emoji. */
    emoji: Emoji;
    /** Whether the asker is one of them. */
    me: boolean;
};

/** How far the user has read a room. */
export type ReadMarker = {
    /** Unread mentions of the user. */
    mentions: number;
    /** The newest seq the user has read. */
    read: Seq;
};

/** `POST /v1/auth/refresh`. */
export type Refresh = {
    /** The refresh token; the web client sends it in a cookie instead. */
    refresh_token?: string | undefined;
};

/** A documented "no": an answer to the caller, not a failure of the server's. */
export type Refusal = {
    /** Where in that field: the first character that is wrong, and the one after the last. */
    at?: number[];
    /** The code, to act on. */
    code: ErrorCode;
    /** The field that was refused. */
    field?: string;
    /** One sentence for a person. */
    message: string;
    /** When to try again, in milliseconds from now. */
    retry_after_ms?: number;
    /** Whether the same request may succeed later. */
    retryable: boolean;
};

/** `POST /v1/auth/register`. */
export type Register = {
    /** The name that is shown; `name` when absent. */
    display?: string | undefined;
    /** A mail address. */
    email?: string | undefined;
    /** The code of an invite. */
    invite?: string | undefined;
    /** 3–32 of `a-z 0-9 _ . -`. */
    name: string;
    /** At least 10 characters. */
    password: string;
};

/** Who may make an account. */
export type Registration = "open" | "invite" | "closed";

/** `POST /v1/auth/password`: replaces a password by its name and the one so far, which may be good once. */
export type ReplacePassword = {
    /** The account's name. */
    name: string;
    /** At least 10 characters, and another. */
    new_password: string;
    /** The password so far, or the one-time password that an operator handed over. */
    password: string;
};

/** One line of the answer to `POST /v1/admin/import`. */
export type Report = {
    /** On the way. */
    progress: Progress;
} | {
    /** All is stored. */
    done: Progress;
} | {
    /** It ended; what was stored stays. */
    error: Refusal;
};

/** `POST /v1/admin/users/{id}/reset-password`. */
export type ResetPassword = {
    /** The new password, at least 10 characters; one that is good once is made when absent. */
    password?: string | undefined;
};

/** The answer to `resume`. */
export type Resumed = {
    /** How far each of these rooms is read; other devices may have read meanwhile. */
    markers?: Record<string, ReadMarker>;
    /** By room. */
    rooms: Record<string, ResumedRoom>;
    /** The session's token. */
    session: string;
    /** Threads with unread mentions of the user, newest first. */
    threads?: RoomState[];
};

/** What became of one room of a `resume`. */
export type ResumedRoom = {
    /** Set when too much was missed, or the cursor was beyond the head: load pages. */
    gap?: boolean;
    /** Its newest seq. */
    head: Seq;
    /** Events that follow. */
    replay?: number;
};

/** A room, as REST answers it. */
export type Room = {
    /** Whether it takes no more messages. */
    archived: boolean;
    /** The category it is listed under. */
    category: string | null;
    /** The community it belongs to; none for conversations. */
    community: CommunityId | null;
    /** When it was made. */
    created_at: Timestamp;
    /** The seq of its newest event; 0 when there is none. */
    head: Seq;
    /** The room's id. */
    id: RoomId;
    /** What it is for. */
    kind: RoomKind;
    /** Its name; empty for conversations. */
    name: string;
    /** For a thread, the message it grew out of. */
    parent: Parent | null;
    /** The caller's rights in it. Absent if the caller has just lost access to it. */
    permissions?: string;
    /** Its place in the list, from 0. */
    position: number;
    /** Whether only its own members see it. */
    private: boolean;
    /** Whether anyone may read it on the web, as long as its community is open to everybody and it is not archived. */
    published: boolean;
    /** Seconds a member waits between two sends; 0 for none. */
    slow_mode_s: number;
    /** A line about it. */
    topic: string;
};

/** The actors of a room. */
export type RoomActors = {
    /** Its relay. */
    relay: AskedRelayActor;
    /** The room itself. */
    room: AskedRoomActor;
};

/** How many messages of a room match. */
export type RoomCount = {
    /** How many. */
    count: number;
    /** The room. */
    room: RoomId;
};

/** An opaque id: 13 characters of Crockford base32. */
export type RoomId = string;

/** What a room is for. */
export type RoomKind = "text" | "announcement" | "forum" | "thread" | "dm" | "group" | "community";

/** The level that the caller has chosen for a room. */
export type RoomNotificationLevel = {
    /** Its level. */
    level: NotificationLevel;
    /** The room. */
    room: RoomId;
};

/** A room in the answer to `identify`. */
export type RoomState = {
    /** Its community. */
    community?: CommunityId;
    /** Its newest seq. */
    head: Seq;
    /** What it is for. */
    kind: RoomKind;
    /** Unread mentions of the user. */
    mentions: number;
    /** How the user follows it: `live` or `unread`. */
    mode: string;
    /** Its name. */
    name: string;
    /** For a thread, the message it grew out of. */
    parent?: Parent;
    /** The newest seq the user has read. */
    read: Seq;
    /** The room. */
    room: RoomId;
};

/** A backup that is being made. */
export type RunningBackup = {
    /** Rows that are in it. */
    rows: number;
    /** Rows that will be; 0 until they are counted. */
    rows_total: number;
    /** When it was begun. */
    since: Timestamp;
};

/** A page of messages that were found. */
export type SearchAnswer = {
    /** Whether all messages were searched that there were when it was asked. */
    complete: boolean;
    /** Words that no message has, and what was searched for instead. */
    corrections: Correction[];
    /** How many match in which room and by whom, when that was asked for. */
    counts: SearchCounts | null;
    /** What was not understood as it was probably meant; absent when there is nothing. */
    hints?: SearchHint[];
    /** For each shard with newer messages than were searched, how far it was: the time of the newest one. */
    indexed_through: Record<string, Timestamp>;
    /** The messages, in the order that was asked for. */
    items: SearchHit[];
    /** Where the next page begins; null on the last. */
    next: string | null;
    /** The threads in which messages were found. */
    threads: SearchedThread[];
    /** How many match; 10,000 stands for so many or more. */
    total: number;
    /** Who wrote the messages or is mentioned in them, and the authors that were counted; at most 100. */
    users: User[];
};

/** How many messages match, the most first; at most 20 rooms and 20 authors. */
export type SearchCounts = {
    /** By author. */
    authors: AuthorCount[];
    /** By room; those of threads count for the room that the thread grew out of. */
    rooms: RoomCount[];
};

/** Something about a search that was carried out all the same. */
export type SearchHint = {
    /** The field of the question that it is about: `zone` or `q`. */
    field: string;
    /** What was done instead, as a sentence. */
    message: string;
};

/** A message that was found. */
export type SearchHit = {
    /** Its author. */
    by: UserId;
    /** What matched: pairs of the first character and the one after the last, in order. Characters are counted as those of any text. */
    highlights: number[][];
    /** Its room: the thread, for a message of one. */
    room: RoomId;
    /** How well it matches, against the best one of the page: up to 1. Always 0 when the newest come first. */
    score: number;
    /** Its place there. */
    seq: Seq;
    /** Its text now. */
    text: string;
    /** When it was sent. */
    ts: Timestamp;
};

/** What the index of a node does. */
export type SearchState = "closed" | "off" | "following" | "catching_up" | "failing";

/** How the index of a node is. */
export type SearchStatus = {
    /** Events that it has not taken in yet. */
    behind: number;
    /** Its size on disk. */
    bytes: number;
    /** How many messages it has. */
    documents: number;
    /** Why it takes no messages in. */
    failure: string | null;
    /** How much of the messages it has: 1 is all of them. */
    progress: number;
    /** How many shards it follows. */
    shards: number;
    /** What it does. */
    state: SearchState;
};

/** A thread in which messages were found. */
export type SearchedThread = {
    /** The message that it grew out of. */
    parent: Parent;
    /** Its room. */
    room: RoomId;
    /** Its title. */
    title: string;
};

/** The answer to `send`. */
export type Sent = {
    /** Set when the key had been used before. */
    repeat?: boolean;
    /** The message's place. */
    seq: Seq;
    /** When it was taken in. */
    ts: Timestamp;
};

/** The place of an event in its room: 1, 2, 3, … without a gap; 0 stands before the first. */
export type Seq = number;

/** A signed-in device. */
export type Session = {
    /** The address it last signed in or refreshed from, if that is known. */
    address: string | null;
    /** When it signed in. */
    created_at: Timestamp;
    /** Whether it is the one asking. */
    current: boolean;
    /** What it called itself. */
    device: string;
    /** When it ends unless it is used before; a program's token ends then in any case. */
    expires_at: Timestamp;
    /** Its id. */
    id: SessionId;
    /** Whether it is a token made for a program. */
    token: boolean;
    /** When it last refreshed its token; a program's token, when it was last used, to a few minutes. */
    used_at: Timestamp;
};

/** An opaque id: 13 characters of Crockford base32. */
export type SessionId = string;

/** What the levels are to be. */
export type SetLogLevel = {
    /** Levels by module, such as `info,hubbub_actors=debug`; absent are those that the node started with. */
    filter?: string | undefined;
};

/** `PUT /v1/rooms/{r}/notification-level`. */
export type SetNotificationLevel = {
    /** The new level. */
    level: NotificationLevel;
};

/** What an operator may know of how a node runs: `GET /v1/admin/settings`. */
export type Settings = {
    /** Seconds an access token is good for. */
    access_ttl_s: number;
    /** Milliseconds between two heartbeats of a client. */
    heartbeat_ms: number;
    /** Address and port for clients. */
    listen: string;
    /** Whether rate limits are on. */
    rate_limits: boolean;
    /** Who may make an account. */
    registration: Registration;
    /** Where the store is, without what would open it: `sqlite` or the like. */
    store: string;
    /** Whether they speak TLS there. */
    tls: boolean;
    /** The product's version. */
    version: string;
};

/** `POST /v1/setup`: makes the owner account of a new installation. */
export type Setup = {
    /** The name that is shown; `name` when absent. */
    display?: string | undefined;
    /** 3–32 of `a-z 0-9 _ . -`. */
    name: string;
    /** At least 10 characters. */
    password: string;
    /** The token of the set-up link. */
    token: string;
};

/** A shard, and who orders it. */
export type Shard = {
    /** The epoch in its fence; 0 when nothing was ever written to it. */
    epoch: Epoch;
    /** Its newest event. */
    head: ShardSeq;
    /** The node that orders it. */
    owner: NodeId;
    /** Its number. */
    shard: number;
};

/** The place of an event in its shard's feed, dense from 1. */
export type ShardSeq = number;

/** What signing in gives. */
export type SignedIn = {
    /** A JWT for `Authorization: Bearer` and `identify`. */
    access_token: string;
    /** Seconds the access token is good for. */
    expires_in: number;
    /** Good for one `refresh`. */
    refresh_token: string;
    /** Who one is. */
    user: User;
};

/** What a node says of itself. Counts are since its start. */
export type Standing = {
    /** Actors of it that failed. */
    actors_failed: number;
    /** Events it appended. */
    appended: number;
    /** Appends that wait for the store. */
    appends_waiting: number;
    /** When it said so, by its own clock. */
    at: Timestamp;
    /** WebSocket connections open. */
    connections: number;
    /** Time that the process was at work on all cores, in milliseconds. */
    cpu_ms: number;
    /** Events it handed to connections. */
    delivered: number;
    /** Memory of the process in use, in bytes; 0 where the system does not tell. */
    memory_bytes: number;
    /** Rooms in its memory. */
    rooms_active: number;
    /** Client sessions in its memory, connected or not. */
    sessions: number;
    /** How many shards it owns. */
    shards: number;
    /** For how long it has run, in milliseconds; 0 where an older release does not tell. */
    up_ms: number;
    /** Its version. */
    version: string;
};

/** How something stands, from well to bad. */
export type State = "ok" | "warning" | "fault";

/** Whether somebody is there. */
export type Status = "online" | "idle" | "dnd" | "invisible" | "offline";

/** The answer to `subscribe`. */
export type Subscribed = {
    /** Set when events between `after` and `head` are not sent: load pages. */
    gap?: boolean;
    /** The room's newest seq. */
    head: Seq;
    /** How many members the room has. */
    members: number;
    /** Unread mentions of the user. */
    mentions?: number;
    /** How many of them follow it now. */
    online: number;
    /** What the user may do there. */
    permissions: string;
    /** The newest seq the user has read. */
    read: Seq;
};

/** Something that may stand there. */
export type Suggestion = {
    /** What it is. */
    kind: SuggestionKind;
    /** What is put in. */
    text: string;
};

/** What a suggestion is. */
export type SuggestionKind = "word" | "filter" | "value" | "person" | "room";

/** What may stand where somebody types. */
export type Suggestions = {
    /** The characters that a suggestion replaces: the first, and the one after the last. */
    at: number[];
    /** The suggestions, the best first. */
    items: Suggestion[];
};

/** What supervisors know of faults. */
export type Supervisors = {
    /** Rooms that failed within the last minute. */
    failing: FailingRoom[];
    /** Users and sessions that failed since the start; null when their supervisor is silent. */
    people_failed: number | null;
    /** Shards whose supervisor did not answer. */
    silent: number[];
};

/** A thread, begun or found. */
export type Thread = {
    /** Whether this request began it. */
    created: boolean;
    /** Its room. */
    room: RoomId;
};

/** The thread of a message, in brief. */
export type ThreadSummary = {
    /** When the newest was sent; none before the first. */
    last_ts: Timestamp | null;
    /** Messages in it. */
    replies: number;
    /** The thread's room. */
    room: RoomId;
    /** Its title. */
    title: string;
};

export type Timestamp = string;

/** A token that was made for a program. */
export type Token = {
    /** When it was made. */
    created_at: Timestamp;
    /** When it ends. */
    expires_at: Timestamp;
    /** Its id, which opens nothing. */
    id: SessionId;
    /** What it is called. */
    name: string;
    /** When it was last used, to a few minutes. */
    used_at: Timestamp;
    /** Whose it is: it may do what this account may. */
    user: User;
};

/** What a node may become. */
export type TokenRole = "worker" | "voter";

/** `PATCH /v1/communities/{c}`. */
export type UpdateCommunity = {
    /** A line about it. */
    description?: string | undefined;
    /** Its name. */
    name?: string | undefined;
    /** Whether anyone may join. */
    public?: boolean | undefined;
};

/** `PATCH /v1/users/@me`. */
export type UpdateMe = {
    /** The password so far. */
    current_password?: string | undefined;
    /** The name that is shown. */
    display?: string | undefined;
    /** A mail address; empty to forget it. */
    email?: string | undefined;
    /** Whether one's other sessions go on after the password is changed; they end otherwise. */
    keep_sessions?: boolean | undefined;
    /** A new password; `current_password` must come with it. */
    password?: string | undefined;
    /** Whether pages of published rooms call one "a member". */
    unnamed_on_web?: boolean | undefined;
};

/** `PATCH /v1/rooms/{r}`. */
export type UpdateRoom = {
    /** Whether it takes no more messages. */
    archived?: boolean | undefined;
    /** The category it is listed under; empty for none. */
    category?: string | undefined;
    /** Its name. */
    name?: string | undefined;
    /** Its place in the list, from 0. */
    position?: number | undefined;
    /** Whether only its own members see it. */
    private?: boolean | undefined;
    /** Whether anyone may read it on the web; only the community's owner can allow it. */
    published?: boolean | undefined;
    /** Seconds a member waits between two sends, at most 21,600; 0 for none. */
    slow_mode_s?: number | undefined;
    /** A line about it. */
    topic?: string | undefined;
};

/** An account as others see it. */
export type User = {
    /** File id of a picture. */
    avatar: string | null;
    /** When it was made. */
    created_at: Timestamp;
    /** The name that is shown. */
    display: string;
    /** Its id. */
    id: UserId;
    /** Its unique name. */
    name: string;
};

/** The actors of a user. */
export type UserActors = {
    /** The user's sessions. */
    sessions: AskedSessionActor[];
    /** The user itself. */
    user: AskedUserActor;
};

/** An opaque id: 13 characters of Crockford base32. */
export type UserId = string;

/** What a wish has come to. */
export type WishView = {
    /** Whether it is fulfilled; else it goes on, and asking again waits for it. */
    done: boolean;
};

/** The fields of `data`, by the `type` of a room's event. */
export type EventData = {
    /** A message was sent. */
    "message.created": MessageContent;
    /** The author changed a message's text. */
    "message.edited": {
        mentions: Mentions;
        target: Seq;
        text: string;
    };
    /** A message was deleted; its place stays. */
    "message.deleted": {
        reason?: string | undefined;
        target: Seq;
    };
    /** Many messages were deleted at once. */
    "messages.purged": {
        from: Seq;
        to: Seq;
        user?: UserId | undefined;
    };
    /** Somebody reacted. `count` stands for so many people unnamed by an archive. */
    "reaction.added": {
        count?: number | undefined;
        emoji: Emoji;
        target: Seq;
    };
    /** Somebody took a reaction back. */
    "reaction.removed": {
        emoji: Emoji;
        target: Seq;
    };
    /** A message was pinned. */
    "message.pinned": {
        target: Seq;
    };
    /** A message was unpinned. */
    "message.unpinned": {
        target: Seq;
    };
    /** A thread grew out of a message; `room` is the thread's own room. */
    "thread.created": {
        room: RoomId;
        target: Seq;
        title: string;
    };
    /** Somebody became a member. */
    "member.joined": {
        user: UserId;
    };
    /** A member left. */
    "member.left": {
        user: UserId;
    };
    /** A member was removed by somebody else. */
    "member.removed": {
        by: UserId;
        reason?: string | undefined;
        user: UserId;
    };
    /** A member's roles changed. */
    "member.updated": {
        roles: string[];
        user: UserId;
    };
    /** The room's settings changed; the fields that did, with their new values. */
    "room.updated": Record<string, unknown>;
    /** In a community's log: a room was made. */
    "room.created": {
        kind: RoomKind;
        name: string;
        room: RoomId;
    };
    /** In a community's log: a room was deleted. */
    "room.deleted": {
        name: string;
        room: RoomId;
    };
    /** In a community's log: its settings changed; the fields that did, with their new values. */
    "community.updated": Record<string, unknown>;
    /** In a community's log: an invite was made or revoked. */
    "invite.updated": {
        code: string;
        revoked: boolean;
    };
};

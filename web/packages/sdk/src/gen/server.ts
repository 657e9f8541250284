/** What the node says and takes. Written by a test of the node from its own types: do not edit. */

export type Page<T> = { items: T[]; next: string | null };

/** The accepted answer to a question that was found. */
export type AcceptedAnswer = {
    /** Its author. */
    by: UserId;
    /** The question's thread. */
    room: RoomId;
    /** Its place there. */
    seq: Seq;
    /** Its text now. */
    text: string;
};

/** An account, as an operator sees it. */
export type Account = User & {
    /** Whether it may no longer sign in. */
    disabled: boolean;
    /** Its email address. */
    email: string | null;
    /** Whether it represents an author from an archive. */
    imported: boolean;
    /** Whether it owns this installation. */
    owner: boolean;
};

/** `PUT /v1/rooms/{r}/request`. */
export type AnswerRequest = {
    /** Whether to accept the conversation or decline it. */
    accept: boolean;
};

/** The result of checking a batch of lines. */
export type Answered = {
    /** How many messages and rooms were updated to match the archive. */
    changed: number;
    /** The community. */
    community: CommunityId;
    /** Numbers of lines that are later states of the new lines; check them again once those are sent. */
    later: number[];
    /** What was left out. */
    left_out: LeftOut[];
    /** The lines to send, in order. */
    new: New[];
    /** How many lines are already stored. */
    skipped: number;
};

/** The ids that those names resolve to. */
export type ArchiveIds = {
    /** The community. */
    community: CommunityId;
    /** Rooms that were renamed because their name looks like another room's. */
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

/** The result of querying an actor. */
export type AskedRelayActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** The newest seq forwarded. */
    head: Seq;
    /** Sessions that receive events. */
    live: number;
    /** Sessions that receive counts. */
    unread: number;
} & {
    state: "here";
};

/** The result of querying an actor. */
export type AskedRoomActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** The newest seq on disk. */
    head: Seq;
    /** Requests waiting for a read to finish. */
    held: number;
    /** Events being written to disk. */
    in_flight: number;
} & {
    state: "here";
};

/** The result of querying an actor. */
export type AskedSessionActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** Whether its client is connected; otherwise the session is waiting for it. */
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

/** The result of querying an actor. */
export type AskedUserActor = {
    state: "not_here";
} | {
    state: "silent";
} | {
    /** Whether the last device has disconnected, but too recently for that to be announced. */
    away: boolean;
    /** Devices that are connected. */
    devices: number;
    /** The status that the user last set. */
    status: Status;
    /** Sessions that watch the user's presence. */
    watchers: number;
} & {
    state: "here";
};

/** `PUT /v1/communities/{c}/people/{u}/claim`. */
export type AssignClaim = {
    /** The member who gets the person's history. */
    user: UserId;
};

/** A file that is attached to a message. */
export type Attachment = {
    /** Whether a picture has several frames. */
    animated?: boolean;
    /** What it shows, for those who cannot see it. */
    description?: string;
    /** The height of an image or video, in pixels. */
    height?: number;
    /** The file. */
    id: FileId;
    /** The name that its sender gave it. It is for display, and never a path. */
    name: string;
    /** A picture's ThumbHash in base64, to show while the picture loads. */
    placeholder?: string;
    /** Its size in bytes. */
    size: number;
    /** Why it cannot be read yet; absent once it can. */
    state?: FileState;
    /** Its media type, such as `image/png`. */
    type: string;
    /** Present if it is a voice message. */
    voice?: Voice;
    /** The width of an image or video, in pixels. */
    width?: number;
};

/** One action. */
export type AuditEntry = {
    /** What was done, such as `member.banned`. */
    action: string;
    /** Who acted; null for automod. */
    by: UserId | null;
    /** The fields that changed, each as `{"old", "new"}`. */
    changes: Record<string, unknown>;
    /** Its id. */
    id: EntryId;
    /** The target's name at the time; null for a user. */
    name: string | null;
    /** The reason that was given. */
    reason: string | null;
    /** The id of the user, role, room, rule or community that it was done to, or the code of an invite. */
    target: string | null;
    /** When it happened. */
    ts: Timestamp;
};

/** How many messages of a person match. */
export type AuthorCount = {
    /** How many. */
    count: number;
    /** The author. */
    user: UserId;
};

/** What happens to a message that matches a rule, from the mildest to the strictest. */
export type AutomodAction = "alert" | "block" | "timeout";

/** A condition of an automod rule. */
export type AutomodCondition = "words" | "patterns" | "mentions" | "repeats" | "links";

/** A rule of a community. */
export type AutomodRule = {
    /** Its id. */
    id: EntryId;
    /** What it matches and does. */
    settings: AutomodSettings;
};

/** A message that matches a rule on trial. */
export type AutomodSample = {
    /** Its author. */
    by: UserId;
    /** The condition that it meets. */
    condition: AutomodCondition;
    /** Its room. */
    room: RoomId;
    /** Its position there. */
    seq: Seq;
    /** The start of its text. */
    text: string;
};

/** The settings of a rule. A message matches if it meets any one of the conditions. */
export type AutomodSettings = {
    /** What happens on a match. */
    action?: AutomodAction | undefined;
    /** Domains whose links do not match, including their subdomains. */
    allowed_domains?: string[] | undefined;
    /** Exceptions to `words` and `patterns`, written like `words`. */
    allowed_words?: string[] | undefined;
    /** Whether it is switched on. */
    enabled?: boolean | undefined;
    /** Roles that it does not apply to. */
    exempt_roles?: RoleId[] | undefined;
    /** Rooms that it does not apply to, with their threads. */
    exempt_rooms?: RoomId[] | undefined;
    /** Whether links match. */
    links?: boolean | undefined;
    /** The most people and roles that a message may mention. */
    mentions_max?: number | undefined;
    /** Its name, which the author of a refused message is told. */
    name?: string | undefined;
    /** Regular expressions, without backreferences or lookaround. */
    patterns?: string[] | undefined;
    /** How often a member may send the same text in a row to a room, with pauses below a minute. */
    repeats_max?: number | undefined;
    /** The length of the timeout in seconds, for the action `timeout`. */
    timeout_s?: number | undefined;
    /** Whole words or phrases, in any case. `*` at the start or end stands for any more letters. */
    words?: string[] | undefined;
};

/** What an automod rule would have matched among the newest messages. */
export type AutomodTrial = {
    /** How many messages were checked: at most 1,000. */
    checked: number;
    /** How many of them match. */
    matched: number;
    /** The newest 50 of these. */
    samples: AutomodSample[];
};

/** A backup in a folder. */
export type BackupFile = {
    /** Its size. */
    bytes: number;
    /** The time of the snapshot, taken from the file name. */
    cut: Timestamp;
    /** Messages and other events in it. */
    events: number | null;
    /** The file. */
    file: string;
    /** Version of Hubbub that created it. */
    hubbub: string | null;
    /** The result of a quick check. */
    state: BackupState;
    /** The store it was taken from. */
    store: string | null;
};

/** The backups that the responding node can access. */
export type BackupFiles = {
    /** The folder on its machine. */
    folder: string;
    /** The newest 100, newest first. */
    items: BackupFile[];
    /** The node. */
    node: NodeId;
};

/** One line of the response. */
export type BackupReport = {
    /** The backup is in progress. */
    progress: {
        /** Rows written so far. */
        rows: number;
        /** Total rows. */
        rows_total: number;
    };
} | {
    /** The backup is complete, and `backup.command` has run. */
    done: CreatedBackup;
} | {
    /** What has failed, and the remedy. */
    error: string;
};

/** The backup status of an installation. */
export type BackupStanding = {
    /** Whether it has a `folder`, `passphrase_file` or `command` for them, scheduled or not. */
    configured?: boolean;
    /** When the next one is due. */
    due: Timestamp | null;
    /** Why this node's last attempt, or the command after it, failed. */
    failure: string | null;
    /** The last backup by any node. */
    last: LastBackup | null;
    /** Whether it is overdue. */
    missed: boolean;
    /** The backup in progress on the responding node. */
    running: RunningBackup | null;
    /** Whether the responding node is configured for scheduled backups. */
    scheduled: boolean;
};

/** The result of a quick check of a backup file. */
export type BackupState = "complete" | "sealed" | "cut_short" | "newer" | "damaged" | "unreadable";

/** `POST /v1/admin/drills`. */
export type BeginDrill = {
    /** Whether it may drain nodes and hand over the leadership. */
    disrupt: boolean;
};

/** A bot. */
export type Bot = {
    /** Who created it. */
    by: UserId;
    /** Its slash commands. */
    commands: Command[];
    /** Why it has no token. A new token takes it over. */
    paused?: string;
    /** Its account, which is a member of the community. */
    user: User;
};

/** A heading in the room list, with the overwrites that its rooms copy. */
export type Category = {
    /** Its name, which rooms have as their `category`. */
    name: string;
    /** Its overwrites, by id. */
    overwrites: Overwrite[];
};

/** Why a message concerns a user. Where several apply, the first in this list counts. The numbers are stored. */
export type Cause = "mention" | "role" | "here" | "keyword" | "reply" | "everyone" | "dm" | "thread" | "message" | "reminder";

/** A personal link that lets its holder claim an imported person. It is shown once. */
export type ClaimLink = {
    /** When it expires. */
    expires_at: Timestamp;
    /** The path of the page, on any node. The token follows the `#`. */
    path: string;
    /** The person. */
    person: ImportedPerson;
};

/** What a claim link leads to. */
export type ClaimOffer = {
    /** The community. */
    community: CommunityId;
    /** Its name. */
    community_name: string;
    /** Their name in the archive. */
    name: string;
    /** The imported person. */
    person: User;
};

/** `POST /v1/claims/mail/open`. */
export type ClaimPath = {
    /** The path of the person's claim link. */
    path: Secret;
};

/** A member's request to claim an imported person. */
export type ClaimRequest = {
    /** When. */
    created_at: Timestamp;
    /** Its id. */
    id: EntryId;
    /** What they wrote to the owner. */
    note: string;
    /** The imported person. */
    person: User;
    /** Who asks. */
    user: User;
};

/** The token of a claim link. */
export type ClaimToken = {
    /** What follows the `#` of the link. */
    token: string;
};

/** Where a node listens for clients. */
export type ClientListener = {
    /** Its `listen.public`. */
    address: string;
    /** With TLS, the SHA-256 of its certificate; empty while it has none. */
    fingerprint: number[] | null;
};

/** The cluster as seen by the responding node. */
export type ClusterView = {
    /** The cluster's name, as in certificates. */
    cluster: string;
    /** Whether the node is running without contact with a leader. */
    coasting: boolean;
    /** The leader, if known. */
    leader: NodeId | null;
    /** The version of the shard map. */
    map_version: number;
    /** The members by number. */
    members: MemberView[];
    /** How many of them are being handed over. */
    moving: number;
    /** The responding node. */
    node: NodeId;
    /** How many shards there are. */
    shards: number;
    /** Whether the node was removed, or another process runs under its number. */
    superseded: boolean;
    /** Former members that were not stopped, replaced or dismissed; null if the store does not say in time. */
    vanished: VanishedNode[] | null;
    /** The format that every node may use. */
    version: number;
    /** The newest format that every member supports, which `upgrade finalize` can activate. */
    version_possible: number;
    /** The voters. */
    voters: NodeId[];
    /** Why the cluster cannot make decisions, and which nodes would help; null while there is a leader. */
    waits_for: string | null;
};

/** A slash command. */
export type Command = {
    /** The bot that answers it. */
    bot: UserId;
    /** What it does. */
    description: string;
    /** Its name, without the slash. */
    name: string;
};

/** One use of a slash command, as its bot gets it. */
export type CommandUse = {
    /** The community. */
    community: CommunityId;
    /** The command's name. */
    name: string;
    /** Where to post answers for the next 15 minutes, on any node. It needs no other credentials. */
    response_path: string;
    /** The room. */
    room: RoomId;
    /** What followed the name. */
    text: string;
    /** Who used it. */
    user: UserId;
};

/** A community. */
export type Community = {
    /** The file id of its picture; absent if it has none. */
    avatar?: string;
    /** When it was created. */
    created_at: Timestamp;
    /** A short description. */
    description: string;
    /** Its id. */
    id: CommunityId;
    /** How many members it has. */
    member_count: number;
    /** Its name. */
    name: string;
    /** Its owner. */
    owner: UserId;
    /** The caller's permissions in it. Absent if there is no caller, and in the directory of open communities. */
    permissions?: string;
    /** Whether anyone may join. */
    public: boolean;
    /** Days after which messages are removed, unless a room has its own; absent for never. */
    retention_days?: number;
};

/** A community as one of its members sees it. */
export type CommunityDetails = {
    /** The file id of its picture. */
    avatar?: string;
    /** When it was created. */
    created_at: Timestamp;
    /** A short description. */
    description: string;
    /** Its id. */
    id: CommunityId;
    /** Its name. */
    name: string;
    /** Its owner. */
    owner: UserId;
    /** The user's permissions in it. */
    permissions: string;
    /** Whether anyone may join. */
    public: boolean;
    /** Days after which messages are removed, unless a room has its own; absent for never. */
    retention_days?: number;
};

/** An opaque id: 13 characters of Crockford base32. */
export type CommunityId = string;

/** The password, for a session whose sign-in was more than ten minutes ago. */
export type ConfirmPassword = {
    /** The account's password. */
    password?: Secret | undefined;
};

/** A word that no message has. */
export type Correction = {
    /** What was searched for instead. */
    instead: string[];
    /** As it was typed. */
    word: string;
};

/** Overrides of the scheduled backup settings. */
export type CreateBackup = {
    /** The passphrase to encrypt with, instead of `backup.passphrase_file`. */
    passphrase?: string | undefined;
};

/** `PUT /v1/communities/{c}/bans/{user}`. */
export type CreateBan = {
    /** Whether to uphold all open reports about the user; this needs `manage_messages`. */
    close_reports?: boolean | undefined;
    /** Its length in seconds; permanent when absent. */
    for_s?: number | undefined;
    /** Deletes the user's messages of the last so many seconds, at most 7 days. */
    purge_s?: number | undefined;
    /** The reason, for the audit log and the banned user; at most 512 characters. */
    reason?: string | undefined;
    /** Whether to revoke the invite that the user joined with. */
    revoke_invite?: boolean | undefined;
};

/** `POST /v1/communities/{c}/bots`. */
export type CreateBot = {
    /** Its display name. */
    name: string;
    /** Permissions beyond those of every member. The caller must have them. */
    permissions?: string | undefined;
};

/** `POST /v1/communities/{c}/categories`. */
export type CreateCategory = {
    /** Its name, 1–100 characters. */
    name: string;
    /** Makes it private: only these roles see its rooms. This needs `manage_roles`. */
    visible_to?: RoleId[] | undefined;
};

/** `POST /v1/communities`. */
export type CreateCommunity = {
    /** A short description. */
    description?: string | undefined;
    /** Its name, 1–100 characters. */
    name: string;
    /** Whether anyone may join. */
    public?: boolean | undefined;
};

/** `POST /v1/dms`. */
export type CreateDm = {
    /** A name, which makes it a group however few people it has. */
    name?: string | undefined;
    /** Whom to talk with: one for a direct conversation, more for a group. */
    users: UserId[];
};

/** `POST /v1/communities/{c}/emoji`. */
export type CreateEmoji = {
    /** The id of a picture that the caller has uploaded. */
    image?: string | undefined;
    /** From 2 to 32 of `a-z 0-9 _`. It is written `:name:` in texts and reactions. */
    name: string;
};

/** `POST /v1/files`. */
export type CreateFile = {
    /** What it shows, at most 1,500 characters. */
    description?: string | undefined;
    /** The name to show. */
    name: string;
    /** The room that it is meant for. Rights and the community's quota are then checked before the upload. */
    room?: RoomId | undefined;
    /** Its size in bytes. */
    size: number;
    /** The media type that the upload will be sent with. The file's own type is determined from its content. */
    type?: string | undefined;
    /** Makes it a voice message, if it turns out to be audio. */
    voice?: Voice | undefined;
};

/** `POST /v1/communities/{c}/invites`. */
export type CreateInvite = {
    /** Seconds until it expires; never expires when absent. */
    expires_in_s?: number | undefined;
    /** How many times it may be used; no limit when absent. */
    max_uses?: number | undefined;
    /** Roles given to members who join with it. */
    roles?: string[] | undefined;
};

/** `POST /v1/admin/join-tokens`. */
export type CreateJoinToken = {
    /** The role that its holders may take. */
    role: TokenRole;
    /** Its lifetime in milliseconds, up to a year. */
    ttl_ms: number;
    /** How many nodes it admits, 1 to 1,000. */
    uses: number;
};

/** `POST /v1/communities/{c}/members/{user}/notes` and `…/warnings`. */
export type CreateNote = {
    /** 1–1,000 characters. */
    text: string;
};

/** `POST /v1/rooms/{r}/posts`; the key comes in the header `Idempotency-Key`. */
export type CreatePost = {
    /** The ids of its first message's files. */
    files?: string[] | undefined;
    /** At most 5 of the forum's tags. */
    tags?: string[] | undefined;
    /** The text of its first message. */
    text: string;
    /** Its title, 1–100 characters. */
    title: string;
};

/** `POST /v1/communities/{c}/reports`: a message, by `room` and `seq`, or a member, by `user`. */
export type CreateReport = {
    /** What is wrong, 1–512 characters. */
    reason: string;
    /** The room of the message. */
    room?: RoomId | undefined;
    /** The message. */
    seq?: Seq | undefined;
    /** The member. */
    user?: UserId | undefined;
};

/** `POST /v1/communities/{c}/roles`. */
export type CreateRole = {
    /** The role directly above which it is placed, instead of a `position`. Higher roles move up to make room. */
    above?: RoleId | undefined;
    /** Its colour, as `#rrggbb`. */
    colour?: string | undefined;
    /** Whether its members have a group of their own in member lists. */
    listed_separately?: boolean | undefined;
    /** Whether anyone may mention it. */
    mentionable?: boolean | undefined;
    /** Its name, 1–100 characters. */
    name: string;
    /** What it grants; nothing when absent. */
    permissions?: string | undefined;
    /** Its rank, from 1; below all other roles when this and `above` are absent. */
    position?: number | undefined;
    /** Whether members may take and drop it themselves. It then has only permissions of ordinary members, and no rank. */
    self_assignable?: boolean | undefined;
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

/** `PUT /v1/communities/{c}/timeouts/{user}`. */
export type CreateTimeout = {
    /** Its length in seconds, at most 28 days. */
    for_s: number;
    /** The reason, for the audit log and the member; at most 512 characters. */
    reason?: string | undefined;
};

/** `POST /v1/admin/users/{id}/token`. */
export type CreateToken = {
    /** The token's name in listings, 1–100 characters; `api` when absent. */
    device?: string | undefined;
    /** When the token expires, as an alternative to `ttl_ms`. */
    expires_at?: Timestamp | undefined;
    /** The access token's lifetime in milliseconds, from one second to 365 days; the usual lifetime when absent. */
    ttl_ms?: number | undefined;
};

/** `POST /v1/admin/users`. */
export type CreateUser = {
    /** The name that is shown; `name` when absent. */
    display?: string | undefined;
    /** An email address. */
    email?: string | undefined;
    /** 3–32 of `a-z 0-9 _ . -`. */
    name: string;
    /** Whether it owns this installation. */
    owner?: boolean | undefined;
    /** At least 10 characters; without one nobody can sign in by password. */
    password?: string | undefined;
};

/** `POST /v1/communities/{c}/webhooks`, with either `room` or `url`. */
export type CreateWebhook = {
    /** Which events it sends. */
    filter?: WebhookFilter | undefined;
    /** Its name, which an incoming webhook's messages show. */
    name: string;
    /** The room that it writes to. */
    room?: RoomId | undefined;
    /** Where it sends events. */
    url?: string | undefined;
};

/** A backup that was made. */
export type CreatedBackup = {
    /** Its size. */
    bytes: number;
    /** The time of the snapshot. */
    cut: Timestamp;
    /** Messages and other events among them. */
    events: number;
    /** Its file. */
    file: string;
    /** Uploaded files whose bytes it has. Files with the same content count once. */
    files_included?: number;
    /** Uploaded files that it only lists; their bytes stay in the file storage. */
    files_listed?: number;
    /** Rows of all tables. */
    rows: number;
};

/** An emoji that a community has added. */
export type CustomEmoji = {
    /** Who added it. */
    by: UserId;
    /** When. */
    created_at: Timestamp;
    /** The file id of its picture, if it has one. */
    image: string | null;
    /** Its name, without colons. */
    name: string;
};

/** The rule that decided about a right. */
export type DecidingRule = "not_granted" | "not_member" | "owner" | "administrator" | "role" | "personal" | "everyone_overwrite" | "private_room" | "role_overwrite" | "member_overwrite" | "room_kind" | "timeout" | "raid_mode" | "rules_not_accepted" | "locked" | "hidden" | "conversation" | "blocked";

/** `POST /v1/rooms/{r}/deletions`. */
export type DeleteMessages = {
    /** The reason, for the audit log. */
    reason?: string | undefined;
    /** From 1 to 100 messages. */
    seqs: Seq[];
};

/** The state of a delivery. */
export type DeliveryState = "pending" | "delivered" | "failed";

/** `POST /v1/auth/totp/disable`. Without either field the sign-in must be recent. */
export type DisableTotp = {
    /** A one-time code or a recovery code. */
    code?: Secret | undefined;
    /** The account's password. */
    password?: Secret | undefined;
};

/** The result of examining a node. */
export type DoctorReport = {
    findings: Finding[];
    /** Whether the node is running; less can be checked on a stopped node. */
    running: boolean;
    /** The worst of the findings. */
    state: State;
};

/** The unsent text of a user in a room. */
export type Draft = {
    /** The room or thread. */
    room: RoomId;
    /** The text. */
    text: string;
    /** When it was saved. */
    updated_at: Timestamp;
};

/** A drill that has begun. */
export type Drill = {
    /** The member that is to be removed. */
    guest: DrillAccount;
    /** Whether the responding node has search turned on. */
    has_search: boolean;
    /** What a sample of the existing logs has shown. Earlier releases take none. */
    history: Finding | null;
    /** Its id, which is that of its community. */
    id: CommunityId;
    /** The bearer token for its steps, on any node. */
    key: string;
    /** All nodes, including those that are down. */
    nodes: DrillNode[];
    /** The owner of the community, and the only member of the private room. */
    owner: DrillAccount;
    /** The private room. */
    private_room: RoomId;
    /** The two rooms of all members. */
    rooms: RoomId[];
    /** A member for each node, and at least two. */
    talkers: DrillAccount[];
    /** The same for the uploaded files. */
    uploads: Finding | null;
};

/** An account of a drill. */
export type DrillAccount = {
    /** Its access token. */
    token: string;
    /** Its id. */
    user: UserId;
};

/** The cluster after a step; empty on a single node. */
export type DrillCluster = {
    /** The leader, if known. */
    leader: NodeId | null;
    /** The members that take shards. */
    up: NodeId[];
    /** The voters. */
    voters: NodeId[];
};

/** A node that a drill has to talk through. */
export type DrillNode = {
    /** The host at which other nodes reach it. */
    host: string | null;
    /** Null if it did not respond, or runs a release without drills. */
    listener: ClientListener | null;
    /** Its name in the cluster. */
    name: string | null;
    /** Its number. */
    node: NodeId;
    /** Whether it is the responding node. */
    this: boolean;
    /** Set for a former member that has vanished: what is known about it. */
    vanished: string | null;
};

/** `POST /v1/admin/drills/{id}/steps`. */
export type DrillStep = {
    step: "renew";
} | {
    /** One of the drill's `rooms`. */
    room: RoomId;
    step: "move";
} | {
    /** A node that is up. */
    node: NodeId;
    step: "drain";
} | {
    step: "undrain";
} | {
    step: "step_down";
} | {
    /** Whether to record a pass. */
    passed: boolean;
    step: "end";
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

/** An opaque id: 13 characters of Crockford base32. */
export type EntryId = string;

/** Counts the activations of a shard; an append is accepted only under the newest. */
export type Epoch = number;

/** `POST /v1/users/@me/erase`. */
export type EraseAccount = {
    /** Whether to delete its messages too. Otherwise they stay, without a name. */
    messages?: boolean | undefined;
    /** The account's password. */
    password: string;
};

/** `POST /v1/admin/users/{id}/erase`. */
export type EraseUser = {
    /** Whether to delete its messages too. Otherwise they stay, without a name. */
    messages?: boolean | undefined;
};

/** The result of a removal or an erasure. */
export type Erased = {
    /** How many messages were deleted. */
    messages: number;
    /** What stays of an account, a phrase each. */
    remains?: string[];
};

/** The body of an error. */
export type ErrorBody = {
    /** What was wrong. */
    error: Refusal;
};

/** Why a request was not carried out, in a word a program can act on. */
export type ErrorCode = "bad_request" | "unauthorized" | "forbidden" | "not_found" | "not_member" | "conflict" | "rate_limited" | "too_large" | "moving" | "busy" | "unavailable" | "internal" | "slow_mode" | "archived" | "too_long" | "empty" | "blocked_by_automod" | "not_author" | "too_many_reactions" | "too_many_pins" | "wider_audience" | "password_change_required" | "confirmation_required" | "registration_closed" | "file_not_ready" | "file_rejected" | "file_storage_failed" | "quota_exceeded" | "would_expire" | "unknown";

/** A page of a log. */
export type EventPage = {
    /** Events, in the same form as when they are pushed. */
    items: unknown[];
    /** `after` for the next page; null on the last page. */
    next: string | null;
};

/** A member's permissions and where they come from. */
export type Explained = {
    /** Where they come from, in English. */
    because: string[];
    /** The decision about every right. */
    decisions: RightDecision[];
    /** Their names. */
    names: string[];
    /** The permissions. */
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

/** A file and its state. */
export type File = {
    /** Who uploaded it. */
    by: UserId;
    /** When its upload began. */
    created_at: Timestamp;
    /** What it shows. */
    description: string | null;
    /** A picture's height in pixels. */
    height: number | null;
    /** Its id. */
    id: FileId;
    /** The name to show. */
    name: string;
    /** Why it is rejected or delayed, in one sentence. */
    reason: string | null;
    /** Its size in bytes. */
    size: number;
    /** Its processing state. */
    state: FileState;
    /** Its media type: as announced until it has been checked, and then as its content says. */
    type: string;
    /** A picture's width in pixels. */
    width: number | null;
};

/** An opaque id: 13 characters of Crockford base32. */
export type FileId = string;

/** A signed address of a file. */
export type FileLink = {
    /** When it expires, at most a minute from now. */
    expires_at: Timestamp;
    /** The address, which may be relative to the node's. */
    url: string;
};

/** The types of files that a community accepts. Each entry is a media type (`application/pdf`), a family (`image/*`) or an extension (`.exe`). */
export type FileRules = {
    /** Unless it is empty, a file must match one of these. */
    allowed?: string[] | undefined;
    /** A file must match none of these. */
    denied?: string[] | undefined;
};

/** The processing state of a file. */
export type FileState = "uploading" | "checking" | "scanning" | "quarantined" | "processing" | "ready" | "rejected";

/** How much room the files of a person or community take. */
export type FileUsage = {
    /** The bytes allowed; null for no limit. */
    quota: number | null;
    /** The size of the largest file that is accepted. */
    size_max: number;
    /** The bytes in use. */
    used: number;
};

/** The format to activate. */
export type Finalize = {
    /** The format. */
    version: number;
};

/** What one check found. */
export type Finding = {
    /** The name of the check, such as `disk`; docs/trouble.md lists them. */
    check: string;
    /** What was found, as a sentence. */
    found: string;
    /** What to do; nothing when all is well. */
    remedy: string | null;
    /** The severity. */
    state: State;
};

/** `POST /v1/auth/second-factor`. */
export type FinishSignIn = {
    /** From the address that a provider's sign-in ended at. */
    ticket: Secret;
    /** A one-time code or a recovery code. */
    totp: Secret;
};

/** Whether the caller follows a thread. */
export type Following = {
    /** True if so. */
    following: boolean;
};

/** `POST /v1/rooms/{r}/forwards`: the message to copy. The key comes in the header `Idempotency-Key`. */
export type ForwardMessage = {
    /** Its room. */
    room: RoomId;
    /** Its position in that room. */
    seq: Seq;
};

/** The message that a forwarded message was copied from. */
export type Forwarded = {
    /** Its author. */
    by: UserId;
    /** Whether it is a thread's reply that was also sent to the room. Such a copy follows edits and the deletion of the reply. */
    from_thread?: boolean;
    /** Its room. */
    room: RoomId;
    /** Its position in that room. */
    seq: Seq;
    /** When it was written. */
    ts: Timestamp;
};

/** `PUT /v1/communities/{c}/owner`. */
export type HandOver = {
    /** The member who becomes the owner. */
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

/** The measure to rank rooms by. */
export type HotBy = "cpu" | "deliveries" | "bytes";

/** Rates per second. */
export type HotRates = {
    /** Bytes handed to connections, as JSON. */
    bytes_per_s: number;
    /** Busy milliseconds of one core, so 10 is 1%. Measured in wall-clock time. Covers the room's actor, its relays including their socket writes, and a share of the connections' deferred writes in proportion to its deliveries. */
    cpu_ms_per_s: number;
    /** Events multiplied by the connections they were delivered to. */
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
    /** The nodes that reported it. */
    nodes: NodeId[];
    /** The node that orders it. */
    owner: NodeId;
    /** The room, or the log of a community. */
    room: RoomId;
    /** How much higher the true rate may be, in the measure used for ranking. */
    unsure_per_s: number;
};

/** The rooms that cost most. */
export type HotRooms = {
    /** The measure used for ranking. */
    by: HotBy;
    /** The period that the figures cover, in milliseconds. */
    period_ms: number;
    /** Most expensive first. */
    rooms: HotRoom[];
    /** Nodes that did not respond within 1.5 s, so their share is missing. Members that are down are not queried. */
    silent: NodeId[];
    /** What all rooms of all nodes cost together. */
    total: HotRates;
};

/** `PUT /v1/admin/import/upload`. */
export type ImportFile = {
    /** The file's name. IRC logs and Gitter's files name their room by it. */
    name: string;
    /** Its size in bytes. */
    size: number;
    /** Anything that tells it from another file of this name and size, such as the time of its last change. */
    version?: string | undefined;
};

/** What is happening to an upload. */
export type ImportStep = "uploading" | "reading" | "previewed" | "importing" | "done" | "failed";

/** The state of an upload. */
export type ImportUpload = {
    /** The community that it was imported into. */
    community: CommunityId | null;
    /** Why it has failed, with the remedy. */
    error: string | null;
    /** The file. */
    file: ImportFile;
    /** Lines read, while it is being read. */
    lines: number;
    /** What it holds. */
    preview: Preview | null;
    /** What has been imported. */
    progress: Progress | null;
    /** Bytes received; the next piece begins there. */
    received: number;
    /** What is happening. */
    step: ImportStep;
    /** What `progress.bytes` will be at the end, roughly. */
    total_bytes: number;
};

/** The origin of an imported message: what an export needs to write it back unchanged. */
export type Imported = {
    /** Whether a bot wrote it. */
    bot?: boolean;
    /** Whether it had been edited. */
    edited?: boolean;
    /** The archive's names for the emoji of its reactions, in order; empty when all were written literally. */
    emoji?: string[];
    /** Its id in the archive. */
    id: string;
    /** `join`, `system`, `action` or `deleted`; none for a plain message. */
    kind?: string;
    /** Whether the archive's names in its text were replaced with mentions. */
    mentions?: boolean;
    /** The archive's id of the message it replies to. */
    reply_to?: string;
    /** Its thread in the archive. */
    thread?: string;
    /** Its time, exactly as the archive wrote it. */
    ts: string;
    /** Its author's name in the archive, if that could not be used as an account name. */
    user?: string;
};

/** A person from an imported archive, as the community's owner sees them. */
export type ImportedPerson = {
    /** The member who has claimed them. */
    claimed_by: User | null;
    /** Whether they had been deactivated, or their name was removed here. */
    disabled: boolean;
    /** Their address in the archive. */
    email: string | null;
    /** Their name in the archive. */
    name: string;
    /** The account that the import created. Nobody can sign in to it. */
    user: User;
};

/** A message in the inbox. */
export type InboxItem = {
    /** The message. */
    message: Message;
    /** For a message in a thread, the message that the thread was started from. */
    parent: Parent | null;
    /** Why it is there. */
    reason: Cause;
    /** The name of its room, or the title of its thread. */
    room_name: string;
    /** When it arrived there. */
    ts: Timestamp;
    /** Whether it lies beyond the caller's read marker. */
    unread: boolean;
};

/** An invite, as seen by members who may create invites. */
export type Invite = {
    /** Who created it. */
    by: UserId;
    /** The code to share. */
    code: string;
    /** The community it invites to. */
    community: CommunityId;
    /** When it was created. */
    created_at: Timestamp;
    /** When it expires. */
    expires_at: Timestamp | null;
    /** How many times it may be used. */
    max_uses: number | null;
    /** The roles that it gives. */
    roles: RoleId[];
    /** How many times it has been used. */
    uses: number;
};

/** An invite, as anyone who has its code sees it. */
export type InvitePreview = {
    /** The code. */
    code: string;
    /** The community it invites to. */
    community: Community;
};

/** A stored job, without its payload. */
export type Job = {
    /** Attempts so far. */
    attempts: number;
    /** Why the last attempt failed. */
    error: string | null;
    /** Its id. */
    id: EntryId;
    /** Its kind. */
    kind: string;
    /** When its next attempt is due. */
    next_at: Timestamp | null;
    /** The node that is running it. */
    node: NodeId | null;
    /** Whether it runs at intervals. Such a job cannot be cancelled. */
    periodic: boolean;
    /** When its first attempt was or is due. */
    since: Timestamp;
    /** Its state. */
    state: JobState;
};

/** One kind of background work. */
export type JobKind = {
    /** What the responding node has finished since it started. */
    done_total: number;
    /** Why it is failing, if it is. */
    error: string | null;
    /** Its failed attempts since then. */
    failed_total: number;
    /** Stored jobs that were given up, and can be retried. */
    given_up: number;
    /** What it has given up since then. */
    given_up_total: number;
    /** Its name. */
    kind: string;
    /** For how many seconds the oldest of that has waited. */
    oldest_s: number;
    /** How the responding node runs it; null if that node does not. */
    shape: JobShape | null;
    /** What is due and not done in the cluster; for a follower of the log, the events that this node is behind. */
    waiting: number;
};

/** All kinds of background work. */
export type JobKinds = {
    /** The kinds, by name. */
    kinds: JobKind[];
};

/** How a kind of work is run. */
export type JobShape = "queue" | "periodic" | "loop";

/** The state of a stored job. */
export type JobState = "scheduled" | "waiting" | "running" | "retrying" | "given_up";

/** A token, without its secret. */
export type JoinTokenFacts = {
    /** Whether it can still be used. */
    admits: boolean;
    /** When it expires. */
    expires_at: Timestamp;
    /** Its public half. */
    id: string;
    /** The role that its holders may take. */
    role: TokenRole;
    /** How many nodes it may still admit. */
    uses_left: number;
};

/** The result of joining or of accepting an invite. */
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
    /** The time of the snapshot. */
    cut: Timestamp;
    /** Its file, on the machine of the node that made it. */
    file: string;
    /** The node. */
    node: NodeId;
};

/** `POST /v1/admin/users/{id}/disable` and `…/demote`. */
export type Leave = {
    /** The successor, by id or name. Takes over the account's communities, and the installation if it has no other owner. */
    successor?: string | undefined;
};

/** One reason, with the lines it is about. */
export type LeftOut = {
    /** How many lines. */
    count: number;
    /** The first few line numbers; empty if the reason concerns a room's name. */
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

/** What a page says about itself. */
export type LinkPreview = {
    /** A description; may be empty. */
    description: string;
    /** A small picture, as a `data:` address. */
    image: string | null;
    /** The host that answered. */
    site: string;
    /** The title. */
    title: string;
    /** The link. */
    url: string;
};

/** An account at a provider through which one signs in. */
export type LinkedIdentity = {
    /** What the provider calls the account. */
    account: string;
    /** When it was linked. */
    created_at: Timestamp;
    /** Its id here. */
    id: string;
    /** The provider's label, or its issuer if it is no longer configured. */
    provider: string;
};

/** How a community, or the list of conversations, differs from what the client has. */
export type ListChange = {
    /** All its stored categories, if any has changed. Empty for a user who manages neither rooms nor roles. */
    categories?: Category[];
    /** The community; null for the conversations. */
    community: CommunityId | null;
    /** Names the list as it is after this change. */
    cursor: string;
    /** The community itself, if it has changed. */
    details?: CommunityDetails;
    /** How many members the community has. It is sent with the answer and with a whole list. */
    member_count?: number;
    /** Rooms that were deleted, or that the user does not see any more. */
    removed?: RoomId[];
    /** All its roles, if any has changed. */
    roles?: Role[];
    /** Rooms that are new to the user or have changed. */
    rooms?: ListedRoom[];
    /** Whether this is the whole list, which replaces what the client has. */
    whole?: boolean;
};

/** A room in a list: what [`crate::room::Room`] has, without what changes with every event. */
export type ListedRoom = {
    /** Whether it is closed to new messages. */
    archived: boolean;
    /** Seconds without a message after which its threads are listed as archived. */
    auto_archive_s?: number;
    /** The category it is listed under. */
    category: string | null;
    /** When it was created. */
    created_at: Timestamp;
    /** Whether the user has declined that request. */
    declined?: boolean;
    /** Its id. */
    id: RoomId;
    /** What it is for. */
    kind: RoomKind;
    /** Whether links in its messages get previews. */
    link_previews?: boolean;
    /** Its name; empty for a conversation that has none. */
    name: string;
    /** Everyone in a conversation, the user included. */
    people?: UserId[];
    /** The user's permissions in it. */
    permissions: string;
    /** Its place in the list, from 0. */
    position: number;
    /** Whether only its own members see it. */
    private: boolean;
    /** Whether it is marked as readable on the web. */
    published: boolean;
    /** Whether a stranger began this conversation, and the user has not accepted it. */
    request?: boolean;
    /** Whether a forum's posts need a tag. */
    require_tag?: boolean;
    /** Whether an overwrite hides it from members without a role. */
    restricted?: boolean;
    /** Days after which its messages are removed, 0 for never; as in the community when absent. */
    retention_days?: number;
    /** Seconds a member waits between two sends; 0 for none. */
    slow_mode_s: number;
    /** The tags that a forum offers. */
    tags?: string[];
    /** Its topic. */
    topic: string;
};

/** A thread in a list. */
export type ListedThread = {
    /** When its newest message was sent, or else when it was started. */
    active_at: Timestamp;
    /** Whether the caller follows it. */
    following: boolean;
    /** Its newest message that is not deleted; absent without the right `history`. */
    last_reply?: Message;
    /** The message that it was started from, with the number of replies; null without the right `history`. */
    message: Message | null;
    /** How many messages of others the caller has not read, at most 99; absent if there is none. */
    new_replies?: number;
    /** The newest seq that the caller has read. */
    read: Seq;
    /** The thread's room, whose name is its title. */
    room: Room;
    /** Whether it has messages of others that the caller has not read. */
    unread: boolean;
};

/** The levels of a node's log. */
export type LogLevel = {
    /** The levels that the node started with, which a restart restores. */
    configured: string;
    /** The current levels by module. */
    filter: string;
};

/** `POST /v1/auth/login`. */
export type Login = {
    /** The account's name. */
    name: string;
    /** Its password. */
    password: string;
    /** A one-time code or a recovery code, if the account has a second factor. */
    totp?: string | undefined;
};

/** The form of a back-channel logout. */
export type LogoutForm = {
    logout_token: string;
};

/** A bot with its credentials, which are shown once. */
export type MadeBot = Bot & {
    /** Its token for the API and the WebSocket. */
    access_token: string;
    /** When the token expires. */
    expires_at: Timestamp;
    /** The key of the signatures on commands that are sent to an address, `whsec_…`. */
    secret: string;
};

/** A new token, shown only once. */
export type MadeJoinToken = {
    /** Its public half. */
    id: string;
    /** The complete token, for `hubbub join --token`. */
    token: string;
};

/** A token that was made just now. */
export type MadeToken = Token & {
    /** For `Authorization: Bearer` and `identify`; it is shown only once. */
    access_token: string;
};

/** A new webhook, with its secret, which is shown once. */
export type MadeWebhook = Webhook & {
    /** Where to post to an incoming webhook, on any node. */
    path: string | null;
    /** Incoming: the last part of `path`. Outgoing: the key of its signatures, `whsec_…`. */
    secret: string;
};

/** The language of a mail. */
export type MailLanguage = {
    /** Such as `de`; by default, that of `Accept-Language`. */
    language?: string | undefined;
};

/** `GET /v1/users/@me/mail`. */
export type MailSettings = {
    /** Whether the server sends mail. */
    available: boolean;
    /** Whether the account's address is confirmed. */
    confirmed: boolean;
    /** Whether it gets digests. */
    digests: boolean;
};

/** The token of a link in a mail. */
export type MailToken = {
    /** What follows the dot in the link's fragment. */
    token: Secret;
};

/** `PUT /v1/rooms/{r}/unread`. */
export type MarkUnread = {
    /** The first message that is to look unread. */
    seq: Seq;
};

/** One's own account. */
export type Me = User & {
    /** One's mail address. */
    email: string | null;
    /** Whether one has chosen to be invisible, which lasts until another status is chosen. */
    invisible?: boolean;
    /** Whether one owns this installation. */
    owner: boolean;
    /** Whether pages of published rooms call one "a member". */
    unnamed_on_web: boolean;
};

/** A member of a community or room. */
export type Member = {
    /** True for an author of an imported archive, who cannot sign in; absent otherwise. */
    imported?: boolean;
    /** When the member joined, for a community. */
    joined_at?: Timestamp;
    /** The name that is shown in this community in place of the display name. */
    nickname?: string;
    /** Permissions that the member has personally, besides those of roles; absent if there are none. */
    personal_permissions?: string;
    /** Roles held. */
    roles: string[];
    /** The end of the member's timeout; absent if there is none. */
    timed_out_until?: Timestamp;
    /** Who. */
    user: User;
};

/** What is done to several members. */
export type MemberAction = "ban" | "kick" | "timeout" | "add_role" | "remove_role";

/** The outcome for each of several members. */
export type MemberActionResults = {
    /** Those for whom the action succeeded. */
    done: UserId[];
    /** The others. */
    refused: RefusedMember[];
};

/** `POST /v1/communities/{c}/member-actions`. */
export type MemberActions = {
    /** What to do. */
    action: MemberAction;
    /** For a ban: whether to uphold all open reports about them. */
    close_reports?: boolean | undefined;
    /** The length of the timeout or ban, in seconds. */
    for_s?: number | undefined;
    /** For a ban: deletes their messages of the last so many seconds, in the background. */
    purge_s?: number | undefined;
    /** The reason, for the audit log; at most 512 characters. */
    reason?: string | undefined;
    /** The role to give or take. */
    role?: RoleId | undefined;
    /** From 1 to 100 users. */
    users: UserId[];
};

/** A heading of a member list. */
export type MemberGroup = {
    /** How many members are listed under it. */
    count: number;
    /** The role; null for the members who have no role that is listed separately. */
    role: RoleId | null;
};

/** An entry in a member's history, as moderators see it. */
export type MemberRecord = {
    /** When the member acknowledged a warning. */
    acknowledged_at?: Timestamp;
    /** The moderator; null for automod. */
    by: UserId | null;
    /** When it was made. */
    created_at: Timestamp;
    /** Its id. */
    id: EntryId;
    /** What it is. */
    kind: MemberRecordKind;
    /** The text of a note or warning, or the reason that was given. */
    text: string | null;
};

/** What an entry in a member's history is. */
export type MemberRecordKind = "note" | "warning" | "timeout" | "kick" | "ban" | "unban";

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
    /** The role that it may take. */
    role: TokenRole;
    /** How many shards it orders. */
    shards: number;
    /** Milliseconds since the responding node last heard from it. */
    silence_ms: number | null;
    /** Whether it is a standby: it follows the voters' decisions so that it can replace a lost voter. */
    stands_by: boolean;
    /** `joining`, `up`, `draining` or `down`. */
    state: string;
    /** Whether its store accepted writes at its last report; only the leader knows. */
    storage_ok: boolean | null;
    /** The newest format it supports. */
    version_max: number;
    /** The oldest format it supports. */
    version_min: number;
    /** Whether it votes. */
    votes: boolean;
    /** Its failure zone. */
    zone: string;
};

/** A part of a room's member list. */
export type MemberWindow = {
    /** All groups that have members, in the order of the list. */
    groups: MemberGroup[];
    /** The members from the position that was asked for on. */
    members: Member[];
    /** How many people can see the room. */
    total: number;
};

/** Whom a mention that begins with a prefix may mean. */
export type MentionSuggestions = {
    /** Roles that the caller may mention there. */
    roles: Role[];
    /** People who can see the room, by name. */
    users: User[];
};

/** Whom a text mentions, as the server read it. */
export type Mentions = {
    /** `@everyone` or `@here`. */
    everyone: boolean;
    /** Whether that is only `@here`, which means the members who are connected. */
    here?: boolean;
    /** `<@&ID>`, likewise. */
    roles: string[];
    /** `<@ID>`, in order of first appearance, at most 50. */
    users: UserId[];
};

/** A message as returned by history. */
export type Message = {
    /** In a thread: whether a copy appears in the thread's parent room. */
    also_to_room?: boolean;
    /** Its author. */
    by: UserId;
    /** Whether it was deleted. */
    deleted: boolean;
    /** When it was last edited. */
    edited_at: Timestamp | null;
    /** Its files. */
    files: Attachment[];
    /** How many files have left it; absent if none has. */
    files_removed?: number;
    /** The message whose text it repeats. */
    forwarded?: Forwarded;
    /** Its origin, if it was imported from an archive. */
    imported?: Imported;
    /** The author's key. */
    key: string | null;
    /** Whom it mentions. */
    mentions: Mentions;
    /** Where it was before, if it was moved here. */
    moved?: Moved;
    /** Where it is now, if it was deleted by a move. */
    moved_to?: MovedMessage;
    /** Whether it is pinned. */
    pinned: boolean;
    /** Its poll; the text is the question. */
    poll?: PollResults;
    /** Reactions, in order of first use. */
    reactions: ReactionSummary[];
    /** The message it replies to. */
    reply_to: Seq | null;
    /** The room. */
    room: RoomId;
    /** Its position in the room. */
    seq: Seq;
    /** The current text; empty when deleted. */
    text: string;
    /** The thread started from it. */
    thread: ThreadSummary | null;
    /** When it was sent. */
    ts: Timestamp;
};

/** The content of `message.created`. */
export type MessageContent = {
    /** In a thread: whether a copy appears in the thread's parent room. */
    also_to_room?: boolean;
    /** Its files. */
    files: Attachment[];
    /** The message whose text it repeats. */
    forwarded?: Forwarded;
    /** Its origin, if it was imported from an archive. */
    imported?: Imported;
    /** Whom it mentions. */
    mentions: Mentions;
    /** Where it was before, if it was moved here. */
    moved?: Moved;
    /** Its poll; the text is the question. */
    poll?: Poll;
    /** The message it replies to, in the same room. */
    reply_to?: Seq;
    /** The text as it was sent. */
    text: string;
};

/** The old and the new place of a message. */
export type MessageMove = {
    /** Its position in the old room. */
    from: Seq;
    /** Its new room. */
    room: RoomId;
    /** Its position there. */
    seq: Seq;
};

/** A report that waits for a moderator. */
export type ModerationReport = {
    /** When it was made. */
    created_at: Timestamp;
    /** Its id. */
    id: EntryId;
    /** The reporter's words, or the name of the automod rule. */
    reason: string;
    /** Who reported; null for automod. */
    reporter: UserId | null;
    /** The room, if the report is about a message. */
    room: RoomId | null;
    /** The message; null if automod refused it. */
    seq: Seq | null;
    /** The message's current text, or the start of a refused one. Null if it is deleted or the caller may not read the room. */
    text: string | null;
    /** Who is reported. */
    user: UserId;
};

/** `POST /v1/rooms/{r}/moves`. */
export type MoveMessages = {
    /** Moves them even if more people can read them there, or its retention removes them. */
    confirm?: boolean | undefined;
    /** From 1 to 100 messages. They keep the order that they have in their room, and take their threads along. */
    seqs: Seq[];
    /** A room or thread of the same community. */
    to: RoomId;
};

/** Where to move a shard. */
export type MoveShard = {
    /** The node. */
    to: NodeId;
};

/** The origin of a message that was moved from another room. */
export type Moved = {
    /** Who moved it. */
    by: UserId;
    /** When it was last edited before the move. */
    edited_at?: Timestamp;
    /** The room that it was in. */
    room: RoomId;
    /** Its position in that room. */
    seq: Seq;
    /** When it was written. */
    ts: Timestamp;
};

/** Where a moved or imported message is now. */
export type MovedMessage = {
    /** Its room. */
    room: RoomId;
    /** Its position in that room. */
    seq: Seq;
};

/** The result of a move. */
export type Moves = {
    /** The messages in order, without any that were deleted during the move. */
    moved: MessageMove[];
};

/** A room and its community. */
export type NamedRoom = {
    /** Its community. */
    community: CommunityId;
    /** The community's name. */
    community_name: string;
    /** Its name. */
    name: string;
    /** The room. */
    room: RoomId;
};

/** A community, a room with its threads, or a person. */
export type NamedUsage = Usage & {
    /** The name of a room's community. */
    community?: string;
    /** Its id. */
    id: string;
    /** Its name. */
    name: string;
};

/** A line to send, with its names resolved. */
export type New = {
    /** The message it replies to, if that is stored here. */
    answers: unknown[] | null;
    /** Its author. */
    by: UserId;
    /** The name that its keys are derived from. */
    name: string;
    /** Its number. */
    number: number;
    /** The user for each of its reactions; none for an anonymous reaction. */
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
    /** The time of the snapshot. */
    cut: Timestamp;
    /** Its file. */
    file: string;
};

/** `POST /v1/communities/{c}/claim-links`. */
export type NewClaimLinks = {
    /** Where to continue: `next` from the previous page. */
    cursor?: string | undefined;
    /** Makes links only for people with an address, and mails them in this language, such as `en`. */
    mail?: string | undefined;
    /** One person. Without it, a page of all who are unclaimed and neither bots nor deactivated. */
    person?: UserId | undefined;
};

/** `POST /v1/communities/{c}/claim-requests`. */
export type NewClaimRequest = {
    /** Anything that helps the owner decide, in at most 512 characters. */
    note?: string | undefined;
    /** The imported person whom the caller claims to be. */
    person: UserId;
};

/** `POST /v1/auth/passkeys`: the browser's response, with bytes in base64url. */
export type NewPasskey = {
    /** Its `attestationObject`. */
    attestation: string;
    /** Its `clientDataJSON`. */
    client_data: string;
    /** What to call it. */
    name: string;
};

/** A poll as its author asks for it. */
export type NewPoll = {
    /** From 2 to 10 different answers, each of 1–100 characters. */
    answers: string[];
    /** Seconds until it closes, at most 32 days; a day when absent. */
    for_s: number | null;
    /** Whether a voter may choose several answers. */
    multiple?: boolean;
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
    /** The new owner, by id or name. Added as a member if necessary. */
    user: string;
};

/** A node of the installation. */
export type Node = Standing & {
    /** Its number. */
    node: NodeId;
    /** Whether it is the responding node. */
    this: boolean;
};

/** A node of the cluster; the single node of an embedded store is 1. */
export type NodeId = number;

/** The nodes. */
export type Nodes = {
    /** The nodes that responded, sorted by number. */
    items: Node[];
    /** Always null: all nodes are returned on one page. */
    next: string | null;
    /** Nodes that did not respond within 1.5 s. Members that are down are not queried. */
    silent: NodeId[];
};

/** Which messages of a room notify a user. */
export type NotificationLevel = "all" | "mentions" | "none";

/** A user's notification settings for all communities. They are also stored, so a new field needs a default. */
export type NotificationSettings = {
    /** At most 30 words or phrases that count as a mention, in any case. */
    keywords?: string[] | undefined;
    /** The time of day in which nothing is pushed. */
    quiet_hours?: QuietHours | undefined;
};

/** Why a user is notified. */
export type NotifyReason = "mention" | "reply" | "dm" | "keyword";

/** Something that will not come along. */
export type Omission = {
    /** How often. */
    count: number;
    /** The first few files, lines or ids. */
    places: string[];
    /** What, and why. */
    why: string;
};

/** An item of `GET /v1/directory`. */
export type OpenCommunity = Community & {
    /** Whether the caller is a member. */
    joined: boolean;
};

/** Permissions that a role or member gains and loses in one room. */
export type Overwrite = {
    /** Permissions gained. */
    allow: string;
    /** Permissions lost; none of them is in `allow`. */
    deny: string;
    /** The role or the user. */
    id: SubjectId;
    /** Which of the two it is. */
    kind: SubjectKind;
};

/** A community and its owner. */
export type OwnedCommunity = {
    /** Its id. */
    id: CommunityId;
    /** Its name. */
    name: string;
    /** Who owns it. */
    owner: User;
};

/** The message a thread was started from. */
export type Parent = {
    /** The room of the message. */
    room: RoomId;
    /** Its position in that room. */
    seq: Seq;
};

/** A passkey. */
export type Passkey = {
    /** When it was added. */
    created_at: Timestamp;
    /** Its id here. */
    id: string;
    /** What its owner calls it. */
    name: string;
    /** When it was last used. */
    used_at: Timestamp;
};

/** `POST /v1/auth/passkeys/sign-in`: the browser's response, with bytes in base64url. */
export type PasskeyAssertion = {
    /** Its `authenticatorData`. */
    authenticator_data: string;
    /** Its `clientDataJSON`. */
    client_data: string;
    /** Its `rawId`. */
    id: string;
    /** Its `signature`. */
    signature: Secret;
};

/** What the browser needs to create or use a passkey. Bytes are in base64url. */
export type PasskeyChallenge = {
    /** Valid once, for five minutes. */
    challenge: string;
    /** The credential ids that the account has already. */
    exclude: string[];
    /** The relying party's id. */
    rp_id: string;
    /** The account's handle; empty when signing in. */
    user_handle: string;
};

/** An account whose password was reset. */
export type PasswordReset = Account & {
    /** When it expires. */
    expires_at: Timestamp;
    /** The one-time password, unless a password was given. It is shown only once. */
    one_time_password: string;
    /** The path, on any node, of the page where the user chooses a new password. */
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

/** A poll in `message.created`. */
export type Poll = {
    /** Its answers, which votes name by position, from 0. */
    answers: string[];
    /** From when on it takes no more votes. */
    closes_at: Timestamp;
    /** Whether a voter may choose several answers. */
    multiple: boolean;
};

/** A poll with its counts, as one user sees it. */
export type PollResults = {
    /** Its answers. */
    answers: string[];
    /** From when on it takes no more votes. */
    closes_at: Timestamp;
    /** The votes for each answer. */
    counts: number[];
    /** The answers that the caller has chosen. */
    mine: number[];
    /** Whether a voter may choose several answers. */
    multiple: boolean;
    /** How many people have voted. */
    voters: number;
};

/** `POST /v1/rooms/{r}/messages`; the key comes in the header `Idempotency-Key`. */
export type PostMessage = {
    /** In a thread: whether a copy appears in the thread's parent room. */
    also_to_room?: boolean | undefined;
    /** Ids of files. */
    files?: string[] | undefined;
    /** Makes it a poll, with the text as its question. */
    poll?: NewPoll | undefined;
    /** The message it answers. */
    reply_to?: Seq | undefined;
    /** The text, which may be empty if there are files. */
    text: string;
};

/** A user's account and choices, as the routes below `/v1/users/@me` have them. A list of more than 1,000 entries is null, and has to be read from its route. */
export type Preferences = {
    /** The blocked users. */
    blocks: UserId[] | null;
    /** Names these contents. */
    cursor: string;
    /** The drafts; null if there are 25 or more, or their texts exceed 16 KiB. */
    drafts: Draft[] | null;
    /** The 25 followed threads that were active last, by id. */
    followed_threads: RoomId[];
    /** Whether `GET /v1/users/@me/warnings` has any. */
    has_warnings?: boolean;
    /** The account. */
    me: Me;
    /** The chosen notification levels. */
    notification_levels: RoomNotificationLevel[] | null;
    /** Keywords and quiet hours. */
    notification_settings: NotificationSettings;
    /** The rooms that are favourites or marked as unread. */
    room_preferences: RoomPreference[] | null;
};

/** The presence of one user, as others see it. */
export type Presence = {
    /** An emoji beside it. */
    emoji?: Emoji;
    /** `online`, `idle`, `dnd` or `offline`. */
    status: Status;
    /** The user's custom status text. */
    text?: string;
    /** Who. */
    user: UserId;
};

/** What an import would bring. */
export type Preview = {
    /** Direct and group conversations. */
    conversations: number;
    /** Days with a message. */
    days: number;
    /** Custom emoji. */
    emoji: number;
    /** The size of all contained files and pictures. */
    file_bytes: number;
    /** Files of messages that the export contains. */
    files: number;
    /** The first of them, as `2024-03-30`. */
    first_day: string | null;
    /** What the export is, such as `Slack`. */
    format: string;
    /** The last of them. */
    last_day: string | null;
    /** What will not come along. */
    left_out: Omission[];
    /** Messages, with replies in threads and notices such as joins. */
    messages: number;
    /** The community's name in the export, or else the file's. */
    name: string;
    /** People, with bots. */
    people: number;
    /** Reactions. */
    reactions: number;
    /** The rooms, without conversations. */
    rooms: RoomPreview[];
    /** What to decide before importing. */
    warnings: string[];
};

/** Counts of an import. */
export type Progress = {
    /** Raw bytes read from the archive. */
    bytes: number;
    /** Existing messages and rooms that were updated to match the archive. */
    changed?: number;
    /** What was not imported; reported at the end. */
    left_out?: LeftOut[];
    /** Lines processed. */
    lines: number;
    /** Messages stored. */
    messages: number;
    /** Rooms created. */
    rooms: number;
    /** Messages that were already stored. */
    skipped: number;
    /** Threads started. */
    threads: number;
    /** Thread titles set. */
    titles: number;
    /** Accounts created. */
    users: number;
};

/** `POST /v1/auth/oidc/{provider}/link`. */
export type ProviderLink = {
    /** Where the browser goes next. */
    url: Secret;
};

/** Any push other than a room event. */
export type Push = {
    ev: "hello";
    heartbeat_ms: number;
    limits: Limits;
    node: string;
    protocol: number;
    /** When the store was last restored from a backup. A client that last saw a different time discards its cached state. */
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
    changed?: UserId[];
    ev: "members";
    joined: UserId[];
    left: UserId[];
    room: RoomId;
} | {
    community: CommunityId;
    ev: "nickname";
    nickname: string | null;
    user: UserId;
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
    until?: Timestamp;
} | {
    ev: "thread";
    room: RoomId;
    seq: Seq;
} | {
    ev: "reminder";
    room: RoomId;
    seq: Seq;
} | {
    ev: "draft";
    room: RoomId;
    text: string;
    updated_at: Timestamp;
} | {
    ev: "file";
    file: File;
} | {
    command: CommandUse;
    ev: "command";
} | {
    bot: UserId;
    ev: "command_answer";
    name: string;
    room: RoomId;
    text: string;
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
} | Synced & {
    ev: "sync";
};

/** The keys that messages for a browser are encrypted with, in base64url. */
export type PushKeys = {
    /** Its authentication secret. */
    auth: string;
    /** Its public P-256 key. */
    p256dh: string;
};

/** `GET /v1/push`. */
export type PushStatus = {
    /** The installation's `applicationServerKey`, in base64url. */
    public_key: string;
    /** Whether the caller's device has a subscription. */
    subscribed: boolean;
};

/** The result of `POST /v1/push/test`. */
export type PushTest = {
    /** Whether the push service has accepted the message. */
    accepted: boolean;
    /** If not: what went wrong, and what to do. */
    problem: string | null;
};

/** `PUT /v1/communities/{c}/commands/{name}`. */
export type PutCommand = {
    /** What it does, in at most 100 characters. */
    description?: string | undefined;
    /** Where to send each use. Without it, the bot gets a `command` push. */
    url?: string | undefined;
};

/** A span of each day, which may include midnight. */
export type QuietHours = {
    /** Its start, such as `22:00`. */
    from: string;
    /** Its end, such as `07:30`. */
    to: string;
    /** The time zone, such as `Europe/Berlin`. */
    zone: string;
};

/** Raid mode: while it is on, nobody joins and newcomers may only read. */
export type RaidMode = {
    /** Members without a role who joined after this time are newcomers. */
    joined_after: Timestamp | null;
    /** When it ends; null while it is off. */
    until: Timestamp | null;
};

/** One emoji on a message, as `me` sees it. */
export type ReactionSummary = {
    /** How many people. */
    count: number;
    /** The emoji. */
    emoji: Emoji;
    /** Whether the caller is one of them. */
    me: boolean;
};

/** `POST /v1/admin/import/upload/read`. */
export type ReadImport = {
    /** The community to import into; it is created if necessary. Without one there is only a preview. */
    community?: string | undefined;
    /** The first day of an IRC log that has no dates. */
    date?: string | undefined;
    /** Rooms and categories to make private. */
    private?: string[] | undefined;
};

/** How far the user has read a room. */
export type ReadMarker = {
    /** Unread mentions of the user. */
    mentions: number;
    /** The newest seq the user has read. */
    read: Seq;
};

/** Codes that each replace a second factor once. They are shown only here. */
export type RecoveryCodes = {
    /** The codes; empty if the account keeps those that it has. */
    recovery_codes: Secret[];
};

/** `POST /v1/auth/refresh`. */
export type Refresh = {
    /** The refresh token; the web client sends it in a cookie instead. */
    refresh_token?: string | undefined;
};

/** A documented error response, as opposed to a server failure. */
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
    /** The id of the request's trace, if the node exports traces. */
    trace_id?: string;
};

/** Why an action failed for one member. */
export type RefusedMember = {
    /** The error that a request for this member alone would have got. */
    code: ErrorCode;
    /** Its message. */
    message: string;
    /** The member. */
    user: UserId;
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

/** `POST /v1/claims/register`. */
export type RegisterByClaim = {
    /** The name of the new account. */
    name: string;
    /** Its password. */
    password: string;
    /** What follows the `#` of the link. */
    token: string;
};

/** Who may make an account. */
export type Registration = "open" | "invite" | "closed";

/** `POST /v1/communities/{c}/people/{u}/remove`. */
export type RemovePerson = {
    /** Whether to delete their messages. */
    messages?: boolean | undefined;
    /** Whether to remove their name, address and picture. */
    name?: boolean | undefined;
};

/** `POST /v1/admin/files/remove-unused`. */
export type RemoveUnused = {
    /** Whether to count only. */
    dry_run?: boolean | undefined;
    /** For how many seconds a file must have been unused; `files.unused_for` when absent. */
    older_than_s?: number | undefined;
    /** Whether to remove content that the store does not know too, as after an older backup was restored. */
    unknown?: boolean | undefined;
};

/** What was removed. */
export type RemovedFiles = {
    /** Their size. Content that other files share stays in the storage. */
    bytes: number;
    /** Files. */
    files: number;
    /** Objects in the storage that belonged to no file. */
    objects: number;
};

/** `POST /v1/auth/password`: replaces a password, given the account's name and its current or one-time password. */
export type ReplacePassword = {
    /** The account's name. */
    name: string;
    /** At least 10 characters, and different from the current one. */
    new_password: string;
    /** The current password, or the one-time password that an operator handed over. */
    password: string;
    /** A one-time code or a recovery code, if the account has a second factor. */
    totp?: string | undefined;
};

/** One line of the answer to `POST /v1/admin/import`. */
export type Report = {
    /** Still running. */
    progress: Progress;
} | {
    /** Everything is stored. */
    done: Progress;
} | {
    /** The import failed; what it stored is kept. */
    error: Refusal;
};

/** A moderator's verdict on a report. */
export type ReportOutcome = "upheld" | "dismissed";

/** A role that needs a second factor. */
export type RequiringRole = {
    /** The name of its community. */
    community: string;
    /** Its name. */
    role: string;
};

/** `POST /v1/auth/reset`. */
export type ResetByMail = {
    /** The new password. */
    password: Secret;
    /** The token of the link. */
    token: Secret;
    /** A one-time code or a recovery code, if the account has a second factor. */
    totp?: Secret | undefined;
};

/** `POST /v1/admin/users/{id}/reset-password`. */
export type ResetPassword = {
    /** The new password, at least 10 characters. When absent, a one-time password is generated. */
    password?: string | undefined;
};

/** `POST /v1/communities/{c}/reports/{id}/resolve`. */
export type ResolveReport = {
    /** Up to 100 more reports that get the same verdict; those that are not open are skipped. */
    also?: EntryId[] | undefined;
    /** The verdict. */
    outcome: ReportOutcome;
    /** The reason, for the audit log; at most 512 characters. */
    reason?: string | undefined;
};

/** The answer to `resume`. */
export type Resumed = {
    /** Each room's read marker, which other devices may have moved in the meantime. */
    markers?: Record<string, ReadMarker>;
    /** By room. */
    rooms: Record<string, ResumedRoom>;
    /** The session's token. */
    session: string;
    /** Threads with unread mentions of the user, newest first. */
    threads?: RoomState[];
};

/** The result of a `resume` for one room. */
export type ResumedRoom = {
    /** Set when too much was missed, or the cursor was beyond the head: load pages. */
    gap?: boolean;
    /** Its newest seq. */
    head: Seq;
    /** The number of events that will be replayed. */
    replay?: number;
};

/** What a retention would remove now. */
export type RetentionPreview = {
    /** Messages from before this time would go. */
    before: Timestamp;
    /** False if counting took too long: then there are more. */
    complete: boolean;
    /** The size of these files. */
    file_bytes: number;
    /** The files in them. */
    files: number;
    /** How many. */
    messages: number;
};

/** Whether a user has one right, and why. */
export type RightDecision = {
    /** Whether the user has it. */
    allowed: boolean;
    /** The name of the right. */
    right: string;
    /** The role of that rule, if it has one. */
    role: RoleId | null;
    /** The name of that role. */
    role_name: string | null;
    /** The rule that decided. */
    rule: DecidingRule;
};

/** A named set of permissions that members can be given. */
export type Role = {
    /** Its colour, as `#rrggbb`. */
    colour: string | null;
    /** Its id; that of the community for the role of everyone. */
    id: RoleId;
    /** Whether its members have a group of their own in member lists. */
    listed_separately?: boolean;
    /** Whether anyone may mention it, and not only those who may mention everyone. */
    mentionable?: boolean;
    /** Its name. */
    name: string;
    /** Whether it grants its rights only to members with a second factor. */
    needs_second_factor?: boolean;
    /** What it grants. */
    permissions: string;
    /** Its rank: a role manages those with a lower position. The role of everyone has 0. */
    position: number;
    /** Whether members may take and drop it themselves. It then has only permissions of ordinary members, and no rank. */
    self_assignable?: boolean;
};

/** How many members have a role. */
export type RoleCount = {
    /** The number of its members. */
    members: number;
    /** The role. */
    role: RoleId;
};

/** An opaque id: 13 characters of Crockford base32. */
export type RoleId = string;

/** A room, as returned by REST. */
export type Room = {
    /** The reply that was accepted as the answer to this thread's question. */
    answer?: Seq;
    /** Whether it is closed to new messages. */
    archived: boolean;
    /** Seconds without a message after which the room's threads are listed as archived, 0 for never; 7 days when absent. */
    auto_archive_s?: number;
    /** The category it is listed under. */
    category: string | null;
    /** The community it belongs to; none for conversations. */
    community: CommunityId | null;
    /** When it was created. */
    created_at: Timestamp;
    /** Whether the user has declined that request. */
    declined?: boolean;
    /** Who wrote this thread's first message. Given for a single thread, at the latest when that message has expired. */
    first_by?: UserId;
    /** The seq of its newest event; 0 when there is none. */
    head: Seq;
    /** The room's id. */
    id: RoomId;
    /** What it is for. */
    kind: RoomKind;
    /** Whether links in its messages, and in those of its threads, get previews. */
    link_previews?: boolean;
    /** Whether only those who manage threads may write in this thread. */
    locked?: boolean;
    /** Its name; empty for conversations. */
    name: string;
    /** For a thread, the message it was started from. */
    parent: Parent | null;
    /** The caller's permissions in it. Absent if the caller has just lost access to it. */
    permissions?: string;
    /** Its place in the list, from 0. */
    position: number;
    /** Whether only its own members see it. */
    private: boolean;
    /** Whether anyone may read it on the web, as long as its community is open to everybody and it is not archived. */
    published: boolean;
    /** Whether a stranger began this conversation, and the user has not accepted it. */
    request?: boolean;
    /** Whether a forum's posts need a tag. */
    require_tag?: boolean;
    /** Whether an overwrite hides it from members without a role. */
    restricted?: boolean;
    /** Days after which its messages are removed, 0 for never; as in the community when absent. */
    retention_days?: number;
    /** Seconds a member waits between two sends; 0 for none. */
    slow_mode_s: number;
    /** Whether this thread's question has been answered. */
    solved?: boolean;
    /** Of a forum, the tags that it offers; of a post, those that it has. */
    tags?: string[];
    /** Its topic. */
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
    /** The room, or the id of a community for all its rooms. */
    room: RoomId;
    /** When the level ends by itself. */
    until?: Timestamp;
};

/** What a user has chosen for a room. */
export type RoomPreference = {
    /** Whether it is a favourite. */
    favourite: boolean;
    /** The room. */
    room: RoomId;
    /** The message from which on it was marked as unread. */
    unread_from: Seq | null;
};

/** A room in a [`Preview`]. */
export type RoomPreview = {
    /** Its messages. */
    messages: number;
    /** Its name. */
    name: string;
    /** Whether only its members will see it. */
    private: boolean;
};

/** A room and how far the user has read it, as a client is told when it connects. */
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
    /** For a thread, the message it was started from. */
    parent?: Parent;
    /** The newest seq the user has read. */
    read: Seq;
    /** The room. */
    room: RoomId;
};

/** `POST /v1/admin/keys/rotate`. */
export type RotateKeys = {
    /** Refuses the earlier keys at once. Devices renew their tokens; programs need new ones. */
    revoke?: boolean | undefined;
};

/** The result of a rotation. */
export type RotatedKeys = {
    /** The id of the key that signs from now on. */
    kid: string;
};

/** `POST /v1/rooms/{r}/commands`. */
export type RunCommand = {
    /** The command's name, without the slash. */
    name: string;
    /** What follows the name. */
    text?: string | undefined;
};

/** A backup in progress. */
export type RunningBackup = {
    /** Rows written so far. */
    rows: number;
    /** Total rows; 0 until they are counted. */
    rows_total: number;
    /** When it started. */
    since: Timestamp;
};

/** A ban or a timeout. */
export type Sanction = {
    /** The moderator; null for automod, and when the caller is the sanctioned user. */
    by: UserId | null;
    /** When it began. */
    created_at: Timestamp;
    /** The reason that was given. */
    reason: string | null;
    /** When it ends; null for a permanent ban. */
    until: Timestamp | null;
    /** Who is banned or in a timeout. */
    user: User;
};

/** `PUT /v1/users/@me/drafts/{room}`. */
export type SaveDraft = {
    /** The text, at most as long as a message. An empty one removes the draft. */
    text: string;
};

/** `PUT /v1/users/@me/saved/{r}/{seq}`. */
export type SaveMessage = {
    /** When to be reminded of it, at most a year from now. */
    remind_at: Timestamp | null;
};

/** A message that the caller has saved. */
export type SavedMessage = {
    /** The message; null if the caller can no longer read it. */
    message: Message | null;
    /** The time of its reminder, which may have passed. */
    remind_at: Timestamp | null;
    /** Its room. */
    room: RoomId;
    /** When it was saved. */
    saved_at: Timestamp;
    /** Its position in that room. */
    seq: Seq;
};

/** The outcome of a scan. */
export type ScannedFile = {
    /** The file, which is `rejected` if it was infected; null if it is too large to be scanned. */
    file: File | null;
};

/** `PUT /v1/users/@me/scheduled/{key}`. */
export type ScheduleMessage = {
    /** Where to send it. */
    room: RoomId;
    /** When to send it, at most a year from now. */
    send_at: Timestamp;
    /** The text. */
    text: string;
};

/** A message that waits for its time. */
export type ScheduledMessage = {
    /** Why it could not be sent. It then stays until it is scheduled again or deleted. */
    failure: string | null;
    /** The key that it will be sent with. */
    key: string;
    /** Where it will be sent. */
    room: RoomId;
    /** When it will be sent. */
    send_at: Timestamp;
    /** The text. */
    text: string;
};

/** A page of messages that were found. */
export type SearchAnswer = {
    /** Whether all messages that existed at the time of the request were searched. */
    complete: boolean;
    /** Words that no message has, and what was searched for instead. */
    corrections: Correction[];
    /** How many match in which room and by whom, when that was asked for. */
    counts: SearchCounts | null;
    /** Warnings about input that may have been misinterpreted; absent if there are none. */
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

/** A warning about a search that was still carried out. */
export type SearchHint = {
    /** The field of the question that it is about: `zone` or `q`. */
    field: string;
    /** What was done instead, as a sentence. */
    message: string;
};

/** A message that was found. */
export type SearchHit = {
    /** Whether it is the accepted answer of its thread. */
    accepted?: boolean;
    /** The accepted answer of the thread that it began. */
    answer?: AcceptedAnswer;
    /** Its author. */
    by: UserId;
    /** Its files, whose names and descriptions are searched too. */
    files?: Attachment[];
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
    /** Its accepted answer. */
    answer?: Seq;
    /** The message that it grew out of. */
    parent: Parent;
    /** Its room. */
    room: RoomId;
    /** Its title. */
    title: string;
};

/** A text that `Debug` does not show. */
export type Secret = string;

/** Something that happened. */
export type SecurityEvent = {
    /** What, such as `sign_in.password`. */
    action: string;
    /** The client's address; none for a command on the node's machine. */
    address: string | null;
    /** The request's method and path, or what else it concerned. */
    detail: string;
    /** Whether the attempt was refused. */
    refused: boolean;
    /** When. */
    ts: Timestamp;
    /** The account that acted, or that somebody tried to sign in to. */
    user: UserId | null;
};

/** `GET /v1/admin/security-log/verify`. */
export type SecurityLogCheck = {
    /** How many entries were read. */
    entries: number;
    /** The first place where the log was changed. */
    fault: string | null;
    /** The newest of them as `SEQ:HASH`, to be noted elsewhere and given to a later check. */
    head: string | null;
    /** Losses that the log itself records. */
    notices: string[];
};

/** An entry of the security log. */
export type SecurityLogEntry = {
    /** Its content; none if that cannot be read. */
    event: SecurityEvent | null;
    /** Its hash. */
    hash: string;
    /** Its number. */
    seq: number;
};

/** A request for a mail. */
export type SendMail = {
    /** The address. */
    email: string;
    /** Such as `de`; by default, that of `Accept-Language`. */
    language?: string | undefined;
};

/** The answer to `send`. */
export type Sent = {
    /** Set when the key had been used before. */
    repeat?: boolean;
    /** The message's place. */
    seq: Seq;
    /** When it was received. */
    ts: Timestamp;
};

/** An event's position in its room: 1, 2, 3, … without gaps; 0 means before the first. */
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

/** The new log levels. */
export type SetLogLevel = {
    /** Levels by module, such as `info,hubbub_actors=debug`. When absent, the startup levels are restored. */
    filter?: string | undefined;
};

/** `PUT /v1/rooms/{r}/notification-level`. */
export type SetNotificationLevel = {
    /** The new level. */
    level: NotificationLevel;
    /** When the level ends by itself; never when absent. */
    until?: Timestamp | undefined;
};

/** `PUT …/overwrites/{id}`. Allowing and denying nothing removes the overwrite. */
export type SetOverwrite = {
    /** Permissions gained. */
    allow?: string | undefined;
    /** Permissions lost. */
    deny?: string | undefined;
};

/** `PUT /v1/communities/{c}/members/{user}/permissions`. */
export type SetPersonalPermissions = {
    /** What the member may do besides what roles grant. */
    permissions: string;
};

/** The settings that an operator may see: `GET /v1/admin/settings`. */
export type Settings = {
    /** The lifetime of an access token, in seconds. */
    access_ttl_s: number;
    /** Milliseconds between two heartbeats of a client. */
    heartbeat_ms: number;
    /** Address and port for clients. */
    listen: string;
    /** Whether rate limits are on. */
    rate_limits: boolean;
    /** Who may create an account. */
    registration: Registration;
    /** The store's location, without credentials: `sqlite` or the like. */
    store: string;
    /** Whether that listener uses TLS. */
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

/** A shard and the node that orders it. */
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

/** An event's position in its shard's feed, from 1 without gaps. */
export type ShardSeq = number;

/** `GET /v1/auth/methods`: how the caller can sign in. */
export type SignInMethods = {
    /** The linked accounts at providers. */
    identities: LinkedIdentity[];
    /** The passkeys. */
    passkeys: Passkey[];
    /** Whether there is a password. */
    password: boolean;
    /** How many recovery codes are left. */
    recovery_codes: number;
    /** The caller's roles that need a second factor. */
    required_by: RequiringRole[];
    /** Whether an authenticator app is set up. */
    totp: boolean;
};

/** `GET /v1/auth/options`. */
export type SignInOptions = {
    /** Whether the server sends mail. */
    mail: boolean;
    /** The providers that people can sign in through. */
    providers: SignInProvider[];
};

/** A provider that people can sign in through. */
export type SignInProvider = {
    /** Its name on buttons. */
    label: string;
    /** Its name in paths. */
    name: string;
};

/** The result of signing in. */
export type SignedIn = {
    /** A JWT for `Authorization: Bearer` and `identify`. */
    access_token: string;
    /** Seconds the access token is good for. */
    expires_in: number;
    /** Good for one `refresh`. */
    refresh_token: string;
    /** The signed-in account. */
    user: User;
};

/** A signed request that needs no other credentials. */
export type SignedRequest = {
    /** The headers to send. */
    headers: Record<string, string>;
    /** Its method. */
    method: string;
    /** Its address, which may be relative to the node's. */
    url: string;
};

/** A node's self-reported status. Counters start at 0 with the process. */
export type Standing = {
    /** Actor failures. */
    actors_failed: number;
    /** Events it appended. */
    appended: number;
    /** Appends that wait for the store. */
    appends_waiting: number;
    /** The time of the report, by the node's clock. */
    at: Timestamp;
    /** WebSocket connections open. */
    connections: number;
    /** CPU time across all cores, in milliseconds. */
    cpu_ms: number;
    /** Events it handed to connections. */
    delivered: number;
    /** Resident memory in bytes; 0 if the system does not report it. */
    memory_bytes: number;
    /** Rooms in its memory. */
    rooms_active: number;
    /** Client sessions in its memory, connected or not. */
    sessions: number;
    /** How many shards it owns. */
    shards: number;
    /** Uptime in milliseconds; 0 if an older release does not report it. */
    up_ms: number;
    /** Its version. */
    version: string;
};

/** `PUT /v1/communities/{c}/raid-mode`. */
export type StartRaidMode = {
    /** Its length in seconds, at most a day; an hour when absent. */
    for_s?: number | undefined;
    /** Members without a role who joined in the last so many seconds may only read; an hour when absent. */
    newcomers_s?: number | undefined;
    /** The reason, for the audit log; at most 512 characters. */
    reason?: string | undefined;
};

/** The severity of a finding, from best to worst. */
export type State = "ok" | "warning" | "fault";

/** A user's presence status. */
export type Status = "online" | "idle" | "dnd" | "invisible" | "offline";

/** Disk usage. Each list is sorted largest first. */
export type StorageReport = {
    /** Communities. */
    communities: NamedUsage[];
    /** All direct and group conversations together. */
    conversations: Usage;
    /** The logs of deleted rooms and communities. */
    deleted_rooms: Usage;
    /** People, with all files that they have uploaded. */
    people: NamedUsage[];
    /** Rooms of communities. */
    rooms: NamedUsage[];
    /** The size of the database, with indexes and free space inside it. */
    store_bytes: number;
    /** All messages and all files. */
    total: Usage;
};

/** An opaque id: 13 characters of Crockford base32. */
export type SubjectId = string;

/** What the subject of an overwrite is. */
export type SubjectKind = "role" | "member";

/** `PUT /v1/push/subscription`, as a browser's `PushSubscription.toJSON()` has it. */
export type SubscribeToPush = {
    /** The address at the browser's push service. */
    endpoint: string;
    /** Ignored; the push service reports an expired subscription. */
    expirationTime?: number | undefined;
    /** The browser's keys. */
    keys: PushKeys;
};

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

/** One completion. */
export type Suggestion = {
    /** What it is. */
    kind: SuggestionKind;
    /** The text to insert. */
    text: string;
};

/** What a suggestion is. */
export type SuggestionKind = "word" | "filter" | "value" | "person" | "room";

/** Completions for the text at the cursor. */
export type Suggestions = {
    /** The characters that a suggestion replaces: the first, and the one after the last. */
    at: number[];
    /** The suggestions, the best first. */
    items: Suggestion[];
};

/** The faults known to the supervisors. */
export type Supervisors = {
    /** Rooms that failed within the last minute. */
    failing: FailingRoom[];
    /** Users and sessions that have failed since startup; null if their supervisor did not respond. */
    people_failed: number | null;
    /** Shards whose supervisor did not answer. */
    silent: number[];
};

/** The answer to `sync`, and the contents of a `sync` push. */
export type Synced = {
    /** `[head, read, mentions]` by room. A listed room that the answer leaves out has nothing unread. */
    badges: Record<string, number[]>;
    /** Communities that the user does not belong to any more. */
    left: CommunityId[];
    /** In the answer every list; in a push those that have changed. */
    lists: ListChange[];
};

/** What the answer to `sync` also has when the request has the field `preferences`. */
export type SyncedPreferences = {
    /** Left out if they are the ones that the request's cursor names. */
    preferences: Preferences;
    /** Those of the `followed_threads` that have something to read. */
    threads: RoomState[];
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
    /** Its id, which is not a secret. */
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

/** `POST /v1/auth/totp/confirm`. */
export type TotpCode = {
    /** The code that the app shows. */
    code: Secret;
};

/** `POST /v1/auth/totp/enroll`. */
export type TotpEnrollment = {
    /** The key in base32. Codes have six digits, change every 30 s, and use SHA-1. */
    secret: Secret;
    /** The same as an `otpauth:` address, for a QR code. */
    uri: Secret;
};

/** `PATCH /v1/communities/{c}`. */
export type UpdateCommunity = {
    /** The id of a picture that the caller has uploaded; empty for none. */
    avatar?: string | undefined;
    /** A short description. */
    description?: string | undefined;
    /** Its name. */
    name?: string | undefined;
    /** Whether anyone may join. */
    public?: boolean | undefined;
    /** Days after which messages are removed, unless a room has its own; 0 or `null` for never. */
    retention_days?: number | null | undefined;
};

/** `PATCH /v1/files/{id}`. */
export type UpdateFile = {
    /** What it shows; empty for no description. */
    description: string;
};

/** `PATCH /v1/users/@me/mail`. */
export type UpdateMailSettings = {
    /** Whether to get digests. */
    digests?: boolean | undefined;
    /** The language of mails, such as `de`. */
    language?: string | undefined;
};

/** `PATCH /v1/users/@me`. */
export type UpdateMe = {
    /** The id of a picture that the caller has uploaded; empty for none. */
    avatar?: string | undefined;
    /** A few lines about oneself, at most 300 characters; empty for none. */
    bio?: string | undefined;
    /** The current password. */
    current_password?: string | undefined;
    /** The name that is shown. */
    display?: string | undefined;
    /** A mail address; empty to forget it. */
    email?: string | undefined;
    /** Whether one's other sessions go on after the password is changed; they end otherwise. */
    keep_sessions?: boolean | undefined;
    /** A new password; `current_password` must come with it. */
    password?: string | undefined;
    /** One's pronouns, at most 40 characters; empty for none. */
    pronouns?: string | undefined;
    /** An IANA time zone such as `Europe/Berlin`; empty for none. */
    time_zone?: string | undefined;
    /** Whether pages of published rooms call one "a member". */
    unnamed_on_web?: boolean | undefined;
};

/** `PATCH /v1/communities/{c}/members/{user}`. */
export type UpdateMember = {
    /** The member's name in this community, at most 100 characters; empty or `null` for none. */
    nickname?: string | null | undefined;
};

/** `PATCH /v1/communities/{c}/roles/{role}`. Of the role of everyone, only the permissions can be changed. */
export type UpdateRole = {
    /** Its colour, as `#rrggbb`; empty for none. */
    colour?: string | undefined;
    /** Whether its members have a group of their own in member lists. */
    listed_separately?: boolean | undefined;
    /** Whether anyone may mention it. */
    mentionable?: boolean | undefined;
    /** Its name. */
    name?: string | undefined;
    /** Whether it grants its rights only to members with a second factor. Only the owner changes this. */
    needs_second_factor?: boolean | undefined;
    /** What it grants. */
    permissions?: string | undefined;
    /** Its rank, from 1. */
    position?: number | undefined;
    /** Whether members may take and drop it themselves. It then has only permissions of ordinary members, and no rank. */
    self_assignable?: boolean | undefined;
};

/** `PATCH /v1/rooms/{r}`. */
export type UpdateRoom = {
    /** The reply that answers this thread's question, which marks it as solved; `null` takes both back. */
    answer?: Seq | undefined;
    /** Whether it takes no more messages. */
    archived?: boolean | undefined;
    /** Seconds without a message after which the room's threads are listed as archived, at most a year; 0 for never. */
    auto_archive_s?: number | undefined;
    /** The category it is listed under; empty for none. */
    category?: string | undefined;
    /** Whether links in its messages, and in those of its threads, get previews. */
    link_previews?: boolean | undefined;
    /** Whether only those who manage threads may write in this thread. */
    locked?: boolean | undefined;
    /** Its name. */
    name?: string | undefined;
    /** Its place in the list, from 0. */
    position?: number | undefined;
    /** Whether only its own members see it. */
    private?: boolean | undefined;
    /** Whether anyone may read it on the web; only the community's owner can allow it. */
    published?: boolean | undefined;
    /** Whether a forum's posts need a tag. */
    require_tag?: boolean | undefined;
    /** Days after which its messages and those of its threads are removed; 0 for never, `null` for as in the community. */
    retention_days?: number | null | undefined;
    /** Seconds a member waits between two sends, at most 21,600; 0 for none. */
    slow_mode_s?: number | undefined;
    /** Whether this thread's question has been answered. */
    solved?: boolean | undefined;
    /** Of a forum, the tags that it offers, at most 20; of a post, at most 5 of those. */
    tags?: string[] | undefined;
    /** A line about it. */
    topic?: string | undefined;
};

/** `PATCH /v1/communities/{c}/webhooks/{id}`: pauses or resumes an outgoing webhook, or takes any over whose creator is gone. */
export type UpdateWebhook = {
    /** Whether it is paused. Events during a pause are not sent later. */
    paused: boolean;
};

/** A webhook after a change. */
export type UpdatedWebhook = Webhook & {
    /** The new address of an incoming webhook that was taken over, which is shown once. */
    path: string;
};

/** One part of an upload. */
export type UploadPart = {
    /** Where in the file it starts. */
    offset: number;
    /** Its size in bytes. */
    size: number;
    /** The request that takes it. */
    upload: SignedRequest;
};

/** Where to send a file's bytes: all at once, or in parts. */
export type UploadSlot = {
    /** When the signatures expire. */
    expires_at: Timestamp;
    /** The file. */
    id: FileId;
    /** For a file above 8 MiB, the parts that have not arrived yet. They may be sent in any order. */
    parts?: UploadPart[];
    /** The request that takes the whole file. */
    upload: SignedRequest;
};

/** Storage used. */
export type Usage = {
    /** Their bytes as uploaded. Equal files are stored once, and count each time. */
    file_bytes: number;
    /** Files. */
    files: number;
    /** The bytes of all events, without indexes. */
    message_bytes: number;
    /** Messages in the store, deleted ones included. */
    messages: number;
};

/** An account as others see it. */
export type User = {
    /** File id of a picture. */
    avatar: string | null;
    /** What the person says about themselves. Like `pronouns` and `time_zone`, it is never in a list, and only for callers who share a community or conversation with them. */
    bio?: string;
    /** Whether it is a bot or a webhook. */
    bot?: boolean;
    /** When it was made. */
    created_at: Timestamp;
    /** The name that is shown. */
    display: string;
    /** Its id. */
    id: UserId;
    /** Whether it is an author of an imported archive, who cannot sign in. */
    imported?: boolean;
    /** Its unique name. */
    name: string;
    /** The caller's communities in which somebody else's name looks the same, so that `name` should be shown too. Absent for the caller's own account. */
    namesake_in?: CommunityId[];
    /** Its nicknames by community, in those that the caller belongs to. */
    nicknames?: Record<string, string>;
    /** Their pronouns. */
    pronouns?: string;
    /** The caller's communities that it owns, manages or moderates. Absent for the caller's own account. */
    staff_in?: CommunityId[];
    /** Their IANA time zone. */
    time_zone?: string;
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

/** A node whose membership has ended because it was absent. */
export type VanishedNode = {
    /** Where other nodes reached it. */
    address: string;
    /** Its name. */
    name: string;
    /** The number that it had. */
    node: NodeId;
    /** When it was first missed. */
    since: Timestamp | null;
};

/** What a player shows of a voice message before it loads the audio, as the recording client measured it. */
export type Voice = {
    /** Its length, at most 20 minutes. */
    duration_ms: number;
    /** Its loudness over time: at most 64 values from 0 to 255. */
    waveform: number[];
};

/** `PUT /v1/rooms/{r}/messages/{seq}/vote`. */
export type Vote = {
    /** The positions of the chosen answers, from 0; none withdraws the vote. */
    answers: number[];
};

/** A warning as the member sees it, without the moderator. */
export type Warning = {
    /** The community whose moderators gave it. */
    community: CommunityId;
    /** When it was given. */
    created_at: Timestamp;
    /** Its id. */
    id: EntryId;
    /** Their words. */
    text: string;
};

/** A webhook. An incoming one has a `room`, an outgoing one a `url`. */
export type Webhook = {
    /** Who created it. An outgoing webhook gets only events that this member can read. */
    by: UserId;
    /** When. */
    created_at: Timestamp;
    /** Which events it sends. */
    filter: WebhookFilter | null;
    /** Its id; for an incoming webhook, also that of the account that it writes as. */
    id: EntryId;
    /** Its name. */
    name: string;
    /** Why it is paused. */
    paused: string | null;
    /** The room that it writes to. */
    room: RoomId | null;
    /** Where it sends events. */
    url: string | null;
};

/** One event on its way to an outgoing webhook. */
export type WebhookDelivery = {
    /** Attempts so far. */
    attempts: number;
    /** When it happened. */
    created_at: Timestamp;
    /** Why the last attempt failed. */
    error: string | null;
    /** Its type. */
    event: string;
    /** Its id: the header `webhook-id` of every attempt. */
    id: EntryId;
    /** When the next attempt is due. */
    next_at: Timestamp | null;
    /** The event's room. */
    room: RoomId;
    /** Its position in that room. */
    seq: Seq;
    /** Its state. */
    state: DeliveryState;
    /** The HTTP status of the last attempt. */
    status: number | null;
};

/** Which events an outgoing webhook sends. An empty list allows all. */
export type WebhookFilter = {
    /** Types of events, such as `message.created`. */
    events: string[];
    /** Rooms, with their threads. */
    rooms: RoomId[];
    /** A new or edited message must contain one of these, in any case. */
    words: string[];
};

/** `PUT /v1/communities/{c}/welcome`. */
export type Welcome = {
    /** At most 5 rooms to begin with. */
    rooms?: RoomId[] | undefined;
    /** At most 20 rules of up to 512 characters. Whoever joins from now on must accept them before writing. */
    rules?: string[] | undefined;
    /** A greeting in Markdown, at most 4,000 characters. */
    text?: string | undefined;
};

/** The welcome page as the caller sees it. */
export type WelcomePage = {
    /** Whether the caller may only read until accepting the rules. */
    must_accept: boolean;
    /** Those of the suggested rooms that the caller can see. */
    rooms: RoomId[];
    /** The rules. */
    rules: string[];
    /** The greeting. */
    text: string;
};

/** The status of an operation. */
export type WishView = {
    /** Whether it has finished. If not, it continues, and repeating the request waits for it. */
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
    /** A message was deleted, or moved to another room; it keeps its position. */
    "message.deleted": {
        moved_to?: MovedMessage | undefined;
        reason?: string | undefined;
        target: Seq;
    };
    /** Many messages were deleted at once. Without `user` and from 0, retention has cut the log. */
    "messages.purged": {
        from: Seq;
        to: Seq;
        user?: UserId | undefined;
    };
    /** Somebody reacted. `count` is the number of people whose reactions an archive recorded without names. */
    "reaction.added": {
        count?: number | undefined;
        emoji: Emoji;
        target: Seq;
    };
    /** Somebody removed their reaction. */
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
    /** A thread was started from a message; `room` is the thread's own room. */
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
    /** In a community's log: a member's roles or personal permissions changed. */
    "member.updated": {
        roles: string[];
        user: UserId;
    };
    /** The room's settings changed. Holds the changed fields with their new values. */
    "room.updated": Record<string, unknown>;
    /** In a community's log: a room was created. */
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
    /** In a community's log: its settings changed. Holds the changed fields with their new values. */
    "community.updated": Record<string, unknown>;
    /** In a community's log: an invite was created or revoked. */
    "invite.updated": {
        code: string;
        revoked: boolean;
    };
    /** In a community's log: a role was created, changed or deleted. */
    "role.updated": {
        deleted: boolean;
        role: RoleId;
    };
    /** In a community's log: the overwrites of a room or a category changed, or a category was created or deleted. */
    "overwrites.updated": {
        category?: string | undefined;
        room?: RoomId | undefined;
    };
    /** In a community's log: a user was banned, and removed if a member. Without `until` the ban is permanent. */
    "member.banned": {
        reason?: string | undefined;
        until?: Timestamp | undefined;
        user: UserId;
    };
    /** In a community's log: a ban was lifted. */
    "member.unbanned": {
        user: UserId;
    };
    /** In a community's log: a member got a timeout. Without `until` it was lifted. */
    "member.timed_out": {
        reason?: string | undefined;
        until?: Timestamp | undefined;
        user: UserId;
    };
    /** In a community's log: an automod rule was created, changed or deleted. */
    "automod.updated": {
        deleted: boolean;
        rule: EntryId;
    };
    /** Somebody voted in a poll, or withdrew the vote by choosing no answers. `counts` and `voters` are the new totals. */
    "poll.voted": {
        answers: number[];
        counts: number[];
        target: Seq;
        voters: number;
    };
    /** A poll was closed before its time. */
    "poll.closed": {
        target: Seq;
    };
    /** A file of a message has reached another state. Removing a picture's metadata changes its size. */
    "file.updated": {
        file: FileId;
        size: number;
        state: FileState;
        target: Seq;
    };
    /** A file has left a message, because it was rejected or its sender removed it. */
    "file.removed": {
        file: FileId;
        reason: string;
        target: Seq;
    };
    /** A later import has brought what an imported message lacked: `files` are added, and `text` no longer says that they are missing. It is no edit. */
    "message.completed": {
        files: Attachment[];
        target: Seq;
        text: string;
    };
};

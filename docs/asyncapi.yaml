# The WebSocket contract of Hubbub in AsyncAPI 3.0. docs/protocol.md describes it in prose. The tidy test
# checks every request, push, event, error code, close code and permission bit here against the code.
# After a change, run `npm run generate` in web/: the SDK's request types and rights come from this file.
asyncapi: 3.0.0
info:
  title: Hubbub over WebSocket
  version: 1.0.0
  description: >-
    What a client may rely on within version 1. New optional fields, requests, event types and error
    codes may appear, so a client ignores what it does not know. The server speaks first, with `hello`;
    then the client sends `identify` or `resume` within 10 s.
  license: {name: Apache-2.0}
defaultContentType: application/json
servers:
  node:
    host: "localhost:8080"
    protocol: ws
    description: Any node; behind TLS it is `wss`.
channels:
  socket:
    address: /v1/ws
    title: A client's connection
    description: >-
      Subprotocol `hubbub.v1.json` carries one JSON object in each text frame, `hubbub.v1.msgpack` the same
      shapes in binary frames, as MessagePack maps with string keys. A frame of a client has at most 128 KiB.
    bindings:
      ws:
        method: GET
        headers:
          type: object
          required: [Sec-WebSocket-Protocol]
          properties:
            Sec-WebSocket-Protocol: {enum: [hubbub.v1.json, hubbub.v1.msgpack]}
        bindingVersion: 0.1.0
    x-close-codes:
      "1000": "the client said goodbye first"
      "1002": "the WebSocket protocol was broken"
      "4001": "a frame that cannot be answered"
      "4002": "frame too large"
      "4003": "not identified"
      "4004": "token refused: sign in"
      "4005": "token expired: get a new one, resume"
      "4007": "session unknown: identify anew"
      "4008": "too slow: resume"
      "4009": "heartbeat missed: resume"
      "4010": "signed out elsewhere"
      "4011": "the session was taken up by a newer connection"
      "4012": "the server is going away: resume after the time told by `reconnect`"
    x-permission-bits:
      view: 0
      send: 1
      history: 2
      react: 3
      attach: 4
      embed: 5
      mention_everyone: 6
      pin: 7
      manage_messages: 8
      bypass_slow_mode: 9
      create_thread: 10
      send_in_threads: 11
      manage_threads: 12
      manage_room: 13
      manage_roles: 14
      kick: 15
      ban: 16
      timeout: 17
      invite: 18
      manage_invites: 19
      view_audit: 20
      manage_community: 21
      manage_emoji: 22
      manage_webhooks: 23
      use_commands: 24
      create_poll: 25
      change_name: 26
      manage_names: 27
      move_messages: 28
      publish: 29
      administrator: 40
    messages:
      IdentifyRequest: {$ref: "#/components/messages/IdentifyRequest"}
      IdentifyAnswer: {$ref: "#/components/messages/IdentifyAnswer"}
      ResumeRequest: {$ref: "#/components/messages/ResumeRequest"}
      ResumeAnswer: {$ref: "#/components/messages/ResumeAnswer"}
      HeartbeatRequest: {$ref: "#/components/messages/HeartbeatRequest"}
      HeartbeatAnswer: {$ref: "#/components/messages/HeartbeatAnswer"}
      ReauthRequest: {$ref: "#/components/messages/ReauthRequest"}
      ReauthAnswer: {$ref: "#/components/messages/ReauthAnswer"}
      SubscribeRequest: {$ref: "#/components/messages/SubscribeRequest"}
      SubscribeAnswer: {$ref: "#/components/messages/SubscribeAnswer"}
      UnsubscribeRequest: {$ref: "#/components/messages/UnsubscribeRequest"}
      UnsubscribeAnswer: {$ref: "#/components/messages/UnsubscribeAnswer"}
      SendRequest: {$ref: "#/components/messages/SendRequest"}
      SendAnswer: {$ref: "#/components/messages/SendAnswer"}
      EditRequest: {$ref: "#/components/messages/EditRequest"}
      EditAnswer: {$ref: "#/components/messages/EditAnswer"}
      DeleteRequest: {$ref: "#/components/messages/DeleteRequest"}
      DeleteAnswer: {$ref: "#/components/messages/DeleteAnswer"}
      ReactRequest: {$ref: "#/components/messages/ReactRequest"}
      ReactAnswer: {$ref: "#/components/messages/ReactAnswer"}
      UnreactRequest: {$ref: "#/components/messages/UnreactRequest"}
      UnreactAnswer: {$ref: "#/components/messages/UnreactAnswer"}
      PinRequest: {$ref: "#/components/messages/PinRequest"}
      PinAnswer: {$ref: "#/components/messages/PinAnswer"}
      UnpinRequest: {$ref: "#/components/messages/UnpinRequest"}
      UnpinAnswer: {$ref: "#/components/messages/UnpinAnswer"}
      HistoryRequest: {$ref: "#/components/messages/HistoryRequest"}
      HistoryAnswer: {$ref: "#/components/messages/HistoryAnswer"}
      ThreadRequest: {$ref: "#/components/messages/ThreadRequest"}
      ThreadAnswer: {$ref: "#/components/messages/ThreadAnswer"}
      TypingRequest: {$ref: "#/components/messages/TypingRequest"}
      TypingAnswer: {$ref: "#/components/messages/TypingAnswer"}
      ReadRequest: {$ref: "#/components/messages/ReadRequest"}
      ReadAnswer: {$ref: "#/components/messages/ReadAnswer"}
      PresenceRequest: {$ref: "#/components/messages/PresenceRequest"}
      PresenceAnswer: {$ref: "#/components/messages/PresenceAnswer"}
      WatchRequest: {$ref: "#/components/messages/WatchRequest"}
      WatchAnswer: {$ref: "#/components/messages/WatchAnswer"}
      SearchRequest: {$ref: "#/components/messages/SearchRequest"}
      SearchAnswer: {$ref: "#/components/messages/SearchAnswer"}
      SyncRequest: {$ref: "#/components/messages/SyncRequest"}
      SyncAnswer: {$ref: "#/components/messages/SyncAnswer"}
      VisibilityRequest: {$ref: "#/components/messages/VisibilityRequest"}
      VisibilityAnswer: {$ref: "#/components/messages/VisibilityAnswer"}
      Refused: {$ref: "#/components/messages/Refused"}
      HelloPush: {$ref: "#/components/messages/HelloPush"}
      TypingPush: {$ref: "#/components/messages/TypingPush"}
      PresencePush: {$ref: "#/components/messages/PresencePush"}
      MembersPush: {$ref: "#/components/messages/MembersPush"}
      UnreadPush: {$ref: "#/components/messages/UnreadPush"}
      SyncPush: {$ref: "#/components/messages/SyncPush"}
      ReadPush: {$ref: "#/components/messages/ReadPush"}
      NotificationLevelPush: {$ref: "#/components/messages/NotificationLevelPush"}
      FilePush: {$ref: "#/components/messages/FilePush"}
      CommandAnswerPush: {$ref: "#/components/messages/CommandAnswerPush"}
      CommandPush: {$ref: "#/components/messages/CommandPush"}
      ThreadPush: {$ref: "#/components/messages/ThreadPush"}
      NicknamePush: {$ref: "#/components/messages/NicknamePush"}
      DraftPush: {$ref: "#/components/messages/DraftPush"}
      ReminderPush: {$ref: "#/components/messages/ReminderPush"}
      UserPush: {$ref: "#/components/messages/UserPush"}
      CommunityPush: {$ref: "#/components/messages/CommunityPush"}
      NotifyPush: {$ref: "#/components/messages/NotifyPush"}
      GapPush: {$ref: "#/components/messages/GapPush"}
      ReconnectPush: {$ref: "#/components/messages/ReconnectPush"}
      ResumedPush: {$ref: "#/components/messages/ResumedPush"}
      MessageCreatedEvent: {$ref: "#/components/messages/MessageCreatedEvent"}
      MessageEditedEvent: {$ref: "#/components/messages/MessageEditedEvent"}
      MessageDeletedEvent: {$ref: "#/components/messages/MessageDeletedEvent"}
      MessagesPurgedEvent: {$ref: "#/components/messages/MessagesPurgedEvent"}
      ReactionAddedEvent: {$ref: "#/components/messages/ReactionAddedEvent"}
      ReactionRemovedEvent: {$ref: "#/components/messages/ReactionRemovedEvent"}
      MessagePinnedEvent: {$ref: "#/components/messages/MessagePinnedEvent"}
      MessageUnpinnedEvent: {$ref: "#/components/messages/MessageUnpinnedEvent"}
      ThreadCreatedEvent: {$ref: "#/components/messages/ThreadCreatedEvent"}
      MemberJoinedEvent: {$ref: "#/components/messages/MemberJoinedEvent"}
      MemberLeftEvent: {$ref: "#/components/messages/MemberLeftEvent"}
      MemberRemovedEvent: {$ref: "#/components/messages/MemberRemovedEvent"}
      MemberUpdatedEvent: {$ref: "#/components/messages/MemberUpdatedEvent"}
      RoomUpdatedEvent: {$ref: "#/components/messages/RoomUpdatedEvent"}
      RoomCreatedEvent: {$ref: "#/components/messages/RoomCreatedEvent"}
      RoomDeletedEvent: {$ref: "#/components/messages/RoomDeletedEvent"}
      CommunityUpdatedEvent: {$ref: "#/components/messages/CommunityUpdatedEvent"}
      InviteUpdatedEvent: {$ref: "#/components/messages/InviteUpdatedEvent"}
      MemberBannedEvent: {$ref: "#/components/messages/MemberBannedEvent"}
      MemberUnbannedEvent: {$ref: "#/components/messages/MemberUnbannedEvent"}
      MemberTimedOutEvent: {$ref: "#/components/messages/MemberTimedOutEvent"}
      RoleUpdatedEvent: {$ref: "#/components/messages/RoleUpdatedEvent"}
      OverwritesUpdatedEvent: {$ref: "#/components/messages/OverwritesUpdatedEvent"}
      AutomodUpdatedEvent: {$ref: "#/components/messages/AutomodUpdatedEvent"}
      PollVotedEvent: {$ref: "#/components/messages/PollVotedEvent"}
      PollClosedEvent: {$ref: "#/components/messages/PollClosedEvent"}
      MessageCompletedEvent: {$ref: "#/components/messages/MessageCompletedEvent"}
      FileUpdatedEvent: {$ref: "#/components/messages/FileUpdatedEvent"}
      FileRemovedEvent: {$ref: "#/components/messages/FileRemovedEvent"}
operations:
  identify:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Begins a session. Refused, it is not answered: the connection is closed with 4004 or 4005."
    messages: [{$ref: "#/channels/socket/messages/IdentifyRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/IdentifyAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  resume:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Goes on with a session on a new connection; the missed events follow the answer, then `resumed`. Refused, it is not answered: the connection is closed with 4004, 4005 or 4007."
    messages: [{$ref: "#/channels/socket/messages/ResumeRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/ResumeAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  heartbeat:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Says that the client is there; at least every `heartbeat_ms`."
    messages: [{$ref: "#/channels/socket/messages/HeartbeatRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/HeartbeatAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  reauth:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Brings a fresh access token to an open connection."
    messages: [{$ref: "#/channels/socket/messages/ReauthRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/ReauthAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  subscribe:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Follows a room; the events after `after` follow the answer, or only new ones without it."
    messages: [{$ref: "#/channels/socket/messages/SubscribeRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/SubscribeAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  unsubscribe:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Stops following a room."
    messages: [{$ref: "#/channels/socket/messages/UnsubscribeRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/UnsubscribeAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  send:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Sends a message; `ok` means that it is durable. A repeat keeps its key."
    messages: [{$ref: "#/channels/socket/messages/SendRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/SendAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  edit:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Changes the text of one's message."
    messages: [{$ref: "#/channels/socket/messages/EditRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/EditAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  delete:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Deletes a message; its place stays."
    messages: [{$ref: "#/channels/socket/messages/DeleteRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/DeleteAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  react:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Reacts to a message."
    messages: [{$ref: "#/channels/socket/messages/ReactRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/ReactAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  unreact:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Takes a reaction back."
    messages: [{$ref: "#/channels/socket/messages/UnreactRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/UnreactAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  pin:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Pins a message."
    messages: [{$ref: "#/channels/socket/messages/PinRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/PinAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  unpin:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Unpins a message."
    messages: [{$ref: "#/channels/socket/messages/UnpinRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/UnpinAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  history:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Reads a page of messages; at most one of `before`, `after` and `around`, the newest without one."
    messages: [{$ref: "#/channels/socket/messages/HistoryRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/HistoryAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  thread:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Begins the thread of a message, or finds it."
    messages: [{$ref: "#/channels/socket/messages/ThreadRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/ThreadAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  typing:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Says that the user is typing; one in 3 s counts."
    messages: [{$ref: "#/channels/socket/messages/TypingRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/TypingAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  read:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Moves the read marker forward; beyond the head counts as the head."
    messages: [{$ref: "#/channels/socket/messages/ReadRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/ReadAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  presence:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Sets one's presence."
    messages: [{$ref: "#/channels/socket/messages/PresenceRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/PresenceAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  watch:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Asks for the presence of people, named or a stretch of a room's member list, and for `presence` and `members` pushes on change."
    messages: [{$ref: "#/channels/socket/messages/WatchRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/WatchAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  search:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Searches messages, as `GET /v1/search`."
    messages: [{$ref: "#/channels/socket/messages/SearchRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/SearchAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  sync:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Follows the room lists and badges of all the user's communities and conversations; `sync` pushes follow the answer."
    messages: [{$ref: "#/channels/socket/messages/SyncRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/SyncAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  visibility:
    action: receive
    channel: {$ref: "#/channels/socket"}
    summary: "Says whether anybody looks at the client. A hidden one gets no `typing` and no `presence`."
    messages: [{$ref: "#/channels/socket/messages/VisibilityRequest"}]
    reply:
      channel: {$ref: "#/channels/socket"}
      messages:
        - {$ref: "#/channels/socket/messages/VisibilityAnswer"}
        - {$ref: "#/channels/socket/messages/Refused"}
  push:
    action: send
    channel: {$ref: "#/channels/socket"}
    summary: What the server says on its own, with no seq.
    messages:
      - {$ref: "#/channels/socket/messages/HelloPush"}
      - {$ref: "#/channels/socket/messages/TypingPush"}
      - {$ref: "#/channels/socket/messages/PresencePush"}
      - {$ref: "#/channels/socket/messages/MembersPush"}
      - {$ref: "#/channels/socket/messages/UnreadPush"}
      - {$ref: "#/channels/socket/messages/SyncPush"}
      - {$ref: "#/channels/socket/messages/ReadPush"}
      - {$ref: "#/channels/socket/messages/NotificationLevelPush"}
      - {$ref: "#/channels/socket/messages/FilePush"}
      - {$ref: "#/channels/socket/messages/CommandAnswerPush"}
      - {$ref: "#/channels/socket/messages/CommandPush"}
      - {$ref: "#/channels/socket/messages/ThreadPush"}
      - {$ref: "#/channels/socket/messages/NicknamePush"}
      - {$ref: "#/channels/socket/messages/DraftPush"}
      - {$ref: "#/channels/socket/messages/ReminderPush"}
      - {$ref: "#/channels/socket/messages/UserPush"}
      - {$ref: "#/channels/socket/messages/CommunityPush"}
      - {$ref: "#/channels/socket/messages/NotifyPush"}
      - {$ref: "#/channels/socket/messages/GapPush"}
      - {$ref: "#/channels/socket/messages/ReconnectPush"}
      - {$ref: "#/channels/socket/messages/ResumedPush"}
  event:
    action: send
    channel: {$ref: "#/channels/socket"}
    summary: One durable change of a room, each with the next seq of that room.
    messages:
      - {$ref: "#/channels/socket/messages/MessageCreatedEvent"}
      - {$ref: "#/channels/socket/messages/MessageEditedEvent"}
      - {$ref: "#/channels/socket/messages/MessageDeletedEvent"}
      - {$ref: "#/channels/socket/messages/MessagesPurgedEvent"}
      - {$ref: "#/channels/socket/messages/ReactionAddedEvent"}
      - {$ref: "#/channels/socket/messages/ReactionRemovedEvent"}
      - {$ref: "#/channels/socket/messages/MessagePinnedEvent"}
      - {$ref: "#/channels/socket/messages/MessageUnpinnedEvent"}
      - {$ref: "#/channels/socket/messages/ThreadCreatedEvent"}
      - {$ref: "#/channels/socket/messages/MemberJoinedEvent"}
      - {$ref: "#/channels/socket/messages/MemberLeftEvent"}
      - {$ref: "#/channels/socket/messages/MemberRemovedEvent"}
      - {$ref: "#/channels/socket/messages/MemberUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/RoomUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/RoomCreatedEvent"}
      - {$ref: "#/channels/socket/messages/RoomDeletedEvent"}
      - {$ref: "#/channels/socket/messages/CommunityUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/InviteUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/MemberBannedEvent"}
      - {$ref: "#/channels/socket/messages/MemberUnbannedEvent"}
      - {$ref: "#/channels/socket/messages/MemberTimedOutEvent"}
      - {$ref: "#/channels/socket/messages/RoleUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/OverwritesUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/AutomodUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/PollVotedEvent"}
      - {$ref: "#/channels/socket/messages/PollClosedEvent"}
      - {$ref: "#/channels/socket/messages/MessageCompletedEvent"}
      - {$ref: "#/channels/socket/messages/FileUpdatedEvent"}
      - {$ref: "#/channels/socket/messages/FileRemovedEvent"}
components:
  messages:
    IdentifyRequest:
      name: IdentifyRequest
      summary: "Begins a session. Refused, it is not answered: the connection is closed with 4004 or 4005."
      payload:
        type: object
        required: [id, op, token]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: identify}
          token: {type: string, description: "An access token."}
          device: {type: string, description: "What the device calls itself.", maxLength: 64}
          intents: {type: array, description: "Without it, all but `sync`, which leaves `communities` and `rooms` of the answer empty.", items: {enum: [messages, reactions, members, typing, presence, unread, sync]}}
    IdentifyAnswer:
      name: IdentifyAnswer
      summary: "The answer to `identify`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [session, user, communities, rooms], properties: {session: {type: string, description: "The opaque token for `resume`."}, user: {"$ref": "#/components/schemas/User"}, communities: {type: array, items: {"$ref": "#/components/schemas/Community"}}, rooms: {type: array, items: {"$ref": "#/components/schemas/RoomState"}}, threads: {type: array, description: "Threads with unread mentions, newest first.", items: {"$ref": "#/components/schemas/RoomState"}}}}
    ResumeRequest:
      name: ResumeRequest
      summary: "Goes on with a session on a new connection; the missed events follow the answer, then `resumed`. Refused, it is not answered: the connection is closed with 4004, 4005 or 4007."
      payload:
        type: object
        required: [id, op, token, session, cursors]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: resume}
          token: {type: string, description: "An access token."}
          session: {type: string, description: "The token from `identify` or the last `resume`."}
          cursors: {"$ref": "#/components/schemas/Cursors"}
    ResumeAnswer:
      name: ResumeAnswer
      summary: "The answer to `resume`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [session, rooms], properties: {session: {type: string, description: "The token for the next `resume`."}, rooms: {type: object, additionalProperties: {"$ref": "#/components/schemas/ResumedRoom"}}, markers: {type: object, additionalProperties: {type: object, required: [read, mentions], properties: {read: {"$ref": "#/components/schemas/Seq"}, mentions: {type: integer, minimum: 0}}}}, threads: {type: array, description: "Threads with unread mentions, newest first.", items: {"$ref": "#/components/schemas/RoomState"}}}}
    HeartbeatRequest:
      name: HeartbeatRequest
      summary: "Says that the client is there; at least every `heartbeat_ms`."
      payload:
        type: object
        required: [id, op]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: heartbeat}
    HeartbeatAnswer:
      name: HeartbeatAnswer
      summary: "The answer to `heartbeat`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [time], properties: {time: {"$ref": "#/components/schemas/Time"}}}
    ReauthRequest:
      name: ReauthRequest
      summary: "Brings a fresh access token to an open connection."
      payload:
        type: object
        required: [id, op, token]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: reauth}
          token: {type: string, description: "An access token of the same session."}
    ReauthAnswer:
      name: ReauthAnswer
      summary: "The answer to `reauth`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object}
    SubscribeRequest:
      name: SubscribeRequest
      summary: "Follows a room; the events after `after` follow the answer, or only new ones without it."
      payload:
        type: object
        required: [id, op, room]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: subscribe}
          room: {"$ref": "#/components/schemas/RoomId"}
          after: {"$ref": "#/components/schemas/Seq"}
          mode: {enum: [live, unread], default: live}
    SubscribeAnswer:
      name: SubscribeAnswer
      summary: "The answer to `subscribe`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [head, read, permissions, members, online], properties: {head: {"$ref": "#/components/schemas/Seq"}, read: {"$ref": "#/components/schemas/Seq"}, mentions: {type: integer, minimum: 0}, permissions: {type: string, description: "Decimal sum of the permission bits."}, members: {type: integer, minimum: 0}, online: {type: integer, minimum: 0}, gap: {type: boolean}}}
    UnsubscribeRequest:
      name: UnsubscribeRequest
      summary: "Stops following a room."
      payload:
        type: object
        required: [id, op, room]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: unsubscribe}
          room: {"$ref": "#/components/schemas/RoomId"}
    UnsubscribeAnswer:
      name: UnsubscribeAnswer
      summary: "The answer to `unsubscribe`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object}
    SendRequest:
      name: SendRequest
      summary: "Sends a message; `ok` means that it is durable. A repeat keeps its key."
      payload:
        type: object
        required: [id, op, room, key, text]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: send}
          room: {"$ref": "#/components/schemas/RoomId"}
          key: {"$ref": "#/components/schemas/Key"}
          text: {"$ref": "#/components/schemas/Text"}
          reply_to: {"$ref": "#/components/schemas/Seq"}
          files: {type: array, items: {type: string}, maxItems: 10}
          retry: {type: boolean}
          also_to_room: {type: boolean}
    SendAnswer:
      name: SendAnswer
      summary: "The answer to `send`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [seq, ts], properties: {seq: {"$ref": "#/components/schemas/Seq"}, ts: {"$ref": "#/components/schemas/Time"}, repeat: {type: boolean}}}
    EditRequest:
      name: EditRequest
      summary: "Changes the text of one's message."
      payload:
        type: object
        required: [id, op, room, seq, text]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: edit}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          text: {"$ref": "#/components/schemas/Text"}
    EditAnswer:
      name: EditAnswer
      summary: "The answer to `edit`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [event_seq], properties: {event_seq: {"$ref": "#/components/schemas/Seq"}}}
    DeleteRequest:
      name: DeleteRequest
      summary: "Deletes a message; its place stays."
      payload:
        type: object
        required: [id, op, room, seq]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: delete}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          reason: {type: string, description: Why., maxLength: 512}
    DeleteAnswer:
      name: DeleteAnswer
      summary: "The answer to `delete`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [event_seq], properties: {event_seq: {"$ref": "#/components/schemas/Seq"}}}
    ReactRequest:
      name: ReactRequest
      summary: "Reacts to a message."
      payload:
        type: object
        required: [id, op, room, seq, emoji]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: react}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          emoji: {"$ref": "#/components/schemas/Emoji"}
    ReactAnswer:
      name: ReactAnswer
      summary: "The answer to `react`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {oneOf: [{type: object, required: [event_seq], properties: {event_seq: {"$ref": "#/components/schemas/Seq"}}}, {type: object, required: [repeat], properties: {repeat: {const: true}}}]}
    UnreactRequest:
      name: UnreactRequest
      summary: "Takes a reaction back."
      payload:
        type: object
        required: [id, op, room, seq, emoji]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: unreact}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          emoji: {"$ref": "#/components/schemas/Emoji"}
    UnreactAnswer:
      name: UnreactAnswer
      summary: "The answer to `unreact`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {oneOf: [{type: object, required: [event_seq], properties: {event_seq: {"$ref": "#/components/schemas/Seq"}}}, {type: object, required: [repeat], properties: {repeat: {const: true}}}]}
    PinRequest:
      name: PinRequest
      summary: "Pins a message."
      payload:
        type: object
        required: [id, op, room, seq]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: pin}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
    PinAnswer:
      name: PinAnswer
      summary: "The answer to `pin`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {oneOf: [{type: object, required: [event_seq], properties: {event_seq: {"$ref": "#/components/schemas/Seq"}}}, {type: object, required: [repeat], properties: {repeat: {const: true}}}]}
    UnpinRequest:
      name: UnpinRequest
      summary: "Unpins a message."
      payload:
        type: object
        required: [id, op, room, seq]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: unpin}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
    UnpinAnswer:
      name: UnpinAnswer
      summary: "The answer to `unpin`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {oneOf: [{type: object, required: [event_seq], properties: {event_seq: {"$ref": "#/components/schemas/Seq"}}}, {type: object, required: [repeat], properties: {repeat: {const: true}}}]}
    HistoryRequest:
      name: HistoryRequest
      summary: "Reads a page of messages; at most one of `before`, `after` and `around`, the newest without one."
      payload:
        type: object
        required: [id, op, room]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: history}
          room: {"$ref": "#/components/schemas/RoomId"}
          before: {"$ref": "#/components/schemas/Seq"}
          after: {"$ref": "#/components/schemas/Seq"}
          around: {"$ref": "#/components/schemas/Seq"}
          limit: {type: integer, minimum: 1, maximum: 100, default: 50}
    HistoryAnswer:
      name: HistoryAnswer
      summary: "The answer to `history`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [messages, more_before, more_after, head, users], properties: {messages: {type: array, items: {"$ref": "#/components/schemas/Message"}, maxItems: 100}, more_before: {type: boolean}, more_after: {type: boolean}, head: {"$ref": "#/components/schemas/Seq"}, users: {type: array, items: {"$ref": "#/components/schemas/User"}, maxItems: 100}}}
    ThreadRequest:
      name: ThreadRequest
      summary: "Begins the thread of a message, or finds it."
      payload:
        type: object
        required: [id, op, room, seq]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: thread}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          title: {type: string, description: "Its title.", maxLength: 100}
    ThreadAnswer:
      name: ThreadAnswer
      summary: "The answer to `thread`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [room, created], properties: {room: {"$ref": "#/components/schemas/RoomId"}, created: {type: boolean}}}
    TypingRequest:
      name: TypingRequest
      summary: "Says that the user is typing; one in 3 s counts."
      payload:
        type: object
        required: [id, op, room]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: typing}
          room: {"$ref": "#/components/schemas/RoomId"}
    TypingAnswer:
      name: TypingAnswer
      summary: "The answer to `typing`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object}
    ReadRequest:
      name: ReadRequest
      summary: "Moves the read marker forward; beyond the head counts as the head."
      payload:
        type: object
        required: [id, op, room, seq]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: read}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
    ReadAnswer:
      name: ReadAnswer
      summary: "The answer to `read`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object}
    PresenceRequest:
      name: PresenceRequest
      summary: "Sets one's presence."
      payload:
        type: object
        required: [id, op, status]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: presence}
          status: {enum: [online, idle, dnd, invisible]}
          text: {type: string, description: "A line of one's own.", maxLength: 128}
          emoji: {"$ref": "#/components/schemas/Emoji"}
    PresenceAnswer:
      name: PresenceAnswer
      summary: "The answer to `presence`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object}
    WatchRequest:
      name: WatchRequest
      summary: "Asks for the presence of people, named or a stretch of a room's member list, and for `presence` pushes on change."
      payload:
        type: object
        required: [id, op]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: watch}
          users: {type: array, items: {"$ref": "#/components/schemas/UserId"}, maxItems: 200}
          room: {"$ref": "#/components/schemas/RoomId"}
          window: {type: array, items: {type: integer, minimum: 0}, minItems: 2, maxItems: 2}
    WatchAnswer:
      name: WatchAnswer
      summary: "The answer to `watch`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [users], properties: {users: {type: array, items: {"$ref": "#/components/schemas/Presence"}}}}
    SyncRequest:
      name: SyncRequest
      summary: "Follows the room lists and badges of all the user's communities and conversations; `sync` pushes follow the answer."
      payload:
        type: object
        required: [id, op]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: sync}
          cursors: {type: object, description: "The cursor of each list that the client holds, by community or `conversations`.", additionalProperties: {type: string}}
          hidden: {type: boolean, description: "As in `visibility`."}
          preferences: {type: string, description: "Asks for the user's preferences too: the cursor of those that the client holds, or empty."}
    SyncAnswer:
      name: SyncAnswer
      summary: "The answer to `sync`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {"$ref": "#/components/schemas/Synced"}
    VisibilityRequest:
      name: VisibilityRequest
      summary: "Says whether anybody looks at the client. A hidden one gets no `typing` and no `presence`."
      payload:
        type: object
        required: [id, op, hidden]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: visibility}
          hidden: {type: boolean}
    VisibilityAnswer:
      name: VisibilityAnswer
      summary: "The answer to `visibility`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object}
    SearchRequest:
      name: SearchRequest
      summary: "Searches messages, as `GET /v1/search`."
      payload:
        type: object
        required: [id, op]
        properties:
          id: {type: integer, minimum: 0, maximum: 4294967295}
          op: {const: search}
          q: {type: string, description: "Words, phrases in quotes, and filters such as `from:ana`.", maxLength: 1000}
          community: {"$ref": "#/components/schemas/CommunityId"}
          room: {"$ref": "#/components/schemas/RoomId"}
          from: {type: string, description: "A person, by id or name."}
          has: {enum: [link, code, reaction]}
          before: {type: string, description: "A day or time."}
          after: {type: string, description: "A day or time."}
          sort: {enum: [relevance, newest], default: relevance}
          limit: {type: integer, minimum: 1, maximum: 100, default: 50}
          cursor: {type: string, description: "`next` of the page before."}
          counts: {type: boolean, default: false}
          zone: {type: string, description: "The time zone in which days begin.", default: UTC}
    SearchAnswer:
      name: SearchAnswer
      summary: "The answer to `search`."
      payload:
        type: object
        required: [re, ok]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          ok: {type: object, required: [items, total, complete, indexed_through, next, threads, users, counts, corrections], properties: {items: {type: array, items: {"$ref": "#/components/schemas/Hit"}, maxItems: 100}, total: {type: integer, minimum: 0, maximum: 10000}, complete: {type: boolean}, indexed_through: {type: object, additionalProperties: {"$ref": "#/components/schemas/Time"}}, next: {type: [string, "null"]}, threads: {type: array, items: {type: object, required: [room, parent, title], properties: {room: {"$ref": "#/components/schemas/RoomId"}, parent: {"$ref": "#/components/schemas/Parent"}, title: {type: string}}}}, users: {type: array, items: {"$ref": "#/components/schemas/User"}, maxItems: 100}, counts: {type: [object, "null"], required: [rooms, authors], properties: {rooms: {type: array, items: {type: object, required: [room, count], properties: {room: {"$ref": "#/components/schemas/RoomId"}, count: {type: integer, minimum: 0}}}}, authors: {type: array, items: {type: object, required: [user, count], properties: {user: {"$ref": "#/components/schemas/UserId"}, count: {type: integer, minimum: 0}}}}}}, corrections: {type: array, items: {type: object, required: [word, instead], properties: {word: {type: string}, instead: {type: array, items: {type: string}}}}}, hints: {type: array, items: {type: object, required: [field, message], properties: {field: {type: string}, message: {type: string}}}}}}
    Refused:
      name: Refused
      summary: "The answer to any request that was not carried out."
      payload:
        type: object
        required: [re, error]
        properties:
          re: {type: integer, minimum: 0, maximum: 4294967295}
          error: {"$ref": "#/components/schemas/Error"}
    HelloPush:
      name: HelloPush
      summary: "The server's first word."
      payload:
        type: object
        required: [ev, protocol, node, version, time, heartbeat_ms, limits]
        properties:
          ev: {const: hello}
          protocol: {const: 1}
          node: {type: string, description: "The node's name."}
          version: {type: string, description: "Its version."}
          time: {"$ref": "#/components/schemas/Time"}
          restored_at: {"$ref": "#/components/schemas/Time", description: "When the store was last restored from a backup; absent if never."}
          heartbeat_ms: {type: integer, minimum: 0}
          limits: {type: object, required: [frame_bytes, text_chars, in_flight, subscriptions], properties: {frame_bytes: {type: integer, minimum: 0}, text_chars: {type: integer, minimum: 0}, in_flight: {type: integer, minimum: 0}, subscriptions: {type: integer, minimum: 0}}}
    TypingPush:
      name: TypingPush
      summary: "Who is typing. Ephemeral."
      payload:
        type: object
        required: [ev, room, users, more]
        properties:
          ev: {const: typing}
          room: {"$ref": "#/components/schemas/RoomId"}
          users: {type: array, items: {"$ref": "#/components/schemas/UserId"}, maxItems: 3}
          more: {type: integer, minimum: 0}
    PresencePush:
      name: PresencePush
      summary: "The presence of watched people changed. Ephemeral."
      payload:
        type: object
        required: [ev, users]
        properties:
          ev: {const: presence}
          users: {type: array, items: {"$ref": "#/components/schemas/Presence"}}
    MembersPush:
      name: MembersPush
      summary: "People came to and went from the member list of a room that is watched. Ephemeral."
      payload:
        type: object
        required: [ev, room, joined, left]
        properties:
          ev: {const: members}
          room: {"$ref": "#/components/schemas/RoomId"}
          changed: {type: array, items: {"$ref": "#/components/schemas/UserId"}}
          joined: {type: array, items: {"$ref": "#/components/schemas/UserId"}}
          left: {type: array, items: {"$ref": "#/components/schemas/UserId"}}
    UnreadPush:
      name: UnreadPush
      summary: "A room followed in mode `unread` has got further. Ephemeral."
      payload:
        type: object
        required: [ev, room, head, mentions]
        properties:
          ev: {const: unread}
          room: {"$ref": "#/components/schemas/RoomId"}
          head: {"$ref": "#/components/schemas/Seq"}
          mentions: {type: integer, minimum: 0}
    SyncPush:
      name: SyncPush
      summary: "Room lists or badges have changed, for a session that has sent `sync`. Never dropped."
      payload:
        type: object
        required: [ev]
        properties:
          ev: {const: sync}
          lists: {type: array, items: {"$ref": "#/components/schemas/ListChange"}}
          left: {type: array, items: {"$ref": "#/components/schemas/CommunityId"}}
          badges: {type: object, additionalProperties: {"$ref": "#/components/schemas/Badge"}}
    ReadPush:
      name: ReadPush
      summary: "One's own read marker moved on another device, or nothing is left to read. Ephemeral."
      payload:
        type: object
        required: [ev, room, seq]
        properties:
          ev: {const: read}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
    NotificationLevelPush:
      name: NotificationLevelPush
      summary: "The user's notification level for a room changed; sent to their own devices. `null` is the default."
      payload:
        type: object
        required: [ev, room, level]
        properties:
          ev: {const: notification_level}
          room: {"$ref": "#/components/schemas/RoomId"}
          level: {enum: [all, mentions, none, null]}
          until: {"$ref": "#/components/schemas/Time"}
    FilePush:
      name: FilePush
      summary: "A file that the user has uploaded has reached another state; sent to their own devices."
      payload:
        type: object
        required: [ev, file]
        properties:
          ev: {const: file}
          file: {"$ref": "#/components/schemas/File"}
    CommandPush:
      name: CommandPush
      summary: "Somebody has used a slash command; sent to its bot."
      payload:
        type: object
        required: [ev, command]
        properties:
          ev: {const: command}
          command: {type: object, required: [community, room, user, name, text, response_path], properties: {community: {"$ref": "#/components/schemas/CommunityId"}, room: {"$ref": "#/components/schemas/RoomId"}, user: {"$ref": "#/components/schemas/UserId"}, name: {type: string}, text: {type: string}, response_path: {type: string}}}
    CommandAnswerPush:
      name: CommandAnswerPush
      summary: "A bot's answer to a slash command; sent only to the user who asked, and not stored."
      payload:
        type: object
        required: [ev, room, bot, name, text]
        properties:
          ev: {const: command_answer}
          room: {"$ref": "#/components/schemas/RoomId"}
          bot: {"$ref": "#/components/schemas/UserId"}
          name: {type: string}
          text: {type: string}
    ThreadPush:
      name: ThreadPush
      summary: "Somebody else has written in a thread that the user follows."
      payload:
        type: object
        required: [ev, room, seq]
        properties:
          ev: {const: thread}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
    NicknamePush:
      name: NicknamePush
      summary: "Somebody whose presence is watched has a new nickname in one of the user's communities, or none."
      payload:
        type: object
        required: [ev, community, user, nickname]
        properties:
          ev: {const: nickname}
          community: {"$ref": "#/components/schemas/CommunityId"}
          user: {"$ref": "#/components/schemas/UserId"}
          nickname: {type: [string, "null"]}
    DraftPush:
      name: DraftPush
      summary: "One of the user's devices has saved a draft, or removed it if `text` is empty."
      payload:
        type: object
        required: [ev, room, text, updated_at]
        properties:
          ev: {const: draft}
          room: {"$ref": "#/components/schemas/RoomId"}
          text: {type: string}
          updated_at: {"$ref": "#/components/schemas/Time"}
    ReminderPush:
      name: ReminderPush
      summary: "The time has come to remind the user of a saved message."
      payload:
        type: object
        required: [ev, room, seq]
        properties:
          ev: {const: reminder}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
    UserPush:
      name: UserPush
      summary: "One's own account changed; the changed fields."
      payload:
        type: object
        required: [ev]
        properties:
          ev: {const: user}
    CommunityPush:
      name: CommunityPush
      summary: "A community of one's own changed, with the changed fields, or one was removed from it."
      payload:
        type: object
        required: [ev, community]
        properties:
          ev: {const: community}
          community: {"$ref": "#/components/schemas/CommunityId"}
          removed: {type: boolean}
    NotifyPush:
      name: NotifyPush
      summary: "A message wants the user's attention. Ephemeral."
      payload:
        type: object
        required: [ev, room, seq, reason]
        properties:
          ev: {const: notify}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          reason: {enum: [mention, reply, dm, keyword]}
    GapPush:
      name: GapPush
      summary: "Events `from` to `to`, both inclusive, were not sent: fetch them with `history`."
      payload:
        type: object
        required: [ev, room, from, to]
        properties:
          ev: {const: gap}
          room: {"$ref": "#/components/schemas/RoomId"}
          from: {"$ref": "#/components/schemas/Seq"}
          to: {"$ref": "#/components/schemas/Seq"}
    ReconnectPush:
      name: ReconnectPush
      summary: "Connect again after this long and resume; 4012 follows."
      payload:
        type: object
        required: [ev, after_ms]
        properties:
          ev: {const: reconnect}
          after_ms: {type: integer, minimum: 0}
    ResumedPush:
      name: ResumedPush
      summary: "All that was missed has been sent; what comes now is live."
      payload:
        type: object
        required: [ev]
        properties:
          ev: {const: resumed}
    MessageCreatedEvent:
      name: MessageCreatedEvent
      summary: "A message."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: message.created}
          by: {"$ref": "#/components/schemas/UserId"}
          key: {"$ref": "#/components/schemas/Key"}
          data: {type: object, required: [text, files, mentions], properties: {text: {"$ref": "#/components/schemas/Text"}, files: {type: array, items: {"$ref": "#/components/schemas/Attachment"}}, mentions: {"$ref": "#/components/schemas/Mentions"}, reply_to: {"$ref": "#/components/schemas/Seq"}, imported: {"$ref": "#/components/schemas/Imported"}, poll: {"$ref": "#/components/schemas/Poll"}, forwarded: {"$ref": "#/components/schemas/Forwarded"}, moved: {"$ref": "#/components/schemas/Moved"}, also_to_room: {type: boolean}}}
    MessageEditedEvent:
      name: MessageEditedEvent
      summary: "Its text changed."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: message.edited}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, text, mentions], properties: {target: {"$ref": "#/components/schemas/Seq"}, text: {"$ref": "#/components/schemas/Text"}, mentions: {"$ref": "#/components/schemas/Mentions"}}}
    MessageDeletedEvent:
      name: MessageDeletedEvent
      summary: "It was deleted."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: message.deleted}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target], properties: {target: {"$ref": "#/components/schemas/Seq"}, reason: {type: string}, moved_to: {"$ref": "#/components/schemas/MovedMessage"}}}
    MessagesPurgedEvent:
      name: MessagesPurgedEvent
      summary: "The messages of a range were deleted, all or those of one user."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: messages.purged}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [from, to], properties: {from: {"$ref": "#/components/schemas/Seq"}, to: {"$ref": "#/components/schemas/Seq"}, user: {"$ref": "#/components/schemas/UserId"}}}
    ReactionAddedEvent:
      name: ReactionAddedEvent
      summary: "Somebody reacted."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: reaction.added}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, emoji], properties: {target: {"$ref": "#/components/schemas/Seq"}, emoji: {"$ref": "#/components/schemas/Emoji"}, count: {type: integer, minimum: 0}}}
    ReactionRemovedEvent:
      name: ReactionRemovedEvent
      summary: "A reaction was taken back."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: reaction.removed}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, emoji], properties: {target: {"$ref": "#/components/schemas/Seq"}, emoji: {"$ref": "#/components/schemas/Emoji"}}}
    MessagePinnedEvent:
      name: MessagePinnedEvent
      summary: "A message was pinned."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: message.pinned}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target], properties: {target: {"$ref": "#/components/schemas/Seq"}}}
    MessageUnpinnedEvent:
      name: MessageUnpinnedEvent
      summary: "A message was unpinned."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: message.unpinned}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target], properties: {target: {"$ref": "#/components/schemas/Seq"}}}
    ThreadCreatedEvent:
      name: ThreadCreatedEvent
      summary: "A thread was begun."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: thread.created}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, room, title], properties: {target: {"$ref": "#/components/schemas/Seq"}, room: {"$ref": "#/components/schemas/RoomId"}, title: {type: string}}}
    MemberJoinedEvent:
      name: MemberJoinedEvent
      summary: "Somebody joined."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.joined}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user], properties: {user: {"$ref": "#/components/schemas/UserId"}}}
    MemberLeftEvent:
      name: MemberLeftEvent
      summary: "Somebody left."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.left}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user], properties: {user: {"$ref": "#/components/schemas/UserId"}}}
    MemberRemovedEvent:
      name: MemberRemovedEvent
      summary: "Somebody was removed."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.removed}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user, by], properties: {user: {"$ref": "#/components/schemas/UserId"}, by: {"$ref": "#/components/schemas/UserId"}, reason: {type: string}}}
    MemberUpdatedEvent:
      name: MemberUpdatedEvent
      summary: "A member's roles changed."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user, roles], properties: {user: {"$ref": "#/components/schemas/UserId"}, roles: {type: array, items: {type: string}}}}
    RoomUpdatedEvent:
      name: RoomUpdatedEvent
      summary: "The room changed; the changed fields."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: room.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object}
    RoomCreatedEvent:
      name: RoomCreatedEvent
      summary: "A room was made; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: room.created}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [room, name], properties: {room: {"$ref": "#/components/schemas/RoomId"}, name: {type: string}, kind: {type: string}}}
    RoomDeletedEvent:
      name: RoomDeletedEvent
      summary: "A room was deleted; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: room.deleted}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [room, name], properties: {room: {"$ref": "#/components/schemas/RoomId"}, name: {type: string}}}
    CommunityUpdatedEvent:
      name: CommunityUpdatedEvent
      summary: "The community changed; the changed fields. In its log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: community.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object}
    InviteUpdatedEvent:
      name: InviteUpdatedEvent
      summary: "An invite was revoked; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: invite.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [code, revoked], properties: {code: {type: string}, revoked: {type: boolean}}}
    MemberBannedEvent:
      name: MemberBannedEvent
      summary: "A user was banned; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.banned}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user], properties: {user: {"$ref": "#/components/schemas/UserId"}, reason: {type: string}, until: {"$ref": "#/components/schemas/Time"}}}
    MemberUnbannedEvent:
      name: MemberUnbannedEvent
      summary: "A ban was lifted; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.unbanned}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user], properties: {user: {"$ref": "#/components/schemas/UserId"}}}
    MemberTimedOutEvent:
      name: MemberTimedOutEvent
      summary: "A member got a timeout, or without `until` it was lifted; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: member.timed_out}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [user], properties: {user: {"$ref": "#/components/schemas/UserId"}, reason: {type: string}, until: {"$ref": "#/components/schemas/Time"}}}
    RoleUpdatedEvent:
      name: RoleUpdatedEvent
      summary: "A role was created, changed or deleted; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: role.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [role, deleted], properties: {role: {type: string}, deleted: {type: boolean}}}
    OverwritesUpdatedEvent:
      name: OverwritesUpdatedEvent
      summary: "The overwrites of a room or a category changed; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: overwrites.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, properties: {room: {"$ref": "#/components/schemas/RoomId"}, category: {type: string}}}
    AutomodUpdatedEvent:
      name: AutomodUpdatedEvent
      summary: "An automod rule was created, changed or deleted; in a community's log."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: automod.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [rule, deleted], properties: {rule: {type: string}, deleted: {type: boolean}}}
    PollVotedEvent:
      name: PollVotedEvent
      summary: "Somebody voted, or withdrew the vote; with the new totals."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: poll.voted}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, answers, counts, voters], properties: {target: {"$ref": "#/components/schemas/Seq"}, answers: {type: array, items: {type: integer, minimum: 0}}, counts: {type: array, items: {type: integer, minimum: 0}}, voters: {type: integer, minimum: 0}}}
    PollClosedEvent:
      name: PollClosedEvent
      summary: "A poll was closed before its time."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: poll.closed}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target], properties: {target: {"$ref": "#/components/schemas/Seq"}}}
    MessageCompletedEvent:
      name: MessageCompletedEvent
      summary: "A later import has added files to an imported message. It is no edit."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: message.completed}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, text, files], properties: {target: {"$ref": "#/components/schemas/Seq"}, text: {type: string}, files: {type: array, items: {"$ref": "#/components/schemas/Attachment"}}}}
    FileUpdatedEvent:
      name: FileUpdatedEvent
      summary: "A file of a message has reached another state."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: file.updated}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, file, state, size], properties: {target: {"$ref": "#/components/schemas/Seq"}, file: {type: string}, state: {"$ref": "#/components/schemas/FileState"}, size: {type: integer, minimum: 0}}}
    FileRemovedEvent:
      name: FileRemovedEvent
      summary: "A file has left a message."
      payload:
        type: object
        required: [ev, room, seq, ts, type, by, data]
        properties:
          ev: {const: room}
          room: {"$ref": "#/components/schemas/RoomId"}
          seq: {"$ref": "#/components/schemas/Seq"}
          ts: {"$ref": "#/components/schemas/Time"}
          type: {const: file.removed}
          by: {"$ref": "#/components/schemas/UserId"}
          data: {type: object, required: [target, file, reason], properties: {target: {"$ref": "#/components/schemas/Seq"}, file: {type: string}, reason: {type: string}}}
  schemas:
    RoomId: {type: string, description: "A room, a thread or a conversation.", pattern: "^[0-9A-HJKMNP-TV-Z]{13}$"}
    UserId: {type: string, description: "A user.", pattern: "^[0-9A-HJKMNP-TV-Z]{13}$"}
    CommunityId: {type: string, description: "A community.", pattern: "^[0-9A-HJKMNP-TV-Z]{13}$"}
    Seq: {type: integer, minimum: 0, maximum: 9007199254740991, description: "A place in a room's log, from 1; 0 is before the first."}
    Time: {type: string, description: "RFC 3339, UTC, milliseconds.", format: "date-time"}
    Key: {type: string, description: "A UUID that the client makes for one message; version 7 is the fast one.", format: uuid}
    Text: {type: string, description: "At most 8,000 characters and 32 KiB; no NUL.", maxLength: 8000}
    Emoji: {type: string, description: "One Unicode emoji, or `:custom_name:`."}
    Cursors: {type: object, description: "The last seq that was handled, by room.", additionalProperties: {"$ref": "#/components/schemas/Seq"}}
    Mentions: {type: object, required: [users, roles, everyone], properties: {users: {type: array, items: {"$ref": "#/components/schemas/UserId"}}, roles: {type: array, items: {type: string}}, everyone: {type: boolean}, here: {type: boolean}}}
    User: {type: object, required: [id, name, display, avatar, created_at], properties: {id: {"$ref": "#/components/schemas/UserId"}, name: {type: string}, display: {type: string}, avatar: {type: [string, "null"]}, created_at: {"$ref": "#/components/schemas/Time"}, bot: {type: boolean}, imported: {type: boolean}, nicknames: {type: object, additionalProperties: {type: string}}, staff_in: {type: array, items: {type: string}}, namesake_in: {type: array, items: {type: string}}}}
    Community: {type: object, required: [id, name, description, owner, public, created_at, permissions], properties: {id: {"$ref": "#/components/schemas/CommunityId"}, name: {type: string}, description: {type: string}, owner: {"$ref": "#/components/schemas/UserId"}, public: {type: boolean}, avatar: {type: string}, retention_days: {type: integer, minimum: 1}, created_at: {"$ref": "#/components/schemas/Time"}, member_count: {type: integer, minimum: 0, description: "Absent in the answer to `identify`."}, permissions: {type: string, description: "The user's own rights in the community, as the decimal sum of their bits."}}}
    RoomState: {type: object, required: [room, kind, name, head, read, mentions, mode], properties: {room: {"$ref": "#/components/schemas/RoomId"}, kind: {enum: [text, announcement, forum, thread, dm, group]}, name: {type: string}, head: {"$ref": "#/components/schemas/Seq"}, read: {"$ref": "#/components/schemas/Seq"}, mentions: {type: integer, minimum: 0}, mode: {enum: [live, unread]}, community: {"$ref": "#/components/schemas/CommunityId"}, parent: {"$ref": "#/components/schemas/Parent"}}}
    Synced: {type: object, properties: {lists: {type: array, items: {"$ref": "#/components/schemas/ListChange"}}, left: {type: array, items: {"$ref": "#/components/schemas/CommunityId"}}, badges: {type: object, additionalProperties: {"$ref": "#/components/schemas/Badge"}}, preferences: {"$ref": "#/components/schemas/Preferences"}, threads: {type: array, description: "The followed threads that are unread.", items: {"$ref": "#/components/schemas/RoomState"}}}}
    Me: {type: object, description: "A `User` with the fields that only its owner sees.", required: [id, name, display, avatar, created_at, email, owner, unnamed_on_web], properties: {id: {"$ref": "#/components/schemas/UserId"}, name: {type: string}, display: {type: string}, avatar: {type: [string, "null"]}, created_at: {"$ref": "#/components/schemas/Time"}, bot: {type: boolean}, imported: {type: boolean}, nicknames: {type: object, additionalProperties: {type: string}}, email: {type: [string, "null"]}, owner: {type: boolean}, unnamed_on_web: {type: boolean}, bio: {type: string}, pronouns: {type: string}, time_zone: {type: string}, invisible: {type: boolean}}}
    Preferences: {type: object, description: "The contents of the routes below `/v1/users/@me`. A list of more than 1,000 entries is null.", required: [cursor, me, blocks, notification_levels, notification_settings, room_preferences, followed_threads], properties: {cursor: {type: string}, me: {"$ref": "#/components/schemas/Me"}, blocks: {type: [array, "null"], items: {"$ref": "#/components/schemas/UserId"}}, notification_levels: {type: [array, "null"], items: {type: object, required: [room, level], properties: {room: {"$ref": "#/components/schemas/RoomId"}, level: {enum: [all, mentions, none]}, until: {"$ref": "#/components/schemas/Time"}}}}, notification_settings: {type: object, required: [keywords, quiet_hours], properties: {keywords: {type: array, items: {type: string}}, quiet_hours: {type: [object, "null"], required: [from, to, zone], properties: {from: {type: string}, to: {type: string}, zone: {type: string}}}}}, room_preferences: {type: [array, "null"], items: {type: object, required: [room, favourite, unread_from], properties: {room: {"$ref": "#/components/schemas/RoomId"}, favourite: {type: boolean}, unread_from: {type: [integer, "null"]}}}}, has_warnings: {type: boolean}, drafts: {type: [array, "null"], items: {type: object, required: [room, text, updated_at], properties: {room: {"$ref": "#/components/schemas/RoomId"}, text: {type: string}, updated_at: {"$ref": "#/components/schemas/Time"}}}}, followed_threads: {type: array, items: {"$ref": "#/components/schemas/RoomId"}}}}
    Badge: {type: array, description: "`[head, read, mentions]`; the room is unread when `head` is beyond `read`.", items: {type: integer, minimum: 0}, minItems: 3, maxItems: 3}
    ListChange: {type: object, description: "How a community, or with `community: null` the conversations, differs from what the client has.", required: [community, cursor], properties: {community: {oneOf: [{"$ref": "#/components/schemas/CommunityId"}, {type: "null"}]}, cursor: {type: string}, whole: {type: boolean}, member_count: {type: integer, minimum: 0}, details: {"$ref": "#/components/schemas/Community"}, roles: {type: array, items: {"$ref": "#/components/schemas/Role"}}, categories: {type: array, items: {"$ref": "#/components/schemas/Category"}}, rooms: {type: array, items: {"$ref": "#/components/schemas/ListedRoom"}}, removed: {type: array, items: {"$ref": "#/components/schemas/RoomId"}}}}
    ListedRoom: {type: object, required: [id, kind, name, topic, private, category, position, slow_mode_s, archived, published, created_at, permissions], properties: {id: {"$ref": "#/components/schemas/RoomId"}, kind: {enum: [text, announcement, forum, dm, group]}, name: {type: string}, topic: {type: string}, private: {type: boolean}, category: {type: [string, "null"]}, position: {type: integer}, slow_mode_s: {type: integer, minimum: 0}, archived: {type: boolean}, published: {type: boolean}, created_at: {"$ref": "#/components/schemas/Time"}, permissions: {type: string}, tags: {type: array, items: {type: string}}, require_tag: {type: boolean}, retention_days: {type: integer, minimum: 0}, restricted: {type: boolean}, request: {type: boolean}, declined: {type: boolean}, link_previews: {type: boolean}, auto_archive_s: {type: integer, minimum: 0}, people: {type: array, items: {"$ref": "#/components/schemas/UserId"}}}}
    Role: {type: object, required: [id, name, colour, position, permissions], properties: {id: {type: string}, name: {type: string}, colour: {type: [string, "null"]}, position: {type: integer}, permissions: {type: string}, listed_separately: {type: boolean}, mentionable: {type: boolean}, self_assignable: {type: boolean}, needs_second_factor: {type: boolean}}}
    Category: {type: object, required: [name, overwrites], properties: {name: {type: string}, overwrites: {type: array, items: {type: object, required: [id, kind, allow, deny], properties: {id: {type: string}, kind: {enum: [role, member]}, allow: {type: string}, deny: {type: string}}}}}}
    Parent: {type: object, required: [room, seq], properties: {room: {"$ref": "#/components/schemas/RoomId"}, seq: {"$ref": "#/components/schemas/Seq"}}}
    ResumedRoom: {type: object, required: [head], properties: {head: {"$ref": "#/components/schemas/Seq"}, replay: {type: integer, minimum: 0}, gap: {type: boolean}}}
    Presence: {type: object, required: [user, status], properties: {user: {"$ref": "#/components/schemas/UserId"}, status: {enum: [online, idle, dnd, invisible, offline]}, text: {type: string}, emoji: {"$ref": "#/components/schemas/Emoji"}}}
    Message: {type: object, required: [room, seq, ts, by, key, text, edited_at, deleted, reply_to, files, mentions, reactions, thread, pinned], properties: {room: {"$ref": "#/components/schemas/RoomId"}, seq: {"$ref": "#/components/schemas/Seq"}, ts: {"$ref": "#/components/schemas/Time"}, by: {"$ref": "#/components/schemas/UserId"}, key: {type: [string, "null"]}, text: {type: string}, edited_at: {type: [string, "null"]}, deleted: {type: boolean}, reply_to: {type: [integer, "null"]}, files: {type: array, items: {"$ref": "#/components/schemas/Attachment"}}, mentions: {"$ref": "#/components/schemas/Mentions"}, reactions: {type: array, items: {type: object, required: [emoji, count, me], properties: {emoji: {"$ref": "#/components/schemas/Emoji"}, count: {type: integer, minimum: 0}, me: {type: boolean}}}}, thread: {type: [object, "null"], required: [room, title, replies, last_ts], properties: {room: {"$ref": "#/components/schemas/RoomId"}, title: {type: string}, replies: {type: integer, minimum: 0}, last_ts: {type: [string, "null"]}}}, pinned: {type: boolean}, files_removed: {type: integer, minimum: 0}, moved_to: {"$ref": "#/components/schemas/MovedMessage"}, imported: {"$ref": "#/components/schemas/Imported"}, poll: {"$ref": "#/components/schemas/PollResults"}, forwarded: {"$ref": "#/components/schemas/Forwarded"}, moved: {"$ref": "#/components/schemas/Moved"}, also_to_room: {type: boolean}}}
    Poll: {type: object, required: [answers, multiple, closes_at], properties: {answers: {type: array, items: {type: string}}, multiple: {type: boolean}, closes_at: {"$ref": "#/components/schemas/Time"}}}
    PollResults: {type: object, required: [answers, multiple, closes_at, counts, voters, mine], properties: {answers: {type: array, items: {type: string}}, multiple: {type: boolean}, closes_at: {"$ref": "#/components/schemas/Time"}, counts: {type: array, items: {type: integer, minimum: 0}}, voters: {type: integer, minimum: 0}, mine: {type: array, items: {type: integer, minimum: 0}}}}
    Moved: {type: object, description: "Where a moved message was before, when it was written, and who moved it.", required: [room, seq, ts, by], properties: {room: {"$ref": "#/components/schemas/RoomId"}, seq: {"$ref": "#/components/schemas/Seq"}, ts: {"$ref": "#/components/schemas/Time"}, by: {"$ref": "#/components/schemas/UserId"}, edited_at: {"$ref": "#/components/schemas/Time"}}}
    MovedMessage: {type: object, description: "Where a moved message is now.", required: [room, seq], properties: {room: {"$ref": "#/components/schemas/RoomId"}, seq: {"$ref": "#/components/schemas/Seq"}}}
    Forwarded: {type: object, description: "The message whose text is repeated.", required: [room, seq, by, ts], properties: {room: {"$ref": "#/components/schemas/RoomId"}, seq: {"$ref": "#/components/schemas/Seq"}, by: {"$ref": "#/components/schemas/UserId"}, ts: {"$ref": "#/components/schemas/Time"}, from_thread: {type: boolean}}}
    Attachment: {type: object, required: [id, name, type, size], properties: {id: {type: string}, name: {type: string, description: "For display; never a path."}, type: {type: string, description: "The media type."}, size: {type: integer, minimum: 0, description: "In bytes."}, width: {type: integer, minimum: 0}, height: {type: integer, minimum: 0}, description: {type: string}, placeholder: {type: string, description: "A ThumbHash in base64."}, animated: {type: boolean}, voice: {type: object, required: [duration_ms, waveform], properties: {duration_ms: {type: integer, minimum: 1}, waveform: {type: array, maxItems: 64, items: {type: integer, minimum: 0, maximum: 255}}}}, state: {"$ref": "#/components/schemas/FileState"}}}
    FileState: {enum: [uploading, checking, scanning, quarantined, processing, ready, rejected]}
    File: {type: object, required: [id, by, name, type, size, state, reason, description, width, height, created_at], properties: {id: {type: string}, by: {"$ref": "#/components/schemas/UserId"}, name: {type: string}, type: {type: string}, size: {type: integer, minimum: 0}, state: {"$ref": "#/components/schemas/FileState"}, reason: {type: [string, "null"]}, description: {type: [string, "null"]}, width: {type: [integer, "null"]}, height: {type: [integer, "null"]}, created_at: {"$ref": "#/components/schemas/Time"}}}
    Imported: {type: object, description: "Where a message of an archive came from.", required: [id, ts], properties: {id: {type: string}, ts: {type: string}, user: {type: string}, kind: {type: string}, reply_to: {type: string}, thread: {type: string}, bot: {type: boolean}, edited: {type: boolean}, emoji: {type: array, items: {type: string}}, mentions: {type: array, items: {type: string}}}}
    Hit: {type: object, required: [room, seq, ts, by, text, highlights, score], properties: {room: {"$ref": "#/components/schemas/RoomId"}, seq: {"$ref": "#/components/schemas/Seq"}, ts: {"$ref": "#/components/schemas/Time"}, by: {"$ref": "#/components/schemas/UserId"}, text: {type: string}, highlights: {type: array, items: {type: array, items: {type: integer, minimum: 0}, minItems: 2, maxItems: 2}}, score: {type: number, minimum: 0, maximum: 1}, files: {type: array, items: {"$ref": "#/components/schemas/Attachment"}}}}
    Error: {type: object, required: [code, message, retryable], properties: {code: {"$ref": "#/components/schemas/ErrorCode"}, message: {type: string, description: "For people; it may change."}, retryable: {type: boolean}, retry_after_ms: {type: integer, minimum: 0}, trace_id: {type: string, description: "The trace of the request, if it has one."}, field: {type: string, description: "The field that was refused."}, at: {type: array, description: "The place in that field.", items: {type: integer, minimum: 0}, minItems: 2, maxItems: 2}}}
    ErrorCode:
      type: string
      description: Stable; docs/errors.md tells what to do about each.
      enum:
        - bad_request
        - unauthorized
        - forbidden
        - not_found
        - not_member
        - conflict
        - rate_limited
        - too_large
        - moving
        - busy
        - unavailable
        - internal
        - slow_mode
        - archived
        - too_long
        - empty
        - blocked_by_automod
        - not_author
        - too_many_reactions
        - too_many_pins
        - wider_audience
        - password_change_required
        - confirmation_required
        - registration_closed
        - file_not_ready
        - file_rejected
        - file_storage_failed
        - quota_exceeded
        - would_expire

// The Socket.IO peer for the `evening` benchmark: one process over PostgreSQL.
//
//   NODE_PATH=.../node_modules node evening.cjs PORT POSTGRES_URL
//
// It has Hubbub's design, as far as the evening needs it: a Socket.IO room for the community and one for each chat
// room, lists and heads in memory, badges only when they change, and markers written behind. Requests and pushes have
// the shapes of Hubbub's contract, so one generator drives both. It leaves out everything else: it knows one role, signs
// tokens with an HMAC, and has no sessions to revoke, no audit log, no presence and no search.
'use strict';

const { createHmac, randomBytes, timingSafeEqual } = require('node:crypto');
const { createServer } = require('node:http');
const { Pool } = require('pg');
const { Server } = require('socket.io');

const [port, postgres] = process.argv.slice(2);

// The same intervals and bounds as Hubbub's.
const WRITE_BEHIND_MS = 500;
const HIDDEN_BADGES_MS = 5_000;
const DETACHED_MS = 120_000;
const PAGE = 50;
const REPLAY_MAX = 1_000;

const COMMUNITY = 'C000000000000';
const ROLE = 'G000000000000';
const OWNER = 'U000000000000';
const SECRET = randomBytes(32);

const SCHEMA = `
  CREATE TABLE account (id text PRIMARY KEY, name text NOT NULL UNIQUE, created_at timestamptz NOT NULL DEFAULT now());
  CREATE TABLE member (account text PRIMARY KEY, has_role boolean NOT NULL DEFAULT false);
  CREATE TABLE room (id text PRIMARY KEY, name text NOT NULL, for_role boolean NOT NULL, parent text);
  CREATE TABLE message (room text, seq integer, author text NOT NULL, key uuid, body text NOT NULL,
    ts timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (room, seq), UNIQUE (room, author, key));
  CREATE TABLE marker (account text, room text, seq integer NOT NULL, PRIMARY KEY (account, room));
  CREATE TABLE mention (account text, room text, seq integer, PRIMARY KEY (account, room, seq))`;

const STATEMENTS = {
  account: 'INSERT INTO account (id, name) VALUES ($1, $2)',
  join: 'INSERT INTO member (account) VALUES ($1) ON CONFLICT DO NOTHING',
  giveRole: 'UPDATE member SET has_role = true WHERE account = $1',
  rename: 'UPDATE room SET name = $2 WHERE id = $1',
  names: 'SELECT id, name, created_at FROM account WHERE id = ANY($1)',
  load: `SELECT name, created_at, has_role,
      (SELECT json_object_agg(room, seq) FROM marker WHERE account = $1) AS markers,
      (SELECT json_agg(json_build_array(room, seq)) FROM mention WHERE account = $1) AS mentions
    FROM member JOIN account ON id = account WHERE account = $1`,
  send: `WITH mentioned AS (INSERT INTO mention SELECT unnest($6::text[]), $1, $2)
    INSERT INTO message (room, seq, author, key, body) VALUES ($1, $2, $3, $4, $5) RETURNING ts`,
  newest: `SELECT room, seq, ts, author AS by, key, body AS text FROM message WHERE room = $1 AND seq > $2
    ORDER BY seq DESC LIMIT $3`,
  markers: `INSERT INTO marker SELECT * FROM unnest($1::text[], $2::text[], $3::integer[])
    ON CONFLICT (account, room) DO UPDATE SET seq = greatest(marker.seq, excluded.seq)`,
};

const pool = new Pool({ connectionString: postgres, max: 10 });
const query = async (name, ...values) => (await pool.query({ name, text: STATEMENTS[name], values })).rows;
const idOf = (letter, number) => letter + String(number).padStart(12, '0');
const sign = (user) => `${user}.${createHmac('sha256', SECRET).update(user).digest('base64url')}`;

function verify(token = '') {
  const user = token.split('.')[0];
  const [given, expected] = [Buffer.from(token), Buffer.from(sign(user))];
  if (given.length !== expected.length || !timingSafeEqual(given, expected)) throw new Error('unauthorized');
  return user;
}

/** Rooms by id. `caughtUp` has the sockets that need a badge at the next message. */
const rooms = new Map();
/** Members who are online, or were a moment ago. Each has one socket. */
const users = new Map();
/** Read markers that are not stored yet. */
const unwritten = new Map();
/** Hidden sockets with pending badges. */
const waiting = new Set();
let [accounts, version] = [0, 0];

const http = createServer(serve);
const io = new Server(http, { transports: ['websocket'], perMessageDeflate: false, serveClient: false });

const sees = (user, room) => !room.forRole || user.hasRole;
const visible = (user) => [...rooms.values()].filter((room) => sees(user, room));
const cursorOf = (user) => `${version}${user.hasRole ? 'r' : ''}`;
// Everybody joins before the talk, and begins at the end of the history.
const readOf = (user, room) => user.markers[room.id] ?? PAGE;
const mentionsOf = (user, room) => user.mentions.filter(([id, seq]) => id === room.id && seq > readOf(user, room));
const badgeOf = (user, room) => [room.head, readOf(user, room), mentionsOf(user, room).length];
const eventOf = ({ room, seq, ts, by, key, text }) => {
  return { ev: 'room', room, seq, ts, type: 'message.created', by, key, data: { text } };
};

function roomFor(user, id) {
  const room = rooms.get(id);
  if (!room || !sees(user, room)) throw new Error('not_found');
  return room;
}

function pushBadges(socket, changed) {
  const badges = {};
  for (const room of changed) badges[room.id] = badgeOf(socket.data.user, room);
  socket.emit('push', { ev: 'sync', badges });
}

function flushBadges(socket) {
  if (waiting.delete(socket)) pushBadges(socket, socket.data.badges.splice(0));
}

function markRead(user, room, seq) {
  if (seq <= readOf(user, room)) return;
  user.markers[room.id] = Math.min(seq, room.head);
  unwritten.set(user.id + room.id, [user.id, room.id, user.markers[room.id]]);
}

/** Lists and badges for a client that has the list `cursor`. */
function synced(socket, cursor) {
  const { user } = socket.data;
  const [list, badges] = [{ community: COMMUNITY, cursor: cursorOf(user) }, {}];
  const seen = visible(user);
  if (cursor !== list.cursor) Object.assign(list, { whole: true, rooms: seen.map((room) => room.listed) });
  for (const room of seen) {
    if (readOf(user, room) < room.head) badges[room.id] = badgeOf(user, room);
    else if (!socket.rooms.has(room.id)) room.caughtUp.add(socket);
  }
  return { lists: [list], badges };
}

async function store(user, room, key, text) {
  const seq = room.head + 1;
  const mentioned = [...new Set([...text.matchAll(/<@(\w+)>/g)].map((match) => match[1]))];
  const [{ ts }] = await query('send', room.id, seq, user.id, key, text, mentioned);
  room.head = seq;
  if (readOf(user, room) === seq - 1) markRead(user, room, seq);
  io.to(room.id).emit('push', eventOf({ room: room.id, seq, ts, by: user.id, key, text }));
  for (const other of mentioned.map((id) => users.get(id))) {
    if (!other || !sees(other, room)) continue;
    other.mentions.push([room.id, seq]);
    room.caughtUp.delete(other.socket);
    if (other.socket) pushBadges(other.socket, [room]);
  }
  for (const socket of room.caughtUp) {
    if (socket.data.hidden) {
      socket.data.badges.push(room);
      waiting.add(socket);
    } else pushBadges(socket, [room]);
  }
  room.caughtUp.clear();
  return { seq, ts };
}

const REQUESTS = {
  sync(socket, user, { cursors = {}, hidden, preferences }) {
    socket.data.hidden = hidden;
    socket.join(user.hasRole ? [COMMUNITY, ROLE] : COMMUNITY);
    return { ...synced(socket, cursors[COMMUNITY]), ...(!preferences && { preferences: { cursor: 'P', me: user.account } }) };
  },
  visibility(socket, user, { hidden }) {
    socket.data.hidden = hidden;
    if (!hidden) flushBadges(socket);
    return {};
  },
  subscribe(socket, user, { room: id, after }) {
    const room = roomFor(user, id);
    const follow = () => {
      room.caughtUp.delete(socket);
      if (socket.connected) socket.join(id);
      const [head, read, mentions] = badgeOf(user, room);
      return { head, read, mentions };
    };
    if (after === undefined || after >= room.head) return follow();
    return inTurn(room, async () => {
      const missed = await query('newest', id, after, REPLAY_MAX);
      for (const message of missed.reverse()) socket.emit('push', eventOf(message));
      return follow();
    });
  },
  unsubscribe(socket, user, { room: id }) {
    const room = roomFor(user, id);
    socket.leave(id);
    if (readOf(user, room) < room.head) pushBadges(socket, [room]);
    else room.caughtUp.add(socket);
    return {};
  },
  async history(socket, user, { room: id, limit }) {
    const { head } = roomFor(user, id);
    const messages = (await query('newest', id, 0, Math.min(limit, 100))).reverse();
    return { messages, head, users: await query('names', [...new Set(messages.map(({ by }) => by))]) };
  },
  read(socket, user, { room: id, seq }) {
    const room = roomFor(user, id);
    markRead(user, room, seq);
    if (seq >= room.head && !socket.rooms.has(id)) room.caughtUp.add(socket);
    return {};
  },
  // Hidden tabs have left their rooms, and so get none of this.
  typing(socket, user, { room: id }) {
    socket.to(roomFor(user, id).id).volatile.emit('push', { ev: 'typing', room: id, users: [user.id] });
    return {};
  },
  send(socket, user, { room: id, key, text }) {
    const room = roomFor(user, id);
    return inTurn(room, () => store(user, room, key, text));
  },
  watch: (socket, user, { users: ids }) => {
    return { users: ids.map((id) => ({ user: id, status: users.get(id)?.socket ? 'online' : 'offline' })) };
  },
};

/** Runs one task of a room at a time, which keeps its messages in order. */
function inTurn(room, task) {
  const done = room.queue.then(task);
  room.queue = done.catch(() => {});
  return done;
}

async function load(id) {
  const [row] = await query('load', id);
  if (!row) throw new Error('not_member');
  const account = { id, name: row.name, created_at: row.created_at };
  return { id, account, hasRole: row.has_role, markers: row.markers ?? {}, mentions: row.mentions ?? [] };
}

io.use(async (socket, next) => {
  try {
    const id = verify(socket.handshake.auth.token);
    if (!users.has(id)) users.set(id, await load(id));
    socket.data = { user: users.get(id), hidden: false, badges: [] };
    next();
  } catch (error) {
    next(error);
  }
});

// Listeners are shared by all sockets, which they get as `this`, so that a socket costs no closures.
async function onRequest(op, fields, done) {
  try {
    done({ ok: await REQUESTS[op](this, this.data.user, fields) });
  } catch (error) {
    done({ error: { message: error.message, retryable: false } });
  }
}
const LISTENERS = Object.keys(REQUESTS).map((op) => [
  op,
  function (fields, done) {
    onRequest.call(this, op, fields, done);
  },
]);

function onDisconnect() {
  const { user } = this.data;
  for (const room of rooms.values()) room.caughtUp.delete(this);
  waiting.delete(this);
  if (user.socket !== this) return;
  user.socket = null;
  user.expiry = setTimeout(() => users.delete(user.id), DETACHED_MS);
}

io.on('connection', (socket) => {
  const { user } = socket.data;
  clearTimeout(user.expiry);
  user.socket = socket;
  for (const [op, listener] of LISTENERS) socket.on(op, listener);
  socket.on('disconnect', onDisconnect);
});

/** Makes the rooms with a page of history each, and the threads with a reply each. */
async function createCommunity(request) {
  const created_at = new Date();
  for (const [position, { name, forRole }] of request.rooms.entries()) {
    const id = idOf('R', position);
    const category = `Area ${Math.floor(position / 10)}`;
    const listed = { id, kind: 'text', name, topic: 'What this room is for', category, position, created_at };
    rooms.set(id, { id, forRole, listed, head: PAGE, caughtUp: new Set(), queue: Promise.resolve() });
    await pool.query('INSERT INTO room VALUES ($1, $2, $3)', [id, name, forRole]);
  }
  await pool.query(
    `INSERT INTO room SELECT 'T' || n, 'Thread ' || n, false, 'R' || lpad((n % $2)::text, 12, '0')
      FROM generate_series(1, $1::integer) n`,
    [request.threads, rooms.size],
  );
  await pool.query(
    `INSERT INTO message (room, seq, author, body) SELECT id, n, $1, repeat('x', 120)
      FROM room, generate_series(1, CASE WHEN parent IS NULL THEN $2::integer ELSE 1 END) n`,
    [OWNER, PAGE],
  );
  await query('account', OWNER, 'owner');
  return { id: COMMUNITY, role: ROLE, owner: sign(OWNER), rooms: [...rooms.keys()] };
}

async function giveRole(id) {
  await query('giveRole', id);
  const user = users.get(id);
  if (user) user.hasRole = true;
  user?.socket?.join(ROLE);
  user?.socket?.emit('push', { ev: 'sync', ...synced(user.socket, null) });
  return {};
}

async function rename(room, name) {
  await query('rename', room.id, name);
  room.listed.name = name;
  version += 1;
  const change = (hasRole) => {
    return { ev: 'sync', lists: [{ community: COMMUNITY, cursor: cursorOf({ hasRole }), rooms: [room.listed] }] };
  };
  io.to(ROLE).emit('push', change(true));
  if (!room.forRole) io.to(COMMUNITY).except(ROLE).emit('push', change(false));
  return room.listed;
}

async function route({ method, url, headers }, body) {
  if (url === '/v1/evening' && !rooms.size) return createCommunity(body);
  const caller = verify(headers.authorization?.slice('Bearer '.length));
  const parts = url.split('/').slice(2);
  if (url.startsWith('/v1/users?ids=')) return { items: await query('names', url.split('=')[1].split(',')) };
  if (method === 'PUT' && url.endsWith('/members/@me')) return query('join', caller);
  if (caller !== OWNER) throw new Error('forbidden');
  if (method === 'PUT') return giveRole(parts[3]);
  if (method === 'PATCH') return rename(rooms.get(parts[1]), body.name);
  if (parts[3] === 'token') return { user: { id: parts[2] }, access_token: sign(parts[2]), refresh_token: '' };
  const id = idOf('U', ++accounts);
  await query('account', id, body.name);
  return { id };
}

async function serve(request, response) {
  let answer;
  try {
    let body = '';
    for await (const part of request) body += part;
    answer = await route(request, body && JSON.parse(body));
  } catch (error) {
    response.statusCode = 400;
    answer = { error: { message: error.message, retryable: false } };
  }
  response.setHeader('Content-Type', 'application/json');
  response.end(JSON.stringify(answer));
}

function writeMarkers() {
  if (!unwritten.size) return;
  const markers = [...unwritten.values()];
  unwritten.clear();
  const columns = [0, 1, 2].map((column) => markers.map((marker) => marker[column]));
  query('markers', ...columns).catch((error) => console.error(`markers were not stored: ${error.message}`));
}

setInterval(writeMarkers, WRITE_BEHIND_MS);
// A tenth at a time, so that the badges of all hidden tabs do not hold up a delivery together.
let badgeTurn = 0;
setInterval(() => {
  let count = Math.ceil(waiting.size / (10 - (badgeTurn++ % 10)));
  for (const socket of waiting) {
    if (count-- === 0) break;
    flushBadges(socket);
  }
}, HIDDEN_BADGES_MS / 10);

pool.query(SCHEMA).then(() => {
  http.keepAliveTimeout = 620_000;
  http.listen({ port: Number(port), host: '127.0.0.1', backlog: 4_096 }, () => {
    console.error(`listening on http://127.0.0.1:${port}`);
  });
});
process.on('SIGTERM', () => process.exit(0));

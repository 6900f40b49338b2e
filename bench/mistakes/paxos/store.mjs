// A key-value store without a leader. Each key is a register of its own, which any node changes with two rounds of
// Paxos: it collects promises and the latest state from a majority, and has a majority accept the next state.
//
// Usage: node store.mjs <own id> <all ids, with commas> <folder> <log bytes before a compaction> <grace in ms>
// The variable MISTAKE, such as 1 or 2,5, switches on planted mistakes; see mistakes.json.
import { createHash, randomBytes } from "node:crypto";
import { open, readFile, rename, rm } from "node:fs/promises";
import http from "node:http";
import net from "node:net";

const MISTAKES = (process.env.MISTAKE ?? "").split(",").map(Number);
const has = (mistake) => MISTAKES.includes(mistake);
const [SELF, members, FOLDER, compactAfter, grace] = process.argv.slice(2);
const NODES = members.split(",");
const PEERS = NODES.filter((id) => id !== SELF);
const MAJORITY = Math.floor(NODES.length / 2) + 1;
const COMPACT_AFTER = Number(compactAfter);
const CLIENT_PORT = 8080;
const PEER_PORT = 8081;

// All times are milliseconds. Only progress depends on them, never safety.
const TOMBSTONE_GRACE = Number(grace);
const PHASE_TIMEOUT = 300;
const AFTER_REFUSAL = 20;
const REQUEST_TIMEOUT = 1500;
const SILENCE_LIMIT = 700;
const UPKEEP_INTERVAL = 1000;

/** Tells this process from earlier ones on the same node. */
const BOOT = randomBytes(6).toString("hex");
let serial = 0;
const uniqueId = () => `${BOOT}.${++serial}`;
const now = () => performance.now();
const sleep = (time) => new Promise((resolve) => setTimeout(resolve, time));

/** After a disk error nobody knows what the disk holds, so only a fresh recovery is safe. */
function stop(error) {
  console.error(`stopping: ${error.stack}`);
  process.exit(1);
}

// ---------------------------------------------------------------------------------------------------------------------
// The acceptor's state

/** `applied` holds the last change of each coordinator, so that a retry can see whether it has taken effect. */
const EMPTY = { value: null, applied: {} };

/** key -> { promised, accepted, state }, and in memory also when it last changed. */
const registers = new Map();
/** The promise for all keys without a register. It keeps late messages from reviving a purged key. */
let floor = 0;
let highestBallot = 0;
let changeCount = 0;

const registerOf = (key) => registers.get(key) ?? { promised: floor, accepted: 0, state: EMPTY };

function noteBallot(ballot) {
  highestBallot = Math.max(highestBallot, ballot);
}

/** The remainder of a ballot names its node, so two nodes never use the same one. */
function nextBallot() {
  noteBallot((Math.floor(highestBallot / NODES.length) + 1) * NODES.length + NODES.indexOf(SELF));
  return highestBallot;
}

function applyRecord({ kind, key, ballot, state }) {
  noteBallot(ballot);
  if (kind === "floor") {
    floor = Math.max(floor, ballot);
    registers.delete(key);
    return;
  }
  const old = registers.get(key) ?? { promised: 0, accepted: 0, state: EMPTY };
  const register = { ...old, promised: Math.max(old.promised, ballot), changedAt: now(), change: ++changeCount };
  registers.set(key, kind === "accept" ? { ...register, accepted: ballot, state } : register);
}

/** The shortest list of records that rebuilds the present state. */
function* liveRecords() {
  yield { kind: "floor", ballot: floor };
  for (const [key, { promised, accepted, state }] of registers) {
    if (accepted > 0) yield { kind: "accept", key, ballot: accepted, state };
    if (promised > accepted) yield { kind: "promise", key, ballot: promised };
  }
}

// ---------------------------------------------------------------------------------------------------------------------
// The log: a line with a salt, then one line for each record

const LOG = `${FOLDER}/acceptor.log`;
const log = { file: undefined, salt: "", appended: 0, compactedSize: 0, batch: undefined, tail: Promise.resolve() };

/** The salt keeps leftovers of an earlier file from passing as records after a power loss. */
const checksum = (salt, text) =>
  createHash("sha1")
    .update(salt + text)
    .digest("hex")
    .slice(0, 8);

function encode(records) {
  const texts = records.map((record) => JSON.stringify(record));
  return texts.map((text) => `${checksum(log.salt, text)} ${text}\n`).join("");
}

/** Changes the state at once. Nothing may be said about the change until `log.tail` has resolved. */
function record(change) {
  applyRecord(change);
  if (!log.batch) {
    log.batch = [];
    log.tail = log.tail.then(flush).catch(stop);
  }
  log.batch.push(change);
}

/** Records that arrive during one sync share the next one. */
async function flush() {
  const batch = log.batch;
  log.batch = undefined;
  if (log.appended > Math.max(COMPACT_AFTER, log.compactedSize)) return compact();
  const text = encode(batch);
  log.appended += text.length;
  await log.file.appendFile(text);
  await log.file.datasync();
}

/** The state is captured before the first wait, so the next batch holds exactly what the new file lacks. */
async function compact() {
  log.salt = uniqueId();
  const text = `${log.salt}\n${encode([...liveRecords()])}`;
  await rm(`${LOG}.new`, { force: true });
  const file = await open(`${LOG}.new`, "ax");
  await file.appendFile(text);
  await file.sync();
  await rename(`${LOG}.new`, LOG);
  await syncFolder();
  await log.file?.close();
  Object.assign(log, { file, appended: 0, compactedSize: text.length });
}

async function syncFolder() {
  const folder = await open(FOLDER, "r");
  await folder.sync();
  await folder.close();
}

async function readLog() {
  try {
    return await readFile(LOG, "utf8");
  } catch (error) {
    if (error.code === "ENOENT") return "";
    throw error;
  }
}

async function recover() {
  const [salt, ...lines] = (await readLog()).split("\n");
  for (const line of lines) {
    // A damaged line belongs to the last batch, which was never acknowledged.
    if (line.slice(0, 8) !== checksum(salt, line.slice(9))) break;
    const change = JSON.parse(line.slice(9));
    if (has(6) && change.kind === "promise") continue;
    applyRecord(change);
  }
  // What was read may be only in the page cache, or end in a torn line. A fresh file settles both.
  await compact();
}

// ---------------------------------------------------------------------------------------------------------------------
// The acceptor's answers

const handlers = {
  peek({ key }) {
    const { accepted, state } = registerOf(key);
    return { ok: true, accepted, state };
  },

  /** An equal ballot is refused too, so a node that reuses one after a restart cannot win it twice. */
  prepare({ key, ballot }) {
    const { promised, accepted, state } = registerOf(key);
    if (ballot <= promised) return { ok: false, promised };
    record({ kind: "promise", key, ballot });
    return { ok: true, accepted, state };
  },

  accept({ key, ballot, state }) {
    const { promised } = registerOf(key);
    if (ballot < promised) return { ok: false, promised };
    record({ kind: "accept", key, ballot, state });
    return { ok: true, coordinating: queues.has(key) };
  },

  /** Drops a tombstone, unless a later round has touched the key. */
  forget({ key, ballot }) {
    const { promised, accepted } = registerOf(key);
    if (promised === ballot && accepted === ballot) record({ kind: "floor", key, ballot });
    return { ok: true };
  },

  /** Lists the ballots of the keys that have changed. A cursor from before a restart means nothing. */
  changes({ cursor }) {
    const since = cursor?.boot === BOOT ? cursor.change : 0;
    const ballots = [...registers].filter(([, { change }]) => change > since).map(([key, r]) => [key, r.accepted]);
    return { ok: true, ballots, cursor: { boot: BOOT, change: changeCount } };
  },
};

/** Even a peek waits for the log: it must not show a state that a power loss could take back. */
async function answer(request) {
  const reply = handlers[request.type](request);
  await log.tail;
  return { ...reply, type: `${request.type}-reply`, tag: request.tag };
}

// ---------------------------------------------------------------------------------------------------------------------
// Messages between nodes: lines of JSON. Any of them may be lost, since coordinators retry.

const links = new Map();
/** tag -> the function that takes the replies with this tag. */
const listeners = new Map();

function writeLine(socket, message) {
  if (!socket.destroyed) socket.write(`${JSON.stringify(message)}\n`);
}

function parseJson(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function readLines(socket, onMessage) {
  let rest = "";
  socket.setNoDelay(true).setEncoding("utf8");
  socket.on("error", () => socket.destroy());
  socket.on("data", (text) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop();
    for (const message of lines.map(parseJson)) {
      if (typeof message?.tag !== "string") return void socket.destroy();
      onMessage(message);
    }
  });
}

function servePeer(socket) {
  readLines(socket, async (request) => {
    if (Object.hasOwn(handlers, request.type)) writeLine(socket, await answer(request));
  });
}

function deliver(from, reply) {
  noteBallot(reply.promised ?? 0);
  listeners.get(reply.tag)?.({ ...reply, from });
}

/** A silent connection is replaced, because TCP backs off for long after a partition. */
function linkTo(peer) {
  const old = links.get(peer);
  const silent = old?.waitingSince !== undefined && now() - old.waitingSince > SILENCE_LIMIT;
  if (old?.socket.writable && !silent) return old;
  old?.socket.destroy();
  const link = { socket: net.connect(PEER_PORT, peer), waitingSince: undefined };
  readLines(link.socket, (reply) => {
    link.waitingSince = undefined;
    deliver(peer, reply);
  });
  links.set(peer, link);
  return link;
}

function send(node, request) {
  if (node === SELF) return void answer(request).then((reply) => deliver(SELF, reply));
  const link = linkTo(node);
  link.waitingSince ??= now();
  writeLine(link.socket, request);
}

/** Each phase has a tag of its own, so that a late reply cannot count for a later phase. */
function tagFor({ type, key }) {
  if (has(4) && type === "prepare") return `prepare ${key}`;
  return uniqueId();
}

/** Asks the nodes, and returns the positive replies once there are enough. Returns undefined if there are not. */
function gather(nodes, needed, request) {
  const tag = tagFor(request);
  const replies = new Map();
  return new Promise((resolve) => {
    const timers = [setTimeout(finish, PHASE_TIMEOUT)];
    function finish(result) {
      timers.forEach((timer) => clearTimeout(timer));
      listeners.delete(tag);
      resolve(result);
    }
    listeners.set(tag, (reply) => {
      replies.set(reply.from, reply);
      const granted = [...replies.values()].filter(({ ok }) => ok);
      if (granted.length >= needed) finish(granted);
      else if (replies.size - granted.length > nodes.length - needed) finish();
      // The node that could still decide may be down, and a higher ballot is the faster way then.
      else if (!reply.ok) timers.push(setTimeout(finish, AFTER_REFUSAL));
    });
    for (const node of nodes) send(node, { ...request, tag });
  });
}

const ask = async (peer, request) => (await gather([peer], 1, request))?.[0];

// ---------------------------------------------------------------------------------------------------------------------
// The coordinator

/** key -> the end of its queue. One operation at a time for each key lets one slot in `applied` serve a node. */
const queues = new Map();

function inTurn(key, work) {
  const turn = (queues.get(key) ?? Promise.resolve()).then(work).finally(() => {
    if (queues.get(key) === turn) queues.delete(key);
  });
  queues.set(key, turn);
  return turn;
}

/** Phase one. Returns a ballot that a majority has promised, and the latest state that this majority knows. */
async function prepare(key) {
  const ballot = nextBallot();
  const promises = await gather(NODES, MAJORITY, { type: "prepare", key, ballot });
  if (!promises) return undefined;
  const latest = promises.reduce((best, next) => (next.accepted > best.accepted ? next : best));
  return { ballot, state: latest.state };
}

/** Phase two. */
const propose = (key, ballot, state, needed = MAJORITY) =>
  gather(NODES, needed, { type: "accept", key, ballot, state });

/** Each operation maps the present value to a result, and to a new value if it changes the key. */
const operations = {
  read: (value) => ({ result: { value } }),
  write: (_, request) => ({ value: request.value, result: {} }),
  delete: () => ({ value: null, result: {} }),
  cas: (value, { from, to }) => (value === from ? { value: to, result: {} } : { result: { mismatch: true } }),
  increment(value, { delta }) {
    const sum = Number(value ?? 0) + delta;
    return { value: sum, result: { value: sum } };
  },
};

/** An attempt that seemed to fail may have reached one acceptor, from which another round has carried it on. */
function nextState(state, request, id) {
  const last = state.applied[SELF];
  if (!has(1) && last?.id === id) return { state, result: last.result };
  const { value, result } = operations[request.op](state.value, request);
  if (value === undefined) return { state, result };
  return { state: { value, applied: { ...state.applied, [SELF]: { id, result } } }, result };
}

/** Random waits let one of several competing coordinators get through. */
const backOff = (attempt) => sleep(1 + Math.random() * Math.min(100, 4 * 2 ** attempt));

async function coordinate(request, deadline) {
  const id = uniqueId();
  let mayHaveHappened = false;
  for (let attempt = 0; now() < deadline; attempt++) {
    const round = await prepare(request.key);
    if (round) {
      const { state, result } = nextState(round.state, request, id);
      const changes = state !== round.state;
      if (has(3) && !changes && !mayHaveHappened) return { status: 200, body: result };
      mayHaveHappened ||= changes;
      // An unchanged state is proposed too: so far, perhaps only one acceptor has it.
      if (await propose(request.key, round.ballot, state)) return { status: 200, body: result };
    }
    await backOff(attempt);
  }
  if (mayHaveHappened) return { status: 504, body: { error: "the outcome is unknown" } };
  return { status: 503, body: { error: "no quorum" } };
}

/** A state that a majority has accepted with the same ballot is chosen, so reading it needs no round. */
async function quickRead(key) {
  const copies = await gather(NODES, MAJORITY, { type: "peek", key });
  if (!copies?.every(({ accepted }) => accepted === copies[0].accepted)) return undefined;
  return { status: 200, body: { value: copies[0].state.value } };
}

async function execute(request) {
  const deadline = now() + REQUEST_TIMEOUT;
  const quick = request.op === "read" ? await quickRead(request.key) : undefined;
  return quick ?? inTurn(request.key, () => coordinate(request, deadline));
}

// ---------------------------------------------------------------------------------------------------------------------
// Upkeep: catching up with the peers, and purging tombstones

const cursors = new Map();

/** Copies a peer's state. That is safe as long as it is treated like the late arrival of the original proposal. */
async function copyKey(peer, key) {
  const copy = await ask(peer, { type: "peek", key });
  if (!copy) return false;
  if (copy.accepted === 0) return true;
  if (has(5)) record({ kind: "accept", key, ballot: copy.accepted, state: copy.state });
  else handlers.accept({ key, ballot: copy.accepted, state: copy.state });
  return true;
}

/** Brings the key to all nodes that are up, by a round that changes nothing. */
async function settle(key, needed) {
  const round = await prepare(key);
  const replies = round && (await propose(key, round.ballot, round.state, needed));
  return replies && { ...round, replies };
}

async function repairKey(peer, key, ballot) {
  const { promised, accepted } = registerOf(key);
  if (ballot <= accepted) return true;
  // A higher promise forbids the copy, so only a new round can help.
  if (ballot < promised) return Boolean(await inTurn(key, () => settle(key, MAJORITY)));
  return copyKey(peer, key);
}

/** Returns whether this node now has all that the peer had. Otherwise the cursor stays, for another try. */
async function catchUpWith(peer) {
  const reply = await ask(peer, { type: "changes", cursor: cursors.get(peer) });
  if (!reply) return false;
  for (const [key, ballot] of reply.ballots) if (!(await repairKey(peer, key, ballot))) return false;
  cursors.set(peer, reply.cursor);
  return true;
}

const isExpired = (register) => register?.state.value === null && now() - register.changedAt > TOMBSTONE_GRACE;

/** Every node must hold the tombstone first: an older value on any of them would win against a missing register. */
const PURGE_QUORUM = has(2) ? MAJORITY : NODES.length;

async function purge(key) {
  if (!isExpired(registers.get(key))) return;
  const round = await settle(key, PURGE_QUORUM);
  if (!round || round.state.value !== null) return;
  // A coordinator that is still retrying needs its slot in `applied`.
  if (round.replies.some(({ from, coordinating }) => coordinating && from !== SELF)) return;
  await gather(NODES, MAJORITY, { type: "forget", key, ballot: round.ballot });
}

async function upkeep() {
  for (;;) {
    await sleep(UPKEEP_INTERVAL);
    const reached = (await Promise.all(PEERS.map(catchUpWith))).filter(Boolean).length + 1;
    if (reached < PURGE_QUORUM) continue;
    const expired = [...registers.keys()].filter((key) => isExpired(registers.get(key)));
    for (const key of expired) await inTurn(key, () => purge(key));
  }
}

// ---------------------------------------------------------------------------------------------------------------------
// Clients: POST /<operation> with a JSON body

function isValid({ op, key, value, from, to, delta }) {
  if (!Object.hasOwn(operations, op) || typeof key !== "string") return false;
  if (op === "write") return typeof value === "string";
  if (op === "cas") return typeof to === "string" && from !== undefined;
  return op !== "increment" || Number.isFinite(delta);
}

function serveClient(incoming, response) {
  let text = "";
  incoming.setEncoding("utf8");
  incoming.on("error", () => response.destroy());
  incoming.on("data", (part) => (text += part));
  incoming.on("end", async () => {
    const request = { ...parseJson(text), op: incoming.url.slice(1) };
    const { status, body } = isValid(request)
      ? await execute(request)
      : { status: 400, body: { error: "bad request" } };
    response.statusCode = status;
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify(body));
  });
}

await recover().catch(stop);
net.createServer(servePeer).listen(PEER_PORT);
http.createServer(serveClient).listen(CLIENT_PORT);
console.log(`${SELF} serves ${registers.size} keys`);
upkeep();

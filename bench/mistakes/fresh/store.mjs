// This is a key-value server that replicates with Raft. Every node takes requests: it forwards a change to the leader,
// or asks the leader for a read index, and answers once its own copy has come that far.
import { createHash } from "node:crypto";
import { open, readFile, rename, rm } from "node:fs/promises";
import http from "node:http";
import net from "node:net";

const { NODE_ID: id, MEMBERS, DATA_DIR: dir = "/data", MISTAKE = "" } = process.env;
const mistakes = new Set(MISTAKE.split(",").map(Number));
const members = MEMBERS.split(",");
const peers = members.filter((member) => member !== id);
const majority = Math.floor(members.length / 2) + 1;

const SNAPSHOT_EVERY = Number(process.env.SNAPSHOT_EVERY ?? 100);
const KEPT_ENTRIES = Number(process.env.KEPT_ENTRIES ?? 20);
const ENTRIES_PER_APPEND = Number(process.env.ENTRIES_PER_APPEND ?? 32);
const WAL_BYTES = Number(process.env.WAL_BYTES ?? 65_536);
const CLIENT_PORT = 8080;
const PEER_PORT = 9090;
const MAX_REQUEST_LENGTH = 300_000;
const HEARTBEAT_MS = 100;
const ELECTION_MS = 500;
const RETRY_MS = 400;
const LINK_MS = 1500;
const REQUEST_MS = 2000;

// Only the monotonic clock is used, and only for timeouts, so no answer depends on a clock being right.
const now = () => performance.now();

let term = 0;
let votedFor = null;
let boot = 0;
let role = "follower";
let leader = null;
let leaderHeardAt = -Infinity;
let electionAt = 0;
let votes = new Set();

// The entries follow `base`, which lies at or before the snapshot, so that a slightly late follower needs no snapshot.
let snapshot = { index: 0, term: 0, state: JSON.stringify({ data: [], sessions: {} }) };
let base = { index: 0, term: 0 };
let entries = [];
let applied = 0;
let data = new Map();
let sessions = {};

const lastIndex = () => base.index + entries.length;
const entryAt = (index) => entries[index - base.index - 1];
const termAt = (index) => (index === base.index ? base.term : entryAt(index)?.term);

// The disk works through one queue, so that changes become durable in the order in which they were made.

const diskQueue = [];
let diskBusy = false;
let wal;
let walBytes = 0;

const checksum = (text) => createHash("sha1").update(text).digest("hex").slice(0, 12);

function encode(record) {
  const text = JSON.stringify(record);
  return `${checksum(text)} ${text}\n`;
}

// Nothing behind a damaged record was synced, so nothing behind it was promised to anybody.
async function readRecords(name) {
  const text = await readFile(`${dir}/${name}`, "utf8").catch((error) => {
    if (error.code !== "ENOENT") throw error;
    return "";
  });
  const records = [];
  for (const line of text.split("\n")) {
    if (line.slice(0, 12) !== checksum(line.slice(13))) break;
    records.push(JSON.parse(line.slice(13)));
  }
  return records;
}

async function writeAndSync(file, text) {
  const bytes = Buffer.from(text);
  for (let done = 0; done < bytes.length;) done += (await file.write(bytes, done, bytes.length - done)).bytesWritten;
  await file.sync();
}

async function replaceFile(name, text) {
  await rm(`${dir}/${name}.new`, { force: true });
  const file = await open(`${dir}/${name}.new`, "a");
  await writeAndSync(file, text);
  await rename(`${dir}/${name}.new`, `${dir}/${name}`);
  const folder = await open(dir, "r");
  await folder.sync();
  await folder.close();
  return file;
}

// After a disk error nobody knows what the disk holds, so the process ends, and its next start finds out.
function stop(error) {
  console.error(`stopping: ${error.stack}`);
  process.exit(1);
}

async function drainDisk() {
  diskBusy = true;
  while (diskQueue.length > 0) {
    const firstTask = diskQueue.findIndex((job) => job.task);
    const jobs = diskQueue.splice(0, firstTask < 0 ? diskQueue.length : Math.max(firstTask, 1));
    const text = jobs.map((job) => job.text ?? "").join("");
    if (text) await writeAndSync(wal, text);
    await jobs[0].task?.();
    for (const job of jobs) job.done?.();
  }
  diskBusy = false;
}

function enqueue(job) {
  diskQueue.push(job);
  if (!diskBusy) drainDisk().catch(stop);
}

const whenDurable = (done) => enqueue({ done });
const saveVote = () => saveRecord({ term, votedFor, boot });

function saveRecord(record) {
  const text = encode(record);
  walBytes += text.length;
  enqueue({ text });
}

function saveSnapshot(rewritesWal) {
  const snapshotText = encode(snapshot);
  enqueue({ task: async () => (await replaceFile("snapshot", snapshotText)).close() });
  if (!rewritesWal) return;
  const text = [{ term, votedFor, boot }, ...entries.slice(snapshot.index - base.index)].map(encode).join("");
  walBytes = text.length;
  enqueue({
    async task() {
      await wal?.close();
      wal = await replaceFile("wal", text);
    },
  });
}

async function recover() {
  snapshot = (await readRecords("snapshot"))[0] ?? snapshot;
  let found = [];
  for (const record of await readRecords("wal")) {
    if (record.index === undefined) {
      ({ term, votedFor, boot } = record);
      continue;
    }
    if (mistakes.has(9) && record.index <= snapshot.index) continue;
    // The file only grows, so an entry also stands for the removal of all earlier ones from its index on.
    while (found.at(-1)?.index >= record.index) found.pop();
    found.push(record);
  }
  // A crash may have come between a leader's snapshot and the removal of the log that this snapshot contradicts.
  if (found.some((entry) => entry.index === snapshot.index && entry.term !== snapshot.term)) found = [];
  entries = found.filter((entry) => entry.index > snapshot.index);
  if (entries[0]?.index > snapshot.index + 1) throw new Error("the log does not continue the snapshot");
  loadSnapshot();
  boot += 1;
  // What was read may exist only in the page cache, or end in a torn record, so both files are written anew.
  saveSnapshot(true);
  await new Promise(whenDurable);
}

// The state machine holds the keys, and a session for each node, by which it recognises that node's retries.

const CHANGES = {
  write: ({ key, value }) => void data.set(key, value),
  delete: ({ key }) => void data.delete(key),
  increment: ({ key, delta }) => ({ value: data.set(key, Number(data.get(key) ?? 0) + delta).get(key) }),
  cas: ({ key, from, to }) => ((data.get(key) ?? null) === from ? void data.set(key, to) : { mismatch: true }),
};

function applyEntry(entry) {
  if (!entry.request) return;
  const { origin, boot: originBoot, serial, oldest, command } = entry.request;
  if (originBoot > (sessions[origin]?.boot ?? 0)) sessions[origin] = { boot: originBoot, oldest: 0, results: {} };
  const session = sessions[origin];
  // Nobody waits for such a request any more, and its result is forgotten, so it must not run now.
  if (originBoot < session.boot || serial < session.oldest) return;
  session.oldest = Math.max(session.oldest, oldest);
  for (const known of Object.keys(session.results)) if (Number(known) < session.oldest) delete session.results[known];
  const result = session.results[serial] ?? CHANGES[command.op](command) ?? {};
  if (!mistakes.has(5) || (role === "leader" && entry.term === term)) session.results[serial] = result;
  if (origin === id && originBoot === boot) {
    changes.get(serial)?.answer(200, result);
    changes.delete(serial);
  }
}

// Entries are applied as soon as they are known to be committed, so `applied` is also the commit index.
function commitTo(index) {
  if (index <= applied) return;
  while (applied < index) applyEntry(entryAt(++applied));
  if (applied - snapshot.index >= SNAPSHOT_EVERY) takeSnapshot(KEPT_ENTRIES);
  answerReads();
}

function takeSnapshot(kept) {
  snapshot = { index: applied, term: termAt(applied), state: JSON.stringify({ data: [...data], sessions }) };
  const index = Math.max(base.index, applied - kept);
  const newBase = { index, term: termAt(index) };
  entries = entries.slice(index - base.index);
  base = newBase;
  saveSnapshot(walBytes >= WAL_BYTES);
  console.log(`took a snapshot at index ${applied}`);
}

function loadSnapshot() {
  const state = JSON.parse(snapshot.state);
  if (!mistakes.has(1)) data = new Map();
  for (const [key, value] of state.data) data.set(key, value);
  sessions = state.sessions;
  base = { index: snapshot.index, term: snapshot.term };
  applied = snapshot.index;
}

// Nodes send each other lines of JSON, any of which may be lost, late or overtaken after a reconnection.

const links = new Map();

function transmit(to, message) {
  if (to === id) return queueMicrotask(() => receive(message));
  let link = links.get(to);
  // TCP can take minutes to recover after an outage, so a connection without a sign of life is replaced.
  if (!link || link.socket.destroyed || now() - link.aliveAt > LINK_MS) {
    link?.socket.destroy();
    const socket = net.connect({ host: to, port: PEER_PORT, noDelay: true });
    link = { socket, aliveAt: now() };
    socket.on("data", () => (link.aliveAt = now()));
    socket.on("error", () => socket.destroy()).on("end", () => socket.destroy());
    links.set(to, link);
  }
  link.socket.write(`${JSON.stringify(message)}\n`);
}

const send = (to, type, fields) => transmit(to, { type, from: id, term, ...fields });

// A vote or an acknowledgement is a promise, so it waits until everything that led to it is on the disk.
function sendDurably(to, type, fields) {
  const message = { type, from: id, term, ...fields };
  whenDurable(() => transmit(to, message));
}

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function servePeer(socket) {
  let rest = "";
  let confirmedAt = -Infinity;
  socket.setEncoding("utf8");
  socket.setTimeout(10 * LINK_MS, () => socket.destroy());
  socket.on("error", () => socket.destroy());
  socket.on("data", (chunk) => {
    if (now() - confirmedAt > LINK_MS / 4) {
      confirmedAt = now();
      socket.write("\n");
    }
    const lines = chunk.split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop();
    for (const message of lines.map(parse)) {
      if (!peers.includes(message?.from) || !Object.hasOwn(HANDLERS, message.type)) return socket.destroy();
      receive(message);
    }
  });
}

// These messages are the business of clients, and stay valid when the term changes.
const TIMELESS = new Set(["Propose", "ReadIndex", "ReadIndexReply"]);

function receive(message) {
  const { type, from } = message;
  if (message.term > term) {
    term = message.term;
    votedFor = null;
    saveVote();
    become("follower");
  }
  const isOutdated = message.term < term && !TIMELESS.has(type) && !(mistakes.has(6) && type === "VoteReply");
  if (!isOutdated) HANDLERS[type](message);
  else if (type !== "NewerTerm") sendDurably(from, "NewerTerm");
}

// An election begins with a poll, so that a node that was cut off does not depose a healthy leader.

const postponeElection = () => (electionAt = now() + ELECTION_MS * (1 + 0.8 * Math.random()));

function become(newRole) {
  if (role === "leader") postponeElection();
  if (role !== newRole) console.log(`became ${newRole} in term ${term}`);
  role = newRole;
  leader = null;
  votes = new Set();
  unconfirmed = [];
}

function watchLeader() {
  if (now() >= electionAt) {
    if (role !== "leader") canvass("pre-candidate", "PreVote");
    postponeElection();
  }
  setTimeout(watchLeader, Math.min(ELECTION_MS, Math.ceil(electionAt - now())));
}

function canvass(newRole, type) {
  become(newRole);
  for (const peer of peers) sendDurably(peer, type, { lastIndex: lastIndex(), lastTerm: termAt(lastIndex()) });
  sendDurably(id, `${type}Reply`, { granted: true });
}

function campaign() {
  term += 1;
  votedFor = id;
  saveVote();
  postponeElection();
  canvass("candidate", "Vote");
}

function isUpToDate(candidate) {
  const ownTerm = mistakes.has(4) ? (entries.at(-1)?.term ?? 0) : termAt(lastIndex());
  return candidate.lastTerm > ownTerm || (candidate.lastTerm === ownTerm && candidate.lastIndex >= lastIndex());
}

const hasWon = ({ from, granted }) => granted && votes.add(from).size >= majority && votes.has(id);

function follow(node) {
  leaderHeardAt = now();
  postponeElection();
  if (leader === node) return;
  become("follower");
  leader = node;
  if (mistakes.has(7)) votedFor = null;
  retryRequests(0);
}

// The leader has one batch under way to each follower. Heartbeats carry no entries, and are numbered in rounds.

let progress = new Map();
let durableIndex = 0;
let round = 0;
let unconfirmed = [];

function lead() {
  become("leader");
  leader = id;
  durableIndex = 0;
  const start = { next: lastIndex() + 1, match: 0, round: 0, told: 0, resendAt: 0, heardAt: now() };
  progress = new Map(peers.map((peer) => [peer, { ...start }]));
  // Entries of earlier terms can be committed only together with one of this term.
  propose(null);
  retryRequests(0);
}

const reachedByMajority = (own, field) =>
  [own, ...peers.map((peer) => progress.get(peer)[field])].sort((a, b) => b - a)[majority - 1];

function propose(request) {
  const entry = { index: lastIndex() + 1, term, request };
  entries.push(entry);
  saveRecord(entry);
  // The followers may write at the same time as the leader, which counts its own copy only once that is synced.
  for (const peer of peers) replicate(peer);
  whenDurable(() => {
    if (role !== "leader" || term !== entry.term) return;
    durableIndex = entry.index;
    advance();
  });
}

function sendAppend(peer, limit) {
  const follower = progress.get(peer);
  const prevIndex = Math.max(follower.next - 1, base.index);
  const batch = entries.slice(prevIndex - base.index, prevIndex - base.index + limit);
  follower.told = Math.min(applied, prevIndex + batch.length);
  send(peer, "Append", { prevIndex, prevTerm: termAt(prevIndex), entries: batch, commit: applied, round });
}

function replicate(peer) {
  const follower = progress.get(peer);
  if (follower.next > lastIndex() || now() < follower.resendAt) return;
  const needsSnapshot = follower.next <= base.index;
  follower.resendAt = now() + (needsSnapshot ? LINK_MS : RETRY_MS);
  if (needsSnapshot) send(peer, "Snapshot", { snapshot, round });
  else sendAppend(peer, ENTRIES_PER_APPEND);
}

function advance() {
  const index = reachedByMajority(mistakes.has(8) ? lastIndex() : durableIndex, "match");
  if (termAt(index) === term) commitTo(index);
  for (const [peer, { told, match }] of progress) if (told < Math.min(applied, match)) sendAppend(peer, 0);
  // Until it has committed an entry of its own term, a leader does not know how much its predecessors committed.
  if (termAt(applied) !== term && !mistakes.has(2)) return;
  const confirmed = reachedByMajority(round, "round");
  while (unconfirmed[0]?.round <= confirmed) {
    const { from, boot, ticket } = unconfirmed.shift();
    send(from, "ReadIndexReply", { boot, ticket, index: applied });
  }
}

const HANDLERS = {
  // The term in this message has had its whole effect already.
  NewerTerm() {},
  PreVote(message) {
    const hasLeader = role === "leader" || (leader !== null && now() - leaderHeardAt < ELECTION_MS);
    sendDurably(message.from, "PreVoteReply", { granted: !hasLeader && isUpToDate(message) });
  },
  PreVoteReply(message) {
    if (role === "pre-candidate" && hasWon(message)) campaign();
  },
  Vote(message) {
    const granted = (votedFor === null || votedFor === message.from) && isUpToDate(message);
    if (granted) {
      votedFor = message.from;
      saveVote();
      postponeElection();
    }
    sendDurably(message.from, "VoteReply", { granted });
  },
  VoteReply(message) {
    if (role === "candidate" && hasWon(message)) lead();
  },
  Append({ from, prevIndex, prevTerm, entries: batch, commit, round }) {
    follow(from);
    // Everything up to the base is committed, so it agrees with the log of every later leader.
    if (prevIndex > base.index && termAt(prevIndex) !== prevTerm) {
      let next = Math.min(prevIndex, lastIndex() + 1);
      while (next - 1 > applied && termAt(next - 1) === termAt(prevIndex)) next -= 1;
      return sendDurably(from, "AppendReply", { ok: false, prevIndex, next, round });
    }
    for (const entry of batch) {
      if (entry.index <= base.index || termAt(entry.index) === entry.term) continue;
      entries.length = entry.index - base.index - 1;
      entries.push(entry);
      saveRecord(entry);
    }
    const match = prevIndex + batch.length;
    sendDurably(from, "AppendReply", { ok: true, match, round });
    commitTo(Math.min(commit, mistakes.has(3) ? lastIndex() : match));
  },
  Snapshot({ from, snapshot: offered, round }) {
    follow(from);
    // A log that agrees with the snapshot is kept, because its later entries may have been acknowledged.
    if (termAt(offered.index) === offered.term) commitTo(offered.index);
    else if (offered.index > applied) {
      snapshot = offered;
      entries = [];
      loadSnapshot();
      saveSnapshot(true);
      console.log(`installed a snapshot at index ${applied}`);
      answerReads();
    }
    sendDurably(from, "AppendReply", { ok: true, match: offered.index, round });
  },
  AppendReply({ from, ok, match, prevIndex, next, round }) {
    if (role !== "leader") return;
    const follower = progress.get(from);
    const before = follower.next;
    follower.heardAt = now();
    follower.round = Math.max(follower.round, round);
    if (ok) {
      follower.match = Math.max(follower.match, match);
      follower.next = Math.max(follower.next, match + 1);
    } else if (prevIndex === follower.next - 1) follower.next = Math.max(follower.match + 1, next);
    if (follower.next !== before) follower.resendAt = 0;
    replicate(from);
    advance();
  },
  Propose({ request }) {
    if (role === "leader") propose(request);
  },
  ReadIndex({ from, boot, ticket }) {
    if (role !== "leader") return;
    // Only the replies to a round that begins after the question prove that this node still led at that time.
    unconfirmed.push({ from, boot, ticket, round: ++round });
    for (const peer of peers) sendAppend(peer, 0);
    advance();
  },
  ReadIndexReply({ boot: askedInBoot, ticket, index }) {
    if (askedInBoot !== boot) return;
    answeredTicket = Math.max(answeredTicket, ticket);
    for (const read of reads) if (read.ticket <= ticket) read.index ??= index;
    answerReads();
    askForReadIndex(RETRY_MS);
  },
};

// The node that a client has asked repeats the request to whoever leads, until it has a result or gives up.

const changes = new Map();
const reads = new Set();
let lastSerial = 0;
let lastTicket = 0;
let answeredTicket = 0;
let askedAt = 0;

function forward(serial, change) {
  const [oldest] = changes.keys();
  change.sentAt = now();
  send(leader, "Propose", { request: { origin: id, boot, serial, oldest, command: change.command } });
}

// One question to the leader serves all reads that were waiting when it was sent.
function askForReadIndex(timeout) {
  if (leader === null || (answeredTicket < lastTicket && now() - askedAt < timeout)) return;
  if (![...reads].some((read) => read.index === undefined)) return;
  askedAt = now();
  send(leader, "ReadIndex", { boot, ticket: ++lastTicket });
}

function answerReads() {
  for (const read of reads) {
    if (read.index === undefined || read.index > applied) continue;
    reads.delete(read);
    read.answer(200, { value: data.get(read.key) ?? null });
  }
}

function retryRequests(timeout) {
  for (const [serial, change] of changes) {
    if (now() > change.deadline) {
      changes.delete(serial);
      change.answer(504, { error: "the outcome is unknown" });
    } else if (leader !== null && now() - change.sentAt >= timeout) forward(serial, change);
  }
  for (const read of reads) if (now() > read.deadline && reads.delete(read)) read.answer(503, { error: "no quorum" });
  askForReadIndex(timeout);
}

const ACTIONS = {
  "/admin/campaign": () => role !== "leader" && (campaign() ?? true),
  "/admin/step-down": () => role === "leader" && (become("follower") ?? true),
  "/admin/compact": () => applied > base.index && (takeSnapshot(0) ?? true),
};

function handle(path, command, answer) {
  if (Object.hasOwn(ACTIONS, path)) return ACTIONS[path]() ? whenDurable(() => answer(200, {})) : answer(409, {});
  const isValid = typeof command?.key === "string" && (command.op === "read" || Object.hasOwn(CHANGES, command.op));
  if (path !== "/kv" || !isValid) return answer(400, { error: "bad request" });
  if (leader === null) return answer(503, { error: "no leader" });
  const deadline = now() + REQUEST_MS;
  if (command.op === "read") {
    const joins = mistakes.has(10) && answeredTicket < lastTicket;
    reads.add({ key: command.key, ticket: joins ? lastTicket : lastTicket + 1, deadline, answer });
    return askForReadIndex(RETRY_MS);
  }
  changes.set(++lastSerial, { command, deadline, answer });
  forward(lastSerial, changes.get(lastSerial));
}

function serveClient(request, response) {
  const answer = (status, result) => {
    response.statusCode = status;
    response.end(JSON.stringify(result));
  };
  let body = "";
  request.setEncoding("utf8");
  request.on("error", () => response.destroy());
  request.on("data", (chunk) => (body += body.length > MAX_REQUEST_LENGTH ? "" : chunk));
  request.on("end", () => {
    if (request.method !== "POST") answer(405, { error: "use POST" });
    else if (body.length > MAX_REQUEST_LENGTH) answer(413, { error: "the request is too large" });
    else handle(request.url, parse(body), answer);
  });
}

function tick() {
  // A leader that hears no majority resigns, so that its clients turn to other nodes.
  if (role === "leader" && now() - reachedByMajority(now(), "heardAt") > 2 * ELECTION_MS) become("follower");
  if (role === "leader") for (const peer of peers) sendAppend(peer, 0);
  retryRequests(RETRY_MS);
}

recover().then(() => {
  net.createServer({ noDelay: true }, servePeer).listen(PEER_PORT);
  http.createServer(serveClient).listen(CLIENT_PORT);
  postponeElection();
  watchLeader();
  setInterval(tick, HEARTBEAT_MS);
}, stop);

// A key-value store with chain replication. A change enters at the head, and is committed when it has reached the end of
// the chain. Every member answers reads. A master numbers the configurations, grants leases, and replaces silent members.
import { createHash, randomUUID } from "node:crypto";
import { open, readFile, rename } from "node:fs/promises";
import http from "node:http";

const MISTAKES = (process.env.MISTAKE ?? "").split(",").map(Number);
const has = (mistake) => MISTAKES.includes(mistake);
const [self, master, replicaList, folder, ...sizes] = process.argv.slice(2);
const [compactAfter, keptEntries] = sizes.map(Number);
const replicas = replicaList.split(",");
const PORT = 8080;
const HEARTBEAT = 100;
// The master removes a member after SILENCE. That outlasts the member's LEASE even if clocks drift by half.
const LEASE = 250;
const SILENCE = 800;
const CLIENT_TIMEOUT = 2000;
// The result of a request is remembered for this many further changes.
const REMEMBERED = 200;
const REFUSED = { refused: true };
const UNKNOWN = { unknown: true };

// A joiner gets all changes after the tail, but it is no member until the master has learned that it has caught up.
let config = { version: 1, chain: replicas, joiner: null };
// The state has all committed entries up to its number. The log has all entries after `floor`, also some applied ones.
let state = { number: 0, data: new Map(), results: new Map() };
let log = [];
let floor = 0;
let leaseEnd = -Infinity;
let caughtUpIn = 0;
let journal;
let journaled = 0;

const now = () => performance.now();
const last = () => floor + log.length;
const after = (number) => log.slice(number - floor);
const isMember = () => config.chain.includes(self);
const route = () => (config.joiner ? [...config.chain, config.joiner] : config.chain);
const successor = () => (isMember() ? route()[route().indexOf(self) + 1] : undefined);

const waiters = new Set();
const changed = () => waiters.forEach((check) => check());

/** Waits until the condition holds or the time is over, and says whether it holds. */
function until(condition, milliseconds) {
  if (condition()) return Promise.resolve(true);
  return new Promise((resolve) => {
    const end = (result) => {
      clearTimeout(timer);
      waiters.delete(check);
      resolve(result);
    };
    const check = () => condition() && end(true);
    const timer = setTimeout(end, milliseconds, false);
    waiters.add(check);
  });
}
const sleep = (milliseconds) => new Promise((resolve) => setTimeout(resolve, milliseconds));

function stop(error) {
  console.error(error);
  process.exit(1);
}

/** Runs all work that changes the journal, one piece at a time. An error of the disk ends the process. */
let queue = Promise.resolve();
const exclusive = (work) => (queue = queue.then(work).catch(stop));

const checksum = (text) => createHash("md5").update(text).digest("hex").slice(0, 8);
const encode = (record) => `${checksum(JSON.stringify(record))}${JSON.stringify(record)}\n`;
const snapshot = () => ({
  number: state.number,
  data: [...state.data],
  results: has(5) ? [] : [...state.results],
});

/** Lets a record of the journal take effect in memory. */
function absorb(record) {
  config = record.config ?? config;
  if (record.snapshot) {
    const { number, data, results } = record.snapshot;
    state = { number, data: new Map(has(2) ? [...state.data, ...data] : data), results: new Map(results) };
    [log, floor] = [[], number];
  }
  if (record.truncate !== undefined) log.length = record.truncate - floor;
  log.push(...(record.entries ?? []));
  commit(record.committed ?? 0);
}

/** Makes a record durable. At the end of the route, an entry is committed as soon as it is durable. */
async function persist(record) {
  await journal.appendFile(encode({ ...record, committed: state.number }));
  await journal.datasync();
  absorb(record);
  if (route().at(-1) === self) commit(last());
  journaled += record.entries?.length ?? 1;
  if (journaled >= compactAfter) exclusive(() => journaled >= compactAfter && compact());
}

/** Replaces the journal with a snapshot. Some applied entries stay in memory, for a joiner that lags a little. */
async function compact() {
  const image = { config, snapshot: snapshot(), entries: after(state.number) };
  const file = await open(`${folder}/journal.new`, "w");
  await file.appendFile(encode(image));
  await file.sync();
  await rename(`${folder}/journal.new`, `${folder}/journal`);
  const directory = await open(folder, "r");
  await directory.sync();
  await directory.close();
  await journal?.close();
  [journal, journaled] = [file, 0];
  const kept = Math.max(floor, image.snapshot.number - keptEntries);
  [log, floor] = [after(kept), kept];
}

/** Reads the journal up to a torn record, and writes it anew, because the pages that it has read may not be durable. */
async function recover() {
  const text = await readFile(`${folder}/journal`, "utf8").catch((error) =>
    error.code === "ENOENT" ? "" : stop(error),
  );
  for (const line of text.split("\n")) {
    if (checksum(line.slice(8)) !== line.slice(0, 8)) break;
    absorb(JSON.parse(line.slice(8)));
  }
  await compact();
  if (route().at(-1) === self) commit(last());
}

function apply({ op, key, value, from }) {
  const old = state.data.get(key) ?? null;
  if (op === "cas" && old !== from) return { mismatch: true };
  if (op === "write" || op === "cas") state.data.set(key, value);
  if (op === "delete") state.data.delete(key);
  if (op === "increment") state.data.set(key, (old ?? 0) + value);
  return op === "increment" ? { value: state.data.get(key) } : {};
}

/** Applies each request once. A request that is so old that its result may have been forgotten is left out. */
function commit(number) {
  while (state.number < Math.min(number, last())) {
    const entry = log[state.number - floor];
    state.number += 1;
    if (state.results.has(entry.id) || state.number - entry.since > REMEMBERED) continue;
    state.results.set(entry.id, apply(entry));
    if (state.results.size > REMEMBERED) state.results.delete(state.results.keys().next().value);
  }
  changed();
}

const agent = new http.Agent({ keepAlive: true });

async function readJson(stream) {
  const chunks = [];
  for await (const chunk of stream) chunks.push(chunk);
  return JSON.parse(Buffer.concat(chunks).toString());
}

/** Calls a handler of a node. Without a reply, the outcome is unknown. */
function call(host, name, body) {
  if (host === self) return handlers[name](body);
  return new Promise((resolve) => {
    const request = http.request({ host, port: PORT, path: `/${name}`, method: "POST", agent }, (response) =>
      readJson(response).then(end, () => end(UNKNOWN)),
    );
    const timer = setTimeout(() => request.destroy(new Error("no reply")), CLIENT_TIMEOUT);
    const end = (reply) => {
      clearTimeout(timer);
      resolve(reply);
    };
    request.on("error", () => end(UNKNOWN)).end(JSON.stringify(body));
  });
}

/** Like `call`, but gives up as soon as this node has another configuration. */
async function callInVersion(host, name, body) {
  const { version } = config;
  let reply;
  const ask = async () => {
    reply = await call(host, name, body);
    changed();
  };
  ask().catch(stop);
  await until(() => reply !== undefined || config.version !== version, 2 * CLIENT_TIMEOUT);
  return reply ?? UNKNOWN;
}

const announce = () => console.log(`${config.chain[0] === self ? "head" : "not head"} in version ${config.version}`);

/** Takes over a newer configuration. A node outside the chain drops what it does not know to be committed. */
async function adopt(next) {
  if (next.version <= config.version) return;
  const drops = !next.chain.includes(self) && !has(4);
  // No acknowledgement may commit further entries while the truncation is written.
  if (drops) log.length = state.number - floor;
  await persist({ config: next, ...(drops && { truncate: state.number }) });
  announce();
}
const learn = (next) => next?.version > config.version && exclusive(() => adopt(next));

/** Asks the master for the configuration and for a lease, again and again. */
async function renewLeases() {
  for (;;) {
    const askedAt = now();
    const reply = await call(master, "heartbeat", { id: self, caughtUpIn });
    await learn(reply.config);
    if (reply.lease) leaseEnd = (has(1) ? now() : askedAt) + LEASE;
    changed();
    await sleep(HEARTBEAT);
  }
}

/** Passes the log on to the successor in one configuration. The replies say how much of it is committed. */
async function feed(next, version) {
  const isOver = () => config.version !== version;
  let theirs = last();
  while (!isOver()) {
    const sent = last();
    const from = theirs < floor ? state.number : Math.min(theirs, sent);
    const copy = theirs < floor ? snapshot() : undefined;
    const reply = await callInVersion(next, "pass", { config, snapshot: copy, from, entries: after(from) });
    await learn(reply.config);
    if (isOver()) return;
    theirs = reply.last ?? theirs;
    if (reply.ok) commit(Math.min(reply.committed, sent));
    if (reply.last === undefined) await until(isOver, HEARTBEAT);
    // A joiner that restarts forgets that it has caught up, so it gets a message from time to time.
    else if (reply.ok)
      await until(() => isOver() || last() > state.number, next === config.joiner ? HEARTBEAT : CLIENT_TIMEOUT);
  }
}

async function feedSuccessors() {
  for (;;) {
    await until(successor, CLIENT_TIMEOUT);
    if (successor()) await feed(successor(), config.version);
  }
}

const replicaHandlers = {
  /** Stores what the predecessor passes on, and replies when the rest of the chain has it too. */
  async pass({ config: theirs, snapshot: copy, from, entries }) {
    let version;
    const refusal = await exclusive(async () => {
      await adopt(theirs);
      if (theirs.version < config.version && !has(6)) return { config };
      version = config.version;
      const fresh = entries.slice(Math.max(0, last() - from));
      if (from > last() && !copy) return { last: last() };
      if (from > last()) await persist({ snapshot: copy, entries });
      else if (fresh.length > 0) await persist({ entries: fresh });
      if (config.joiner === self) caughtUpIn = version;
      return undefined;
    });
    if (refusal) return refusal;
    await until(() => config.version !== version || state.number >= from + entries.length, CLIENT_TIMEOUT / 2);
    return config.version === version ? { ok: true, last: last(), committed: state.number } : { config };
  },

  /** Sends a client's change to the head. If the outcome is unknown, it sends the same request again. */
  async change(change) {
    if (!isMember()) return REFUSED;
    const request = { ...change, id: randomUUID(), since: state.number };
    const deadline = now() + 1.5 * CLIENT_TIMEOUT;
    let outcome = REFUSED;
    while (isMember() && now() < deadline) {
      const reply = await callInVersion(config.chain[0], "submit", request);
      if (!reply.refused && !reply.unknown) return reply;
      if (reply.unknown) outcome = UNKNOWN;
      await sleep(HEARTBEAT);
    }
    return outcome;
  },
  async submit(request) {
    const isTaken = await exclusive(async () => {
      if (config.chain[0] !== self) return false;
      await persist({ entries: [request] });
      return true;
    });
    if (!isTaken) return REFUSED;
    await until(() => state.results.has(request.id) || !isMember(), CLIENT_TIMEOUT);
    return state.results.get(request.id) ?? UNKNOWN;
  },

  /** A member has every committed entry in its log. So it only has to wait for those entries that concern the key. */
  async read({ key }) {
    if (!(await until(() => isMember() && now() < leaseEnd, HEARTBEAT))) return REFUSED;
    const needed = floor + log.findLastIndex((entry) => entry.key === key) + 1;
    await until(() => !isMember() || state.number >= needed, CLIENT_TIMEOUT);
    return isMember() && state.number >= needed ? { value: state.data.get(key) ?? null } : REFUSED;
  },
  compact: () => exclusive(compact).then(() => ({})),
};

// The master keeps these times only in memory. After a start, it assumes that it has just granted every lease.
const seenAt = new Map();
const restsUntil = new Map();
let busyAt = -Infinity;

/** Returns the chain and the joiner that should follow a heartbeat, or nothing if they stay as they are. */
function nextConfig(id, caughtUp) {
  const isAlive = (each) => now() - seenAt.get(each) < SILENCE;
  const { chain, joiner } = config;
  const alive = chain.filter(isAlive);
  // Only members are sure to have all data, so the last ones stay even if they are silent.
  if (alive.length === 0) return undefined;
  if (alive.length < chain.length || (joiner && !isAlive(joiner))) return { chain: alive, joiner: null };
  const isReady = has(3) ? caughtUp > 0 : caughtUp === config.version;
  if (id === joiner && isReady) return { chain: [...chain, id], joiner: null };
  return joiner || chain.includes(id) ? undefined : { chain, joiner: id };
}

const masterHandlers = {
  heartbeat: ({ id, caughtUpIn: caughtUp }) =>
    exclusive(async () => {
      // If the master has heard nobody for a while, the silence is probably its own fault.
      if (now() - busyAt > SILENCE / 2) for (const each of replicas) seenAt.set(each, now());
      busyAt = now();
      if (now() < restsUntil.get(id)) return { config };
      seenAt.set(id, now());
      const next = nextConfig(id, caughtUp);
      if (next) {
        await persist({ config: { version: config.version + 1, ...next } });
        console.log(`configured ${JSON.stringify(config)}`);
      }
      return { config, lease: config.chain.includes(id) };
    }),
  /** Lets the lease of a member run out, so that it leaves the chain, and later joins it again at the end. */
  rotate({ id }) {
    if (!config.chain.includes(id) || config.chain.length < 2) return REFUSED;
    restsUntil.set(id, now() + 1.5 * SILENCE);
    return {};
  },
  compact: replicaHandlers.compact,
};

const handlers = self === master ? masterHandlers : replicaHandlers;

async function serve(request, response) {
  const name = request.url.slice(1);
  const body = await readJson(request).catch(() => undefined);
  if (!body || !Object.hasOwn(handlers, name)) return response.writeHead(400).end(JSON.stringify(REFUSED));
  const reply = await handlers[name](body);
  response.statusCode = reply.refused ? 503 : reply.unknown ? 504 : 200;
  response.end(JSON.stringify(reply));
}

await exclusive(recover);
http.createServer((request, response) => serve(request, response).catch(stop)).listen(PORT);
if (self !== master) {
  announce();
  renewLeases().catch(stop);
  feedSuccessors().catch(stop);
}

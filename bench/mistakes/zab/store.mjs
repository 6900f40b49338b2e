// A key-value store in the manner of Zab. A leader is elected for an epoch, brings each follower to its own history,
// and then broadcasts proposals. Nodes that are not members are observers: they follow, but count in no quorum.
import { createHash } from "node:crypto";
import { open, readFile, rename } from "node:fs/promises";
import http from "node:http";

const MISTAKES = (process.env.MISTAKE ?? "").split(",").map(Number);
const has = (mistake) => MISTAKES.includes(mistake);
const [self, nodeList, folder, ...sizes] = process.argv.slice(2);
const [snapshotAfter, keptEntries] = sizes.map(Number);
const nodes = nodeList.split(",");
const peers = nodes.filter((id) => id !== self);
const FOUNDERS = nodes.slice(0, 3);
const PORT = 8080;
// A zxid is the epoch times this number, plus a counter.
const EPOCH = 2 ** 32;
const HEARTBEAT = 100;
// A follower gives no vote for SILENCE after it has heard its leader. That outlasts LEASE even if clocks drift by half.
const LEASE = 250;
const SILENCE = 800;
const CLIENT_TIMEOUT = 1500;
const REFUSED = { refused: true };
const UNKNOWN = { unknown: true };

// The highest epoch that this node has promised to follow, and the last one whose history it has taken over.
let accepted = 0;
let current = 0;
// The state has all committed entries up to its zxid. The log has all entries after `floor`, also some applied ones.
let state = { zxid: 0, members: FOUNDERS, data: new Map() };
let log = [];
let floor = 0;
let leader;
let leading;
let heardAt = performance.now();
let journal;
let journaled = 0;

const now = () => performance.now();
const after = (zxid) => log.filter((entry) => entry.zxid > zxid);
const lastZxid = () => Math.max(state.zxid, log.at(-1)?.zxid ?? 0);
const pendingMembers = () => after(state.zxid).findLast(({ change }) => change.members)?.change.members;
const members = () => pendingMembers() ?? state.members;
// A node whose removal may not be committed yet can still be needed as a leader.
const mayLead = () =>
  [state, ...after(state.zxid).map(({ change }) => change)].some((each) => each.members?.includes(self));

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
const snapshot = () => ({ zxid: state.zxid, data: [...state.data], ...(!has(5) && { members: state.members }) });

/** Lets a record of the journal take effect in memory. */
function absorb(record) {
  accepted = record.accepted ?? accepted;
  current = record.current ?? current;
  if (record.snapshot) {
    log = has(3) ? log.filter((entry) => entry.zxid <= state.zxid) : [];
    if (!has(3)) floor = record.snapshot.zxid;
    state = { members: FOUNDERS, ...record.snapshot, data: new Map(record.snapshot.data) };
  }
  if (record.truncate !== undefined) log = log.filter((entry) => entry.zxid <= record.truncate);
  log.push(...(record.entries ?? []));
}

async function persist(record) {
  await journal.appendFile(encode(record));
  await journal.datasync();
  absorb(record);
  journaled += record.entries?.length ?? 0;
  if (journaled >= snapshotAfter) exclusive(() => journaled >= snapshotAfter && compact());
  changed();
}

/** Replaces the journal with a snapshot. Some applied entries stay in memory, for followers that lag a little. */
async function compact() {
  const image = { accepted, current, snapshot: snapshot(), entries: after(state.zxid) };
  const file = await open(`${folder}/journal.new`, "w");
  await file.appendFile(encode(image));
  await file.sync();
  await rename(`${folder}/journal.new`, `${folder}/journal`);
  const directory = await open(folder, "r");
  await directory.sync();
  await directory.close();
  await journal?.close();
  [journal, journaled] = [file, 0];
  const dropped = log.splice(0, Math.max(0, log.length - image.entries.length - keptEntries));
  floor = dropped.at(-1)?.zxid ?? floor;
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
  floor = state.zxid;
  await compact();
}

function apply({ op, key, value, from, members: next }) {
  const old = state.data.get(key) ?? null;
  if (op === "cas" && old !== from) return { mismatch: true };
  if (op === "write" || op === "cas") state.data.set(key, value);
  if (op === "delete") state.data.delete(key);
  if (op === "increment") state.data.set(key, (old ?? 0) + value);
  if (op === "add") state.data.set(key, [...new Set([...(old ?? []), value])]);
  if (op === "reconfigure") state.members = next;
  return op === "increment" ? { value: state.data.get(key) } : {};
}

function commit(zxid) {
  for (const entry of after(state.zxid).filter((each) => each.zxid <= zxid)) {
    const result = apply(entry.change);
    state.zxid = entry.zxid;
    if (leading?.results.has(entry.zxid)) leading.results.set(entry.zxid, result);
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
function call(host, name, body, milliseconds = CLIENT_TIMEOUT) {
  if (host === self) return handlers[name](body);
  return new Promise((resolve) => {
    const request = http.request({ host, port: PORT, path: `/${name}`, method: "POST", agent }, (response) =>
      readJson(response).then(end, () => end(UNKNOWN)),
    );
    const timer = setTimeout(() => request.destroy(new Error("no reply")), milliseconds);
    const end = (reply) => {
      clearTimeout(timer);
      resolve(reply);
    };
    request.on("error", () => end(UNKNOWN)).end(JSON.stringify(body));
  });
}

/** Asks all members, and returns the replies of the first majority that agrees, or nothing. */
async function canvass(name, body) {
  const voters = members();
  const agreed = [];
  const ask = async (id) => {
    const reply = await call(id, name, body);
    if (reply.ok) agreed.push(reply);
    changed();
  };
  voters.forEach(ask);
  return (await until(() => agreed.length > voters.length / 2, SILENCE)) ? agreed : undefined;
}

/** A leader that hands over has `released` its epoch, so nobody needs to wait for the end of its lease. */
function supports(candidate) {
  const isBound = leading !== undefined || (accepted > 0 && now() - heardAt < SILENCE);
  if (isBound && candidate.released !== accepted) return false;
  return candidate.current > current || (candidate.current === current && candidate.last >= lastZxid());
}

/** Probes first, so that a node that cannot win raises no epoch. */
async function campaign(released) {
  const history = () => ({ current, last: lastZxid(), released });
  const probed = await canvass("probe", history());
  if (!probed) return;
  const epoch = Math.max(accepted, ...probed.map((reply) => reply.accepted)) + 1;
  const ballot = { ...history(), epoch };
  if (!(await handlers.vote(ballot)).ok || !(await canvass("elect", { ...ballot, candidate: self }))) return;
  await exclusive(async () => {
    if (accepted !== epoch) return;
    await persist({ current: epoch });
    const links = new Map(peers.map((id) => [id, { acked: -1, confirmedAt: -Infinity }]));
    leading = { epoch, links, results: new Map(), since: now(), wantedAt: 0, isEstablished: false, isLeaving: false };
    leader = self;
    console.log(`leading in epoch ${epoch}`);
    for (const id of peers) guide(leading, id).catch(stop);
  });
}

function stepDown() {
  if (leading) console.log(`stepped down in epoch ${leading.epoch}`);
  leading = leader = undefined;
  changed();
}

/** Returns the highest value that a majority of the members has reached. */
function reached(term, field, own, counted = members()) {
  const values = counted.map((id) => (id === self ? own : term.links.get(id)[field]));
  return values.toSorted((a, b) => (a < b ? 1 : -1))[Math.floor(members().length / 2)];
}

function advance(term) {
  const zxid = reached(term, "acked", lastZxid(), has(6) ? nodes : members());
  if (zxid >= 0) term.isEstablished = true;
  commit(zxid);
  if (term.isEstablished && !mayLead()) stepDown();
}

/** Says how a follower whose log ends at `last` gets the history of this leader. */
function difference(last) {
  if (last < floor) return { snapshot: snapshot(), entries: after(state.zxid) };
  const shared = last === state.zxid ? last : (log.findLast((entry) => entry.zxid <= last)?.zxid ?? floor);
  return { entries: after(shared), ...(shared < last && { truncate: shared }) };
}

/** Synchronizes one follower, and then broadcasts to it. After any failure, it begins again. */
async function guide(term, id) {
  const { epoch } = term;
  const link = term.links.get(id);
  const isOver = () => leading !== term;
  let isSynced = false;
  while (!isOver()) {
    if (link.acked < floor) isSynced = false;
    let reply = isSynced ? { ok: true } : await call(id, "follow", { epoch, leader: self });
    if (isOver()) return;
    const [sentAt, last, committed] = [now(), lastZxid(), state.zxid];
    const header = { epoch, leader: self, committed };
    if (isSynced) reply = await call(id, "propose", { ...header, last: link.acked, entries: after(link.acked) });
    else if (reply.ok) reply = await call(id, "sync", { ...header, last: reply.last, ...difference(reply.last) });
    if (isOver()) return;
    if (reply.accepted > epoch) return stepDown();
    isSynced = reply.ok === true;
    if (isSynced) {
      Object.assign(link, { acked: last, confirmedAt: sentAt });
      advance(term);
    }
    const hasNews = () => lastZxid() > last || state.zxid > committed || term.wantedAt > sentAt;
    await until(() => isOver() || (isSynced && hasNews()), HEARTBEAT);
  }
}

/** Proposes what `prepare` returns when its turn has come, and waits for the result. */
async function propose(prepare) {
  const term = leading;
  const zxid = await exclusive(async () => {
    const change = term?.isEstablished && leading === term && !term.isLeaving && prepare();
    if (!change) return undefined;
    const entry = { zxid: Math.max(lastZxid(), term.epoch * EPOCH) + 1, change };
    term.results.set(entry.zxid, UNKNOWN);
    await persist({ entries: [entry] });
    return entry.zxid;
  });
  if (zxid === undefined) return REFUSED;
  await until(() => leading !== term || state.zxid >= zxid, CLIENT_TIMEOUT);
  const result = term.results.get(zxid);
  term.results.delete(zxid);
  return result;
}

/** Handles a message of the leader, if it continues the log as this node has it. */
const fromLeader = (work) => (message) =>
  exclusive(async () => {
    if (message.epoch !== accepted || message.last !== lastZxid()) return { accepted };
    await work(message);
    [leader, heardAt] = [message.leader, now()];
    commit(message.committed);
    return { ok: true };
  });

const viaLeader = (name) => (body) => (leader ? call(leader, name, body, CLIENT_TIMEOUT + 500) : REFUSED);

const handlers = {
  probe: (candidate) => ({ ok: supports(candidate), accepted }),
  elect: (ballot) => (ballot.candidate === self ? { ok: true } : handlers.vote(ballot)),
  vote: (ballot) =>
    exclusive(async () => {
      if (ballot.epoch <= accepted || !supports(ballot)) return { ok: false };
      stepDown();
      await persist({ accepted: ballot.epoch });
      heardAt = now();
      return { ok: true };
    }),
  follow: (message) =>
    exclusive(async () => {
      if (message.epoch < accepted) return { accepted };
      stepDown();
      if (message.epoch > accepted) await persist({ accepted: message.epoch });
      [leader, heardAt] = [message.leader, now()];
      return { ok: true, last: lastZxid() };
    }),
  sync: fromLeader(async ({ epoch, snapshot: image, truncate, entries }) => {
    if (has(1) && current < epoch) await persist({ current: epoch });
    if (truncate !== undefined) await (has(2) ? absorb : persist)({ truncate });
    if (image || entries.length > 0) await persist({ snapshot: image, entries });
    if (current < epoch) await persist({ current: epoch });
  }),
  propose: fromLeader(({ entries }) => entries.length > 0 && persist({ entries })),

  change: viaLeader("submit"),
  submit: (change) => propose(() => change),
  /** Every node answers reads, once it has applied all that the leader had committed when the read began. */
  async read({ key }) {
    const { zxid } = await viaLeader("commit-point")({});
    if (zxid === undefined || !(await until(() => state.zxid >= zxid, CLIENT_TIMEOUT))) return REFUSED;
    return { value: state.data.get(key) ?? null };
  },
  async "commit-point"() {
    const [term, began] = [leading, now()];
    if (!term) return REFUSED;
    const hasLease = () => term.isEstablished && reached(term, "confirmedAt", Infinity) > began - LEASE;
    if (!hasLease()) term.wantedAt = began;
    changed();
    await until(() => leading !== term || hasLease(), CLIENT_TIMEOUT);
    return leading === term && hasLease() ? { zxid: state.zxid } : REFUSED;
  },

  snapshot: () => exclusive(compact).then(() => ({})),
  membership: viaLeader("reconfigure"),
  /** Adds or removes one member. Only one such change is under way at a time, and three members always remain. */
  reconfigure: ({ id, isMember }) =>
    propose(() => {
      const next = nodes.filter((each) => (each === id ? isMember : state.members.includes(each)));
      const isAllowed = !pendingMembers() && next.length >= 3 && next.length !== state.members.length;
      return isAllowed && { op: "reconfigure", members: next };
    }),
  "hand-over": viaLeader("resign"),
  async resign({ id }) {
    const term = leading;
    if (!term?.isEstablished || term.isLeaving || id === self || !members().includes(id)) return REFUSED;
    await exclusive(() => (term.isLeaving = true));
    const isReady = () => term.links.get(id).acked === lastZxid() && state.zxid === lastZxid();
    if ((await until(isReady, SILENCE)) && leading === term) {
      if (!has(4)) stepDown();
      await call(id, "take-over", { released: term.epoch });
      await until(() => leading !== term, SILENCE);
    }
    term.isLeaving = false;
    return leading === term ? REFUSED : {};
  },
  "take-over"({ released }) {
    if (released === accepted) campaign(released).catch(stop);
    return {};
  },
};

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

// Nodes take their turns in order, so that they seldom campaign at the same time.
for (;;) {
  await sleep(HEARTBEAT);
  if (leading && now() - Math.max(leading.since, reached(leading, "confirmedAt", now())) > 2 * SILENCE) stepDown();
  const turn = (accepted > 0 ? SILENCE : 0) + 50 + 200 * nodes.indexOf(self);
  if (leading || now() - heardAt < turn) continue;
  leader = undefined;
  if (mayLead()) await campaign();
  await sleep(Math.random() * HEARTBEAT);
}

// Compute and storage on separate machines. One node writes: it ships its log to three log servers, and an entry counts
// once two of them have it. The other nodes follow the log and serve reads. The log servers hold the truth, so the LSM
// engine on each node is only a copy, which is never synced and may be lost. The log is never trimmed.
import { Condition, connectCoordinator, createCaller, defineDesign, every, failed } from "faultline/topologies";
import { groupNames, MILLISECOND, Mutex, notPrimary, oneEntryPerIndex, oneLeaderPerEpoch } from "faultline/topologies";
import { openDatabase, openLog, openValues, resolveSettings, SECOND, serveCalls } from "faultline/topologies";
import { COMMON_FAULTS, tolerates, uncertain, waitUntil, WriteBatch } from "faultline/topologies";
import type { ClusterConfig, DeclaredSettings, Host, OperationHandler, ReportState } from "faultline/topologies";

type Entry = { epoch: number; key?: string; value?: string | null };
type Append = { epoch: number; start: number; epochAtStart: number; entries: Entry[]; commit: number };
type LogCalls = Awaited<ReturnType<typeof startLogServer>>;
type Writer = { epoch: number; log: Entry[]; first: number; commit: number; copied: Map<string, number> };

const LOG_SERVERS = groupNames("log", 3);
const QUORUM = 2;
// How long a task waits for news before it looks again.
const IDLE = 500 * MILLISECOND;

const SETTINGS = {
  session: {
    usual: SECOND,
    unit: "duration",
    min: 100 * MILLISECOND,
    max: 10 * SECOND,
    level: "operator",
    meaning: "how long the writer may be silent before another node takes over",
  },
  entriesPerCall: {
    usual: 256,
    extremes: [1, 2],
    unit: "count",
    min: 1,
    meaning: "the most entries that one call ships to a log server or a reader",
  },
} satisfies DeclaredSettings;

export default defineDesign({
  promises: [
    "values-written",
    "durable",
    { property: "linearizable", of: "primary" },
    { property: "converges", within: 30 * SECOND },
    { property: "progress", within: 30 * SECOND },
  ],
  invariants: [oneLeaderPerEpoch, oneEntryPerIndex],
  operations: ["read", "write", "delete"],
  services: ["coordinator"],
  settings: SETTINGS,
  opensEngine: true,
  failover: true,
  // The advice of `faultline compare --system` calculates with this. The majorities are those of the log servers.
  protocol: { writeQuorum: "majority", reads: "majority", replicaReads: "local", failover: "majority" },

  // All nodes may lose their disks, but only one log server.
  serve: startNode,
  faultModel: tolerates(...COMMON_FAULTS, "wipe"),
  groups: {
    log: {
      count: LOG_SERVERS.length,
      start: startLogServer,
      faultModel: { within: new Map([...tolerates(...COMMON_FAULTS).within, ["wipe", 1]]) },
    },
  },
});

// The most recent log of a quorum has every committed entry. It need not be the longest one.
function findMostRecent(replies: { reply: Entry[] }[]) {
  const logs = replies.map(({ reply }) => reply);
  logs.sort((a, b) => (b.at(-1)?.epoch ?? 0) - (a.at(-1)?.epoch ?? 0) || b.length - a.length);
  return logs[0]!;
}

// Starts a log server, again after each crash. Its clock, disk and network come from `host`.
async function startLogServer(host: Host, config: ClusterConfig) {
  const { entriesPerCall } = resolveSettings(config, SETTINGS);
  const [lock, changed] = [new Mutex(), new Condition()];
  const log = await openLog<Entry>(host);
  const saved = await openValues(host, { epoch: 0, hasJoined: false });
  let commit = 0;

  const fence = async (epoch: number) => {
    if (epoch > saved.get("epoch")) await saved.set({ epoch });
  };

  // A server that has seen an epoch refuses all earlier ones, so a former writer finds no quorum.
  const inEpoch = <Reply>(epoch: number, step: () => Promise<Reply>) =>
    lock.run(async () => {
      if (!saved.get("hasJoined")) return "joining" as const;
      await fence(epoch);
      if (epoch < saved.get("epoch")) return "fenced" as const; // BREAK ME: remove this line
      return step();
    });

  // Replaces the log from the first entry that differs.
  async function store(start: number, entries: Entry[]) {
    const same = entries.findIndex((entry, at) => entry.epoch !== log.epochAt(start + at + 1));
    if (same < 0) return;
    await log.truncate(start + same);
    await log.append(entries.slice(same), { sync: true });
  }

  const handlers = {
    TakeOver: (epoch: number) => inEpoch(epoch, async () => [...log.entries]),
    Confirm: (epoch: number) => inEpoch(epoch, async () => true),
    Append: (sent: Append) =>
      inEpoch(sent.epoch, async () => {
        const { start, entries } = sent;
        if (log.epochAt(start) !== sent.epochAtStart) return { matches: false, next: Math.min(log.length, start - 1) };
        await store(start, entries);
        commit = Math.max(commit, Math.min(sent.commit, start + entries.length));
        changed.notify();
        return { matches: true, next: start + entries.length };
      }),
    async Follow(start: number) {
      await waitUntil(host, changed, () => commit > start, IDLE);
      return log.entries.slice(start, Math.min(commit, start + entriesPerCall));
    },
    Join: (epoch: number) =>
      lock.run(async () => {
        await fence(epoch);
        return [...log.entries];
      }),
  };
  const call = serveCalls(host, handlers);

  // A server with an empty disk may have forgotten entries that it has confirmed, and epochs that it has seen. So it takes
  // no part until it has copied from both other servers. Its new epoch stops every writer that still counts on the old disk.
  if (!saved.get("hasJoined")) {
    const coordinator = await connectCoordinator(host, 60 * SECOND);
    const others = LOG_SERVERS.filter((server) => server !== host.name);
    while (!saved.get("hasJoined")) {
      const epoch = await coordinator.put(host.name, "joining");
      const replies = epoch && (await call.quorum(others, QUORUM, "Join", epoch));
      if (!replies) {
        await host.clock.sleep(20 * MILLISECOND);
        continue;
      }
      await lock.run(async () => {
        await fence(epoch);
        await store(0, findMostRecent(replies));
        await saved.set({ hasJoined: true });
      });
    }
  }
  // The nodes take the types of their calls from this result.
  return handlers;
}

// Opens the LSM engine on a node's simulated disk. With `config.engine`, a hunt varies its sizes and limits.
async function openCopy(host: Host, config: ClusterConfig, report: ReportState) {
  const database = await openDatabase({ host, fs: host.fs("local"), directory: "/data", options: config.engine });
  const encode = (text: string) => new TextEncoder().encode(text);
  const get = async (key: string) => {
    const bytes = await database.get(encode(key));
    return bytes === undefined ? null : new TextDecoder().decode(bytes);
  };
  const POSITION = "\0applied";
  const copy = {
    get,
    applied: Number(await get(POSITION)),
    // The position is in the same batch as the entries, so a crash keeps both or neither.
    async apply(entries: Entry[]) {
      const batch = new WriteBatch().put(encode(POSITION), encode(String(copy.applied + entries.length)));
      for (const { key, value } of entries) {
        if (key === undefined) continue;
        if (typeof value === "string") batch.put(encode(key), encode(value));
        else batch.delete(encode(key));
      }
      await database.write(batch, { sync: false });
      for (const { epoch, key, value } of entries) {
        report({ applied: ++copy.applied, appliedEntry: JSON.stringify([epoch, key, value]) });
      }
    },
  };
  return copy;
}

// Starts a node, again after each crash, and returns how it answers clients.
async function startNode(host: Host, config: ClusterConfig, report: ReportState): Promise<OperationHandler> {
  const { session, entriesPerCall } = resolveSettings(config, SETTINGS);
  const copy = await openCopy(host, config, report);
  const coordinator = await connectCoordinator(host, session);
  const call = createCaller<LogCalls>(host);
  const changed = new Condition();
  let writer: Writer | undefined;

  function stepDown(epoch: number) {
    if (writer?.epoch !== epoch) return;
    writer = undefined;
    report({ role: "replica" });
  }

  every(host, "take over", 200 * MILLISECOND, async () => {
    // The key disappears with its holder's session. The coordinator's versions only grow, so they serve as epochs.
    const held = await coordinator.get("writer");
    if (held && writer && held.version !== writer.epoch) stepDown(writer.epoch);
    if (!held || writer || (held.value ?? host.name) !== host.name) return;
    const epoch = await coordinator.put("writer", host.name, { ephemeral: true, ifVersion: held.version });
    if (!epoch) return;
    const replies = await call.quorum(LOG_SERVERS, QUORUM, "TakeOver", epoch, { counts: Array.isArray });
    if (!replies) return;
    // The inherited entries count as committed only together with an entry of the new epoch.
    const log = [...findMostRecent(replies), { epoch }];
    writer = { epoch, log, first: log.length, commit: 0, copied: new Map(LOG_SERVERS.map((server) => [server, 0])) };
    report({ role: "primary", epoch });
    changed.notify();
  });

  // Sends a server new entries and the commit index, until a call fails or this node is no longer that writer.
  async function ship(me: Writer, server: string) {
    const { epoch, log, copied } = me;
    let start = Math.max(me.first - 1, copied.get(server)!);
    while (writer === me) {
      const [entries, commit] = [log.slice(start, start + entriesPerCall), me.commit];
      const epochAtStart = log[start - 1]?.epoch ?? 0;
      const reply = await call(server, "Append", { epoch, start, epochAtStart, entries, commit });
      if (reply === "fenced") stepDown(epoch);
      if (typeof reply !== "object") return;
      start = reply.next;
      if (reply.matches) copied.set(server, start);
      const onQuorum = [...copied.values()].sort((a, b) => b - a)[QUORUM - 1]!;
      if (onQuorum >= me.first && onQuorum > me.commit) {
        me.commit = onQuorum;
        changed.notify();
      }
      await waitUntil(host, changed, () => start < log.length || commit < me.commit, IDLE);
    }
  }

  for (const server of LOG_SERVERS) {
    every(host, `ship to ${server}`, 20 * MILLISECOND, async () => {
      await waitUntil(host, changed, () => writer !== undefined, SECOND);
      if (writer) await ship(writer, server);
    });
  }

  // Returns the next committed entries. The writer has them itself, and a reader asks a log server.
  async function fetchCommitted(server: string) {
    const me = writer;
    if (!me) return (await call(server, "Follow", copy.applied, 2 * IDLE)) ?? [];
    await waitUntil(host, changed, () => me.commit > copy.applied, IDLE);
    return me.log.slice(copy.applied, me.commit);
  }

  // A server without news may be cut off from the writer, so the node then tries another one.
  every(host, "apply", MILLISECOND, async () => {
    const server = host.random("follow").pick(LOG_SERVERS);
    for (let entries = await fetchCommitted(server); entries.length > 0; entries = await fetchCommitted(server)) {
      await copy.apply(entries);
      changed.notify();
    }
  });

  async function read(me: Writer, key: string) {
    const needed = Math.max(me.commit, me.first);
    // Only a quorum can tell that no other node has taken over.
    const counts = (reply: unknown) => reply === true;
    if (!(await call.quorum(LOG_SERVERS, QUORUM, "Confirm", me.epoch, { counts }))) return notPrimary();
    const isCurrent = await waitUntil(host, changed, () => copy.applied >= needed, SECOND);
    return isCurrent ? { ok: true as const, value: await copy.get(key) } : failed("unavailable", "the copy lags");
  }

  async function write(me: Writer, key: string, value: string | null) {
    const end = me.log.push({ epoch: me.epoch, key, value });
    changed.notify();
    // The position of the copy would prove nothing, because it also advances with the entries of a later writer.
    const isCommitted = await waitUntil(host, changed, () => me.commit >= end, SECOND);
    return isCommitted ? { ok: true as const } : uncertain("no-quorum", "too few log servers have the entry");
  }

  return async (operation, { fromPrimary }) => {
    const { op, key, value = null } = operation as { op: string; key: string; value?: string };
    if (op === "read" && !fromPrimary) return { ok: true, value: await copy.get(key) };
    if (!writer) return notPrimary();
    return op === "read" ? read(writer, key) : write(writer, key, value);
  };
}

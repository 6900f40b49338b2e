/**
 * Textbook Raft with snapshots and ReadIndex reads, and a key-value store on it, into which `flaws.ts` plants mistakes.
 * The queue and the lock service in this folder use the same Raft. Published figures were measured on this model, so
 * keep its messages, files and timing as they are.
 */
import {
  type ClusterConfig,
  Condition,
  defineDesign,
  type Host,
  MILLISECOND,
  Mutex,
  nodeNames,
  notPrimary,
  openLog,
  openValues,
  type OperationHandler,
  type ReportState,
  SECOND,
  serveMessages,
  uncertain,
  waitUntil,
} from "faultline/topologies";

type Role = "follower" | "candidate" | "leader";

/** A command without a key is the no-op with which a leader begins. */
interface Command {
  readonly key?: string;
  readonly value?: string | null;
}

interface Entry extends Command {
  readonly epoch: number;
  readonly index: number;
}

interface Snapshot {
  readonly index: number;
  readonly term: number;
  readonly data: unknown;
}

interface Message {
  readonly term: number;
}

interface RequestVote extends Message {
  readonly last: number;
  readonly lastTerm: number;
}

interface Vote extends Message {
  readonly granted: boolean;
}

interface AppendEntries extends Message {
  readonly prev: number;
  readonly prevTerm: number | undefined;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** Replies repeat the round, so that a read knows which of them were sent after it began. */
  readonly round: number;
}

interface InstallSnapshot extends Message {
  readonly snap: Snapshot;
  readonly round: number;
}

interface Appended extends Message {
  readonly ok: boolean;
  readonly index: number;
  readonly round: number;
}

/** What a leader knows about a follower. */
interface Progress {
  next: number;
  match: number;
  round: number;
}

/** What Raft replicates. */
interface StateMachine<Change extends Command, Data> {
  /** Carries out a committed change, and returns the result for its client. */
  apply(change: Change): Result;
  /** Returns a copy of the state as plain data. */
  save(): Data;
  restore(data: Data): void;
}

type Result = string | number | null;

export type Reply = Awaited<ReturnType<OperationHandler>>;

interface Raft<Change extends Command> {
  /** Returns the term that this node leads, once it has applied the entries of all earlier terms. */
  readyTerm(): number | undefined;
  /** Returns the reply that sends a client to the leader. */
  redirect(): Reply;
  /** Looks at the state machine once a majority has confirmed that this node still leads. */
  read(look: () => Result): Promise<Reply>;
  /** Stores a change in the leader's log, without waiting for its commit. Returns its index, unless nothing was stored. */
  append(change: Change): Promise<number | undefined>;
  /** Stores a change, and replies with its result once it is committed. */
  submit(change: Change): Promise<Reply>;
}

const BATCH = 3;
const SNAPSHOT_EVERY = 10;
const HEARTBEAT = 200 * MILLISECOND;

export async function startRaft<Change extends Command, Data>(
  host: Host,
  config: ClusterConfig,
  report: ReportState,
  machine: StateMachine<Change, Data>,
): Promise<Raft<Change>> {
  const me = host.name;
  const peers = nodeNames(config).filter((name) => name !== me);
  const majority = Math.floor((peers.length + 1) / 2) + 1;
  const log = await openLog<Entry>(host);
  // This syncs what a killed process left behind.
  await log.append([]);
  const saved = await openValues<{ term: number; vote: string | null; snap: Snapshot }>(host, {
    term: 0,
    vote: null,
    snap: { index: 0, term: 0, data: machine.save() },
  });
  let term = saved.get("term");
  let vote = saved.get("vote");
  let snap = saved.get("snap");
  let role: Role = "follower";
  let leader: string | undefined;
  let commit = snap.index;
  let deadline = 0;
  let votes: string[] = [];
  let round = 0;
  const followers = new Map<string, Progress>(peers.map((peer) => [peer, { next: 1, match: 0, round: 0 }]));
  const lock = new Mutex();
  const changed = new Condition();
  /** The functions that wait for the result of a change, by its index. */
  const waiting = new Map<number, (result: Result) => void>();
  machine.restore(snap.data as Data);

  // The log keeps its prefix, so entries carry their index, and those under the snapshot are ignored.
  const first = (): number => log.entries[0]?.index ?? snap.index + 1;
  const last = (): number => log.entries.at(-1)?.index ?? snap.index;
  const termAt = (index: number): number | undefined =>
    index === snap.index ? snap.term : log.entries[index - first()]?.epoch;
  const lastTerm = (): number => termAt(last()) as number;
  if (first() <= snap.index && log.entries[snap.index - first()]?.epoch !== snap.term) await log.truncate(0);

  const progressOf = (peer: string): Progress => followers.get(peer) as Progress;
  const now = (): number => host.clock.monotonic();
  const persist = (): Promise<void> => saved.set({ term, vote });

  function resetTimer(): void {
    deadline = now() + host.random("election").between(700, 1400) * MILLISECOND;
  }

  function become(newRole: Role): void {
    if (role === "leader") resetTimer();
    role = newRole;
    report({ role: role === "leader" ? "primary" : "replica", epoch: term });
    changed.notify();
  }

  async function commitTo(index: number): Promise<void> {
    while (commit < index) {
      const entry = log.entries[++commit - first()] as Entry & Change;
      const { key, value, epoch } = entry;
      const result = key === undefined ? null : machine.apply(entry);
      waiting.get(commit)?.(result);
      waiting.delete(commit);
      report({ applied: commit, appliedEntry: `${epoch}/${String(key)}/${String(value?.slice(0, 12))}` });
    }
    changed.notify();
    if (commit - snap.index < SNAPSHOT_EVERY) return;
    snap = { index: commit, term: termAt(commit) as number, data: machine.save() };
    await saved.set({ snap });
  }

  function replicate(to: string): void {
    const { next } = progressOf(to);
    if (next <= snap.index) return send(to, "InstallSnapshot", { term, snap, round });
    const prev = next - 1;
    const entries = log.entries.slice(next - first(), next - first() + BATCH);
    send(to, "AppendEntries", { term, prev, prevTerm: termAt(prev), entries, commit, round });
  }

  async function advance(): Promise<void> {
    const matches = [last(), ...peers.map((peer) => progressOf(peer).match)];
    const stored = matches.sort((a, b) => b - a)[majority - 1] as number;
    if (stored > commit && stored <= last() && termAt(stored) === term) await commitTo(stored);
  }

  async function propose(command: Command): Promise<void> {
    await log.append([{ ...command, epoch: term, index: last() + 1 }]);
    peers.forEach(replicate);
    await advance();
  }

  async function countVotes(): Promise<void> {
    if (new Set(votes).size < majority) return;
    for (const peer of peers) followers.set(peer, { next: last() + 1, match: 0, round: 0 });
    leader = me;
    become("leader");
    await propose({});
  }

  async function follow(from: string): Promise<void> {
    if (role !== "follower") become("follower");
    leader = from;
    resetTimer();
  }

  /** Returns a handler that takes the lock, and adopts a higher term before its step. */
  function handle<Body extends Message>(step: (message: Body, from: string) => Promise<void>): typeof step {
    return (message, from) =>
      lock.run(async () => {
        if (message.term > term) {
          term = message.term;
          vote = null;
          leader = undefined;
          become("follower");
          await persist();
        }
        await step(message, from);
      });
  }

  async function onRequestVote(request: RequestVote, from: string): Promise<void> {
    const myTerm = lastTerm();
    const current = request.lastTerm > myTerm || (request.lastTerm === myTerm && request.last >= last());
    const granted = request.term === term && (vote === null || vote === from) && current;
    if (granted) {
      vote = from;
      resetTimer();
      await persist();
    }
    send(from, "Vote", { term, granted });
  }

  async function onVote(reply: Vote, from: string): Promise<void> {
    if (role !== "candidate" || !reply.granted || reply.term !== term) return;
    votes.push(from);
    await countVotes();
  }

  async function onAppendEntries(request: AppendEntries, from: string): Promise<void> {
    const reply = (ok: boolean, index: number): void =>
      send(from, "Appended", { term, ok, index, round: request.term === term ? request.round : 0 });
    if (request.term < term) return reply(false, last());
    await follow(from);
    if (request.prev < snap.index) return reply(true, snap.index);
    if (termAt(request.prev) !== request.prevTerm)
      return reply(false, Math.min(last(), Math.max(commit, request.prev - BATCH)));
    const fresh = request.entries.filter((entry) => termAt(entry.index) !== entry.epoch);
    if (fresh[0] !== undefined) {
      if (fresh[0].index <= last()) await log.truncate(fresh[0].index - first());
      await log.append(fresh);
    }
    const matched = request.prev + request.entries.length;
    reply(true, matched);
    await commitTo(Math.min(request.commit, matched));
  }

  async function onInstallSnapshot(request: InstallSnapshot, from: string): Promise<void> {
    if (request.term < term) return send(from, "Appended", { term, ok: false, index: last(), round: 0 });
    await follow(from);
    if (request.snap.index > commit) {
      const fits = termAt(request.snap.index) === request.snap.term;
      await saved.set({ snap: request.snap });
      if (!fits) await log.truncate(0);
      snap = request.snap;
      commit = snap.index;
      machine.restore(snap.data as Data);
      changed.notify();
    }
    send(from, "Appended", { term, ok: true, index: request.snap.index, round: request.round });
  }

  async function onAppended(reply: Appended, from: string): Promise<void> {
    if (role !== "leader" || reply.term !== term) return;
    const follower = progressOf(from);
    follower.round = Math.max(follower.round, reply.round);
    changed.notify();
    const before = follower.next;
    if (reply.ok) follower.match = Math.max(follower.match, Math.min(reply.index, last()));
    const prev = Math.max(follower.match, reply.ok ? before - 1 : Math.min(before - 1, reply.index));
    follower.next = Math.min(prev, last()) + 1;
    await advance();
    if (follower.next !== before && follower.next <= last()) replicate(from);
  }

  async function onTimer(): Promise<void> {
    if (role === "leader") return peers.forEach(replicate);
    if (now() < deadline) return;
    term++;
    vote = me;
    votes = [me];
    leader = undefined;
    become("candidate");
    resetTimer();
    await persist();
    for (const peer of peers) send(peer, "RequestVote", { term, last: last(), lastTerm: lastTerm() });
    await countVotes();
  }

  const send = serveMessages(host, {
    RequestVote: handle(onRequestVote),
    Vote: handle(onVote),
    AppendEntries: handle(onAppendEntries),
    InstallSnapshot: handle(onInstallSnapshot),
    Appended: handle(onAppended),
  });

  resetTimer();
  host.spawn("timer", async () => {
    for (;;) {
      const untilElection = Math.max(MILLISECOND, Math.min(HEARTBEAT, deadline - now()));
      await host.clock.sleep(role === "leader" ? HEARTBEAT : untilElection);
      await lock.run(onTimer);
    }
  });

  const isDeposed = (myTerm: number): boolean => term !== myTerm || role !== "leader";
  const redirect = (): Reply => notPrimary(leader);

  /** Returns whether a condition came to hold in time, and while this node still led the given term. */
  async function until(myTerm: number, holds: () => boolean): Promise<boolean> {
    return (await waitUntil(host, changed, () => isDeposed(myTerm) || holds(), 2 * SECOND)) && !isDeposed(myTerm);
  }

  async function read(look: () => Result): Promise<Reply> {
    if (role !== "leader") return redirect();
    const myTerm = term;
    if (!(await until(myTerm, () => termAt(commit) === myTerm))) return notPrimary();
    const myRound = ++round;
    await lock.run(async () => {
      if (!isDeposed(myTerm)) peers.forEach(replicate);
    });
    const confirmed = (): boolean => peers.filter((peer) => progressOf(peer).round >= myRound).length + 1 >= majority;
    if (!(await until(myTerm, confirmed))) return notPrimary();
    return { ok: true, value: look() };
  }

  function append(change: Change, onResult?: (result: Result) => void): Promise<number | undefined> {
    const myTerm = term;
    return lock.run(async () => {
      if (isDeposed(myTerm)) return undefined;
      if (onResult !== undefined) waiting.set(last() + 1, onResult);
      await propose(change);
      return last();
    });
  }

  async function submit(change: Change): Promise<Reply> {
    if (role !== "leader") return redirect();
    const myTerm = term;
    let value: Result = null;
    const index = await append(change, (result) => (value = result));
    if (index === undefined) return redirect();
    const done = await until(myTerm, () => commit >= index);
    return done ? { ok: true, value } : uncertain("timeout", "not known to be committed");
  }

  const readyTerm = (): number | undefined => (role === "leader" && termAt(commit) === term ? term : undefined);
  return { readyTerm, redirect, read, append, submit };
}

/** A null value deletes the key. */
interface Write {
  readonly key: string;
  readonly value: string | null;
}

export default defineDesign({
  operations: ["read", "write", "delete"],
  failover: true,
  async serve(host, config, report) {
    let data = new Map<string, string>();
    const raft = await startRaft(host, config, report, {
      apply({ key, value }: Write) {
        if (value === null) data.delete(key);
        else data.set(key, value);
        return null;
      },
      save: () => [...data],
      restore(pairs) {
        data = new Map(pairs);
      },
    });

    return (operation) => {
      const { op, key, value = null } = operation as { op: string; key: string; value?: string };
      return op === "read" ? raft.read(() => data.get(key) ?? null) : raft.submit({ key, value });
    };
  },
});

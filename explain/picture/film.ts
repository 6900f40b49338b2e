import { partitionPoint } from "../../host/partition-point.ts";
import type { ShardMap } from "../../topologies/sharded/coordinator/shard-map.ts";
import { COORDINATOR } from "../../topologies/sharded/layout.ts";
import { contains } from "../../topologies/sharded/route-table.ts";
import type { Pair } from "../contents/stored-pairs.ts";
import type { FileMoment } from "./file-history.ts";
import { Flights } from "./flights.ts";
import { GroupMoment } from "./group-film.ts";
import { countUpTo, Histories, History, timeOf, Unread } from "../facts/history.ts";
import { linkName } from "../facts/state-samples.ts";
import { isRunning, type Power } from "../facts/outages.ts";
import { indexOf, type PicturedRun, type RunIndex } from "./run-index.ts";
import type {
  DiskScene,
  Focus,
  NodeScene,
  OperationScene,
  RangeScene,
  RefusalScene,
  Scene,
  SideScene,
  StoreScene,
  TimerScene,
} from "./scene.ts";
import { StoreFilm } from "./store-film.ts";

/** If no keys are in focus, the shard ranges list the keys of this many recent operations. */
const RECENT_OPERATIONS = 12;

/** The events of servers that change their files. */
const FILE_EVENTS = /^(file-(created|unlinked|renamed)|compaction-|lock-|disk-)/;

const storeFilms = new WeakMap<PicturedRun, StoreFilm[]>();

/**
 * A recorded run as a sequence of scenes. Messages take a tenth of a millisecond and timeouts take seconds, so a film
 * does not play in proportion to time. It advances in beats: a beat is a moment at which the picture changes.
 */
export class Film {
  /** The moments at which something in focus changes, in order. The last is the end of the recording. */
  readonly beats: number[] = [];
  /** The machines in the picture. */
  nodes: readonly string[] = [];
  clients: readonly string[] = [];
  readonly keys: readonly string[];
  readonly index: RunIndex;
  /** The operations in focus, in order of invocation. */
  readonly operations: OperationScene[] = [];
  private readonly machines: Focus["machines"];
  private readonly chosen: Focus["operations"];
  private stores: readonly StoreFilm[] = [];
  private readonly cuts = new History<readonly string[]>();
  private readonly maps = new History<ShardMap>();
  private readonly tokens = new Map<string, string>();
  private readonly byClient = new Histories<OperationScene>();
  private readonly flights: Flights;
  private readonly unread = new Unread();
  /** Whether nothing changes at the last beat, which is there only because the recording ends. */
  private endsIdle = false;
  private still: { readonly moment: number; readonly scene: Scene } | undefined;

  private readonly hasUnrelatedLogs: boolean;

  constructor(run: PicturedRun, { machines, keys = [], operations }: Focus = {}) {
    this.index = indexOf(run);
    this.keys = keys;
    this.hasUnrelatedLogs = run.hasUnrelatedLogs ?? false;
    this.machines = machines;
    this.chosen = operations;
    this.flights = new Flights({
      isInFocus: (host, moment) => {
        if (!run.machines.clients.includes(host)) return this.nodes.includes(host) || run.machines.disks.includes(host);
        const operation = this.byClient.get(host)?.at(moment);
        return operation !== undefined && moment <= (operation.answered ?? Infinity);
      },
      isCut: (from, to, moment) => this.cuts.at(moment)?.includes(linkName(from, to)) === true,
      lastChange: (moment) => this.cuts.since(moment),
    });
    this.extend();
  }

  /** Adds what the run has recorded since the last call. The cost does not depend on the length of the run. */
  extend(): void {
    const { index, unread, machines } = this;
    const { run } = index;
    const { records, stateSamples } = run;
    index.extend();
    this.stores = storesOf(index);
    this.cuts.extend(stateSamples.cuts, records);
    this.maps.extend(stateSamples.shardMaps, records);
    for (const [key, token] of unread.of(stateSamples.tokens)) this.tokens.set(key, token);
    const begun = unread.of(index.operations).filter((each) => this.concerns(each));
    for (const operation of begun) {
      this.operations.push(operation);
      this.byClient.of(operation.host).set(operation.invoked, operation);
    }
    this.nodes = run.machines.nodes.filter((host) => (machines?.includes(host) ?? true) && index.power.has(host));
    this.clients = run.machines.clients.filter((host) => this.byClient.has(host) || machines?.includes(host) === true);
    const servers = [...this.nodes, ...run.machines.disks];
    const news = unread.of(records);
    const flights = news.flatMap((record) => this.flights.take(record) ?? []);
    const ended = unread.of(index.ended).filter((each) => this.concerns(each));
    this.addBeats([
      begun.map(({ invoked }) => invoked),
      ended.map(({ answered = 0 }) => answered),
      flights.flatMap(({ start, end }) => [start, end]),
      // Sending a message is a beat at once. Adding that beat only when the message arrives would renumber the beats.
      news
        .filter(
          (record) =>
            this.flights.begins(record) || (servers.includes(record.host) && FILE_EVENTS.test(record.data.kind)),
        )
        .map((record) => record.index),
      ...this.changesOf(servers),
    ]);
    for (const flight of flights) this.flights.add(flight, (moment) => this.beatOf(moment));
  }

  /** Returns the number of the beat at a moment, with a fraction between two beats. */
  beatOf(moment: number): number {
    const beat = Math.max(0, countUpTo(this.beats, moment) - 1);
    const [from = 0, to] = [this.beats[beat], this.beats[beat + 1]];
    return to === undefined ? beat : beat + Math.max(0, moment - from) / (to - from);
  }

  /** The inverse of {@link beatOf}. */
  momentAt(beat: number): number {
    const whole = Math.max(0, Math.min(Math.floor(beat), this.beats.length - 1));
    const from = this.beats[whole] ?? 0;
    return from + ((this.beats[whole + 1] ?? from) - from) * Math.max(0, beat - whole);
  }

  /** Returns the scene at a moment. Between two beats, the parts of the scene that do not move keep their identity. */
  at(moment: number): Scene {
    const beat = this.beatOf(moment);
    const last = this.beats[Math.floor(beat)] ?? 0;
    if (this.still?.moment !== last) this.still = { moment: last, scene: this.stillAt(last) };
    const { scene } = this.still;
    const time = timeOf(moment, this.index.run.records);
    return { ...scene, time, messages: this.flights.at(beat, moment), timers: this.timersAt(moment, scene.nodes) };
  }

  protected stillAt(moment: number): Scene {
    const { index, keys } = this;
    const { machines } = index.run;
    const shown = [...this.nodes, ...machines.disks, ...this.clients];
    const cut = new Set(this.cuts.at(moment));
    // A service reports no state, and does not count towards a majority.
    const started = machines.nodes.filter((host) => index.power.has(host) && index.states.has(host));
    const filesOf = memoized((host: string) => index.files.get(host)?.at(moment, 0) ?? []);
    const lastChange = Math.max(this.cuts.since(moment), ...started.map((host) => index.power.of(host).since(moment)));
    const view = { index, moment, keys, nodes: this.nodes, lastChange, hasUnrelatedLogs: this.hasUnrelatedLogs };
    const groupOf = memoized((group: number | undefined) => {
      const stores = this.stores.filter((store) => store.group === group);
      return new GroupMoment(stores, view);
    });
    const nodes = this.nodes.map((host) => this.nodeAt(host, moment, filesOf(machines.disks[0] ?? host), groupOf));
    return {
      time: 0,
      nodes,
      disks: machines.disks.map((host) => this.diskAt(host, moment, filesOf(host), nodes)),
      clients: this.clients.map((host) => ({
        host,
        operation: operationAt(this.byClient.get(host)?.at(moment), moment),
      })),
      messages: [],
      cuts: shown.flatMap((from) => shown.filter((to) => cut.has(linkName(from, to))).map((to) => ({ from, to }))),
      sides: sidesOf(
        started,
        (one, other) => !cut.has(linkName(one, other)) && !cut.has(linkName(other, one)),
        (host) => index.power.of(host).at(moment) === "on",
      ),
      ranges: this.rangesAt(moment, nodes),
      timers: [],
    };
  }

  /** Timers are computed for each moment, because heartbeats renew them between the beats of the film. */
  private timersAt(moment: number, nodes: readonly NodeScene[]): TimerScene[] {
    return this.stores.flatMap(({ host, group, timers }) => {
      const node = nodes.find((each) => each.host === host);
      const isShown = node?.power === "on" && node.stores.some((store) => store.group === group);
      const timer = isShown ? timers.at(moment) : undefined;
      return timer === undefined ? [] : [{ ...timer, host, group }];
    });
  }

  private nodeAt(
    host: string,
    moment: number,
    files: readonly FileMoment[],
    groupOf: (group: number | undefined) => GroupMoment,
  ): NodeScene {
    const { index, keys } = this;
    const power = index.power.get(host)?.at(moment) ?? "not-started";
    const running = isRunning(power);
    const state = running ? index.states.get(host)?.at(moment) : undefined;
    const viewing = { moment, keys, running, files, isOutdated: (pair: Pair) => index.writes.isOutdated(pair, moment) };
    const own = this.stores.filter((store) => store.host === host);
    // After an upgrade to a sharded cluster, the data is in groups.
    const hasGroups = own.some((store) => store.group !== undefined && store.databases.placeAt(moment) >= 0);
    // A leaderless design has "peers", because the Chinese word for a replica implies that there is a primary.
    const nameRole = (role: string): string => (role === "replica" && index.run.isLeaderless === true ? "peer" : role);
    const stores = own
      .filter(
        ({ group }) =>
          hasGroups === (group !== undefined) || (group !== undefined && own.every((each) => each.group !== undefined)),
      )
      .filter(
        (store) =>
          store.group === undefined ||
          (store.group !== COORDINATOR && isMember(store, moment, index.fallBefore(host, moment), running)),
      )
      .map((store): StoreScene => {
        const { role = "none", term, isClosed = false } = store.members.at(moment) ?? {};
        const { group } = store;
        const peers = groupOf(group);
        return {
          group,
          role: nameRole(role),
          term,
          isClosed,
          ...peers.votesOf(store),
          log: peers.logOf(store),
          ...store.dataAt(viewing),
        };
      });
    const fields = Object.entries(state?.fields ?? {}).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)] as const],
    );
    const role = hasGroups ? undefined : stores[0]?.role;
    return {
      host,
      power,
      role: role ?? nameRole(state?.role ?? "none"),
      fields,
      faults: index.faults.get(host)?.at(moment) ?? [],
      stores,
      refusals: running ? this.refusalsAt(host, moment) : [],
    };
  }

  private refusalsAt(host: string, moment: number): RefusalScene[] {
    return this.clients.flatMap((client) => {
      const operation = operationAt(this.byClient.get(client)?.at(moment), moment);
      const refusals = this.index.refusals.get(linkName(host, client));
      if (operation === undefined || refusals === undefined) return [];
      const since = refusals.since(moment);
      const isOfOperation = since > operation.invoked && since < (operation.answered ?? Infinity);
      return isOfOperation && operation.outcome !== "ok" ? (refusals.at(moment) ?? []) : [];
    });
  }

  private diskAt(host: string, moment: number, all: readonly FileMoment[], nodes: readonly NodeScene[]): DiskScene {
    const { index } = this;
    const running = nodes.filter(({ power }) => isRunning(power));
    const files = all.flatMap(({ path, state }) => {
      const tables = running.flatMap(({ host: node, stores }) =>
        stores.flatMap((store) =>
          store.tables.filter((table) => table.path === path).map((table) => ({ node, state: table.state })),
        ),
      );
      const named = tables
        .filter((table) => ["live", "merging", "missing"].includes(table.state))
        .map(({ node }) => node);
      const locker = running.find((node) => node.host === index.locks.get(path)?.at(moment))?.host;
      const readers = running
        .filter((node) => index.reading.get(node.host)?.at(moment) === path)
        .map((node) => node.host);
      if (state === "gone" && tables.length === 0 && readers.length === 0) return [];
      return [{ path, state, holders: locker === undefined ? named : [locker], readers }];
    });
    const power: Power = index.power.get(host)?.at(moment) ?? "on";
    return { host, power, faults: index.faults.get(host)?.at(moment) ?? [], files };
  }

  private rangesAt(moment: number, nodes: readonly NodeScene[]): RangeScene[] {
    const map = this.maps.at(moment);
    if (map === undefined) return [];
    const moves = map.procedures.flatMap((procedure) => (procedure.kind === "move" ? [procedure] : []));
    const end = partitionPoint(this.operations, ({ invoked }) => invoked <= moment);
    const recent = this.operations.slice(Math.max(0, end - RECENT_OPERATIONS), end).map(({ key }) => key);
    const keys = [...new Set(this.keys.length > 0 ? this.keys : recent)].sort();
    const isOrdered = this.index.run.stateSamples.areRoutesKeys[0] === true;
    return map.routes.map(([from, to, , group]) => {
      const move = moves.find(({ route }) => route[0] === from);
      const range = { from, to: to ?? undefined };
      const leaders = nodes.filter(
        ({ power, stores }) => power === "on" && stores.some((each) => each.group === group && each.role === "leader"),
      );
      return {
        ...range,
        group,
        leaders: leaders.map(({ host }) => host),
        isOrdered,
        keys: keys.filter((key) => this.tokens.has(key) && contains(range, this.tokens.get(key) as string)),
        move: move && { from: move.route[3], to: move.target, phase: move.phase },
      };
    });
  }

  private concerns(operation: OperationScene): boolean {
    if (this.chosen !== undefined) return this.chosen.includes(operation);
    const { host, key, op } = operation;
    const { keys, machines } = this;
    const isOfKey = keys.length === 0 || op === "scan" || key.split(" ").some((each) => keys.includes(each));
    return isOfKey && (machines?.includes(host) ?? true);
  }

  /** Returns the new moments at which the network or a server changes. */
  private changesOf(servers: readonly string[]): number[][] {
    const { index, unread, nodes } = this;
    const stores = this.stores.filter(({ host, group }) => nodes.includes(host) && group !== COORDINATOR);
    const histories = [
      this.cuts,
      this.maps,
      // The sides of a partition count nodes that are out of focus, too.
      ...index.power.values(),
      ...servers.flatMap((host) => [index.faults.get(host), index.reading.get(host)]),
      // If a node has no recorded log or database, every change of its reported state is a beat.
      ...nodes.filter((host) => !stores.some((store) => store.host === host)).map((host) => index.states.get(host)),
    ];
    return [...histories.map((each) => unread.of(each?.moments)), ...stores.map((store) => store.changes(unread))];
  }

  private addBeats(moments: readonly (readonly number[])[]): void {
    const { beats } = this;
    if (this.endsIdle) beats.pop();
    const known = beats.at(-1) ?? -1;
    for (const moment of Float64Array.from(new Set([0, ...moments.flat()])).sort())
      if (moment > known) beats.push(moment);
    const end = this.index.run.records.length - 1;
    this.endsIdle = end > (beats.at(-1) ?? 0);
    if (this.endsIdle) beats.push(end);
  }
}

/** Returns the recorded stores of all nodes, sorted by group. All films of a run share them. */
function storesOf(index: RunIndex): StoreFilm[] {
  const { run } = index;
  const stores = storeFilms.get(run) ?? [];
  storeFilms.set(run, stores);
  for (const history of run.stateSamples.stores.slice(stores.length)) stores.push(new StoreFilm(history, index));
  for (const store of stores) store.extend();
  return [...stores].sort((one, other) => (one.group ?? -1) - (other.group ?? -1));
}

/** Whether a node has a replica of a group, or had one when it went down. */
function isMember({ members }: StoreFilm, moment: number, fall: number, running: boolean): boolean {
  return members.at(running ? moment : fall - 0.001) !== undefined;
}

/** Returns what is known of an operation at a moment. */
function operationAt(operation: OperationScene | undefined, moment: number): OperationScene | undefined {
  if (operation === undefined || (operation.answered ?? Infinity) <= moment) return operation;
  return { ...operation, outcome: "waiting", code: undefined, value: operation.reads ? undefined : operation.value };
}

/** Returns the connected parts of the network, in the order of their first nodes. */
function sidesOf(
  nodes: readonly string[],
  areLinked: (one: string, other: string) => boolean,
  works: (host: string) => boolean,
): SideScene[] {
  let sides: string[][] = [];
  for (const node of nodes) {
    const joined = sides.filter((side) => side.some((other) => areLinked(node, other)));
    sides = [
      ...sides.filter((side) => !joined.includes(side)),
      nodes.filter((each) => each === node || joined.flat().includes(each)),
    ];
  }
  return sides
    .sort(([one = ""], [other = ""]) => nodes.indexOf(one) - nodes.indexOf(other))
    .map((hosts) => ({
      hosts,
      working: hosts.filter(works).length,
      isComplete: hosts.every((one) => hosts.every((other) => areLinked(one, other))),
    }));
}

function memoized<Key, Value>(find: (key: Key) => Value): (key: Key) => Value {
  const known = new Map<Key, Value>();
  return (key) => {
    if (!known.has(key)) known.set(key, find(key));
    return known.get(key) as Value;
  };
}

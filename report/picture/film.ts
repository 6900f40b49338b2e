import type { TraceRecord } from "../../sim/trace.ts";
import type { ShardMap } from "../../topologies/sharded/coordinator/shard-map.ts";
import { COORDINATOR } from "../../topologies/sharded/layout.ts";
import { Fate } from "../timeline/arrows.ts";
import type { FileMoment } from "../timeline/file-history.ts";
import { isRoutineMessage } from "../timeline/message-name.ts";
import { countUpTo } from "../timeline/track.ts";
import { Histories, History, timeOf } from "./history.ts";
import { linkName, type Pair } from "./insides.ts";
import { cellAt, columnsOf } from "./log-history.ts";
import { indexOf, isRunning, type RecordedRun, type RunIndex } from "./run-index.ts";
import type {
  DiskScene,
  Focus,
  MessageScene,
  NodeScene,
  OperationScene,
  Power,
  RangeScene,
  Scene,
  StoreScene,
} from "./scene.ts";
import { StoreFilm } from "./store-film.ts";

/** A message that takes longer than this many beats is drawn for its last ones only, or waiting ones would fill the picture. */
const MAX_FLIGHT = 12;

/** The operations whose value replaces that of their key. */
const REPLACES: ReadonlySet<string> = new Set(["write", "delete", "cas"]);

interface Flight {
  readonly sent: TraceRecord;
  readonly from: string;
  readonly to: string;
  readonly dropped: boolean;
  /** In beats. */
  readonly start: number;
  readonly end: number;
}

const storeFilms = new WeakMap<RecordedRun, readonly StoreFilm[]>();

/**
 * A recorded run as a sequence of scenes. Messages take a tenth of a millisecond and timeouts take seconds, so a film does not
 * run by the clock: it has a beat for each moment at which the picture changes.
 */
export class Film {
  /** The moments at which something in focus changes, in order. */
  readonly beats: readonly number[];
  /** The machines in the picture. */
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  readonly keys: readonly string[];
  readonly index: RunIndex;
  /** The operations in focus, in order of invocation. */
  readonly operations: readonly OperationScene[];
  private readonly stores: readonly StoreFilm[];
  private readonly cuts: History<readonly string[]>;
  private readonly maps: History<ShardMap>;
  private readonly byClient = new Histories<OperationScene>();
  /** By key: the acknowledged write that was invoked last. */
  private readonly acknowledged = new Histories<OperationScene>();
  /** By key and value: when the writes of it that have begun will all have ended; Infinity if its outcome is unknown. */
  private readonly written = new Histories<number>();
  /** In order of their ends. */
  private readonly flights: readonly Flight[];
  private readonly flightEnds: readonly number[];
  private still: { readonly beat: number; readonly scene: Scene } | undefined;

  constructor(run: RecordedRun, { machines, keys = [] }: Focus = {}) {
    const index = indexOf(run);
    const stores =
      storeFilms.get(run) ??
      run.insides.stores
        .map((store) => new StoreFilm(store, index))
        .sort((one, other) => (one.group ?? -1) - (other.group ?? -1));
    storeFilms.set(run, stores);
    const isShown = (host: string): boolean => machines?.includes(host) ?? true;
    this.index = index;
    this.keys = keys;
    this.nodes = run.machines.nodes.filter((host) => isShown(host) && index.power.has(host));
    this.stores = stores;
    this.cuts = History.of(run.insides.cuts, run.records);
    this.maps = History.of(run.insides.shardMaps, run.records);
    const concerns = ({ key, op }: OperationScene): boolean =>
      keys.length === 0 || op === "scan" || key.split(" ").some((each) => keys.includes(each));
    this.operations = index.operations.filter((each) => isShown(each.host) && concerns(each));
    for (const operation of this.operations) this.byClient.of(operation.host).set(operation.invoked, operation);
    this.clients = run.machines.clients.filter((host) => this.byClient.has(host) || machines?.includes(host) === true);
    this.indexWrites();
    const arrows = this.arrowsInFocus();
    this.beats = this.findBeats(arrows.flatMap(({ sent, end }) => [sent.index, end]));
    this.flights = arrows
      .map(({ end: last, ...arrow }) => {
        const start = this.beatOf(arrow.sent.index);
        // A partition drops a message in the step that sends it, which would leave no time to see it.
        const end = Math.max(this.beatOf(last), start + 1);
        return {
          ...arrow,
          start: arrow.dropped ? start : Math.max(start, end - MAX_FLIGHT),
          end: arrow.dropped ? start + 1.5 : end,
        };
      })
      .sort((one, other) => one.end - other.end);
    this.flightEnds = this.flights.map(({ end }) => end);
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

  /** Returns the scene at a moment. While only messages move, its other parts remain the same objects. */
  at(moment: number): Scene {
    const beat = this.beatOf(moment);
    const whole = Math.floor(beat);
    if (this.still?.beat !== whole) this.still = { beat: whole, scene: this.stillAt(this.beats[whole] ?? 0) };
    return { ...this.still.scene, time: timeOf(moment, this.index.run.records), messages: this.messagesAt(beat) };
  }

  private stillAt(moment: number): Scene {
    const { machines } = this.index.run;
    const shown = [...this.nodes, ...machines.disks, ...this.clients];
    const cut = new Set(this.cuts.at(moment));
    const filesOf = memoized((host: string) => this.index.files.get(host)?.at(moment, 0) ?? []);
    const columnsIn = memoized((group: number | undefined) => {
      const stores = this.stores.filter((store) => store.group === group && this.nodes.includes(store.host));
      return columnsOf(
        stores.flatMap((store) => store.logAt(moment) ?? []),
        this.keys,
      );
    });
    const nodes = this.nodes.map((host) => this.nodeAt(host, moment, filesOf(machines.disks[0] ?? host), columnsIn));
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
      sides: sidesOf(this.nodes, (one, other) => !cut.has(linkName(one, other)) && !cut.has(linkName(other, one))),
      ranges: rangesOf(this.maps.at(moment)),
    };
  }

  private nodeAt(
    host: string,
    moment: number,
    files: readonly FileMoment[],
    columnsIn: (group: number | undefined) => number[],
  ): NodeScene {
    const { index, keys } = this;
    const power = index.power.get(host)?.at(moment) ?? "not-started";
    const running = isRunning(power);
    const state = running ? index.states.get(host)?.at(moment) : undefined;
    const viewing = { moment, keys, running, files, isOutdated: (pair: Pair) => this.isOutdated(pair, moment) };
    const own = this.stores.filter((store) => store.host === host);
    // After an upgrade to a sharded cluster, the data is in groups.
    const hasGroups = own.some((store) => store.group !== undefined && store.databases.placeAt(moment) >= 0);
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
        const member = running ? store.members.at(moment) : undefined;
        const { role = "none", term, vote } = member ?? {};
        const log = store.logAt(moment);
        const commit = store.replicatesAt(moment) ? store.lastMember(moment)?.commit : log?.log.synced;
        const leader = this.leaderOf(store, moment);
        const cells = log && columnsIn(store.group).map((column) => cellAt(log, column, keys, commit, leader));
        return { group: store.group, role, term, vote, log: cells, ...store.dataAt(viewing) };
      });
    const fields = Object.entries(state?.fields ?? {}).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)] as const],
    );
    const role = hasGroups ? undefined : stores[0]?.role;
    return {
      host,
      power,
      role: role ?? state?.role ?? "none",
      fields,
      faults: index.faults.get(host)?.at(moment) ?? [],
      stores,
    };
  }

  /** Returns the log and term of the group's latest leader, unless that is this node. */
  private leaderOf(own: StoreFilm, moment: number): Parameters<typeof cellAt>[4] {
    let latest: { readonly store: StoreFilm; readonly term: number } | undefined;
    for (const store of this.stores) {
      const { role, term = 0 } = (store.group === own.group ? store.members.at(moment) : undefined) ?? {};
      if ((role === "leader" || role === "primary") && term > (latest?.term ?? 0)) latest = { store, term };
    }
    const log = latest?.store === own ? undefined : latest?.store.logAt(moment)?.log;
    return log && latest && { log, term: latest.term };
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

  private messagesAt(beat: number): MessageScene[] {
    const { flights, flightEnds } = this;
    return flights
      .slice(countUpTo(flightEnds, beat), countUpTo(flightEnds, beat + MAX_FLIGHT))
      .filter(({ start }) => start <= beat)
      .map(({ start, end, ...message }) => ({ ...message, progress: (beat - start) / (end - start) }));
  }

  private isOutdated({ key, value }: Pair, moment: number): boolean {
    const latest = this.acknowledged.get(key)?.at(moment);
    if (latest === undefined || resultOf(latest) === value) return false;
    // Only a write that ended before the other began is certainly older. A key begins without a value.
    return (
      (this.written.get(JSON.stringify([key, value]))?.at(moment) ?? (value === null ? -1 : Infinity)) < latest.invoked
    );
  }

  private indexWrites(): void {
    const writes = this.index.operations.filter(({ op, outcome }) => REPLACES.has(op) && outcome !== "failed");
    const endOf = ({ outcome, answered }: OperationScene): number =>
      outcome === "ok" ? (answered ?? Infinity) : Infinity;
    for (const write of writes) {
      const history = this.written.of(JSON.stringify([write.key, resultOf(write)]));
      history.set(write.invoked, Math.max(history.values.at(-1) ?? 0, endOf(write)));
    }
    for (const write of writes
      .filter(({ outcome }) => outcome === "ok")
      .sort((one, other) => endOf(one) - endOf(other))) {
      const history = this.acknowledged.of(write.key);
      if (write.invoked > (history.values.at(-1)?.invoked ?? -1)) history.set(endOf(write), write);
    }
  }

  private arrowsInFocus(): (Omit<Flight, "start" | "end"> & { readonly end: number })[] {
    const { arrows, run } = this.index;
    const servers = new Set([...this.nodes, ...run.machines.disks]);
    const isInFocus = (host: string, rank: number): boolean =>
      servers.has(host) ||
      rank <= ((operation) => (operation ? (operation.answered ?? Infinity) : -1))(this.byClient.get(host)?.at(rank));
    return Array.from({ length: arrows.count }, (_, arrow) => arrow).flatMap((arrow) => {
      const [from = "", to = ""] = [arrows.hosts[arrows.from[arrow] ?? 0], arrows.hosts[arrows.to[arrow] ?? 0]];
      const sent = run.records[arrows.startRank[arrow] ?? 0];
      if (sent === undefined || from === to || isRoutineMessage(sent)) return [];
      if (!isInFocus(from, sent.index) || !isInFocus(to, sent.index)) return [];
      return [{ sent, from, to, dropped: arrows.fate[arrow] === Fate.DROPPED, end: arrows.endRank[arrow] ?? 0 }];
    });
  }

  private findBeats(ofMessages: readonly number[]): number[] {
    const { index } = this;
    const { records, machines } = index.run;
    const servers = [...this.nodes, ...machines.disks];
    const stores = this.stores.filter(({ host, group }) => this.nodes.includes(host) && group !== COORDINATOR);
    const moments = [
      [0, records.length - 1],
      ofMessages,
      this.cuts.moments,
      this.maps.moments,
      this.operations.flatMap(({ invoked, answered }) => [invoked, answered ?? invoked]),
      ...stores.map(({ changes }) => changes),
      ...servers.flatMap((host) =>
        [index.power, index.faults, index.reading].map((each) => each.get(host)?.moments ?? []),
      ),
      // Of a design that shows no data, each change of state counts.
      ...this.nodes.map((host) =>
        stores.some((store) => store.host === host) ? [] : (index.states.get(host)?.moments ?? []),
      ),
      records
        .filter(
          ({ host, data }) =>
            servers.includes(host) && /^(file-(created|unlinked|renamed)|compaction-|lock-|disk-)/.test(data.kind),
        )
        .map(({ index: rank }) => rank),
    ];
    return [...new Set(moments.flat())].filter((moment) => moment >= 0).sort((one, other) => one - other);
  }
}

/** Whether a node has a replica of a group, or had one when it went down. */
function isMember({ members }: StoreFilm, moment: number, fall: number, running: boolean): boolean {
  return members.at(running ? moment : fall - 0.001) !== undefined;
}

/** Returns the value that a write leaves. */
export function resultOf({ op, value }: OperationScene): string | null {
  if (op !== "cas") return value ?? null;
  return (JSON.parse(value ?? "[]") as (string | null)[])[1] ?? null;
}

/** Returns what is known of an operation at a moment. */
function operationAt(operation: OperationScene | undefined, moment: number): OperationScene | undefined {
  if (operation === undefined || (operation.answered ?? Infinity) <= moment) return operation;
  return { ...operation, outcome: "waiting", code: undefined, value: operation.reads ? undefined : operation.value };
}

/** Returns the connected parts of the network, the smallest first. */
function sidesOf(nodes: readonly string[], areLinked: (one: string, other: string) => boolean): string[][] {
  let sides: string[][] = [];
  for (const node of nodes) {
    const joined = sides.filter((side) => side.some((other) => areLinked(node, other)));
    sides = [
      ...sides.filter((side) => !joined.includes(side)),
      nodes.filter((each) => each === node || joined.flat().includes(each)),
    ];
  }
  return sides.sort(
    (one, other) => one.length - other.length || nodes.indexOf(one[0] ?? "") - nodes.indexOf(other[0] ?? ""),
  );
}

function rangesOf(map: ShardMap | undefined): RangeScene[] {
  const moves = map?.procedures.flatMap((procedure) => (procedure.kind === "move" ? [procedure] : [])) ?? [];
  return (map?.routes ?? []).map(([from, to, , group]) => {
    const move = moves.find(({ route }) => route[0] === from);
    return {
      from,
      to: to ?? undefined,
      group,
      move: move && { from: move.route[3], to: move.target, phase: move.phase },
    };
  });
}

function memoized<Key, Value>(find: (key: Key) => Value): (key: Key) => Value {
  const known = new Map<Key, Value>();
  return (key) => {
    if (!known.has(key)) known.set(key, find(key));
    return known.get(key) as Value;
  };
}

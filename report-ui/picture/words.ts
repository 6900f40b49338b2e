import type { Pair } from "../../explain/contents/stored-pairs.ts";
import { labelFault } from "../../explain/describe-fault.ts";
import type { Message } from "../../host/text/message.ts";
import { MILLISECOND, SECOND } from "../../host/time.ts";
import { isMessageId, type MessageId } from "../../messages/english.ts";
import { render, type Language } from "../../messages/render.ts";
import type { FencedMessage, LoggedRequest } from "../../explain/picture/raft-checks.ts";
import type {
  CellScene,
  CopyScene,
  NodeScene,
  OperationScene,
  RefusalScene,
  Scene,
  SideScene,
  StoreScene,
  TableScene,
  TimerScene,
  ValueScene,
} from "../../explain/picture/scene.ts";
import { rankEpoch } from "../../explain/facts/leaders.ts";
import { isWrite, resultOf } from "../../explain/picture/write-index.ts";
import type { PlainName } from "../../explain/story/story.ts";
import { isService } from "../../explain/facts/traffic.ts";
import { messageName } from "../../explain/wording/message-name.ts";
import type { TraceRecord } from "../../sim/trace.ts";
import { shownOperation } from "../../explain/contents/shown-operations.ts";

const EPOCH_ROLES: ReadonlySet<string> = new Set(["primary", "replica", "none"]);

/** Whether the design numbers its primaries by epochs, rather than its leaders by terms. */
export function hasEpochs({ nodes }: Scene): boolean {
  return nodes.some(({ stores }) => stores.some(({ role }) => role === "primary" || role === "replica"));
}

/** Returns the values of the followed keys. In a sharded cluster, it omits keys that no replica of this group holds. */
export function valuesOf({ group, values }: StoreScene, { nodes }: Pick<Scene, "nodes">): readonly ValueScene[] {
  if (group === undefined) return values;
  const held = nodes.flatMap(({ stores }) => stores.flatMap((peer) => (peer.group === group ? peer.values : [])));
  return values.filter(({ key }) => held.some((each) => each.key === key && each.value !== null));
}

/** Returns whether the node's MANIFEST lists a table. */
export function isInManifest({ state }: TableScene): boolean {
  return state === "live" || state === "merging" || state === "missing";
}

/** What a picture calls the things that a story or a lesson does not name. */
interface Unnamed {
  /** Whether each value was written before or after the story's write. */
  readonly values?: ReadonlyMap<string | null | undefined, "earlier" | "later" | "some">;
  /** The epochs to show by their ranks. */
  readonly epochs?: readonly number[] | undefined;
  /** Whether the names of errors, faults and operations become plain words, for readers who never meet them in code. */
  readonly hidesCodes?: boolean;
}

/** The texts of a picture in one language. */
export class Words {
  readonly language: Language;
  private readonly known = new Map<string, string>();
  private readonly names: readonly PlainName[];
  private readonly unnamed: Unnamed;

  constructor(language: Language, names: readonly PlainName[] = [], unnamed: Unnamed = {}) {
    this.language = language;
    this.names = names;
    this.unnamed = unnamed;
  }

  /** Returns what the story calls a client, a key or a value. */
  name(of: PlainName["of"], real: string): string {
    return this.names.find((name) => name.of === of && name.real === real)?.plain ?? real;
  }

  private keysIn(text: string): string {
    return text.replaceAll(/\S+/g, (word) => this.name("key", word));
  }

  copy(copy: CopyScene): { readonly name: string; readonly note: string } {
    const group = copy.group === undefined ? "" : this.say("picture-group", { group: copy.group });
    const noted = (name: string, note: string) => ({ name, note: [group, note].filter(Boolean).join(": ") });
    if ("table" in copy) {
      const {
        number,
        state,
        answers: [answer],
      } = copy.table;
      return noted(
        `${number}.sst`,
        state === "live" && answer ? this.pair(answer) : this.say(`picture-table-${state}`),
      );
    }
    const { pair, state } = copy;
    if (pair.value === null) return noted(this.say("picture-copy-none", { key: this.name("key", pair.key) }), "");
    return noted(this.pair(pair), this.say(state === "outdated" ? "picture-outdated" : `picture-copy-${state}`));
  }

  say(id: MessageId, params?: Message["params"]): string {
    if (params !== undefined) return render({ id, params }, this.language);
    if (!this.known.has(id)) this.known.set(id, render({ id, params: {} }, this.language));
    return this.known.get(id) as string;
  }

  /** Translates a name if there is a word for it: a user's design may have roles of its own. */
  word(subject: "role" | "move" | "op" | "code", name: string): string {
    const id = `picture-${subject}-${name}`;
    const word = isMessageId(id) ? this.say(id) : name;
    return subject === "role" ? word : this.spell(word);
  }

  private spell(code: string): string {
    if (this.unnamed.hidesCodes !== true) return code;
    const id = `picture-errno-${code}`;
    return isMessageId(id) ? this.say(id) : code.replaceAll("-", " ");
  }

  /** @param active as in `NodeScene.faults` */
  fault(active: string): string {
    const [kind = "", program] = active.split(/ (.*)/s);
    return kind === "wipe" ? this.say("picture-wiped") : this.spell(labelFault(kind, program, this.language));
  }

  value(value: string | null | undefined): string {
    const when = this.unnamed.values?.get(value);
    if (when !== undefined) return this.say(`told-value-${when}`, { key: this.say("told-value") });
    return typeof value === "string" ? this.name("value", value) : this.say("picture-nothing");
  }

  /** "x = 1", or "older x" if the value has no plain name. */
  pair({ key, value }: Pair, equals = " = "): string {
    const [plain, when] = [this.name("key", key), this.unnamed.values?.get(value)];
    return when === undefined ? plain + equals + this.value(value) : this.say(`told-value-${when}`, { key: plain });
  }

  shortPair(pair: Pair): string {
    return this.pair(pair, "=");
  }

  /** "t2" or "e2". */
  shortTerm(term: number | undefined, isEpoch: boolean): string {
    return term === undefined ? "" : isEpoch ? `e${rankEpoch(term, this.unnamed.epochs)}` : `t${term}`;
  }

  /** "side B: 3 of 5, 2 working". */
  side(sides: readonly SideScene[], place: number): string {
    const { hosts, working, isComplete } = sides[place] as SideScene;
    const all = sides.flatMap((side) => side.hosts).length;
    const id = `picture-side${isComplete ? "" : "-cut"}${working < hosts.length ? "-down" : ""}` as const;
    return this.say(id, { name: String.fromCodePoint(65 + place), count: hosts.length, all, working });
  }

  vote({ vote, ballots }: StoreScene): string {
    if (ballots !== undefined) return this.say("picture-ballots", ballots);
    return vote === undefined ? "" : this.say("picture-voted", { host: vote });
  }

  refusal({ client, code }: RefusalScene): string {
    return this.say(code === "" ? "picture-refused" : "picture-refused-with", {
      client: this.name("client", client),
      code: this.word("code", code),
    });
  }

  request({ id, isRepeated }: LoggedRequest): { readonly name: string; readonly note: string } {
    return {
      name: this.say("picture-request-id", { id }),
      note: this.say(isRepeated ? "picture-request-repeated" : "picture-request-applied"),
    };
  }

  fenced({ kind, term, receiverTerm }: FencedMessage): string {
    return this.say(`picture-fenced-${kind}`, { term, receiverTerm });
  }

  /** "group 1 · leader · term 2". */
  member(store: StoreScene): string {
    const { group = 0, role, isClosed } = store;
    const closed = isClosed ? this.say("picture-legend-closed") : "";
    return [this.say("picture-group", { group }), this.word("role", role), this.term(store), closed]
      .filter(Boolean)
      .join(" · ");
  }

  timeLeft(left: number): string {
    if (left >= SECOND) return this.say("picture-seconds", { count: (left / SECOND).toFixed(1) });
    return this.say("picture-milliseconds", { count: String(Math.ceil(left / MILLISECOND)) });
  }

  /** @param now the true time */
  timer({ host, group, kind, ends }: TimerScene, now: number): string {
    const owner = group === undefined ? host : this.say("picture-member", { host, group });
    if (ends <= now) return this.say(`picture-says-${kind}-over`, { owner });
    return this.say(`picture-says-${kind}`, { owner, left: this.timeLeft(ends - now) });
  }

  /** Names a message. A client's request and its refusal get the words that the client's card has. */
  message({ data }: TraceRecord): string {
    const { name, outcome, detail, packet } = data;
    if (packet === "rst") return this.say("picture-reset");
    const own = {
      ...(typeof name === "string" && { name: this.keysIn(name).replace(/^\S+(?= )/, (op) => this.word("op", op)) }),
      ...(outcome === "refused" && typeof detail === "string" && { detail: this.word("code", detail) }),
    };
    return messageName({ ...data, ...own }, this.language);
  }

  /** "leader · term 2", "leader t2", or why the node does nothing. */
  standing({ host, power, role, stores }: NodeScene, form: "long" | "short" = "long"): string {
    if (power !== "on") return this.say(`picture-power-${power}`);
    const [store] = stores;
    if (isService(host)) return this.say("picture-service");
    if (store?.group !== undefined) return "";
    const short = this.shortTerm(store?.term, EPOCH_ROLES.has(role));
    if (form === "short") return `${this.word("role", role)} ${short}`.trim();
    return [this.word("role", role), this.term(store)].filter(Boolean).join(" · ");
  }

  term(store: StoreScene | undefined): string {
    if (store?.term === undefined) return "";
    if (!EPOCH_ROLES.has(store.role)) return this.say("picture-term", { term: store.term });
    return this.say("picture-epoch", { term: rankEpoch(store.term, this.unnamed.epochs) });
  }

  cell({ index, term, state, committed, acknowledged, replaces, pairs }: CellScene): string | undefined {
    if (state === "absent" || state === "trimmed") return undefined;
    const states = [
      ...pairs.slice(0, 3).map((pair) => this.pair(pair)),
      this.say(`picture-cell-${state}`),
      ...(state === "lost" ? [] : [this.say(committed ? "picture-cell-committed" : "picture-cell-uncommitted")]),
      ...(acknowledged === undefined ? [] : [this.say(`picture-${acknowledged ? "" : "un"}acknowledged`)]),
      ...(replaces ? [this.say("picture-replaces")] : []),
    ].join(", ");
    if (term === undefined) return this.say("picture-says-entry", { index, state: states });
    return this.say("picture-says-entry-of-term", { index, term: rankEpoch(term, this.unnamed.epochs), state: states });
  }

  /** "write x = 3 ✔", "read x → 1", "read x ✘ timeout". */
  operation(operation: OperationScene): string {
    const { op, call, key, value, reads, outcome, code } = operation;
    const input =
      isWrite(operation) && resultOf(operation) !== null && this.unnamed.values?.has(resultOf(operation)) !== true
        ? ` = ${this.value(resultOf(operation))}`
        : shownOperation(op).isAddition === true
          ? ` +${value}`
          : "";
    const asked = call ?? `${this.word("op", op)} ${this.keysIn(key)}${input}`;
    if (outcome === "waiting") return `${asked} …`;
    const hasResult = reads || (call !== undefined && value !== undefined);
    if (outcome === "ok") return hasResult ? `${asked} → ${this.value(value)}` : `${asked} ✔`;
    return `${asked} ${outcome === "failed" ? "✘" : "?"} ${this.word("code", code ?? "")}`;
  }

  /** Describes a scene for screen readers, with a sentence for each machine. */
  scene({ nodes, disks, clients, sides: all, cuts, ranges }: Scene): string[] {
    const sides = all.map(({ hosts }) => hosts);
    const list = (hosts: readonly string[]): string => hosts.join(", ");
    const isApart = (from: string, to: string): boolean =>
      sides.some((side) => side.includes(from) && !side.includes(to)) &&
      sides.flat().includes(to) &&
      cuts.some((back) => back.from === to && back.to === from);
    return [
      ...(sides.length > 1 ? sides : []).map((hosts, place) =>
        this.say("picture-says-side", { side: this.side(all, place), hosts: list(hosts) }),
      ),
      ...cuts
        .filter(({ from, to }) => !isApart(from, to))
        .map((cut) =>
          this.say("picture-says-cut", { from: this.name("client", cut.from), to: this.name("client", cut.to) }),
        ),
      ...nodes.map((node) => {
        const fields = node.stores.length === 0 ? node.fields.map(([name, value]) => `${name} = ${value}`) : [];
        const faults = [
          ...[...new Set(node.faults)].map((fault) => this.fault(fault)),
          ...node.refusals.map((each) => this.refusal(each)),
        ];
        const data =
          node.copies?.map((copy) => Object.values(this.copy(copy)).join(" ")) ??
          node.stores.flatMap((store) => this.store(store, valuesOf(store, { nodes })));
        return `${node.host}: ${[this.standing(node), ...faults, ...fields, ...data].filter(Boolean).join("; ")}`;
      }),
      ...disks.map(({ host, files }) => {
        const told = files.map(({ path, state, holders, readers }) =>
          list([
            path,
            ...(state === "gone" ? [this.say("picture-deleted")] : []),
            ...(holders.length > 0 ? [this.say("picture-says-held", { hosts: list(holders) })] : []),
            ...(readers.length > 0 ? [this.say("picture-says-read", { hosts: list(readers) })] : []),
          ]),
        );
        return `${host}: ${told.join("; ")}`;
      }),
      ...ranges.flatMap(({ from, group, move, isOrdered, keys }) => [
        this.say(isOrdered ? "picture-says-range" : "picture-says-hashes", { from, group }),
        ...(keys.length > 0 ? [this.say("picture-says-keys", { keys: list(keys) })] : []),
        ...(move ? [this.say("picture-says-move", { group: move.to, phase: this.word("move", move.phase) })] : []),
      ]),
      ...clients.flatMap(({ host, operation }) =>
        operation ? [`${this.name("client", host)}: ${this.operation(operation)}`] : [],
      ),
    ];
  }

  private store(store: StoreScene, values: readonly ValueScene[]): string[] {
    const { group, memory, log = [], tables } = store;
    return [
      group === undefined ? "" : this.member(store),
      this.vote(store),
      ...(values.length > 0 ? values : memory.slice(0, 3)).map(
        (each) => this.pair(each) + (each.outdated ? ` (${this.say("picture-outdated")})` : ""),
      ),
      ...log.slice(0, 6).map((cell) => this.cell(cell) ?? ""),
      ...tables
        .filter(({ state }, place) => state !== "live" || place < 4)
        .map(({ number, level, state }) =>
          this.say("picture-says-table", { number, level, state: this.say(`picture-table-${state}`) }),
        ),
    ];
  }
}

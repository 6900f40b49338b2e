import type { Plan } from "../../runs/plans/plan.ts";
import { runPlanOn, type RunPlanOptions } from "../../runs/run.ts";
import type { Topology } from "../../topologies/definition/topology.ts";
import { shortened } from "../../messages/format.ts";
import { printable } from "../../messages/printable.ts";

/**
 * A bug may first change only what a node keeps to itself, such as a lock. As long as two runs take the same steps, the
 * objects that the nodes' states lead to can be compared field by field.
 */

/** What the nodes hold after one step of a run. */
export interface Memory {
  readonly time: number;
  /** For each node, the values by their paths, the shortest path first. */
  readonly nodes: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

export interface MemoryDifference {
  readonly host: string;
  readonly path: string;
  readonly own: string;
  readonly twin: string;
}

/** Runs a plan up to a kernel event. @returns undefined if the run ends before it */
export async function memoryAt(
  topology: Topology,
  plan: Plan,
  step: number,
  options: RunPlanOptions,
): Promise<Memory | undefined> {
  let memory: Memory | undefined;
  await runPlanOn(topology, plan, {
    ...options,
    answersOnly: true,
    maxEvents: step + 1,
    onStep: (inspect, time, _ran, event) => {
      if (event === step)
        memory = { time, nodes: new Map([...inspect()].map(([host, state]) => [host, valuesIn(state)])) };
    },
  });
  return memory;
}

const MAX_OBJECTS = 20_000;
/** Fields with these names are not followed. They lead into the simulator, and from there to other nodes. */
const OUTSIDE = /^(host|kernel|fs|net|network|clock|simulation|incarnation)$/;

/** Reads only stored fields: a getter is code of the design, and might change something. */
function valuesIn(state: object): Map<string, string> {
  const values = new Map<string, string>();
  const paths = new Map<object, string>([[state, ""]]);
  for (const [object, path] of paths) {
    for (const [name, value] of membersOf(object)) {
      const place = path === "" ? name : `${path}.${name}`;
      if (typeof value !== "object" || value === null) {
        if (typeof value !== "function") values.set(place, String(value));
        continue;
      }
      values.set(place, "{…}");
      const isOpaque = OUTSIDE.test(name) || value instanceof Error || ArrayBuffer.isView(value);
      if (!isOpaque && !paths.has(value) && paths.size < MAX_OBJECTS) paths.set(value, place);
    }
  }
  return values;
}

function membersOf(object: object): (readonly [string, unknown])[] {
  if (object instanceof Set) return [["size", object.size]];
  if (object instanceof Map) {
    const named = [...(object as Map<unknown, unknown>)].filter(([name]) => typeof name !== "object");
    return [["size", object.size], ...named.map(([name, value]) => [String(name), value] as const)];
  }
  const fields = Object.entries(Object.getOwnPropertyDescriptors(object));
  return fields.flatMap(([name, field]) => ("value" in field ? [[name, field.value] as const] : []));
}

/** The most differences that are shown. */
const MAX_DIFFERENCES = 4;

/** A digest says that something differs, but not what: it is a long hexadecimal text, or a word of 32 random bits. */
function isDigest(path: string, values: readonly string[]): boolean {
  const isWord = (value: string): boolean => /^-?\d{7,10}$/.test(value) && Number(value) % 1000 !== 0;
  const isHex = (value: string): boolean => /^(?=.*[a-f])[\da-f]{8,}$/.test(value);
  return /digest|hash|checksum|crc/i.test(path) || values.every(isWord) || values.every(isHex);
}

/**
 * Lists the fields that both runs have, with other values, and the first member that only one has in a list or a map.
 * Digests are listed only if nothing else differs.
 *
 * @param first the node whose fields come first
 */
export function memoryDifferences(one: Memory, other: Memory, first: string | undefined): MemoryDifference[] {
  if (one.time !== other.time) return [];
  const all = [...one.nodes].flatMap(([host, values]) => {
    const others = other.nodes.get(host) ?? values;
    return [...values].flatMap(([path, own]) => {
      const twin = others.get(path) ?? own;
      return twin === own ? [] : { host, path, own, twin };
    });
  });
  const wishes: ((each: MemoryDifference) => boolean)[] = [
    ({ path, own, twin }) => !isDigest(path, [own, twin]),
    ({ host }) => host === first,
  ];
  const isSize = ({ path }: MemoryDifference): number => Number(SIZE.test(path));
  // The sizes of lists and maps come first, because an extra member says more than a counter that differs.
  return wishes
    .reduce((left, wish) => (left.some(wish) ? left.filter(wish) : left), all)
    .toSorted((a, b) => isSize(b) - isSize(a))
    .slice(0, MAX_DIFFERENCES)
    .flatMap((each) => [each, ...extraMember(each, one.nodes.get(each.host), other.nodes.get(each.host))])
    .slice(0, MAX_DIFFERENCES)
    .map(({ host, path, own, twin }) => ({ host, path: printable(path), own: textOf(own), twin: textOf(twin) }));
}

type Values = ReadonlyMap<string, string>;

const SIZE = /^(.+)\.(length|size)$/;

/** Spells out the first member that only one run has in a list or a map whose sizes differ. */
function extraMember(
  { host, path: size }: MemoryDifference,
  own: Values | undefined,
  twin: Values | undefined,
): MemoryDifference[] {
  const list = SIZE.exec(size)?.[1];
  if (list === undefined || own === undefined || twin === undefined) return [];
  const [longer, shorter] = Number(own.get(size)) > Number(twin.get(size)) ? [own, twin] : [twin, own];
  const partsOf = (path: string): string[] =>
    [...longer.keys()].filter((each) => each.startsWith(`${path}.`) && !each.includes(".", path.length + 1));
  const path = partsOf(list).find((each) => !shorter.has(each));
  if (path === undefined) return [];
  const parts = partsOf(path).flatMap((each) => (each.endsWith(".length") ? [] : (longer.get(each) ?? [])));
  const text = parts.length === 0 ? (longer.get(path) ?? "") : `(${parts.join(", ")})`;
  return [{ host, path, own: longer === own ? text : "", twin: longer === own ? "" : text }];
}

function textOf(value: string): string {
  return value === "undefined" || value === "" ? "–" : printable(shortened(value));
}

import { basename, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import * as v from "valibot";
import { checkKeys } from "../../host/check-keys.ts";
import { defaultName, fieldsOf, type MessageName, type SentMessage } from "../../host/message-name.ts";
import { warnings } from "../../host/warnings.ts";
import { DEFAULT_PROMISES, LEADERLESS_ROLES, ROLES, type Design } from "../../topologies/design.ts";
import { COMMON_FAULTS, tolerates, type FaultKind } from "../../topologies/fault-model.ts";
import type { ClusterConfig, ProgramRun, RoleRule, SharedMount } from "../../topologies/topology.ts";
import { loadProgram } from "./load-program.ts";
import { PORTS } from "./maelstrom-node.ts";
import { CLIENT_ID, excerpt } from "./maelstrom.ts";
import { ProgramThread } from "./program-thread.ts";
import { WasiRun } from "./wasi-run.ts";

/** A value, or a function that derives it from the cluster of a plan. */
type PerCluster<Value> = Value | ((config: ClusterConfig) => Value);

/** The options of {@link wasiDesign}. The fields taken from `Design` have the same meaning as in any design. */
export interface WasiOptions extends Pick<
  Design,
  "summary" | "promises" | "faultModel" | "route" | "cores" | "fileSystem"
> {
  /** The number of nodes, whose ids are "n0", "n1" and so on, or the ids themselves. Default: as the scenario says. */
  readonly nodes?: number | readonly string[];
  readonly args?: PerCluster<readonly string[]>;
  readonly env?: PerCluster<Readonly<Record<string, string>>>;
  /**
   * The program's disk: "local" (the default) gives each node its own disk, and "shared" gives all nodes the
   * same disk. "none" is for in-memory programs: it leaves kills and power losses out of the default faults.
   */
  readonly disk?: "local" | "shared" | "none";
  /** Where the program finds its disk. Default: "/data". With "/", the name "data" is like any other. */
  readonly mountPoint?: string;
  /** The mount options of the shared disk. */
  readonly mount?: SharedMount;
  /** "any" (the default): clients ask any node. "first": clients treat the first node as a fixed primary. */
  readonly clients?: "any" | "first";
  /**
   * The requests that the program knows. Default: "read", "write" and "cas". "scan" needs `strings`, and "txn" is an
   * atomic batch of appends and reads.
   */
  readonly operations?: readonly ("read" | "write" | "cas" | "delete" | "scan" | "txn")[];
  /** Whether keys and values are the scenario's texts, in their full length. By default they are small integers. */
  readonly strings?: boolean;
}

const LIN_KV = ["read", "write", "cas"] as const;
const OPERATIONS = [...LIN_KV, "delete", "scan", "txn"] as const;
/** Each node takes a thread of the real machine. */
const MAX_NODES = 25;
const nodeCount = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(MAX_NODES));
const nodeIds = v.pipe(
  v.array(v.string()),
  v.check(
    (ids) => v.is(nodeCount, ids.length) && new Set(ids).size === ids.length && !ids.some((id) => CLIENT_ID.test(id)),
  ),
);
const variables = v.pipe(
  v.custom((env) => !Array.isArray(env)),
  v.record(v.string(), v.string()),
);

/** What each option must be. The fields of a design are checked when it is loaded. */
const OPTIONS: Readonly<Record<keyof WasiOptions, readonly [v.GenericSchema, string] | undefined>> = {
  nodes: [v.union([nodeCount, nodeIds]), `a number from 1 to ${MAX_NODES}, or as many different ids such as "n1"`],
  args: [v.union([v.function(), v.array(v.string())]), "a list of strings"],
  env: [v.union([v.function(), variables]), "an object whose values are strings"],
  disk: [v.picklist(["local", "shared", "none"]), '"local", "shared" or "none"'],
  mountPoint: [
    v.pipe(v.string(), v.regex(/^\/$|^(\/(?!\.\.?(\/|$))[^/]+)+$/)),
    'an absolute path such as "/var/lib/store"',
  ],
  clients: [v.picklist(["any", "first"]), '"any" or "first"'],
  operations: [
    v.array(v.picklist(OPERATIONS)),
    'a list of "read", "write", "cas", "delete", "scan" and "txn" (an atomic batch)',
  ],
  strings: [v.boolean(), "true or false"],

  mount: undefined,
  summary: undefined,
  promises: undefined,
  faultModel: undefined,
  route: undefined,
  cores: undefined,
  fileSystem: undefined,
};

/** A fault aimed at a role strikes the node with that role, or any node while no node reports that it leads. */
const OPTIONAL_ROLES = ROLES.map((rule, index): RoleRule => ({
  ...rule,
  holders(nodes) {
    const isLed = [...nodes.values()].some(({ role }) => role === "leader" || role === "primary");
    return (isLed ? rule : (LEADERLESS_ROLES[index] as RoleRule)).holders(nodes);
  },
}));

/**
 * Makes a design of a program that is compiled for WASI preview 1 and speaks Maelstrom's protocol for lin-kv.
 *
 * @param file a URL such as `new URL("./store.wasm", import.meta.url)`, or a path from the working directory
 * @throws TypeError for a wrong option, and an Error if the file is no such program
 */
export function wasiDesign(file: string | URL, options: WasiOptions = {}): Design {
  checkOptions(options);
  const {
    nodes,
    args = [],
    env = {},
    disk = "local",
    mount = {},
    mountPoint = "/data",
    clients = "any",
    strings = false,
    ...fields
  } = options;
  const { path, hash, module } = loadProgram(
    String(file).startsWith("file:") ? fileURLToPath(file) : resolve(String(file)),
  );
  const [name, mounted] = [basename(path), disk === "shared" ? "shared" : "local"] as const;
  const sharedDisk = disk === "shared" && mount.posix !== true ? "disk" : undefined;
  const listNodes = ({ replicas }: ClusterConfig): readonly string[] =>
    typeof nodes === "object" ? nodes : Array.from({ length: nodes ?? replicas + 1 }, (_, index) => `n${index}`);
  // Maelstrom's network never duplicates a message, so a correct program may apply a forwarded write each time it
  // arrives.
  const spared: FaultKind[] = disk === "none" ? ["duplication", "kill", "power-loss"] : ["duplication"];
  const onMemoryLost = (): void => {
    if (disk !== "none" && fields.faultModel === undefined)
      warnings.add({ kind: "memory-only", where: name, key: disk });
  };

  async function open(config: ClusterConfig): Promise<ProgramRun> {
    const given = {
      args: typeof args === "function" ? args(config) : args,
      env: typeof env === "function" ? env(config) : env,
    };
    checkOptions(given);
    // The program is not told the name of its file, so that renaming the file changes no run.
    const command = {
      module,
      mountPoint,
      args: ["node", ...given.args],
      env: Object.entries(given.env).map((pair) => pair.join("=")),
    };
    const ids = listNodes(config);
    const primary = clients === "first" || ids.length === 1 ? ids[0] : undefined;
    const threads = await Promise.all(ids.map(() => ProgramThread.acquire()));
    return new WasiRun({ name, command, nodes: ids, primary, mount: mounted, strings, onMemoryLost }, threads);
  }

  return {
    ...fields,
    promises: fields.promises ?? [...DEFAULT_PROMISES, { property: "reads-answered", unless: "faults" }],
    faultModel: fields.faultModel ?? tolerates(...COMMON_FAULTS.filter((kind) => !spared.includes(kind))),
    operations: fields.operations ?? LIN_KV,
    leaderless: clients === "any",
    roles: (clients === "any" ? OPTIONAL_ROLES : ROLES).map((rule) =>
      rule.role === "disk" && sharedDisk !== undefined ? { ...rule, holders: () => [sharedDisk] } : rule,
    ),
    wasiProgram: { path, hash, open },
    place: (config) => ({
      nodes: listNodes(config).map((id) => ({ name: id, mounts: [mounted] })),
      sharedDisk,
      mount,
    }),
    nameMessage,
    startNode() {
      throw new Error(`${name} runs only in the simulator`);
    },
  };
}

function checkOptions(options: WasiOptions): void {
  const synonyms = {
    replicas: "nodes",
    faults: "faultModel",
    arguments: "args",
    variables: "env",
    shared: "disk",
    leaderless: "clients",
  };
  checkKeys("wasiDesign", options, OPTIONS, { strict: true, synonyms });
  for (const [option, value] of Object.entries(options)) {
    const [schema = v.unknown(), expected = ""] = OPTIONS[option as keyof WasiOptions] ?? [];
    if (value !== undefined && !v.is(schema, value)) throw new TypeError(`wasiDesign: '${option}' must be ${expected}`);
  }
  if (options.operations?.includes("scan") === true && options.strings !== true)
    throw new TypeError(`wasiDesign: "scan" needs strings: true, because numbered keys have another order`);
  if (options.mount === undefined) return;
  if (options.disk !== "shared") throw new TypeError(`wasiDesign: 'mount' needs disk: "shared"`);
  checkKeys(
    "wasiDesign: mount",
    options.mount,
    { attributeCache: 0, lookupCache: 0, export: 0, posix: 0 },
    { strict: true },
  );
}

function nameMessage({ port, value, request }: SentMessage): MessageName | undefined {
  if (port !== PORTS.datagrams && port !== PORTS.longMessages) return undefined;
  const named = defaultName({ value: fieldsOf(value)["body"], request });
  return named && { ...named, name: excerpt(named.name, 60) };
}

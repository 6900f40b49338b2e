import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import * as v from "valibot";
import { CONSISTENCY_ALIASES, CONSISTENCY_MODELS } from "../checkers/transactions/consistency-model.ts";
import { warnings } from "../host/warnings.ts";
import { similarNames } from "../host/similar-names.ts";
import { MILLISECOND } from "../host/time.ts";
import { supportedWorkloads } from "../runs/plans/supported-operations.ts";
import { ownTopologies } from "../scenarios/definition/own-topologies.ts";
import { completeTopology, type Design } from "../topologies/definition/design.ts";
import { FAULT_KINDS, type FaultModel } from "../topologies/definition/fault-model.ts";
import type { MachineGroup } from "../topologies/definition/groups.ts";
import { OPERATION_NAMES } from "../topologies/operations/operation.ts";
import type { ModePromise } from "../topologies/definition/promises.ts";
import { NODES, SERVICES } from "../topologies/definition/placement.ts";
import type { OperatorAction, Topology } from "../topologies/definition/topology.ts";
import { isOwnDesign } from "../topologies/definition/family.ts";
import { isMessageId, type MessageId } from "../messages/english.ts";
import { didYouMean } from "../terminal/arguments.ts";
import { GUARD } from "../runs/design-guard.ts";
import { UserDesignGuard } from "./guard/user-design-guard.ts";
import { prepareRealIo } from "./guard/real-io.ts";
import { problemOfProtocol } from "./check-protocol.ts";
import { problemOfSettings } from "./check-settings.ts";
import { importSettings } from "./import-module.ts";
import { loadProblem } from "./load-problem.ts";
import { misspeltFields } from "./misspelt-fields.ts";
import { problemOfOtherCopy } from "./other-copy.ts";
import { MessageError, text, UsageError, type Sentence, type Text } from "../terminal/usage-error.ts";
import { wasiDesign } from "../programs/server/maelstrom/wasi-design.ts";
import { fieldsOf } from "../host/message-name.ts";
import { realProgramOf } from "../topologies/definition/real-program.ts";
import { refuseOutputAsInput } from "../files/command-outputs.ts";
import { KeptSetUps } from "./kept-set-ups.ts";
import { withoutChanges } from "../topologies/definition/variant-name.ts";

/** The modules that this thread has loaded, by their path as typed. */
const loaded = new Map<string, Promise<void>>();

/**
 * Makes a user's design available under the path of its module, as typed. Does nothing for the name of a design of this
 * build.
 *
 * @throws UsageError if the module cannot be loaded or its default export is not a design
 */
export function loadTopology(name: string): Promise<void> {
  const word = withoutChanges(name);
  if (!isOwnDesign(word)) return Promise.resolve();
  const loading = loaded.get(word) ?? load(word);
  loaded.set(word, loading);
  return loading;
}

async function load(word: string): Promise<void> {
  const path = resolve(word);
  const found = await stat(path).catch(() => undefined);
  if (found?.isFile() !== true) {
    const reason = text(found === undefined ? "file-missing" : "scenario-not-file");
    throw refused(word, reason, text("scenario-looked-for", { path }));
  }
  const isProgram = /\.wasm$/i.test(path);
  prepareRealIo();
  let exported: unknown;
  try {
    exported = isProgram ? wasiDesign(path) : (await importSettings(path))["default"];
  } catch (error) {
    // A refused program has its own remedy, and its module may well be a complete design.
    const hints = isProgram ? [text("wasi-hint")] : error instanceof MessageError ? [] : [HINT];
    throw refused(word, loadProblem(path, error), ...hints);
  }
  const topology = checkedTopology(word, exported);
  const { modules = [], others = [] } = realProgramOf(topology) ?? {};
  for (const file of [...modules, ...others.flatMap(({ files }) => files)]) refuseOutputAsInput(file);
  const ofCopy = realProgramOf(topology) && problemOfOtherCopy(path);
  if (ofCopy !== undefined) throw refused(word, ofCopy);
  ownTopologies.add(word, topology);
}

/**
 * Checks a user's design and gives it its defaults.
 *
 * @param word becomes its id
 * @throws UsageError if it is not a design
 */
export function checkedTopology(word: string, exported: unknown): Topology {
  const parsed = v.safeParse(topologySchema, exported);
  if (!parsed.success) {
    const isOfWorkload = parsed.issues.some(({ message }) => /^topology-(operation|workload)$/.test(message));
    throw refused(word, parsed.issues.map(problemOf).reduce(both), isOfWorkload ? WORKLOAD_HINT : HINT);
  }
  const mistyped = mistypedFields(word, parsed.output, exported as object);
  if (mistyped.length > 0) throw refused(word, mistyped.reduce(both), HINT);
  const design = exported as Design;
  const ofSettings = problemOfSettings(design.settings);
  if (ofSettings !== undefined) throw refused(word, ofSettings, text("topology-settings-hint"));
  if (design.startNode === undefined && typeof design.serve !== "function") {
    throw refused(word, text("topology-no-node"), HINT);
  }
  if (design.connect === undefined && design.route !== undefined && typeof design.route !== "function") {
    throw refused(word, text("topology-function", { place: "route" }), HINT);
  }
  if (design.leaderless === true && design.failover === true) throw refused(word, text("topology-leaderless"), HINT);
  if (design.workload !== undefined && design.operations !== undefined)
    throw refused(word, text("topology-two-workloads"), WORKLOAD_HINT);
  const topology = completeTopology(design);
  const ofProtocol = problemOfProtocol(topology);
  if (ofProtocol !== undefined) throw refused(word, ofProtocol, text("topology-protocol-hint"));
  warnOfShortDurations(word, topology);
  const program = realProgramOf(topology);
  const setUps = new KeptSetUps(topology, loaded.has(word));
  return Object.defineProperties(topology, {
    ...(program && { wasiProgram: { value: { ...program, keepSetUp: setUps.find.bind(setUps) }, enumerable: true } }),
    id: { value: word, enumerable: true },
    [GUARD]: { value: new UserDesignGuard(topology), enumerable: true },
    cores: { value: withHostCheck(word, topology), enumerable: true },
  });
}

function warnOfShortDurations(word: string, { promises }: Topology): void {
  for (const each of promises) {
    const [field, value] = "within" in each ? ["within", each.within] : ["bound", "bound" in each ? each.bound : 0];
    if (value > 0 && value < MILLISECOND)
      warnings.add({ kind: "short-duration", where: `${word}: ${each.property}.${field}`, key: String(value) });
  }
}

/** Makes `cores` warn of hosts that do not exist. Its answer depends on the nodes' states, so only a run can tell. */
function withHostCheck(word: string, topology: Topology): Topology["cores"] {
  const coresOf = topology.cores.bind(topology);
  return (config, ...states) => {
    const cores = coresOf(config, ...states);
    const { nodes, sharedDisk = [] } = topology.place(config);
    const known = nodes.map(({ name }) => name).concat(sharedDisk, topology.services ?? []);
    for (const key of cores.flat())
      if (!known.includes(key)) warnings.add({ kind: "unknown-host", where: `${word}: cores`, key, known });
    return cores;
  };
}

const HINT = text("topology-hint");
const WORKLOAD_HINT = text("topology-workload-hint");

function refused(path: string, reason: Text, ...hints: Sentence[]): UsageError {
  return new UsageError(text("topology-file", { path }, { reason }), ...hints);
}

function both(first: Sentence, second: Sentence): Sentence {
  return text("two-problems", {}, { first, second });
}

/** All fields of a design. With a mistyped one, the default would silently take its place. */
const DESIGN_FIELDS: Readonly<Record<keyof Design, 0>> = {
  id: 0,
  summary: 0,
  promises: 0,
  operations: 0,
  workload: 0,
  ordersAllWrites: 0,
  faultModel: 0,
  protocol: 0,
  groups: 0,
  settings: 0,
  opensEngine: 0,
  roles: 0,
  invariants: 0,
  tracesChanges: 0,
  actions: 0,
  complexity: 0,
  services: 0,
  failover: 0,
  leaderless: 0,
  orderedDelivery: 0,
  fileSystem: 0,
  wasiProgram: 0,
  reportsRecovery: 0,
  place: 0,
  copies: 0,
  cores: 0,
  electorates: 0,
  takeover: 0,
  startNode: 0,
  serve: 0,
  connect: 0,
  route: 0,
  onCall: 0,
  survey: 0,
  leftovers: 0,
  idlePackets: 0,
  nameMessage: 0,
  decodeMessage: 0,
  showObjects: 0,
  isIdempotent: 0,
};

const ACTION_FIELDS: Readonly<Record<keyof OperatorAction, 0>> = {
  name: 0,
  description: 0,
  members: 0,
  losesData: 0,
  effect: 0,
  refusals: 0,
  completedBy: 0,
  run: 0,
};

const GROUP_FIELDS: Readonly<Record<keyof MachineGroup, 0>> = { count: 0, faultModel: 0, start: 0 };

const FAULT_MODEL_FIELDS: Readonly<Record<keyof FaultModel, 0>> = {
  within: 0,
  keepsRunning: 0,
  allows: 0,
  vitalDisks: 0,
  groups: 0,
};

/** The short forms of fields. A design that has the long form may use these names, and similar ones, for itself. */
const SHORT_FORMS: Readonly<Record<string, string>> = { serve: "startNode", route: "connect" };

/** Finds fields that would silently have no effect. */
function mistypedFields(word: string, parsed: v.InferOutput<typeof topologySchema>, design: object): Sentence[] {
  const { promises = [], roles = [], actions = [], groups = {}, faultModel } = parsed;
  // An unknown name that resembles a field which the design also has may be intentional, such as `placement` beside
  // `place`. But it may be a misspelt override of a field copied with `...`, so it gets a warning.
  const isOwn = (field: string): boolean =>
    similarNames(field, Object.keys(DESIGN_FIELDS)).some(
      (meant) => (SHORT_FORMS[meant] ?? meant) in design || meant in design,
    );
  const known = Object.keys(DESIGN_FIELDS);
  for (const key of Object.keys(design))
    if (!known.includes(key) && isOwn(key)) warnings.add({ kind: "ignored-key", where: word, key, known });
  const others = Object.fromEntries(Object.keys(design).flatMap((field) => (isOwn(field) ? [] : [[field, 0]])));
  return [
    ...misspeltFields(word, others, DESIGN_FIELDS, { synonyms: { faults: "faultModel", guarantees: "promises" } }),
    ...promises.flatMap((each) =>
      misspeltFields(`${word}: promises`, each, ["property", ...Object.keys(FIELDS[each.property])]),
    ),
    ...roles.flatMap((each) => misspeltFields(`${word}: roles`, each, ["role", "holders", "whenVacant"])),
    ...actions.flatMap((each) => misspeltFields(`${word}: actions`, each, ACTION_FIELDS)),
    ...misspeltFields(`${word}: faultModel`, faultModel, FAULT_MODEL_FIELDS),
    ...Object.entries(groups).flatMap(([name, group]) => [
      ...misspeltFields(`${word}: groups.${name}`, group, GROUP_FIELDS, { synonyms: { serve: "start" } }),
      ...misspeltFields(`${word}: groups.${name}.faultModel`, group.faultModel, FAULT_MODEL_FIELDS),
    ]),
  ];
}

/** Renders an issue, whose message is the id of a text or one of Valibot's own. */
function problemOf(issue: v.BaseIssue<unknown>): Sentence {
  const { message, expected, received, input, path } = issue;
  const place = v.getDotPath(issue) ?? "default export";
  // A missing field carries the message of the object that lacks it, or none.
  const lacked = path !== undefined && received === "undefined";
  if (lacked && (message === "topology-object" || message === "topology-group" || !isMessageId(message)))
    return text("scenario-missing", { place });
  if (!isMessageId(message)) return text("report-field", { place, expected: expected ?? "–", received });
  const problem = text(message, { place, input: String(input) });
  const known = NAMES.get(message);
  if (known === undefined) return problem;
  return text("scenario-remedy", {}, { problem, remedy: suggestName(String(input), known) });
}

function suggestName(given: string, known: readonly string[]): Sentence {
  // The promise that is spelt most like "serializable" is "linearizable", which means something else.
  if (known === PROPERTIES && LEVELS.includes(given)) return text("topology-level-as-promise", { level: given });
  return didYouMean(given, known)[0] ?? text("error-valid", { names: known.join(", ") });
}

const required = (id: MessageId): string => id;
const method = v.function(required("topology-function"));

const duration = v.pipe(v.number(required("topology-duration")), v.finite(), v.minValue(0));
const syncMode = v.picklist(["async", "semi", "full"]);
const LEVELS: readonly string[] = [...CONSISTENCY_MODELS, ...CONSISTENCY_ALIASES.keys()];
const oneOf = (...values: readonly string[]): v.GenericSchema => v.optional(v.picklist(values));

/**
 * The fields of each promise. With a mistyped value or without its duration, a promise would be weaker than it reads.
 */
const FIELDS: Readonly<Record<ModePromise["property"], v.ObjectEntries>> = {
  "reads-answered": { unless: oneOf("faults") },
  "values-written": {},
  linearizable: { of: oneOf("all", "primary"), between: oneOf("failovers"), unless: oneOf("async") },
  isolation: { level: v.picklist(LEVELS, required("topology-level")), of: oneOf("all", "primary") },
  durable: { except: oneOf("unreplicated-tail"), sync: v.optional(syncMode) },
  "loss-bounded": {
    bound: duration,
    faults: v.optional(v.array(v.picklist(FAULT_KINDS, required("topology-fault")), required("topology-list"))),
    unless: oneOf("delayed"),
  },
  "no-dirty-reads": { sync: v.optional(syncMode) },
  "session-reads": { positions: oneOf("exact") },
  "answered-by-primary": {},
  "fresh-as-asked": { unless: oneOf("suspend") },
  converges: { within: duration },
  progress: { within: duration },
  "serves-when-calm": { within: duration },
  "answers-in-time": { within: duration },
  "staleness-bounded": { bound: duration },
  "cleans-up": { within: duration },
  "sound-data-kept": {},
  "messages-understood": {},
  "version-current": { bound: duration },
  "acknowledged-readable": { bound: duration },
  "reads-whole": {},
  workload: { of: oneOf("all", "primary") },
};
const PROPERTIES = Object.keys(FIELDS) as ModePromise["property"][];

/** The valid names in a field, by the message about an unknown one. */
const NAMES = new Map<string, readonly string[]>([
  ["topology-promise", PROPERTIES],
  ["topology-level", LEVELS],
  ["topology-fault", FAULT_KINDS],
  ["topology-operation", OPERATION_NAMES],
]);

const longPromise = v.lazy((given) => {
  const property = v.picklist(PROPERTIES, required("topology-promise"));
  const named = v.safeParse(v.looseObject({ property }), given);
  return v.looseObject({ property, ...(named.success ? FIELDS[named.output.property] : {}) });
});

const promise = v.pipe(
  v.unknown(),
  v.transform((given) => (typeof given === "string" ? { property: given } : given)),
  longPromise,
);

const operations = v.pipe(
  v.array(v.picklist(OPERATION_NAMES, required("topology-operation")), required("topology-list")),
  v.check((names) => supportedWorkloads({ operations: names }).length > 0, required("topology-no-workload")),
);

const faultLimit = v.union([v.picklist(["any", "minority"]), v.number()], required("topology-fault-limit"));

/** @param hook checks the functions of the model */
function faultModelWith(hook: v.GenericSchema) {
  return v.looseObject(
    {
      within: v.map(v.picklist(FAULT_KINDS, required("topology-fault")), faultLimit),
      keepsRunning: v.optional(v.boolean()),
      allows: v.optional(hook),
      vitalDisks: v.optional(hook),
    },
    required("topology-fault-model"),
  );
}

const groupName = v.pipe(
  v.string(),
  v.check(
    (name) => /^[a-z]+(-[a-z]+)*$/.test(name) && name !== NODES && name !== "client",
    required("topology-group-name"),
  ),
);

const isMachineCount = (given: unknown): boolean =>
  Number.isInteger(given) && Number(given) >= 1 && Number(given) <= 100;

const machineGroup = v.looseObject(
  {
    count: v.custom(isMachineCount, required("topology-group-count")),
    start: method,
    faultModel: v.optional(faultModelWith(v.never(required("topology-group-hook")))),
  },
  required("topology-group"),
);

/**
 * Checks the fields that are given. A fault with a mistyped name would never be
 * injected, and the design would seem to survive it.
 */
const topologySchema = v.partial(
  v.object(
    {
      summary: v.string(required("topology-text")),
      promises: v.array(promise, required("topology-list")),
      operations: operations,
      workload: v.custom((given) => typeof fieldsOf(given)["judge"] === "function", required("topology-workload")),
      tracesChanges: v.boolean(),
      opensEngine: v.boolean(),
      leaderless: v.boolean(),
      orderedDelivery: v.boolean(),
      fileSystem: v.picklist(["posix", "ext4"]),
      reportsRecovery: v.boolean(),
      services: v.array(v.picklist(SERVICES), required("topology-list")),
      faultModel: faultModelWith(method),
      groups: v.pipe(
        v.custom((given) => !Array.isArray(given), required("topology-groups")),
        v.record(groupName, machineGroup, required("topology-groups")),
      ),
      roles: v.array(v.looseObject({ role: v.string(), holders: method }), required("topology-list")),
      invariants: v.array(v.looseObject({ name: v.string(), watch: method }), required("topology-list")),
      actions: v.array(v.looseObject({ name: v.string(), run: method }), required("topology-list")),
      place: method,
      cores: method,
      startNode: method,
      connect: method,
      nameMessage: method,
      decodeMessage: method,
      isIdempotent: method,
    },
    required("topology-object"),
  ),
);

import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import * as v from "valibot";
import { ownTopologies } from "../../scenarios/own-topologies.ts";
import { FAULT_KINDS } from "../../topologies/fault-model.ts";
import type { ModePromise } from "../../topologies/promises.ts";
import type { Topology } from "../../topologies/topology.ts";
import { isMessageId, type MessageId } from "../../report/messages/english.ts";
import { didYouMean } from "../terminal/arguments.ts";
import { importModule } from "./import-module.ts";
import { loadProblem } from "./load-problem.ts";
import { text, UsageError, type Sentence, type Text } from "../terminal/usage-error.ts";

/** The modules that this thread has loaded, by their path as typed. */
const loaded = new Map<string, Promise<void>>();

/** Returns whether a word names a module with a design, rather than a design of this build. */
export function isTopologyFile(word: string): boolean {
  return /[/\\]|\.[cm]?[jt]s$/i.test(word);
}

/**
 * Makes a user's design available under the path of its module, as typed. Does nothing for the name of a design of this
 * build.
 *
 * @throws UsageError if the module cannot be loaded or its default export is not a design
 */
export function loadTopology(word: string): Promise<void> {
  if (!isTopologyFile(word)) return Promise.resolve();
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
  let exported: unknown;
  try {
    exported = (await importModule(path))["default"];
  } catch (error) {
    throw refused(word, loadProblem(path, error), HINT);
  }
  const parsed = v.safeParse(topologySchema, exported);
  if (!parsed.success) {
    throw refused(word, parsed.issues.map(problemOf).reduce(both), HINT);
  }
  // Keep the exported object, since its methods may use private state, but let its path be its name.
  ownTopologies.add(word, Object.create(exported as Topology, { id: { value: word, enumerable: true } }) as Topology);
}

const HINT = text("topology-hint");

function refused(path: string, reason: Text, hint: Sentence): UsageError {
  return new UsageError(text("topology-file", { path }, { reason }), hint);
}

function both(first: Sentence, second: Sentence): Sentence {
  return text("two-problems", {}, { first, second });
}

/** Renders an issue, whose message is the id of a text or one of Valibot's own. */
function problemOf(issue: v.BaseIssue<unknown>): Sentence {
  const { message, expected, received, input, path } = issue;
  const place = v.getDotPath(issue) ?? "default export";
  // A missing field carries the message of the object that lacks it, or none.
  const lacked = path !== undefined && received === "undefined";
  if (lacked && (message === "topology-object" || !isMessageId(message))) return text("scenario-missing", { place });
  if (!isMessageId(message)) return text("report-field", { place, expected: expected ?? "–", received });
  const problem = text(message, { place, input: String(input) });
  const known = NAMES.get(message);
  if (known === undefined) return problem;
  const [remedy = text("error-valid", { names: known.join(", ") })] = didYouMean(String(input), known);
  return text("scenario-remedy", {}, { problem, remedy });
}

const required = (id: MessageId): string => id;
const method = v.function(required("topology-function"));

/** The field of each promise that holds a duration, if it has one. Without it, the promise would mean nothing. */
const DURATIONS: Readonly<Record<ModePromise["property"], "within" | "bound" | undefined>> = {
  "reads-answered": undefined,
  "values-written": undefined,
  linearizable: undefined,
  durable: undefined,
  "no-dirty-reads": undefined,
  "session-reads": undefined,
  "answered-by-primary": undefined,
  "fresh-as-asked": undefined,
  converges: "within",
  progress: "within",
  "serves-when-calm": "within",
  "answers-in-time": "within",
  "staleness-bounded": "bound",
  "cleans-up": "within",
  "sound-data-kept": undefined,
  "messages-understood": undefined,
  "version-current": "bound",
  "acknowledged-readable": "bound",
  "reads-whole": undefined,
};
const PROPERTIES = Object.keys(DURATIONS) as ModePromise["property"][];

/** The valid names in a field, by the message about an unknown one. */
const NAMES = new Map<string, readonly string[]>([
  ["topology-promise", PROPERTIES],
  ["topology-fault", FAULT_KINDS],
]);

const promise = v.lazy((given) => {
  const property = v.picklist(PROPERTIES, required("topology-promise"));
  const named = v.safeParse(v.looseObject({ property }), given);
  const duration = named.success ? DURATIONS[named.output.property] : undefined;
  return v.looseObject({ property, ...(duration === undefined ? {} : { [duration]: v.number() }) });
});

/**
 * Checks what every run needs. Valibot reports a missing field as one of the wrong type. A fault with a mistyped name would never be
 * injected, and the design would seem to survive it.
 */
const topologySchema = v.object(
  {
    summary: v.string(required("topology-text")),
    promises: v.array(promise, required("topology-list")),
    faultModel: v.looseObject(
      { within: v.map(v.picklist(FAULT_KINDS, required("topology-fault")), v.any()) },
      required("topology-fault-model"),
    ),
    roles: v.array(v.looseObject({ role: v.string(), holders: method }), required("topology-list")),
    invariants: v.array(v.looseObject({ name: v.string(), watch: method }), required("topology-list")),
    actions: v.array(v.looseObject({ name: v.string(), run: method }), required("topology-list")),
    place: method,
    cores: method,
    startNode: method,
    connect: method,
  },
  required("topology-object"),
);

import * as v from "valibot";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import type { CompiledProgram } from "../../../topologies/definition/compiled-program.ts";
import type { Design } from "../../../topologies/definition/design.ts";
import type { Program } from "../../program.ts";
import { GRACEFUL_STOP_RULE, resolveGracefulStop } from "../graceful-stop.ts";
import { loadProgram } from "../load-program.ts";
import { checkOptions, COMMON_RULES, createProgramDesign, type OptionRules } from "../program-design.ts";
import type { OtherPrograms } from "../run-programs.ts";
import type { ServerOptions, StartOptions, WorkloadServerOptions } from "./adapter.ts";
import { findMethods, listMethodNames, selectOptions } from "./adapter-methods.ts";
import { OPERATIONS_RULE } from "./client/client-options.ts";
import { describeUse, hashStartOptions } from "./command-lines.ts";
import { DATABASES_RULE, placeDatabases } from "./databases.ts";
import { checkInputOptions, takesInput } from "./input/input-options.ts";
import { nameServerMessage } from "./name-message.ts";
import { declareOperator, OPERATOR_RULES } from "./operator/operator-options.ts";
import { loadOtherPrograms, PROGRAM_RULES } from "./other-programs.ts";
import { ServerCluster } from "./server-cluster.ts";
import { START_RULES } from "./start-options.ts";

const METHOD = [v.function(), "a function"] as const;
const [PORT_SCHEMA, PORT_WORDS] = START_RULES.port;
const ADAPTER_RULES = {
  ...START_RULES,
  ...PROGRAM_RULES,
  ...OPERATOR_RULES,
  port: [v.union([PORT_SCHEMA, v.literal("stdin")]), `${PORT_WORDS}, or "stdin"`],
  operations: OPERATIONS_RULE,
  databases: DATABASES_RULE,
  version: [v.string(), 'a text such as "Redis 7.0.15"'],
  joins: [v.boolean(), "true or false"],
  shortValues: [v.boolean(), "true or false"],
  keepsConnections: [v.boolean(), "true or false"],
  preparedDisks: [v.boolean(), "true or false"],
  failedSync: [v.picklist(["marked-clean", "stays-dirty"]), '"marked-clean" or "stays-dirty"'],
  postgres: [
    v.strictObject({
      user: v.optional(v.string()),
      database: v.optional(v.string()),
      password: v.optional(v.string()),
    }),
    'an object such as { user: "app", database: "shop", password: "secret" }',
  ],
  gracefulStop: GRACEFUL_STOP_RULE,
  setup: METHOD,
  leads: METHOD,
  workload: undefined,
} as const;
const RULES: OptionRules<StartOptions> = { ...ADAPTER_RULES, ...COMMON_RULES };
const SYNONYMS = {
  get: "read",
  put: "write",
  set: "write",
  remove: "delete",
  init: "setup",
  onCall: "operator",
  config: "files",
  database: "databases",
  services: "databases",
  client: "clientProgram",
  upgrade: "upgradeFrom",
  downgrade: "rollback",
  shutdown: "gracefulStop",
  stopSignal: "gracefulStop",
};

/**
 * Makes a design of an ordinary server. One for Node is a file of JavaScript or TypeScript, or a package with a `bin`.
 * Any other is an executable for Linux, the result of `faultline build`, a `.py` file, a `.jar`, or `python3` or `java`
 * with the program in `args`.
 *
 * @param file a URL such as `new URL("./store.wasm", import.meta.url)`, a path from the working directory, or a name on the PATH
 * @throws TypeError for a wrong option, and an Error if the file is no such program
 */
export function serverDesign(file: string | URL, adapter: ServerOptions): Design;
/** Makes a design of a server that carries out a workload of "faultline/workloads". */
export function serverDesign<Operation extends { readonly op: string }>(
  file: string | URL,
  adapter: WorkloadServerOptions<Operation>,
): Design;
export function serverDesign(file: string | URL, adapter: StartOptions): Design {
  const methodNames = listMethodNames(adapter);
  const rules = { ...RULES, ...Object.fromEntries(methodNames.map((name) => [name, METHOD])) };
  const synonyms = Object.entries(SYNONYMS).filter(([, meant]) => meant in rules);
  const options = selectOptions(adapter, Object.keys(RULES));
  checkOptions<StartOptions>("serverDesign", options, rules, Object.fromEntries(synonyms));
  if ((adapter as Partial<StartOptions>).port === undefined)
    throw new TypeError(`serverDesign needs 'port', which is "stdin" for a program without a server (docs/servers.md)`);
  checkInputOptions(options);
  // A missing method is named before the program is loaded, which may take long or fail.
  findMethods(adapter, options);
  const ofDatabases = placeDatabases(options);
  const placed = options.databases === undefined ? options : { ...options, ...ofDatabases };
  // The adapter stays the prototype, because it may be an instance of a class.
  const whole =
    placed === options ? adapter : (Object.setPrototypeOf({ ...adapter, ...ofDatabases }, adapter) as StartOptions);
  return designOfServer(loadProgram(file, describeUse(placed, "new")), whole, loadOtherPrograms(placed));
}

/** @param adapter its options have been checked */
export function designOfServer(program: Program, adapter: StartOptions, others: OtherPrograms = {}): Design {
  const options = selectOptions(adapter, Object.keys(RULES));
  const usesInput = takesInput(options);
  for (const { hasSockets, path } of [
    program,
    others.upgradeFrom ?? [],
    others.ofClients ?? [],
    ...(others.ofNodes?.values() ?? []),
  ].flat())
    if (!hasSockets && !usesInput) throw new MessageError(text("wasi-no-sockets", { path }));
  if (options.oneLeaderPerEpoch === true && options.leads === undefined)
    throw new TypeError("serverDesign: 'oneLeaderPerEpoch' needs a function 'leads' that returns { epoch }");
  const found = findMethods(adapter, options);
  const { disk = "local", failedSync = "marked-clean", keepsConnections = true } = options;
  const common = Object.fromEntries(
    Object.entries(options).filter(([option]) => Object.hasOwn(COMMON_RULES, option) && !(option in ADAPTER_RULES)),
  );
  const design = createProgramDesign(
    program,
    usesInput ? { ...common, nodes: options.nodes ?? 1 } : common,
    {
      work: found.work,
      nameMessage: nameServerMessage,
      traits: {
        dropsPages: disk === "local" && failedSync === "marked-clean",
        keepsConnections: keepsConnections && !usesInput,
        readsLines: found.readsLines,
        preparedDisks: choosePreparedDisks(program, options),
        shortensValues: options.shortValues === true,
        takesInput: usesInput,
        version: options.version,
        hashStart: () => hashStartOptions(options),
        lacksLeads: options.leads === undefined && options.clients !== "first",
      },
      gracefulStop: resolveGracefulStop(options.gracefulStop, usesInput),
      databases: Object.keys(options.databases ?? {}),
      createRun: (settings, config, values) => new ServerCluster(settings, options, found, values, config),
    },
    others,
  );
  return { ...design, ...declareOperator(options) };
}

/** Finding out whether a first start is costly takes a further one. Only servers for Linux are likely to repay that. */
function choosePreparedDisks({ libraries }: Program, options: StartOptions): CompiledProgram["preparedDisks"] {
  if (options.preparedDisks !== undefined) return options.preparedDisks ? "always" : undefined;
  return libraries === undefined ? undefined : "if-costly";
}

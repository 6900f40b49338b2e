import * as v from "valibot";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import type { Design } from "../../../topologies/design.ts";
import type { Program } from "../../program.ts";
import { loadProgram } from "../load-program.ts";
import { checkOptions, COMMON_RULES, createProgramDesign, type OptionRules } from "../program-design.ts";
import type { OtherPrograms } from "../run-programs.ts";
import { ADAPTED_OPERATIONS, type ServerOptions } from "./adapter.ts";
import { nameServerMessage } from "./name-message.ts";
import { loadOtherPrograms, PROGRAM_RULES } from "./other-programs.ts";
import { ServerCluster } from "./server-cluster.ts";
import { START_RULES } from "./server-node.ts";

const METHOD = [v.function(), "a function"] as const;
const ADAPTER_RULES = {
  ...START_RULES,
  ...PROGRAM_RULES,
  joins: [v.boolean(), "true or false"],
  shortValues: [v.boolean(), "true or false"],
  setup: METHOD,
  leads: METHOD,
  read: METHOD,
  write: METHOD,
  cas: METHOD,
  delete: METHOD,
  scan: METHOD,
  txn: METHOD,
} as const;
const RULES: OptionRules<ServerOptions> = { ...ADAPTER_RULES, ...COMMON_RULES };
const REQUIRED = ["port", "read", "write"] as const;
const SYNONYMS = {
  get: "read",
  put: "write",
  set: "write",
  remove: "delete",
  init: "setup",
  config: "files",
  upgrade: "upgradeFrom",
  downgrade: "rollback",
};

/**
 * Makes a design of an ordinary server. One for Node is a file of JavaScript or TypeScript, or a package with a `bin`.
 * A server in Go must first be compiled with `faultline build`.
 *
 * @param file a URL such as `new URL("./store.wasm", import.meta.url)`, or a path from the working directory
 * @throws TypeError for a wrong option, and an Error if the file is no such program
 */
export function serverDesign(file: string | URL, adapter: ServerOptions): Design {
  checkOptions<ServerOptions>("serverDesign", adapter, RULES, SYNONYMS);
  const missing = REQUIRED.find((option) => (adapter as Partial<ServerOptions>)[option] === undefined);
  if (missing !== undefined) throw new TypeError(`serverDesign needs '${missing}' (docs/servers.md)`);
  return designOfServer(loadProgram(file), adapter, loadOtherPrograms(adapter));
}

/** @param adapter its options have been checked */
export function designOfServer(program: Program, adapter: ServerOptions, others: OtherPrograms = {}): Design {
  for (const { hasSockets, path } of [program, others.oldBuild ?? [], ...(others.ofNodes?.values() ?? [])].flat())
    if (!hasSockets) throw new MessageError(text("wasi-no-sockets", { path }));
  const operations = ADAPTED_OPERATIONS.filter((op) => adapter[op] !== undefined);
  const common = Object.fromEntries(Object.entries(adapter).filter(([option]) => !(option in ADAPTER_RULES)));
  return createProgramDesign(
    program,
    common,
    {
      operations,
      nameMessage: nameServerMessage,
      createRun: (settings, { trial }) => new ServerCluster(settings, adapter, operations, trial),
    },
    others,
  );
}

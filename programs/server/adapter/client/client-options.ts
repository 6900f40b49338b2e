/** The option `clientProgram` of an adapter. */
import * as v from "valibot";
import type { Duration } from "../../../../host/time.ts";
import { REQUEST_TIMEOUT } from "../../../../topologies/clients/cluster-client.ts";
import { FOLDER_RULES } from "../../folder-options.ts";
import { TIMEOUT } from "../../graceful-stop.ts";
import { PROGRAM_FILE } from "../../load-program.ts";
import { checkByRules, VARIABLES, type OptionRules } from "../../program-design.ts";
import { ADAPTED_OPERATIONS } from "../adapted-operations.ts";
import type { ClientProgramOptions, StartOptions } from "../adapter.ts";
import { FILES, FILES_RULE } from "../given-files.ts";

type Optional = "operations" | "rootFolder" | "user";

/** The option with its defaults. That of `operations` depends on the adapter's workload. */
export interface ClientSettings
  extends Pick<ClientProgramOptions, Optional>, Required<Omit<ClientProgramOptions, Optional>> {
  readonly timeout: Duration;
}

const WHERE = "serverDesign: clientProgram";
export const OPERATIONS_RULE = [
  v.pipe(v.array(v.picklist(ADAPTED_OPERATIONS)), v.nonEmpty()),
  `a list with some of ${ADAPTED_OPERATIONS.join(", ")}`,
] as const;
const RULES: OptionRules<ClientProgramOptions> = {
  program: [PROGRAM_FILE, "the path or URL of a program"],
  operations: OPERATIONS_RULE,
  args: [v.array(v.string()), "a list of strings"],
  env: [VARIABLES, "an object whose values are strings"],
  files: [FILES, FILES_RULE[1]],
  hostFolders: FOLDER_RULES.hostFolders,
  commands: FOLDER_RULES.commands,
  rootFolder: FOLDER_RULES.rootFolder,
  user: FOLDER_RULES.user,
  timeout: [TIMEOUT, 'a text from "1ms" to "1h", such as "15s"'],
};
const SYNONYMS = { path: "program", file: "program", command: "program", ops: "operations", arguments: "args" };

/** Returns undefined for an adapter without a client program. @throws TypeError that names the wrong field */
export function resolveClientProgram({ clientProgram }: StartOptions): ClientSettings | undefined {
  if (clientProgram === undefined) return undefined;
  const given = v.is(PROGRAM_FILE, clientProgram) ? { program: clientProgram } : clientProgram;
  if (!v.is(v.looseObject({}), given) || Array.isArray(given))
    throw new TypeError(`${WHERE} must be the path or URL of a program, or an object with a 'program'`);
  checkByRules<ClientProgramOptions>(WHERE, given, RULES, SYNONYMS);
  if (!v.is(PROGRAM_FILE, given.program)) throw new TypeError(`${WHERE} needs 'program' (docs/servers.md)`);
  const { args = [], env = {}, files = {}, hostFolders = [], commands = [], timeout = REQUEST_TIMEOUT } = given;
  return { ...given, args, env, files, hostFolders, commands, timeout: v.parse(TIMEOUT, timeout) };
}

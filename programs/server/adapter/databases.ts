/** Turns the option `databases` into nodes of their own, so that the other options describe only the application. */
import * as v from "valibot";
import { FOLDER_RULES, isPath } from "../folder-options.ts";
import { PROGRAM_FILE } from "../load-program.ts";
import { checkByRules, nameNodes, type OptionRules } from "../program-design.ts";
import type { DatabaseServer, StartingNode, StartOptions } from "./adapter.ts";
import { START_RULES } from "./start-options.ts";

export const DATABASES_RULE = [
  v.record(v.string(), v.strictObject({ program: PROGRAM_FILE, options: v.looseObject({}) })),
  "an object with a 'program' and its 'options' for each host name, such as { db: installedPostgres() }",
] as const;

const RULES: OptionRules<DatabaseServer["options"]> = {
  ...START_RULES,
  hostFolders: FOLDER_RULES.hostFolders,
  diskImage: FOLDER_RULES.rootFolder,
  setup: [v.function(), "a function"],
};

/** Returns the options that replace those of the adapter. @throws TypeError if the databases do not fit them */
export function placeDatabases(adapter: StartOptions): Partial<StartOptions> {
  const { databases, nodes = ["app"], diskImage, setup } = adapter;
  if (databases === undefined) return {};
  const applications = nameNodes(nodes);
  const all = Object.entries(databases);
  for (const [id, { options }] of all) {
    checkByRules<DatabaseServer["options"]>(`serverDesign: databases.${id}`, options, RULES, {});
    if (applications.includes(id))
      throw new TypeError(`serverDesign: '${id}' is among the 'databases', so remove it from 'nodes'`);
  }
  if (adapter.port === "stdin") throw new TypeError(`serverDesign: 'databases' needs an application with a port`);
  const findOptions = (id: string): DatabaseServer["options"] | undefined =>
    all.find(([name]) => name === id)?.[1].options;

  /** Makes an option a function of the node, which takes the value from the options of that node's program. */
  function choose<Value>(select: (options: Partial<StartOptions>) => Value | ((node: StartingNode) => Value)) {
    return (node: StartingNode): Value => {
      const option = select(findOptions(node.id) ?? adapter);
      return typeof option === "function" ? (option as (node: StartingNode) => Value)(node) : option;
    };
  }

  const ownImages = isPath(diskImage) ? Object.fromEntries(applications.map((id) => [id, diskImage])) : diskImage;
  const images = all.flatMap(([id, { options }]) =>
    options.diskImage === undefined ? [] : [[id, options.diskImage] as const],
  );
  const folders = [adapter, ...all.map(([, { options }]) => options)].flatMap(({ hostFolders = [] }) => hostFolders);
  return {
    nodes: [...applications, ...all.map(([id]) => id)],
    clients: typeof adapter.clients === "object" ? adapter.clients : applications,
    programs: { ...adapter.programs, ...Object.fromEntries(all.map(([id, { program }]) => [id, program])) },
    port: choose(({ port }) => (port === "stdin" ? undefined : port)),
    args: choose(({ args = [] }) => args),
    env: choose(({ env = {} }) => env),
    files: choose(({ files = {} }) => files),
    removeAtStart: choose(({ removeAtStart = [] }) => removeAtStart),
    hostFolders: [...new Set(folders)],
    diskImage: { ...ownImages, ...Object.fromEntries(images) },
    setup: async (node, client) => {
      const own = findOptions(node.id) ?? { setup };
      return own.setup === undefined || own.setup(node, client);
    },
  };
}

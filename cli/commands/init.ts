import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join, relative, sep } from "node:path";
import { OutputError } from "../../files/output-file.ts";
import {
  adaptToProgram,
  APPLICATION_TEMPLATES,
  CLIENT_TEMPLATES,
  INSTALLED_TEMPLATES,
  PROGRAM_TEMPLATES,
  SERVER_TEMPLATES,
  type ProgramTemplate,
} from "../project/program-templates.ts";
import { foldersUp } from "../../files/folders-up.ts";
import { NPM, PNPM } from "../project/package-managers.ts";
import { projectOf, type Project } from "../project/project-of.ts";
import { oneOf } from "../../terminal/arguments.ts";
import { defineCommand } from "../shell/command.ts";
import { guardCommandsIn } from "../shell/guard-commands.ts";
import { ExitCode } from "../shell/exit-code.ts";
import { printRows } from "../shell/rows.ts";
import { wrap, type Terminal } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf } from "../../terminal/usage-error.ts";
import { stripTypes } from "../../loading/typescript.ts";
import type { MessageId } from "../../messages/english.ts";
import {
  explainMissing,
  findCompatibleProgram,
  findInstalled,
  findKnownServer,
} from "../../programs/server/installed/known-servers.ts";
import { shellWord } from "../../explain/replay-command.ts";

/** Both this file and the bundle lie two folders below the package's root. */
const TEMPLATES = new URL("../../cli/project/templates/", import.meta.url);
const MODELS = new Map(
  readdirSync(new URL("designs/", TEMPLATES)).map((file) => [file.replace(/\.ts$/, ""), `designs/${file}`]),
).set("quorum", "../../../examples/quorum/quorum.ts");
const DESIGNS = new Map(MODELS);
for (const name of PROGRAM_TEMPLATES.keys()) DESIGNS.set(name, `${name}/design.mjs`);

const DESIGN_PURPOSES = { server: "init-program-design", application: "init-application-design" } as const;

const UNTYPED = "// @ts-nocheck: remove this line once you have given the replies of your application their types.\n";

interface NewFile {
  readonly path: string;
  readonly content: string;
  readonly purpose: MessageId;
  /** Whether the content is appended to an existing file. An append is not rolled back, so it must be written last. */
  readonly appends?: boolean;
}

/** The language of the design, the scenario and the test. */
interface Language {
  readonly extension: "mjs" | "ts";
  /** The file that configures the type checker. */
  readonly configuration?: string;
}

const JAVASCRIPT: Language = { extension: "mjs" };

/** The project's own configuration stays as it is, and need not cover the new files. */
function typeScriptIn({ folder }: Project): Language {
  const isTaken = exists(join(folder, "tsconfig.json"));
  return { extension: "ts", configuration: isTaken ? "tsconfig.faultline.json" : "tsconfig.json" };
}

export const init = defineCommand({
  name: "init",
  forms: [
    {
      usage: "[FOLDER]",
      help: "help-init",
      options: {
        template: { value: "NAME", help: "help-init-template" },
        typescript: { help: "help-init-typescript" },
      },
    },
  ],
  maxWords: 1,
  notes: [
    { help: "help-init-models", params: listNames(MODELS) },
    { help: "help-init-installed", params: listNames(INSTALLED_TEMPLATES) },
    { help: "help-init-application", params: listNames(APPLICATION_TEMPLATES) },
    { help: "help-init-servers", params: listNames(SERVER_TEMPLATES) },
    { help: "help-init-clients", params: listNames(CLIENT_TEMPLATES) },
  ],

  run({ words: [folder = "."], values: { template: named = "chain", typescript } }, { out }) {
    const template = findKnownServer(named)?.template ?? named;
    const project = projectOf(folder);
    const language = typescript === true ? typeScriptIn(project) : JAVASCRIPT;
    const source = oneOf("template", template, DESIGNS);
    const program = PROGRAM_TEMPLATES.get(template);
    const hasOwnServer = program?.ownServer !== undefined && exists(join(project.folder, program.ownServer.manifest));
    const server = chooseServer(program, named);
    const files = filesFor(project, source, language, hasOwnServer ? { ...program, files: [] } : program, server);
    const taken = files.flatMap(({ path, appends = false }) => (!appends && exists(path) ? path : []));
    if (taken.length > 0)
      throw new UsageError(text("init-exists", { paths: taken.join(", ") }), text("init-elsewhere"));
    writeAll(files);
    out.write(`${out.bold(out.say("init-wrote"))}\n`);
    printRows(
      out,
      files.map(({ path, purpose }) => [path, out.say(purpose)]),
    );
    if (program?.server !== undefined && findInstalled(server) === undefined)
      out.write(`\n${wordsOf(explainMissing(program.server, server), out.language)}\n`);
    printNextSteps(guardCommandsIn(project.home, out), project, language, program, hasOwnServer);
    return Promise.resolve(ExitCode.AS_EXPECTED);
  },
});

function listNames(templates: ReadonlyMap<string, unknown>): { names: string } {
  return { names: [...templates.keys()].join(", ") };
}

/** Chooses among compatible servers, such as Redis and Valkey: the one that the user has named, or one that is installed. */
function chooseServer(program: ProgramTemplate | undefined, named: string): string {
  if (program?.server === undefined) return "";
  const { programs } = program.server;
  const installed = programs.find((name) => findInstalled(name) !== undefined);
  return findCompatibleProgram(program.server, named) ?? installed ?? programs[0];
}

/**
 * @param source the template of the design
 * @param server takes the place of the template's usual server
 */
function filesFor(
  project: Project,
  source: string,
  language: Language,
  program: ProgramTemplate | undefined,
  server: string,
): NewFile[] {
  const { extension, configuration } = language;
  const template = (name: string): string => {
    const content = readFileSync(new URL(name, TEMPLATES), "utf8");
    const adapted = program === undefined ? content : adaptToProgram(content, program);
    return adapted.replaceAll(/(?<=\.\/(?:design|scenario)\.)mjs/g, extension);
  };
  const module = (name: string, typed: string, purpose: MessageId): NewFile => ({
    path: join(project.folder, `${name}.${extension}`),
    content: extension === "ts" ? typed : toJavaScript(typed),
    purpose,
  });
  const adapter = nameOwnProgram(template(source), project, program);
  // Each program of Valkey has the name of Redis's program, with another beginning.
  const typed = server === "valkey-server" ? adapter.replaceAll("redis-", "valkey-") : adapter;
  const isUntyped = extension === "ts" && program?.subject === "application";
  const designPurpose = program === undefined ? "init-design" : DESIGN_PURPOSES[program.subject ?? "server"];
  const workflow = fillWorkflow(addChecks(template("workflow.yml"), language), project);
  return [
    ...(program?.files ?? []).map(({ name, purpose, from }) => ({
      path: join(project.folder, name),
      content: template(from + name),
      purpose,
    })),
    module("design", `// design.${extension}\n${isUntyped ? UNTYPED : ""}${typed}`, designPurpose),
    ...(program?.subject === undefined
      ? [
          module("scenario", template("scenario.ts"), "init-scenario"),
          module("design.test", template("design.test.mjs"), "init-test"),
          ...keepCases(project),
        ]
      : [module("design.test", template("cases.test.mjs"), "init-cases-test")]),
    ...(configuration === undefined ? [] : [configureTypes(join(project.folder, configuration), program)]),
    { path: workflowPath(project), content: workflow, purpose: "init-workflow" },
    ...ignoreOutputs(join(project.folder, ".gitignore"), program?.outputs ?? []),
  ];
}

function configureTypes(path: string, program: ProgramTemplate | undefined): NewFile {
  const compilerOptions = {
    // The adapters of programs have no type annotations.
    strict: program === undefined,
    noEmit: true,
    target: "es2023",
    module: "preserve",
    allowImportingTsExtensions: true,
    skipLibCheck: true,
    types: ["node"],
  };
  const include = ["design.ts", "design.test.ts", ...(program?.subject === undefined ? ["scenario.ts"] : [])];
  return { path, content: `${JSON.stringify({ compilerOptions, include }, null, 2)}\n`, purpose: "init-tsconfig" };
}

/** Returns the commands that check the files which were written. */
function listChecks({ extension, configuration }: Language): string[] {
  return [
    ...(configuration === undefined ? [] : [`tsc --project ${configuration}`]),
    `vitest run design.test.${extension}`,
  ];
}

/** Faultline removes types without checking them, so a workflow for TypeScript also runs the checks. */
function addChecks(workflow: string, language: Language): string {
  if (language.configuration === undefined) return workflow;
  const steps = listChecks(language).map(
    (command) => `      - run: ${NPM.exec} --no-install ${command}\n        working-directory: "."\n`,
  );
  return workflow.replace(/^ +# A violation becomes/m, (comment) => steps.join("") + comment);
}

/** The workflow's run is undecided without its folder of cases, and Git keeps a folder only if it has a file. */
function keepCases({ folder }: Project): NewFile[] {
  const path = join(folder, "cases", ".gitkeep");
  return exists(path) ? [] : [{ path, content: "", purpose: "init-cases" }];
}

/** Makes an adapter name the server that the folder has already, if its manifest tells the name. */
function nameOwnProgram(adapter: string, { folder }: Project, program: ProgramTemplate | undefined): string {
  const { manifest = "", nameProgram } = program?.ownServer ?? {};
  const path = join(folder, manifest);
  if (nameProgram === undefined || !existsSync(path) || !statSync(path).isFile()) return adapter;
  return nameProgram(adapter, readFileSync(path, "utf8"));
}

/** Returns what a .gitignore lacks to keep reports and compiled programs out of the repository. */
function ignoreOutputs(path: string, programs: readonly string[]): NewFile[] {
  const purpose = "init-gitignore";
  if (!exists(path)) return [{ path, content: ["node_modules/", "/out/", ...programs, ""].join("\n"), purpose }];
  // Git ignores a .gitignore that is a symbolic link.
  if (!lstatSync(path).isFile()) return [];
  const present = readFileSync(path, "utf8");
  const lines = present.split("\n").map((line) => line.trim());
  const namesReports = lines.some((line) => /^!?\/?out\/?\*?$/.test(line));
  const missing = [...(namesReports ? [] : ["/out/"]), ...programs.filter((pattern) => !lines.includes(pattern))];
  if (missing.length === 0) return [];
  const newline = present.includes("\r\n") ? "\r\n" : "\n";
  const content = `${/[^\n]$/.test(present) ? newline : ""}${missing.join(newline)}${newline}`;
  return [{ path, content, purpose, appends: true }];
}

/** Removes the types of a template, and the spaces and empty lines that they leave. */
function toJavaScript(source: string): string {
  const original = source.split("\n");
  const lines = stripTypes(source)
    .split("\n")
    .flatMap((line, at) => {
      if (line === original[at]) return line;
      return line.trim() === "" ? [] : line.replaceAll(/(?<=\S) +(?=[ ;,)\]]|$)/g, "");
    });
  return lines.join("\n").replaceAll(/\n{3,}/g, "\n\n");
}

/** GitHub reads workflows only at the top of a repository, so the projects of a monorepo need different names. */
function workflowPath({ top, home, folder }: Project): string {
  const named = (name: string): string => join(top, ".github/workflows", `${name}.yml`);
  const isTaken = exists(named("faultline")) && home !== top;
  const path = named(isTaken ? `faultline-${relative(top, home).replaceAll(sep, "-")}` : "faultline");
  return isAbsolute(folder) ? path : relative(".", path);
}

function fillWorkflow(template: string, { top, home, root, manager }: Project): string {
  const pathOf = (place: string): string => relative(top, place).replaceAll(sep, "/") || ".";
  const from = (place: string): string => `working-directory: ${JSON.stringify(pathOf(place))}`;
  const install = [manager.setup ?? [], [manager.name, ...manager.install].join(" ")].flat().join(" && ");
  const submodules = existsSync(join(top, ".gitmodules")) ? "\n        with:\n          submodules: recursive" : "";
  return template
    .replace(/actions\/checkout@.*/, (line) => line + submodules)
    .replaceAll(`${NPM.exec} --no-install`, (npx) => (manager === NPM ? npx : manager.exec))
    .replaceAll('working-directory: "."', () => from(home))
    .replaceAll(/(?<=^ +)\.(?=\/)/gm, () => pathOf(home))
    .replace("npm ci", () => (root === top ? install : `${install}\n        ${from(root)}`));
}

/** Unlike existsSync(), this is true for a dangling link. @throws OutputError if the path cannot be examined */
function exists(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    throw new OutputError(path, error);
  }
}

/** Writes all files or none. @throws OutputError */
function writeAll(files: readonly NewFile[]): void {
  const made: string[] = [];
  for (const { path, content, appends = false } of files) {
    try {
      if (appends) {
        appendFileSync(path, content);
        continue;
      }
      const firstNewFolder = mkdirSync(dirname(path), { recursive: true });
      if (firstNewFolder !== undefined) made.push(firstNewFolder);
      // Create the file exclusively before noting it in `made`, so that a rollback never removes someone else's file.
      writeFileSync(path, "", { flag: "wx" });
      made.push(path);
      writeFileSync(path, content);
    } catch (error) {
      for (const each of made) rmSync(each, { force: true, recursive: true });
      throw new OutputError(path, error);
    }
  }
}

/** Returns the packages that the checks need. The earlier steps for an application install its test runner. */
function listTools(language: Language, isApplication: boolean): string[] {
  return [...(isApplication ? [] : ["vitest"]), ...(language === JAVASCRIPT ? [] : ["typescript", "@types/node"])];
}

function printNextSteps(
  out: Terminal,
  { folder, home, manager }: Project,
  language: Language,
  program: ProgramTemplate | undefined,
  hasOwnServer: boolean,
): void {
  const design = `design.${language.extension}`;
  const ownServer = hasOwnServer ? program?.ownServer : undefined;
  const fileToEdit = (hasOwnServer ? undefined : program?.files[0]?.name) ?? design;
  const build = program?.build === undefined ? [] : [program.build(manager.exec)];
  const isApplication = program?.subject === "application";
  const hunt = `${manager.exec} faultline hunt ./${design}`;
  const above = foldersUp(home);
  const isInstalled = (name: string): boolean => above.some((each) => existsSync(join(each, "node_modules", name)));
  // pnpm refuses to add a package at the root of a workspace without an extra flag.
  const nearest = above.find((each) => existsSync(join(each, "package.json"))) ?? home;
  const isWorkspaceRoot = manager === PNPM && existsSync(join(nearest, "pnpm-workspace.yaml"));
  const add = `${manager.add}${isWorkspaceRoot ? " --workspace-root" : ""}`;
  const step = (id: MessageId, ...commands: readonly string[]): void => {
    out.write(`\n${wrap(out.say(id, { design: fileToEdit }), out.width, "").join("\n")}\n`);
    for (const command of commands) out.write(`  ${out.cyan(command)}\n`);
  };
  if (!isInstalled("faultline")) step("init-not-installed");
  const enter = relative(".", folder) === "" ? [] : [`cd ${shellWord(folder)}`];
  if (ownServer !== undefined) {
    step(ownServer.adapt);
    step(ownServer.hunt, ...enter, ...build, hunt);
  } else if (program?.subject === "server") {
    step("init-next-hunt-server", ...enter, hunt);
  } else {
    const install = program?.install?.(add);
    if (install !== undefined)
      step(isApplication ? "init-next-install-packages" : "init-next-install", ...enter, install);
    // A shorter hunt would be undecided, because it would not try each basic kind of failure.
    const limit = program === undefined ? "--time 10s" : "--runs 20";
    step("init-next-hunt", ...(install === undefined ? enter : []), ...build, `${hunt} ${limit}`);
    step("init-next-break", ...build, hunt);
  }
  const missing = listTools(language, isApplication).filter((name) => !isInstalled(name));
  step(
    hasOwnServer || program?.subject === "server" ? "init-next-own-test" : "init-next-test",
    ...(missing.length === 0 ? [] : [`${add} ${missing.join(" ")}`]),
    ...build,
    ...listChecks(language).map((command) => `${manager.exec} ${command}`),
  );
  if (isApplication) step("init-next-own-application");
}

/** Gives a Python program its interpreter, its packages and its own modules. */

import { realpathSync } from "node:fs";
import { basename, dirname, extname, join, relative } from "node:path";
import { isFile, isFolder, isOfTool, listFiles, listNames } from "../../../files/real-files.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import type { HostFolder } from "../../files/host-folders.ts";
import { OWN_FOLDER } from "../elf/program-files.ts";
import { CodeLayout } from "./code-layout.ts";
import { readPythonException, reportsEndOfPythonMain } from "./exceptions.ts";
import type { CommandLine, InterpretedProgram, ProgramUse } from "./language.ts";
import { BYTECODE_FOLDER, compileBytecode } from "./python-bytecode.ts";
import { PythonClasses } from "./python-classes.ts";
import {
  followImports,
  listImports,
  readSource,
  selectFiles,
  type ImportedModule,
  type ModuleNames,
} from "./python-imports.ts";
import { describePython, type PythonInterpreter } from "./python-interpreter.ts";

const HOME = `${OWN_FOLDER}/python`;
const VARIABLES = {
  PYTHONHOME: HOME,
  PYTHONPYCACHEPREFIX: BYTECODE_FOLDER,
  PYTHONDONTWRITEBYTECODE: "1",
  PYTHONNOUSERSITE: "1",
};
/** The parts of the standard library's folder that no server needs, or that differ between installations. */
const NOT_STANDARD =
  /^(test|idlelib|tkinter|turtledemo|lib2to3|ensurepip|config-[^/]*|(site|dist)-packages|sitecustomize\.py)(\/|$)/;
/** These files have real paths, which the real interpreter has followed already. */
const PATH_FILE = /^([^/]*\.pth|__editable__.*)$/;
/** Letters without a value, and then perhaps one with its value. */
const OPTION = /^-([^cmWX]*)(?:([cmWX])([^]*))?$/;

/** What a command line tells Python to run. */
interface Target {
  readonly kind: "script" | "module" | "code";
  readonly value: string;
  /** The position of the value among the arguments. */
  readonly index: number;
}

/**
 * @param first the arguments before those of the adapter
 * @throws MessageError
 */
export function loadPython(command: string, first: readonly string[], use: ProgramUse): InterpretedProgram {
  const python = describePython(command);
  const lines = use.listCommandLines().map(({ args, env }) => ({ args: [...first, ...args], env }));
  const targets = lines.flatMap(({ args }) => findTarget(args) ?? []);
  const named = targets.flatMap(({ kind, value }) => (kind === "script" ? value : []));
  const scripts = new Map(named.filter(isFile).map((path) => [path, realpathSync(path)]));
  const searched = [...lines.flatMap(listSearched), ...python.projects].filter(isFolder);
  const ownRoots = new Set([...[...scripts.values()].map(dirname), ...searched.map((path) => realpathSync(path))]);
  const roots = [...new Set([...ownRoots, ...python.sites])].map((path) => ({ path, isOwn: ownRoots.has(path) }));
  const modules = followImports(lines.flatMap(listFirstImports), roots);
  const own = modules.filter(({ root }) => root.isOwn);

  const layout = new CodeLayout(use.hostFolders);
  const places = new Map<string, string>();
  for (const [given, path] of scripts) places.set(given, layout.show(dirname(path), { path }));
  for (const given of searched) places.set(given, layout.place(realpathSync(given)));
  for (const module of own) layout.show(module.root.path, selectFiles(module));
  const bytecode = [...ownRoots].flatMap((root) => compileModules(python, root, layout.place(root), own));

  // The packages of a whole machine can have gigabytes, so a program that imports none does not get them.
  const needsSites = python.isVirtual || modules.length > own.length || !named.every(isFile);
  const sites = needsSites ? python.sites : [];
  const library = join(HOME, relative(python.prefix, python.standardLibrary));
  const installed = [library, `${library}/lib-dynload`, ...sites.map((_, index) => placeSite(index))];

  // A buffer would hold back the lines of a log. Messages need it, because those of several threads would be mixed.
  const variables = { ...VARIABLES, PYTHONUNBUFFERED: use.sendsOnStdout === true ? "" : "1" };

  function adapt({ args: given, env }: CommandLine): CommandLine {
    const args = [...first, ...given];
    const target = findTarget(args);
    const translate = (path: string): string => places.get(path) ?? path;
    const folders = [...listSearched({ args, env }).map(translate), ...installed, ...python.projects.map(translate)];
    if (target?.kind === "script") args[target.index] = translate(target.value);
    return { args, env: { ...variables, ...env, PYTHONPATH: folders.join(":") } };
  }

  const sources = [...new Set([...scripts.values(), ...own.flatMap((module) => module.sources)])];
  const classes = new PythonClasses(() => [
    ...new Set([...sources, ...modules.flatMap((module) => module.sources), ...listStandardSources(python)]),
  ]);
  return {
    language: {
      adapt,
      hidesLocks: true,
      readException: (printed) => readPythonException(printed, classes),
      reportsEndOfMain: reportsEndOfPythonMain,
    },
    executable: python.executable,
    installation: [...showInterpreter(python, library), ...showSites(python, sites, modules)],
    code: [...layout.folders, ...bytecode],
    path: [...scripts.values()][0] ?? modules[0]?.path ?? python.executable,
    sources,
  };
}

/** @throws MessageError for an option with which Python would not find its modules */
function findTarget(args: readonly string[]): Target | undefined {
  for (let index = 0; index < args.length; index++) {
    const word = args[index] as string;
    if (word.startsWith("--")) continue;
    const [option, flags = "", letter, attached = ""] = OPTION.exec(word) ?? [];
    if (option === undefined) return { kind: "script", value: word, index };
    if (/[EI]/.test(flags)) throw new MessageError(text("linux-python-isolated", { option }));
    if (letter === undefined) continue;
    const value = attached === "" ? (args[++index] ?? "") : attached;
    if (letter === "m" || letter === "c") return { kind: letter === "m" ? "module" : "code", value, index };
  }
  return undefined;
}

/**
 * Returns the folders that Python searches before its own. Without a script, the first is the working directory. An
 * installed command such as gunicorn adds that itself, but its simulated working directory does not have the user's code.
 */
export function listSearched({ args, env }: CommandLine): string[] {
  const given = (env["PYTHONPATH"] ?? "").split(":").filter((folder) => folder !== "");
  const target = findTarget(args);
  if (target?.kind !== "script") return [".", ...given];
  return isInstalledCommand(target.value) && !given.includes(".") ? [...given, "."] : given;
}

function isInstalledCommand(script: string): boolean {
  return basename(dirname(script)) === "bin" && extname(script) !== ".py";
}

function listFirstImports({ args, env }: CommandLine): ModuleNames[] {
  const target = findTarget(args);
  if (target === undefined) return [];
  const { kind, value, index } = target;
  // A web server takes the name of the user's module as an argument, or from a variable.
  const words = [...args.slice(index + 1), ...Object.values(env)];
  const mentioned = words.flatMap((word) => /^(?:--[\w-]+=)?(\w+)/.exec(word)?.[1] ?? []);
  const imported = kind === "module" ? value.split(".", 1) : [];
  return [{ imported, mentioned }, listImports(kind === "script" && isFile(value) ? readSource(value) : value)];
}

function listStandardSources({ standardLibrary }: PythonInterpreter): string[] {
  const parts = listNames(standardLibrary).filter((name) => !NOT_STANDARD.test(name) && !isOfTool(name));
  return parts.flatMap((name) => listFiles(join(standardLibrary, name), ".py"));
}

function showInterpreter(python: PythonInterpreter, place: string): HostFolder[] {
  const { executable, standardLibrary } = python;
  const accepts = (name: string): boolean => !NOT_STANDARD.test(name);
  return [
    { path: executable, at: `${HOME}/bin/python3` },
    { path: standardLibrary, at: place, accepts, followsLinks: true },
    ...compileBytecode(executable, standardLibrary, place, listStandardSources(python)),
  ];
}

function showSites(
  python: PythonInterpreter,
  sites: readonly string[],
  modules: readonly ImportedModule[],
): HostFolder[] {
  return sites.flatMap((path, index) => [
    { path, at: placeSite(index), accepts: (name: string) => !PATH_FILE.test(name), followsLinks: true },
    ...compileModules(python, path, placeSite(index), modules),
  ]);
}

function placeSite(index: number): string {
  return `${OWN_FOLDER}/packages/${index + 1}`;
}

function compileModules(
  python: PythonInterpreter,
  root: string,
  place: string,
  modules: readonly ImportedModule[],
): HostFolder[] {
  const sources = modules.flatMap((module) => (module.root.path === root ? module.sources : []));
  return compileBytecode(python.executable, root, place, sources.sort());
}

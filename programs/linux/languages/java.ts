/** Gives a Java program its JDK and its class path. */

import { spawnSync } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { findOnPath, isFile } from "../../../files/real-files.ts";
import { MessageError, text } from "../../../terminal/usage-error.ts";
import { suggestInstallScript } from "../../files/install-script.ts";
import { OWN_FOLDER } from "../elf/program-files.ts";
import { addClassArchive } from "./class-archive.ts";
import { expandEntry, showEntry } from "./class-path.ts";
import { CodeLayout } from "./code-layout.ts";
import { readJavaException, reportsEndOfJavaMain } from "./exceptions.ts";
import type { CommandLine, InterpretedProgram, Language, ProgramUse } from "./language.ts";

const HOME = `${OWN_FOLDER}/java`;
const PARTS = ["bin/java", "conf", "lib", "release"];
/** They come before the adapter's arguments, which can therefore override them. */
const OPTIONS = [
  // The counters for jstat need a mapped file, and a thread that wakes every 50 ms.
  "-XX:-UsePerfData",
  // A run is too short to repay a compiler.
  "-Xint",
];
/** It has no threads of its own. The JVM refuses to start with two collectors, so the adapter's choice replaces it. */
const SERIAL_COLLECTOR = "-XX:+UseSerialGC";
const COLLECTOR = /-XX:\+Use\w+GC\b/;
const PROBES = ["IPv6", "the socket option SO_INCOMING_NAPI_ID"];

const PATH_OPTION = /^(-cp|-classpath|--class-path|-p|--module-path|--upgrade-module-path)$/;
const ATTACHED_PATH = /^(--class-path=|--module-path=|-Xbootclasspath\/a:|-javaagent:)([^=]*)(.*)$/;
const OPTION_WITH_VALUE =
  /^--(add-(modules|opens|exports|reads)|limit-modules|patch-module|enable-native-access|source)$/;

export const JAVA: Language = {
  adapt({ args, env }) {
    const hasCollector = [...args, ...Object.values(env)].some((word) => COLLECTOR.test(word));
    return { args: [...OPTIONS, ...(hasCollector ? [] : [SERIAL_COLLECTOR]), ...args], env };
  },
  probes: PROBES,
  hidesLocks: true,
  // No compiler thread can run while another thread computes, so deriving a key at a start takes many seconds.
  maxBusySeconds: 60,
  readException: readJavaException,
  reportsEndOfMain: reportsEndOfJavaMain,
};

/** @throws MessageError if there is none */
export function findJava(): string {
  const home = process.env["JAVA_HOME"];
  const found = home && isFile(join(home, "bin/java")) ? join(home, "bin/java") : findOnPath("java");
  if (found === undefined) throw new MessageError(text("linux-no-interpreter", { name: "java" }));
  return found;
}

/**
 * @param first the arguments before those of the adapter
 * @throws MessageError
 */
export function loadJava(command: string, first: readonly string[], use: ProgramUse): InterpretedProgram {
  const home = findHome(command);
  const executable = join(home, "bin/java");
  const entries = new Map<string, readonly string[]>();
  const mainClasses = new Set<string | undefined>();
  const lines = use.listCommandLines();
  for (const { args, env } of lines) {
    const { mainClass } = replacePaths({ args: [...first, ...args], env }, (entry) => {
      entries.set(entry, expandEntry(entry));
      return entry;
    });
    mainClasses.add(mainClass);
  }
  const layout = new CodeLayout(use.hostFolders);
  const places = new Map<string, string>();
  for (const [entry, paths] of entries)
    if (paths.length > 0) places.set(entry, paths.map((path) => showEntry(path, layout)).join(":"));
  if (places.size === 0) for (const entry of entries.keys()) suggestInstallScript(entry);

  function adapt(given: CommandLine): CommandLine {
    const whole = { ...given, args: [...first, ...given.args] };
    return JAVA.adapt(replacePaths(whole, (entry) => places.get(entry) ?? entry));
  }

  // Debian keeps the JDK's settings in /etc, behind links.
  const parts = PARTS.map((part) => ({ path: join(home, part), at: join(HOME, part), followsLinks: true }));
  const code = [...places.keys()];
  const sources = code.filter((entry) => entry.endsWith(".java")).flatMap(expandEntry);
  const language = { ...JAVA, adapt };
  return {
    language,
    withCache: addClassArchive(language, lines, home, [...layout.folders, ...use.hostFolders]),
    executable,
    installation: parts.filter(({ path }) => existsSync(path)),
    code: layout.folders,
    path: sources[0] ?? realpathSync(code[0]?.replace(/\*$/, ".") ?? executable),
    // A class path may begin with a library, or with a folder such as "libs".
    name: mainClasses.size === 1 ? [...mainClasses][0] : undefined,
    ...(sources.length > 0 && { sources }),
  };
}

function findHome(command: string): string {
  const isHome = (folder: string): boolean => isFile(join(folder, "lib/modules"));
  const above = dirname(dirname(realpathSync(command)));
  if (isHome(above)) return above;
  // The command may be the shim of a version manager.
  const { stderr } = spawnSync(command, ["-XshowSettings:properties", "-version"], { encoding: "utf8" });
  const reported = /^\s*java\.home = (.*)/m.exec(stderr)?.[1];
  if (reported === undefined || !isHome(reported)) throw new MessageError(text("linux-no-java", { path: command }));
  return realpathSync(reported);
}

interface JavaCommandLine extends CommandLine {
  /** Undefined if the command runs a jar or a source file. */
  readonly mainClass: string | undefined;
}

/** Replaces each path of code in a command line. The arguments behind the main class are the program's, and stay. */
function replacePaths({ args, env }: CommandLine, replace: (entry: string) => string): JavaCommandLine {
  const replaceList = (list: string): string => list.split(":").map(replace).join(":");
  const done: string[] = [];
  let namesCode = false;
  let mainClass: string | undefined;
  for (const word of args) {
    const previous = done.at(-1) ?? "";
    const [, option, list = "", rest = ""] = ATTACHED_PATH.exec(word) ?? [];
    namesCode ||= PATH_OPTION.test(word.replace(/=.*/, "")) || word === "-jar" || word.endsWith(".java");
    if (PATH_OPTION.test(previous)) done.push(replaceList(word));
    else if (option !== undefined) done.push(option + replaceList(list) + rest);
    else if (/^[-@]/.test(word) || OPTION_WITH_VALUE.test(previous)) done.push(word);
    else {
      mainClass = done.includes("-jar") || word.endsWith(".java") ? undefined : word;
      done.push(mainClass ?? replace(word));
      break;
    }
  }
  const classPath = env["CLASSPATH"] ?? (namesCode ? undefined : ".");
  return {
    args: [...done, ...args.slice(done.length)],
    env: classPath === undefined ? env : { ...env, CLASSPATH: replaceList(classPath) },
    mainClass,
  };
}

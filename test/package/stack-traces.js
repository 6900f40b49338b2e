import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { check, install } from "./tools.js";

const root = join(import.meta.dirname, "../..");

/** The longest line of code that a frame may point to. Node prints the line that threw, and a reader looks up the others. */
const LONGEST_LINE = 400;

/** A call of each module that throws. */
const MISTAKES = {
  test: 'await library.runPlan({ topology: "single" })',
  topologies: 'library.nodeNames(Symbol("three"))',
  server: 'library.serverDesign("server.mjs", { prot: 80 })',
  engine: "library.onDisk(5)",
  node: "await library.simulate({ seds: 1 }, async () => {})",
};

/** Makes a command fail as a bug in it would. */
const BREAK_OUTPUT = 'data:text/javascript,process.stdout.write = () => { throw new Error("planted"); };';

/** Matches `at NAME (FILE:LINE:COLUMN)`, or the same without a name, for a file of the package. */
const FRAME = /^\s+at (?:async )?(?:(?:new )?(\S+) .*\()?(file:\S+\/faultline\/dist\/\S+):(\d+):\d+\)?$/gm;

/**
 * Lets each module of the installed library throw, and then the command line, and reads the stacks that Node prints.
 *
 * @param {string} home a folder to create
 * @param {string} archive
 */
export async function checkStackTraces(home, archive) {
  await install(home, [archive]);
  const errorsOf = (/** @type {readonly string[]} */ ...words) => {
    const env = { ...process.env, FAULTLINE_DEBUG: "1", NO_COLOR: "1" };
    return spawnSync(process.execPath, words, { cwd: home, env, encoding: "utf8" }).stderr;
  };
  for (const [module, call] of Object.entries(MISTAKES)) {
    writeFileSync(join(home, "mistake.js"), `import * as library from "faultline/${module}";\n${call};\n`);
    checkStack(`faultline/${module}`, errorsOf("mistake.js"));
  }
  checkStack("the command line", errorsOf("--import", BREAK_OUTPUT, "node_modules/faultline/cli/faultline.js", "list"));
}

/**
 * @param {string} what
 * @param {string} printed
 */
function checkStack(what, printed) {
  const frames = [...printed.matchAll(FRAME)].map(([, name, file = "", line]) => ({
    // V8 puts the class of the receiver before the name of a method.
    name: name?.split(".").at(-1),
    code: readFileSync(fileURLToPath(file), "utf8").split("\n")[Number(line) - 1] ?? "",
  }));
  const names = frames.flatMap(({ name }) => (name === undefined || name === "<anonymous>" ? [] : name));
  check(`${what}: a stack names the functions of the sources`, names.length > 0 && names.every(isInSources), printed);
  const longest = Math.max(...frames.map(({ code }) => code.length));
  check(`${what}: the longest of its lines has ${longest} characters`, longest <= LONGEST_LINE, printed);
}

/** Whether the sources have this name. The bundler numbers equal names, as in `run$1`. @param {string} name */
function isInSources(name) {
  const plain = name.replace(/\$\d+$/, "");
  // A minified name has one or two letters, and some variable of the sources may have the same.
  return plain.length > 2 && spawnSync("git", ["grep", "-qwF", plain, "--", "*.ts"], { cwd: root }).status === 0;
}

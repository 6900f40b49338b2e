/** Runs the same programs in the simulator, and on real files, and compares what they print. */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../../package/tools.js";
import { run } from "../../support/run.js";

const CLANG = "clang --target=wasm32-wasi --sysroot=/usr -O2";
const GO = "env GOOS=wasip1 GOARCH=wasm go build -trimpath";
const PROGRAMS = [
  { source: "calls.c", compiler: CLANG, runReally: runWithNode, mountPoint: "/data" },
  { source: "calls.go", compiler: GO, runReally: runWithNode, mountPoint: "/data" },
  { source: "linux.c", compiler: CLANG, runReally: runNatively, mountPoint: "/" },
];
const [ARGUMENT, VARIABLES] = ['"zwei Wörter"', '{ GREETING: "你好=hello" }'];

const ON_REAL_FILES = `
const { WASI } = require("node:wasi");
const preopens = { "/data": fs.mkdtempSync("data-") };
const wasi = new WASI({ version: "preview1", args: ["node", ${ARGUMENT}], env: ${VARIABLES}, preopens });
wasi.start(new WebAssembly.Instance(new WebAssembly.Module(fs.readFileSync("calls.wasm")), wasi.getImportObject()));`;

const designWith = (/** @type {string} */ mountPoint) => `
import { wasiDesign } from "faultline/wasi";
export default wasiDesign("calls.wasm", { nodes: 1, args: [${ARGUMENT}], env: ${VARIABLES}, mountPoint: "${mountPoint}" });`;

/** @param {string} cwd */
function runWithNode(cwd) {
  return spawnSync(process.execPath, ["--no-warnings", "-e", ON_REAL_FILES], { cwd, encoding: "utf8" });
}

/**
 * @param {string} cwd
 * @param {string} source
 */
function runNatively(cwd, source) {
  execFileSync("clang", ["-o", join(cwd, "native"), source], { cwd: import.meta.dirname });
  return spawnSync(join(cwd, "native"), { cwd, encoding: "utf8" });
}

/** @param {string} project a folder in which the package is installed */
export async function compareCalls(project) {
  for (const { source, compiler, runReally, mountPoint } of PROGRAMS) {
    const cwd = mkdtempSync(join(project, "calls-"));
    const [program = "", ...options] = compiler.split(" ");
    execFileSync(program, [...options, "-o", join(cwd, "calls.wasm"), source], { cwd: import.meta.dirname });
    const { stderr } = runReally(cwd, source);
    const real = stderr.trim().split("\n");
    check(`${source} runs to its end on real files`, real.at(-1) === "done", real.slice(-5).join("\n"));
    writeFileSync(join(cwd, "design.mjs"), designWith(mountPoint));
    // The program never answers init, so the run ends before its first fault.
    const replay = "npx faultline replay hazard-crash --design ./design.mjs --seed 1 --all --json";
    const { events } = /** @type {{ events: { text: string }[] }} */ (
      JSON.parse((await run(replay.split(" "), cwd)).stdout)
    );
    const simulated = events.flatMap(({ text }) => /“(.*)”$/.exec(text)?.[1] ?? []);
    const differences = real.flatMap((line, at) =>
      line === simulated[at] ? [] : `line ${at + 1}: '${simulated[at]}' instead of '${line}'`,
    );
    check(
      `${source} prints the same ${real.length} lines`,
      differences.length === 0,
      differences.slice(0, 20).join("\n"),
    );
  }
}

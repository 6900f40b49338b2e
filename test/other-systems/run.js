/**
 * Runs the main commands on another system. The argument names it: `windows` is Node for Windows under Wine, `macos` is
 * Linux with the numbers of macOS and a temporary folder behind a symbolic link, and `here` is this machine.
 */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");
const LAUNCHER = join(root, "cli/faultline.js");
const folder = mkdtempSync(join(tmpdir(), "faultline systems-"));
const project = join(folder, "my project");
mkdirSync(project);

/** @typedef {{ readonly node: readonly string[], readonly env?: object }} System */

/** @type {Record<string, () => System>} */
const SYSTEMS = {
  here: () => ({ node: [process.execPath] }),
  macos() {
    symlinkSync(project, join(folder, "link"));
    const numbers = JSON.stringify(join(import.meta.dirname, "numbers-of-macos.cjs"));
    return { node: [process.execPath], env: { NODE_OPTIONS: `--require=${numbers}`, TMPDIR: join(folder, "link") } };
  },
  windows() {
    const prefix = mkdtempSync(join(tmpdir(), "faultline-wine-"));
    process.on("exit", () => rmSync(prefix, { recursive: true, force: true }));
    const source = ["--channel", "conda-forge", "--override-channels", "--platform", "win-64", "--no-deps"];
    execFileSync("micromamba", [
      "create",
      "--yes",
      "--quiet",
      "--prefix",
      join(prefix, "node"),
      ...source,
      "nodejs=22",
    ]);
    const env = { WINEPREFIX: join(prefix, "wine"), WINEDEBUG: "-all", WINEDLLOVERRIDES: "mscoree,mshtml=" };
    const version = ["reg", "add", String.raw`HKCU\Software\Wine`, "/v", "Version", "/d", "win10", "/f"];
    execFileSync("wine", version, { env: { ...process.env, ...env }, stdio: "ignore" });
    return { node: ["wine", join(prefix, "node/node.exe")], env };
  },
};

/**
 * Runs Faultline, checks its exit code, and returns what it has printed.
 *
 * @param {System} system
 * @param {string} line
 * @param {readonly number[]} codes
 */
function faultline({ node: [program = "", ...words], env }, line, codes = [0]) {
  // Under Wine, Node cannot write to a pipe of Linux, so its output goes through files.
  const files = ["out", "err"].map((name) => join(folder, `${name}.txt`));
  const descriptors = files.map((file) => openSync(file, "w"));
  const { status } = spawnSync(program, [...words, LAUNCHER, ...line.split(" "), "--lang", "en"], {
    cwd: project,
    env: { ...process.env, NO_COLOR: "1", ...env },
    stdio: ["ignore", ...descriptors],
  });
  for (const descriptor of descriptors) closeSync(descriptor);
  const [out = "", err] = files.map((file) => readFileSync(file, "utf8"));
  assert.ok(codes.includes(Number(status)), `faultline ${line} ended with ${status}:\n${out}${err}`);
  process.stdout.write(`  faultline ${line}\n`);
  return out;
}

try {
  const name = process.argv[2] ?? "";
  assert.ok(Object.hasOwn(SYSTEMS, name), `name one of these systems: ${Object.keys(SYSTEMS).join(", ")}`);
  const system = SYSTEMS[name]();
  const replay = "replay hazard-compaction --design shared-disk:as-written --seed 1 --json";
  assert.equal(faultline(system, replay, [1]), faultline(SYSTEMS.here(), replay, [1]));
  faultline(system, "start raft --seeds 1", [0, 2]);
  assert.ok(existsSync(join(project, "out/report.html")));
  faultline(system, "run primary-crash --design raft --seeds 2");
  faultline(system, "compare --system three-zones");
  faultline(system, "tune wal-stream:semi+fallbackAfter=1s --system one-rack --vary acknowledge", [1]);
  faultline(system, "init");
  faultline(system, "hunt ./design.mjs --seed 1 --runs 20");
  faultline(system, "shrink hazard-compaction --design shared-disk:as-written --seed 1 --tries 20 --out cases/a.json");
  assert.match(faultline(system, "replay cases/a.json", [1]), /shared-disk:as-written/);
} finally {
  rmSync(folder, { recursive: true, force: true });
}

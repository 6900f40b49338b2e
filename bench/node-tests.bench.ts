/**
 * Runs Node's own tests as simulated nodes: `npm run bench node-tests FOLDER [PATTERN...]`.
 *
 * FOLDER is `test/` of Node 20.11.1 (github.com/denoland/node_test at be779569), so use Node 20. The tests are those of
 * node-tests/tests.txt, or those of them whose names match one of the regular expressions.
 */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { simulate } from "../programs/node/index.ts";
import { print } from "./measure.ts";

const RESULTS = ["passes", "is skipped", "is refused", "differs", "hangs or ends the test"] as const;

type Outcome = readonly [result: (typeof RESULTS)[number], reason?: string];

/** The flag with which this file starts itself in a child process to run a single test. */
const ONE = "--one";

/** In real milliseconds. */
const TIMEOUT = 30_000;

/** These variables give Node's test/common its temporary folder, and turn off its checks of flags and globals. */
const ENV = { NODE_TEST_DIR: "/data", NODE_SKIP_FLAG_CHECK: "1", NODE_TEST_KNOWN_GLOBALS: "0" };

async function runHere(file: string): Promise<Outcome> {
  let output: string[] = [];
  try {
    await simulate({ seed: 1, tries: 0, timeLimit: 120_000, nodes: { a: { file, env: ENV } } }, async (sim) => {
      await sim.exited("a");
      output = sim.output("a");
    });
    return [output.some((line) => line.startsWith("1..0 # Skipped")) ? "is skipped" : "passes"];
  } catch (error) {
    const { message, cause } = error as Error & { readonly cause?: Error };
    const place = /test-[\w.-]+\.js:\d+/.exec(`${cause?.stack} ${message}`)?.[0] ?? "";
    const calls = /Mismatched.*/.exec(message)?.[0] ?? "";
    const reason = `${place} ${calls} ${cause?.message ?? message}`.replaceAll(/\s+/g, " ").trim().slice(0, 400);
    return [cause?.name === "NotSimulatedError" ? "is refused" : "differs", reason];
  }
}

/** Returns this benchmark as a single file, which starts in half the time. */
async function bundled(): Promise<string> {
  const { build } = await import("rolldown");
  const file = join(import.meta.dirname, "one-test.js");
  await build({
    input: import.meta.filename,
    platform: "node",
    external: /^rolldown/,
    logLevel: "silent",
    output: { file },
  });
  return file;
}

function runApart(program: string, file: string): Outcome {
  const options = { encoding: "utf8", timeout: TIMEOUT, killSignal: "SIGKILL" } as const;
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, [program, ONE, file], options);
  if (status === 0 && stdout.startsWith("[")) return JSON.parse(stdout) as Outcome;
  return ["hangs or ends the test", `${signal ?? status} ${stderr.replaceAll(/\s+/g, " ").slice(0, 400)}`];
}

function runAll(program: string, folder: string, patterns: readonly string[]): void {
  // The bundle lies in dist/bench/node-tests/bench/.
  const names = readFileSync(join(import.meta.dirname, "../../../../bench/node-tests/tests.txt"), "utf8")
    .trim()
    .split("\n")
    .filter((name) => patterns.length === 0 || patterns.some((pattern) => new RegExp(pattern).test(name)));
  const results = names.map((name) => {
    const [result, reason] = runApart(program, resolve(folder, "parallel", name));
    if (result !== "passes") console.log(`${name} ${result}${reason === undefined ? "" : `: ${reason}`}`);
    return result;
  });
  console.log(`${names.length} of Node's tests, Node ${process.versions.node}`);
  print(RESULTS.map((result) => [result, String(results.filter((each) => each === result).length)]));
}

const [first = "", ...rest] = process.argv.slice(2);
if (first === ONE) console.log(JSON.stringify(await runHere(rest.join())));
else if (existsSync(join(first, "parallel"))) runAll(await bundled(), first, rest);
else {
  console.error("usage: npm run bench node-tests FOLDER [PATTERN...], where FOLDER is test/ of Node's sources");
  process.exitCode = 2;
}

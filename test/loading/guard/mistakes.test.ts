// @module-tag slow
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { printToConsole, warnings } from "../../../host/warnings.ts";
import { assertHolds } from "../../../library/test/index.ts";
import { faultline } from "../../cli/support/faultline.ts";
import { saying } from "../../support/saying.ts";
import { ONE_NODE } from "./support.ts";

const MISTAKES = "./test/loading/guard/mistakes";
const folder = mkdtempSync(join(tmpdir(), "faultline-mistakes-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns what a test is told about a design, on one line. */
async function complaintAbout(design: string | typeof ONE_NODE): Promise<string> {
  // A command that an earlier test has run in this process would otherwise still get the warnings.
  warnings.printWith(printToConsole);
  const warn = vi.spyOn(console, "warn").mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  const error = await assertHolds("primary-crash", { design, seeds: 1, tries: 0, cases: folder }).then(
    () => "",
    String,
  );
  return [error, ...warn.mock.calls].join(" ").replaceAll(/[\s│┃┆▲·]+/g, " ");
}

test.each([
  ["late-import", "import at the top of the file"],
  ["lock-takes-promise", "Mutex.run takes a function"],
  ["loop-in-serve", saying("event-still-waiting")],
  ["milliseconds", "write 100 * MILLISECOND"],
  ["never-reports", 'takes an object, not "primary"'],
  ["no-promise-all", "await it before you use 'stored'"],
  ["own-async-helper", saying("event-promise-read")],
  ["push-to-entries", "log.entries is only for reading"],
  ["state-on-this", "'this.values'"],
  ["wrong-parameters", saying("event-unknown-field-read", { field: "type" })],
])("the mistake in %s is named with its line", async (name, words) => {
  const path = `${MISTAKES}/${name}.mjs`;
  const line =
    readFileSync(path, "utf8")
      .split("\n")
      .findIndex((each) => each.endsWith("// mistake")) + 1;
  const complaint = await complaintAbout(path);
  expect(complaint).toMatch(words);
  expect(complaint).toContain(`${name}.mjs:${line}`);
});

test("a design that polls very often gets one warning from the workers, and passes", async () => {
  const { code, err } = await faultline(`run primary-crash --seeds 1 --design ${MISTAKES}/milliseconds.mjs`);
  const warning = saying("warning-short-sleeps", { where: /.*milliseconds\.mjs:\d+/ });
  expect(err.match(new RegExp(warning, "g"))).toHaveLength(1);
  expect(code).toBe(0);
});

test("a design with failover is told that no node has become the primary", async () => {
  const serve = () => Promise.resolve(() => Promise.resolve({ ok: true as const }));
  expect(await complaintAbout({ ...ONE_NODE, failover: true, serve })).toMatch(saying("event-no-primary-reported"));
});

const STORE = `{
  operations: ["read", "write"],
  serve: async () => async ({ op, key, value }) => (op === "read" ? { ok: true, value: get(key) } : (set(key, value), { ok: true })),
}`;

test.each([
  [
    "cjs",
    "let data = {};\nexports.get = (key) => data[key];\nexports.set = (key, value) => (data = { ...data, [key]: value });",
    'const { get, set } = require("./helper.cjs");\nmodule.exports =',
  ],
  [
    "ts",
    "export let data: object = {};\nexport const set = (key: string, value: string) => (data = { ...data, [key]: value });",
    'import { data, set } from "./helper";\nconst get = (key: never) => data[key];\nexport default',
  ],
])("a command names the state in a helper module of the type %s", async (type, helper, head) => {
  writeFileSync(join(folder, `helper.${type}`), helper);
  writeFileSync(join(folder, `design.${type}`), `${head} ${STORE};`);
  const { code, err } = await faultline(`replay primary-crash --seed 1 --design ${folder}/design.${type}`);
  expect([code, err]).toEqual([255, expect.stringContaining(`'data' (helper.${type}:1)`)]);
});

test("what a design prints appears once, and leaves JSON intact", async () => {
  const path = join(folder, "design.mjs");
  writeFileSync(
    path,
    `const debug = console.log;
    debug("loading");
    export default {
      operations: ["read", "write"],
      async serve(host) {
        debug("started", host.name, host.incarnation);
        return async () => ({ ok: true });
      },
    };`,
  );
  const { out, err } = await faultline(`replay primary-crash --seed 1 --design ${path} --json --all`);
  const printed = saying("event-program-logged", { line: "started node-1 1" });
  expect(JSON.stringify(JSON.parse(out)).match(new RegExp(printed, "g"))).toHaveLength(1);
  expect(err.match(/loading|started/g)).toEqual(["loading"]);
});

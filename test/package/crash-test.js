import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../support/run.js";
import { QUIET, check } from "./tools.js";

const root = join(import.meta.dirname, "../..");

const PACKAGES = ["lowdb@7.0.1", "vitest@4.1.12", "jest@30.5.2"];

const SIMULATION = `test("simulates", () => require("faultline/node").simulate({ nodes: {}, seeds: 1 }, () => {}));`;

/** A CommonJS test of a store, which passes if the store syncs what it writes. */
const STORE = `
const { crashTest } = require("faultline/crash");
const { closeSync, fsyncSync, openSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const { dirname, join } = require("node:path");

const save = (path, text) => {
  writeFileSync(path + ".tmp", text, { flush: process.env.CARELESS === undefined });
  renameSync(path + ".tmp", path);
  const folder = openSync(dirname(path));
  if (process.env.CARELESS === undefined) fsyncSync(folder);
  closeSync(folder);
};

test("saved data survives a power loss", async () => {
  await crashTest({
    workload: ({ folder, saved }) => {
      for (const text of ["one", "two"]) {
        save(join(folder, "a"), text);
        saved(text);
      }
    },
    check: ({ folder }) => readFileSync(join(folder, "a"), "utf8"),
  });
});
`;

/**
 * The example in docs/crash-testing.md, which is thereby kept true.
 *
 * @returns {string}
 */
function example() {
  const guide = readFileSync(join(root, "docs/crash-testing.md"), "utf8");
  const [, source] = /```js\n( *\/\/ crash\.test\.mjs\n[\s\S]*?)```/.exec(guide) ?? [];
  if (source === undefined) throw new Error("docs/crash-testing.md has no example that begins with // crash.test.mjs");
  return source;
}

/**
 * Tests libraries with the installed package, in each test runner, from ES modules and from CommonJS.
 *
 * @param {string} home a folder to create
 * @param {string} archive
 */
export async function checkCrashTest(home, archive) {
  mkdirSync(home);
  writeFileSync(join(home, "package.json"), "{}");
  const installed = await run(["npm", "install", ...QUIET, archive, ...PACKAGES], home);
  check("npm install of lowdb, vitest and jest", installed.status === 0, installed.stdout);
  // Test runners print to both outputs.
  const test = (/** @type {readonly string[]} */ words, /** @type {Readonly<Record<string, string>>} */ environment) =>
    run(["sh", "-c", '"$@" 2>&1', "sh", ...words], home, environment);
  const runners = {
    vitest: { imported: 'import { test } from "vitest";\n', words: ["npx", "vitest", "run"] },
    "node:test": { imported: 'import { test } from "node:test";\n', words: ["node", "--test"] },
    jest: { imported: "", words: ["npx", "jest", "--testMatch", "**/*.test.*", "--"] },
  };
  for (const [runner, { imported, words }] of Object.entries(runners)) {
    const folder = runner.replace(":", "-");
    mkdirSync(join(home, folder));
    writeFileSync(join(home, folder, "lowdb.test.mjs"), example().replace(/ *import \{ test \}.*\n/, imported));
    const required =
      runner === "vitest"
        ? "const { test } = globalThis;"
        : imported === ""
          ? ""
          : 'const { test } = require("node:test");';
    writeFileSync(join(home, folder, "store.test.cjs"), required + STORE);
    const options = { NODE_OPTIONS: runner === "jest" ? "--experimental-vm-modules" : "" };

    const lowdb = await test([...words, `${folder}/lowdb.test.mjs`], options);
    const found = lowdb.status !== 0 && /db\.json +0 bytes/.test(lowdb.stdout);
    check(`${runner} finds the empty file that lowdb leaves after a power loss`, found, lowdb.stdout);

    const globals = runner === "vitest" ? ["--globals"] : [];
    const store = [...words, `${folder}/store.test.cjs`, ...globals];
    const careful = await test(store, options);
    check(`${runner} passes for a store that syncs`, careful.status === 0, careful.stdout);
    const careless = await test(store, { ...options, CARELESS: "1" });
    check(`${runner} fails for the same store without syncs`, careless.status !== 0, careless.stdout);
  }

  writeFileSync(join(home, "simulate.test.cjs"), SIMULATION);
  const refused = await test([...runners.jest.words, "simulate.test.cjs"], {});
  check("faultline/node tells jest which runners to use", refused.stdout.includes("use node:test or"), refused.stdout);
  const required = await test(["node", "-e", `const { test } = require("node:test"); ${SIMULATION}`], {});
  check("faultline/node can be required in node:test", required.status === 0, required.stdout);
}

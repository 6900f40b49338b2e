// @module-tag slow
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { LAYERS } from "../../.dependency-cruiser.js";
import { checkBoundaries } from "../../tooling/check-boundaries.js";

/** A small source tree in which all imports are allowed. */
const VALID: Readonly<Record<string, string>> = {
  "host/clock.ts": "",
  "host/nodejs/clock.ts": "../clock.ts node:fs",
  "host/browser/drain.ts": "../clock.ts",
  "engine/engine.ts": "../host/clock.ts ./part.ts ./version/versions.ts",
  "engine/part.ts": "",
  "engine/base/bytes.ts": "../../host/clock.ts",
  "engine/log/writer.ts": "../base/bytes.ts",
  "engine/table/table.ts": "../base/bytes.ts ../log/writer.ts",
  "engine/version/versions.ts": "../table/table.ts ../log/writer.ts type:../base/bytes.ts",
  "sim/kernel.ts": "../host/clock.ts",
  "topologies/single/node.ts": "../../engine/engine.ts ../../host/clock.ts",
  "topologies/checks/agree.ts": "",
  "topologies/raft/core/leader.ts": "../../../host/clock.ts",
  "topologies/raft/group/driver.ts": "../core/leader.ts",
  "topologies/raft/checks/invariants.ts": "../group/driver.ts ../core/leader.ts ../../checks/agree.ts",
  "topologies/raft/raft.ts": "./group/driver.ts ./checks/invariants.ts",
  "checkers/judge.ts": "",
  "checkers/formats/syntax/edn.ts": "../../judge.ts",
  "runs/world.ts": "../checkers/judge.ts ../topologies/single/node.ts ../sim/kernel.ts ../engine/part.ts",
  "runs/crash/states/states.ts": "../../../sim/kernel.ts",
  "runs/crash/engine/explore.ts": "../../../checkers/judge.ts ../../../engine/part.ts ../states/states.ts",
  "programs/crash/index.ts": "../../runs/crash/states/states.ts node:fs",
  "programs/files/tree.ts": "",
  "library/test/index.ts": "../../report/report.ts",
  "scenarios/run.ts": "../runs/world.ts ../runs/crash/engine/explore.ts ../topologies/single/node.ts",
  "explain/describe-fault.ts": "",
  "explain/facts/outages.ts": "",
  "explain/story/tell.ts": "../facts/outages.ts ../describe-fault.ts",
  "report/report.ts": "../scenarios/run.ts",
  "cli/main.ts": "../report/report.ts ../host/nodejs/clock.ts ../programs/crash/index.ts node:fs",
  "test/engine/engine.test.ts": "../../engine/engine.ts ../../sim/kernel.ts ../../host/nodejs/clock.ts",
};

/** Writes modules with the listed imports, and checks them. The prefix "type:" marks an import of types alone. */
async function check(house: Readonly<Record<string, string>>): ReturnType<typeof checkBoundaries> {
  const root = mkdtempSync(join(tmpdir(), "faultline-house-"));
  onTestFinished(() => {
    rmSync(root, { recursive: true });
  });
  for (const [path, imports] of Object.entries(house)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    const names = imports.split(" ").filter((name) => name !== "");
    const lines = names.map((name, index) =>
      name.startsWith("type:")
        ? `import type * as m${index} from "${name.slice(5)}";\nexport type T${index} = typeof m${index};\n`
        : `import * as m${index} from "${name}";\nconsole.log(m${index});\n`,
    );
    writeFileSync(join(root, path), `${lines.join("")}export const here: string = "${path}";\n`);
  }
  writeFileSync(join(root, "package.json"), JSON.stringify({ name: "house", type: "module" }));
  return checkBoundaries(root);
}

describe("the boundaries between layers", () => {
  it("are kept by a valid project, and every module is read", async () => {
    const { violations, modules } = await check(VALID);
    expect(violations).toEqual([]);
    expect(Object.fromEntries(modules)).toEqual({
      host: 3,
      engine: 6,
      sim: 1,
      topologies: 6,
      checkers: 2,
      runs: 3,
      library: 1,
      programs: 2,
      scenarios: 1,
      explain: 3,
      report: 1,
      cli: 1,
      test: 1,
    });
  });

  it.each([
    ["engine/part.ts", "../sim/kernel.ts", "layer-engine"],
    ["topologies/single/node.ts", "../../sim/kernel.ts", "layer-topologies"],
    ["topologies/single/node.ts", "../../checkers/judge.ts", "layer-topologies"],
    ["runs/world.ts", "../scenarios/run.ts", "layer-runs"],
    ["runs/world.ts", "type:../scenarios/run.ts", "layer-runs"],
    ["library/test/index.ts", "../../cli/main.ts", "layer-library"],
    ["runs/crash/engine/explore.ts", "../../../scenarios/run.ts", "layer-runs"],
    ["runs/crash/engine/explore.ts", "../../world.ts", "layer-runs-crash-engine"],
    ["runs/crash/engine/explore.ts", "../../../topologies/single/node.ts", "layer-runs-crash-engine"],
    ["engine/base/bytes.ts", "../log/writer.ts", "engine-base"],
    ["engine/log/writer.ts", "../table/table.ts", "engine-log"],
    ["engine/table/table.ts", "../version/versions.ts", "engine-table"],
    ["engine/version/versions.ts", "../engine.ts", "engine-version"],
    ["engine/version/versions.ts", "type:../engine.ts", "engine-version"],
    ["explain/facts/outages.ts", "type:../story/tell.ts", "explain-story"],
    ["programs/files/tree.ts", "../crash/index.ts", "programs-crash"],
    ["explain/describe-fault.ts", "./facts/outages.ts", "explain-facts"],
    ["scenarios/run.ts", "../checkers/formats/syntax/edn.ts", "no-formats-in-runs"],
    ["sim/kernel.ts", "../engine/part.ts", "layer-sim"],
    ["host/clock.ts", "../engine/part.ts", "layer-host"],
    ["checkers/judge.ts", "../host/clock.ts", "layer-checkers"],
    ["scenarios/run.ts", "../report/report.ts", "layer-scenarios"],
    ["report/report.ts", "../cli/main.ts", "layer-report"],
    ["engine/part.ts", "../host/nodejs/clock.ts", "platform-host-nodejs"],
    ["report/report.ts", "../host/nodejs/clock.ts", "platform-host-nodejs"],
    ["engine/part.ts", "../host/browser/drain.ts", "platform-host-browser"],
    ["scenarios/run.ts", "../programs/crash/index.ts", "layer-scenarios"],
    ["runs/crash/states/states.ts", "node:fs", "no-node-in-layers"],
    ["programs/crash/index.ts", "../../runs/crash/engine/explore.ts", "layer-programs-crash"],
    ["runs/crash/engine/explore.ts", "../../../programs/crash/index.ts", "layer-runs"],
    ["runs/crash/states/states.ts", "type:../engine/explore.ts", "layer-runs-crash-states"],
    ["topologies/raft/group/driver.ts", "type:../checks/invariants.ts", "no-checks-in-protocol"],
    ["topologies/single/node.ts", "../checks/agree.ts", "no-checks-in-protocol"],
    ["topologies/raft/core/leader.ts", "type:../group/driver.ts", "raft-core-is-pure"],
    ["engine/part.ts", "node:fs", "no-node-in-layers"],
    ["report/report.ts", "node:path", "no-node-in-layers"],
    ["engine/part.ts", "../test/engine/engine.test.ts", "no-test-in-code"],
    ["engine/part.ts", "./missing.ts", "resolvable"],
    ["engine/part.ts", "./engine.ts", "no-cycle"],
  ])("are violated if %s imports %s", async (path, name, rule) => {
    const { violations } = await check({ ...VALID, [path]: `${VALID[path] ?? ""} ${name}` });
    expect(violations.map((violation) => violation.split(":")[0])).toContain(rule);
    expect(violations.find((violation) => violation.startsWith(`${rule}:`))).toContain(path);
  });

  it("are violated by a cycle through the world of a run, even if only a type closes it", async () => {
    const run = { ...VALID, "runs/run.ts": "./world.ts", "runs/world.ts": "./guard.ts", "runs/guard.ts": "" };
    expect((await check(run)).violations).toEqual([]);
    expect((await check({ ...run, "runs/guard.ts": "type:./run.ts" })).violations).toEqual([
      "no-cycle-through-world: runs/world.ts -> runs/guard.ts",
    ]);
  });

  it("contain no cycle, because each layer imports only from those listed before it", () => {
    for (const [index, [layer, below]] of Object.entries(LAYERS).entries()) {
      expect(Object.keys(LAYERS).slice(0, index), layer).toEqual(expect.arrayContaining([...below]));
    }
  });

  it("are not reported as kept if no module was read", async () => {
    expect((await check({ "engine/notes/engine.md": "" })).violations).toEqual(["nothing was read at all"]);
  });
});

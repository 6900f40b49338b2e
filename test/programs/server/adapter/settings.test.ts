import { expect, test } from "vitest";
import { NodeDrain } from "../../../../host/nodejs/drain.ts";
import type { ServerOptions } from "../../../../programs/server/index.ts";
import { runPlanOn } from "../../../../runs/run.ts";
import { runServer } from "./fake-server.ts";

const OPTIONS: Partial<ServerOptions> = {
  settings: { snapshotCount: { usual: 10_000, extremes: [1] } },
  args: ({ settings }) => [`--snapshot-count=${settings.snapshotCount}`],
  env: ({ settings }) => ({ COUNT: String(settings.snapshotCount) }),
  files: ({ settings }) => ({ "/etc/store.conf": `count ${settings.snapshotCount}` }),
};

test.each([
  [{}, 10_000],
  [{ snapshotCount: 1 }, 1],
])("with %j, the arguments, environment and files of a server have the value %i", async (settings, count) => {
  const seen = new Set<string>();
  const { report } = await runServer(
    ({ given: { args, env, files } }) =>
      void seen.add([args.at(-1), env.COUNT, Buffer.from(files.get("/etc/store.conf")).toString()].join()),
    OPTIONS,
    { settings },
  );
  expect(report.verdict).toBe("holds");
  expect([...seen]).toEqual([`--snapshot-count=${count},${count},count ${count}`]);
});

test(
  "if a server fails its adapter check with a drawn value, the error names that value",
  { tags: ["slow"] },
  async () => {
    const { topology, plan } = await runServer(({ given }) => (given.env.COUNT === "1" ? "500 " : undefined), OPTIONS);
    const cluster = { ...plan.cluster, settings: { snapshotCount: 1 } };
    const drawn = { ...plan, cluster, drawnSettings: [{ in: "settings", names: ["snapshotCount"] } as const] };
    const { failure } = await runPlanOn(topology, drawn, { drain: new NodeDrain() });
    expect(failure?.message).toMatch(/\(randomly chosen settings: snapshotCount = 1\)$/);
  },
);

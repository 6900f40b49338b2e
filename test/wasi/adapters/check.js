/** Checks that each way to reach a server works, and that each mistake in an adapter gets its line instead of a finding. */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../../package/tools.js";
import { saying } from "../../support/bundled-saying.js";
import { run } from "../../support/run.js";

const ADAPTER = `
  nodes: 1,
  port: 8080,
  async read({ key }, { http }) {
    const { status, text } = await http("GET", "/" + key);
    if (status === 200) return { ok: true, value: text || null };
  },
  async write({ key, value }, { http }) {
    if ((await http("PUT", "/" + key, value)).status === 200) return { ok: true };
  },
  async cas({ key, from, to }, { http }) {
    const { status } = await http("PUT", "/" + key + "?from=" + from, to);
    return { 200: { ok: true }, 409: { mismatch: true } }[status];
  },
  async scan({ from, limit }, { http }) {
    const pairs = JSON.parse((await http("GET", "/")).text);
    return { ok: true, value: pairs.filter(([key]) => key >= from).slice(0, limit) };
  }`;

const OVER_TCP = `
  async read({ key }, { connect }) {
    const server = await connect("localhost:6379");
    await server.write("GET " + key + "\\n");
    return { ok: true, value: (await server.read(Number(await server.readLine()))) || null };
  }`;

const JOINING = `nodes: 3, joins: true, leads: (line) => line.includes("became leader"),
  args: ({ index, restarted }) => (index === 0 ? [] : [restarted ? "-redirect" : "-join", "10.0.0.1:8080"])`;

/** Options with which the run must hold, and what its timeline must show. @type {[string, RegExp][]} */
const CORRECT = [
  ['fileSystem: "ext4"', /logs “became leader”.*request PUT \/a v1.*replies 200 v1/],
  [OVER_TCP, /request GET a.*replies 64 v1/],
  [JOINING, /GET \/join.*replies 307.*200 OK/],
  [
    'args: ({ restarted }) => ["-setup=" + !restarted], setup: async (node, { http }) => (await http("POST", "/setup")).status === 200',
    /POST \/setup/,
  ],
  ['args: ["-longest=20"], shortValues: true', /PUT \/a v1\|64\|(?!…)/],
  ['nodes: 2, disk: "shared"', /became leader.*became leader/],
  // The write happens, so the run would not hold if it counted as failed.
  [
    'async write({ key, value }, { http }) { await http("PUT", "/" + key, value); if (key !== "a") return { ok: true }; }',
    /http-200/,
  ],
];

/** Mistakes, and the line for each. @type {[string, RegExp][]} */
const MISTAKES = [
  ["port: 80", /does not listen on port 80, but on .*8080/],
  ['port: 7000, args: ["-listen=:7000"]', /port 7000, which Faultline's clients use/],
  ['args: ["-wrong"]', /flag provided but not defined: -wrong.*check the adapter's 'args'/],
  ["args: ({ index }) => [index]", /'args' returned \[0\]; it must be a list of strings/],
  ['args: ["-setup"]', /'write' gave no result .* \(PUT \/~trial-0 .* → 503\)/],
  ["setup: async () => {}", /'setup' did not return true/],
  ['read: async ({ key }, { http }) => JSON.parse((await http("GET", "/" + key)).text)', /'read' threw SyntaxError/],
  ['read: async ({ key }, { http }) => (await http("GET", "/" + key)).text', /'read' returned "trial.*return \{ ok/],
  [
    'read: async ({ key }, { http }) => ({ ok: true, value: (await http("GET", "/" + key)).text })',
    /for a missing key/,
  ],
  ['read: async () => ({ ok: true, value: "dHJpYWw=" })', /"dHJpYWw=" \} instead of .* just written/],
  ['write({ key, value }, { http }) { http("PUT", "/" + key, value); return { ok: true }; }', /is an await missing/],
  [
    'args: ["-setup"], write: async ({ key }, { http }) => (await http("PUT", "/" + key)) && { ok: true }',
    /check the status/,
  ],
  ["read: async () => Math.random()", /'read' used Math.random; .* callId/],
  ["cas: async () => ({ ok: true })", /'cas' gave .* instead of \{ mismatch: true \}/],
];

const STEPS = [
  { op: "write", key: "a", value: "v1", bytes: 64 },
  { op: "write", key: "b", value: "v2", bytes: 8 },
  { op: "scan", from: "a", limit: 10 },
  { op: "read", key: "b" },
].map((operation) => ({ wait: 0, operation }));

const PLAN = {
  clients: [{ name: "client", workload: "register", steps: [...STEPS, { ...STEPS.at(-1), wait: 2e9 }] }],
  faults: [0, 1].map((choice) => ({ fault: "kill", on: { role: "node", choice }, at: 5e8 * (choice + 1), lasts: 1e8 })),
};

/** @param {string} project a folder with the package and a Go module */
export async function checkAdapters(project) {
  const cwd = join(project, "adapters");
  /** @param {string} words */
  const faultline = (words) =>
    run(["bash", "-c", `node ../node_modules/faultline/cli/faultline.js ${words} 2>&1`], cwd);
  /** @param {string} options */
  const replay = (options, flags = "") => {
    const design = `serverDesign("store.wasm", Object.assign({ ${ADAPTER} }, { ${options} }))`;
    writeFileSync(
      join(cwd, "design.mjs"),
      `import { serverDesign } from "faultline/server";\nexport default ${design};`,
    );
    return faultline(`replay ./scenario.mjs --design ./design.mjs --seed 1 ${flags}`);
  };
  cpSync(join(import.meta.dirname, "main.go"), join(cwd, "main.go"));
  writeFileSync(join(cwd, "scenario.mjs"), `export default ${JSON.stringify({ plan: PLAN })};`);
  const built = await faultline("build");
  check("the server is built", built.status === 0, built.stdout);
  for (const [options, expected] of CORRECT) {
    const { status, stdout } = await replay(options, "--all");
    check(
      `the run holds, and shows ${expected}`,
      status === 0 && expected.test(stdout.replaceAll(/\s+/g, " ")),
      stdout,
    );
  }
  const panicked = await replay('args: ["-panics"]');
  const stack = saying("event-handler-panicked", {
    error: "assignment to entry in nil map",
    frames: /main.countRead \(main.go:\d+\) ← main.serveHTTP.*?/,
  });
  check(
    "a panic that net/http recovers from is a finding",
    panicked.status === 1 && stack.test(panicked.stdout.replaceAll(/[\s│]+/g, " ")),
    panicked.stdout,
  );
  for (const [options, expected] of MISTAKES) {
    const { status, stdout } = await replay(options);
    check(`${options} gets no verdict`, status === 255 && expected.test(stdout.replaceAll(/\s+/g, " ")), stdout);
  }
}

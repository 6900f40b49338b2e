/** Checks that hunts of real servers tell their findings apart, count them, and save them in time. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "../package/tools.js";
import { pattern, saying } from "../support/bundled-saying.js";

/** @typedef {import("./project.js").Project} Project */
/** @typedef {{ kind: string, stack?: string[], runs: number }} Finding */

/** Debian's Redis. A write of the key "assert" fails an assertion in it, and a client's delete makes it panic. */
const REDIS_CRASHES = `import { serverDesign } from "faultline/server";

export default serverDesign("/usr/bin/redis-server", {
  nodes: 1,
  port: 6379,
  args: ["--dir", "/data", "--appendonly", "yes", "--enable-debug-command", "yes", "--crash-memcheck-enabled", "no"],
  async read({ key }, { redis }) {
    const { value, error } = await redis("GET", key);
    return error === undefined ? { ok: true, value } : undefined;
  },
  async write({ key, value }, { redis }) {
    if (key === "assert") await redis("DEBUG", "assert");
    return (await redis("SET", key, value)).error === undefined ? { ok: true } : undefined;
  },
  async delete({ key }, { redis }) {
    if (!key.startsWith("~trial")) await redis("DEBUG", "panic");
    return (await redis("DEL", key)).error === undefined ? { ok: true } : undefined;
  },
});`;

/** What release 1.5.0 saved for every crash of that Redis: the last line with a word for an error. */
const RELEASED_DETAIL =
  "the program ended with SIGABRT: Some other issues could be detected by redis-server --check-system";

/** The runs in which a hunt of the template tries all items of its checklist. */
const CHECKLIST_RUNS = 130;

/** Three bugs for the template of a Node server: no checksum, no sync, and a cache that outlives a write. */
const THREE_BUGS = [
  ["if (line !== `${checksum(json)} ${json}`) break;", 'if (!line.endsWith("]")) break;'],
  ["await log.sync(); // BREAK ME: remove this line", ""],
  ["const data = new Map();", "const data = new Map();\nconst cache = new Map();"],
  [
    'if (request.method === "GET") return response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));',
    `if (request.method === "GET") {
      if (!(cache.get(key)?.until > Date.now())) cache.set(key, { value: data.get(key), until: Date.now() + 2 });
      const { value } = cache.get(key);
      return response.writeHead(value === undefined ? 404 : 200).end(value);
    }`,
  ],
];

/**
 * Returns the path and the content of the first case in a folder.
 *
 * @param {Project} project
 * @param {string} folder
 */
function readCase(project, folder) {
  const path = join(project.folder, folder, readdirSync(join(project.folder, folder))[0] ?? "");
  return { path, saved: /** @type {{ shows: { stack?: string[] } }} */ (JSON.parse(readFileSync(path, "utf8"))) };
}

/** @param {Project} project */
export function checkOwnAbort(project) {
  const program = project.compile("own-abort", "cc -g -pthread programs/store.c programs/own-abort.c");
  for (const [place, message] of [
    ["header", "torn"],
    ["header", "empty"],
    ["index", "torn"],
  ]) {
    const design = project.design(program, { args: [place, message] });
    const folder = `cases-${place}-${message}`;
    project.faultline(["run", "hazard-crash", "--design", design, "--seeds", "1", "--cases", folder]);
    const stack = readCase(project, folder).saved.shows.stack?.join(" ");
    check(
      `'${message}' in the ${place} is known by its function`,
      stack === `store_panic read_${place} recover`,
      stack,
    );
  }
}

/** @param {Project} project */
export function checkRedisCrashes(project) {
  const design = "redis-crashes.mjs";
  writeFileSync(join(project.folder, design), REDIS_CRASHES);
  const steps = [{ wait: 0, operation: { op: "write", key: "assert", value: "v1", bytes: 8 } }];
  const plan = { clients: [{ name: "c", workload: "register", steps }] };
  writeFileSync(join(project.folder, "crash-assert.mjs"), `export default ${JSON.stringify({ plan })};`);
  project.faultline(["run", "crash-assert.mjs", "--design", design, "--seeds", "1", "--cases", "known"]);
  const hunt = () => {
    const { stdout } = project.faultline(`hunt ${design} --seed 4 --runs 3 --tries 0 --known known --json`.split(" "));
    const { findings, knownRuns } = /** @type {{ findings: Finding[], knownRuns: number }} */ (JSON.parse(stdout));
    return { crashes: findings.filter(({ kind }) => kind === "node-crashed"), knownRuns, stdout };
  };
  const first = hunt();
  const isNew = first.knownRuns === 0 && first.crashes[0]?.stack?.includes("debugCommand") === true;
  check("a known assertion of Redis does not hide its panic", isNew, first.stdout);
  const { path, saved } = readCase(project, "known");
  writeFileSync(
    path,
    JSON.stringify({ ...saved, shows: { ...saved.shows, detail: RELEASED_DETAIL, stack: undefined } }),
  );
  const second = hunt();
  check(
    "a released case without a stack matches by its message",
    second.knownRuns > 0 && second.crashes.length === 0,
    second.stdout,
  );
}

/** @param {Project} project */
export async function checkThreeBugs(project) {
  project.faultline(["init", "three-bugs", "--template", "node-server"]);
  const store = join(project.folder, "three-bugs/store.mjs");
  for (const [right = "", wrong = ""] of THREE_BUGS) {
    const source = readFileSync(store, "utf8");
    check(`the template has '${right}'`, source.includes(right));
    writeFileSync(store, source.replace(right, wrong));
  }
  // After the lost write, many runs avoid power losses, so the third bug may need the whole checklist.
  const hunt = `hunt three-bugs/design.mjs --seed 1 --runs ${CHECKLIST_RUNS} --tries 40 --keep-going`;
  const { stdout } = project.faultline(`${hunt} --cases three --reporter json=three.json`.split(" "));
  const lines = stdout.trimEnd().split("\n").slice(-3);
  // The outdated read needs no fault, so it comes before the two findings that need a power loss.
  const titles = [
    pattern`${saying("story-title-outdated-read")}|${saying("story-title-resurrected-value")}`,
    saying("hunt-finding-in", { title: saying("story-title-no-start"), stack: /recover.*?/ }),
    saying("story-title-lost-write"),
  ];
  const isListed =
    saying("count-new-finding", { count: 3 }).test(stdout) && titles.every((title, at) => title.test(lines[at] ?? ""));
  check("three bugs end as three lines", isListed, stdout);

  const { entries } = /** @type {import("../../report/suite-report.ts").SuiteReport} */ (
    JSON.parse(readFileSync(join(project.folder, "three.json"), "utf8"))
  );
  const scenarios = entries.filter(({ found }) => found === undefined);
  const seen = JSON.stringify(entries.map(({ scenario, agreement, counts }) => [scenario, agreement, counts.findings]));
  check(
    "the scenarios have all runs",
    scenarios.reduce((sum, { counts }) => sum + counts.seeds, 0) === CHECKLIST_RUNS,
    seen,
  );
  const isJudged = entries.every(({ agreement, counts }) => (agreement === "missed") === counts.verdicts.violated > 0);
  check("each scenario with a broken promise has failed", isJudged, seen);
  const losses = scenarios.flatMap(({ counts }) => counts.findings.filter(({ kind }) => kind === "lost-write"));
  const runs = losses.reduce((sum, { seeds }) => sum + seeds, 0);
  const counted = entries.find(({ found }) => found?.kind === "lost-write")?.counts.seeds ?? 0;
  // The hunt also counts a loss that only the check of linearizability has seen, which scenarios list under that kind.
  const failed = scenarios.reduce((sum, { counts }) => sum + counts.verdicts.violated, 0);
  const isCounted = runs <= counted && counted < failed && lines[2]?.includes(`${counted} runs`) === true;
  check("the loss has the count of the hunt", isCounted, seen);

  for (const signal of /** @type {const} */ (["SIGINT", "SIGTERM", "SIGKILL"])) await checkStop(project, hunt, signal);
}

/**
 * @param {Project} project
 * @param {string} hunt
 * @param {NodeJS.Signals} signal
 */
async function checkStop(project, hunt, signal) {
  const [node = "", ...words] = [...project.command, ...hunt.split(" "), "--cases", signal];
  const child = spawn(node, words, {
    cwd: project.folder,
    env: project.environment(),
    stdio: ["ignore", "ignore", "pipe"],
  });
  child.stderr.on("data", (chunk) => {
    if (!child.killed && saying("hunt-attempt").test(String(chunk))) child.kill(signal);
  });
  await once(child, "close");
  const files = readdirSync(join(project.folder, signal)).filter((name) => name.endsWith(".json"));
  const { status, text } = project.faultline(["replay", readCase(project, signal).path]);
  check(`${signal} after the announcement leaves one case that replays`, files.length === 1 && status === 1, text);
}

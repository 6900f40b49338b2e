/** Hunts for a loss in real servers, and checks that the story of the unshrunk run tells the planted mistake. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { check } from "../../package/tools.js";
import { saying } from "../../support/bundled-saying.js";

const ROOT = join(import.meta.dirname, "../../..");
const MAX_HUNTS = 8;
const RUNS = 60;

/**
 * @typedef {object} Server
 * @property {string} source the folder that is copied
 * @property {string} design
 * @property {string} [build] a command for bash
 * @property {[file: string, old: string | RegExp, replacement: string]} [flaw]
 * @property {string} [needs] what the loss needs, if the server has other bugs that a hunt may find first
 */

/** @typedef {{ facts: string[], why: string }} Story */

const NO_MISSING_SYNC = [
  saying("story-damage-emptied"),
  saying("story-damage-given-up"),
  saying("story-damage-given-up-after-start"),
  saying("story-damage-overlooked"),
  saying("story-experiment-needless"),
  saying("story-experiment-recurs"),
];
const UNSYNCED = [saying("story-relied-acknowledged"), saying("story-relied-shown"), saying("story-relied-renamed")];

/** The sentences of which the story of each server must have one. @type {Record<string, RegExp[]>} */
const CAUSES = {
  "node-no-sync": UNSYNCED,
  "node-no-folder-sync": [saying("story-spared-names")],
  "node-compacts-in-place": [saying("story-relied-rewritten"), ...NO_MISSING_SYNC],
  "node-compaction-skips-key": NO_MISSING_SYNC,
  "node-retries-sync": [saying("story-sync-dropped")],
  "rust-unsynced-copy": [saying("story-relied-renamed")],
  "rust-overwrites-log": NO_MISSING_SYNC,
  redis: UNSYNCED,
  beanstalkd: [...UNSYNCED, saying("story-experiment-out-of-budget")],
  postgresql: [...UNSYNCED, saying("story-experiment-out-of-budget")],
};

const NODE = { source: "cli/project/templates/node-server", design: "design.mjs" };
const RUST = { source: "cli/project/templates/rust-server", design: "design.mjs", build: "cargo build -q --release" };

/** @type {Record<string, Server>} */
const SERVERS = {
  "node-no-sync": { ...NODE, flaw: ["store.mjs", /.*BREAK ME.*/, ""] },
  "node-no-folder-sync": { ...NODE, flaw: ["store.mjs", "await folder.sync();", ""] },
  "node-compacts-in-place": { ...NODE, flaw: ["store.mjs", /`\$\{LOG\}\.new`/g, "LOG"] },
  "node-compaction-skips-key": { ...NODE, flaw: ["store.mjs", "[...data].map", "[...data].slice(0, -1).map"] },
  "node-retries-sync": {
    ...NODE,
    flaw: ["store.mjs", "await log.sync();", "await log.sync().catch(() => log.sync());"],
  },
  "rust-unsynced-copy": { ...RUST, flaw: ["src/wal.rs", "file.sync_all()?;", ""] },
  "rust-overwrites-log": { ...RUST, flaw: ["src/wal.rs", "Ok(Log { file })", "std::io::Seek::rewind(&mut file)?; $&"] },
  redis: { source: "examples/redis", design: "alone.mjs", flaw: ["alone.mjs", "appendfsync always", "appendfsync no"] },
  beanstalkd: { source: "examples/beanstalkd", design: "default.mjs", needs: "power-loss" },
  postgresql: {
    source: "examples/postgresql",
    design: "async-commit.mjs",
    flaw: ["async-commit.mjs", '"synchronous_commit=off"', '"fsync=off"'],
  },
};

/** @param {import("../project.js").Project} project */
export function checkLossStories(project) {
  const seed = process.env["FAULTLINE_STORY_SEED"] ?? "701";
  const failures = Object.entries(SERVERS).flatMap(([name, server]) => {
    try {
      const text = concludeStory(findLoss(project, prepare(project, `losses/${name}`, server), seed, server.needs));
      console.log(`  ${name}: ${text}`);
      return CAUSES[name]?.some((cause) => cause.test(text)) === true ? [] : `${name}: ${text}`;
    } catch (error) {
      return `${name}: ${String(error)}`;
    }
  });
  check("each story of a loss tells the planted mistake", failures.length === 0, failures.join("\n"));
}

/** @param {Story} story */
export function concludeStory({ facts, why }) {
  return [...facts, why].join("\n");
}

/**
 * Returns the story of the first finding that is no crash. A torn log keeps some servers from starting.
 *
 * @param {import("../project.js").Project} project
 * @param {string} design
 * @param {string} seed
 * @param {string} [needs] only a finding with this need counts
 */
function findLoss(project, design, seed, needs) {
  const limits = ["--runs", String(RUNS), "--time", "1h", "--tries", "0", "--workers", "1"];
  if (needs !== undefined) limits.push("--keep-going");
  /** @param {string} file */
  const isLoss = (file) => {
    const { shows } = JSON.parse(readFileSync(join(project.folder, file), "utf8"));
    return shows.finding !== "node-crashed" && (needs === undefined || shows.needs === needs);
  };
  for (let attempt = 0; attempt < MAX_HUNTS; attempt++) {
    const cases = `${dirname(design)}/cases-${attempt}`;
    const from = String(Number(seed) + attempt * RUNS);
    const { status, text } = project.faultline(["hunt", design, "--seed", from, ...limits, "--cases", cases]);
    assert.equal(status, 1, text);
    const files = readdirSync(join(project.folder, cases)).filter((each) => each.endsWith(".json"));
    const file = files.map((each) => `${cases}/${each}`).find(isLoss);
    if (file !== undefined) return JSON.parse(project.faultline(["replay", file, "--json"]).stdout).story;
  }
  return assert.fail("the hunts have found no such loss");
}

/**
 * Returns the design of a broken copy of a server.
 *
 * @param {import("../project.js").Project} project
 * @param {string} name
 * @param {Server} server
 */
export function prepare(project, name, { source, design, build, flaw }) {
  const folder = join(project.folder, name);
  cpSync(join(ROOT, source), folder, { recursive: true });
  if (flaw !== undefined) {
    const [file, old, replacement] = flaw;
    const correct = readFileSync(join(folder, file), "utf8");
    const broken = correct.replace(old, replacement);
    assert.notEqual(broken, correct, `${source}/${file} no longer has ${String(old)}`);
    writeFileSync(join(folder, file), broken);
  }
  if (build !== undefined) execFileSync("bash", ["-c", build], { cwd: folder });
  return `./${name}/${design}`;
}

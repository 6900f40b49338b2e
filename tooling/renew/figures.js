/** The measurements that the product contains, in evaluation/saved/. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { mergeBatches, outdatedExperiments } from "./figure-differences.js";
import {
  digestOf,
  faultline,
  loadProduct,
  readState,
  readText,
  RenewError,
  replaceFile,
  updateState,
  WORK,
} from "./step.js";

/** Modes that nobody should choose, but about which the evaluated proposal makes claims. */
const FOR_CLAIMS = ["shared-disk:as-written", "wal-stream:full"];
/** The document's sketches that only the table of hazards shows. No claim or choice needs them with other costs. */
const FOR_TABLE = ["raft:local-reads", "sharded:as-written"];
const STREAMING = ["wal-stream:async", "wal-stream:semi", "wal-stream:semi:supervised", "wal-stream:async:supervised"];
/** The main designs whose number of machines follows the system's. The others are taken from "three-zones". */
const ON_ALL_MACHINES = [
  "shared-disk:careful",
  ...STREAMING,
  "raft:read-index",
  "raft:stale-reads",
  "raft:lease",
  "sharded:read-index",
];
/** The share of reads in YCSB's workload B. */
const MANY_READS = { reads: 0.95 };
/** Designs that differ in how they answer reads. */
const FOR_MANY_READS = ["wal-stream:async", "raft:read-index", "raft:stale-reads"];
/** The designs whose replicas answer reads without the primary, so that each further replica can carry more reads. */
const FOR_MANY_COPIES = [...STREAMING, "raft:stale-reads"];
/** The experiments with more copies, by the percentage of reads. Half of the operations are reads in all other experiments. */
const WITH_MORE_COPIES = {
  0: "rate",
  50: "rate,replicaRate,load,replicaLoad,age,process,machine,replica,disk,diskFull,diskStall,link,zone",
  75: "replicaRate",
  90: "replicaRate",
  95: "replicaRate",
  99: "rate,replicaRate",
};
const MORE_COPIES_FILE = "evaluation/saved/more-copies.json";

/**
 * @typedef {object} Shipped
 * @property {string} name that of the file, and of a standard system
 * @property {boolean} [isPart] whether it is instead an entry of MORE_COPIES_FILE, which has no systems, to stay small
 * @property {object} [system] the content of a system file, if it is none
 * @property {readonly string[][]} lists the designs to measure; an empty list stands for the main designs
 * @property {string} [only] the experiments; by default all
 * @property {readonly string[]} [seeds] the options that measure fewer seeds than usual
 * @property {readonly string[]} [vary] the options that measure other costs
 * @property {readonly string[]} [sample] the designs that the gate measures again: all main designs in one rack, and on each other system
 *   those that it treats differently
 */

/** @typedef {Pick<typeof import("./product.ts"), "listFirstPlans" | "MAIN_DESIGNS">} Product */

/** @type {readonly Shipped[]} */
const SHIPPED = [
  // Claims compare designs with each other, so they need each constant alone.
  { name: "one-rack", lists: [[], FOR_CLAIMS, FOR_TABLE], vary: ["--vary", "each"], sample: [] },
  { name: "three-zones", lists: [[]], vary: ["--vary", "all"], sample: ["shared-disk:careful"] },
  {
    name: "three-regions",
    lists: [[]],
    // Throughput is so far above the load that no cost can matter.
    vary: ["--vary", "all", "--only", "load,replicaLoad"],
    sample: ["wal-stream:semi", "raft:lease"],
  },
  {
    name: "two-sites",
    lists: [ON_ALL_MACHINES],
    // These designs serve only to show what two machines cannot do, and their runs without a majority are long.
    seeds: ["--seeds", "1"],
    sample: ["raft:read-index"],
  },
  { name: "twelve-machines", lists: [["sharded:read-index"]], vary: ["--vary", "all"], sample: ["sharded:read-index"] },
  { name: "six-machines", system: inThreeZones(6, 3), lists: [["sharded:read-index"]], only: "rate" },
  ...[6, 12].map((count) => ({
    name: `one-group-${count}-machines`,
    system: inThreeZones(count, count),
    lists: [["raft:read-index"]],
    only: "rate",
  })),
  // The page estimates other loads from these. One seed suffices, because it allows for the scatter of a single run.
  ...[0, 25, 75, 99].map((percent) => ({
    name: `reads-${percent}`,
    system: { load: { reads: percent / 100 } },
    lists: [[]],
    only: "rate,replicaRate",
    seeds: ["--seeds", "1"],
    sample: ["wal-stream:standby"],
  })),
  {
    name: "many-reads",
    system: { load: MANY_READS },
    lists: [FOR_MANY_READS],
    only: "rate,replicaRate",
    vary: ["--vary", "each"],
    sample: ["raft:stale-reads"],
  },
  ...[2, 5].map((count) => ({
    name: `many-reads-${count}-machines`,
    system: { machines: { count }, load: MANY_READS },
    lists: [["wal-stream:async"]],
    only: "replicaRate",
    vary: ["--vary", "each"],
  })),
  // Every Raft design needs five copies for two failures at once, and seven for three.
  ...[5, 7, 9, 12].flatMap((copies) =>
    Object.entries(WITH_MORE_COPIES).map(([percent, only]) => ({
      name: `copies-${copies}-reads-${percent}`,
      isPart: true,
      system: { ...inThreeZones(12, copies), load: { reads: Number(percent) / 100 } },
      lists: [
        FOR_MANY_COPIES,
        ...(copies <= 7 ? [["raft:read-index", "raft:lease"]] : []),
        ...(copies <= 7 && percent === "50" ? [["sharded:read-index"]] : []),
      ],
      only,
      seeds: ["--seeds", "1"],
      ...(copies === 5 && percent === "99" && { sample: ["wal-stream:async"] }),
    })),
  ),
];

/**
 * Returns the system "three-zones" with more machines.
 *
 * @param {number} count
 * @param {number} copies
 */
function inThreeZones(count, copies) {
  return { machines: { count, copies, shards: count, zones: 3 }, roundTrip: { "node-node": "1.2ms" } };
}

/**
 * Returns the packed measurements of a file, or of an entry of a file.
 *
 * @param {Shipped} shipped
 * @param {object} system the system of an entry
 */
function readPacked({ name, isPart }, system) {
  if (isPart !== true) return JSON.parse(readText(`evaluation/saved/${name}.json`));
  return { system, designs: JSON.parse(readText(MORE_COPIES_FILE))[name] ?? [] };
}

/**
 * @param {Shipped} shipped
 * @param {string} packed
 */
function writePacked({ name, isPart }, packed) {
  if (isPart !== true) return replaceFile(`evaluation/saved/${name}.json`, packed);
  const parts = { ...JSON.parse(readText(MORE_COPIES_FILE)), [name]: JSON.parse(packed).designs };
  const lines = Object.entries(parts).map(([part, designs]) => `"${part}":${JSON.stringify(designs)}`);
  return replaceFile(MORE_COPIES_FILE, `{\n${lines.join(",\n")}\n}\n`);
}

/**
 * @param {readonly (readonly string[])[]} lists
 * @param {Product} product
 */
function designsOf(lists, { MAIN_DESIGNS }) {
  return lists.flatMap((list) => (list.length === 0 ? MAIN_DESIGNS.map(({ id }) => id) : list));
}

/**
 * Returns a digest that ties saved figures to today's definition of their system and their plans.
 *
 * @param {Shipped} shipped
 * @param {Product} product
 */
function digestFigures(shipped, product) {
  const { name, system = name, lists, only, isPart } = shipped;
  const asked = product.listFirstPlans(system, designsOf(lists, product), only?.split(","));
  // The runs with more copies take minutes. They use the same code as those with three copies, so they are repeated
  // whenever those have changed.
  const related = isPart === true ? readText("evaluation/saved/three-zones.json") : "";
  return digestOf(JSON.stringify([asked, readPacked(shipped, asked.system), related]));
}

/** @param {Product} product */
export function digestAllFigures(product) {
  return SHIPPED.map((each) => digestFigures(each, product));
}

/**
 * Lists the saved figures whose system or plans have changed since they were measured. It needs no run.
 *
 * @param {Product} product
 */
export function listStale(product) {
  const recorded = readState().figures;
  return SHIPPED.filter((each) => recorded[each.name] !== digestFigures(each, product)).map(({ name }) => name);
}

/**
 * Measures the seeds that a file lacks. The command saves each seed at once, so an interruption loses nothing.
 *
 * @param {Shipped} shipped
 * @param {string} file
 * @param {readonly string[]} words
 */
function measure({ name, system: content, only }, file, words) {
  const system = content === undefined ? name : join(WORK, `${name}.json5`);
  mkdirSync(WORK, { recursive: true });
  if (content !== undefined) writeFileSync(system, JSON.stringify(content));
  const experiments = only === undefined ? [] : ["--only", only];
  const command = ["compare", "--measure", "--system", system, "--from", file, ...experiments, ...words];
  const { status } = faultline(command);
  if (status !== 0) throw new RenewError(`faultline ${command.join(" ")} ended with exit code ${status}`);
}

/**
 * Measures all seeds of outdated experiments. Designs share a process, because each process takes seconds to warm up.
 *
 * @param {Shipped} shipped
 * @param {string} file
 * @param {readonly import("./figure-differences.js").Outdated[]} outdated
 */
function measureOutdated(shipped, file, outdated) {
  for (const hasFailures of [false, true]) {
    const ofKind = outdated.filter((each) => each.hasFailures === hasFailures);
    if (ofKind.length === 0) continue;
    const designs = ofKind.map(({ design }) => design);
    const only = [...new Set(ofKind.flatMap(({ experiments }) => experiments))].join();
    measure({ ...shipped, only }, file, [...(shipped.seeds ?? []), ...designs]);
    const varied = hasFailures ? [] : designs.filter((design) => !FOR_TABLE.includes(design));
    if (shipped.vary !== undefined && varied.length > 0) measure(shipped, file, [...shipped.vary, ...varied]);
  }
}

/** @type {import("./step.js").Step} */
export const figures = {
  inputs: { sample: ["runs", "measurements"], files: [] },

  async renew() {
    const product = await loadProduct();
    const { build, FAILURE_KINDS, packedText, readMeasurements, unpack } = product;
    const renewed = [];
    for (const each of SHIPPED) {
      if (each.isPart === true && readState().figures[each.name] === digestFigures(each, product)) continue;
      const file = join(WORK, `${each.name}-${build}.json`);
      for (const designs of each.lists) measure(each, file, ["--seeds", "1", ...designs]);
      const shipped = unpack(readPacked(each, readMeasurements(file).system));
      const outdated = outdatedExperiments(
        shipped,
        readMeasurements(file),
        designsOf(each.lists, product),
        FAILURE_KINDS,
      );
      measureOutdated(each, file, outdated);
      const fresh = readMeasurements(file);
      // The figures of a run that has used up its budget would silently vanish from the product.
      const [cut] = fresh.exhausted ?? [];
      if (cut !== undefined)
        throw new RenewError(
          `${each.name}: ${cut.experiment} of ${cut.design} needs more than evaluation/budget.ts allows`,
        );
      if (outdated.length > 0) {
        writePacked(each, packedText({ ...fresh, batches: mergeBatches(shipped, fresh, outdated) }));
        renewed.push(`${each.name} (${[...new Set(outdated.map(({ design }) => design))].join(", ")})`);
      }
      updateState((state) => ({ figures: { ...state.figures, [each.name]: digestFigures(each, product) } }));
    }
    return renewed;
  },

  async check() {
    const product = await loadProduct();
    const { FAILURE_KINDS, readMeasurements, unpack } = product;
    const stale = listStale(product);
    if (stale.length > 0) return stale.map((name) => `${name}: the system or a plan has changed`);
    return SHIPPED.flatMap((each) => {
      const { name, sample } = each;
      if (sample === undefined) return [];
      const file = join(WORK, `${name}-sample.json`);
      rmSync(file, { force: true });
      measure(each, file, ["--seeds", "1", ...sample]);
      const repeated = readMeasurements(file);
      const shipped = unpack(readPacked(each, repeated.system));
      return outdatedExperiments(shipped, repeated, designsOf([sample], product), FAILURE_KINDS).map(
        ({ design, experiments }) => `${name}: ${design} gives other values in one of ${experiments.join(", ")}`,
      );
    });
  },
};

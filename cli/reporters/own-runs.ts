import { relative } from "node:path";
import { NodeDrain } from "../../host/nodejs/drain.ts";
import { isOwnDesign } from "../../topologies/definition/family.ts";
import { resultOf } from "../../report/entry-result.ts";
import { recordRun, type Surroundings } from "../../explain/recording/record-run.ts";
import { savedRunText, type PackedRun, type SavedRun } from "../../explain/recording/saved-run.ts";
import type { SuiteReport, SuiteReportEntry } from "../../report/suite-report.ts";
import type { Plan } from "../../runs/plans/plan.ts";
import { HAZARDS } from "../../scenarios/hazards/all.ts";
import { ownTopologies } from "../../scenarios/definition/own-topologies.ts";
import { build } from "../../files/build.ts";
import { changedSince } from "../../loading/sources.ts";
import type { CommandContext } from "../shell/command.ts";
import { labelled } from "../../terminal/terminal.ts";
import { text, UsageError, wordsOf, type Text } from "../../terminal/usage-error.ts";
import { findTopology } from "../../loading/find-topology.ts";
import { topologyFound } from "../../loading/found-again.ts";
import { packForPage } from "../../files/pack-for-page.js";
import { MAX_RECORDED_BYTES } from "../../files/report-page.ts";
import { subjectOfEntry } from "../replay/entry-subject.ts";
import { placeOfCrash } from "../../loading/thrown-at.ts";
import { callLocatorOf } from "../../loading/user-frames.ts";
import { findCacheEntry } from "../../files/result-cache.ts";
import { realProgramOf } from "../../topologies/definition/real-program.ts";
import { Progress } from "../shell/progress.ts";

/** The limit on the recordings in one page, each of which takes seconds. */
const MAX_RUNS = 24;

interface WantedRun {
  readonly entry: SuiteReportEntry;
  readonly seed: number;
}

interface RecordedPlan {
  readonly plan: Plan;
  readonly packed: string;
}

const SURROUNDINGS: Omit<Surroundings, "drain"> = {
  build,
  now: () => performance.now(),
  onProgress: () => undefined,
  placeOfCrash(crashes, finding) {
    // Use a relative path, because the page may be read on another machine.
    const place = placeOfCrash(crashes, finding);
    return place && relative(process.cwd(), place);
  },
};

/**
 * Repeats and records the most important runs of the user's designs in a report, for a page that contains none of their
 * code. If the code is missing or has changed, a note says so.
 *
 * @param path of the report, if it was read from a file. The designs are also looked for above it
 */
export async function recordUserDesignRuns(
  report: SuiteReport,
  { err, interrupted }: Pick<CommandContext, "err" | "interrupted">,
  path = ".",
): Promise<PackedRun[]> {
  const wanted = wantedRuns(report).slice(0, MAX_RUNS);
  const notes = new Set<string>();
  const note = (reason: Text): void => {
    const line = err.say("report-no-runs", { reason: wordsOf(reason, err.language) });
    if (!notes.has(line)) err.write(`${labelled(err.say("replay-note"), err.yellow, line)}\n`);
    notes.add(line);
  };
  const changed = wanted.length === 0 ? undefined : changedSince({ name: path, report });
  if (changed !== undefined) {
    note(text("report-source-changed", { path: changed }));
    return [];
  }
  const runs: PackedRun[] = [];
  let room = MAX_RECORDED_BYTES;
  const progress = Progress.ofUnequalRuns(err, wanted.length);
  for (const { entry, seed } of wanted) {
    if (interrupted.aborted) break;
    try {
      const { plan, packed } = await recordOnce(report, { entry, seed }, path);
      progress.advance();
      if (packed.length > room) {
        if (runs.length === 0) note(text("report-run-too-long", { seed, scenario: entry.scenario }));
        break;
      }
      room -= packed.length;
      const { scenario, topology, case: file } = entry;
      runs.push({ scenario, topology, seed: plan.seed, case: file === null ? undefined : { file, plan }, packed });
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      note(error.said);
    }
  }
  progress.clear();
  return runs;
}

/** A recording takes seconds, so that of a model is kept for the next page. A real program may depend on unlisted files. */
async function recordOnce(report: SuiteReport, wanted: WantedRun, path: string): Promise<RecordedPlan> {
  const { sources, options } = report;
  const { entry, seed } = wanted;
  // The fields of a report that was read from a file have another order, which must not change the key.
  const hashes = sources?.map((source) => [source.path, source.part, source.hash]);
  const inputs = [process.cwd(), hashes, options.scenarioHash, entry.scenario, entry.topology, seed];
  const cached =
    sources !== undefined && entry.case === null ? findCacheEntry<RecordedPlan>("recording", inputs) : undefined;
  const known = cached?.read();
  if (known !== undefined) return known;
  const plan = await planOf(report, wanted, path);
  const recorded = { plan, packed: packForPage(savedRunText(await savedRun(plan))) };
  if (realProgramOf(findTopology(topologyFound(entry.topology, path))) === undefined) cached?.write(recorded);
  return recorded;
}

/** Records the smaller plan that tells the failure of a seed; undefined if the page has no room beside `others`. */
export async function recordShrunkRun(
  { entry: { scenario, topology }, seed, plan }: WantedRun & { readonly plan: Plan },
  others: readonly PackedRun[],
): Promise<PackedRun | undefined> {
  const packed = packForPage(savedRunText(await savedRun(plan)));
  const size = others.reduce((sum, run) => sum + run.packed.length, packed.length);
  return size > MAX_RECORDED_BYTES
    ? undefined
    : { scenario, topology, seed, case: { file: undefined, plan }, isShrunk: true, packed };
}

function isInTable({ scenario }: SuiteReportEntry): boolean {
  return HAZARDS.some(({ column }) => column.name === scenario);
}

type PickSeeds = (entry: SuiteReportEntry) => readonly number[];

const oneOfEach: PickSeeds = ({ data }) => (data === undefined ? [] : [data.smallestSeed]);
const failures: PickSeeds = (entry) => (entry.unexpected.length > 0 ? [resultOf(entry).seed] : []);
const brokenPromises: PickSeeds = (entry) => (entry.counts.findings.length > 0 ? oneOfEach(entry) : []);
const otherFindings: PickSeeds = ({ counts }) => counts.findings.map(({ smallestSeed }) => smallestSeed);
const hazardCells: PickSeeds = (entry) => (isInTable(entry) ? oneOfEach(entry) : []);
const chartRows: PickSeeds = ({ lastWrites }) => (lastWrites === undefined ? [] : [lastWrites.seed]);
const otherHarms: PickSeeds = ({ data }) => data?.harms.map(({ smallestSeed }) => smallestSeed) ?? [];

/** Lists the runs to record, the most important first. Unjudged runs may never end, so they are left out. */
function wantedRuns({ entries }: SuiteReport): WantedRun[] {
  const own = entries.filter(({ topology }) => isOwnDesign(topology));
  own.sort((a, b) => Number(isInTable(b)) - Number(isInTable(a)));
  const ranks = [failures, brokenPromises, otherFindings, hazardCells, otherHarms, chartRows, oneOfEach];
  const all = ranks.flatMap((seedsOf) => own.flatMap((entry) => seedsOf(entry).map((seed) => ({ entry, seed }))));
  return all
    .filter(({ entry, seed }, at) => all.findIndex((other) => other.entry === entry && other.seed === seed) === at)
    .filter(({ entry, seed }) => !entry.unexpected.some((run) => run.seed === seed && run.verdict === "failed"));
}

/** Returns the plan of a run, and loads its design under the name that the report has for it. @throws UsageError */
async function planOf(report: SuiteReport, { entry, seed }: WantedRun, path: string): Promise<Plan> {
  const { topology } = entry;
  const file = topologyFound(topology, path);
  const { plan } = await subjectOfEntry(report, entry, seed, file);
  ownTopologies.add(topology, findTopology(file));
  return { ...plan, topology };
}

async function savedRun(plan: Plan): Promise<SavedRun> {
  const around = { ...SURROUNDINGS, drain: new NodeDrain(), locateCall: callLocatorOf(plan.topology) };
  const { outcome, tell } = await recordRun(plan, "recording", around);
  const topics = new Set([...outcome.findings.map(({ kind }) => kind), ...outcome.data.harms.map(({ harm }) => harm)]);
  const stories: SavedRun["stories"][number][] = [];
  for (const topic of topics) stories.push([topic, await tell(topic)]);
  return { outcome, stories };
}
